package io.balsa.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HelperThreadsTest {
    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void aBodyRestartsUntilItReturns() {
        HelperThreads.restarting(() -> {
                    if (attempts.incrementAndGet() < 3) {
                        throw new StackOverflowError("of the test");
                    }
                })
                .run();
        assertThat(attempts).hasValue(3);
    }

    @Test
    void aFailureReachesItsOwnerOnceTheHeapHasRoom() {
        List<Throwable> received = new ArrayList<>();
        RuntimeException thrown = new IllegalStateException("of the test");
        Runnable body = () -> {
            throw thrown;
        };
        HelperThreads.reportingTo(
                        failure -> {
                            if (attempts.incrementAndGet() < 3) {
                                throw new OutOfMemoryError("of the test");
                            }
                            received.add(failure);
                        },
                        body)
                .run();
        assertThat(received).containsExactly(thrown);
    }

    @Test
    void otherThreadsCannotInterruptAHelper() {
        Thread helper = ReplicationThreads.named("helper").newThread(() -> {});
        helper.interrupt();
        assertThat(helper.isInterrupted()).isFalse();
    }
}
