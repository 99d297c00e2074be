package io.balsa.benchmarks.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.command.Findings;
import io.balsa.benchmarks.load.Measured;
import io.balsa.benchmarks.load.Pace;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.OptionalLong;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class RowRunTest {
    private final StringWriter out = new StringWriter();
    private final Findings findings = new Findings(new PrintWriter(out));
    private final RowRun run = new RowRun(new RowsOptions(), findings);

    @Test
    void aLoadThatFellBehindIsMarkedAndKeepsItsLatencies() {
        run.find("joining", fiftyCommandsIn(2));

        assertThat(findings.found().values())
                .containsEntry("joining, fell behind: % of --rate", 50.0)
                .containsKey("joining, max us");
        assertThat(out.toString()).contains("give a lower --rate");
    }

    @Test
    void aLoadThatKeptItsRateIsNotMarked() {
        run.find("joining", fiftyCommandsIn(1));

        assertThat(out.toString()).contains("joining, max us").doesNotContain("--rate");
    }

    private static Measured fiftyCommandsIn(long seconds) {
        OptionalLong none = OptionalLong.empty();
        return new Measured(
                Pace.open(50), 50, seconds * RowRun.SECOND_NS, 0, null, none, none, new Histogram(3), true, null);
    }
}
