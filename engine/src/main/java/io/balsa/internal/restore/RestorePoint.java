package io.balsa.internal.restore;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.internal.membership.NameSource;
import io.balsa.internal.statemachine.OfflineApplier;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.StoredSchemas;
import io.balsa.spi.LogEnd;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** A committed point of a source, with the verified snapshot and log that lead to it. {@link KeptLog} writes them. */
public final class RestorePoint {
    /** Only the catalogue of hosts has results here. */
    private static final int MAX_RESULT_LENGTH = 1 << 24;

    final CommittedLog log;

    /** Null if the log is kept from index 1. */
    final @Nullable SnapshotHead snapshot;

    /** Whether the entry that holds the last index was applied. */
    final boolean isLastApplied;

    final int longestCommand;
    final StoredSchemas schemas;

    private final boolean hasTimers;
    private final long index;
    private final long term;
    private final long stamp;
    private final byte[] configuration;
    private final StateMachine stateMachine;

    /**
     * Both limits are inclusive, and {@link Long#MAX_VALUE} for none. At most one is set.
     *
     * @param committedIndex up to which entries count as committed, beyond those that the source knows to be
     */
    public record Target(long index, long timeMs, long committedIndex) {
        /** Everything that the source knows to be committed. */
        public static final Target END = new Target(Long.MAX_VALUE, Long.MAX_VALUE);

        public Target(long index, long timeMs) {
            this(index, timeMs, 0);
        }

        /** Everything that counts as committed. */
        public Target end() {
            return new Target(Long.MAX_VALUE, Long.MAX_VALUE, committedIndex);
        }

        public boolean hasTime() {
            return timeMs != Long.MAX_VALUE;
        }

        @Override
        public String toString() {
            if (hasTime()) {
                return Instant.ofEpochMilli(timeMs).toString();
            }
            return index == Long.MAX_VALUE ? "its end" : "index " + index;
        }
    }

    /** Replays the log that the restore keeps, before anything is written. */
    private RestorePoint(CommittedLog log, @Nullable SnapshotHead snapshot, OfflineApplier run, long toIndex)
            throws IOException {
        this.log = log;
        this.snapshot = snapshot;
        longestCommand = replay(log, run, toIndex);
        isLastApplied = run.isLastApplied();
        schemas = run.service.schemas();
        hasTimers = run.service.nextTimerMs() != Long.MAX_VALUE;
        SnapshotHead reached = run.head(0);
        index = reached.index();
        term = reached.term();
        stamp = reached.clusterTimeMs();
        configuration = reached.configuration();
        stateMachine = run.service.stateMachine();
    }

    /** @throws IllegalArgumentException if the source does not have the target; the message names what it has */
    public static RestorePoint of(LogSource source, Target target, Consumer<String> warnings) throws IOException {
        RestorePoint point = atOrBefore(source, target, warnings);
        if (point.beginsAfter(target) || point.endsBefore(target)) {
            throw outside(source, target);
        }
        return point;
    }

    /** As {@link #of}, for one of many groups: it may have been idle at the time of the target, or still empty. */
    public static RestorePoint atOrBefore(LogSource source, Target target, Consumer<String> warnings)
            throws IOException {
        return atOrBefore(source, target, NoState::new, warnings);
    }

    /** As {@link #atOrBefore(LogSource, Target, Consumer)}, and brings a state machine to that point. */
    public static RestorePoint atOrBefore(
            LogSource source, Target target, Supplier<StateMachine> stateMachines, Consumer<String> warnings)
            throws IOException {
        CommittedLog newest = new CommittedLog(source, target.committedIndex());
        long wanted = target.index() == Long.MAX_VALUE ? newest.lastIndex() : target.index();
        for (CommittedLog log = newest; log != null; log = log.beforeGap()) {
            long index = target.hasTime() ? log.indexAt(target.timeMs(), warnings) : wanted;
            if (log.has(index)) {
                return at(log, index, stateMachines, warnings);
            }
        }
        throw outside(source, target);
    }

    private static RestorePoint at(
            CommittedLog log, long index, Supplier<StateMachine> stateMachines, Consumer<String> warnings)
            throws IOException {
        LogSource source = log.source;
        for (SnapshotHead head : log.snapshotsFor(index)) {
            var run = new OfflineApplier(Service.of(stateMachines.get()), MAX_RESULT_LENGTH);
            try (SnapshotStore.Content content = source.open(head)) {
                run.restore(head, content);
            } catch (IOException e) {
                warnings.accept("the snapshot at index " + head.index() + " is not used: " + e.getMessage());
                continue;
            }
            return new RestorePoint(log, head, run, index);
        }
        if (!log.leads(0, index)) {
            throw new IOException(source.name() + " has no intact snapshot from which its log leads to index " + index
                    + "; restore to another point, or from another copy");
        }
        return new RestorePoint(
                log, null, new OfflineApplier(Service.of(stateMachines.get()), MAX_RESULT_LENGTH), index);
    }

    /** @return the length of the longest command */
    private static int replay(CommittedLog log, OfflineApplier run, long toIndex) throws IOException {
        int[] longest = {0};
        try {
            log.read(run.index(), toIndex, entry -> {
                longest[0] = Math.max(longest[0], entry.isCommand() || entry.isOnce() ? entry.length() : 0);
                run.apply(entry, toIndex);
                return true;
            });
        } catch (IOException e) {
            throw new IOException(
                    log.source.name() + " can be restored only up to index " + run.index() + ": " + e.getMessage(), e);
        }
        return longest[0];
    }

    /** The index that the time of a target means; 0 if the source lacks that part of the log. */
    public static long indexAt(LogSource source, Target target, Consumer<String> warnings) throws IOException {
        for (CommittedLog log = new CommittedLog(source, target.committedIndex()); log != null; log = log.beforeGap()) {
            long index = log.indexAt(target.timeMs(), warnings);
            if (log.has(index)) {
                return index;
            }
        }
        return 0;
    }

    /** Whether one copy of a log is more up to date than another, as in an election: a deposed leader's may be the longer one. */
    public static boolean isAhead(LogSource one, LogSource other, Target target) throws IOException {
        LogEnd own = new CommittedLog(one, target.committedIndex()).end();
        return own.compareTo(new CommittedLog(other, target.committedIndex()).end()) > 0;
    }

    /** The refusal of a target that a source does not have. */
    public static IllegalArgumentException outside(LogSource source, Target target) throws IOException {
        CommittedLog log = new CommittedLog(source, target.committedIndex());
        return new IllegalArgumentException(
                target.equals(target.end())
                        ? "there is nothing to restore: " + log.describeRange()
                        : "cannot restore to " + target + ": " + log.describeRange()
                                + ". Choose a point in that range, or none to restore everything"
                                + (log.storedIndex() > log.lastIndex()
                                        ? ". Its log goes on to index " + log.storedIndex()
                                                + ", but that part does not count as committed; see --committed"
                                        : ""));
    }

    /** Whether the source has nothing as early as a target. The entries that open a log have no time yet, and do not count. */
    public boolean beginsAfter(Target target) {
        return index == 0 || (target.hasTime() && stamp == 0);
    }

    /** Whether the source has nothing as late as the time of a target, so that it may lack entries before that. */
    public boolean endsBefore(Target target) {
        return target.hasTime() && isEnd() && Math.max(timeMs(), log.source.completeAtMs()) < target.timeMs();
    }

    /** Whether timers may be pending at this point. Only the user's state machine knows which ones the log after the snapshot sets. */
    public boolean mayHaveTimers() {
        return hasTimers || snapshotIndex() < index;
    }

    /** Whether timers are pending in a snapshot. Without any, its section holds at most the sum of all time resets. */
    public static boolean hasTimers(SnapshotStore.Content snapshot) throws IOException {
        return snapshot.readTimers().available() > Long.BYTES;
    }

    /** Whether the source has no committed entry after this point. */
    public boolean isEnd() {
        return log.endsAt(index);
    }

    /** How many indexes this point is behind the end of its source. */
    public long leftOutCount() throws IOException {
        return log.storedIndex() - index;
    }

    /** Whether the source itself knows that this point is committed. */
    public boolean isKnownCommitted() {
        return index <= log.knownIndex;
    }

    /** The last index that is kept; 0 for none. */
    public long index() {
        return index;
    }

    /** The index of the snapshot after which members replay the log; 0 for none. */
    public long snapshotIndex() {
        return snapshot == null ? 0 : snapshot.index();
    }

    long term() {
        return term;
    }

    long stamp() {
        return stamp;
    }

    /** The cluster time at this point, in milliseconds since the epoch. */
    public long timeMs() {
        return TimeStamps.millis(stamp);
    }

    /** The same for every source that has this point of this log, whichever snapshots it has. */
    public long id() {
        long hash = 0;
        for (long part : new long[] {index, term, stamp}) {
            hash = new NameSource(hash ^ part).getAsLong();
        }
        return hash;
    }

    /** Has the state at this point. */
    public StateMachine stateMachine() {
        return stateMachine;
    }

    /** The head that a snapshot at this point would have. */
    public SnapshotHead head() {
        return new SnapshotHead(index, term, stamp, index, configuration, id());
    }

    /** Stands in for the user's state machine, on which sessions and schemas do not depend. */
    private static final class NoState implements StateMachine {
        @Override
        public int highestVersion() {
            return Integer.MAX_VALUE;
        }

        @Override
        public void apply(Command command, ResultWriter result) {}

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {}

        @Override
        public Runnable restore(InputStream state) throws IOException {
            state.transferTo(OutputStream.nullOutputStream());
            return () -> {};
        }
    }
}
