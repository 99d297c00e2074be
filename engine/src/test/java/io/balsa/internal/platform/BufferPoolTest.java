package io.balsa.internal.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class BufferPoolTest {
    private static final int MAX_IDLE_BYTES = 4096;

    private final BufferPool pool = new BufferPool(MAX_IDLE_BYTES);

    @Test
    void lendsPowersOfTwoAndReusesWhatCameBack() {
        UnsafeBuffer buffer = pool.take(65);
        byte[] bytes = buffer.byteArray();
        assertThat(buffer.capacity()).isEqualTo(128);
        pool.give(buffer);
        assertThat(buffer.capacity()).isZero();
        assertThat(pool.take(0).capacity()).isEqualTo(64);
        assertThat(pool.take(128).byteArray()).isSameAs(bytes);

        long[] longs = pool.takeLongs(9);
        assertThat(longs).hasSize(16);
        pool.giveLongs(longs);
        assertThat(pool.idleBytes()).isEqualTo(128);
        assertThat(pool.takeLongs(16)).isSameAs(longs);
    }

    @Test
    void aBufferThatIsGivenTwiceIsLentOnce() {
        UnsafeBuffer buffer = pool.take(64);
        pool.give(buffer);
        pool.give(buffer);
        UnsafeBuffer first = pool.take(64);
        UnsafeBuffer second = pool.take(64);
        assertThat(first).isNotSameAs(second);
        assertThat(first.byteArray()).isNotSameAs(second.byteArray());
    }

    @Test
    void largeBuffersMakeWayForSmallOnes() {
        pool.giveBytes(new byte[MAX_IDLE_BYTES]);
        byte[] small = new byte[64];
        pool.giveBytes(small);
        pool.giveBytes(new byte[MAX_IDLE_BYTES]);
        assertThat(pool.idleBytes()).isEqualTo(64);
        assertThat(pool.takeBytes(1)).isSameAs(small);
    }

    @Test
    void keepsNothingOfAnotherLengthOrBeyondItsLimit() {
        pool.giveBytes(new byte[100]);
        pool.giveBytes(new byte[2 * MAX_IDLE_BYTES]);
        BufferPool.NONE.give(BufferPool.NONE.take(64));
        assertThat(pool.idleBytes() + BufferPool.NONE.idleBytes()).isZero();
        assertThatThrownBy(() -> new BufferPool(-1)).hasMessageContaining("must not be negative");
    }

    @Test
    void borrowersNeverShareMemory() {
        Random random = new Random(1);
        List<UnsafeBuffer> lent = new ArrayList<>();
        List<Integer> marks = new ArrayList<>();
        for (int step = 0; step < 10_000; step++) {
            if (lent.isEmpty() || (lent.size() < 20 && random.nextBoolean())) {
                lent.add(pool.take(1 + random.nextInt(1 << random.nextInt(12))));
                lent.getLast().putInt(0, step);
                marks.add(step);
                continue;
            }
            int which = random.nextInt(lent.size());
            if (random.nextInt(3) == 0) {
                int capacity = random.nextInt(MAX_IDLE_BYTES);
                pool.grow(lent.get(which), capacity, Integer.BYTES);
                assertThat(lent.get(which).capacity()).isGreaterThanOrEqualTo(capacity);
            } else {
                assertThat(lent.get(which).getInt(0)).isEqualTo(marks.remove(which));
                pool.give(lent.remove(which));
            }
            assertThat(pool.idleBytes()).isBetween(0L, (long) MAX_IDLE_BYTES);
        }
    }
}
