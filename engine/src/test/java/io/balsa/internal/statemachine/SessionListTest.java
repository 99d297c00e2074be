package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SessionListTest {
    @Test
    void behavesLikeASortedSet() {
        Random random = new Random(1);
        SessionList list = new SessionList(new long[0]);
        TreeSet<Long> model = new TreeSet<>();
        long after = 0;
        for (int step = 0; step < 20_000; step++) {
            long id = 1 + step / 50 + random.nextInt(30);
            if (random.nextBoolean()) {
                list.add(id);
                model.add(id);
            } else {
                list.remove(id);
                model.remove(id);
            }
            long expected = Objects.requireNonNullElse(model.higher(after), 0L);
            assertThat(list.next(after)).isEqualTo(expected);
            after = random.nextInt(10) == 0 ? id : expected;
        }
    }
}
