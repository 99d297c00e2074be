package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class OpenNumbersTest {
    @Test
    void theLowestOpenNumberIsKnownInWhateverOrderTheyClose() {
        Random random = new Random(7);
        OpenNumbers numbers = new OpenNumbers();
        TreeSet<Long> open = new TreeSet<>();
        for (int i = 0; i < 200_000; i++) {
            if (random.nextInt(5000) < open.size()) {
                Long some = open.ceiling(open.first() + random.nextInt(3000));
                long number = some == null ? open.first() : some;
                open.remove(number);
                numbers.close(number);
                numbers.close(number);
            } else {
                open.add(numbers.take());
            }
            assertThat(numbers.lowest()).isEqualTo(open.isEmpty() ? numbers.next() : open.first());
        }
    }
}
