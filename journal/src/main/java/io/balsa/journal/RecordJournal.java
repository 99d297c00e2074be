package io.balsa.journal;

import io.balsa.codec.EntriesRecordEncoder;
import io.balsa.codec.PurgeRecordEncoder;
import io.balsa.codec.RecordType;
import io.balsa.codec.TruncateRecordEncoder;
import io.balsa.spi.BeforeIncarnation;
import io.balsa.spi.DiskWork;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalException;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The journal as a log of chained records in a {@link RecordStore}: one record for each write, and a new segment when one is full. Loop thread;
 * syncs, cold reads and deletions run on {@link JournalThreads}.
 *
 * @hidden Internal, not part of the API.
 */
public final class RecordJournal implements Journal {
    private static final int ENTRIES_OVERHEAD = RecordView.OVERHEAD + EntriesRecordEncoder.BLOCK_LENGTH;

    /** Longer batches become several records: a read of any entry verifies the whole record around it. */
    private static final int USUAL_FRAMES_LENGTH = 256 * 1024;

    /** A segment is ended early only if it holds this much, because the next one takes space too. */
    private static final int WORTHWHILE_BYTES = 512 * 1024;

    private final RecordStore store;
    private final NodeIdentity identity;
    private final JournalConfig config;
    private final JournalThreads threads;
    private final LogState state;
    private final EntryIndex index;
    private final Salt salt;
    private final RecordWriter writer;
    private final GroupCommit commit;
    private final ColdReads reads;
    private final Purge purge;
    private final KeptNotes notes;
    private final Scrubber scrubber;
    private final VoteCopies votes;
    private final Repairs repairs;
    private final Recovered recovered;
    private final EntryFrame frame = new EntryFrame();
    private final EntriesRecordEncoder entriesRecord = new EntriesRecordEncoder();
    private final TruncateRecordEncoder truncateRecord = new TruncateRecordEncoder();
    private final PurgeRecordEncoder purgeRecord = new PurgeRecordEncoder();
    private final long incarnation;
    private final int maxFramesLength;
    private final boolean pageCache;
    private @Nullable SnapshotStore snapshots;
    private boolean areSnapshotsOpen;
    private long segment;
    private long segmentBeganAt;
    private long nextSegment;
    private long lowestSegment;
    private long reported;
    /** A repair started a segment between these positions. The engine knows only the first. */
    private long rolledFrom;

    private long rolledTo;
    private boolean closed;

    /** As the next constructor, without snapshots. */
    public RecordJournal(RecordStore store, NodeIdentity identity, JournalConfig config, JournalThreads threads) {
        this(store, identity, config, threads, () -> null);
    }

    /** As the next constructor, for a journal that is refused when it is damaged. */
    public RecordJournal(
            RecordStore store,
            NodeIdentity identity,
            JournalConfig config,
            JournalThreads threads,
            Supplier<? extends @Nullable SnapshotStore> snapshots) {
        this(store, identity, config, threads, snapshots, false);
    }

    /**
     * Recovers what the store holds and starts a new incarnation in it, which is durable on return.
     *
     * @param threads   started here, stopped by {@link #close}
     * @param snapshots opens those that lie beside the log, once the store is known to be this node's and sound; null for none.
     *     {@link #close} closes them
     * @param isRepaired whether an engine runs on it that repairs damage; see {@link Recovered#floor}
     * @throws JournalException when the store belongs to another node, is damaged, or cannot be read or written
     */
    public RecordJournal(
            RecordStore store,
            NodeIdentity identity,
            JournalConfig config,
            JournalThreads threads,
            Supplier<? extends @Nullable SnapshotStore> snapshots,
            boolean isRepaired) {
        this.store = store;
        this.identity = identity;
        this.config = config;
        this.threads = threads;
        this.pageCache = config.durability() == Durability.PAGE_CACHE;
        this.maxFramesLength = maxEntryLength(config);
        IdentityNote note = IdentityNote.own(store, identity);
        Opening opening = Opening.of(store, note, config, () -> lastSnapshotIndex(snapshots), isRepaired);
        Recovery recovery = opening.recovery();
        openSnapshots(snapshots);
        this.state = recovery.state();
        this.index = recovery.index();
        this.incarnation = Math.max(note.incarnation(), recovery.incarnation()) + 1;
        this.segment = recovery.lastSegment();
        this.nextSegment = recovery.nextSegment();
        this.lowestSegment = recovery.lowestSegment();
        this.scrubber = new Scrubber(store, this.snapshots, this::onScrubbed);
        scrubber.onRecovered(recovery.parts(), lowestSegment);
        this.salt = recovery.salt().isNone() ? Salt.from(store.newSalt()) : recovery.salt();
        this.writer = new RecordWriter(
                store, salt, recovery.position(), segment == 0 ? RecordWriter.seedOf(identity) : recovery.chain());
        this.votes = new VoteCopies(store, pageCache);
        BeforeIncarnation.run();
        startIncarnation(recovery, isRepaired);
        this.recovered = opening.recovered(incarnation, writer.position());
        this.commit = new GroupCommit(store, writer.position(), votes);
        this.repairs = new Repairs(store, threads, opening, new Patches(), Opening.isOfHost(identity));
        this.reads = new ColdReads(store, threads, repairs);
        this.purge = new Purge(store, threads, commit::segmentEnds);
        this.notes = new KeptNotes(store, threads, commit::fail);
        start();
    }

    private void start() {
        store.listen(commit);
        commit.segmentBegins(segment);
        reported = writer.position();
        scrubber.onDurable(reported);
        threads.start(commit);
    }

    /** Opens them once. Recovery asks for them early only if old segments are missing. */
    private void openSnapshots(Supplier<? extends @Nullable SnapshotStore> opener) {
        if (!areSnapshotsOpen) {
            snapshots = opener.get();
            areSnapshotsOpen = true;
        }
    }

    private long lastSnapshotIndex(Supplier<? extends @Nullable SnapshotStore> opener) {
        openSnapshots(opener);
        List<SnapshotHead> heads = snapshots == null ? List.of() : snapshots.list();
        return heads.isEmpty() ? 0 : heads.getFirst().index();
    }

    /** Most bytes of frames in one record. */
    static int maxEntryLength(JournalConfig config) {
        return config.maxRecordLength() - ENTRIES_OVERHEAD;
    }

    private void startIncarnation(Recovery recovery, boolean copiesVotes) {
        try {
            beginSegment(segment, writer.position());
            if (recovery.isVoteFromCopy()) {
                writer.vote(state.term(), state.votedFor(), recovery.position());
            }
            store.force(segment);
            if (copiesVotes) {
                votes.start(incarnation, salt, state);
            }
            new IdentityNote(identity, incarnation).save(store);
            store.mark(writer.position());
        } catch (IOException failure) {
            throw new JournalException("the journal could not store its incarnation: " + failure.getMessage(), failure);
        }
    }

    @Override
    public Recovered recovered() {
        return recovered;
    }

    @Override
    public String durability() {
        return config.durability().label();
    }

    @Override
    public long maxSyncDelayNs() {
        return pageCache ? 0 : config.maxSyncDelayNs();
    }

    @Override
    public long append(DirectBuffer frames, int offset, int length, long firstIndex, long lastIndex) {
        requireUsable();
        if (firstIndex != state.lastIndex() + 1) {
            throw new IllegalArgumentException(
                    "entries begin at index " + firstIndex + ", the journal ends at " + state.lastIndex());
        }
        try {
            return length <= maxReadyLength()
                    ? appendRecord(frames, offset, length, firstIndex, lastIndex)
                    : appendInParts(frames, offset, length);
        } catch (RuntimeException | InternalError cause) {
            throw failed(cause);
        }
    }

    @Override
    public boolean isReady(int length) {
        return commit.failure() != null
                || closed
                || store.isReady(Math.min(length, maxFramesLength) + ENTRIES_OVERHEAD);
    }

    @Override
    public long spareBytes() {
        return store.spareBytes();
    }

    /** What becomes one record: a second one may need the next file, which was not asked for. */
    @Override
    public int maxReadyLength() {
        return Math.min(maxFramesLength, USUAL_FRAMES_LENGTH);
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public int maxEntryLength() {
        return maxFramesLength;
    }

    private long appendRecord(DirectBuffer frames, int offset, int length, long firstIndex, long lastIndex) {
        makeRoom(EntriesRecordEncoder.BLOCK_LENGTH + length);
        long termBefore = state.lastTerm();
        String wrong = state.add(frames, offset, length, firstIndex, lastIndex);
        if (wrong != null) {
            throw new IllegalArgumentException(wrong);
        }
        beginEntries(frames, offset, length, firstIndex, lastIndex);
        writer.termBefore(termBefore);
        index.added(firstIndex, writer.offset(), length);
        return seal(RecordType.ENTRIES);
    }

    private void beginEntries(DirectBuffer frames, int offset, int length, long firstIndex, long lastIndex) {
        int block = EntriesRecordEncoder.BLOCK_LENGTH;
        int body = writer.begin(block, length);
        entriesRecord.wrap(writer.buffer(), body).firstIndex(firstIndex).lastIndex(lastIndex);
        writer.buffer().putBytes(body + block, frames, offset, length);
    }

    /** Cuts a run that is too long for one record where entries begin. */
    private long appendInParts(DirectBuffer frames, int offset, int length) {
        long position = writer.position();
        int end = offset + length;
        for (int from = offset; from < end; ) {
            int to = from;
            long next = state.lastIndex() + 1;
            int most = maxFramesLength;
            while (to < end && to + frame.wrap(frames, to).frameLength() - from <= most) {
                to += frame.frameLength();
                next = frame.lastIndex() + 1;
                most = Math.min(most, USUAL_FRAMES_LENGTH);
            }
            if (to == from) {
                throw new IllegalArgumentException("entry " + next + " of " + frame.frameLength()
                        + " bytes does not fit into a record; raise balsa.journal.max-record-length");
            }
            position = appendRecord(frames, from, to - from, state.lastIndex() + 1, next - 1);
            from = to;
        }
        return position;
    }

    @Override
    public boolean storesBatches() {
        return true;
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public boolean isShipped() {
        return true;
    }

    @Override
    public long truncateFrom(long fromIndex) {
        requireUsable();
        if (fromIndex < state.firstIndex()) {
            throw new IllegalArgumentException(
                    "truncation from index " + fromIndex + ", the journal begins at " + state.firstIndex());
        }
        if (fromIndex > state.lastIndex()) {
            return writer.position();
        }
        try {
            makeRoom(Long.BYTES * 3);
            int body = writer.begin(TruncateRecordEncoder.BLOCK_LENGTH);
            long termBefore = state.termAt(fromIndex - 1);
            truncateRecord
                    .wrap(writer.buffer(), body)
                    .fromIndex(fromIndex)
                    .term(state.term())
                    .termBefore(termBefore);
            state.truncateFrom(fromIndex, termBefore);
            index.truncatedFrom(fromIndex);
            return seal(RecordType.TRUNCATE);
        } catch (RuntimeException | InternalError cause) {
            throw failed(cause);
        }
    }

    @Override
    public long storeVote(long term, int votedFor) {
        requireUsable();
        if (term < state.term()) {
            throw new IllegalArgumentException("term " + term + " after term " + state.term());
        }
        try {
            makeRoom(Long.BYTES * 2);
            writer.vote(term, votedFor, durable());
            state.vote(term, votedFor);
            votes.onVote(state);
            return markWritten();
        } catch (RuntimeException | InternalError cause) {
            throw failed(cause);
        }
    }

    /** Begins the next segment unless this one has room for a record with a body of that length. */
    private void makeRoom(int bodyLength) {
        if (!writer.fits(bodyLength)) {
            roll();
        }
    }

    private void roll() {
        beginSegment(segment, durable());
        commit.segmentBegins(segment);
    }

    private void beginSegment(long previousSegment, long durable) {
        store.begin(nextSegment);
        segmentBeganAt = writer.position();
        scrubber.segmentBegins(nextSegment, writer.position());
        new SegmentStart(nextSegment, previousSegment, lowestSegment, incarnation, pageCache)
                .write(writer, identity, state, durable);
        segment = nextSegment++;
        index.segmentBegins(segment, salt, state.lastIndex() + 1);
    }

    /** Completes the record whose body is in place, and returns the position after it. */
    private long seal(RecordType type) {
        writer.seal(type, durable());
        return markWritten();
    }

    private long durable() {
        return pageCache ? writer.position() : commit.durable();
    }

    /** With page-cache durability whatever is written counts as durable. Returns the position. */
    private long markWritten() {
        long position = writer.position();
        if (pageCache) {
            try {
                store.mark(position);
            } catch (IOException cause) {
                throw new JournalException("the journal could not record its position: " + cause.getMessage(), cause);
            }
        }
        return position;
    }

    @Override
    public void flush() {
        requireUsable();
        if (!pageCache) {
            commit.request(writer.position());
            threads.wake();
        }
    }

    @Override
    public int poll(JournalEvents events) {
        requireUsable();
        int count = 0;
        long durable = durable();
        long known = durable == rolledTo ? rolledFrom : durable;
        if (known > reported) {
            reported = known;
            scrubber.onDurable(known);
            events.onDurable(known);
            count++;
        }
        try {
            count += reads.poll(events);
            count += repairs.poll(events, durable, notes);
        } catch (JournalException cause) {
            throw failed(cause);
        }
        purge.poll(durable, reads.lowestSegment());
        return count;
    }

    @Override
    public void onProgress(Runnable listener) {
        commit.onProgress(listener);
        reads.onProgress(listener);
        notes.onProgress(listener);
        repairs.onProgress(listener);
    }

    @Override
    public void onSync(LongConsumer listener) {
        commit.onSync(listener);
    }

    @Override
    public byte[] note(String name) {
        return KeptNotes.read(store, name);
    }

    @Override
    public void keepNote(String name, byte[] content) {
        requireUsable();
        notes.keep(name, content);
    }

    @Override
    public boolean hasKeptNotes() {
        return notes.isDone();
    }

    @Override
    public @Nullable MutableDirectBuffer replayRecord(int groupId) {
        return store.replayRecord(groupId);
    }

    @Override
    public void dropReplayRecord(int groupId) {
        store.dropReplayRecord(groupId);
    }

    @Override
    public void awaitNotes() {
        notes.write();
        requireUsable();
    }

    @Override
    public void read(long token, long fromIndex, long toIndex, int maxBytes) {
        reads.start(planRead(token, fromIndex, toIndex, maxBytes), ColdReads.Purpose.REPLICA);
    }

    @Override
    public void readToCompact(long token, long fromIndex, long toIndex, int maxBytes, boolean isUrgent) {
        reads.start(
                planRead(token, fromIndex, toIndex, maxBytes),
                isUrgent ? ColdReads.Purpose.URGENT_COMPACTION : ColdReads.Purpose.COMPACTION);
    }

    private ColdRead planRead(long token, long fromIndex, long toIndex, int maxBytes) {
        requireUsable();
        if (fromIndex < state.firstIndex() || toIndex > state.lastIndex() || fromIndex > toIndex) {
            throw new IllegalArgumentException("read of " + fromIndex + " to " + toIndex + ", the journal holds "
                    + state.firstIndex() + " to " + state.lastIndex());
        }
        return new ColdRead(index, index.find(fromIndex), token, fromIndex, toIndex, maxBytes);
    }

    @Override
    public @Nullable SnapshotStore snapshots() {
        return snapshots;
    }

    @Override
    public long beginAfter(SnapshotHead head) {
        requireUsable();
        String wrong = state.whyNotStartAfter(head);
        if (wrong != null) {
            throw new IllegalArgumentException(wrong);
        }
        try {
            long[] held = index.segments();
            state.startAfter(head);
            // The new segment needs none of those before it.
            lowestSegment = nextSegment;
            beginSegment(SegmentStart.NONE, durable());
            index.purgeBelow(segment);
            scrubber.purgeBelow(segment);
            commit.segmentBegins(segment);
            purge.after(markWritten(), held, segment);
            return writer.position();
        } catch (RuntimeException | InternalError cause) {
            throw failed(cause);
        }
    }

    @Override
    public JournalRepair repair() {
        return repairs.attach();
    }

    @Override
    public long firstIndex() {
        return state.firstIndex();
    }

    @Override
    public void purgeBefore(long beforeIndex) {
        requireUsable();
        endSegmentIfFull();
        long lowest = index.lowestSegmentFor(Math.min(beforeIndex, state.lastIndex() + 1));
        if (lowest <= lowestSegment) {
            return;
        }
        try {
            makeRoom(Long.BYTES * 2);
            long[] held = index.segments();
            int body = writer.begin(PurgeRecordEncoder.BLOCK_LENGTH);
            purgeRecord.wrap(writer.buffer(), body).index(beforeIndex).lowestSegment(lowest);
            lowestSegment = lowest;
            index.purgeBelow(lowest);
            scrubber.purgeBelow(lowest);
            state.purgeBefore(index.firstIndexFrom(lowest));
            purge.after(seal(RecordType.PURGE), held, lowest);
        } catch (RuntimeException | InternalError cause) {
            throw failed(cause);
        }
        flush();
    }

    /** Only whole segments are purged. On a full disk the current one is ended early, so that its space can be freed too. */
    private void endSegmentIfFull() {
        long worthwhile = Math.min(config.segmentSize() / 2, WORTHWHILE_BYTES);
        if (spareBytes() != UNLIMITED && writer.position() - segmentBeganAt >= worthwhile && store.canBegin()) {
            try {
                roll();
            } catch (RuntimeException | InternalError cause) {
                throw failed(cause);
            }
        }
    }

    /** The repair must read the disk too: the page cache may still hold the intact bytes. */
    private void onScrubbed(long damaged, String what) {
        repairs.report(damaged, what, again -> store.readDirect(again, bytes -> {}));
    }

    Scrubber scrubber() {
        return scrubber;
    }

    /** One pass over all that is durable, on the caller's thread: for the simulator and tests. Between two turns. */
    public void scrub(IntConsumer pace) {
        scrubber.run(durable(), pace);
    }

    @Override
    public long scrubbedBytes() {
        return scrubber.bytes();
    }

    @Override
    public long diskWorkNs(DiskWork kind) {
        return store.scheduler().workNs(kind);
    }

    @Override
    public long scrubPasses() {
        return scrubber.passes();
    }

    private final class Patches implements Repairs.Writer {
        @Override
        public boolean leave(long damaged) {
            if (damaged == segment && store.canBegin()) {
                rolledFrom = position();
                roll();
                rolledTo = writer.position();
            }
            return damaged != segment;
        }

        @Override
        public Salvage.Piece patch(DirectBuffer frames, int offset, int length, JournalRepair.Range range) {
            requireUsable();
            try {
                makeRoom(EntriesRecordEncoder.BLOCK_LENGTH + length);
                beginEntries(frames, offset, length, range.first(), range.last());
                seal(RecordType.PATCH);
                return new Salvage.Piece(segment, salt, writer.offset(), range.first(), range.last(), range.term(), -1);
            } catch (RuntimeException | InternalError cause) {
                throw failed(cause);
            }
        }

        @Override
        public long position() {
            return writer.position() == rolledTo ? rolledFrom : writer.position();
        }
    }

    private JournalException failed(Throwable cause) {
        return commit.failedWrite(store.nameOf(segment), cause);
    }

    private void requireUsable() {
        JournalException failure = commit.failure();
        if (failure != null) {
            throw new JournalException(String.valueOf(failure.getMessage()), failure);
        }
        if (closed) {
            throw new JournalException("the journal is closed");
        }
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        boolean isKnownToFail = commit.failure() != null;
        commit.request(writer.position());
        closed = true;
        new Closing(store, threads, snapshots, scrubber).within(config.closeNs(), () -> {
            if (commit.failure() == null) {
                notes.write();
                votes.close(state);
            }
        });
        JournalException failure = commit.failure();
        if (!isKnownToFail && failure != null) {
            throw new JournalException("the journal failed while it was closed: " + failure.getMessage(), failure);
        }
    }
}
