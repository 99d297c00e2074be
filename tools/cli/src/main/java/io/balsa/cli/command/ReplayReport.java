package io.balsa.cli.command;

import io.balsa.api.Command;
import io.balsa.internal.replay.Comparison;
import io.balsa.internal.replay.Replayer;
import io.balsa.node.StateMachineException;
import io.balsa.spi.LogText;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Prints the progress of {@code balsa replay} to standard error, and its outcome to standard output. */
final class ReplayReport {
    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final PrintWriter out;
    private final PrintWriter err;
    private final ReplayText text;
    private final long beganNs = System.nanoTime();
    private long printedAtNs = beganNs;

    ReplayReport(PrintWriter out, PrintWriter err, ReplayText text) {
        this.out = out;
        this.err = err;
        this.text = text;
    }

    void progress(Replayer replay) {
        long nowNs = System.nanoTime();
        if (nowNs - printedAtNs >= PROGRESS_INTERVAL_NS) {
            printedAtNs = nowNs;
            long percent =
                    100 * (replay.index() - replay.startIndex()) / Math.max(1, replay.endIndex() - replay.startIndex());
            err.println("index " + replay.index() + " of " + replay.endIndex() + " (" + percent + " %), at "
                    + Instant.ofEpochMilli(replay.clusterTimeMs()));
            err.flush();
        }
    }

    /** @param hasStop whether an index or a time was given */
    void end(Replayer replay, boolean hasStop) {
        out.printf(
                Locale.ROOT,
                "replayed %d commands from %s up to index %d%s, in %.1f s%n",
                replay.commands(),
                replay.startIndex() == 0 ? "the beginning" : "the snapshot at index " + replay.startIndex(),
                replay.index(),
                replay.clusterTimeMs() == 0 ? "" : ", of " + Instant.ofEpochMilli(replay.clusterTimeMs()),
                (System.nanoTime() - beganNs) / 1e9);
        if (replay.rollbacks() > 0) {
            out.println("commands, timers and session events that threw and were rolled back: " + replay.rollbacks());
        }
        long hash = replay.stateHash();
        if (hash != 0) {
            out.println("the state hash is " + Long.toHexString(hash));
        }
        if (hasStop && !replay.hasReachedStop()) {
            err.println(
                    "balsa: warning: the committed log ends at index " + replay.index() + ", before the given point");
        }
    }

    void failure(Replayer replay, StateMachineException failure) {
        long index = failure.index();
        switch (replay.failedInput()) {
            case null -> {
                out.println("the state machine cannot replay the log from index " + index + ": "
                        + causeOf(failure).getMessage());
                return;
            }
            case Command command -> {
                out.println("the command at index " + index + " throws:");
                out.println("  " + text.command(command));
            }
            case Object event -> out.println("at index " + index + ", the state machine throws on " + event);
        }
        LogText.escape(causeOf(failure)).printStackTrace(out);
        out.println(
                replay.failedInput() instanceof Command
                        ? "Fix the state machine, or save the state before that with --to-index " + (index - 1)
                                + " --write-backup FILE; see docs/replay.md"
                        : "Fix the state machine. A cluster that is restored to the index before may get that input"
                                + " again; see docs/replay.md");
    }

    private static Throwable causeOf(StateMachineException failure) {
        return Objects.requireNonNullElse(failure.getCause(), failure);
    }

    /** @return whether the versions agree to the end */
    boolean verdict(Comparison.Verdict verdict) {
        switch (verdict) {
            case Comparison.Same same -> {
                out.println("the versions agree from index " + same.fromIndex() + " to " + same.toIndex()
                        + (same.areStatesCompared()
                                ? ", in results, messages, timers and state"
                                : ", in results, messages and timers; their states have no comparable hashes"));
                StateMachineException failure = same.failure();
                if (failure != null) {
                    out.println("both throw at index " + failure.index() + ", the first version " + failure.getCause());
                }
                return failure == null;
            }
            case Comparison.Different different -> {
                out.println("the versions first differ at index " + different.index());
                if (different.command() != null) {
                    out.println("  " + different.command());
                }
                printSide("first", different.first());
                printSide("second", different.second());
            }
            case Comparison.Unstable range ->
                out.println("the versions differ between index " + range.fromIndex() + " and " + range.toIndex()
                        + ", but another replay did not repeat that; a state machine is not deterministic, or the"
                        + " cluster has compacted this part of its log");
        }
        return false;
    }

    private void printSide(String which, List<String> lines) {
        out.println("the " + which + " version");
        (lines.isEmpty() ? List.of("has no output") : lines).forEach(line -> out.println("  " + line));
    }
}
