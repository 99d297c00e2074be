package io.balsa.internal.host.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.spi.DiskWork;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalException;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** One group's view of a {@link SharedJournal}. It exists for every group, opened or not, because compaction writes through it too. */
final class GroupJournal implements Journal {
    /** Enough for the state machine, two followers and a copy to read at different places. */
    private static final int HINTS = 4;

    private final SharedJournal shared;
    private final int id;
    private final GroupState state;
    private final WriteQuota.Account account = new WriteQuota.Account(this);
    private final GroupRepair repair;
    /** Which {@link GroupSet}s contain this group. */
    int sets;

    private @Nullable Recovered recovered;
    private @Nullable SnapshotStore snapshots;
    /** Reads that wait, or have ended and are not delivered yet; null for none. */
    private @Nullable List<GroupRead> reads;
    /** Pairs of an index and a location before which it does not lie, newest first. They let a read continue where the last one ended. */
    private long @Nullable [] hints;

    /** Writes up to here are durable in the log. */
    private long syncedPosition;
    /** The position as of the second copy that is being written. */
    private long capturedPosition;
    /** Writes up to here are durable in the log, and their votes in the second copy too. */
    private long durablePosition;

    private long voteBlock;
    private long reportedPosition;
    private long notesBlock;
    private long countedLiveBytes;
    private long eventBytes;
    private boolean isDirty;
    private boolean isSignalled;
    private boolean isClosed;
    private boolean isDeleted;

    GroupJournal(SharedJournal shared, int id, GroupState state) {
        this.shared = shared;
        this.id = id;
        this.state = state;
        this.repair = new GroupRepair(shared, this, state.floor());
        this.syncedPosition = state.position();
        this.durablePosition = state.position();
        this.reportedPosition = state.position();
    }

    @Override
    public Recovered recovered() {
        return Objects.requireNonNull(recovered);
    }

    @Override
    public String durability() {
        return shared.underlying().durability();
    }

    @Override
    public long maxSyncDelayNs() {
        return shared.underlying().maxSyncDelayNs();
    }

    @Override
    public boolean storesBatches() {
        return shared.underlying().storesBatches();
    }

    @Override
    public boolean isShipped() {
        return shared.underlying().isShipped();
    }

    @Override
    public long append(DirectBuffer frames, int offset, int length, long firstIndex, long lastIndex) {
        requireUsable();
        requireContinuation(frames, offset, length, firstIndex, lastIndex);
        EntryFrame frame = shared.frame();
        BlockWriter writer = shared.writer();
        int end = offset + length;
        for (int from = offset; from < end; ) {
            boolean isRest = end - from <= writer.maxBodyLength();
            int count = isRest ? end - from : recordLength(frames, from, end);
            long location =
                    writer.add(Records.ENTRIES, id, isRest ? lastIndex : frame.lastIndex(), state.lastTerm(), count);
            writer.putBody(0, frames, from, count);
            state.append(frame, frames, from, count, location);
            from += count;
        }
        shared.quota().charge(account, length);
        return logChanged();
    }

    /** Checks everything before anything changes, because a checkpoint would store a half-applied append. */
    private void requireContinuation(DirectBuffer frames, int offset, int length, long firstIndex, long lastIndex) {
        long index = state.extents().lastIndex();
        if (firstIndex != index + 1) {
            throw new IllegalArgumentException(
                    "entries begin at index " + firstIndex + ", the journal ends at " + index);
        }
        EntryFrame frame = shared.frame();
        long term = state.lastTerm();
        int end = offset + length;
        for (int at = offset; at < end; at += frame.frameLength()) {
            if (!frame.wrap(frames, at).isFramed(end - at) || frame.index() != index + 1 || frame.term() < term) {
                throw new IllegalArgumentException("the entry after index " + index + " is malformed or out of order");
            }
            index = frame.lastIndex();
            term = frame.term();
        }
        if (index != lastIndex) {
            throw new IllegalArgumentException("entries end at index " + index + " instead of " + lastIndex);
        }
    }

    /** The length of the frames that fit into one record, but at least one. Leaves the shared flyweight on the last of them. */
    private int recordLength(DirectBuffer frames, int from, int end) {
        EntryFrame frame = shared.frame();
        int last = from;
        int to = from + frame.wrap(frames, from).frameLength();
        while (to < end
                && to - from + frame.wrap(frames, to).frameLength()
                        <= shared.writer().maxBodyLength()) {
            last = to;
            to += frame.frameLength();
        }
        frame.wrap(frames, last);
        return to - from;
    }

    @Override
    public boolean isReady(int length) {
        return isClosed || !shared.isUsable() || shared.quota().admits(account, length);
    }

    @Override
    public long spareBytes() {
        return shared.writer().spareBytes();
    }

    @Override
    public int maxReadyLength() {
        return shared.maxAppendLength();
    }

    @Override
    public int maxEntryLength() {
        return LongEntries.limitOf(shared.underlying());
    }

    @Override
    public long truncateFrom(long fromIndex) {
        requireUsable();
        if (fromIndex < firstIndex()) {
            throw new IllegalArgumentException(
                    "truncation from index " + fromIndex + ", the journal begins at " + firstIndex());
        }
        if (fromIndex > state.extents().lastIndex()) {
            return state.position();
        }
        shared.writer().add(Records.TRUNCATE, id, fromIndex, state.termAt(fromIndex - 1), 0);
        state.truncateFrom(fromIndex);
        repair.onTruncated(fromIndex);
        replanReads();
        return logChanged();
    }

    @Override
    public long storeVote(long term, int votedFor) {
        requireUsable();
        if (term < state.term()) {
            throw new IllegalArgumentException("term " + term + " after term " + state.term());
        }
        shared.writer().add(Records.VOTE, id, term, votedFor, 0);
        state.vote(term, votedFor);
        voteBlock = shared.writer().lastBlock();
        shared.copy().onVote(this);
        return written();
    }

    @Override
    public long beginAfter(SnapshotHead head) {
        requireUsable();
        if (head.index() < firstIndex() - 1) {
            throw new IllegalArgumentException(
                    "the snapshot ends at index " + head.index() + ", the journal was purged before " + firstIndex());
        }
        if (head.index() < state.extents().lastIndex() && state.termAt(head.index()) == head.term()) {
            throw new IllegalArgumentException("the journal continues after the snapshot at index " + head.index());
        }
        state.beginAfter(head);
        writeCheckpoint();
        repair.clipHoles();
        replanReads();
        return logChanged();
    }

    @Override
    public long firstIndex() {
        return state.extents().firstIndex();
    }

    @Override
    public void purgeBefore(long index) {
        requireUsable();
        long boundary = state.extents().boundaryAtOrBefore(Math.max(index, firstIndex()));
        boundary = Math.max(boundary, repair.holeBoundaryAtOrBefore(index));
        if (boundary > firstIndex()) {
            shared.writer().add(Records.PURGE, id, boundary, 0, 0);
            state.purgeBefore(boundary);
            repair.clipHoles();
            replanReads();
            countLiveBytes();
        }
    }

    @Override
    public byte[] note(String name) {
        return state.note(name).clone();
    }

    @Override
    public void keepNote(String name, byte[] content) {
        requireUsable();
        if (Arrays.equals(content, state.note(name))) {
            return;
        }
        byte[] nameBytes = name.getBytes(UTF_8);
        BlockWriter writer = shared.writer();
        writer.add(Records.NOTE, id, nameBytes.length, 0, nameBytes.length + content.length);
        writer.putBody(0, new UnsafeBuffer(nameBytes), 0, nameBytes.length);
        writer.putBody(nameBytes.length, new UnsafeBuffer(content), 0, content.length);
        state.keepNote(name, content.clone());
        notesBlock = writer.lastBlock();
        shared.copy().onNote(this);
        written();
    }

    @Override
    public boolean hasKeptNotes() {
        return notesBlock <= shared.copy().block();
    }

    @Override
    public @Nullable MutableDirectBuffer replayRecord(int groupId) {
        return shared.underlying().replayRecord(groupId);
    }

    @Override
    public GroupRepair repair() {
        return repair;
    }

    @Override
    public long scrubbedBytes() {
        return shared.underlying().scrubbedBytes();
    }

    @Override
    public long diskWorkNs(DiskWork kind) {
        return shared.underlying().diskWorkNs(kind);
    }

    @Override
    public long scrubPasses() {
        return shared.underlying().scrubPasses();
    }

    @Override
    public @Nullable SnapshotStore snapshots() {
        return snapshots;
    }

    /** Does nothing: {@link SharedJournal#flush} syncs for all groups. */
    @Override
    public void flush() {}

    @Override
    public void read(long token, long fromIndex, long toIndex, int maxBytes) {
        requireUsable();
        long lastIndex = state.extents().lastIndex();
        if (fromIndex < firstIndex() || toIndex > lastIndex || fromIndex > toIndex) {
            throw new IllegalArgumentException("read of " + fromIndex + " to " + toIndex + ", the journal holds "
                    + firstIndex() + " to " + lastIndex);
        }
        start(new GroupRead(this, false, token, fromIndex, toIndex, maxBytes));
    }

    @Override
    public int poll(JournalEvents events) {
        requireUsable();
        int count = 0;
        if (durablePosition > reportedPosition) {
            reportedPosition = durablePosition;
            events.onDurable(reportedPosition);
            count++;
        }
        repair.poll();
        if (state.hasReachedFormerEnd()) {
            // This follows the entries in the log, so a crash cannot keep it without them.
            keepNote(GroupState.FORMER_END, new byte[0]);
        }
        // The list may change during a callback, so each read is looked up afresh.
        for (int left = reads == null ? 0 : reads.size(); left > 0; left--) {
            GroupRead read = firstEndedRead();
            if (read == null) {
                break;
            }
            remove(read);
            read.deliver(events);
            count++;
        }
        return count;
    }

    /** Drops the group's reads. Its writes become durable with those of the other groups. */
    @Override
    public void close() {
        isClosed = true;
        for (GroupRead read : reads == null ? List.<GroupRead>of() : List.copyOf(reads)) {
            if (!read.isCopy() || isDeleted) {
                read.end();
                remove(read);
                if (read.isCopy()) {
                    shared.compactor().onCopyEnded();
                }
            }
        }
    }

    private void requireUsable() {
        shared.requireUsable();
        if (isClosed) {
            throw new JournalException(
                    isDeleted ? "group " + id + " is deleted" : "the journal of group " + id + " is closed");
        }
    }

    // Life cycle and durability, called by SharedJournal.

    int id() {
        return id;
    }

    GroupState state() {
        return state;
    }

    boolean isDeleted() {
        return isDeleted;
    }

    /** Writes the first record of a new group, or replaces all records of one whose state a repair has decided. */
    void create() {
        writeCheckpoint();
        notesBlock = shared.writer().lastBlock();
        shared.copy().onNote(this);
        logChanged();
    }

    void open(long incarnation, @Nullable SnapshotStore store) {
        if (recovered != null) {
            throw new IllegalStateException("the journal of group " + id + " was opened before");
        }
        recovered = state.recovered(incarnation);
        snapshots = store;
    }

    /** Closes this view, and drops the log. */
    void vacate(Set<String> keptNotes) {
        close();
        snapshots = null;
        state.vacate(keptNotes);
        repair.abandon();
        create();
        replanReads();
    }

    /** Allows another {@link #open}. What that recovers is durable once the view has kept its notes. */
    void reopen() {
        close();
        state.reopen();
        create();
        reportedPosition = state.position();
        recovered = null;
        isClosed = false;
    }

    void delete() {
        isDeleted = true;
        shared.underlying().dropReplayRecord(id);
        close();
        snapshots = null; // Its damage listener leads to the state machine.
        countLiveBytes();
        countEvents(0);
    }

    void countEvents(long storedBytes) {
        long bytes = isDeleted ? 0 : storedBytes;
        if (bytes != eventBytes) {
            shared.compactor().addEventBytes(bytes - eventBytes);
            eventBytes = bytes;
        }
    }

    /** What its snapshots could free: its entries and their events. */
    long keptBytes() {
        return state.extents().bytes() + eventBytes;
    }

    private long logChanged() {
        shared.copy().onLogChanged(this);
        return written();
    }

    private long written() {
        if (!isDirty) {
            isDirty = true;
            shared.onDirty(this);
        }
        countLiveBytes();
        return state.position();
    }

    /** Ends the round's writes, and returns the position after them. */
    long onFlushed() {
        isDirty = false;
        return state.position();
    }

    void onDurable(long position) {
        syncedPosition = position;
        if (voteBlock <= shared.copy().block()) {
            durablePosition = position;
            signal();
        }
    }

    void onCaptured() {
        capturedPosition = state.position();
    }

    /** The second copy that was last captured is durable. */
    void onCopied() {
        durablePosition = Math.max(durablePosition, capturedPosition);
        onDurable(syncedPosition);
        signal();
    }

    /** Has the next poll report that this group needs a turn. */
    void signal() {
        if (!isSignalled) {
            isSignalled = true;
            shared.onSignalled(this);
        }
    }

    /** Clears the signal, and returns whether it is still of interest. */
    boolean takeSignal() {
        isSignalled = false;
        return !isClosed;
    }

    // Compaction.

    /** The oldest block that a replay or a repair of this group needs. */
    long oldestBlock() {
        return Math.min(state.oldestBlock(), repair.oldestBlock());
    }

    void countLiveBytes() {
        long liveBytes = isDeleted ? 0 : state.liveBytes();
        shared.compactor().addLiveBytes(liveBytes - countedLiveBytes);
        countedLiveBytes = liveBytes;
    }

    void writeCheckpoint() {
        BlockWriter writer = shared.writer();
        UnsafeBuffer encoded = new UnsafeBuffer(state.encode());
        int length = encoded.capacity();
        for (int offset = 0; offset < length; offset += writer.maxBodyLength()) {
            int count = Math.min(length - offset, writer.maxBodyLength());
            long location = writer.add(Records.CHECKPOINT, id, offset, length, count);
            writer.putBody(0, encoded, offset, count);
            if (offset == 0) {
                state.onCheckpoint(Records.blockOf(location), length);
            }
        }
        countLiveBytes();
    }

    /** Starts or continues to copy these entries to the end of the underlying log. Reports the end to the compactor. */
    void copyForward(long fromIndex, long toIndex) {
        GroupRead read = new GroupRead(this, true, 0, fromIndex, toIndex, Integer.MAX_VALUE);
        if (!start(read)) {
            state.extents().trim();
            shared.compactor().onCopyEnded();
        }
    }

    /**
     * Moves entries of the present log to the end of the underlying one.
     *
     * @param restStart a location before which the entry after them does not lie
     */
    void writeCopy(DirectBuffer frames, int offset, int length, long restStart) {
        EntryFrame frame = shared.frame();
        int end = offset + length;
        for (int from = offset; from < end; ) {
            long firstIndex = frame.wrap(frames, from).index();
            int count = recordLength(frames, from, end);
            long lastIndex = frame.lastIndex();
            long nextStart = from + count == end ? restStart : 0;
            long location = shared.writer().add(Records.COPY, id, lastIndex, nextStart, count);
            shared.writer().putBody(0, frames, from, count);
            repair.onRewritten(firstIndex, lastIndex);
            state.extents().relocate(firstIndex, lastIndex, location, Records.length(count));
            state.extents().raiseStart(lastIndex + 1, nextStart);
            from += count;
        }
        countLiveBytes();
        replanReads();
    }

    // Reads.

    private boolean start(GroupRead read) {
        if (!read.plan()) {
            return false;
        }
        keep(read);
        shared.scanner().add(read);
        return true;
    }

    /** Starts a read for a repair. {@link #poll} delivers it, also if there is nothing to read. */
    void startOrEnd(GroupRead read) {
        if (!start(read)) {
            read.end();
            keep(read);
            signal();
        }
    }

    private void keep(GroupRead read) {
        if (reads == null) {
            reads = new ArrayList<>(2);
        }
        reads.add(read);
    }

    Stream<GroupRead> parkedReads() {
        return reads == null ? Stream.empty() : reads.stream().filter(GroupRead::isParked);
    }

    void offer(Records record, EntryFrame frame) {
        for (int i = 0; reads != null && i < reads.size(); i++) {
            reads.get(i).offer(record, frame);
        }
    }

    void onReadEnded(GroupRead read) {
        if (read.isCopy() && !shared.compactor().mayCopy()) {
            remove(read);
            shared.compactor().onCopyEnded();
        } else if (read.isCopy()) {
            remove(read);
            writeCopy(read.frames(), 0, read.length(), read.start());
            copyForward(read.nextIndex(), read.toIndex());
        } else {
            signal();
        }
    }

    void replanReads() {
        for (GroupRead read : reads == null ? List.<GroupRead>of() : List.copyOf(reads)) {
            if (!read.isEnded() && !read.plan()) {
                read.end();
                onReadEnded(read);
            }
        }
    }

    private @Nullable GroupRead firstEndedRead() {
        for (int i = 0; reads != null && i < reads.size(); i++) {
            if (reads.get(i).isEnded()) {
                return reads.get(i);
            }
        }
        return null;
    }

    private void remove(GroupRead read) {
        if (reads != null && reads.remove(read) && reads.isEmpty()) {
            reads = null;
        }
    }

    /**
     * A location before which {@code index} does not lie, given the first index of its extent; 0 if none is known. Hints never become
     * wrong, because an index only ever moves to a later location.
     */
    long hint(long extentFirstIndex, long index) {
        long location = 0;
        for (int i = 0; hints != null && i < hints.length; i += 2) {
            if (hints[i] >= extentFirstIndex && hints[i] <= index) {
                location = Math.max(location, hints[i + 1]);
            }
        }
        return location;
    }

    void addHint(long index, long location) {
        if (hints == null) {
            hints = new long[2 * HINTS];
        }
        System.arraycopy(hints, 0, hints, 2, hints.length - 2);
        hints[0] = index;
        hints[1] = location;
    }
}
