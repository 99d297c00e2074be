package io.balsa.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.command.Subject;
import io.balsa.benchmarks.floor.Jitter;
import io.balsa.benchmarks.load.LoadReport;
import io.balsa.benchmarks.load.LoadReport.PaceReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PercentileTablesTest {
    @TempDir
    private Path directory;

    /** The other percentiles are a quarter, half, twice and four times of p99. */
    private static PaceReport rate(int offered, int achieved, double p99Us) {
        List<double[]> curve = IntStream.range(0, 5)
                .mapToObj(at -> new double[] {LoadReport.PERCENTILES.get(at), p99Us * (1 << at) / 4})
                .toList();
        return new PaceReport(
                "rate-" + offered, offered, achieved, true, true, 1, null, 0, 0, 0, 0, null, null, null, curve, null);
    }

    private void ran(String mode, int repetition, PaceReport... paces) throws IOException {
        LoadReport report = new LoadReport(
                new Subject("aeron", "1", mode, "", "fsync", 256), "remote", List.of(paces), null, List.of(), null);
        ReportFiles.write(directory.resolve("default/aeron-" + mode + "-" + repetition + ".json"), report);
    }

    private String tables(int p99LimitUs) throws IOException {
        return new PercentileTables(Results.read(directory), p99LimitUs).markdown();
    }

    @Test
    void eachRateShowsTheModeWithTheLowestP99() throws IOException {
        ran("a", 1, rate(1000, 1000, 400), rate(2000, 2000, 8000));
        ran("b", 1, rate(1000, 1000, 800), rate(2000, 2000, 4000));

        assertThat(tables(4000))
                .contains(
                        "| p50 | p90 | p99 | p99.9 | p99.99 |",
                        "| rate 1000 | aeron a | 1,000 | 100 | 200 | 400 | 800 | 1,600 |",
                        "| rate 2000 | aeron b |",
                        "| aeron | 2,000 |");
        assertThat(tables(3999)).contains("| aeron | 1,000 |");
        assertThat(tables(399)).contains("| aeron | none |");
    }

    @Test
    void oneLuckyRepetitionDoesNotSetTheHighestRate() throws IOException {
        ran("a", 1, rate(1000, 1000, 400), rate(2000, 2000, 400));
        ran("a", 2, rate(1000, 1000, 400), rate(2000, 0, 0));
        ran("a", 3, rate(1000, 500, 400));

        assertThat(tables(1000)).contains("| rate 2000 | aeron a | overloaded | – |", "| aeron | 1,000 |");
    }

    @Test
    void theJitterOfTheMachineIsReported() throws IOException {
        Jitter jitter = Jitter.measure(Duration.ofMillis(10), LoadReport.PERCENTILES);
        ReportFiles.write(Floors.jitterFile(directory), jitter);

        assertThat(jitter.us().values())
                .hasSize(3)
                .allSatisfy(us -> assertThat(us).hasSize(5).isSorted());
        assertThat(tables(1)).contains("| a write and a sync, 1,000/s |").doesNotContain("Latency in");
    }
}
