package io.balsa.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReadQuestionsTest {
    private static final int CAPACITY = 8;

    @Test
    void agreesWithAQueueWhileItGrowsAndShrinks() {
        Random random = new Random(1);
        ReadQuestions questions = new ReadQuestions(CAPACITY);
        ArrayDeque<Long> model = new ArrayDeque<>();
        for (long n = 1; n < 5_000; n++) {
            if (random.nextBoolean() && !questions.isFull()) {
                questions.add(10 * n, n, -n);
                questions.answerNewest(100 * n);
                model.add(n);
            } else if (!model.isEmpty()) {
                long oldest = model.remove();
                assertThat(questions.oldestEnd()).isEqualTo(10 * oldest);
                assertThat(questions.oldestAskedAtNs()).isEqualTo(-oldest);
                assertThat(questions.isAnswered(oldest, 100 * oldest)).isTrue();
                assertThat(questions.isAnswered(oldest - 1, 100 * oldest)).isFalse();
                assertThat(questions.isAnswered(oldest, 100 * oldest - 1)).isFalse();
                questions.removeOldest();
            }
            questions.shrink();
            assertThat(questions.isFull()).isEqualTo(model.size() == CAPACITY);
        }
    }
}
