package io.balsa.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.NeedsPeers;
import io.balsa.benchmarks.command.Peers;
import io.balsa.benchmarks.command.ReportFiles;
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
import picocli.CommandLine;

/** The rig runs each peer for a moment, and every answer is held against its command: the numbers are nobody's business here. */
class PeersRunTest {
    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int load(String... arguments) {
        return new CommandLine(new LoadCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
    }

    @Tag("thorough")
    @Test
    void balsaAnswersEveryCommand() throws Exception {
        requireAnswers("balsa", "low-latency", "remote", "page-cache");
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"remote", "embedded"})
    void theTypedLayerAnswersEveryCommand(String place) throws Exception {
        requireAnswers("typed", "balanced", place, "page-cache");
    }

    /** The run fails if a read is stale, or is applied as a command. */
    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"100, --single --place embedded", "50, --single --mode balanced"})
    void readsAreAnsweredBesideCommands(int percent, String layout) {
        int exit = load(("--warmup 0 --seconds 1 --window 4096 --reads " + percent + " " + layout).split(" "));

        assertThat(err.toString()).isEmpty();
        assertThat(exit).isZero();
        assertThat(out.toString()).contains(percent + " % linearizable reads").containsPattern("window-4096 +[1-9]");
    }

    /** The run fails unless every node applied every command in the same order. The window is more than a tail holds. */
    @Tag("thorough")
    @Test
    void theFloorAnswersEveryCommand() {
        int exit = load("--peer floor --warmup 0 --seconds 1 --payload 1000 --window 4096".split(" "));

        assertThat(err.toString()).isEmpty();
        assertThat(exit).isZero();
        assertThat(out.toString()).contains("window-4096");
    }

    @Tag("thorough")
    @Test
    void loadsAreRepeatedBesideIdleClients() throws Exception {
        Path report = directory.resolve("run.json");
        int exit =
                load(("--single --mode balanced --warmup 0 --seconds 1 --rate 50 --idle-clients 3 --report " + report)
                        .split(" "));

        assertThat(err.toString()).isEmpty();
        assertThat(exit).isZero();
        assertThat(out.toString()).contains("3 idle clients", "written/c", "syncs/c");
        assertThat(ReportFiles.read(report, LoadReport.class).besideIdle())
                .extracting(LoadReport.PaceReport::pace)
                .containsExactly("rate-50");
    }

    @Tag("thorough")
    @Test
    void manyClientsOfBalsaAreAnswered() {
        manyClientsAreAnswered("balsa");
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"aeron", "floor"})
    void manyClientsAreAnswered(String peer) {
        int exit = load(("--warmup 0 --seconds 1 --clients 12 --peer " + peer).split(" "));

        assertThat(err.toString()).isEmpty();
        assertThat(exit).isZero();
        assertThat(out.toString()).contains("12 remote clients", "clients-12");
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({
        "balsa, balanced, embedded, fsync",
        "floor, channel, remote, fsync",
        "floor, mapped, remote, fsync",
        "aeron, shared-yield-invoker, embedded, fsync",
        "aeron, shared-backoff, remote, fsync",
        "aeron, shared-yield, embedded, page-cache",
        "aeron, shared-yield-invoker, remote, page-cache",
        "jraft, blocking-apply, remote, fsync",
        "jraft, blocking-apply, embedded, page-cache",
        "ratis, grpc-wait, remote, page-cache",
        "ratis, netty, embedded, fsync"
    })
    @NeedsPeers
    void everyModeAnswersEveryCommand(String peer, String mode, String place, String durability) throws Exception {
        requireAnswers(peer, mode, place, durability);
    }

    private void requireAnswers(String peer, String mode, String place, String durability) throws Exception {
        Path report = directory.resolve("run.json");
        String[] load = ("--warmup 0 --seconds 1 --window 8 --rate 50 --peer " + peer + " --mode " + mode + " --place "
                        + place + " --durability " + durability + " --report " + report)
                .split(" ");
        int exit = load(load);
        assertThat(err.toString()).isEmpty();
        assertThat(exit).isZero();
        LoadReport read = ReportFiles.read(report, LoadReport.class);
        assertThat(read.subject().peer()).isEqualTo(peer);
        assertThat(read.subject().version()).matches("\\d.*|this tree");
        assertThat(read.paces()).extracting(LoadReport.PaceReport::pace).containsExactly("window-8", "rate-50");
        assertThat(read.paces()).allSatisfy(pace -> assertThat(pace.curve()).isNotEmpty());
        assertThat(read.paces())
                .allSatisfy(pace -> assertThat(pace.allocatedBytes() != null).isEqualTo(mode.equals("low-latency")));
        assertThat(out.toString())
                .contains("processors", peer + " " + read.subject().version(), "told: ");
        assertThat(Files.exists(directory.resolve("run-window-8.hdr"))).isTrue();
    }

    @Tag("thorough")
    @Test
    void nodesInProcessesOfTheirOwnAnswerEveryCommandAndCountTheirProcessorTime() throws Exception {
        requireProcessorTime("aeron", "shared-backoff");
    }

    @Tag("thorough")
    @Test
    void soDoThoseOfBalsa() throws Exception {
        requireProcessorTime("balsa", "balanced");
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"jraft, blocking-apply", "ratis, grpc-wait"})
    @NeedsPeers
    void soDoThoseOfOtherLibraries(String peer, String mode) throws Exception {
        requireProcessorTime(peer, mode);
    }

    private void requireProcessorTime(String peer, String mode) throws Exception {
        Path report = directory.resolve("run.json");
        int exit = load(("--processes --warmup 0 --seconds 1 --window 8 --rate 50 --peer " + peer + " --mode " + mode
                        + " --report " + report)
                .split(" "));
        assertThat(err.toString()).isEmpty();
        assertThat(exit).isZero();
        LoadReport read = ReportFiles.read(report, LoadReport.class);
        assertThat(read.subject().settings()).contains("a process of");
        assertThat(read.paces())
                .hasSize(2)
                .allSatisfy(pace -> assertThat(pace.cpuUs()).isPositive());
        assertThat(read.paces().getFirst().byProcess())
                .isNotNull()
                .satisfies(time -> assertThat(time.clientUs()).isPositive());
        assertThat(out.toString()).contains("leader", "follower", "client");
        assertThat(ProcessHandle.current().descendants()).isEmpty();
    }

    /** What is beyond the knee is nobody's to keep: it is reported as that, and the climb ends. */
    @Tag("thorough")
    @Test
    void aClimbEndsWhereARateIsNotKept() throws Exception {
        Path report = directory.resolve("run.json");
        int exit = load(("--warmup 0 --seconds 1 --rate 50,50000000,60000000 --report " + report).split(" "));
        assertThat(err.toString()).isEmpty();
        assertThat(exit).isZero();
        List<LoadReport.PaceReport> paces =
                ReportFiles.read(report, LoadReport.class).paces();
        // A busy machine may not keep the first rate either.
        assertThat(paces).hasSizeBetween(1, 2);
        assertThat(paces.getLast().valid()).isFalse();
        assertThat(paces.subList(0, paces.size() - 1))
                .allMatch(pace -> pace.throughput() >= Measured.OVERLOADED_BELOW * pace.ratePerSec());
    }

    @Test
    void anOpenLoopSendsWhatIsDueInItsTime() {
        assertThat(Pace.open(3).commandsIn(1_000_000_000L)).isEqualTo(3);
        assertThat(Pace.open(320_000).commandsIn(500_000_000L)).isEqualTo(160_000);
        assertThat(Pace.open(50).dueNs(49)).isLessThan(1_000_000_000L);
    }

    @Test
    void whatMakesNoSenseIsSaid() {
        for (List<String> wrong : List.of(
                List.of("--peer", "etcd"),
                List.of("--mode", "fast"),
                List.of("--durability", "none"),
                List.of("--payload", "7"),
                List.of("--peer", "microraft", "--place", "remote"),
                List.of("--peer", "microraft", "--place", "embedded", "--durability", "fsync"),
                List.of("--processes", "--peer", "microraft"),
                List.of("--processes", "--place", "embedded"),
                List.of("--clients", "0"),
                List.of("--idle-clients", "-1"),
                List.of("--idle-clients", "2", "--peer", "aeron"),
                List.of("--clients", "200", "--window", "1"),
                List.of("--clients", "200", "--peer", "ratis"),
                List.of("--peer", "floor", "--payload", "1000000"),
                List.of("--peer", "floor", "--set", "a=1"),
                List.of("--reads", "101"),
                List.of("--reads", "-1"),
                List.of("--reads", "50", "--peer", "aeron"),
                List.of("--reads", "50", "--peer", "typed"),
                List.of("--reads", "50", "--clients", "2"),
                List.of("--window", "0"),
                List.of("--rate", "0"))) {
            err.getBuffer().setLength(0);
            assertThat(load(wrong.toArray(String[]::new))).as(wrong.toString()).isEqualTo(2);
            assertThat(err.toString()).isNotBlank();
        }
    }

    @Test
    void everyPeerHasAModeAndAPlace() {
        assertThat(Peers.all()).allSatisfy(peer -> assertThat(peer.modes()).isNotEmpty());
    }
}
