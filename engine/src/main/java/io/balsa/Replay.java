package io.balsa;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Identity;
import io.balsa.api.ResultNotice;
import io.balsa.api.StateMachine;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.api.TimeReset;
import io.balsa.config.BalsaConfig;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.replay.Bounds;
import io.balsa.internal.replay.FeedInput;
import io.balsa.internal.replay.Groups;
import io.balsa.internal.replay.Input;
import io.balsa.internal.replay.Limits;
import io.balsa.internal.replay.LiveReplay;
import io.balsa.internal.replay.Observer;
import io.balsa.internal.replay.Replayer;
import io.balsa.internal.replay.StoredInput;
import io.balsa.internal.statemachine.UsedInstances;
import io.balsa.node.StateMachineException;
import io.balsa.spi.LogSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Drives a state machine from a data directory, a backup or the feed of a running cluster, on the calling thread and without a node. The state
 * machine gets every input as a replica got it: commands with their sessions, callers and cluster time, timers, and session events. A replay only
 * reads, and its messages and events reach no client.
 *
 * <pre>{@code
 * try (LogSource log = StoredLog.open(Path.of("backups/orders"))) {
 *     OrderBook book = new OrderBook();
 *     Replay.Result result = Replay.of(log).toTime(Instant.parse("2026-03-01T14:05:00Z")).run(book);
 * }
 * }</pre>
 *
 * <p>Not thread safe. It can be run again with another state machine.
 */
public final class Replay {
    private final @Nullable LogSource source;
    private final @Nullable CommandFeed feed;
    private @Nullable String group;
    private long committedIndex = StoredInput.UNDECIDED;
    private long fromIndex;
    private long toIndex = Long.MAX_VALUE;
    private long toTimeMs = Long.MAX_VALUE;
    private @Nullable BooleanSupplier condition;
    private Limits limits = Limits.DEFAULT;
    private boolean comparesWithCluster = true;
    private Observer observer = Observer.NONE;

    private Replay(@Nullable LogSource source, @Nullable CommandFeed feed) {
        this.source = source;
        this.feed = feed;
    }

    /** Of a data directory or a backup, which {@code StoredLog.open} has opened. The caller closes it. */
    public static Replay of(LogSource source) {
        return new Replay(Objects.requireNonNull(source, "source"), null);
    }

    /**
     * Of a running cluster or group, up to the end that its committed log has when {@link #run} is called. The replay starts at index 1 if a member
     * still has that, and else from the newest snapshot. It moves the feed's position, and commits no cursor. To go on beyond that end, call
     * {@link #follow} in place of {@code run}. The caller closes the feed.
     *
     * @param feed as {@code tail} returned it, at any position
     */
    public static Replay of(CommandFeed feed) {
        return new Replay(null, Objects.requireNonNull(feed, "feed"));
    }

    /** Selects a group in the data directory or backup of a host: the one that had the name at {@link #toTime}, or else the last one. */
    public Replay group(String name) {
        if (source == null) {
            throw new IllegalStateException("a feed belongs to one group already; call tail on that group's client");
        }
        group = Objects.requireNonNull(name, "name");
        return this;
    }

    /**
     * Says how far the log of a data directory is committed. The directory does not record that, and its last entries may never have reached a
     * majority, so {@link #run} refuses to go beyond its newest snapshot without this call. Backups and feeds hold only committed entries.
     *
     * @param index for example from {@code balsa status} or an error message; {@link Long#MAX_VALUE} for the whole log; 0 for only what is known
     */
    public Replay committedUpTo(long index) {
        committedIndex = requireAtLeast(0, index);
        return this;
    }

    /** Saves time by starting from the newest stored snapshot before that index. By default a replay starts as early as its source allows. */
    public Replay fromIndex(long index) {
        fromIndex = requireAtLeast(1, index);
        return this;
    }

    /** Stops after that index, even within a batch. */
    public Replay toIndex(long index) {
        toIndex = requireAtLeast(0, index);
        return this;
    }

    /** Stops after the last entry with a cluster time up to this one, as a restore does. The log is read twice for that. */
    public Replay toTime(Instant time) {
        toTimeMs = time.toEpochMilli();
        return this;
    }

    /** Stops as soon as the condition holds. It is asked at the start and after each index, and may read the state machine. */
    public Replay until(BooleanSupplier isMet) {
        condition = Objects.requireNonNull(isMet, "isMet");
        return this;
    }

    /**
     * Takes the limits from the cluster's configuration, in place of the defaults. They do not affect the state. With
     * {@code balsa.divergence.check-interval = 0s}, {@link #follow} does not compare the replay with the cluster.
     */
    public Replay config(BalsaConfig config) {
        limits = Limits.of(config);
        comparesWithCluster = config.section(DivergenceConfig.class).checkIntervalNs() > 0;
        return this;
    }

    /** Sets the listener for inputs, results, messages and events. */
    public Replay listener(Listener listener) {
        observer = new ListenerAdapter(Objects.requireNonNull(listener, "listener"));
        return this;
    }

    private static long requireAtLeast(long least, long index) {
        if (index < least) {
            throw new IllegalArgumentException("the index must be at least " + least + ", not " + index);
        }
        return index;
    }

    /**
     * Replays up to the first stop that is reached, or to the end of the log.
     *
     * @param stateMachine in its initial state, and not used by a node. It has the replayed state afterwards
     * @throws StateMachineException if it throws what would stop a replica; the listener has seen that input last
     * @throws IOException if the source is damaged or has a gap before the stop, a snapshot cannot be restored, or the thread is interrupted while it reads
     * @throws IllegalArgumentException if the source has no such group, or does not reach back to the given index or time
     * @throws IllegalStateException if {@link #committedUpTo} is needed, or the state machine was used before
     * @throws CommandFeed.FeedException if the feed fails, or the cluster compacts its log faster than it is replayed
     */
    public Result run(StateMachine stateMachine) throws IOException {
        try (Replayer replayer = claim(stateMachine, () -> newReplayer(stateMachine))) {
            if (condition != null) {
                replayer.stopWhen(condition);
            }
            try {
                replayer.advanceTo(Long.MAX_VALUE);
            } finally {
                replayer.restoreInterrupt();
            }
            return new Result(
                    replayer.startIndex(),
                    replayer.index(),
                    replayer.clusterTimeMs(),
                    replayer.commands(),
                    replayer.stateHash(),
                    replayer.hasReachedStop());
        }
    }

    private Replayer newReplayer(StateMachine stateMachine) throws IOException {
        Input input = source == null
                ? new FeedInput(Objects.requireNonNull(feed))
                : new StoredInput(Groups.find(source, group, toTimeMs, _ -> {}).log(), committedIndex);
        return new Replayer(stateMachine, limits, input, new Bounds(fromIndex, toIndex, toTimeMs), observer);
    }

    private static <T> T claim(StateMachine stateMachine, UsedInstances.Start<T, IOException> start)
            throws IOException {
        return UsedInstances.claim(stateMachine, "a replay", "each run or follow needs a new instance", start);
    }

    /**
     * Follows the cluster without an end, under the feed's cursor. It resumes from the file. If there is none, it starts as {@link #run} does, and
     * creates it. From then on, only close the feed: a commit would release log that the saved state still needs.
     *
     * <p>The replay is compared with the leader, and {@link Live#poll} throws if they differ. If this call refuses to start, a feed from
     * {@code tail(cursor)} has not taken the cursor from another reader.
     *
     * @param stateMachine in its initial state, and not used by a node. It must take snapshots
     * @param file where {@link Live#save} keeps the state, in a directory that exists. One replay uses it at a time. Other files
     *     beside it begin with its name
     * @throws IOException if the file cannot be read or written, or is missing although the cursor has moved and the results since then can no
     *     longer be computed
     * @throws IllegalStateException if this is not the replay of a feed with a cursor, or a start or a stop is set
     * @throws CommandFeed.FeedException if the feed fails
     */
    public Live follow(StateMachine stateMachine, Path file) throws IOException {
        if (feed == null) {
            throw new IllegalStateException("only a running cluster can be followed; pass client.tail(cursor) to of");
        }
        if (condition != null || !new Bounds(fromIndex, toIndex, toTimeMs).equals(Bounds.ALL)) {
            throw new IllegalStateException(
                    "follow starts at the saved state and has no end; leave out fromIndex, toIndex, toTime and until");
        }
        CommandFeed followed = feed;
        return new Live(claim(
                stateMachine,
                () -> new LiveReplay(followed, file, stateMachine, limits, observer, comparesWithCluster)));
    }

    /** A replay that {@linkplain #follow follows} a running cluster. It ends with its feed. Not thread safe. */
    public static final class Live {
        private final LiveReplay replay;

        private Live(LiveReplay replay) {
            this.replay = replay;
        }

        /**
         * Applies the next committed entries, and calls the listener, on the calling thread. If the state machine or the listener throws, the
         * replay can neither go on nor be saved: follow again with a new state machine.
         *
         * @param timeout how long to wait if there is no entry yet, as in {@link CommandFeed#poll}
         * @return the number of commands applied. It can be 0 before the timeout, because some entries hold none
         * @throws StateMachineException if the state machine throws what would stop a replica, or has computed something else than the leader's.
         *     The next {@code follow} then resumes from the last state that was confirmed
         * @throws java.io.UncheckedIOException if a state that is now confirmed cannot be moved to the file. Follow again
         * @throws CommandFeed.FeedException as {@link CommandFeed#poll}, for example if the file is from another log. The state is unchanged
         */
        public int poll(Duration timeout) {
            return replay.poll(timeout);
        }

        /**
         * Writes the whole state to the file, atomically and durably, and then commits the cursor without waiting. Make the listener's output
         * durable first. After a restart, the listener gets everything since the last save again, with the same indexes.
         *
         * <p>A state that the leader has not confirmed yet, or whose type is not in force yet, is written beside the file. A restart uses it too,
         * but only a later poll moves it to the file and commits the cursor.
         *
         * @throws IOException if the state cannot be written. The file keeps a complete state, and the call may be repeated
         * @throws IllegalStateException if the listener calls it
         */
        public void save() throws IOException {
            replay.save();
        }

        /** The last index that the state reflects. */
        public long index() {
            return replay.index();
        }
    }

    /**
     * Where a replay ended.
     *
     * @param snapshotIndex the index of the snapshot that it started from; 0 if it started at the beginning of the log
     * @param index the last index that the state reflects
     * @param clusterTimeMs of that index
     * @param commands how many the state machine applied
     * @param stateHash the hash by which replicas compare their states; 0 if the state machine offers none
     * @param hasReachedStop false if the log ended before the index, time or condition, or none was set
     */
    public record Result(
            long snapshotIndex,
            long index,
            long clusterTimeMs,
            long commands,
            long stateHash,
            boolean hasReachedStop) {}

    /**
     * Sees each input just before the state machine does, and each output. Commands and buffers are valid only during the call, and a buffer holds
     * nothing but its result, message or event. An exception ends the replay, and {@link #run} throws it.
     */
    public interface Listener {
        /** Before {@link StateMachine#apply}. A retry that the replicas did not apply again is left out. */
        default void onCommand(Command command) {}

        /** After {@link StateMachine#apply}, with the result that it wrote, even one that was too long for its caller. */
        default void onResult(Command command, DirectBuffer result) {}

        /**
         * In place of {@link #onResult} for a result that is longer than both 16 MiB and the {@linkplain Replay#config configured} limit. By default
         * it calls that method with a buffer that throws an {@link IllegalStateException} at every access.
         */
        default void onResultTooLong(Command command, long length) {
            onResult(command, ResultNotice.unreadable(command.index(), length));
        }

        /**
         * A typed state machine threw on the last input, and was rolled back as on the replicas. The listener sees no message or event of that
         * input. For a command, {@link #onResult} follows with the rejection.
         */
        default void onRollback(long index, Exception cause) {}

        /** The state machine sent a message to an open session, while it processed the input at that index. */
        default void onMessage(long session, DirectBuffer message, long index) {}

        /** The state machine published an event, of any topic. A typed one is decoded by its {@code EventType}, as in the feed. */
        default void onEvent(CommandFeed.Event event) {}

        /** Before {@link StateMachine#onTimer}. */
        default void onTimer(long timer, long index, long clusterTimeMs) {}

        /** Before {@link StateMachine#onSessionOpened}. */
        default void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {}

        /** Before {@link StateMachine#onSessionEnded}. */
        default void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {}

        /** Before {@link StateMachine#onTimeReset}. */
        default void onTimeReset(TimeReset reset) {}
    }

    private record ListenerAdapter(Listener listener) implements Observer {
        @Override
        public void onCommand(Command command) {
            listener.onCommand(command);
        }

        @Override
        public void onResult(Command command, DirectBuffer result, boolean isCompared) {
            long missingLength = ResultNotice.lengthIn(command.index(), result, 0, result.capacity());
            if (missingLength == ResultNotice.NONE) {
                listener.onResult(command, result);
            } else {
                listener.onResultTooLong(command, missingLength);
            }
        }

        @Override
        public void onRollback(Object input, long index, Exception cause) {
            listener.onRollback(index, cause);
        }

        @Override
        public void onMessage(long session, DirectBuffer message, long index) {
            listener.onMessage(session, message, index);
        }

        @Override
        public void onEvent(CommandFeed.Event event) {
            listener.onEvent(event);
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            listener.onTimer(timer, index, clusterTimeMs);
        }

        @Override
        public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
            listener.onSessionOpened(session, owner, index, clusterTimeMs);
        }

        @Override
        public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
            listener.onSessionEnded(session, reason, index, clusterTimeMs);
        }

        @Override
        public void onTimeReset(TimeReset reset) {
            listener.onTimeReset(reset);
        }
    }
}
