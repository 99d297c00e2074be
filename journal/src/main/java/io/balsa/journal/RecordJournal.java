package io.balsa.journal;

import io.balsa.codec.EntriesRecordEncoder;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalException;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The journal as a record log over whatever {@link RecordStore}. Everything but the helpers' work is on the loop thread.
 *
 * @hidden Internal, not part of the API.
 */
public final class RecordJournal implements Journal {
    private static final System.Logger LOG = System.getLogger(RecordJournal.class.getName());

    /** Pages that a failed sync left may be given up while they are read; what comes from the disk then is the same each time. */
    private static final int MOST_LOOKS = 8;

    private static final int AROUND_FRAMES = RecordView.OVERHEAD + EntriesRecordEncoder.BLOCK_LENGTH;

    /** Longer batches become several records: whoever reads some entries checks the whole record around them. */
    private static final int USUAL_FRAMES_LENGTH = 256 * 1024;

    private final RecordStore store;
    private final JournalConfig config;
    private final JournalThreads threads;
    private final LogState state;
    private final EntryIndex index;
    private final RecordLog log;
    private final GroupCommit commit;
    private final ColdReads reads;
    private final Purge purge;
    private final KeptNotes notes;
    private final @Nullable SnapshotStore snapshots;
    private final Recovered recovered;
    private final EntryFrame frame = new EntryFrame();
    private final int maxFramesLength;
    private final boolean pageCache;
    private long reported;
    private boolean closed;

    /** As the other constructor, without snapshots. */
    public RecordJournal(RecordStore store, NodeIdentity identity, JournalConfig config, JournalThreads threads) {
        this(store, identity, config, threads, () -> null);
    }

    /**
     * Recovers what the store holds and begins a new life in it; the incarnation is durable on return.
     *
     * @param threads   started here, stopped by {@link #close}
     * @param snapshots opens those that lie beside the log, once the store is known to be this node's and sound; null for none.
     *     {@link #close} closes them
     * @throws JournalException when the store belongs to another node, is damaged, or cannot be read or written
     */
    public RecordJournal(
            RecordStore store,
            NodeIdentity identity,
            JournalConfig config,
            JournalThreads threads,
            Supplier<? extends @Nullable SnapshotStore> snapshots) {
        this.store = store;
        this.config = config;
        this.threads = threads;
        this.pageCache = config.durability() == Durability.PAGE_CACHE;
        this.maxFramesLength = maxEntryLength(config);
        IdentityNote note = IdentityNote.own(store, identity);
        LateSnapshots beside = new LateSnapshots(snapshots);
        Recovery recovery = recover(note, beside);
        this.snapshots = beside.store();
        this.state = recovery.state();
        ImpossibleTerm.tell(state, store);
        this.index = recovery.index();
        long incarnation = Math.max(note.incarnation(), recovery.incarnation()) + 1;
        this.log = new RecordLog(store, identity, recovery, new RecordLog.Life(incarnation, pageCache));
        beginLife(new IdentityNote(identity, incarnation));
        this.recovered = state.recovered(incarnation, log.position());
        this.commit = new GroupCommit(store, log.position());
        store.listen(commit);
        commit.segmentBegins(log.segment());
        if (!pageCache) {
            log.durable(commit::durable);
        }
        this.reads = new ColdReads(store, threads);
        this.purge = new Purge(store, threads, commit::segmentEnds);
        this.notes = new KeptNotes(store, threads, commit::fail);
        this.reported = log.position();
        threads.start(commit);
    }

    private Recovery recover(IdentityNote note, LateSnapshots beside) {
        for (int looks = 0; looks < MOST_LOOKS; looks++) {
            Recovery recovery = new Recovery(store, note.identity(), config.indexEntries(), beside::lastIndex);
            recovery.run(note.incarnation());
            if (recovery.settle(!pageCache)) {
                return recovery;
            }
        }
        throw Refusal.because("the journal is not the same each time that it is read; check the disk under it");
    }

    /** Most bytes of frames in one record. */
    static int maxEntryLength(JournalConfig config) {
        return config.maxRecordLength() - AROUND_FRAMES;
    }

    private void beginLife(IdentityNote note) {
        try {
            log.roll();
            store.force(log.segment());
            note.save(store);
            store.mark(log.position());
        } catch (IOException failure) {
            throw new JournalException("the journal could not begin a new life: " + failure.getMessage(), failure);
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
        return commit.failure() != null || closed || store.isReady(Math.min(length, maxFramesLength) + AROUND_FRAMES);
    }

    /** What becomes one record: a second one may need the next file, which was not asked for. */
    @Override
    public int maxReadyLength() {
        return Math.min(maxFramesLength, USUAL_FRAMES_LENGTH);
    }

    private long appendRecord(DirectBuffer frames, int offset, int length, long firstIndex, long lastIndex) {
        makeRoom(EntriesRecordEncoder.BLOCK_LENGTH + length);
        String wrong = state.add(frames, offset, length, firstIndex, lastIndex);
        if (wrong != null) {
            throw new IllegalArgumentException(wrong);
        }
        return written(log.entries(frames, offset, length, firstIndex, lastIndex));
    }

    /** Cuts a run that is too long for one record where entries begin. */
    private long appendInParts(DirectBuffer frames, int offset, int length) {
        long position = log.position();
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

    @Override
    public long truncateFrom(long fromIndex) {
        requireUsable();
        if (fromIndex < state.firstIndex()) {
            throw new IllegalArgumentException(
                    "truncation from index " + fromIndex + ", the journal begins at " + state.firstIndex());
        }
        if (fromIndex > state.lastIndex()) {
            return log.position();
        }
        try {
            makeRoom(Long.BYTES * 3);
            return written(log.truncate(fromIndex));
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
            return written(log.vote(term, votedFor));
        } catch (RuntimeException | InternalError cause) {
            throw failed(cause);
        }
    }

    private void makeRoom(int bodyLength) {
        if (log.rollUnlessFits(bodyLength)) {
            commit.segmentBegins(log.segment());
        }
    }

    private long written(long position) {
        if (pageCache) {
            try {
                store.mark(position);
            } catch (IOException cause) {
                throw new JournalException("the journal could not note its position: " + cause.getMessage(), cause);
            }
        }
        return position;
    }

    @Override
    public void flush() {
        requireUsable();
        if (!pageCache) {
            commit.request(log.position());
            threads.wake();
        }
    }

    @Override
    public int poll(JournalEvents events) {
        requireUsable();
        int count = 0;
        long durable = pageCache ? log.position() : commit.durable();
        if (durable > reported) {
            reported = durable;
            events.onDurable(durable);
            count++;
        }
        try {
            count += reads.poll(events);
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
    }

    @Override
    public void onSync(LongConsumer listener) {
        commit.onSync(listener);
    }

    @Override
    public byte[] note(String name) {
        return notes.read(name);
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
    public void awaitNotes() {
        notes.write();
        requireUsable();
    }

    @Override
    public void read(long token, long fromIndex, long toIndex, int maxBytes) {
        requireUsable();
        if (fromIndex < state.firstIndex() || toIndex > state.lastIndex() || fromIndex > toIndex) {
            throw new IllegalArgumentException("read of " + fromIndex + " to " + toIndex + ", the journal holds "
                    + state.firstIndex() + " to " + state.lastIndex());
        }
        reads.start(
                new ColdRead(index, index.find(fromIndex), new ColdRead.Request(token, fromIndex, toIndex, maxBytes)));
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
            long position = log.startAfter(head);
            commit.segmentBegins(log.segment());
            purge.after(written(position), held, log.segment());
            return position;
        } catch (RuntimeException | InternalError cause) {
            throw failed(cause);
        }
    }

    @Override
    public long firstIndex() {
        return state.firstIndex();
    }

    @Override
    public void purgeBefore(long beforeIndex) {
        requireUsable();
        long lowest = index.lowestSegmentFor(Math.min(beforeIndex, state.lastIndex() + 1));
        if (lowest <= log.lowestSegment()) {
            return;
        }
        try {
            makeRoom(Long.BYTES * 2);
            long[] held = index.segments();
            purge.after(written(log.purge(beforeIndex, lowest)), held, lowest);
        } catch (RuntimeException | InternalError cause) {
            throw failed(cause);
        }
        flush();
    }

    private JournalException failed(Throwable cause) {
        return commit.failedWrite(store.nameOf(log.segment()), cause);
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
        commit.request(log.position());
        closed = true;
        BoundedClose.run(threads, snapshots, store, config.closeNs());
        JournalException failure = commit.failure();
        if (!isKnownToFail && failure != null) {
            throw new JournalException("the journal failed while it was closed: " + failure.getMessage(), failure);
        }
    }
}
