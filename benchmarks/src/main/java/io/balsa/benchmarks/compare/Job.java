package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.peer.Peer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * One process of a comparison: a peer in one of its modes, in one row, for one repetition.
 *
 * @param row        what it is asked to do
 * @param peer       who is asked
 * @param mode       of the peer
 * @param repetition from 1 on
 * @param build      that runs it
 */
record Job(Row row, Peer peer, String mode, int repetition, Build build) {
    /** The same for every process. */
    static final List<String> HEAP = List.of("-Xms2g", "-Xmx2g");

    /** Of this build. */
    Job(Row row, Peer peer, String mode, int repetition) {
        this(row, peer, mode, repetition, Build.THIS);
    }

    /** Its first repetition by this build. */
    Job first() {
        return new Job(row, peer, mode, 1);
    }

    /** As it is told to who waits. */
    String title() {
        String whose = build.isBaseline() ? " of the baseline" : "";
        return row.id() + "  " + peer.name() + " " + mode + whose + "  repetition " + repetition;
    }

    /** Where its report goes. */
    Path report(Path directory) {
        return build.in(directory).resolve(row.id()).resolve(name() + ".json");
    }

    /** Where what it printed goes. */
    Path log(Path directory) {
        return build.in(directory).resolve(row.id()).resolve(name() + ".log");
    }

    /** Where it is noted how often it failed, a line each time. */
    Path failures(Path directory) {
        return build.in(directory).resolve(row.id()).resolve(name() + ".failed");
    }

    private String name() {
        return peer.name() + "-" + mode + "-" + repetition;
    }

    /** Arguments of {@code bench}. */
    List<String> arguments(Path directory, int warmupS, int seconds) {
        List<String> arguments = new ArrayList<>(row.arguments());
        arguments.addAll(row.peerArguments(peer, mode));
        if (repetition == 1) {
            arguments.addAll(row.firstArguments(peer));
        }
        arguments.addAll(List.of(
                "--warmup",
                Integer.toString(row.warmupS(warmupS)),
                "--seconds",
                Integer.toString(row.seconds(seconds))));
        String settings = (row.settings(peer) + "\n" + build.settings()).strip();
        if (!settings.isEmpty()) {
            arguments.addAll(List.of("--set", settings));
        }
        arguments.addAll(List.of("--report", report(directory).toAbsolutePath().toString()));
        return arguments;
    }
}
