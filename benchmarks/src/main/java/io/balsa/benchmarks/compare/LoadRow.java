package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.peer.DistributedPeer;
import io.balsa.benchmarks.peer.Peer;
import io.balsa.benchmarks.peer.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Load at some paces.
 *
 * @param id        as of every row
 * @param title     as of every row
 * @param place     of the client
 * @param fsync     whether every answer waits for a sync of a majority
 * @param payload   bytes of a command
 * @param processes whether each node has a process of its own
 * @param kind      what the paces are
 * @param paces     in order
 */
record LoadRow(
        String id,
        String title,
        Place place,
        boolean fsync,
        int payload,
        boolean processes,
        Kind kind,
        List<Integer> paces)
        implements Row {
    private static final int START_AND_END_S = 6;
    private static final int SETTLE_S = 1;
    private static final int MOST_REPETITIONS_OF_OTHER_ROWS = 2;

    /** What a pace is, named as the option of {@code bench load}. */
    enum Kind {
        WINDOW,
        RATE,
        CLIENTS
    }

    boolean isOpen() {
        return kind == Kind.RATE;
    }

    /** The same at other windows, if this is a row of windows. */
    LoadRow withWindows(List<Integer> windows) {
        return kind == Kind.WINDOW ? new LoadRow(id, title, place, fsync, payload, processes, kind, windows) : this;
    }

    @Override
    public boolean isFor(Peer peer) {
        boolean runs =
                !processes || (peer instanceof DistributedPeer distributed && distributed.isComparedInProcesses());
        boolean connects = kind != Kind.CLIENTS || peer.supportsManyClients();
        return runs && connects && peer.supports(place) && peer.supportsFsync(fsync);
    }

    @Override
    public List<String> modes(Peer peer, List<String> some) {
        return some.stream()
                .filter(mode -> kind != Kind.CLIENTS || !peer.isClientVariant(mode))
                .toList();
    }

    /** The row that shows which modes of a peer are worth a run in this one. */
    String modesFrom() {
        if (place == Place.EMBEDDED) {
            return Matrix.EMBEDDED_PAGE_CACHE;
        }
        return fsync ? Matrix.REMOTE_FSYNC : Matrix.REMOTE_PAGE_CACHE;
    }

    /** Whether each mode is run here: in a main row the best mode may be one that is best at nothing else. */
    boolean showsModes() {
        return Matrix.isMain(id);
    }

    @Override
    public List<String> arguments() {
        List<String> arguments = new ArrayList<>(List.of("load", "--place", place.word()));
        arguments.addAll(List.of("--durability", fsync ? "fsync" : "page-cache"));
        arguments.addAll(List.of("--payload", Integer.toString(payload)));
        if (processes) {
            arguments.add("--processes");
        }
        arguments.add("--" + kind.name().toLowerCase(Locale.ROOT));
        arguments.add(paces.stream().map(Object::toString).collect(Collectors.joining(",")));
        return arguments;
    }

    @Override
    public int repetitions(int asked) {
        return Matrix.isMain(id) ? asked : Math.min(asked, MOST_REPETITIONS_OF_OTHER_ROWS);
    }

    /** Windows are warmed up together and rates one by one, both until the JVM compiles no more, which is about as long again. */
    @Override
    public int expectedS(Peer peer, int warmupS, int seconds) {
        int warmUps = isOpen() ? paces.size() : 1;
        return START_AND_END_S + warmupS + warmUps * warmupS + paces.size() * (seconds + SETTLE_S);
    }
}
