package io.balsa.internal.eventloop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.LoopConfig;
import io.balsa.spi.Arrivals;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whatever fails while a loop ends, every step is taken. */
@Timeout(20)
class ClosingStepsTest {
    private final List<String> taken = new ArrayList<>();
    private final ClosingSteps ending = new ClosingSteps();

    private void step(String name, RuntimeException thrown) {
        ending.step(name, () -> {
            taken.add(name);
            throw thrown;
        });
    }

    private void step(String name, Error thrown) {
        ending.step(name, () -> {
            taken.add(name);
            throw thrown;
        });
    }

    @Test
    void everyStepIsTakenAndTheFirstErrorComesOutLast() {
        step("first", new IllegalStateException());
        step("second", new AssertionError("the first error"));
        step("third", new StackOverflowError());

        assertThat(taken).containsExactly("first", "second", "third");
        assertThatThrownBy(ending::done).hasMessage("the first error");
    }

    @Test
    void anExceptionOfAStepIsNoFailureOfTheLoop() {
        step("first", new IllegalStateException());

        assertThatCode(ending::done).doesNotThrowAnyException();
    }

    @Test
    void anErrorAtTheEndIsTheFailureOfALoopThatHadNone() throws Exception {
        LoopConfig balanced = LoopConfig.builder().build();
        Loop loop = new FailsAtTheEnd();
        CountDownLatch ended = new CountDownLatch(1);
        LoopRunner runner = new LoopRunner(
                "loop", loop, balanced, SystemNanoClock.INSTANCE, 1_000_000, Long.MAX_VALUE, ended::countDown);

        runner.stop();
        runner.start();
        ended.await();

        assertThat(runner.failure()).hasMessage("at the end");
    }

    private static final class FailsAtTheEnd implements Loop {
        @Override
        public int turn() {
            return 0;
        }

        @Override
        public boolean isQuiet() {
            return true;
        }

        @Override
        public Arrivals arrivals() {
            return new Arrivals() {};
        }

        @Override
        public void refuseCalls() {}

        @Override
        public void finish(boolean inGoodOrder) {
            throw new AssertionError("at the end");
        }

        @Override
        public void onStopping() {}

        @Override
        public void onBlocked(long ns) {}
    }
}
