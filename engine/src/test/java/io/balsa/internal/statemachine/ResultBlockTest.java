package io.balsa.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.client.LengthPrefixed;
import io.balsa.internal.wire.ResultBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Against a list of results. */
class ResultBlockTest {
    private static final int OFFSET = 3;

    @Test
    void partsAreAsLongAsTheirLimitsAllowAndAddUpToTheWhole() {
        Random random = new Random(1);
        for (int round = 0; round < 2000; round++) {
            List<String> results = IntStream.rangeClosed(0, random.nextInt(12))
                    .mapToObj(i -> String.valueOf(i).repeat(random.nextInt(8)))
                    .toList();
            checkParts(results, 1 + random.nextInt(14), random.nextInt(80));
        }
    }

    private static void checkParts(List<String> results, int maxCount, int maxBytes) {
        UnsafeBuffer packed = LengthPrefixed.of(results);
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[OFFSET + packed.capacity()]);
        buffer.putBytes(OFFSET, packed, 0, packed.capacity());
        assertThat(ResultBlock.count(buffer, OFFSET, packed.capacity())).isEqualTo(results.size());
        ResultBlock rest = new ResultBlock().prefixed(buffer, OFFSET, packed.capacity(), results.size());
        ResultBlock part = new ResultBlock();
        List<String> seen = new ArrayList<>();
        for (rest.at(0, 7, false); rest.count() > 0; rest.skip(part.count())) {
            part.firstOf(rest, maxCount, maxBytes);
            assertThat(part.isContinuation()).isEqualTo(!seen.isEmpty());
            assertThat(part.count()).isEqualTo(fit(results.subList(seen.size(), results.size()), maxCount, maxBytes));
            seen.addAll(LogFixture.describe(part));
        }
        assertThat(seen)
                .isEqualTo(IntStream.range(0, results.size())
                        .mapToObj(i -> i + "/7 " + results.get(i))
                        .toList());
    }

    private static int fit(List<String> results, int maxCount, int maxBytes) {
        int count = Math.min(maxCount, results.size());
        while (count > 1 && LengthPrefixed.of(results.subList(0, count)).capacity() > maxBytes) {
            count--;
        }
        return count;
    }

    @Test
    void lengthsThatDoNotAddUpAreNoResults() {
        UnsafeBuffer results = LengthPrefixed.of(List.of("a", "bb"));
        assertThat(IntStream.rangeClosed(0, 11).map(length -> ResultBlock.count(results, 0, length)))
                .containsExactly(0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 2);
        for (int wrong : new int[] {-1, -4, 1, 3, Integer.MAX_VALUE, Integer.MIN_VALUE}) {
            results.putInt(5, wrong, LITTLE_ENDIAN);
            assertThat(ResultBlock.count(results, 0, 11)).isZero();
        }
    }
}
