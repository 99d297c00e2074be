package io.balsa.internal.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.EntryType;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.wire.AppendBatch;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.EntryFrame;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class LogTailTest {
    private static final int CAPACITY = 1 << 10;
    private static final int ENTRIES = 1 << 3;

    private final EntryFrame.Writer writer = new EntryFrame.Writer();
    private final EntryFrame view = new EntryFrame();

    private void put(LogTail tail, long index, long term, int payloadLength) {
        int length = EntryFrame.frameLength(payloadLength);
        int at = tail.claim(length, 1, Long.MAX_VALUE);
        writer.origin(0, term, 0);
        writer.write(tail.buffer(), at, EntryType.COMMAND, index, term, new UnsafeBuffer(new byte[payloadLength]));
    }

    @Test
    void beginsEmptyRightAfterTheRecoveredLog() {
        LogTail tail = new LogTail(CAPACITY, ENTRIES, 41, BufferPool.NONE);
        assertThat(tail.contains(41)).isFalse();
        assertThat(tail.contains(42)).isFalse();
        assertThat(tail.bytesFrom(42)).isZero();
        put(tail, 42, 1, 10);
        assertThat(tail.contains(42)).isTrue();
        assertThat(tail.bytesFrom(42)).isEqualTo(72);
        assertThat(tail.bytesFrom(1)).isEqualTo(72);
    }

    /** Against a map: whatever is put and truncated, what it says it contains is what was put, and runs are whole. */
    @Test
    void agreesWithAMapOfEntries() {
        for (long seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            long first = random.nextInt(3) * (1L << 33);
            LogTail tail = new LogTail(CAPACITY, ENTRIES, first, BufferPool.NONE);
            TreeMap<Long, Long> model = new TreeMap<>();
            long last = first;
            for (int step = 1; step <= 100; step++) {
                if (random.nextInt(6) > 0 || last == first) {
                    last++;
                    put(tail, last, step, random.nextInt(random.nextBoolean() ? 40 : CAPACITY - 56));
                    model.put(last, (long) step);
                } else {
                    long from = last - random.nextInt((int) Math.min(last - first, 10));
                    tail.truncateFrom(from);
                    model.tailMap(from, true).clear();
                    last = from - 1;
                }
                compare(tail, model, random);
            }
        }
    }

    private void compare(LogTail tail, TreeMap<Long, Long> model, Random random) {
        long held = 0;
        long bytes = 0;
        for (var entry : model.descendingMap().entrySet()) {
            long index = entry.getKey();
            if (!tail.contains(index)) {
                break;
            }
            held++;
            assertThat(tail.entryAt(index, view).index()).isEqualTo(index);
            assertThat(view.term()).isEqualTo(entry.getValue());
            bytes += view.frameLength();
            assertThat(tail.bytesFrom(index)).isBetween(bytes, (long) CAPACITY);
        }
        assertThat(held).isLessThanOrEqualTo(ENTRIES);
        if (held > 0) {
            compareRun(tail, model.lastKey() - random.nextInt((int) held), model.lastKey(), random.nextInt(CAPACITY));
        }
    }

    /** A run begins where it should, is as long as it can be, and lies in one piece. */
    private void compareRun(LogTail tail, long from, long to, int maxBytes) {
        long last = tail.run(from, maxBytes);
        int offset = tail.runOffset();
        int length = 0;
        for (long index = from; index <= last; index++) {
            assertThat(view.wrap(tail.buffer(), offset + length).index()).isEqualTo(index);
            length += view.frameLength();
        }
        assertThat(tail.runLength()).isEqualTo(length);
        assertThat(offset + length).isLessThanOrEqualTo(CAPACITY);
        assertThat(length <= maxBytes || last == from).isTrue();
        if (last < to) {
            int next = tail.offsetOf(last + 1);
            boolean wraps = next != offset + length;
            assertThat(wraps || length + tail.entryAt(last + 1, view).frameLength() > maxBytes)
                    .as("the run ends for a reason")
                    .isTrue();
        }
    }

    /** As above, with entries that cover many indexes: every index leads to its entry, and only whole entries come and go. */
    @Test
    void agreesWithAMapOfBatches() {
        for (long seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            long last = random.nextInt(3) * (1L << 33);
            LogTail tail = new LogTail(4 * CAPACITY, 1 << 1 + random.nextInt(6), last, BufferPool.NONE);
            TreeMap<Long, Message.Entry> model = new TreeMap<>();
            for (int step = 1; step <= 100; step++) {
                if (random.nextInt(8) > 0 || model.isEmpty()) {
                    Message.Entry entry = random.nextInt(3) == 0
                            ? Message.Entry.command(last + 1, step)
                            : Message.Entry.batch(last + 1, step, 1 + random.nextInt(random.nextBoolean() ? 3 : 20));
                    put(tail, entry, random.nextBoolean());
                    model.put(entry.index(), entry);
                    last += entry.indexCount();
                } else {
                    long from = model.floorKey(Math.max(model.firstKey(), last - random.nextInt(25)));
                    tail.truncateFrom(from);
                    model.tailMap(from, true).clear();
                    last = from - 1;
                }
                assertThat(tail.contains(last + 1)).isFalse();
                assertThat(tail.firstIndex() == last + 1 || model.containsKey(tail.firstIndex()))
                        .isTrue();
                if (tail.firstIndex() <= last) {
                    compareBatches(tail, model, random.nextLong(tail.firstIndex(), last + 1), random.nextInt(CAPACITY));
                }
            }
        }
    }

    private static void put(LogTail tail, Message.Entry entry, boolean asReceived) {
        Message.Append append =
                Message.Append.of(entry.term()).after(entry.index() - 1, 0).with(List.of(entry));
        AppendBatch batch = received(append);
        long stays = tail.firstIndexAfter(batch.length());
        if (!asReceived || !tail.putAll(batch, Long.MAX_VALUE)) {
            putOneByOne(tail, batch);
        }
        assertThat(tail.firstIndex()).isEqualTo(stays);
    }

    private void compareBatches(LogTail tail, TreeMap<Long, Message.Entry> model, long from, int maxBytes) {
        for (Message.Entry entry : model.tailMap(tail.firstIndex()).values()) {
            for (long index = entry.index(); index < entry.index() + entry.indexCount(); index++) {
                assertEquals(entry.index(), tail.entryAt(index, view).index());
                assertEquals(tail.bytesFrom(entry.index()), tail.bytesFrom(index));
            }
        }
        long last = tail.run(from, maxBytes);
        int end = tail.runOffset() + tail.runLength();
        assertThat(Wire.entries(tail.buffer(), tail.runOffset(), end))
                .isEqualTo(
                        List.copyOf(model.subMap(model.floorKey(from), last + 1).values()))
                .hasSize(tail.runEntries());
        assertThat(tail.entryAt(last, view).lastIndex()).isEqualTo(last);
        assertThat(tail.runLength() <= maxBytes || tail.runEntries() == 1).isTrue();
        if (tail.contains(last + 1) && tail.offsetOf(last + 1) == end) {
            assertThat(tail.runLength() + tail.entryAt(last + 1, view).frameLength())
                    .isGreaterThan(maxBytes);
        }
    }

    @Test
    void refusesToTruncateInsideABatch() {
        LogTail tail = new LogTail(CAPACITY, ENTRIES, 0, BufferPool.NONE);
        put(tail, Message.Entry.batch(1, 1, 3), false);
        assertThatThrownBy(() -> tail.truncateFrom(2)).isInstanceOf(BrokenInvariantException.class);
    }

    /** The newest entries stay as long as bytes and slots allow: a small one pushes out no more than it must. */
    @Test
    void pushesOutOnlyWhatItMust() {
        LogTail tail = new LogTail(CAPACITY, 1 << 6, 0, BufferPool.NONE);
        for (long index = 1; index <= 16; index++) {
            put(tail, index, 1, 8);
        }
        assertThat(tail.contains(1)).isTrue();
        assertThat(tail.firstIndexAfter(64)).isEqualTo(2);
        put(tail, 17, 1, 8);
        assertThat(tail.contains(1)).isFalse();
        assertThat(tail.contains(2)).isTrue();
        put(tail, 18, 1, 8 + 3 * 64);
        assertThat(tail.contains(5)).isFalse();
        assertThat(tail.contains(6)).isTrue();
    }

    /** Of two tails one takes batches as a whole where it can, and the other takes their entries one by one. */
    @Test
    void aBatchLiesWhereItsEntriesWouldHaveLain() {
        int whole = 0;
        int refused = 0;
        for (long seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            LogTail batched = new LogTail(CAPACITY, ENTRIES, 0, BufferPool.NONE);
            LogTail single = new LogTail(CAPACITY, ENTRIES, 0, BufferPool.NONE);
            for (long last = 0; last < 100; ) {
                AppendBatch batch = batchAfter(last, 1 + random.nextInt(ENTRIES + 2));
                long keepFrom = last + 1 - random.nextInt(3);
                putOneByOne(single, batch);
                if (batched.putAll(batch, keepFrom)) {
                    assertThat(batched.firstIndex()).isLessThanOrEqualTo(keepFrom);
                    whole++;
                } else {
                    putOneByOne(batched, batch);
                    refused++;
                }
                last += batch.count();
                assertThat(batched.firstIndex()).isEqualTo(single.firstIndex());
                for (long index = single.firstIndex(); index <= last; index++) {
                    assertThat(batched.offsetOf(index)).isEqualTo(single.offsetOf(index));
                    assertThat(batched.bytesFrom(index)).isEqualTo(single.bytesFrom(index));
                    assertThat(Wire.entry(batched.entryAt(index, view))).isEqualTo(Message.Entry.command(index, 1));
                }
            }
        }
        assertThat(whole).isPositive();
        assertThat(refused).isPositive();
    }

    private static AppendBatch batchAfter(long index, int count) {
        long[] terms = new long[count];
        Arrays.fill(terms, 1);
        return received(Message.Append.of(1).after(index, 1).entries(terms));
    }

    private static AppendBatch received(Message.Append message) {
        byte[] frame = Wire.encode(2, 1, message);
        AppendEntriesDecoder append = new AppendEntriesDecoder();
        append.wrap(
                new UnsafeBuffer(frame),
                Envelope.LENGTH,
                AppendEntriesDecoder.BLOCK_LENGTH,
                AppendEntriesDecoder.SCHEMA_VERSION);
        AppendBatch batch = new AppendBatch(new UnsafeBuffer(0, 0));
        assertThat(batch.isSound(append, frame.length)).isTrue();
        return batch;
    }

    private static void putOneByOne(LogTail tail, AppendBatch batch) {
        for (EntryFrame entry = batch.first(); entry != null; entry = batch.next(entry)) {
            int at = tail.claim(entry.frameLength(), entry.indexCount(), Long.MAX_VALUE);
            tail.buffer().putBytes(at, entry.buffer(), entry.frameOffset(), entry.frameLength());
        }
    }

    @Test
    void holdsAnEntryAsLongAsItself() {
        LogTail tail = new LogTail(CAPACITY, ENTRIES, 0, BufferPool.NONE);
        put(tail, 1, 1, 10);
        put(tail, 2, 1, CAPACITY - 56);
        assertThat(tail.contains(1)).isFalse();
        assertThat(tail.entryAt(2, view).frameLength()).isEqualTo(CAPACITY);
        assertThatThrownBy(() -> tail.claim(CAPACITY + 8, 1, 0)).isInstanceOf(BrokenInvariantException.class);
    }

    /** What is not in the journal yet must not be pushed out. */
    @Test
    void refusesToPushOutWhatMustStay() {
        LogTail tail = new LogTail(CAPACITY, ENTRIES, 0, BufferPool.NONE);
        for (long index = 1; index <= ENTRIES; index++) {
            put(tail, index, 1, 0);
        }
        assertThatThrownBy(() -> tail.claim(64, 1, 1)).isInstanceOf(BrokenInvariantException.class);
        assertThat(tail.claim(64, 1, 2)).isNotNegative();
    }
}
