package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MessageListener;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MessageThreadTest {
    private static final int QUEUE_BYTES = 1024;
    private static final int MANY = 100_000;

    private final BlockingQueue<Long> heard = new LinkedBlockingQueue<>();
    private final List<OutOfMemoryError> errors = new CopyOnWriteArrayList<>();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[QUEUE_BYTES]);
    private final SessionMessage message = new SessionMessage();
    private final CountDownLatch release = new CountDownLatch(1);
    private MessageThread thread = new MessageThread(new Listener(), QUEUE_BYTES, errors::add);

    /** Does what the index says. */
    private final class Listener implements MessageListener {
        static final long WAIT = -2;
        static final long THROW = -3;
        static final long RUN_OUT_OF_MEMORY = -4;

        @Override
        public void onMessage(long index, DirectBuffer payload, int offset, int length) {
            if (index == WAIT) {
                await(release);
            } else if (index == THROW) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("as the test wants it");
            } else if (index == RUN_OUT_OF_MEMORY) {
                throw new OutOfMemoryError("as the test wants it");
            }
            heard.add(payload.capacity() == length ? index : Long.MIN_VALUE);
        }

        @Override
        public void onMissed() {
            heard.add(Heard.MISSED);
        }

        @Override
        public void onEvicted() {
            heard.add(Heard.EVICTED);
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean send(long index, int length) {
        return thread.message(message.at(index).payload(buffer, 8, length));
    }

    @AfterEach
    void end() {
        release.countDown();
        thread.end();
    }

    @Test
    void everyMessageIsHeardInOrder() throws InterruptedException {
        thread.start("test");
        for (long index = 1; index <= MANY; index++) {
            while (!send(index, (int) index % 50)) {
                Thread.onSpinWait();
            }
        }
        for (long index = 1; index <= MANY; index++) {
            assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo(index);
        }
    }

    @Test
    void aSlowListenerFillsTheQueueAndNoMore() throws InterruptedException {
        thread.start("test");
        assertThat(send(Listener.WAIT, 0)).isTrue();
        long last = 0;
        while (send(last + 1, 40)) {
            last++;
        }
        assertThat(last).isBetween(10L, 20L);
        assertThat(thread.hasRoom()).isFalse();
        release.countDown();
        assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo(Listener.WAIT);
        for (long index = 1; index <= last; index++) {
            assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo(index);
        }
        assertThat(thread.hasRoom()).isTrue();
        assertThat(thread.evicted(1)).isTrue();
        assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo(Heard.EVICTED);
        assertThat(thread.missed()).isTrue();
        assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo(Heard.MISSED);
    }

    @Test
    void aGapIsReportedOnceUnlessTheListenerHasActedOnItAlready() throws InterruptedException {
        thread.missed();
        thread.missed();
        send(1, 1);
        thread.missed();
        thread.missed();
        thread.start("test");
        Awaitility.await().untilAsserted(() -> assertThat(heard).containsExactly(Heard.MISSED, 1L, Heard.MISSED));

        heard.clear();
        thread.missed();
        assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo(Heard.MISSED);
    }

    @Test
    void aLongMessageEnlargesTheQueue() {
        assertThat(send(1, QUEUE_BYTES / 2)).isTrue();
        assertThat(send(2, 1)).isTrue();
        thread.start("test");
        Awaitility.await().untilAsserted(() -> assertThat(heard).containsExactly(1L, 2L));
    }

    @Test
    void aListenerThatThrowsHearsTheNextMessage() throws InterruptedException {
        thread.start("test");
        send(Listener.THROW, 1);
        send(Listener.RUN_OUT_OF_MEMORY, 1);
        send(5, 1);
        assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo(5);
        assertThat(errors).hasSize(1);
    }

    @Test
    void whatWaitsAtTheEndIsHeard() {
        send(1, 1);
        send(2, 1);
        thread.end();
        thread.start("test");
        Awaitility.await().untilAsserted(() -> assertThat(heard).containsExactly(1L, 2L));
    }

    @Test
    void aGrowingQueueKeepsTheOrderAndItsLimit() throws InterruptedException {
        thread = MessageThread.growing(new Listener(), 16 * QUEUE_BYTES, errors::add);
        long last = 0;
        while (send(last + 1, last == 20 ? 1000 : 40)) {
            last++;
        }
        thread.start("test");

        assertThat(64 * last).isBetween(16L * QUEUE_BYTES, 32L * QUEUE_BYTES);
        for (long index = 1; index <= last; index++) {
            assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo(index);
        }
    }
}
