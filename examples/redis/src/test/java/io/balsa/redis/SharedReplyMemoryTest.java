package io.balsa.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A value can grow between the moment that memory is reserved for its reply and the reply itself. */
class SharedReplyMemoryTest {
    private static final int LIMIT = 4 << 20;
    private static final UnsafeBuffer LONG = new UnsafeBuffer(new byte[500_000]);

    @Test
    void repliesThatAreLongerThanReservedCountAgainstTheMemoryOfAllClients() {
        ClientMemory memory = new ClientMemory(LIMIT);
        List<Reply> replies = new ArrayList<>();
        for (int client = 0; client < 10; client++) {
            ReplyQueue queue = new ReplyQueue(100, 64 << 20, memory);
            for (int i = 0; i < 10; i++) {
                replies.add(queue.add(Reply.Kind.QUERY, Shape.PLAIN, 2, 1));
            }
        }

        replies.forEach(reply -> reply.onApplied(0, 1, LONG, 0, LONG.capacity()));

        assertThat(replies.stream().mapToLong(reply -> reply.bytes().length).sum())
                .isBetween((long) LIMIT, LIMIT + LIMIT / 4L);
    }
}
