package io.balsa.journal;

import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalException;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Recovered;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The journal's part of a repair. It scans a segment that turns out to be damaged, serves reads from what is intact in it and from patches,
 * and lists the holes. After damage at the start it keeps the old segments until the new log has reached the floor and needs nothing more
 * from them. Loop thread, except for {@link #report}; scans and reads run elsewhere.
 */
final class Repairs implements JournalRepair {
    private static final System.Logger LOG = new CarrierSafeLogger(Repairs.class.getName());
    private static final DirectBuffer NOTHING = new UnsafeBuffer(0, 0);
    private static final long NEVER = Long.MAX_VALUE;

    private final RecordStore store;
    private final JournalThreads threads;
    private final Writer writer;
    private final LogState state;
    private final EntryIndex index;
    private final Salvage salvage;
    private final RepairNote note;
    /** Whether this is the log of a host, whose holes are purged and never patched. See {@link SparseLog}. */
    private final boolean isSparse;

    private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();
    /** Damaged segments of the log, each with a number that changes when more of it is damaged. */
    private final Map<Long, Long> damaged = new TreeMap<>();

    private final Set<Long> scanning = new TreeSet<>();
    /** Segments with reported damage whose holes are not known yet: the scan is running, is postponed, or has failed. */
    private final Set<Long> unscanned = new TreeSet<>();
    /** Scans that wait until there is room for the next segment. */
    private final Map<Long, Runnable> postponed = new TreeMap<>();

    private final List<Read> waiting = new ArrayList<>();
    private final Queue<Consumer<JournalEvents>> answers = new ConcurrentLinkedQueue<>();
    private volatile Runnable listener = () -> {};
    private volatile boolean isAttached;
    private List<Range> holes = List.of();
    private long damagedUpTo;
    /** The lowest segment of the log at the last poll. */
    private long lowestSegment;
    /** The position after the last patch. */
    private long patchedUpTo;
    /** Whether the old segments have an entry that belongs in a hole. */
    private boolean needsOldSegments;

    private @Nullable LogEnd floor;
    private long floorReachedAt = NEVER;
    private boolean hasOldSegments;
    /** Old segments below this one were given up to make room. */
    private long lowestOldSegment;
    /** The first index of the log when that was last decided. */
    private long releasedBefore = 1;
    /** Whether holes and waiting reads must be looked at again. */
    private boolean isChanged;
    /** Whether the counts have changed since the engine last asked. */
    private boolean isNews;

    private long found;
    private long repaired;

    /** The writes that a repair needs. */
    interface Writer {
        /** Starts the next segment if that one is being written, so that patches land elsewhere. False if there is no room for it yet. */
        boolean leave(long segment);

        /** Appends a PATCH record, and returns where its entries lie. */
        Salvage.Piece patch(DirectBuffer frames, int offset, int length, Range range);

        /** The position after the engine's last write. No sync is requested for a segment that {@link #leave} starts. */
        long position();
    }

    /** Opens a segment for a scan. */
    interface Source {
        SegmentBytes read(long segment) throws IOException;
    }

    /** A call of {@link Journal#read}, cut at the end of the term in which it starts. */
    private record Read(long token, Range range, int maxBytes) {}

    /** Takes the outcome of work on a segment, on the loop. A missing or unreadable file gives {@code ifLost}. */
    private record Result<T>(T ifLost, Consumer<T> onDone, Consumer<IOException> onNotOpened) {}

    Repairs(RecordStore store, JournalThreads threads, Opening opening, Writer writer, boolean isSparse) {
        this.isSparse = isSparse;
        this.store = store;
        this.threads = threads;
        this.writer = writer;
        state = opening.recovery().state();
        index = opening.recovery().index();
        salvage = opening.salvage();
        note = opening.note();
        floor = note.floor();
        found = opening.places();
        hasOldSegments = !note.oldSegments(store).isEmpty();
        SparseLog sparse = opening.recovery().sparse();
        if (sparse != null) {
            damaged.putAll(sparse.damaged());
            // The stream breaks before the new segment, so all earlier ones must go.
            damagedUpTo = state.lastIndex();
            findHoles();
        }
        if (opening.damage() != null) {
            LOG.log(
                    Level.ERROR,
                    "{0}. The log is rebuilt from its intact entries and from other members",
                    opening.damage());
        }
    }

    void onProgress(Runnable newListener) {
        listener = newListener;
    }

    /** The engine fills holes from now on. Until then, damage that a read finds stops the journal. */
    Repairs attach() {
        isAttached = true;
        return this;
    }

    /** A segment of the log is damaged or missing. Reporting the same damage again is harmless. Any thread. @param source reads the segment */
    void report(long segment, String what, Source source) {
        if (isAttached) {
            results.add(() -> scan(segment, what, source));
            listener.run();
        } else {
            LOG.log(Level.ERROR, "{0}; this journal cannot be repaired, see docs/repair.md", what);
        }
    }

    /** Takes over a read that has met damage. Returns false if the journal must stop instead. */
    boolean onDamage(ColdRead read, String what) {
        if (isAttached) {
            scan(read.segment(), what, store::read);
            park(read.token(), read.fromIndex(), read.toIndex(), read.maxBytes());
        }
        return isAttached;
    }

    /** Takes over a read from a damaged segment, and returns false for any other. */
    boolean takes(ColdRead read) {
        boolean isTaken = !(damaged.isEmpty() && scanning.isEmpty()) && isDamaged(read.segment());
        if (isTaken) {
            park(read.token(), read.fromIndex(), read.toIndex(), read.maxBytes());
            listener.run();
        }
        return isTaken;
    }

    private boolean isDamaged(long segment) {
        return damaged.containsKey(segment) || scanning.contains(segment);
    }

    private void park(long token, long from, long to, int maxBytes) {
        List<Range> runs = runs(from, Math.min(to, state.lastIndex()));
        boolean isGone = runs.isEmpty() || from < state.firstIndex();
        waiting.add(new Read(token, isGone ? new Range(from, to, 0) : runs.getFirst(), maxBytes));
        isChanged = true;
    }

    /** Delivers results, and ends a repair that is complete. Costs a few comparisons while nothing is damaged. */
    int poll(JournalEvents events, long durable, KeptNotes notes) {
        int count = 0;
        for (Runnable result = results.poll(); result != null; result = results.poll()) {
            result.run();
            count++;
        }
        if (!postponed.isEmpty()) {
            List.copyOf(postponed.values()).forEach(Runnable::run);
        }
        if (lowestSegment != index.lowestSegment()) {
            // A purge may have removed the copy from which an entry of a later segment was read.
            lowestSegment = index.lowestSegment();
            isChanged |= !damaged.isEmpty() || !unscanned.isEmpty();
        }
        if (isChanged
                || !waiting.isEmpty()
                        && !waiting.stream()
                                .allMatch(read -> isInLog(read.range().head()))
                || !holes.isEmpty() && !holes.stream().allMatch(this::isInLog)) {
            isChanged = false;
            findHoles();
            waiting.removeIf(this::resume);
        }
        for (Consumer<JournalEvents> answer = answers.poll(); answer != null; answer = answers.poll()) {
            answer.accept(events);
            count++;
        }
        if (floor != null || hasOldSegments) {
            endRebuild(durable, notes);
        }
        if (repaired < found && floor == null && holes.isEmpty() && isSettled(durable)) {
            repaired = found;
            isNews = true;
            LOG.log(
                    Level.INFO,
                    "the journal is repaired, and has the entries up to index {0}",
                    Long.toString(state.lastIndex()));
        }
        return count;
    }

    /** Whether {@link #holes} lists all known damage, and would still do so after a power cut. */
    private boolean isSettled(long durable) {
        return unscanned.isEmpty() && durable >= patchedUpTo && (!isSparse || state.firstIndex() > damagedUpTo);
    }

    /** The floor goes only when the log that reaches it is durable, and the old segments only when that is recorded. */
    private void endRebuild(long durable, KeptNotes notes) {
        LogEnd target = floor;
        if (target == null && notes.isDone() && !needsOldSegments && isSettled(durable)) {
            hasOldSegments = false;
            deleteOldSegments(note.firstSegment());
            return;
        }
        if (state.firstIndex() > releasedBefore && store.spareBytes() != Journal.UNLIMITED) {
            // Only on a full disk: other members may still have a use for entries that this node's snapshot covers.
            releasedBefore = state.firstIndex();
            deleteOldSegments(Math.min(note.firstSegment(), salvage.lowestSegmentFor(releasedBefore)));
        }
        if (target == null) {
            return;
        }
        if (floorReachedAt == NEVER && target.isReachedBy(state.lastTerm(), state.lastIndex())) {
            floorReachedAt = writer.position();
        }
        if (durable >= floorReachedAt) {
            floor = null;
            notes.keep(RepairNote.NAME, new RepairNote(note.firstSegment(), null, null).bytes());
        }
    }

    private void deleteOldSegments(long below) {
        if (below > lowestOldSegment) {
            lowestOldSegment = below;
            salvage.removeSegments(segment -> segment < below);
            threads.execute(() -> delete(below));
        }
    }

    /** Lowest first and one task at a time, so that a crash leaves no gap. Not on the loop. */
    private synchronized void delete(long below) {
        try {
            for (long segment : store.segments()) {
                if (segment < below) {
                    store.delete(segment);
                }
            }
        } catch (IOException | RuntimeException failure) {
            LOG.log(
                    Level.WARNING,
                    "a damaged journal file stays until the next start: " + FileErrors.describe(failure));
        }
    }

    /** False for a segment that is purged, or about to be deleted. */
    private boolean isKept(long segment) {
        return segment < note.firstSegment()
                ? hasOldSegments && segment >= lowestOldSegment
                : Arrays.stream(index.segments()).anyMatch(held -> held == segment);
    }

    private void scan(long segment, String what, Source source) {
        if (!isKept(segment) || scanning.contains(segment)) {
            isChanged |= postponed.remove(segment) != null;
            return;
        }
        if (segment >= note.firstSegment()) {
            unscanned.add(segment);
        }
        if (!writer.leave(segment)) {
            if (postponed.putIfAbsent(segment, () -> scan(segment, what, source)) == null) {
                LOG.log(Level.ERROR, "{0}. The repair starts when there is room for another segment", what);
            }
            return;
        }
        postponed.remove(segment);
        scanning.add(segment);
        SegmentScan scan = new SegmentScan(segment, saltOf(segment), 0, new SegmentScan.Visitor() {});
        Result<List<Salvage.Piece>> result = new Result<>(
                List.of(), pieces -> onScanned(segment, what, pieces), cause -> onNotScanned(segment, what, cause));
        run(source, segment, scan::run, result);
    }

    /** Too many open files, for instance. The next scrub or read that meets the damage reports it again. */
    private void onNotScanned(long segment, String what, IOException cause) {
        scanning.remove(segment);
        isChanged = true;
        LOG.log(Level.WARNING, "{0}. The repair is tried again later: {1}", what, FileErrors.describe(cause));
    }

    private Salt saltOf(long segment) {
        return index.saltOf(segment < note.firstSegment() ? Long.MAX_VALUE : segment);
    }

    private void onScanned(long segment, String what, List<Salvage.Piece> scanned) {
        scanning.remove(segment);
        unscanned.remove(segment);
        isChanged = true;
        if (!isKept(segment)) {
            return;
        }
        List<Salvage.Piece> pieces = scanned;
        if (isSparse) {
            long last = index.firstIndexFrom(segment + 1) - 1;
            pieces = SparseLog.upTo(last, scanned);
            damagedUpTo = Math.max(damagedUpTo, last);
        }
        salvage.removeSegments(one -> one == segment);
        pieces.forEach(salvage::add);
        long extent = Salvage.count(pieces);
        Long before = damaged.put(segment, extent);
        if (before == null || before != extent) {
            found++;
            isNews = true;
            LOG.log(Level.ERROR, "{0}. Entries that are missing are fetched from other members", what);
        }
    }

    /** Reads a segment elsewhere. */
    private <T> void run(Source source, long segment, Function<SegmentBytes, T> work, Result<T> result) {
        threads.execute(() -> {
            try (SegmentBytes bytes = source.read(segment)) {
                T value = work.apply(bytes);
                results.add(() -> result.onDone().accept(value));
            } catch (NoSuchFileException | DamageException lost) {
                results.add(() -> result.onDone().accept(result.ifLost()));
            } catch (IOException cause) {
                results.add(() -> result.onNotOpened().accept(cause));
            } catch (RuntimeException | Error cause) {
                results.add(() -> stop(segment, cause));
            }
            listener.run();
        });
    }

    private void stop(long segment, Throwable cause) {
        throw new JournalException(store.nameOf(segment) + " could not be read: " + FileErrors.describe(cause), cause);
    }

    private boolean isInLog(Range range) {
        return range.first() >= state.firstIndex()
                && range.last() <= state.lastIndex()
                && state.termAt(range.last()) == range.term();
    }

    /** A copy in the old segments closes no hole, because they are deleted. It is a source for the patch. */
    private void findHoles() {
        unscanned.removeIf(segment -> !isKept(segment));
        damaged.keySet().removeIf(segment -> !isKept(segment));
        salvage.removeSegments(segment -> !isKept(segment));
        List<Range> missing = new ArrayList<>();
        for (long segment : damaged.keySet()) {
            List<Range> runs = runsIn(segment);
            int before = missing.size();
            runs.forEach(run -> missing.addAll(run.without(salvage.held(run.term(), note.firstSegment()))));
            damagedUpTo = missing.size() > before && !isSparse ? runs.getLast().last() : damagedUpTo;
        }
        holes = List.copyOf(missing);
        needsOldSegments = holes.stream()
                .anyMatch(hole -> !hole.without(salvage.held(hole.term())).equals(List.of(hole)));
        if (!holes.isEmpty() && repaired == found) {
            found++;
            LOG.log(
                    Level.ERROR,
                    "the journal has no intact copy of entry {0} any more. It is fetched from other members",
                    Long.toString(holes.getFirst().first()));
        }
    }

    /** The entries of the log that lie in a segment. */
    private List<Range> runsIn(long segment) {
        long first = Math.max(state.firstIndex(), index.firstMarkFrom(segment));
        return runs(first, Math.min(state.lastIndex(), index.firstMarkFrom(segment + 1) - 1));
    }

    private List<Range> runs(long first, long last) {
        List<Recovered.TermRun> starts = first > last ? List.of() : state.runs(first, last);
        List<Range> runs = new ArrayList<>();
        for (int i = 0; i < starts.size(); i++) {
            long end = i + 1 < starts.size() ? starts.get(i + 1).firstIndex() - 1 : last;
            runs.add(new Range(starts.get(i).firstIndex(), end, starts.get(i).term()));
        }
        return runs;
    }

    /** Returns false while the read must wait. */
    private boolean resume(Read read) {
        long first = read.range().first();
        long term = read.range().term();
        if (!isInLog(read.range().head())) {
            answers.add(events -> events.onRead(read.token(), first, first - 1, NOTHING, 0, 0));
            return true;
        }
        for (Range hole : isSparse ? holes : List.<Range>of()) {
            if (hole.contains(first)) {
                answers.add(events -> events.onRead(read.token(), first, hole.last(), NOTHING, 0, 0));
                return true;
            }
        }
        if (postponed.containsKey(index.segmentOf(index.find(first))) || !has(first, term)) {
            return false;
        }
        read(read.range(), read.maxBytes(), frames -> onRead(read, frames));
        return true;
    }

    private void onRead(Read read, DirectBuffer frames) {
        if (frames.capacity() == 0) {
            waiting.add(read);
            isChanged = true;
        } else {
            Range range = Range.of(frames, 0, frames.capacity());
            answers.add(
                    events -> events.onRead(read.token(), range.first(), range.last(), frames, 0, frames.capacity()));
        }
    }

    private Salvage.@Nullable Piece find(long entry, long term) {
        if (isInLog(new Range(entry, entry, term))) {
            int mark = index.find(entry);
            long segment = index.segmentOf(mark);
            if (!isDamaged(segment)) {
                long last = Math.min(index.lastIndexFrom(mark), state.lastIndexOf(term));
                return new Salvage.Piece(
                        segment, saltOf(segment), index.offsetOf(mark), entry, last, term, TermStart.UNKNOWN);
            }
        }
        Salvage.Piece piece = salvage.find(entry, term);
        return piece == null || scanning.contains(piece.segment()) ? null : piece;
    }

    @Override
    public boolean has(long entry, long term) {
        return find(entry, term) != null;
    }

    @Override
    public void read(Range wanted, int maxBytes, Consumer<DirectBuffer> onRead) {
        Salvage.Piece piece = find(wanted.first(), wanted.term());
        if (piece == null) {
            results.add(() -> onRead.accept(NOTHING));
            listener.run();
            return;
        }
        Consumer<DirectBuffer> onDone = frames -> {
            if (frames.capacity() == 0) {
                isChanged = true;
                scan(piece.segment(), store.nameOf(piece.segment()) + " has lost entry " + wanted.first(), store::read);
            }
            onRead.accept(frames);
        };
        PieceRead read = new PieceRead(piece, wanted, maxBytes);
        run(
                store::read,
                piece.segment(),
                read::run,
                new Result<>(NOTHING, onDone, cause -> stop(piece.segment(), cause)));
    }

    @Override
    public @Nullable TermStart startOf(long term) {
        return TermStart.best(state.startOf(term), salvage.startOf(term));
    }

    @Override
    public LogEnd endBefore(long term) {
        return state.endBefore(term).max(salvage.endBefore(term));
    }

    @Override
    public List<Range> held(long term, long fromIndex) {
        List<Range> ranges = new ArrayList<>(salvage.held(term));
        TermStart start = state.startOf(term);
        if (start != null) {
            Range run = new Range(Math.max(start.index(), state.firstIndex()), state.lastIndexOf(term), term);
            ranges.addAll(run.without(holes));
        }
        Range wanted = new Range(fromIndex, Long.MAX_VALUE - 1, term);
        return wanted.without(wanted.without(ranges));
    }

    @Override
    public List<Range> holes() {
        return holes;
    }

    @Override
    public long damagedUpTo() {
        return damagedUpTo;
    }

    @Override
    public boolean isWaiting(long token) {
        return waiting.stream().anyMatch(read -> read.token() == token);
    }

    @Override
    public boolean isAnyWaiting() {
        return waiting.stream()
                .anyMatch(read -> holes.stream()
                        .anyMatch(hole -> hole.contains(read.range().first())));
    }

    @Override
    public long patch(DirectBuffer frames, int offset, int length) {
        salvage.add(writer.patch(frames, offset, length, Range.of(frames, offset, length)));
        findHoles();
        isChanged = true;
        patchedUpTo = writer.position();
        return patchedUpTo;
    }

    @Override
    public void lowerFloor(LogEnd lower) {
        floor = floor == null ? null : lower;
    }

    @Override
    public boolean isBusy() {
        boolean isBusy = isNews || repaired < found;
        isNews = false;
        return isBusy;
    }

    @Override
    public long found() {
        return found;
    }

    @Override
    public long repaired() {
        return repaired;
    }
}
