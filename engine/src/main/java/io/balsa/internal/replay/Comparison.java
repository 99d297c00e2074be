package io.balsa.internal.replay;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.node.StateMachineException;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first index at which two versions of a state machine differ: in a result, a message, an event, a timer, an exception or the state hash.
 *
 * <p>A state hash can take long, so both versions are checked only at intervals. After a mismatch, new instances replay the log again and check
 * the last interval in smaller steps, down to single indexes. States that differ and agree again within one interval are not noticed. One thread.
 */
public final class Comparison {
    /** Each further pass divides the interval by this. */
    private static final int NARROWING = 100;

    private final Version first;
    private final Version second;
    private final Printer printer;
    private final Consumer<Replayer> onProgress;
    private boolean comparesStates = true;

    /** Starts a replay with a new instance. */
    @FunctionalInterface
    public interface Version {
        Replayer open(Observer observer) throws IOException;
    }

    /** Turns bytes into text for people. */
    public interface Printer {
        String command(Command command);

        String result(DirectBuffer result);

        String message(DirectBuffer message);

        /** Its topic and its content. */
        String event(CommandFeed.Event event);
    }

    /** The outcome of a comparison. */
    public sealed interface Verdict {}

    /** @param failure thrown by both after that index; null if they reached the end */
    public record Same(
            long fromIndex,
            long toIndex,
            boolean areStatesCompared,
            @Nullable StateMachineException failure) implements Verdict {}

    /**
     * @param command null if that index holds none
     * @param first what the first version does there
     */
    public record Different(long index, @Nullable String command, List<String> first, List<String> second)
            implements Verdict {}

    /** They differed somewhere in this range, but not in the same way when it was replayed again. */
    public record Unstable(long fromIndex, long toIndex) implements Verdict {}

    /** @param onProgress called with the first version after each check of the first pass */
    public Comparison(Version first, Version second, Printer printer, Consumer<Replayer> onProgress) {
        this.first = first;
        this.second = second;
        this.printer = printer;
        this.onProgress = onProgress;
    }

    /** For versions whose hash functions may differ. */
    public void ignoreStates() {
        comparesStates = false;
    }

    /** @param interval indexes between two checks of the first pass */
    public Verdict run(long interval) throws IOException {
        Verdict verdict = pass(null, interval);
        for (long step = interval; verdict instanceof Unstable range && step > 1; ) {
            step = Math.ceilDiv(step, NARROWING);
            Verdict narrowed = pass(range, step);
            if (narrowed instanceof Same || narrowed.equals(range) && step == 1) {
                return range;
            }
            verdict = narrowed;
        }
        return verdict;
    }

    /** @param range in which an earlier pass found a mismatch; null for the whole log */
    private Verdict pass(@Nullable Unstable range, long step) throws IOException {
        try (Side one = new Side(first);
                Side other = new Side(second)) {
            // Two feeds may start from different snapshots, and end at different indexes.
            long start = Math.max(one.replayer.index(), other.replayer.index());
            long end = Math.min(one.replayer.endIndex(), other.replayer.endIndex());
            long at = range == null ? start : Math.max(start, range.fromIndex() - 1);
            end = range == null ? end : Math.min(end, range.toIndex());
            boolean hasMore = one.advanceTo(at, false) & other.advanceTo(at, false);
            if (!one.hasSameState(other)) {
                return range == null ? difference(at, one, other) : range;
            }
            while (hasMore && at < end) {
                long to = at + Math.min(step, end - at);
                hasMore = one.advanceTo(to, step == 1) & other.advanceTo(to, step == 1);
                if (one.outputs.hash != other.outputs.hash || !one.hasSameState(other)) {
                    return step == 1 ? difference(to, one, other) : new Unstable(at + 1, to);
                }
                at = to;
                if (range == null) {
                    onProgress.accept(one.replayer);
                }
            }
            long last = one.failure == null ? one.replayer.index() : one.failure.index() - 1;
            return new Same(start + 1, last, one.areStatesCompared, one.failure);
        }
    }

    private static Different difference(long index, Side one, Side other) {
        return new Different(index, one.outputs.command, one.describe(), other.describe());
    }

    private final class Side implements Closeable {
        final Outputs outputs = new Outputs(printer);
        final Replayer replayer;

        @Nullable
        StateMachineException failure;

        boolean areStatesCompared;
        private long stateHash;

        Side(Version version) throws IOException {
            replayer = version.open(outputs);
        }

        /** @return whether it can go on */
        boolean advanceTo(long index, boolean describes) throws IOException {
            outputs.reset(describes);
            stateHash = 0;
            try {
                boolean hasMore = replayer.advanceTo(index);
                stateHash = comparesStates ? replayer.stateHash() : 0;
                return hasMore;
            } catch (StateMachineException e) {
                failure = e;
                return false;
            }
        }

        boolean hasSameState(Side other) {
            if (failure != null || other.failure != null) {
                return failure != null && other.failure != null && failure.index() == other.failure.index();
            }
            if (stateHash == 0 || other.stateHash == 0 || replayer.hashFormat() != other.replayer.hashFormat()) {
                // A hash that is 0 in both says nothing, and so do hashes of different functions.
                stateHash = 0;
                other.stateHash = 0;
                return true;
            }
            areStatesCompared = true;
            return stateHash == other.stateHash;
        }

        List<String> describe() {
            List<String> lines = new ArrayList<>(Objects.requireNonNullElse(outputs.lines, List.of()));
            if (failure != null) {
                lines.add("throws " + failure.getCause());
            } else if (stateHash != 0) {
                lines.add("has the state hash " + Long.toHexString(stateHash));
            }
            return lines;
        }

        @Override
        public void close() throws IOException {
            replayer.close();
        }
    }
}
