package io.balsa.benchmarks.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.command.ReportFiles;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("thorough")
class LedgerRunTest {
    /** On a busy machine, new JVMs need longer than the default timeout to open the accounts. */
    private static final String SETTINGS =
            " --set balsa.limits.submit-timeout=1m,balsa.raft.priority-transfer-delay=1s";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"balsa, dense", "aeron, dense", "balsa, uuid", "aeron, uuid"})
    void theBalancesSurviveASnapshotAndARestart(String peer, String keys) throws Exception {
        Path file = directory.resolve("ledger.json");
        StringWriter out = new StringWriter();
        String arguments = "--accounts 60500 --rate 500 --warmup 1 --seconds 1 --durability page-cache"
                + " --aeron-mode shared-backoff --peers " + peer + " --keys " + keys + " --report " + file + SETTINGS;

        int exit = new CommandLine(new LedgerCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(arguments.split(" "));

        assertThat(exit).as("%s", out).isZero();
        assertThat(out.toString())
                .contains("leader, cpu us/command", "follower, cpu us/command")
                .contains("medians", "commands/s", "through a snapshot, max ms", "restart, s", "heap, MiB");
        assertThat(ReportFiles.read(file, LedgerCommand.Report.class).runs().get(peer + " page-cache"))
                .singleElement()
                .satisfies(run -> {
                    assertThat(run.values())
                            .containsEntry("replicas verified", 3.0)
                            .containsEntry("snapshots", 3.0)
                            .containsEntry("automatic snapshots", 0.0);
                    assertThat(run.values().get("client, cpu us/command")).isPositive();
                    assertThat(run.values().getOrDefault("restart: journal, classes", 0.0) > 0)
                            .isEqualTo(peer.equals("balsa"));
                    assertThat(run.timeline().get("max us"))
                            .isNotEmpty()
                            .hasSameSizeAs(run.timeline().get("s"));
                });
        assertThat(ProcessHandle.current().descendants()).isEmpty();
    }

    @Test
    void thePeakIsMeasuredAloneInBothCallForms() throws Exception {
        assertThat(run("--scenario peak --peers balsa"))
                .containsKeys("commands/s", "client, cpu us/command")
                .containsKeys("with futures, commands/s", "with futures, client, cpu us/command")
                .containsEntry("replicas verified", 3.0)
                .doesNotContainKeys("snapshot took, s", "restart, s");
    }

    @Test
    void severalSnapshotsAreReportedOneByOneAndAsMedians() throws Exception {
        Path logs = directory.resolve("logs");
        Map<String, Double> values = run("--scenario snapshots --snapshots 3 --peers balsa --logs " + logs);

        Map.of(
                        "p99 ms",
                        "through a snapshot, p99 ms",
                        "max ms",
                        "through a snapshot, max ms",
                        "took s",
                        "snapshot took, s")
                .forEach((ofOne, median) -> assertThat(Stream.of(1, 2, 3)
                                .map(number -> values.get("snapshot " + number + ", " + ofOne))
                                .sorted())
                        .element(1)
                        .isEqualTo(values.get(median)));
        assertThat(values)
                .containsEntry("snapshots", 5.0)
                .containsEntry("automatic snapshots", 0.0)
                .containsEntry("replicas verified", 3.0)
                .doesNotContainKey("restart, s");
        assertThat(logs.resolve("typed-page-cache-1/node-2.log")).exists();
    }

    @Test
    void theSustainedRateIncludesAutomaticSnapshots() throws Exception {
        Map<String, Double> values = run("--peers balsa --sustain 5", ",balsa.snapshots.min-log-bytes=64KiB");

        assertThat(values.get("sustained, snapshots/node")).isPositive();
        assertThat(values.get("sustained, commands/s")).isPositive();
        assertThat(values).containsEntry("replicas verified", 3.0);
    }

    @Test
    void everyMemberIsRestartedInTurnAndThePreferredOneLeadsAgain() throws Exception {
        Map<String, Double> values = run("--scenario rolling-restart --priority");

        assertThat(values)
                .containsKeys("member 1 ready after, s", "member 3 ready after, s", "waits, max ms", "failed commands")
                .containsEntry("replicas verified", 3.0);
        assertThat(values.get("elections")).isGreaterThanOrEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dense", "uuid"})
    void theReplicasAgreeAfterSnapshotsAKilledLeaderAndAReplacedMember(String keys) throws Exception {
        assertThat(run("--scenario faults --keys " + keys))
                .containsKeys("killed leader back after, s", "member replaced after, s", "failed commands")
                .containsEntry("replicas verified", 3.0);
    }

    private Map<String, Double> run(String scenario) throws Exception {
        return run(scenario, "");
    }

    private Map<String, Double> run(String scenario, String moreSettings) throws Exception {
        Path file = directory.resolve("ledger.json");
        StringWriter out = new StringWriter();
        String arguments = "--accounts 5000 --rate 200 --warmup 1 --seconds 1 --durability page-cache --report " + file
                + " " + scenario + SETTINGS + moreSettings;

        int exit = new CommandLine(new LedgerCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(arguments.split(" "));

        assertThat(exit).as("%s", out).isZero();
        assertThat(ProcessHandle.current().descendants()).isEmpty();
        return ReportFiles.read(file, LedgerCommand.Report.class).runs().values().stream()
                .flatMap(List::stream)
                .findFirst()
                .orElseThrow()
                .values();
    }
}
