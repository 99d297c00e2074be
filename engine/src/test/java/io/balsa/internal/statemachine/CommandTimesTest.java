package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CommandTimesTest {
    private final CommandTimes times = new CommandTimes();

    @Test
    void aCursorLagsFromTheFirstCommandAheadOfIt() {
        times.onCommands(5, 1_000, 1);
        times.onCommands(9, 60_000, 1);

        assertThat(times.firstFrom(5)).isEqualTo(1_000);
        assertThat(times.firstFrom(6)).isEqualTo(60_000);
        assertThat(times.firstFrom(10)).isEqualTo(CommandTimes.NONE);
    }

    @Test
    void theErrorStaysSmallBehindACursorThatHasBeenDeadForAWeek() {
        long seconds = Duration.ofDays(7).toSeconds();
        for (long index = 1; index <= seconds; index++) {
            times.onCommands(index, index * 1_000, 1);
        }

        assertThat(times.firstFrom(1)).isEqualTo(1_000);
        for (long lag = 0; lag < seconds; lag += 1 + lag / 100) {
            assertThat(seconds - times.firstFrom(seconds - lag) / 1_000).isBetween(lag, lag + lag / 5);
        }
    }

    @Test
    void aResetOfTheTimeDoesNotHideTheLag() {
        times.onCommands(5, 9_000_000, 1);
        times.onCommands(9, 2_000, 1);

        assertThat(times.firstFrom(1)).isEqualTo(2_000);
    }
}
