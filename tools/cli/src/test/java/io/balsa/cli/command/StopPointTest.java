package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class StopPointTest {
    private static StopPoint parse(String... arguments) {
        return CommandLine.populateCommand(new StopPoint(ZoneId.of("Europe/Berlin")), arguments);
    }

    @Test
    void hasNoLimitByDefault() {
        StopPoint point = parse();
        assertThat(point.isGiven()).isFalse();
        assertThat(point.index()).isEqualTo(Long.MAX_VALUE);
        assertThat(point.timeMs()).isEqualTo(Long.MAX_VALUE);
        assertThat(point.echo()).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-03-01T13:05:00Z",
                "2026-03-01T14:05+01:00",
                "2026-03-01T14:05",
                "2026-03-01 14:05:00",
                "2026-03-01T14:05:00+0100",
                "2026-03-01 14:05:00 +0100",
                "2026-03-01 08:05-05",
                "2026-03-01 13:05:00 UTC",
                "2026-03-01 13:05 gmt",
                "2026-03-01 14:05 UTC+1",
                "2026-03-01 14:05:00,000 +0100 CET",
                "2026-03-01T22:05 in Asia/Tokyo",
                "2026-03-01T22:05+09:00[Asia/Tokyo]",
                "2026-03-01T13:05:00.000Z,",
                "2026-03-01t13:05z",
                "1772370300000"
            })
    void readsInstantsAndLocalTimes(String time) {
        StopPoint point = parse("--to-time", time);
        assertThat(Instant.ofEpochMilli(point.timeMs())).isEqualTo("2026-03-01T13:05:00Z");
        assertThat(point.echo()).contains("2026-03-01T13:05:00Z", "2026-03-01T14:05 in Europe/Berlin");
    }

    @ParameterizedTest
    @CsvSource({
        "yesterday, is not a date and time",
        "2026-03-01, is not a date and time",
        "1772370300, is not a date and time",
        "2026-03-01 14:05 CST, is not a date and time",
        "2026-07-01 14:05 CET, is not a date and time",
        "2026-02-30 14:05 UTC, is not a date and time",
        "2026-03-29T02:30, does not exist",
        "2026-10-25T02:30, occurs twice"
    })
    void refusesUnclearTimes(String time, String reason) {
        assertThatThrownBy(() -> parse("--to-time", time).timeMs()).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"14:05:00.123, 2026-03-01T13:05:00.123Z", "23:00:00.000, 2026-02-28T22:00:00Z"})
    void theTimeOfALogLineIsItsLastOccurrence(String time, Instant expected) {
        StopPoint point = new StopPoint(ZoneId.of("Europe/Berlin"), Instant.parse("2026-03-01T15:00:00Z"));
        assertThat(CommandLine.populateCommand(point, "--to-time", time).timeMs())
                .isEqualTo(expected.toEpochMilli());
    }

    @Test
    void takesOnePositiveIndexOrOneTime() {
        assertThat(parse("--to-index", "7").index()).isEqualTo(7);
        assertThatThrownBy(() -> parse("--to-index", "0").index()).hasMessageContaining("at least 1");
        assertThatThrownBy(() -> parse("--to-index", "7", "--to-time", "2026-03-01T14:05")
                        .index())
                .hasMessageContaining("not both");
    }
}
