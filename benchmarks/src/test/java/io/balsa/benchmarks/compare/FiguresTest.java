package io.balsa.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.command.FindingsReport;
import io.balsa.benchmarks.command.Machine;
import io.balsa.benchmarks.command.Peers;
import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.command.Subject;
import io.balsa.benchmarks.ledger.LedgerCommand;
import io.balsa.benchmarks.load.LoadReport;
import io.balsa.benchmarks.load.SweepReport;
import io.balsa.benchmarks.machine.Directories;
import io.balsa.benchmarks.peer.Cost;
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
    private static final String MARKERS = """
        <!-- figures: machine --><!-- end -->
        <!-- figures: overload --><!-- end -->
        <!-- figures: ratio --><!-- end -->
        <!-- figures: headline -->outdated<!-- end -->
        """;
    private static final String PAGE = FigureTable.ALL.stream()
            .filter(table -> !table.page().equals(FigureTable.UNPUBLISHED))
            .map(table -> "<!-- figures: " + table.name() + " -->outdated<!-- end -->")
            .collect(Collectors.joining("\nprose\n", MARKERS, "\n<!-- figures: restart --><!-- end -->\n"));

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

    private void peak(String row, int repetition, double throughput) throws IOException {
        peak(row + "/balsa-balanced-" + repetition, throughput);
    }

    private void peak(String run, double throughput) throws IOException {
        var pace = new LoadReport.PaceReport(
                "window-4096", 0, throughput, true, true, 1, null, 1, 1, 1, 1, null, null, null, List.of(), null);
        ReportFiles.write(
                directory.resolve(run + ".json"),
                new LoadReport(SUBJECT, "remote", List.of(pace), null, List.of(), null));
    }

    private void changes(String row, String peer, double firstMs, double secondMs, double thirdMs) throws IOException {
        var found = new FindingsReport.Found(
                Map.of(
                        "failed calls in all",
                        0.0,
                        "first change, median client, ms",
                        firstMs,
                        "first change, last client, ms",
                        firstMs,
                        "first change, elections",
                        1.0),
                Map.of(
                        "first commit, ms", List.of(firstMs, secondMs, thirdMs),
                        "later changes, median client, ms", List.of(secondMs, thirdMs)));
        ReportFiles.write(
                directory.resolve(row + "/" + peer + "-usual-1.json"),
                new FindingsReport(SUBJECT, Map.of("kill", found)));
    }

    private void sweep(String run, SweepReport.Rate... rates) throws IOException {
        var workload = new SweepReport.Workload("remote", 1, false, 0, new Cost(200, true), 5000, 20, 10);
        ReportFiles.write(
                directory.resolve(run + "-usual-1.json"),
                new SweepReport(SUBJECT, workload, new SweepReport.Capacity(4000, 64, 0, true), List.of(rates)));
    }

    /** With late calls, the bystander fails too, and the cluster does not recover. */
    private static SweepReport.Rate rate(double share, double answeredPerSec, double ms, long late) {
        var calls = new SweepReport.Calls(
                200,
                200 - late,
                answeredPerSec,
                ms,
                2 * ms,
                Map.of(),
                Map.of("LATE", late),
                null,
                0,
                List.of(),
                List.of());
        return new SweepReport.Rate(
                share,
                Math.round(4000 * share),
                true,
                answeredPerSec / 4000,
                calls,
                calls,
                0L,
                late > 0 ? null : 0.0,
                false);
    }

    private List<Job> jobs(String... arguments) {
        return new Comparison(CommandLine.populateCommand(new CompareOptions(), arguments), new PrintWriter(out))
                .jobs();
    }

    private Path prepare(String readme) throws IOException {
        new Figures(directory).begin(5, 10, false, Network.ETHERNET);
        ledger(1, 42, 0);
        changes("crowd-close", "balsa", 70, 50, 60);
        Files.writeString(checkout.resolve("README.md"), readme);
        Files.createDirectory(checkout.resolve("docs"));
        return Files.writeString(checkout.resolve(FigureTable.PERFORMANCE), PAGE);
    }

    @Test
    void systemsAlternateAndTheLedgerIsFirst() {
        CompareOptions options = CommandLine.populateCommand(new CompareOptions(), "--figures");
        List<Job> jobs = new Comparison(options, new PrintWriter(out)).jobs();

        assertThat(jobs).hasSize(96).extracting(Job::repetition).isSorted();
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
    void moreRepetitionsOnlyAddRuns() {
        assertThat(jobs("--figures").stream().map(Job::title))
                .startsWith(
                        jobs("--figures", "--reps=3").stream().map(Job::title).toArray(String[]::new));
    }

    @Test
    void tlsRunsNextToThePlainTextWithTheSameLoad() {
        List<Job> jobs = jobs("--figures", "--rows=plain,tls");

        assertThat(jobs.stream()
                        .map(job -> job.peer().name().equals("aeron")
                                ? "-"
                                : job.row().id()))
                .startsWith("tls", "default", "-", "-", "-", "-", "default", "tls", "tls", "default");
        assertThat(jobs.getFirst().row().arguments())
                .filteredOn(word -> !word.equals("--tls"))
                .isEqualTo(jobs.get(1).row().arguments());
    }

    @Test
    void aSectionIsMeasuredByItsName() {
        assertThat(jobs("--figures", "--rows=main").stream()
                        .map(job -> job.row().id())
                        .distinct())
                .containsExactly(
                        "ledger",
                        "default",
                        "embedded",
                        "ledger-uuid",
                        "messages",
                        "events",
                        "rolling-restart",
                        "hosts");

        CompareOptions options = CommandLine.populateCommand(new CompareOptions(), "--figures", "--rows=deployment");
        List<Job> jobs = new Comparison(options, new PrintWriter(out)).jobs();

        String rows = jobs.stream().map(job -> job.row().id()).collect(Collectors.joining(" "));
        assertThat(rows)
                .doesNotContain("ledger", "overload")
                .contains("tls default", "page-cache", "reads", "crowd-kill");
        assertThat(jobs)
                .filteredOn(job -> job.row().id().equals("failover-timeout"))
                .extracting(job -> job.row().settings(job.peer()))
                .satisfiesExactly(
                        ours -> assertThat(ours)
                                .contains(
                                        "election-timeout = 500ms, heartbeat-interval = 50ms",
                                        "detect-closed-ports = false"),
                        theirs -> assertThat(theirs).contains("heartbeat.timeout=500ms", "heartbeat.interval=50ms"));
    }

    @Test
    void tlsIsDividedByThePlainRunOfItsRepetition() throws IOException {
        peak("default", 1, 100);
        peak("tls", 1, 90);
        peak("default", 2, 200);
        peak("tls", 2, 100);

        assertThat(new Figures(directory).report())
                .contains("| TLS | plain text | TLS / plain text |", "| 95 (90–100) | 150 (100–200) | 0.7 (0.5–0.9) |");
    }

    @Test
    void theRangeOfAFailoverIsThatOfAllItsChanges() throws IOException {
        changes("failover", "balsa", 300, 100, 200);
        changes("failover", "aeron", 1000, 2000, 3000);
        changes("crowd-kill", "balsa", 90, 10, 20);

        assertThat(new Figures(directory).report())
                .contains("with the defaults, ms | 200 (100–300) | 2,000 (1,000–3,000) | 0.1 |")
                .contains("| kill: wait of the median client, ms | 20 (10–90) |")
                .contains("| changes of leader in all | 3 | 3 |");
    }

    @Test
    void publishingKeepsNothingOfAnEarlierMeasurement() throws IOException {
        Path page = prepare(PAGE);
        changes("failover", "balsa", 2, 2, 2);
        changes("failover", "aeron", 1, 1, 1);
        sweep("overload/balsa", rate(2, 4000, 40, 0));
        assertThat(figures("--publish " + checkout)).as("%s", out).isZero();
        assertThat(checkout.resolve("README.md"))
                .content()
                .contains("| seven kills of the leader: ", "| 2 | 1 | **2** |");
        assertThat(checkout.resolve("docs/overload.svg")).isNotEmptyFile();
        Directories.delete(directory.resolve("overload"));
        Directories.delete(directory.resolve("failover"));

        assertThat(figures("--publish " + checkout)).as("%s", out).isZero();

        assertThat(page).content().contains("| 42 |").doesNotContain("seven kills", "4,000", "overload.svg");
        assertThat(checkout.resolve("README.md")).content().doesNotContain("seven kills");
        assertThat(checkout.resolve("docs/overload.svg")).doesNotExist();
    }

    @Test
    void resultsOfAnotherProcessorAreNotAddedTo() throws IOException {
        assertThat(figures("--rows ledger --time-limit 1")).isEqualTo(1);
        Path basis = directory.resolve("measured-with.txt");
        Files.writeString(basis, Files.readString(basis).replace(Machine.processors(), "1 processors (6502)"));

        assertThat(figures("--rows ledger --time-limit 1")).isEqualTo(2);
        assertThat(out.toString()).contains("was measured otherwise", "6502");
    }

    @Test
    void theSweepsArePublishedWithTheirPlotAndLosses() throws IOException {
        Path page = prepare(PAGE);
        sweep("overload/balsa", rate(0.5, 2000, 3, 0), rate(2, 4000, 40, 0));
        sweep("overload/aeron", rate(0.5, 2000, 1, 0), rate(2, 40, 2500, 150));

        assertThat(figures("--publish " + checkout)).as("%s", out).isZero();

        assertThat(page)
                .content()
                .contains("(overload.svg)", "for 20 s, with a timeout of 5 s")
                .contains("""
                    | Balsa, commands | 4,000 | 50 % | 50 % | 3 and 6 | 0 | 3 and 6 | 0 | 0 s |
                    | | | 200 % | 100 % | 40 and 80 | 0 | 40 and 80 | 0 | 0 s |
                    | Aeron Cluster, commands | 4,000 | 50 % | 50 % | 1 and 2 | 0 | 1 and 2 | 0 | 0 s |
                    | | | 200 % | 1 % | 2,500 and 5,000 | 150 | 2,500 and 5,000; 150 of 200 fail | 0 | more than 10 s |
                    """);
        assertThat(checkout.resolve("docs/overload.svg"))
                .content()
                .contains(">Aeron Cluster<", ">5,000<", ">its light client<");
        assertThat(checkout.resolve("README.md"))
                .content()
                .contains("| costly commands at 50 % of the capacity, one run: p50, ms | 3 | 1 | **3** |\n\n");
    }

    @Test
    void aSweepThatFailedWithoutAResultIsNotPublished() throws IOException {
        prepare(PAGE);
        sweep("overload/balsa", rate(2, 4000, 40, 0));
        Files.writeString(directory.resolve("overload/aeron-usual-1.failed"), "repetition 1\n");

        assertThat(figures("--publish " + checkout)).isNotZero();

        assertThat(out.toString()).contains("a sweep of the row overload failed");
    }

    @Test
    void anInterruptedSweepIsRepeated() throws IOException {
        Path report = directory.resolve("overload-reads/balsa-usual-1.json");
        FigureRow.Part part = FigureRow.Part.OVERLOAD_READS;

        sweep("overload-reads/balsa", rate(2, 4000, 40, 0));
        assertThat(FigureRuns.needsRepeating(part, report)).isTrue();
        sweep("overload-reads/balsa", rate(2, 4000, 40, 0), rate(10, 4000, 40, 0));
        assertThat(FigureRuns.needsRepeating(part, report)).isFalse();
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
                .contains("took 10 s", "| 42 |", "prose", "at most 30 s.", "did not measure")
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
        Path page = prepare(Files.readString(Path.of("..", Headline.PAGE)));
        changes("crowd-close", "balsa", 1, 1, 1);
        Files.writeString(page, Files.readString(Path.of("..", FigureTable.PERFORMANCE)));

        assertThat(figures("--publish " + checkout)).as("%s", out).isZero();
        assertThat(Files.readString(page) + Files.readString(checkout.resolve(Headline.PAGE)))
                .doesNotContainPattern("\\d–\\d|Balsa 0\\.[78]");
    }

    @Test
    void theReadmeHasSixRowsAndOneForEachFurtherLoss() throws IOException {
        prepare(PAGE);
        rivalsLedger("shared", 1, 50);
        Path uuid = Files.createDirectory(directory.resolve("ledger-uuid"));
        Files.copy(directory.resolve("ledger/balsa-balanced-1.json"), uuid.resolve("aeron-shared-1.json"));
        ledger(2, 60, 3);
        Files.move(directory.resolve("ledger/balsa-balanced-2.json"), uuid.resolve("balsa-balanced-1.json"));

        assertThat(figures("--publish " + checkout)).isZero();
        assertThat(checkout.resolve("README.md"))
                .content()
                .contains(
                        "| ten million accounts: commands/s between snapshots | 1,000 | 9,000 | **0.111** |",
                        "| ten million accounts: longest latency through a snapshot, ms | 42 | 50 | 0.84 |",
                        "`UUID`s: failed commands in all runs, at least | 3 | 0 | **–** |");
        assertThat(Files.readAllLines(checkout.resolve("README.md")))
                .filteredOn(line -> line.startsWith("| "))
                .hasSize(1 + 6 + 1);
    }

    @Test
    void theHeadlineIsTheLowestRatioOfRatesInTheTable() throws IOException {
        prepare(PAGE);
        ledger("aeron-shared-1", 900, Map.of("commands/s", 400.0));
        for (int repetition = 1; repetition <= 3; repetition++) {
            peak("default", repetition, 1000.0 * repetition);
            peak("tls", repetition, 700.0 * repetition);
            peak("default/aeron-shared-" + repetition, 300.0 * repetition);
        }

        assertThat(figures("--publish " + checkout)).as("%s", out).isZero();
        assertThat(checkout.resolve("README.md"))
                .content()
                .contains("[at least 2.33 times as many", "On one machine with " + Machine.processors())
                .contains(
                        "| Balsa " + Peers.of("balsa").version() + " |",
                        "| 2,000 | 600 | 3.33 |",
                        "Aeron Cluster without | 1,400 | 600 | 2.33 |",
                        "| 1,000 | 400 | 2.5 |",
                        "| 42 | 900 | 0.0467 |")
                .doesNotContain("**", "first ten seconds");
    }

    @Test
    void aLowerRateOfNewProcessesIsInTheHeadline() throws IOException {
        prepare(PAGE);
        ledger("aeron-shared-1", 900, Map.of("commands/s", 500.0));
        peak("cold/balsa-balanced-1", 80);
        peak("cold/aeron-shared-1", 100);

        assertThat(figures("--publish " + checkout)).as("%s", out).isZero();
        assertThat(checkout.resolve("README.md"))
                .content()
                .contains(
                        "[at least 2 times as many",
                        "warm, and 0.8 times as many in the first ten seconds.",
                        "| 80 | 100 | **0.8** |");
    }

    @Test
    void theLargestLossOfATableIsItsRow() throws IOException {
        prepare(PAGE);
        ledger("balsa-balanced-1", 42, Map.of("restart, s", 4.0, "no snapshot, p99 ms", 120.0));
        ledger("aeron-shared-1", 42, Map.of("restart, s", 3.0, "no snapshot, p99 ms", 20.0));

        assertThat(figures("--publish " + checkout)).as("%s", out).isZero();
        assertThat(checkout.resolve("README.md"))
                .content()
                .contains("| ten million accounts: p99 at 20,000/s, ms | 120 | 20 | **6** |")
                .doesNotContain("restart of a follower");
    }

    @Test
    void aLossAgainstZeroIsNamedToo() throws IOException {
        prepare(PAGE);
        ledger("balsa-balanced-1", 42, Map.of("elections", 1.0, "automatic snapshots", 1.0));
        ledger("aeron-shared-1", 42, Map.of("elections", 0.0, "automatic snapshots", 0.0));

        assertThat(figures("--publish " + checkout)).as("%s", out).isZero();
        assertThat(checkout.resolve("README.md"))
                .content()
                .contains("| ten million accounts: elections | 1 | 0 | **–** |\n\n");
    }

    @Test
    void theStepsOfARestartArePublished() throws IOException {
        prepare(PAGE);
        ledger("balsa-balanced-1", 42, Map.of("restart: journal, ms", 9000.0, "restart: journal, classes", 77.0));
        ledger("balsa-balanced-2", 42, Map.of("restart: journal, ms", 1234.0));
        ledger("balsa-balanced-3", 42, Map.of("restart: journal, ms", 5.0));

        assertThat(figures("--publish " + checkout)).as("%s", out).isZero();
        assertThat(Files.readAllLines(checkout.resolve(FigureTable.PERFORMANCE)).stream()
                        .dropWhile(line -> !line.contains("figures: restart")))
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
    @ValueSource(
            strings = {
                "ledger",
                "failover,failover-timeout",
                "crowd-transfer,crowd-close,crowd-kill",
                "embedded",
                "events",
                "rolling-restart",
                "hosts"
            })
    void aRunFillsEveryLineOfItsTable(String row) {
        assertThat(figures("--rough --reps 1 --warmup 1 --seconds 1 --peers balsa --rows " + row))
                .as("%s", out)
                .isZero();
        assertThat(out.toString())
                .containsPattern("\\| (runs|changes of leader in all) \\| " + row.split(",", -1).length
                        + "(, 1 still compiling)? \\|")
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
