package io.balsa.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CarrierSafeLoggerTest {
    @Test
    void linesBeyondTheBacklogOfABlockedLogAreDroppedAndCounted() throws InterruptedException {
        int lines = 10_500;
        CompletableFuture<Void> unlocked = new CompletableFuture<>();
        CountDownLatch accountedFor = new CountDownLatch(lines);
        AtomicInteger written = new AtomicInteger();
        Logger appender = Logger.getLogger("blocked-logger-test");
        appender.setFilter(line -> {
            unlocked.join();
            boolean isCount = line.getMessage().contains("dropped");
            written.addAndGet(isCount ? 0 : 1);
            for (int left = isCount ? Integer.parseInt(line.getMessage().replaceAll("\\D", "")) : 1; left > 0; left--) {
                accountedFor.countDown();
            }
            return false;
        });
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    ReplicationThreads.markCurrent(true);
                    for (int i = 0; i < lines; i++) {
                        new CarrierSafeLogger(appender.getName()).log(Level.WARNING, "the link is down");
                    }
                })
                .join();
        unlocked.complete(null);
        accountedFor.await();
        assertThat(written).hasValue(10_000);
    }

    @Test
    void aCarrierDoesNotWaitForTheAppenderAndItsLineIsWritten() throws InterruptedException {
        CompletableFuture<Void> unlocked = new CompletableFuture<>();
        CompletableFuture<String> written = new CompletableFuture<>();
        Logger appender = Logger.getLogger("carrier-safe-logger-test");
        appender.setFilter(line -> {
            unlocked.join();
            return !written.complete(line.getMessage());
        });

        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    ReplicationThreads.markCurrent(true);
                    new CarrierSafeLogger(appender.getName()).log(Level.WARNING, "the link is down");
                })
                .join();

        unlocked.complete(null);
        assertThat(written.join()).isEqualTo("the link is down");
    }
}
