package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.peer.Peer;
import java.util.List;

/** A row of the matrix: what all peers are asked to do, each time in a process of its own. */
sealed interface Row permits LoadRow, PercentileRow, FindingsRow, TimelineRow, FigureRow {
    /** On the command line and in file names. */
    String id();

    /** In reports. */
    String title();

    /** Whether that peer can do this. */
    boolean isFor(Peer peer);

    /** In which of some modes that peer is run here. */
    List<String> modes(Peer peer, List<String> some);

    /** Arguments of {@code bench} that are this row's. */
    List<String> arguments();

    /** The arguments that select the peer and its mode. */
    default List<String> peerArguments(Peer peer, String mode) {
        return List.of("--peer", peer.name(), "--mode", mode);
    }

    /** Further arguments of that peer's first repetition, for what is too long to be measured in each. */
    default List<String> firstArguments(Peer peer) {
        return List.of();
    }

    /** The seconds that {@link #firstArguments} add. */
    default int firstExtraS(Peer peer) {
        return 0;
    }

    /** Flags for the JVMs of this row. */
    default List<String> jvmFlags() {
        return List.of();
    }

    /** Settings of that peer in this row. */
    default String settings(Peer peer) {
        return "";
    }

    /** Whether its nodes can run on other machines. */
    default boolean isDistributable() {
        return arguments().contains("--processes");
    }

    /** The value of {@code --seconds}, where the comparison has that one. */
    default int seconds(int asked) {
        return asked;
    }

    /** The same for {@code --warmup}. */
    default int warmupS(int asked) {
        return asked;
    }

    /** How often each is measured where so many repetitions are asked for. */
    int repetitions(int asked);

    /** About how long one process takes with that peer. */
    int expectedS(Peer peer, int warmupS, int seconds);
}
