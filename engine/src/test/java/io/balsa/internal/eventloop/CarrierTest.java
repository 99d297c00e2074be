package io.balsa.internal.eventloop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CarrierTest {
    private static final long NEVER_NS = TimeUnit.HOURS.toNanos(1);

    private final AtomicInteger blocks = new AtomicInteger();

    @Test
    void idleWorkRunsOnTheCarrierAndIsNoBlock() {
        run(carrier -> {
            assertThat(Thread.currentThread().isVirtual()).isTrue();
            assertThat(carrier.isOnLoop()).isTrue();
            assertThat(platformThreadOf(carrier).isVirtual()).isFalse();
        });
        assertThat(blocks).hasValue(0);
    }

    @Test
    void whatIdleWorkThrowsIsThrownOnTheLoop() {
        run(carrier -> {
            assertThatThrownBy(() -> carrier.runUnmounted(() -> {
                        throw new IllegalStateException("the selector is closed");
                    }))
                    .hasMessage("the selector is closed");
            carrier.runUnmounted(() -> {});
        });
    }

    @Test
    void theCarrierEndsWithTheLoop() throws InterruptedException {
        AtomicReference<Thread> platform = new AtomicReference<>();
        run(carrier -> platform.set(platformThreadOf(carrier)));
        Thread ended = Objects.requireNonNull(platform.get());
        ended.join();
        assertThat(ended.getName()).isEqualTo("loop");
    }

    @Test
    void aVirtualThreadThatTheLoopStartsRunsBesideItAndOutlivesIt() {
        AtomicBoolean hasRun = new AtomicBoolean();
        CompletableFuture<Void> loopEnded = new CompletableFuture<>();
        CompletableFuture<String> child = new CompletableFuture<>();
        run(carrier -> {
            Thread.startVirtualThread(() -> {
                hasRun.set(true);
                loopEnded.join();
                child.complete(Thread.currentThread().toString());
            });
            // The loop never gives up its carrier meanwhile.
            while (!hasRun.get()) {
                Thread.onSpinWait();
            }
        });
        loopEnded.complete(null);
        assertThat(child.join()).contains("ForkJoinPool");
    }

    @Test
    void theLoopGoesOnAfterATimedParkAWaitAndAContendedMonitor() {
        Object monitor = new Object();
        run(carrier -> {
            LockSupport.parkNanos(1_000_000);
            Thread loop = Thread.currentThread();
            CompletableFuture<Void> held = new CompletableFuture<>();
            Thread.ofPlatform().start(() -> {
                synchronized (monitor) {
                    held.complete(null);
                    Awaitility.await().until(() -> loop.getState() == Thread.State.BLOCKED);
                }
            });
            held.join();
            synchronized (monitor) {
                waitBriefly(monitor);
            }
        });
        assertThat(blocks.get()).isPositive();
    }

    @Test
    void interruptsAndStackDumpsLoseNoIdleWork() {
        AtomicInteger ran = new AtomicInteger();
        run(carrier -> {
            Thread loop = Thread.currentThread();
            Thread platform = platformThreadOf(carrier);
            Thread other = Thread.ofPlatform().start(() -> {
                for (int i = 0; i < 500; i++) {
                    loop.interrupt();
                    platform.interrupt();
                    assertThat(loop.getStackTrace()).isNotNull();
                }
            });
            for (int asked = 1; other.isAlive(); asked++) {
                carrier.runUnmounted(ran::incrementAndGet);
                assertThat(ran).hasValue(asked);
            }
        });
    }

    @Test
    void unmountingAllocatesNothingOnceWarm() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        run(carrier -> {
            long id = platformThreadOf(carrier).threadId();
            Runnable nothing = () -> {};
            long least = Long.MAX_VALUE;
            for (int round = 0; round < 50 && least > 0; round++) {
                long before = threads.getThreadAllocatedBytes(id);
                for (int i = 0; i < 10_000; i++) {
                    carrier.runUnmounted(nothing);
                }
                least = Math.min(least, (threads.getThreadAllocatedBytes(id) - before) / 10_000);
            }
            assertThat(least).as("bytes for each").isZero();
        });
    }

    @Test
    void withoutTheHookThePlatformThreadRunsTheLoopAndSaysSoOnce() {
        List<LogRecord> lines = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("io.balsa.loop");
        logger.setFilter(line -> !lines.add(line));
        try {
            for (int i = 0; i < 2; i++) {
                run(false, carrier -> {
                    assertThat(carrier.isOnLoop()).isTrue();
                    assertThat(platformThreadOf(carrier)).isSameAs(Thread.currentThread());
                });
            }
        } finally {
            logger.setFilter(null);
        }
        assertThat(lines)
                .filteredOn(line -> line.getMessage().contains("platform threads"))
                .hasSize(1);
    }

    @SuppressWarnings("WaitNotInLoop")
    private static void waitBriefly(Object monitor) {
        try {
            monitor.wait(1);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static Thread platformThreadOf(Carrier carrier) {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        carrier.runUnmounted(() -> thread.complete(Thread.currentThread()));
        return thread.resultNow();
    }

    private void run(Consumer<Carrier> body) {
        run(true, body);
    }

    private void run(boolean hasHook, Consumer<Carrier> body) {
        CompletableFuture<Carrier> made = new CompletableFuture<>();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Runnable loop = () -> {
            try {
                body.accept(made.resultNow());
                ended.complete(null);
            } catch (Throwable e) {
                ended.completeExceptionally(e);
            }
        };
        made.complete(new Carrier(
                hasHook ? Carrier.Hook.find() : null, "loop", loop, NEVER_NS, ns -> blocks.incrementAndGet()));
        made.resultNow().start(false);
        ended.join();
    }
}
