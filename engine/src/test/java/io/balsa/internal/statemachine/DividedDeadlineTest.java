package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.codec.EntryType;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What replicas make of {@code TIMERS} entries. */
class DividedDeadlineTest {
    private static final long DEADLINE = 500;

    private final List<String> fired = new ArrayList<>();
    private LogFixture log = newLog();

    private LogFixture newLog() {
        return new LogFixture(Service.of(new StateMachine() {
            @Override
            public void apply(Command command, ResultWriter result) {}

            @Override
            public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}

            @Override
            public void onTimer(long timer, long index, long clusterTimeMs) {
                fired.add(timer + " at " + clusterTimeMs);
            }

            @Override
            public StateSnapshot snapshot() {
                return _ -> {};
            }

            @Override
            public Runnable restore(InputStream state) {
                return () -> {};
            }
        }));
    }

    @BeforeEach
    void scheduleFiveTimers() {
        for (int timer = 1; timer <= 5; timer++) {
            log.service.timers().schedule(timer, DEADLINE);
        }
    }

    /** @return the timers that the entry has fired */
    private List<String> apply(EntryType type, long count, long stamp) {
        fired.clear();
        log.stamp = stamp;
        log.apply(log.entry(type, 0, count, new UnsafeBuffer(new byte[0])));
        return fired;
    }

    @Test
    void anyOtherEntryFiresThemAll() {
        assertThat(apply(EntryType.COMMAND, 2, DEADLINE)).hasSize(5);
    }

    @Test
    void theRestWaitsForTheNextPartOrALaterTime() {
        assertThat(apply(EntryType.TIMERS, 2, DEADLINE)).containsExactly("1 at 500", "2 at 500");
        assertThat(log.service.isBetweenEntries()).isTrue();
        assertThat(apply(EntryType.COMMAND, 0, DEADLINE)).isEmpty();
        assertThat(apply(EntryType.NO_OP, 0, DEADLINE)).isEmpty();
        assertThat(apply(EntryType.TIMERS, 1, DEADLINE)).containsExactly("3 at 500");
        assertThat(apply(EntryType.COMMAND, 0, DEADLINE + 1)).containsExactly("4 at 501", "5 at 501");
    }

    @Test
    void earlierDeadlinesDoNotCount() {
        log.service.timers().schedule(8, DEADLINE - 2);
        log.service.timers().schedule(9, DEADLINE - 1);

        assertThat(apply(EntryType.TIMERS, 1, DEADLINE)).containsExactly("8 at 500", "9 at 500", "1 at 500");
    }

    @Test
    void aTimerThatIsLeftIsPendingAndCanBeCancelled() {
        apply(EntryType.TIMERS, 2, DEADLINE);

        assertThat(log.service.effects().deadlineMs(4)).isEqualTo(DEADLINE);
        assertThat(log.service.timers().cancel(4)).isTrue();
        assertThat(apply(EntryType.TIMERS, 9, DEADLINE)).containsExactly("3 at 500", "5 at 500");
        assertThat(log.service.hasTimersLeft()).isFalse();
    }

    @Test
    void aSnapshotBetweenTwoPartsGoesOnTheSameWay() throws IOException {
        apply(EntryType.TIMERS, 2, DEADLINE);

        log = newLog().restore(log);
        log.service.onRestored(DEADLINE);

        assertThat(log.service.isReadable()).isTrue();
        assertThat(apply(EntryType.COMMAND, 0, DEADLINE)).isEmpty();
        assertThat(apply(EntryType.TIMERS, 2, DEADLINE)).containsExactly("3 at 500", "4 at 500");
    }

    @Test
    void theRestIsStillDueAfterAReset() {
        apply(EntryType.TIMERS, 3, DEADLINE);
        long stamp = TimeStamps.reset(DEADLINE, 200, true);

        assertThat(apply(EntryType.TIME_ERA, 0, stamp)).isEmpty();
        assertThat(apply(EntryType.TIMERS, 1, stamp)).containsExactly("4 at 200");
        assertThat(apply(EntryType.COMMAND, 0, stamp + 1)).containsExactly("5 at 201");
    }
}
