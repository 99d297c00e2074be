package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The JDK reads {@code TZ} once, so this needs a process. */
@Tag("thorough")
class PosixZoneTest {
    @Test
    void aRuleForSummerIsNotDropped() {
        String output = Program.java(Echo.class, "2026-07-15T14:05", "2026-01-15T14:05", "2026-07-15T14:05+02:00")
                .env("TZ", "CET-1CEST,M3.5.0,M10.5.0/3")
                .run();

        assertThat(output.lines())
                .filteredOn(line -> line.startsWith("--to-time"))
                .satisfiesExactly(
                        summer -> assertThat(summer).contains("add an offset"),
                        winter -> assertThat(winter).contains("add an offset"),
                        exact -> assertThat(exact).isEqualTo("--to-time is 2026-07-15T12:05:00Z"));
    }

    static final class Echo {
        public static void main(String[] times) {
            for (String time : times) {
                try {
                    StopPoint point = CommandLine.populateCommand(new StopPoint(), "--to-time", time);
                    System.out.println(point.echo());
                } catch (UserError e) {
                    System.out.println(e.getMessage());
                }
            }
        }
    }
}
