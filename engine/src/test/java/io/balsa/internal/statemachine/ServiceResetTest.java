package io.balsa.internal.statemachine;

import static io.balsa.internal.statemachine.TimersTest.bytesOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.TimeReset;
import io.balsa.codec.EntryType;
import io.balsa.spi.TimeStamps;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/** What a reset of the cluster time does to sessions, timers and the state machine. */
class ServiceResetTest {
    private static final long FUTURE = 1_000_000;

    private final List<TimeReset> resets = new ArrayList<>();
    private final Service service = Service.of(new StateMachine() {
        @Override
        public void apply(Command command, ResultWriter result) {}

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}

        @Override
        public void onTimeReset(TimeReset reset) {
            resets.add(reset);
        }
    });
    private final LogFixture log = new LogFixture(service);

    private void reach(long stamp) {
        log.stamp = stamp;
        log.apply(TimeStamps.era(stamp) == 0 ? EntryType.NO_OP : EntryType.TIME_ERA);
    }

    private void openSessionOfASecond(long stamp) {
        log.stamp = stamp;
        log.openSession();
    }

    @Test
    void aSessionKeepsTheTimeThatItHadLeft() {
        openSessionOfASecond(FUTURE);
        reach(FUTURE + 400);
        long stamp = TimeStamps.reset(FUTURE, 5_000, true);
        reach(stamp);
        openSessionOfASecond(stamp);
        reach(stamp + 599);
        assertThat(service.sessions()).isEqualTo(2);
        reach(stamp + 600);
        assertThat(service.sessions()).isEqualTo(1);
        reach(stamp + 1000);
        assertThat(service.sessions()).isZero();
    }

    @Test
    void theStateMachineIsToldOnce() {
        reach(FUTURE);
        long stamp = TimeStamps.reset(FUTURE, 5_000, false);
        reach(stamp);
        reach(stamp + 10);
        assertThat(resets).containsExactly(new TimeReset(3, FUTURE, 5_000, false));
    }

    @Test
    void anEraThatSetsNothingBackIsNoReset() {
        reach(4_000);
        reach(TimeStamps.reset(FUTURE, 5_000, false));
        assertThat(resets).isEmpty();
    }

    @Test
    void timersRememberEveryResetInALengthThatEarlierReleasesRefuse() throws IOException {
        Timers timers = new Timers();
        timers.schedule(1, FUTURE + 300);
        assertThat(bytesOf(timers.freeze())).hasSize(24);
        timers.onEra();
        timers.onReset(new TimeReset(3, FUTURE, 5_000, false));
        assertThat(bytesOf(timers.freeze())).hasSize(32);
        assertThat(Timers.read(new ByteArrayInputStream(bytesOf(timers.freeze()))))
                .isNotNull()
                .satisfies(read -> {
                    assertThat(read.nextAtMs()).isEqualTo(5_300);
                    assertThat(read.setBackMs()).isEqualTo(FUTURE - 5_000);
                    assertThat(bytesOf(read.freeze())).isEqualTo(bytesOf(timers.freeze()));
                });
    }

    @Test
    void deadlinesThatHavePassedOrNeverComeStaySo() {
        for (boolean keeps : new boolean[] {false, true}) {
            TimeReset reset = new TimeReset(3, FUTURE, 5_000, keeps);
            assertThat(reset.deadlineMs(FUTURE)).isEqualTo(5_000);
            assertThat(reset.deadlineMs(Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
        }
    }
}
