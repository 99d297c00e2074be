package io.balsa.simulator.machine;

import io.balsa.journal.RecordStore;
import io.balsa.journal.SegmentBytes;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A disk with a page cache under the record log. It outlives the processes that use it. What is written and not synced is
 * there for every reader, and after a power cut is kept, lost or torn sector by sector. A sync that fails may leave pages that
 * count as written and are not. Notes and deletions are durable on return; one that fails may have been done nevertheless, for good or
 * until the next power cut. A mark may be lost, and then an older one is found.
 */
public final class SimStore implements RecordStore {
    private static final int MARKS = 8;
    private static final int SALT = 1;
    private static final int REPLAYS = 2;

    private static final FailedNote[] FAILED_NOTES = FailedNote.values();

    private final Chance chance;
    private final DiskFaults faults;
    private int segmentSize;
    private final TreeMap<Long, StoredSegment> segments = new TreeMap<>();
    private final Map<String, byte[]> notes = new TreeMap<>();
    /** Segments that were deleted in this life. The next ones begin in their files. */
    private final Deque<StoredSegment> pool = new ArrayDeque<>();

    private final UnsyncedNames unsynced = new UnsyncedNames();
    private final SimReplayRecords replays;
    private final SimReserve reserve = new SimReserve();
    private final long[] marks = new long[MARKS];
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private int lastMark;
    private byte[] voteCopy = new byte[0];
    private byte[] storedVoteCopy = voteCopy;
    private long boot = 1;
    private int lostMarks;
    private boolean isDamaged;
    private boolean isMetadataChanged;
    private boolean isVoteCopyStale;
    private @Nullable StoredSegment current;
    private int claimed;
    private long newBytes;

    /** What becomes of a note that cannot be replaced. */
    private enum FailedNote {
        /** Nothing. */
        OLD,
        /** It is replaced in the cache only. */
        CACHED,
        /** It is replaced, and only the answer was wrong. */
        NEW
    }

    /** {@code segmentSize}: bytes of a segment at most. */
    public SimStore(Chance chance, DiskFaults faults, int segmentSize) {
        this.chance = chance;
        this.faults = faults;
        this.segmentSize = segmentSize;
        this.replays = new SimReplayRecords(chance.branch(REPLAYS));
    }

    /** Segments that begin from now on are that long. */
    public void segmentSize(int bytes) {
        segmentSize = bytes;
    }

    public SimReserve reserve() {
        return reserve;
    }

    // What happens to a disk.

    /** The process ended: the page cache has all that was written. */
    public void loseProcess() {
        segments.values().forEach(StoredSegment::loseProcess);
        pool.clear();
        current = null;
    }

    /** The power failed. */
    public void losePower(PageCache fate) {
        pool.clear();
        segments.values().removeIf(segment -> !segment.losePower(chance, fate));
        unsynced.losePower(chance, fate, segments, notes);
        replays.losePower(fate);
        boot++;
        voteCopy = fate == PageCache.KEPT ? voteCopy : storedVoteCopy;
        storedVoteCopy = voteCopy;
        if (fate != PageCache.KEPT) {
            int lost = isDamaged ? 0 : chance.below(Math.min(MARKS, 3));
            lastMark += MARKS - lost;
            lostMarks += lost;
        }
        current = null;
    }

    /**
     * Somebody put what another directory held in place of what is there. It counts as damaged: it need not be what the node wrote
     * last, nor its own.
     */
    public void replaceBy(SimStore other) {
        wipe();
        other.segments.forEach((number, segment) -> segments.put(number, segment.copy()));
        notes.putAll(other.notes);
        unsynced.copyFrom(other.unsynced);
        replays.copyFrom(other.replays);
        System.arraycopy(other.marks, 0, marks, 0, MARKS);
        lastMark = other.lastMark;
        voteCopy = other.voteCopy;
        storedVoteCopy = other.storedVoteCopy;
        isMetadataChanged = true;
        isDamaged = true;
    }

    /** Somebody emptied the directory. */
    public void wipe() {
        pool.clear();
        segments.clear();
        notes.clear();
        replays.wipe();
        unsynced.sync();
        isDamaged = false;
        isMetadataChanged = false;
        Arrays.fill(marks, 0);
        voteCopy = new byte[0];
        storedVoteCopy = voteCopy;
        current = null;
    }

    /** Whether a note has that text. */
    public boolean hasNoted(String name, String text) {
        byte[] note = notes.get(name);
        return note != null && new String(note, StandardCharsets.UTF_8).contains(text);
    }

    /** Somebody deleted a note. */
    public void deleteNote(String name) {
        notes.remove(name);
        isMetadataChanged = true;
    }

    /**
     * Changes bits of one byte that was written, wherever chance wants.
     *
     * @return where, for people
     */
    public String corrupt() {
        List<Long> numbers = segments();
        if (numbers.isEmpty()) {
            return "nowhere: nothing is written";
        }
        long segment = numbers.get(chance.below(numbers.size()));
        StoredSegment content = segmentOf(segment);
        int offset = chance.below(content.length());
        damage();
        content.flip(offset, 1 << chance.below(Byte.SIZE));
        return "offset " + offset + " of " + nameOf(segment);
    }

    /** Marks that were lost come back: without them damage cannot be told from a tail that a power cut tore. */
    private void damage() {
        isDamaged = true;
        lastMark += lostMarks;
        lostMarks = 0;
    }

    /** Changes the bits of {@code mask} in one byte. */
    public void corrupt(long segment, int offset, int mask) {
        damage();
        segmentOf(segment).flip(offset, mask);
    }

    /** Deletes the file of a segment behind the journal's back. A process that writes to it goes on doing so. */
    public void deleteSegment(long segment) {
        segmentOf(segment);
        damage();
        segments.remove(segment);
    }

    /** The same for a segment that chance picks. @return false if there is none */
    public boolean deleteSegment() {
        List<Long> numbers = segments();
        if (!numbers.isEmpty()) {
            deleteSegment(numbers.get(chance.below(numbers.size())));
        }
        return !numbers.isEmpty();
    }

    /** Whether the disk ever broke its word: bits changed, or a sync that succeeded lost something. */
    public boolean isDamaged() {
        return isDamaged;
    }

    /** Whether the metadata files, including the copy of the vote, are all there as the node wrote them. */
    public boolean hasIntactMetadata() {
        return !isMetadataChanged && voteCopy.length > 0 && !isVoteCopyStale;
    }

    /** An offline command keeps no copy of the vote, so the one that is there counts for nothing until a node writes it again. */
    void onOpenedOffline() {
        isVoteCopyStale = true;
    }

    /** The same disk, healthy from now on, for somebody to try something, or to put it somewhere else. */
    public SimStore copy() {
        Chance other = new Chance(0);
        SimStore copy = new SimStore(other, new DiskFaults(other), segmentSize);
        copy.replaceBy(this);
        copy.isDamaged = false;
        return copy;
    }

    /** How many segments have pages that a failed sync left in the cache, and that any read may find gone. */
    public long segmentsWithAbandonedPages() {
        return segments.values().stream()
                .filter(StoredSegment::hasAbandonedPages)
                .count();
    }

    /** Bytes of a segment that were ever written, as they are read now. */
    public byte[] content(long segment) {
        StoredSegment content = segmentOf(segment);
        return Arrays.copyOf(content.cached(), content.length());
    }

    /** A sync of what is written up to now begins; {@link #force} ends it. @return the bytes that were written since the previous one began */
    long beginSync() {
        for (StoredSegment segment : segments.descendingMap().values()) {
            if (!segment.isDirty()) {
                break;
            }
            segment.beginSync();
        }
        replays.writeBackSometimes();
        long bytes = newBytes;
        newBytes = 0;
        return bytes;
    }

    // The port.

    @Override
    public List<Long> segments() {
        return new ArrayList<>(segments.keySet());
    }

    /** Draws nothing from the disk's own source, so that a seed has the same faults with and without a salt. */
    @Override
    public long newSalt() {
        return chance.branch(SALT).nextLong();
    }

    @Override
    public String nameOf(long segment) {
        return "segment " + segment;
    }

    @Override
    public SegmentBytes read(long segment) throws IOException {
        faults.check(DiskFaults.Operation.READ);
        StoredSegment content = segments.get(segment);
        if (content == null) {
            throw new NoSuchFileException(nameOf(segment));
        }
        if (content.hasAbandonedPages() && faults.givesUpPages()) {
            content.giveUpPages();
        }
        return content.read();
    }

    @Override
    public void begin(long segment) {
        faults.checkWrite();
        StoredSegment used = pool.poll();
        StoredSegment begun = used == null ? new StoredSegment(segmentSize) : StoredSegment.again(used, segmentSize);
        if (segments.putIfAbsent(segment, begun) != null) {
            throw new JournalException(nameOf(segment) + " exists");
        }
        current = begun;
    }

    @Override
    public boolean isReady(int length) {
        return reserve.admits(length);
    }

    @Override
    public long spareBytes() {
        return reserve.spareBytes();
    }

    @Override
    public boolean fits(int length) {
        return current != null && current.fits(length);
    }

    @Override
    public int claim(int length) {
        faults.checkWrite();
        claimed = current().claim(length);
        if (buffer.byteArray() != current().cached()) {
            buffer.wrap(current().cached());
        }
        return claimed;
    }

    @Override
    public int offset() {
        return claimed;
    }

    @Override
    public MutableDirectBuffer buffer() {
        return buffer;
    }

    @Override
    public void commit(int length) {
        current().commit(length);
        reserve.use(length);
        newBytes += length;
    }

    @Override
    public void force(long segment) throws IOException {
        StoredSegment content = segments.get(segment);
        try {
            faults.check(DiskFaults.Operation.SYNC);
        } catch (IOException failure) {
            if (content != null) {
                content.failToForce(chance, faults.failedSync());
            }
            throw failure;
        }
        if (content == null) {
            return;
        }
        if (!content.isNamed()) {
            unsynced.sync();
        }
        if (faults.takeLostSector()) {
            isDamaged = true;
            content.forceWithout(chance);
        } else {
            content.force();
        }
        if (faults.takeMisdirectedSector()) {
            StoredSegment victim = segmentOf(segments().get(chance.below(segments.size())));
            isDamaged = true;
            victim.overwriteSector(chance, content.newestSector());
        }
    }

    @Override
    public void rewrite(long segment, int offset, DirectBuffer bytes, int length) {
        faults.checkWrite();
        segmentOf(segment).rewrite(offset, bytes, length);
    }

    @Override
    public void delete(long segment) throws IOException {
        try {
            faults.check(DiskFaults.Operation.DELETE);
        } catch (IOException failure) {
            failToDelete(segment);
            throw failure;
        }
        StoredSegment deleted = segments.remove(segment);
        unsynced.sync();
        if (deleted != null && current != null) {
            reserve.giveBack(deleted.length());
            pool.add(deleted);
        }
    }

    private void failToDelete(long segment) {
        StoredSegment content = segments.get(segment);
        if (content != null && chance.below(2) == 0) {
            segments.remove(segment);
            unsynced.delete(segment, content);
        }
    }

    @Override
    public byte @Nullable [] note(String name) throws IOException {
        faults.check(DiskFaults.Operation.READ);
        byte[] note = notes.get(name);
        return note == null ? null : note.clone();
    }

    @Override
    public void note(String name, byte[] content) throws IOException {
        try {
            faults.check(DiskFaults.Operation.NOTE);
        } catch (IOException failure) {
            failToNote(name, content);
            throw failure;
        }
        notes.put(name, content.clone());
        unsynced.sync();
    }

    private void failToNote(String name, byte[] content) {
        switch (FAILED_NOTES[chance.below(FAILED_NOTES.length)]) {
            case OLD -> {}
            case CACHED -> {
                unsynced.replace(name, notes.get(name));
                notes.put(name, content.clone());
            }
            case NEW -> {
                notes.put(name, content.clone());
                unsynced.sync();
            }
        }
    }

    @Override
    public long mark() {
        return marks[lastMark % MARKS];
    }

    @Override
    public void mark(long position) throws IOException {
        faults.check(DiskFaults.Operation.MARK);
        lastMark = lastMark % MARKS + 1;
        lostMarks = 0;
        marks[lastMark % MARKS] = position;
    }

    @Override
    public byte[] voteCopy() {
        return voteCopy.clone();
    }

    @Override
    public void voteCopy(byte[] content, boolean force) {
        voteCopy = content.clone();
        isVoteCopyStale = false;
        storedVoteCopy = force ? voteCopy : storedVoteCopy;
    }

    @Override
    public long bootId() {
        return boot;
    }

    @Override
    public MutableDirectBuffer replayRecord(int groupId) {
        return replays.of(groupId);
    }

    @Override
    public void dropReplayRecord(int groupId) {
        replays.drop(groupId);
    }

    @Override
    public void close() {
        replays.sync();
        storedVoteCopy = voteCopy;
        current = null;
    }

    private StoredSegment current() {
        if (current == null) {
            throw new IllegalStateException("no segment was begun");
        }
        return current;
    }

    private StoredSegment segmentOf(long segment) {
        StoredSegment content = segments.get(segment);
        if (content == null) {
            throw new IllegalArgumentException("there is no " + nameOf(segment));
        }
        return content;
    }
}
