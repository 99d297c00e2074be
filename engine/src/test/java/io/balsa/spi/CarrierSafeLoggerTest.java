package io.balsa.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CarrierSafeLoggerTest {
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
