package io.balsa.journal.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.BalsaConfig;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ScrubThreadTest {
    private static final long MS = 1_000_000;

    @Test
    void itIsOnByDefault() {
        BalsaConfig config = BalsaConfig.parse("""
            balsa.cluster { name = test, members = [ { id = 7, address = "127.0.0.1:9001" } ] }
            balsa.node.id = 7
            """, "n.conf");

        assertThat(config.section(ScrubConfig.class)).isEqualTo(ScrubConfig.DEFAULT);
        assertThat(config.with("balsa.scrub.rate = 0")
                        .section(ScrubConfig.class)
                        .rate())
                .isZero();
    }

    @Test
    void aReadWaitsForItsBytesAndAShortOneForMore() {
        assertThat(ScrubThread.delayNs(1 << 20, 8 << 20)).isEqualTo(125 * MS);
        assertThat(ScrubThread.delayNs(1, ScrubThread.MIN_READ_COST)).isEqualTo(1000 * MS);
    }

    @Test
    void stoppingEndsAPassThatWaitsForItsRate() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        AtomicInteger reads = new AtomicInteger();
        ScrubThread thread = new ScrubThread("test", new ScrubConfig(1, MS), () -> 0, (position, pace) -> {
            begun.countDown();
            pace.accept(1);
            reads.incrementAndGet();
        });
        thread.start();
        begun.await();

        thread.stop().join();

        assertThat(reads).hasValue(0);
    }

    @Test
    void aPassThatFailsIsRepeated() throws InterruptedException {
        CountDownLatch passes = new CountDownLatch(2);
        ScrubThread thread = new ScrubThread("test", new ScrubConfig(1, MS), () -> 0, (position, pace) -> {
            passes.countDown();
            if (passes.getCount() == 1) {
                throw new IllegalStateException("of the test");
            }
        });
        thread.start();

        passes.await();

        assertThat(thread.stop().join(Duration.ofSeconds(20))).isTrue();
    }

    @Test
    void aRateOfZeroStartsNoThread() {
        ScrubThread thread = new ScrubThread("test", new ScrubConfig(0, MS), () -> 0, (position, pace) -> {});
        thread.start();

        assertThat(thread.stop().getState()).isEqualTo(Thread.State.NEW);
    }
}
