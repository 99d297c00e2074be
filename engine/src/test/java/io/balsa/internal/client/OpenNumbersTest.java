package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OpenNumbersTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 70, 3000})
    void theLowestOpenNumberIsKnownInWhateverOrderRangesClose(int longestRange) {
        Random random = new Random(7);
        OpenNumbers numbers = new OpenNumbers();
        BitSet open = new BitSet();
        int next = 1;
        int lowest = 1;
        for (int i = 0; i < 40_000; i++) {
            int count = 1 + random.nextInt(longestRange);
            if (random.nextInt(5000) < next - lowest) {
                int first = random.nextInt(4) == 0 ? lowest : random.nextInt(Math.max(1, lowest - 9), next);
                count = Math.min(count, next - first);
                open.clear(first, first + count);
                numbers.close(first, count);
                numbers.close(first, count);
            } else {
                assertThat(numbers.take(count)).isEqualTo(next);
                open.set(next, next + count);
                next += count;
            }
            lowest = open.nextSetBit(lowest) < 0 ? next : open.nextSetBit(lowest);
            assertThat(numbers.lowest()).isEqualTo(lowest);
        }
        assertThat(numbers.next()).isEqualTo(next);
    }
}
