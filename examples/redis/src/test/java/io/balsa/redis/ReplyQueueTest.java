package io.balsa.redis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ReplyQueueTest {
    private static final int LIMIT = 1024;

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aScriptGoesOnWhenMessagesBehindItsAnswerFillTheBuffer() {
        ReplyQueue queue = new ReplyQueue(10, LIMIT, new ClientMemory(1 << 20));
        queue.add(Reply.Kind.LOCAL, Shape.PLAIN, 3, 0);
        queue.push(new byte[LIMIT]);
        queue.awaitLogged();
        assertThat(queue.heldBytes()).isGreaterThan(LIMIT);
        assertThat(queue.isOverflown()).isFalse();
    }
}
