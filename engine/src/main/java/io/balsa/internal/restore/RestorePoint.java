package io.balsa.internal.restore;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.internal.membership.NameSource;
import io.balsa.internal.statemachine.OfflineApplier;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.UnknownEntryException;
import io.balsa.spi.LogEnd;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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

    /** What the source has of the feed up to the snapshot. */
    final HeldFeed.Extent held;

    final int longestCommand;
    final Service service;

    private final boolean hasTimers;
    private final long index;
    private final long term;
    private final long stamp;
    private final byte[] configuration;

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
        service = run.service;
        held = new HeldFeed.Extent(run.index(), service);
        int longestReplayed = replay(log, run, toIndex);
        if (snapshot != null && neededFrom() <= snapshot.index()) {
            held.measure(log.source, snapshot, neededFrom());
        }
        longestCommand = Math.max(longestReplayed, held.longestCommand);
        isLastApplied = run.isLastApplied();
        hasTimers = run.service.nextTimerMs() != Long.MAX_VALUE;
        SnapshotHead reached = run.head(0);
        index = reached.index();
        term = reached.term();
        stamp = reached.clusterTimeMs();
        configuration = reached.configuration();
    }

    /** The only point of a backup file. @param name for messages */
    public static RestorePoint of(String name, SnapshotHead head, OneSnapshot.Opener snapshot) throws IOException {
        CommittedLog log = new CommittedLog(new OneSnapshot(name, head, snapshot), 0);
        return new RestorePoint(log, head, restored(log.source, head, new NoState()), head.index());
    }

    private static OfflineApplier restored(LogSource source, SnapshotHead head, StateMachine stateMachine)
            throws IOException {
        var run = new OfflineApplier(Service.of(stateMachine), MAX_RESULT_LENGTH);
        try (SnapshotStore.Content content = source.open(head)) {
            run.restore(head, content);
            return run;
        } catch (UnknownEntryException e) {
            throw new IOException(source.name() + " was written by a newer release of Balsa; restore it with that", e);
        }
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

    /** Begins with the newest snapshot, unless only an earlier beginning leads to the feed at one of the cursors. */
    private static RestorePoint at(
            CommittedLog log, long index, Supplier<StateMachine> stateMachines, Consumer<String> warnings)
            throws IOException {
        List<SnapshotHead> heads = log.snapshotsFor(index);
        RestorePoint newest = fromFirstIntact(log, heads, index, stateMachines, warnings);
        long reach = log.leads(0, index) ? 1 : heads.getLast().index() + 1;
        long needed = newest.cursorsAtGap().values().stream()
                .filter(cursor -> cursor >= Math.max(reach, newest.neededFrom()))
                .reduce(Long.MAX_VALUE, Math::min);
        if (needed == Long.MAX_VALUE) {
            return newest;
        }
        try {
            List<SnapshotHead> earlier =
                    heads.stream().filter(head -> head.index() < needed).toList();
            return fromFirstIntact(log, earlier, index, stateMachines, warnings);
        } catch (IOException damage) {
            return newest;
        }
    }

    private static RestorePoint fromFirstIntact(
            CommittedLog log,
            List<SnapshotHead> heads,
            long index,
            Supplier<StateMachine> stateMachines,
            Consumer<String> warnings)
            throws IOException {
        LogSource source = log.source;
        for (SnapshotHead head : heads) {
            OfflineApplier run;
            try {
                run = restored(source, head, stateMachines.get());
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
                longest[0] = Math.max(longest[0], HeldFeed.commandLength(entry));
                run.apply(entry, toIndex);
                return true;
            });
        } catch (IOException e) {
            throw new IOException(
                    log.source.name() + " can be restored only up to index " + run.index() + ": " + e.getMessage(), e);
        }
        return longest[0];
    }

    long neededFrom() {
        return HeldFeed.neededFrom(service.feed());
    }

    private Map<String, Long> cursorsAtGap() {
        Map<String, Long> cursors = HeldFeed.cursorsIn(service.feed());
        cursors.values().removeIf(cursor -> cursor >= held.wholeFrom());
        return cursors;
    }

    /** A sentence for each cursor whose reader may be unable to continue. */
    public List<String> describeGaps() {
        return cursorsAtGap().entrySet().stream()
                .map(cursor -> "the cursor " + cursor.getKey() + " is at index " + cursor.getValue() + ", but "
                        + log.source.name() + " has all commands and events only from index " + held.wholeFrom()
                        + " on; its reader may get a GapException")
                .toList();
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

    /** The same for every source that has the log up to this point, whichever snapshots it has. */
    public long id() {
        long hash = 0;
        // Files at one point may have different states, because a replay can write one.
        long file = log.source instanceof OneSnapshot only ? only.head().id() : 0;
        for (long part : new long[] {index, term, stamp, file}) {
            hash = new NameSource(hash ^ part).getAsLong();
        }
        return hash;
    }

    /** Has the state at this point. */
    public StateMachine stateMachine() {
        return service.stateMachine();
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
