package io.balsa.benchmarks.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.balsa.benchmarks.NeedsPeers;
import io.balsa.benchmarks.command.Spread;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Leaders are taken away for real, once each; how long that takes is nobody's business here. */
class FailoverRunTest {
    private static final long MS = 1_000_000;

    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int failover(String arguments) {
        return new CommandLine(new FailoverCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments.split(" "));
    }

    @Tag("thorough")
    @Test
    void anotherLeaderAnswersAndNothingAnsweredIsLost() throws Exception {
        requireAnotherLeader("kill");
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"partition", "stalled-disk"})
    void soItIsWhateverBefallsTheLeader(String kind) throws Exception {
        requireAnotherLeader(kind);
    }

    private void requireAnotherLeader(String kind) throws Exception {
        Path report = directory.resolve("failover.json");
        int exit = failover("--times 1 --warmup 1 --rate 200 --kind " + kind + " --report " + report);
        assumeFalse(err.toString().contains("needs Linux and root"), kind + " needs Linux and root");
        assertThat(err.toString()).isEmpty();
        assertThat(exit).isZero();
        assertThat(out.toString()).contains("followers wait 500 ms", "first commit, ms, most");
        assertThat(Files.readString(report))
                .contains("\"first commit, ms, p50\"", "\"" + kind + "\"", "\"election timeout, ms\"");
        assertThat(ProcessHandle.current().descendants()).isEmpty();
    }

    @Tag("thorough")
    @Test
    void transfersUnderTlsClientsListTheFirstChangeApart() {
        int exit = failover("--times 2 --warmup 1 --rate 200 --kind transfer --clients 3 --tls");
        assertThat(err.toString()).isEmpty();
        assertThat(exit).isZero();
        assertThat(out.toString())
                .contains("3 clients, TLS", "first change, median client, ms", "later changes, last client, ms, p50")
                .containsPattern("first change, elections +[1-9]")
                .containsPattern("later changes, elections, least +[1-9]");
        assertThat(ProcessHandle.current().descendants()).isEmpty();
    }

    @Test
    void aClientWaitsFromItsFirstUnansweredCommand() {
        ClientWaits waits = new ClientWaits(3, 1000, 0);
        waits.onReply(0, 5 * MS);
        waits.onReply(1, 21 * MS);
        assertThat(waits.areAnsweredSince(0)).isFalse();

        // Commands 2 and 5 of the third client failed.
        waits.onReply(8, 102 * MS);
        assertThat(waits.longestMs()).isEqualTo(new Spread(20, 5, 100));
        assertThat(waits.areAnsweredSince(0)).isTrue();
        assertThat(waits.areAnsweredSince(MS)).isFalse();

        waits.reset();
        waits.onReply(11, 103 * MS);
        assertThat(waits.longestMs()).isEqualTo(new Spread(0, 0, 92));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --peer aeron --kind transfer | aeron cannot transfer its leadership
        --peer aeron --clients 2     | leave out --clients
        --peer aeron --tls           | leave out --tls
        --clients 0                  | --clients is 1 to 1000, not 0
        --clients 50 --rate 10       | --rate must give each client a command
        """)
    void whatCannotBeMeasuredIsRefused(String arguments, String message) {
        assertThat(failover(arguments)).isEqualTo(2);
        assertThat(err.toString()).contains(message);
    }

    @Test
    void aTrialEndsWithTheFirstAnswerAfterTheElection() {
        List<Long> answersNs = List.of(90 * MS, 101 * MS, 103 * MS, 603 * MS, 703 * MS, 704 * MS);
        FailoverRun.Trial trial = FailoverRun.trial(100 * MS, 650 * MS, answersNs);
        assertThat(trial.electedMs()).isCloseTo(550, within(1e-9));
        assertThat(trial.firstCommitMs()).isCloseTo(603, within(1e-9));
        assertThat(trial.silenceMs()).isCloseTo(500, within(1e-9));
    }

    @Test
    @NeedsPeers
    void whatMakesNoSenseIsSaid() {
        for (String wrong : List.of("--kind sleep", "--peer ratis", "--mode fast", "--times 0", "--durability none")) {
            assertThat(failover(wrong)).as(wrong).isEqualTo(2);
        }
        assertThat(err.toString()).contains("stalled-disk", "ratis runs only under bench load");
    }
}
