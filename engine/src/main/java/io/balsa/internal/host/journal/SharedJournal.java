package io.balsa.internal.host.journal;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalException;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.Loggers;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.LongArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The journals of all groups of a host in one underlying journal: each round of the shard becomes one entry of it, with records tagged by
 * group, and one sync covers them all. It has no thread and no clock. Except for {@link #deleteSnapshots}, only the shard and its groups
 * call it and its views, never at the same time.
 *
 * <p>The owner registers {@link Journal#onProgress} and {@link Journal#onSync} with the underlying journal; on a view they do nothing. It
 * may sleep until that progress once {@link #poll} and {@link #flush} have both returned 0.
 */
public final class SharedJournal implements AutoCloseable {
    private static final long REPLAY_PAUSE_NS = 20_000;
    /** The resolution of {@link LogSize}, as a fraction of the retained bytes. */
    private static final int SIZE_STEPS = 64;

    /**
     * The limits of a shared journal, all in bytes.
     *
     * @param groupRoundBytes entries that one group may append in a round; one longer entry is always allowed
     * @param roundBytes buffered records of all groups at which no more entries are accepted
     * @param readBytes size of one read of the underlying journal
     * @param retainedBytes length of the underlying log above which old records are copied forward, unless a third of it is live
     * @param snapshotBytes size of a group's log from which it is asked for a snapshot before it is copied forward
     */
    public record Settings(int groupRoundBytes, int roundBytes, int readBytes, long retainedBytes, long snapshotBytes) {
        public static final Settings DEFAULT = new Settings(1 << 20, 8 << 20, 1 << 20, 512L << 20, 256L << 10);

        private static final int MAX_READ_BYTES = 64 << 20;
        private static final int MIN_RETAINED_BYTES = 1024;

        public Settings {
            if (groupRoundBytes < 1 || roundBytes < groupRoundBytes) {
                throw new IllegalArgumentException("the bytes per round of a group (" + groupRoundBytes
                        + ") must be between 1 and those of all groups (" + roundBytes + ")");
            }
            if (readBytes < 1 || readBytes > MAX_READ_BYTES) {
                throw new IllegalArgumentException("the bytes per read must be between 1 and 64 MiB: " + readBytes);
            }
            if (retainedBytes < MIN_RETAINED_BYTES || snapshotBytes < 1) {
                throw new IllegalArgumentException("the retained bytes (" + retainedBytes
                        + ") must be at least 1 KiB, and the bytes for a snapshot (" + snapshotBytes + ") positive");
            }
        }
    }

    /** What {@link #poll} reports. */
    public interface Events {
        /** The group's view has something to report, its notes are durable, or it is ready again: the group needs a turn. */
        void onProgress(int groupId);

        /** The group pins much old log, or some on a full disk. Repeated while that lasts, also for a group that is not open. */
        void onSnapshotWanted(int groupId);
    }

    private record Deletion(int groupId, long block, CompletableFuture<Boolean> isDurable) {}

    private final Journal underlying;
    private final Settings settings;
    private final Int2ObjectHashMap<GroupJournal> groups = new Int2ObjectHashMap<>();
    private final Tombstones tombstones;
    private final BlockWriter writer;
    private final WriteQuota quota;
    private final Scanner scanner;
    private final Compactor compactor;
    private final SecondCopy copy;
    private final @Nullable JournalRepair damage;
    private final EntryFrame frame = new EntryFrame();
    private final JournalEvents underlyingEvents = new UnderlyingEvents();
    /** Groups that wrote in this round. */
    private final ArrayDeque<GroupJournal> dirty = new ArrayDeque<>();
    /** Groups whose writes of an earlier round are not durable yet, with the last block and their position in that round. */
    private final ArrayDeque<GroupJournal> syncing = new ArrayDeque<>();

    private final LongArrayQueue syncingBlocks = new LongArrayQueue();
    private final LongArrayQueue syncingPositions = new LongArrayQueue();
    private final ArrayDeque<GroupJournal> signalled = new ArrayDeque<>();
    /** Tombstones that are not durable yet, in order and by group. */
    private final ArrayDeque<Deletion> deletions = new ArrayDeque<>();

    private final Map<Integer, Deletion> deletionsByGroup = new ConcurrentHashMap<>();
    private volatile Thread pollingThread = Thread.currentThread();
    private @Nullable RuntimeException failure;
    /** Whether the last flush left a whole round in the buffer. Compaction and scans pause, because they would add to it. */
    private boolean isBacklogged;

    private long handledDamage;
    private boolean isClosed;

    private SharedJournal(Journal underlying, Settings settings, Tombstones tombstones, LogSize size) {
        this.underlying = underlying;
        this.settings = settings;
        this.tombstones = tombstones;
        this.writer = new BlockWriter(underlying, size);
        this.quota = new WriteQuota(writer, settings.groupRoundBytes(), settings.roundBytes());
        this.scanner = new Scanner(underlying, groups);
        this.compactor = new Compactor(underlying, writer, size, tombstones, settings);
        this.copy = new SecondCopy(underlying, writer, size, tombstones, groups.values());
        this.damage = underlying.repair();
    }

    /**
     * Replays the underlying journal, opens the snapshots of its groups, and deletes those of deleted groups. Blocks. A group that has lost
     * entries starts with an empty log and a {@linkplain io.balsa.spi.Recovered#floor floor}. Once this returns, {@link #close} closes the underlying journal.
     *
     * @throws JournalException if the journal cannot be repaired or is not a host's
     */
    public static SharedJournal open(Journal underlying, Settings settings) {
        return open(underlying, settings, () -> LockSupport.parkNanos(REPLAY_PAUSE_NS));
    }

    /**
     * As {@link #open(Journal, Settings)}.
     *
     * @param idle runs whenever the replay waits for a read of the underlying journal
     */
    public static SharedJournal open(Journal underlying, Settings settings, Runnable idle) {
        Tombstones tombstones = new Tombstones();
        LogSize size = new LogSize(settings.retainedBytes() / SIZE_STEPS);
        GroupRecovery recovery =
                new GroupRecovery(underlying, new LogPass(underlying, settings.readBytes(), idle), tombstones, size);
        SharedJournal journal = new SharedJournal(underlying, settings, tombstones, size);
        journal.addGroups(recovery);
        journal.openSnapshots();
        return journal;
    }

    private void addGroups(GroupRecovery recovery) {
        recovery.states()
                .forEach(
                        (groupId, state) -> addGroup(groupId, state).repair().rebuildFrom(recovery.salvageOf(groupId)));
        copy.start(recovery.isCopyAhead());
        if (recovery.differsFromLog()) {
            tombstones.copyForward(writer);
            groups.values().forEach(GroupJournal::create);
        }
    }

    private void openSnapshots() {
        SnapshotStore snapshots = underlying.snapshots();
        if (snapshots == null) {
            return;
        }
        IntPredicate isObsolete = groupId -> isDeleted(groupId) || isVacant(groupId);
        try {
            for (int groupId : snapshots.openGroups(isObsolete)) {
                if (isObsolete.test(groupId)) {
                    deleteLeftovers(snapshots, groupId);
                }
            }
        } catch (IOException cause) {
            throw new JournalException("the snapshots of the groups could not be opened: " + cause.getMessage(), cause);
        }
    }

    /** They only take space: a replica that returns must delete them first. */
    private static void deleteLeftovers(SnapshotStore snapshots, int groupId) {
        try {
            snapshots.deleteGroup(groupId);
        } catch (IOException cause) {
            Loggers.getLogger("io.balsa.host")
                    .log(
                            System.Logger.Level.WARNING,
                            "the old snapshots of group " + groupId + " could not be deleted (" + cause
                                    + "); delete them by hand");
        }
    }

    private GroupJournal addGroup(int groupId, GroupState state) {
        GroupJournal group = new GroupJournal(this, groupId, state);
        groups.put(groupId, group);
        compactor.add(group);
        group.countLiveBytes();
        return group;
    }

    /** Takes the bytes of a group's stored events, which compaction counts as part of its log. */
    public LongConsumer eventAccount(int groupId) {
        return groups.get(groupId) instanceof GroupJournal group ? group::countEvents : _ -> {};
    }

    /** The store that holds those of all groups; null for none. */
    public @Nullable SnapshotStore snapshots() {
        return underlying.snapshots();
    }

    /** The groups that have any record, no tombstone, and are not vacant, ascending. */
    public int[] groups() {
        return ids().filter(groupId -> !isVacant(groupId)).toArray();
    }

    /** The groups that were {@linkplain #vacate vacated}, ascending. */
    public int[] vacantGroups() {
        return ids().filter(this::isVacant).toArray();
    }

    private IntStream ids() {
        return groups.keySet().stream().mapToInt(Integer::intValue).sorted();
    }

    /** Whether the group was {@linkplain #vacate vacated}, which may not be durable yet. */
    public boolean isVacant(int groupId) {
        GroupJournal group = groups.get(groupId);
        return group != null && group.state().isVacant();
    }

    /** Whether the group has a tombstone, which may not be durable yet. */
    public boolean isDeleted(int groupId) {
        return tombstones.contains(groupId);
    }

    /**
     * Returns the group's view, and creates the group if it is new. The creation is durable once the view {@link Journal#hasKeptNotes}.
     *
     * @throws IllegalStateException if the group is deleted or vacant, or was opened before
     */
    public Journal open(int groupId) {
        requireUsable();
        if (isDeleted(groupId) || isVacant(groupId)) {
            throw new IllegalStateException("group " + groupId + (isDeleted(groupId) ? " is deleted" : " is vacant"));
        }
        GroupJournal group = groups.get(groupId);
        if (group == null) {
            group = addGroup(groupId, new GroupState());
            group.create();
        }
        SnapshotStore snapshots = underlying.snapshots();
        group.open(underlying.recovered().incarnation(), snapshots == null ? null : snapshots.ofGroup(groupId));
        return group;
    }

    /**
     * As {@link #open(int)}, for a group that is vacant or whose replica has ended. The view recovers a higher incarnation. After
     * {@link #vacate} it has an empty log, with the end of the dropped one as its floor, and {@link #deleteSnapshots} must have succeeded.
     */
    public Journal reopen(int groupId) {
        requireUsable();
        Objects.requireNonNull(groups.get(groupId)).reopen();
        return open(groupId);
    }

    /**
     * Drops the log of a group whose replica has left this host, and closes its view. The term, the vote, the end of the log and these notes
     * stay until the group is deleted, for a replica that returns (Rule 66).
     */
    public void vacate(int groupId, Set<String> keptNotes) {
        requireUsable();
        Objects.requireNonNull(groups.get(groupId)).vacate(keptNotes);
        onErased(groupId);
    }

    private void onErased(int groupId) {
        compactor.onReleased();
        Deletion deletion = new Deletion(groupId, writer.lastBlock(), new CompletableFuture<>());
        deletions.add(deletion);
        deletionsByGroup.put(groupId, deletion);
    }

    /** Writes a tombstone, also for an unknown group. From now on the group's view behaves as a closed journal. Idempotent. */
    public void delete(int groupId) {
        requireUsable();
        if (isDeleted(groupId)) {
            return;
        }
        tombstones.delete(groupId, writer);
        copy.request();
        onErased(groupId);
        GroupJournal group = groups.remove(groupId);
        if (group != null) {
            group.delete();
            compactor.onDeleted();
        }
    }

    /**
     * Deletes the snapshots of a group after {@link #delete} or {@link #vacate}. First waits until that is durable, because a crash would otherwise
     * bring the group back without them. Blocks; any thread; idempotent. The next {@code open} deletes whatever is left.
     *
     * @throws IOException also if the tombstone is not durable and cannot be waited for: the journal has failed or is closed, or the
     *     caller is the thread that polls, as in the simulator
     */
    public void deleteSnapshots(int groupId) throws IOException {
        Deletion deletion = deletionsByGroup.get(groupId);
        if (deletion != null && !awaitDurable(deletion)) {
            throw new IOException("the deletion of group " + groupId + " is not durable yet, so its snapshots stay");
        }
        SnapshotStore snapshots = underlying.snapshots();
        if (snapshots != null) {
            snapshots.deleteGroup(groupId);
        }
    }

    private boolean awaitDurable(Deletion deletion) throws IOException {
        try {
            return !Thread.currentThread().equals(pollingThread)
                    && deletion.isDurable().get();
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while deleting group " + deletion.groupId());
        } catch (ExecutionException cause) {
            throw new IOException(cause);
        }
    }

    /**
     * Polls the underlying journal and reports the groups that need a turn. Once a round, before the groups run.
     *
     * @return the amount of work done
     */
    public int poll(Events events) {
        requireUsable();
        if (!Thread.currentThread().equals(pollingThread)) {
            pollingThread = Thread.currentThread();
        }
        int work;
        try {
            work = underlying.poll(underlyingEvents) + copy.poll();
        } catch (RuntimeException cause) {
            throw fail(cause);
        }
        while (!deletions.isEmpty() && deletions.element().block() <= copy.block()) {
            Deletion deletion = deletions.remove();
            deletionsByGroup.remove(deletion.groupId(), deletion);
            deletion.isDurable().complete(true);
        }
        if (damage != null && damage.found() > handledDamage) {
            handledDamage = damage.found();
            // From now on the second copy may be the only one of a vote.
            copy.requestWhole();
            compactor.evacuate(damage.damagedUpTo());
        }
        quota.admitRefused();
        while (!signalled.isEmpty()) {
            GroupJournal group = signalled.remove();
            if (group.takeSignal()) {
                events.onProgress(group.id());
                work++;
            }
        }
        return work + compactor.reportSnapshotsWanted(events);
    }

    /**
     * Does a bounded step of compaction, appends the round's records, and requests one sync. Once a round, after the groups ran. Records
     * for which the underlying journal is not ready stay buffered for a later round.
     *
     * @return the amount of work done; also positive if the next {@link #poll} has something to report
     */
    public int flush() {
        requireUsable();
        try {
            int work = isBacklogged ? 0 : compactor.step();
            while (!dirty.isEmpty()) {
                GroupJournal group = dirty.remove();
                syncing.add(group);
                syncingBlocks.offerLong(writer.lastBlock());
                syncingPositions.offerLong(group.onFlushed());
            }
            copy.endRound();
            work += writer.flush(false);
            quota.endRound();
            isBacklogged = writer.bufferedBytes() >= settings.roundBytes();
            if (!isBacklogged) {
                work += scanner.startScan(writer.appendedBlock(), compactor.scanBytes(), compactor.isUrgent());
            }
            return work + signalled.size() + (quota.canAdmitRefused() ? 1 : 0);
        } catch (RuntimeException cause) {
            throw fail(cause);
        }
    }

    /** Makes the next flush write something, so that a hung disk shows while all groups sleep. A full disk is compacted instead. */
    public void probe() {
        requireUsable();
        copy.onProbe();
        compactor.onProbe();
        if (writer.bufferedBytes() == 0 && !isDiskFull()) {
            writer.openBlock();
        }
    }

    /** Whether anything written or buffered is not durable yet. */
    public boolean isSyncing() {
        return writer.durableBlock() < writer.lastBlock() || copy.isPending();
    }

    /** Whether a group waits for room. It gets that in the next {@link #poll}, unless another group writes before. */
    public boolean hasRefusedGroups() {
        return quota.hasRefused();
    }

    public boolean isDiskFull() {
        return writer.isDiskFull();
    }

    /** Gives up the entries that only the damaged segments hold, so that those are purged. Floors stay. No read may be in flight. */
    public void abandonDamagedLogs() {
        groups.values().forEach(group -> group.repair().rebuildFrom(null));
        compactor.onReleased();
    }

    /** Damaged places found in the underlying journal since it was opened. */
    public long damageFound() {
        return damage == null ? 0 : damage.found();
    }

    /** How many of them are purged, which no group with an unfinished repair allows. */
    public long damageRepaired() {
        return damage == null ? 0 : damage.repaired();
    }

    /** The durable position of the underlying journal. Positions of views are unrelated to it. */
    public long durablePosition() {
        return writer.durablePosition();
    }

    /** Appends what is buffered, and closes the underlying journal. Idempotent. */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        abandonDeletions();
        try (underlying) {
            if (failure == null) {
                writer.flush(true);
                copy.close();
            }
        }
    }

    private RuntimeException fail(RuntimeException cause) {
        failure = cause;
        abandonDeletions();
        return cause instanceof JournalException ? cause : new JournalException(cause.toString(), cause);
    }

    private void abandonDeletions() {
        deletions.forEach(deletion -> deletion.isDurable().complete(false));
    }

    boolean isUsable() {
        return failure == null && !isClosed;
    }

    void requireUsable() {
        if (failure != null) {
            throw new JournalException(String.valueOf(failure.getMessage()), failure);
        }
        if (isClosed) {
            throw new JournalException("the journal is closed");
        }
    }

    void onDirty(GroupJournal group) {
        dirty.add(group);
    }

    void onSignalled(GroupJournal group) {
        signalled.add(group);
    }

    int maxAppendLength() {
        return Math.min(settings.groupRoundBytes(), writer.maxBodyLength());
    }

    Journal underlying() {
        return underlying;
    }

    BlockWriter writer() {
        return writer;
    }

    SecondCopy copy() {
        return copy;
    }

    WriteQuota quota() {
        return quota;
    }

    Scanner scanner() {
        return scanner;
    }

    Compactor compactor() {
        return compactor;
    }

    /** A flyweight for all views. None keeps it across a callback. */
    EntryFrame frame() {
        return frame;
    }

    private final class UnderlyingEvents implements JournalEvents {
        @Override
        public void onDurable(long position) {
            writer.onDurable(position);
            while (!syncing.isEmpty() && syncingBlocks.peekLong() <= writer.durableBlock()) {
                syncingBlocks.pollLong();
                syncing.remove().onDurable(syncingPositions.pollLong());
            }
        }

        @Override
        public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
            scanner.onRead(firstIndex, lastIndex, frames, offset, length);
        }
    }
}
