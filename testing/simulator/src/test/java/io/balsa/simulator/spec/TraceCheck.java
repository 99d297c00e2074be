package io.balsa.simulator.spec;

import static io.balsa.simulator.spec.Trace.Verdict.EXPLAINED;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.ProtocolTrace;
import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What nodes do is a behaviour of the specification, and what they must not do is none. */
class TraceCheck {
    private static final long FIRST_SEED = Long.getLong("spec.first-seed", 1);
    private static final int SEEDS = Integer.getInteger("spec.seeds", 100);
    private static final int LINES = Integer.getInteger("spec.lines", 200);
    private static final Path FILE = Path.of(System.getProperty("spec.trace", Broken.GOOD.toString()));
    private static final int SEEDS_AT_ONCE = 10;
    private static final int DRAWN = Integer.getInteger("spec.drawn", 10);
    private static final int LINES_OF_DRAWN = 1_000;
    private static final int LINES_WITH_SNAPSHOTS = 1_400;
    private static final String SNAPSHOTS =
            "seed=3 safety-ms=20000 clients=4 think-ms=200 read-percent=0 lengths-percent=100 command-bytes=4096"
                    + " segment-bytes=8192 snapshot-log-bytes=4096 heartbeat-percent=45 tick-us=40000; 2.000s crash"
                    + " node=3; 6.000s start node=3; 7.000s crash node=2; 7.500s start node=2";
    private static final String BATCHES =
            "seed=1 safety-ms=5000 clients=1 read-percent=90 think-ms=4000 heartbeat-percent=45;"
                    + " 1.300s burst from=0 commands=2 bytes=4 timeoutMs=0;"
                    + " 1.500s burst from=0 commands=5 bytes=4 timeoutMs=0; 1.500s cut-leader way=both;"
                    + " 2.800s burst from=0 commands=20 bytes=4 timeoutMs=0; 3.000s crash-leader ms=10;"
                    + " 4.500s reconnect";

    @TempDir
    private Path scratch;

    @Test
    void theLoopFollowsTheSpecification() throws IOException, InterruptedException {
        long end = FIRST_SEED + SEEDS;
        for (long seed = FIRST_SEED; seed < end; seed += SEEDS_AT_ONCE) {
            List<String> lines = new ArrayList<>();
            for (long next = seed; next < Math.min(seed + SEEDS_AT_ONCE, end); next++) {
                lines.addAll(Troubled.trace(next, 3, LINES));
            }
            assertThat(new Trace(lines).check(scratch))
                    .as("seeds from %d on", seed)
                    .isEqualTo(EXPLAINED);
        }
    }

    /** Other sizes of clusters, other faults: what {@code balsa simulate} draws, up to the repair of a journal. */
    @Test
    void whatTheSimulatorDrawsFollowsTheSpecification() throws IOException, InterruptedException {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + DRAWN; seed++) {
            List<String> lines = new ArrayList<>();
            Plan plan = Generators.drawWholeLogs(seed);
            Run.told(plan, false, told -> {}, simulation -> ProtocolTrace.begin(simulation, lines::add));
            List<String> first = lines.stream()
                    .takeWhile(line -> !line.contains("\"damaged\":true"))
                    .limit(LINES_OF_DRAWN)
                    .toList();
            assertThat(new Trace(first).check(scratch)).as("seed %d", seed).isEqualTo(EXPLAINED);
        }
    }

    /** One node falls behind the purge and gets a snapshot, another begins from its own. */
    @Test
    void logsThatGoOnBehindSnapshotsFollowTheSpecification() throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        Run.told(Plan.parse(SNAPSHOTS), false, told -> {}, simulation -> ProtocolTrace.begin(simulation, lines::add));
        List<String> first = lines.subList(0, LINES_WITH_SNAPSHOTS);
        assertThat(first).anyMatch(line -> line.contains("\"step\":\"start\"") && line.contains("\"snapshots\""));
        assertThat(new Trace(first).check(scratch)).isEqualTo(EXPLAINED);
    }

    /** The log of a node that was cut off ends inside a batch of the next leader's log. */
    @Test
    void batchesFollowTheSpecification() throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        Run.told(Plan.parse(BATCHES), false, told -> {}, simulation -> ProtocolTrace.begin(simulation, lines::add));
        assertThat(new Trace(lines).check(scratch)).isEqualTo(EXPLAINED);
    }

    /**
     * An election, two entries, a crash and a return; or, with {@code -Dspec.trace=FILE}, what
     * {@code balsa simulate --replay SEED --trace FILE} wrote, or its first lines.
     */
    @Test
    void theTraceOfAFileFollowsTheSpecification() throws IOException, InterruptedException {
        List<String> lines = Files.readAllLines(FILE);
        assertThat(new Trace(lines).check(scratch)).as("%s", FILE).isEqualTo(EXPLAINED);
    }

    @ParameterizedTest
    @EnumSource
    void aRunThatBreaksARuleIsRejectedWhereItDoes(Broken rule) throws IOException, InterruptedException {
        Broken.Run broken = rule.run();
        assertThat(new Trace(broken.lines()).check(scratch).line()).isEqualTo(broken.line());
    }
}
