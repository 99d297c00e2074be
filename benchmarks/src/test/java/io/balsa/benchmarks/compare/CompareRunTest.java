package io.balsa.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.benchmarks.NeedsPeers;
import io.balsa.benchmarks.command.Peers;
import io.balsa.benchmarks.peer.Peer;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A comparison runs for a moment, is interrupted and goes on: what the numbers are is nobody's business here. */
class CompareRunTest {
    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();

    private String compare(String arguments) {
        int exit = run("--seconds 1 " + arguments);
        assertThat(exit).as(out.toString()).isZero();
        return out.toString();
    }

    private int run(String arguments) {
        out.getBuffer().setLength(0);
        return new CommandLine(new CompareCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(("--quick --rough --reps 1 --warmup 1 --out " + directory + " " + arguments).split(" "));
    }

    @Tag("thorough")
    @Test
    @NeedsPeers
    void loadAndOtherRowsRunOnceAndAreReportedTogether() throws Exception {
        assertThat(compare("--peers balsa --rows idle"))
                .contains(
                        "1 run of about ",
                        "(1 cell, each measured 1 time)",
                        "[1/1] idle",
                        "minutes left",
                        "floors before",
                        "floors after");
        assertThat(compare("--peers microraft --rows embedded-page-cache"))
                .contains("[1/1] embedded-page-cache  microraft in-process", "floors resumed", "floors after")
                .doesNotContain("floors before");
        assertThat(compare("--peers balsa --rows idle"))
                .contains("1 of them done")
                .doesNotContain("[1/1]", "floors");

        Path load = directory.resolve("embedded-page-cache");
        assertThat(load.resolve("microraft-in-process-1.json")).exists();
        assertThat(load.resolve("microraft-in-process-1-window-256.hdr")).exists();
        assertThat(Files.readString(directory.resolve("report.md")))
                .contains(
                        "nodes at rest",
                        "all nodes, % of one processor",
                        "microraft in-process",
                        "before",
                        "resumed",
                        "after");
        assertThat(directory.resolve("report.md")).content().contains("| load | microraft, commands/s |");

        assertThat(run("--seconds 2 --peers balsa --rows idle")).isEqualTo(2);
        assertThat(out.toString()).contains("was measured otherwise", "measurements of 1 s", "give another --out");
    }

    @Test
    void anEarlierBuildTakesTurnsWithThisOne() throws Exception {
        Path jar = directory.resolve("earlier.jar");
        new JarOutputStream(Files.newOutputStream(jar), new Manifest()).close();
        CompareOptions options = CommandLine.populateCommand(
                new CompareOptions(), "--quick", "--reps=2", "--rows=clients-200", "--earlier=" + jar);
        options.check();

        List<Job> jobs = new Comparison(options, new PrintWriter(out)).jobs();
        assertThat(jobs)
                .extracting(job ->
                        jar.equals(job.build().jar()) ? "earlier" : job.peer().name())
                .containsExactly("balsa", "earlier", "aeron", "floor", "aeron", "floor", "earlier", "balsa");
        assertThat(jobs).extracting(job -> job.report(directory)).doesNotHaveDuplicates();
    }

    @Test
    void anEarlierEngineRunsUnderTheBenchmarksOfThisBuild() throws Exception {
        Path jar = directory.resolve("this.jar");
        try (JarOutputStream entries = new JarOutputStream(Files.newOutputStream(jar))) {
            entries.putNextEntry(new JarEntry("io/balsa/RaftNode.class"));
            entries.putNextEntry(new JarEntry("io/balsa/benchmarks/Main.class"));
        }
        Path copy = directory.resolve("copy");
        Path scratch = directory.resolve("scratch");

        Build.copyBenchmarks(jar, copy);

        assertThat(copy.resolve("io/balsa/benchmarks/Main.class")).exists();
        assertThat(copy.resolve("io/balsa/RaftNode.class")).doesNotExist();
        assertThat(Build.baseline(jar, "").classPath(scratch)).isEqualTo(scratch + File.pathSeparator + jar);
        assertThat(scratch.resolve("io/balsa/benchmarks/load/Sender.class")).exists();
    }

    @Test
    void everyRunGetsTheNetworkAndResultsOfTwoNetworksNeverMix() throws Exception {
        CompareOptions options = CommandLine.populateCommand(new CompareOptions(), "--network", "ethernet");
        Comparison comparison = new Comparison(options, new PrintWriter(new StringWriter()));

        assertThat(comparison.jobs())
                .isNotEmpty()
                .allSatisfy(job -> assertThat(comparison.arguments(job)).containsSequence("--network", "ethernet"));
        assertThat(Basis.of(options)).isNotEqualTo(Basis.of(new CompareOptions()));
    }

    @Test
    void twoSettingsTakeTurnsAtTheWindowsThatAreAskedFor() {
        List<Job> jobs = jobs(
                "--quick --reps 1 --peers balsa --rows remote-fsync --windows 1,4096 --set a=1 --baseline-set a=2");

        assertThat(jobs)
                .extracting(job -> String.join(" ", job.arguments(directory, 1, 1)))
                .satisfiesExactly(
                        arguments -> assertThat(arguments).contains("--window 1,4096", "--set a=1"),
                        arguments -> assertThat(arguments).contains("--window 1,4096", "--set a=2"));
        assertThat(jobs).extracting(job -> job.report(directory)).doesNotHaveDuplicates();
    }

    @Test
    void aQuickComparisonHasSmallCommandsManyClientsAndBothFastModesOfAeronCluster() {
        List<Job> jobs = jobs("--quick --reps 1");

        assertThat(jobs)
                .extracting(job -> String.join(" ", job.row().arguments()))
                .anyMatch(arguments -> arguments.endsWith("--payload 32 --window 256,4096"))
                .anyMatch(arguments -> arguments.endsWith("--payload 256 --clients 200"));
        assertThat(jobs)
                .filteredOn(job -> job.row() instanceof LoadRow)
                .extracting(Job::mode)
                .containsOnly("low-latency", "shared-yield", "shared-yield-invoker", "mapped");
    }

    @Test
    void aQuickComparisonRunsTheDefaultConfigurationAtFixedRatesBesideAeronClusterAndTheFloor() {
        assertThat(jobs("--quick --reps 1"))
                .filteredOn(job -> job.row() == PercentileRow.DEFAULT)
                .allSatisfy(
                        job -> assertThat(job.arguments(directory, 1, 1)).contains("--processes", "fsync", "--rate"))
                .extracting(job -> job.peer().name() + " " + job.mode())
                .containsExactly("balsa balanced", "aeron shared-yield", "floor mapped");
    }

    @Test
    void onlyRowsWithAProcessForEachNodeRunOnOtherMachines() {
        String nodes = "--node a=x --node b=x --node c=x";
        assertThat(jobs("--quick " + nodes))
                .extracting(job -> job.row().id())
                .containsOnly("default", "default-typed", "default-tls", "default-page-cache");
        assertThatThrownBy(() -> jobs("--rows knee " + nodes)).hasMessageContaining("--node works for the rows");
        assertThatThrownBy(() -> jobs("--node a=x")).hasMessageContaining("give --node 3 times");
        assertThatThrownBy(() -> jobs("--node a --node b --node c")).hasMessageContaining("address and a command");
    }

    private List<Job> jobs(String arguments) {
        CompareOptions options = CommandLine.populateCommand(new CompareOptions(), arguments.split(" "));
        options.check();
        return new Comparison(options, new PrintWriter(out)).jobs();
    }

    @Test
    void anEarlierBuildThatIsNoJarIsRefused() throws Exception {
        Path text = Files.writeString(directory.resolve("pom.xml"), "<project/>");
        for (Path wrong : List.of(text, directory, directory.resolve("missing.jar"))) {
            assertThat(run("--earlier " + wrong)).isEqualTo(2);
            assertThat(out.toString()).contains("--earlier: " + wrong, "balsa-benchmarks.jar");
        }
    }

    @Test
    void resultsWithAndWithoutAFilledPageCacheDoNotMix() throws Exception {
        Basis.of(new CompareOptions()).claim(directory);
        Basis unfilled = Basis.of(CommandLine.populateCommand(new CompareOptions(), "--no-fill"));
        assertThatThrownBy(() -> unfilled.claim(directory)).hasMessageContaining("page cache not filled");
    }

    @Test
    void theEstimateCountsEveryRun() {
        List<Row> rows = Matrix.rows(false);
        List<Job> jobs = new ArrayList<>();
        for (int repetition = 1; repetition <= 5; repetition++) {
            for (Row row : rows) {
                if (repetition <= row.repetitions(5)) {
                    jobs.add(new Job(row, Peers.of("balsa"), "in-process", repetition));
                }
            }
        }
        assertThat(jobs).hasSizeLessThan(5 * rows.size());
        assertThat(new Estimate(jobs, job -> 60, true).plan(jobs, jobs))
                .contains(jobs.size() + " runs of about 60 s (" + rows.size() + " cells, each measured up to 5 times)");
    }

    @Test
    void everyRowOfTheWholeMatrixIsExpectedToEnd() {
        for (boolean isQuick : List.of(false, true)) {
            assertThat(Matrix.rows(isQuick)).allSatisfy(row -> {
                assertThat(Peers.all())
                        .allSatisfy(
                                peer -> assertThat(row.expectedS(peer, 1, 1)).isPositive());
                assertThat(row.repetitions(5)).isBetween(1, 5);
            });
        }
        assertThat(Estimate.words(90)).isEqualTo("2 minutes");
        assertThat(Estimate.words(5.5 * 3600)).isEqualTo("5.5 hours");
    }

    @Test
    void whatIsWarmedUpAndElectedIsExpectedToTakeItsTime() {
        Peer balsa = Peers.of("balsa");
        Row knee = row(Matrix.KNEE);
        assertThat(knee.expectedS(balsa, 11, 1) - knee.expectedS(balsa, 10, 1)).isGreaterThanOrEqualTo(8);
        Row failover = row(Matrix.FAILOVER);
        assertThat(failover.expectedS(Peers.of("aeron"), 1, 1))
                .isGreaterThan(failover.expectedS(balsa, 1, 1) + 20 * 10);
    }

    private static Row row(String id) {
        return Matrix.rows(false).stream()
                .filter(row -> row.id().equals(id))
                .findFirst()
                .orElseThrow();
    }
}
