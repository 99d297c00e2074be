package io.balsa.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.command.FindingsReport;
import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.command.Spread;
import io.balsa.benchmarks.command.Subject;
import io.balsa.benchmarks.load.LoadReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What stands on disk becomes medians, best modes, ratios, a table and a page. */
class ReportTest {
    private static final String ROW = Matrix.REMOTE_PAGE_CACHE;

    @TempDir
    private Path directory;

    private void ran(String peer, String mode, int repetition, double p50Us, double throughput) throws IOException {
        ran(ROW, peer, mode, repetition, pace("window-1", p50Us, 1000), pace("window-256", p50Us * 10, throughput));
    }

    private void ran(String row, String peer, String mode, int repetition, LoadReport.PaceReport... paces)
            throws IOException {
        LoadReport report = new LoadReport(subject(peer, mode), "remote", List.of(paces), null, List.of(), null);
        ReportFiles.write(directory.resolve(row).resolve(peer + "-" + mode + "-" + repetition + ".json"), report);
    }

    private static Subject subject(String peer, String mode) {
        return new Subject(peer, "1.0", mode, "as <told>", "page-cache", 256);
    }

    private static LoadReport.PaceReport pace(String word, double p50Us, double throughput) {
        return pace(word, p50Us, throughput, true);
    }

    private static LoadReport.PaceReport pace(String word, double p50Us, double throughput, boolean isValid) {
        return new LoadReport.PaceReport(
                word,
                0,
                throughput,
                isValid,
                true,
                3,
                0.5,
                p50Us,
                2 * p50Us,
                4 * p50Us,
                8 * p50Us,
                1.5,
                null,
                null,
                List.of(new double[] {0, p50Us / 2}, new double[] {50, p50Us}, new double[] {99.9, 4 * p50Us}),
                null);
    }

    @Test
    void aModeThatIsFarBehindInAllThatIsJudgedIsNoContender() throws IOException {
        ran(ROW, "aeron", "slow", 1, slow("window-1", 26, 990), slow("window-256", 260, 790));
        assertThat(results().isContender(ROW, "aeron", "slow")).isTrue();
        ran("aeron", "quick", 1, 20, 1000);

        assertThat(results().isContender(ROW, "aeron", "quick")).isTrue();
        assertThat(results().isContender(ROW, "aeron", "slow")).isFalse();
        assertThat(results().isContender(ROW, "aeron", "unknown")).isTrue();
        assertThat(results().isContender(ROW, "balsa", "low-latency")).isTrue();
    }

    private static LoadReport.PaceReport slow(String word, double p50Us, double throughput) {
        return new LoadReport.PaceReport(
                word,
                0,
                throughput,
                true,
                true,
                6,
                0.5,
                p50Us,
                2 * p50Us,
                4 * p50Us,
                8 * p50Us,
                1.5,
                null,
                null,
                List.of(),
                null);
    }

    @Test
    void aModeThatIsBestForOneThingIsAContender() throws IOException {
        ran("aeron", "quick", 1, 20, 1000);
        ran("aeron", "steady", 1, 26, 1200);

        assertThat(results().isContender(ROW, "aeron", "steady")).isTrue();
    }

    @Test
    void aModeThatWasNotRepeatedIsNobodysBest() throws IOException {
        for (int repetition = 1; repetition <= 3; repetition++) {
            ran("aeron", "quick", repetition, 20 * repetition, 1000);
        }
        ran("aeron", "lucky", 1, 30, 900);

        assertThat(results()
                        .best(ROW, "aeron", "window-1", Metric.P50)
                        .orElseThrow()
                        .mode())
                .isEqualTo("quick");
    }

    /** Where one repetition ended its climb below a rate, the others do not speak for that rate. */
    @Test
    void aRateThatARepetitionNeverReachedIsNotKept() throws IOException {
        for (String peer : List.of("balsa", "aeron")) {
            for (int repetition = 1; repetition <= 3; repetition++) {
                ran(Matrix.KNEE, peer, "usual", repetition, pace("rate-10", 20, 10), pace("rate-20", 20, 20));
            }
        }
        assertThat(results().cells(Matrix.KNEE, "balsa", "rate-20").getFirst().isValid())
                .isTrue();

        ran(Matrix.KNEE, "balsa", "usual", 3, pace("rate-10", 20, 9.5, false));
        Cell cell = results().cells(Matrix.KNEE, "balsa", "rate-20").getFirst();
        assertThat(cell.runs()).hasSize(2);
        assertThat(cell.isValid()).isFalse();
    }

    @Test
    void anEarlierBuildIsComparedInTheSameMode() throws IOException {
        for (int repetition = 1; repetition <= 3; repetition++) {
            ran("balsa", "low-latency", repetition, 40, 1000);
        }
        ran(Matrix.KNEE, "balsa", "low-latency", 1, pace("rate-10", 20, 10), pace("rate-20", 20, 20));
        Results earlier = results();
        for (int repetition = 1; repetition <= 3; repetition++) {
            ran("balsa", "low-latency", repetition, 10 * repetition, 900);
            ran("balsa", "balanced", repetition, 1, 9000);
        }
        ran(Matrix.KNEE, "balsa", "low-latency", 1, pace("rate-10", 20, 5, false));

        assertThat(EarlierTable.markdown(results(), earlier).lines().skip(2))
                .satisfiesExactly(
                        line -> assertThat(line).contains("window 1, p50").endsWith("| 2.00 | 1.33–4.00 |"),
                        line -> assertThat(line).contains("window 256").endsWith("| 0.90 | 0.90–0.90 |"),
                        line -> assertThat(line).contains("beyond its knee").endsWith("| – | – |"),
                        line -> assertThat(line).contains("rate 20", "not reached"));
    }

    private void failedOver(String peer, int repetition, double p50Ms) throws IOException {
        FindingsReport.Found found = new FindingsReport.Found(
                Map.of(
                        "first commit, ms, p50",
                        p50Ms,
                        "first commit, ms, least",
                        p50Ms - 10,
                        "first commit, ms, most",
                        p50Ms + 100,
                        "election timeout, ms",
                        500.0),
                Map.of("first commit, ms", List.of(p50Ms)));
        ReportFiles.write(
                directory.resolve(Matrix.FAILOVER).resolve(peer + "-usual-" + repetition + ".json"),
                new FindingsReport(subject(peer, "usual"), Map.of("kill", found)));
    }

    private Results results() throws IOException {
        return Results.read(directory);
    }

    @Test
    void theSummaryHasALineForEachCellAndEachPeerInItsBestMode() throws IOException {
        ran(Matrix.SMALL_COMMANDS, "balsa", "low-latency", 1, pace("window-4096", 20, 3_000_000));
        ran(Matrix.SMALL_COMMANDS, "aeron", "slow", 1, pace("window-4096", 90, 800_000));
        ran(Matrix.SMALL_COMMANDS, "aeron", "fast", 1, pace("window-4096", 80, 900_000));
        ran(Matrix.SMALL_COMMANDS, "floor", "mapped", 1, pace("window-4096", 10, 4_000_000));
        ran(Matrix.MANY_CLIENTS, "balsa", "low-latency", 1, pace("clients-200", 2000, 90_000));

        assertThat(SummaryTable.markdown(results()).lines())
                .contains(
                        "| remote client, page-cache, 32 bytes, window 4096 | 3,000,000 | 900,000 | 4,000,000 | 20;"
                                + " 80; 10 | 1.50; 1.50; 1.50 | low-latency; fast; mapped |",
                        "| remote clients, page-cache, 256 bytes, clients 200 | 90,000 | – | – | 2,000; –; – | 1.50;"
                                + " –; – | low-latency; –; – |");
    }

    @Test
    void aCellIsTheMedianOfItsRepetitionsAndAPeerIsShownInItsBestMode() throws IOException {
        ran("balsa", "low-latency", 1, 20, 300_000);
        ran("balsa", "low-latency", 2, 30, 100_000);
        ran("balsa", "low-latency", 3, 25, 200_000);
        ran("aeron", "shared-yield", 1, 100, 50_000);
        ran("aeron", "shared-backoff", 1, 150, 80_000);
        Results results = results();
        assertThat(results.peers(ROW)).containsExactly("balsa", "aeron");
        assertThat(results.best(ROW, "balsa", "window-1", Metric.P50)
                        .orElseThrow()
                        .spread(Metric.P50))
                .isEqualTo(new Spread(25, 20, 30));
        assertThat(results.best(ROW, "aeron", "window-1", Metric.P50)
                        .orElseThrow()
                        .mode())
                .isEqualTo("shared-yield");
        assertThat(results.best(ROW, "aeron", "window-256", Metric.THROUGHPUT)
                        .orElseThrow()
                        .mode())
                .isEqualTo("shared-backoff");
        assertThat(new CellTables(results).text()).contains("100 (100–100), **5.0×**", "80,000", "**3.8×**");
    }

    @Test
    void aRatioIsOneOfMediansAndItsRangeThatOfRepetitionsInTheSameTurn() {
        Ratio ratio = Ratio.of(Map.of(1, 100.0, 2, 400.0, 3, 200.0), Map.of(1, 50.0, 2, 100.0, 3, 40.0));
        assertThat(ratio).isEqualTo(new Ratio(4, 2, 5));
        assertThat(Ratio.of(Map.of(1, 100.0, 3, 200.0), Map.of(2, 10.0, 4, 50.0))
                        .least())
                .isEqualTo(2);
    }

    @Test
    void thePageShowsEverything() throws IOException {
        ran("balsa", "low-latency", 1, 20, 300_000);
        ran("aeron", "shared-yield", 1, 100, 50_000);
        failedOver("aeron", 1, 9000);
        failedOver("balsa", 1, 540);
        Report.write(results(), SummaryTable.markdown(results()), directory);
        String page = Files.readString(directory.resolve("report.md"));
        assertThat(page)
                .contains("aeron shared-yield", "as \\<told>", "kernel", "window 256")
                .contains("failover, the leader killed", "9,000", "bytes allocated per command")
                .contains("| balsa | aeron |", "window 1, p50", "| load | balsa, commands/s |")
                .doesNotContain("http://", "https://", "NaN", "Infinity");
    }

    @Test
    void runsThatFailedAreListed() throws IOException {
        ran("balsa", "low-latency", 1, 20, 300_000);
        Files.writeString(directory.resolve(ROW).resolve("jraft-blocking-apply-2.failed"), "once\nagain\n");
        Report.write(results(), SummaryTable.markdown(results()), directory);
        assertThat(Files.readString(directory.resolve("report.md")))
                .contains("Runs that failed", "| remote-page-cache jraft-blocking-apply-2 | 2 |");
    }

    @Test
    void aRateAtWhichCommandsWereLostHasNoRatioEitherWay() throws IOException {
        ran(Matrix.KNEE, "balsa", "low-latency", 1, pace("rate-20000", 0, 0, false), pace("rate-40000", 50, 40_000));
        ran(Matrix.KNEE, "aeron", "shared-yield", 1, pace("rate-20000", 90, 20_000), pace("rate-40000", 0, 0, false));
        String cells = new CellTables(results()).text();
        assertThat(cells).contains("| rate 20000, p99.9 µs | lost commands | ").contains(" | lost commands |\n");
        assertThat(cells).doesNotContain("×", "Infinity", "NaN");
    }

    @Test
    void ofAModeThatLostCommandsNothingMoreIsRunWhereAnotherKeptThem() throws IOException {
        ran(Matrix.KNEE, "aeron", "shared-yield", 1, pace("rate-20000", 90, 20_000));
        ran(Matrix.KNEE, "aeron", "shared-backoff", 1, pace("rate-20000", 0, 0, false));
        assertThat(results().isContender(Matrix.KNEE, "aeron", "shared-yield")).isTrue();
        assertThat(results().isContender(Matrix.KNEE, "aeron", "shared-backoff"))
                .isFalse();
    }

    @Test
    void whatBeganWhileItsJvmCompiledIsMarked() throws IOException {
        LoadReport.PaceReport warm = pace("window-1", 20, 1000);
        LoadReport.PaceReport cold = new LoadReport.PaceReport(
                "window-1", 0, 1000, true, false, 0.1, 0.5, 20, 40, 80, 160, null, null, null, List.of(), null);
        ran(ROW, "balsa", "low-latency", 1, warm);
        ran(ROW, "jraft", "blocking-apply", 1, cold);
        assertThat(new CellTables(results()).text()).containsOnlyOnce("20.0 (20.0–20.0) still compiling");
    }

    @Test
    void theNodesBusiestThreadIsShownWhereAllKnowIt() throws IOException {
        ran("balsa", "low-latency", 1, 20, 1000);
        ran("aeron", "shared-yield", 1, 100, 300);
        assertThat(new CellTables(results()).text())
                .contains(
                        "window 256, the same on the nodes' busiest thread | 1.5 (1.5–1.5) | 1.5 (1.5–1.5), **1.0×**");

        LoadReport.PaceReport elsewhere = new LoadReport.PaceReport(
                "window-1", 0, 1000, true, true, 0.1, 0.5, 20, 40, 80, 160, null, null, null, List.of(), null);
        ran(ROW, "jraft", "blocking-apply", 1, elsewhere);
        assertThat(new CellTables(results()).text()).doesNotContain("window 1, the same on the nodes'");
    }

    @Test
    void oursIsHeldInOneModeAgainstTheBestOfTheOthers() throws IOException {
        ran("balsa", "quick", 1, 20, 1000);
        ran(ROW, "balsa", "frugal", 1, frugal("window-1", 30, 900));
        ran("aeron", "shared-yield", 1, 100, 300);
        assertThat(new CellTables(results()).text())
                .contains("window 1, processor µs/command | 3.0 (3.0–3.0) | 3.0 (3.0–3.0), **1.0×**");
    }

    private static LoadReport.PaceReport frugal(String word, double p50Us, double throughput) {
        return new LoadReport.PaceReport(
                word,
                0,
                throughput,
                true,
                true,
                0.1,
                0.5,
                p50Us,
                2 * p50Us,
                4 * p50Us,
                8 * p50Us,
                1.5,
                null,
                null,
                List.of(),
                null);
    }

    @Test
    void withoutResultsThereIsStillAPage() throws IOException {
        Report.write(results(), SummaryTable.markdown(results()), directory);
        assertThat(Files.readString(directory.resolve("report.md"))).contains("Machine");
    }
}
