package io.balsa.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.command.Subject;
import io.balsa.benchmarks.ledger.LedgerCommand;
import io.balsa.benchmarks.load.LoadReport;
import io.balsa.benchmarks.peer.Network;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class FiguresTest {
    private static final Subject SUBJECT = new Subject("balsa", "1", "balanced", "", "fsync", 256);
    private static final String PAGE = FigureTable.ALL.stream()
            .filter(table -> !table.page().equals(FigureTable.UNPUBLISHED))
            .map(table -> "<!-- figures: " + table.name() + " -->outdated<!-- end -->")
            .collect(Collectors.joining("\nprose\n", "<!-- figures: machine --><!-- end -->\n", "\n"));

    @TempDir
    private Path directory;

    @TempDir
    private Path checkout;

    private final StringWriter out = new StringWriter();

    private int figures(String arguments) {
        return new CommandLine(new CompareCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(("--figures --out " + directory + " " + arguments).split(" "));
    }

    private void ledger(int repetition, double maxMs, double failed) throws IOException {
        ledger(
                "balsa-balanced-" + repetition,
                maxMs,
                Map.of("failed commands", failed, "commands/s", 1000.0 * repetition));
    }

    private void ledger(String name, double maxMs, Map<String, Double> others) throws IOException {
        Map<String, Double> values = new HashMap<>(others);
        values.putAll(Map.of("through a snapshot, max ms", maxMs, "snapshot at, s", 5.0));
        var run = new LedgerCommand.Run(
                SUBJECT, values, Map.of("s", List.of(4.0, 6.0), "max us", List.of(1000.0, 1000 * maxMs)));
        ReportFiles.write(
                directory.resolve("ledger/" + name + ".json"),
                new LedgerCommand.Report(Map.of(), 2, 1, Map.of("balsa fsync", List.of(run))));
    }

    private void load(int repetition, double throughput, double us) throws IOException {
        var pace = new LoadReport.PaceReport(
                "rate-20000",
                20_000,
                throughput,
                true,
                repetition > 1,
                1,
                null,
                us,
                us,
                us,
                us,
                null,
                null,
                null,
                List.of(),
                null);
        ReportFiles.write(
                directory.resolve("default/balsa-balanced-" + repetition + ".json"),
                new LoadReport(SUBJECT, "remote", List.of(pace), null, List.of(), null));
    }

    private Path prepare(String readme) throws IOException {
        new Figures(directory).begin(5, 10, false, Network.ETHERNET);
        ledger(1, 42, 0);
        Files.writeString(checkout.resolve("README.md"), readme);
        Files.createDirectory(checkout.resolve("docs"));
        Files.copy(Path.of("..", RestartTable.PAGE), checkout.resolve(RestartTable.PAGE));
        return Files.writeString(checkout.resolve(FigureTable.PERFORMANCE), PAGE);
    }

    @Test
    void systemsAlternateAndTheLedgerIsFirst() {
        CompareOptions options = CommandLine.populateCommand(new CompareOptions(), "--figures");
        List<Job> jobs = new Comparison(options, new PrintWriter(out)).jobs();

        assertThat(jobs).hasSize(49).extracting(job -> job.row().id()).endsWith("hosts", "tls");
        assertThat(jobs.subList(0, 47)).extracting(Job::repetition).isSorted();
        assertThat(jobs)
                .filteredOn(job -> job.arguments(directory, 1, 1).contains("--sustain"))
                .containsExactly(jobs.getFirst());
        assertThat(jobs)
                .filteredOn(job -> job.row().id().equals("ledger"))
                .extracting(job -> job.peer().name())
                .hasSize(15)
                .startsWith("balsa", "aeron", "aeron", "aeron", "aeron", "balsa", "balsa");
        assertThat(new Comparison(options, new PrintWriter(out)).arguments(jobs.getFirst()))
                .containsSequence("--network", "ethernet");
        assertThat(jobs.getFirst().arguments(directory, options.warmupS(), options.seconds()))
                .containsSequence("--accounts", "10000000")
                .containsSequence("--sustain", "60");
    }

    @Test
    void tablesShowMediansRangesAndEveryFailure() throws IOException {
        ledger(1, 12_345, 1234);
        ledger(2, 2.5, 0);
        ledger(3, 42, 0);
        Files.writeString(directory.resolve("ledger/aeron-shared-yield-1.failed"), "repetition 1\n");

        assertThat(new Figures(directory).report())
                .contains("| 42 (2.5–12,300) | – |", "| 1,234 | –; aborted runs: 1 |", "| runs | 3 | 0 |");
        assertThat(directory.resolve("snapshot.svg"))
                .content()
                .as("the axis of the median run")
                .contains("xmlns", ">100<", "2 accounts under 1 transfers/s")
                .doesNotContain(">1,000<");
    }

    @Test
    void aRunThatLostCommandsCountsAsTheSlowest() throws IOException {
        load(1, 20_000, 1000);
        load(2, 20_000, 2000);
        load(3, 0, 0);

        assertThat(new Figures(directory).report())
                .contains("| p99 at 20,000/s, ms | 2 (1–overloaded) |", "| at least 1 |", "| 3, 1 still compiling |");
    }

    @Test
    void eachFigureIsThatOfTheBestMode() throws IOException {
        load(2, 20_000, 1000);
        Files.move(directory.resolve("default/balsa-balanced-2.json"), directory.resolve("default/balsa-other-2.json"));
        load(2, 20_000, 2000);

        assertThat(new Figures(directory).report())
                .contains("| p99 at 20,000/s, ms | 1 |", "| runs | 1 in each mode |");
    }

    @Test
    void publishingLeavesNoFigureOfAnotherRun() throws IOException {
        Path page = prepare(PAGE);

        assertThat(figures("--publish " + checkout)).as("%s", out).isZero();
        String published = Files.readString(page);
        assertThat(published)
                .contains("took 10 s", "| 42 |", "prose", "at most 30 s, or 24 s", "did not measure")
                .as("only the README's table is not this page's")
                .containsOnlyOnce("outdated");
        assertThat(checkout.resolve("README.md")).content().contains("| 42 |");
        assertThat(checkout.resolve("docs/snapshot.svg")).exists();

        assertThat(figures("--publish " + checkout)).isZero();
        assertThat(page).hasContent(published);
    }

    @Test
    void aRunThatWasStillCompilingIsNotPublishedButRepeated() throws IOException {
        Path page = prepare(PAGE);
        load(1, 20_000, 1000);
        load(2, 20_000, 1000);

        assertThat(figures("--publish " + checkout)).isEqualTo(2);
        assertThat(out.toString()).contains("still compiling", "--warmup");
        assertThat(page).hasContent(PAGE);
        assertThat(checkout.resolve("README.md")).hasContent(PAGE);

        CompareOptions options = CommandLine.populateCommand(
                new CompareOptions(), "--figures", "--rows=default", "--peers=balsa", "--out=" + directory);
        Comparison comparison = new Comparison(options, new PrintWriter(out));
        assertThat(comparison.due(comparison.jobs()))
                .extracting(Job::repetition)
                .containsExactly(1, 3, 4, 5);
    }

    private void rivalsLedger(String mode, int repetition, double maxMs) throws IOException {
        ledger(9, maxMs, 0);
        Files.move(
                directory.resolve("ledger/balsa-balanced-9.json"),
                directory.resolve("ledger/aeron-" + mode + "-" + repetition + ".json"));
    }

    @Test
    void ratiosAreOfTheSameRepetitionInTheRivalsBestMode() throws IOException {
        double[] ours = {10, 100, 1000};
        double[] theirs = {40, 2000, 500};
        for (int pair = 0; pair < ours.length; pair++) {
            ledger(pair + 1, ours[pair], 0);
            rivalsLedger("shared", pair + 1, theirs[pair]);
            rivalsLedger("dedicated", pair + 1, 9000);
        }

        assertThat(new Figures(directory).report()).contains("| 100 (10–1,000) | 500 (40–2,000) | 0.25 (0.05–2) |");
    }

    @Test
    void theRealPagesKeepNoMeasuredRangeOutsideTheirMarkers() throws IOException {
        Path page = prepare(Files.readString(Path.of("..", FigureTable.README)));
        Files.writeString(page, Files.readString(Path.of("..", FigureTable.PERFORMANCE)));

        assertThat(figures("--publish " + checkout)).as("%s", out).isZero();
        assertThat(Files.readString(page) + Files.readString(checkout.resolve(FigureTable.README)))
                .doesNotContainPattern("\\d–\\d");
    }

    @Test
    void theReadmeHasSixRowsAndNamesEveryLoss() throws IOException {
        prepare(PAGE);
        rivalsLedger("shared", 1, 50);
        Path uuid = Files.createDirectory(directory.resolve("ledger-uuid"));
        Files.copy(directory.resolve("ledger/balsa-balanced-1.json"), uuid.resolve("aeron-shared-1.json"));
        ledger(2, 60, 3);
        Files.move(directory.resolve("ledger/balsa-balanced-2.json"), uuid.resolve("balsa-balanced-1.json"));

        assertThat(figures("--publish " + checkout)).isZero();
        assertThat(checkout.resolve("README.md"))
                .content()
                .contains("- ten million accounts: commands/s between snapshots.")
                .contains("- a million accounts with `UUID`s: longest latency through a snapshot; failed commands.");
        assertThat(Files.readAllLines(checkout.resolve("README.md")))
                .filteredOn(line -> line.startsWith("| "))
                .hasSize(1 + 6);
    }

    @Test
    void aLossAgainstZeroIsNamedToo() throws IOException {
        prepare(PAGE);
        ledger("balsa-balanced-1", 42, Map.of("elections", 1.0, "automatic snapshots", 1.0));
        ledger("aeron-shared-1", 42, Map.of("elections", 0.0, "automatic snapshots", 0.0));

        assertThat(figures("--publish " + checkout)).as("%s", out).isZero();
        assertThat(checkout.resolve("README.md")).content().contains("- ten million accounts: elections.");
    }

    @Test
    void theStepsOfARestartArePublished() throws IOException {
        prepare(PAGE);
        ledger("balsa-balanced-1", 42, Map.of("restart: journal, ms", 9000.0, "restart: journal, classes", 77.0));
        ledger("balsa-balanced-2", 42, Map.of("restart: journal, ms", 1234.0));
        ledger("balsa-balanced-3", 42, Map.of("restart: journal, ms", 5.0));

        assertThat(figures("--publish " + checkout)).as("%s", out).isZero();
        assertThat(Files.readAllLines(checkout.resolve(RestartTable.PAGE)))
                .filteredOn(line -> line.matches(".*\\d \\|.*"))
                .singleElement()
                .asString()
                .startsWith("| journal |")
                .endsWith("| 1,230 | | 80 |");
    }

    @Test
    void aRunThatWouldExceedTheTimeLimitIsNeitherStartedNorCountedAsAborted() {
        assertThat(figures("--rows ledger --time-limit 1")).isEqualTo(1);
        assertThat(directory.resolve("ledger")).doesNotExist();
        assertThat(figures("--publish " + checkout)).isEqualTo(2);
        assertThat(out.toString()).contains("would exceed --time-limit", "needs a run of the row ledger");
    }

    @Test
    void aMissingMarkerChangesNoPage() throws IOException {
        Path page = prepare(PAGE.replace("headline -->outdated<!-- end -->", "headline -->"));

        assertThat(figures("--publish " + checkout)).isEqualTo(2);
        assertThat(out.toString()).contains("README.md lacks");
        assertThat(page).hasContent(PAGE);
    }

    @Test
    void onlyTheDescribedSetupIsPublished() throws IOException {
        assertThat(figures("--set a=1")).isEqualTo(2);
        assertThat(figures("--publish " + checkout)).isEqualTo(2);
        new Figures(directory).begin(1, 1, true, Network.ETHERNET);
        assertThat(figures("--publish " + checkout)).isEqualTo(2);
        Files.delete(directory.resolve("setup.json"));
        new Figures(directory).begin(1, 1, false, Network.LOOPBACK);
        assertThat(figures("--publish " + checkout)).isEqualTo(2);
        assertThat(out.toString())
                .contains(
                        "cannot be combined",
                        "has no results",
                        "cannot be published",
                        "only the results of --network ethernet");
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"ledger", "failover", "rolling-restart", "hosts"})
    void aRunFillsEveryLineOfItsTable(String row) {
        assertThat(figures("--rough --reps 1 --warmup 1 --seconds 1 --peers balsa --rows " + row))
                .as("%s", out)
                .isZero();
        assertThat(out.toString())
                .containsPattern("\\| runs \\| 1(, 1 still compiling)? \\|")
                .doesNotContainPattern("(?m)^\\|[^|]+\\| – ");
        if (row.equals("ledger")) {
            assertThat(out.toString().lines())
                    .as("the steps of start()")
                    .filteredOn(line -> line.matches("(\\|[^|]+){2}(\\| [\\d,]+ ){3}\\|"))
                    .hasSize(5);
            assertThat(out.toString()).containsPattern("\\| catch-up \\|[^|]+\\| \\d");
        }
    }
}
