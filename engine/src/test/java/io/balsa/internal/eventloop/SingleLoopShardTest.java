package io.balsa.internal.eventloop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.balsa.CapturedLog;
import io.balsa.spi.Arrivals;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.agrona.concurrent.SystemNanoClock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class SingleLoopShardTest {
    private static final long NEVER_NS = TimeUnit.HOURS.toNanos(1);

    private final AtomicInteger blocks = new AtomicInteger();

    @Test
    void turnsAndTheEndRunOnOneVirtualThreadAndTheTimeBetweenThemIsNoBlock() {
        List<Thread> threads = new ArrayList<>();
        Scripted loop = new Scripted(() -> threads.add(Thread.currentThread()));
        SingleLoopShard shard = shardOf(loop);
        shard.turn();
        shard.turn();
        shard.finish(true);

        assertThat(threads).containsExactly(loop.finishedOn, loop.finishedOn);
        assertThat(loop.finishedOn.isVirtual()).isTrue();
        assertThat(loop.finishedOn.isAlive()).isFalse();
        assertThat(loop.inGoodOrder).isTrue();
        assertThat(blocks).hasValue(0);
    }

    @Test
    void aTurnThatThrowsFinishesTheLoopAndEndsTheShard() {
        Scripted loop = new Scripted(() -> {
            throw new IllegalStateException("the journal is full");
        });
        SingleLoopShard shard = shardOf(loop);

        assertThatThrownBy(shard::turn).hasMessage("the journal is full");
        assertThat(loop.finishedOn.isVirtual()).isTrue();
        assertThat(loop.inGoodOrder).isFalse();
    }

    @Test
    void aLoopThatIsStoppedTurnsUntilItIsQuiet() {
        Scripted loop = new Scripted(() -> {});
        SingleLoopShard shard = shardOf(loop);
        shard.onStopping();
        shard.turn();
        assertThat(shard.isQuiet()).isFalse();

        loop.isQuiet = true;
        assertThat(shard.turn()).as("work, so that the shard does not sleep").isPositive();
        assertThat(shard.isQuiet()).isTrue();
        assertThat(loop.inGoodOrder).isTrue();
    }

    @Test
    void aVirtualThreadThatTheLoopStartsRunsBesideItAndOutlivesIt() {
        AtomicBoolean hasRun = new AtomicBoolean();
        CompletableFuture<Void> loopEnded = new CompletableFuture<>();
        CompletableFuture<String> child = new CompletableFuture<>();
        run(() -> {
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
        run(() -> {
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
    void interruptsAndStackDumpsLoseNoTurn() {
        AtomicInteger turns = new AtomicInteger();
        CompletableFuture<Thread> virtual = new CompletableFuture<>();
        SingleLoopShard shard = shardOf(new Scripted(() -> {
            virtual.complete(Thread.currentThread());
            turns.incrementAndGet();
        }));
        shard.turn();
        Thread platform = Thread.currentThread();
        Thread other = Thread.ofPlatform().start(() -> {
            for (int i = 0; i < 500; i++) {
                virtual.join().interrupt();
                platform.interrupt();
                assertThat(virtual.join().getStackTrace()).isNotNull();
            }
        });
        for (int asked = 2; other.isAlive(); asked++) {
            shard.turn();
            assertThat(turns).hasValue(asked);
        }
        shard.finish(true);
        Thread.interrupted();
    }

    @Test
    void aTurnAllocatesNothingOnceWarm() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        SingleLoopShard shard = shardOf(new Scripted(() -> {}));
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 50 && least > 0; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 10_000; i++) {
                shard.turn();
            }
            least = Math.min(least, (threads.getCurrentThreadAllocatedBytes() - before) / 10_000);
        }
        shard.finish(true);
        assertThat(least).as("bytes for each").isZero();
    }

    @Test
    void withoutTheHookThePlatformThreadRunsTheLoopAndSaysSoOnce() {
        List<LogRecord> lines = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("io.balsa.loop");
        logger.setFilter(line -> !lines.add(line));
        try {
            for (int i = 0; i < 2; i++) {
                List<Thread> threads = new ArrayList<>();
                Scripted loop = new Scripted(() -> threads.add(Thread.currentThread()));
                SingleLoopShard shard =
                        new SingleLoopShard(null, "loop", loop, SystemNanoClock.INSTANCE, NEVER_NS, NEVER_NS);
                shard.turn();
                assertThat(threads).containsExactly(Thread.currentThread());
                assertThat(shard.isCurrent()).isTrue();
            }
        } finally {
            logger.setFilter(null);
        }
        assertThat(lines)
                .filteredOn(line -> line.getMessage().contains("platform threads"))
                .hasSize(1);
    }

    /** The classes of this test are in a package of the engine, so a library stands in for the application. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyABlockInTheApplicationIsBlamedOnIt(boolean isInApplication) {
        try (CapturedLog log = new CapturedLog(LoopThread.LOGGER)) {
            Runnable block = () -> {
                while (log.containing("has been blocked").isEmpty()) {
                    LockSupport.parkNanos(50_000_000);
                }
            };
            Scripted loop = new Scripted(
                    isInApplication ? () -> assertThatCode(block::run).doesNotThrowAnyException() : block);
            SingleLoopShard shard = new SingleLoopShard("loop", loop, SystemNanoClock.INSTANCE, NEVER_NS, 1_000_000);
            shard.turn();
            shard.finish(true);

            assertThat(log.containing("Move blocking work")).hasSize(isInApplication ? 1 : 0);
            assertThat(log.containing("Balsa's own code")).hasSize(isInApplication ? 0 : 1);
        }
    }

    @SuppressWarnings("WaitNotInLoop")
    private static void waitBriefly(Object monitor) {
        try {
            monitor.wait(1);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static SingleLoopShard shardOf(Loop loop) {
        return new SingleLoopShard("loop", loop, SystemNanoClock.INSTANCE, NEVER_NS, NEVER_NS);
    }

    /** Runs one turn, and ends the loop. */
    private void run(Runnable turn) {
        SingleLoopShard shard = shardOf(new Scripted(turn));
        shard.turn();
        shard.finish(true);
    }

    private final class Scripted implements Loop {
        private final Runnable turn;
        boolean isQuiet;
        boolean inGoodOrder;
        Thread finishedOn = Thread.currentThread();

        Scripted(Runnable turn) {
            this.turn = turn;
        }

        @Override
        public int turn() {
            turn.run();
            return 0;
        }

        @Override
        public boolean isQuiet() {
            return isQuiet;
        }

        @Override
        public void onBlocked(long ns) {
            blocks.incrementAndGet();
        }

        @Override
        public void refuseCalls() {}

        @Override
        public Arrivals arrivals() {
            return new Arrivals() {};
        }

        @Override
        public void finish(boolean isOrderly) {
            inGoodOrder = isOrderly;
            finishedOn = Thread.currentThread();
        }

        @Override
        public void onStopping() {}
    }
}
