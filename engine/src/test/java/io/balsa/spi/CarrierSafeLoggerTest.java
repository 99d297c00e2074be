package io.balsa.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class CarrierSafeLoggerTest {
    private static final String LIMIT = "BALSA_LOG_MAX_WAITING_LINES";

    @Test
    void linesBeyondTheBacklogOfABlockedLogAreDroppedAndCounted() throws Exception {
        assertThat(writtenOf(10_500, "")).isEqualTo(10_000);
    }

    @Test
    void theBacklogCanBeSet() throws Exception {
        assertThat(writtenOf(50, "7")).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "10k", "99999999999"})
    void aWrongLimitIsReportedAndTheLogStillWorks(String limit) throws Exception {
        CompletableFuture<String> error = new CompletableFuture<>();
        Logger own = Logger.getLogger(CarrierSafeLogger.class.getName());
        own.setFilter(line -> !error.complete(line.getMessage()));
        try {
            assertThat(writtenOf(50, limit)).isEqualTo(50);
            assertThat(error.get()).contains(LIMIT + " is '" + limit + "'", "Using 10000");
        } finally {
            own.setFilter(null);
        }
    }

    /** The limit is read once, so this loads a copy of the class. The original is initialized first, and keeps its limit. */
    private static int writtenOf(int lines, String limit) throws Exception {
        URL classes = Class.forName(CarrierSafeLogger.class.getName())
                .getProtectionDomain()
                .getCodeSource()
                .getLocation();
        System.setProperty(LIMIT, limit);
        try (var loader = new URLClassLoader(new URL[] {classes}, ClassLoader.getPlatformClassLoader())) {
            var logger = (System.Logger) loader.loadClass(CarrierSafeLogger.class.getName())
                    .getConstructor(String.class)
                    .newInstance("blocked-logger-test");
            Method mark = loader.loadClass(ReplicationThreads.class.getName()).getMethod("markCurrent", boolean.class);
            return writtenOf(lines, logger, mark);
        } finally {
            System.clearProperty(LIMIT);
        }
    }

    private static int writtenOf(int lines, System.Logger logger, Method markCurrent) throws Exception {
        CompletableFuture<Void> unlocked = new CompletableFuture<>();
        CountDownLatch accountedFor = new CountDownLatch(lines);
        AtomicInteger written = new AtomicInteger();
        Logger appender = Logger.getLogger(logger.getName());
        appender.setFilter(line -> {
            unlocked.join();
            boolean isCount = line.getMessage().contains("dropped");
            written.addAndGet(isCount ? 0 : 1);
            for (int left = isCount ? Integer.parseInt(line.getMessage().replaceAll("\\D", "")) : 1; left > 0; left--) {
                accountedFor.countDown();
            }
            return false;
        });
        FutureTask<Integer> carrier = new FutureTask<>(() -> {
            markCurrent.invoke(null, true);
            for (int i = 0; i < lines; i++) {
                logger.log(Level.WARNING, "the link is down");
            }
            return lines;
        });
        Thread.ofPlatform().daemon().start(carrier);
        carrier.get();
        unlocked.complete(null);
        accountedFor.await();
        return written.get();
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
