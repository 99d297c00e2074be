package io.balsa.journal;

import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A record store in memory that knows what of it is durable, and can be copied as a crash would leave it. A sync that fails leaves
 * pages that can be read, that the system takes for written and that no later sync writes. One thread.
 */
final class MemoryStore implements RecordStore {
    private static final int FIRST_RECORD = 64;
    private static final int GAP = 4;
    private static final int PAGE = 4096;

    private final int segmentSize;
    private final TreeMap<Long, Segment> segments = new TreeMap<>();
    private final Map<String, byte[]> notes = new HashMap<>();
    private final Map<String, byte[]> durableNotes = new HashMap<>();
    private final List<Long> marks = new ArrayList<>(List.of(0L));
    private final Deque<Segment> deleted = new ArrayDeque<>();
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private long salt = 0x5a17_0123_4567L;
    private boolean reuses;
    private long current;
    private int end;
    private int claimed;
    private boolean full;
    private boolean syncsFail;
    private boolean deletionsFail;
    private boolean notesFail;
    private boolean isShort;
    private boolean directReadsFail;
    private byte[] voteCopy = new byte[0];
    private byte[] durableVoteCopy = voteCopy;

    MemoryStore(int segmentSize) {
        this.segmentSize = segmentSize;
    }

    private static final class Segment {
        final byte[] content;
        final byte[] durable;
        boolean nameIsDurable;
        /** Pages that a failed sync should have written and that nobody wrote to since. */
        final BitSet abandoned = new BitSet();
        /** What the disk held when it was used again; null for zeros. */
        byte @Nullable [] before;

        Segment(int size) {
            content = new byte[size];
            durable = new byte[size];
        }

        /** What it holds has reached the disk by itself, and is overwritten with zeros that have not. */
        Segment reused() {
            System.arraycopy(content, 0, durable, 0, content.length);
            before = durable.clone();
            Arrays.fill(content, (byte) 0);
            abandoned.clear();
            nameIsDurable = false;
            return this;
        }

        void write(int offset, int length) {
            abandoned.clear(offset / PAGE, (offset + length - 1) / PAGE + 1);
        }

        void sync() {
            for (int page = 0; page * PAGE < content.length; page++) {
                if (!abandoned.get(page)) {
                    copyPage(page, content, durable);
                }
            }
        }

        void failToSync() {
            for (int page = 0; page * PAGE < content.length; page++) {
                int from = page * PAGE;
                int to = Math.min(content.length, from + PAGE);
                if (!Arrays.equals(content, from, to, durable, from, to)) {
                    abandoned.set(page);
                }
            }
        }

        void dropAbandoned() {
            abandoned.stream().forEach(page -> copyPage(page, durable, content));
        }

        private static void copyPage(int page, byte[] from, byte[] to) {
            System.arraycopy(from, page * PAGE, to, page * PAGE, Math.min(PAGE, from.length - page * PAGE));
        }
    }

    /** The store after the process was killed: the operating system has everything. */
    MemoryStore afterKill() {
        MemoryStore copy = emptyCopy();
        segments.forEach((number, segment) -> {
            Segment kept = new Segment(segmentSize);
            System.arraycopy(segment.content, 0, kept.content, 0, segmentSize);
            System.arraycopy(segment.durable, 0, kept.durable, 0, segmentSize);
            kept.abandoned.or(segment.abandoned);
            kept.nameIsDurable = segment.nameIsDurable;
            kept.before = segment.before;
            copy.segments.put(number, kept);
        });
        copy.marks.clear();
        copy.marks.addAll(marks);
        copy.notes.putAll(notes);
        copy.voteCopy = voteCopy;
        return copy;
    }

    /** The store after a power cut: each sector that was not synced is there or not, and so is each mark. */
    MemoryStore afterPowerCut(Random random) {
        return afterPowerCut(random, () -> random.nextInt(101));
    }

    /** The same, where so many of a hundred sectors of a segment that were not synced are there. */
    MemoryStore afterPowerCut(Random random, IntSupplier chance) {
        MemoryStore copy = emptyCopy();
        segments.forEach((number, segment) -> {
            if (segment.nameIsDurable || random.nextBoolean()) {
                copy.put(number, mixed(segment, random, chance.getAsInt())).before = segment.before;
            }
        });
        copy.marks.add(marks.get(random.nextInt(marks.size())));
        return copy;
    }

    private MemoryStore emptyCopy() {
        MemoryStore copy = new MemoryStore(segmentSize);
        copy.notes.putAll(durableNotes);
        copy.durableNotes.putAll(durableNotes);
        copy.voteCopy = durableVoteCopy;
        copy.durableVoteCopy = durableVoteCopy;
        return copy;
    }

    private Segment put(long number, byte[] bytes) {
        Segment segment = new Segment(segmentSize);
        System.arraycopy(bytes, 0, segment.content, 0, bytes.length);
        System.arraycopy(bytes, 0, segment.durable, 0, bytes.length);
        segment.nameIsDurable = true;
        segments.put(number, segment);
        return segment;
    }

    private static byte[] mixed(Segment segment, Random random, int chance) {
        byte[] mixed = segment.durable.clone();
        for (int at = 0; at < mixed.length; at += TailCheck.SECTOR) {
            if (!segment.abandoned.get(at / PAGE) && random.nextInt(100) < chance) {
                int length = Math.min(TailCheck.SECTOR, mixed.length - at);
                System.arraycopy(segment.content, at, mixed, at, length);
            }
        }
        return mixed;
    }

    /** Bytes of a segment as the operating system has them, to look at or to damage. */
    byte[] content(long segment) {
        return segments.get(segment).content;
    }

    /** From now on no segment can be begun or written. */
    void full(boolean isFull) {
        full = isFull;
    }

    /** From now on the disk counts as full: the present segment can be written, but no other begun. */
    void isShort(boolean value) {
        isShort = value;
    }

    /** Copies a segment of another store into this one. */
    void putBack(long segment, MemoryStore from) {
        put(segment, from.content(segment));
    }

    /** Each sync fails from now on, or none. */
    void syncsFail(boolean fail) {
        syncsFail = fail;
    }

    /** No segment can be opened for direct reading from now on, or each. */
    void directReadsFail(boolean fail) {
        directReadsFail = fail;
    }

    /** Each deletion fails from now on and leaves the segment where it is, or none. */
    void deletionsFail(boolean fail) {
        deletionsFail = fail;
    }

    /** Each note fails from now on when it can be read already and a power cut would still take it, or none. */
    void notesFail(boolean fail) {
        notesFail = fail;
    }

    /** What a failed sync should have written is given up: its pages are read from the disk again. */
    void dropAbandonedPages() {
        segments.values().forEach(Segment::dropAbandoned);
    }

    /** From now on segments begin in what is left of deleted ones, and a power cut may bring back what these held. */
    void reusesDeleted() {
        reuses = true;
    }

    /** The system writes back all records, and nothing of what lies behind the last one. */
    void writeRecordsBack() {
        segments.forEach((number, segment) -> {
            int written = number == current ? end : segmentSize;
            int length = Math.min(segmentSize, (written + TailCheck.SECTOR - 1) / TailCheck.SECTOR * TailCheck.SECTOR);
            System.arraycopy(segment.content, 0, segment.durable, 0, length);
            segment.nameIsDurable = true;
        });
    }

    void forgetMark() {
        marks.clear();
        marks.add(0L);
    }

    /** What {@link #newSalt} returns, but not that of a copy. With 0 a new journal is written as by an earlier release. */
    MemoryStore salted(long bits) {
        salt = bits;
        return this;
    }

    @Override
    public long newSalt() {
        return salt;
    }

    @Override
    public List<Long> segments() {
        return new ArrayList<>(segments.keySet());
    }

    @Override
    public String nameOf(long segment) {
        return "segment " + segment;
    }

    @Override
    public SegmentBytes readDirect(long segment, IntConsumer pace) throws IOException {
        if (directReadsFail) {
            throw new IOException("Too many open files");
        }
        return read(segment);
    }

    @Override
    public SegmentBytes read(long segment) {
        Segment found = segments.get(segment);
        return new Bytes(found.content, found.before);
    }

    @Override
    public long spareBytes() {
        return isShort ? 0 : Journal.UNLIMITED;
    }

    @Override
    public boolean canBegin() {
        return !isShort;
    }

    @Override
    public void begin(long segment) {
        requireRoom();
        if (isShort) {
            throw new JournalException("no room for a segment (injected)");
        }
        Segment begun =
                deleted.isEmpty() ? new Segment(segmentSize) : deleted.remove().reused();
        segments.put(segment, begun);
        buffer.wrap(begun.content);
        current = segment;
        end = FIRST_RECORD - GAP;
    }

    @Override
    public boolean fits(int length) {
        return current != 0 && end + GAP + length <= segmentSize;
    }

    @Override
    public int claim(int length) {
        requireRoom();
        claimed = end + GAP;
        segments.get(current).write(end, GAP + length);
        return claimed;
    }

    @Override
    public int offset() {
        return claimed;
    }

    private void requireRoom() {
        if (full) {
            throw new JournalException("no room in memory (injected)");
        }
    }

    @Override
    public MutableDirectBuffer buffer() {
        return buffer;
    }

    @Override
    public void commit(int length) {
        end = claimed + length;
    }

    @Override
    public void force(long number) throws IOException {
        Segment segment = segments.get(number);
        if (segment == null) {
            return;
        }
        if (syncsFail) {
            segment.failToSync();
            throw new IOException("the disk said no");
        }
        segment.sync();
        segment.nameIsDurable = true;
    }

    @Override
    public void rewrite(long number, int offset, DirectBuffer bytes, int length) {
        Segment segment = segments.get(number);
        bytes.getBytes(0, segment.content, offset, length);
        segment.write(offset, length);
    }

    @Override
    public void delete(long segment) throws IOException {
        if (deletionsFail) {
            throw new IOException("the disk said no");
        }
        Segment removed = segments.remove(segment);
        if (reuses && removed != null) {
            deleted.add(removed);
        }
    }

    @Override
    public byte @Nullable [] note(String name) {
        byte[] note = notes.get(name);
        return note == null ? null : Arrays.copyOf(note, note.length);
    }

    @Override
    public void note(String name, byte[] content) throws IOException {
        notes.put(name, content);
        if (notesFail) {
            throw new IOException("the disk said no");
        }
        durableNotes.put(name, content);
    }

    @Override
    public long mark() {
        return marks.getLast();
    }

    @Override
    public void mark(long position) {
        marks.add(position);
    }

    @Override
    public byte[] voteCopy() {
        return voteCopy;
    }

    @Override
    public void voteCopy(byte[] content, boolean force) {
        voteCopy = content;
        durableVoteCopy = force ? content : durableVoteCopy;
    }

    @Override
    public void close() {}

    private record Bytes(byte[] content, byte @Nullable [] before) implements SegmentBytes {
        @Override
        public DirectBuffer buffer() {
            return new UnsafeBuffer(content);
        }

        @Override
        public int length() {
            return content.length;
        }

        @Override
        public int recordAt(int from) {
            int record = from == 0 ? FIRST_RECORD : from + GAP;
            boolean there = record + Integer.BYTES <= content.length && buffer().getInt(record) != 0;
            return there ? record : NONE;
        }

        @Override
        public boolean isAsBefore(int offset) {
            int from = offset / TailCheck.SECTOR * TailCheck.SECTOR;
            int to = Math.min(content.length, from + TailCheck.SECTOR);
            return before != null && Arrays.equals(content, from, to, before, from, to);
        }

        @Override
        public void close() {}
    }
}
