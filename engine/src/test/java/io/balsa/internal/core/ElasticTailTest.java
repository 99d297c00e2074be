package io.balsa.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.EntryType;
import io.balsa.internal.platform.BufferPool;
import io.balsa.spi.EntryFrame;
import java.util.Random;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A {@link LogTail} that borrows its memory. */
class ElasticTailTest {
    private static final int CAPACITY = 1 << 15;
    private static final int ENTRIES = 1 << 6;

    private final BufferPool pool = new BufferPool(1 << 20);
    private final EntryFrame.Writer writer = new EntryFrame.Writer();
    private final EntryFrame view = new EntryFrame();

    private record Entry(long first, long term, int frameLength) {}

    /** One tail, and the entries that it was given by their last indexes. */
    private final class Subject {
        final LogTail tail = new LogTail(CAPACITY, ENTRIES, 0, pool);
        final TreeMap<Long, Entry> log = new TreeMap<>();
        long last;
        long neededFrom = 1;
        long terms;

        void put(int payloadLength, int indexes) {
            int length = EntryFrame.frameLength(payloadLength);
            long keep = Math.max(neededFrom, tail.firstIndex());
            boolean isAtLimit = log.tailMap(keep).size() >= ENTRIES || 2 * (tail.bytesFrom(keep) + length) > CAPACITY;
            long stays = tail.firstIndexAfter(length);
            assertThat(isAtLimit || stays <= keep).as("what is needed stays").isTrue();
            int at = tail.claim(length, indexes, stays);
            UnsafeBuffer payload = new UnsafeBuffer(new byte[payloadLength]);
            writer.write(tail.buffer(), at, EntryType.COMMAND, last + 1, ++terms, payload);
            log.put(last + indexes, new Entry(last + 1, terms, length));
            last += indexes;
        }

        void need(long index) {
            neededFrom = index;
            tail.keepFrom(index);
        }

        void release() {
            Entry needed = neededFrom > last
                    ? null
                    : log.tailMap(neededFrom).values().iterator().next();
            long first = Math.max(tail.firstIndex(), needed == null ? last + 1 : needed.first());
            tail.releaseBefore(neededFrom);
            assertThat(tail.firstIndex()).isEqualTo(first);
            assertThat(tail.buffer().capacity() == 0).isEqualTo(first > last);
        }

        void truncateLast() {
            Entry entry = log.remove(last);
            if (entry != null) {
                tail.truncateFrom(entry.first());
                last = entry.first() - 1;
                need(Math.min(neededFrom, last + 1));
            }
        }

        /** Reads all of it in runs, which must have no gaps. */
        void check() {
            assertThat(tail.buffer().capacity()).isLessThanOrEqualTo(CAPACITY);
            for (long from = tail.firstIndex(); from <= last; ) {
                long to = tail.run(from, CAPACITY);
                int at = tail.runOffset();
                for (Entry entry : log.subMap(from, to + 1).values()) {
                    view.wrap(tail.buffer(), at);
                    assertThat(new Entry(view.index(), view.term(), view.frameLength()))
                            .isEqualTo(entry);
                    at += entry.frameLength();
                }
                assertThat(at - tail.runOffset()).isEqualTo(tail.runLength());
                from = to + 1;
            }
        }
    }

    /** Two tails share the pool, so that each finds what the other has left in its buffers. */
    @Test
    void agreesWithAMapWhileItGrowsAndShrinks() {
        for (long seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            Subject[] subjects = {new Subject(), new Subject()};
            int longest = 1 << (4 + random.nextInt(11));
            int puts = 2 + random.nextInt(60);
            for (int step = 0; step < 300; step++) {
                Subject subject = subjects[random.nextInt(2)];
                switch (random.nextInt(puts + 4)) {
                    case 0 -> subject.need(subject.last + 1);
                    case 1 -> subject.need(random.nextLong(subject.neededFrom, subject.last + 2));
                    case 2 -> subject.release();
                    case 3 -> subject.truncateLast();
                    default -> subject.put(random.nextInt(longest), 1 + random.nextInt(3));
                }
                subject.check();
            }
        }
    }

    @Test
    void staysSmallWhileEntriesAreSoonNeededNoMore() {
        Subject subject = new Subject();
        assertThat(subject.tail.buffer().capacity()).isZero();
        for (int i = 0; i < 1000; i++) {
            subject.put(100, 1);
            subject.need(Math.max(1, subject.last - 2));
        }
        assertThat(subject.tail.buffer().capacity()).isEqualTo(2048);
    }
}
