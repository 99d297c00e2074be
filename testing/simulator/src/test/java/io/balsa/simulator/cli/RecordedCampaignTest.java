package io.balsa.simulator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.cli.RecordedCampaign.Outcome;
import io.balsa.simulator.cli.RecordedCampaign.Seed;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.trace.Judgements;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordedCampaignTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(bytes, true, UTF_8);
    private final Queue<Seed> played = new ConcurrentLinkedQueue<>();
    private final Path file;

    RecordedCampaignTest(@TempDir Path folder) {
        file = folder.resolve("record");
    }

    @Test
    void aResumedRunRepeatsOnlyWhatDidNotPassAndCountsEachSeedOnce() throws InterruptedException {
        Function<Seed, Outcome> troubled = seed -> switch (seed.toString()) {
            case "--hosts --replay 1" ->
                new Outcome(new Result.Failure("Kind", "text", new AssertionError()), false, new Judgements());
            case "--replay 2" -> throw new IllegalStateException();
            case "--replay 3" -> new Outcome(null, true, new Judgements());
            default -> pass(seed);
        };
        assertThat(run(7, 3, troubled)).isFalse();
        assertThat(played).hasSize(10).doesNotHaveDuplicates();
        assertThat(bytes.toString(UTF_8)).contains("FAILED --hosts --replay 1 (Kind): text", "2 failed, 1 undecided");

        assertThat(run(8, 2, RecordedCampaignTest::pass)).isTrue();
        assertThat(played)
                .containsExactlyInAnyOrder(
                        new Seed(1, true), new Seed(2, false), new Seed(3, false), new Seed(8, false));
        assertThat(bytes.toString(UTF_8))
                .containsPattern("(?m)^VoteOnce +39 +10$")
                .contains("6 had passed before");
    }

    @Test
    void anIncompleteLineCountsForNothing() throws InterruptedException, IOException {
        run(1, 0, RecordedCampaignTest::pass);
        String whole = Files.readString(file);
        Files.writeString(file, whole.substring(0, whole.length() - 3));
        run(1, 0, RecordedCampaignTest::pass);
        assertThat(played).hasSize(1);
        assertThat(file).hasContent(whole);
    }

    @Test
    void recordedSeedsMakeARunLong() throws InterruptedException {
        assertThat(run(CheckerTable.LONG_SEEDS - 1, 1, RecordedCampaignTest::pass))
                .isTrue();
        assertThat(run(CheckerTable.LONG_SEEDS, 1, RecordedCampaignTest::pass)).isFalse();
        assertThat(bytes.toString(UTF_8)).contains("these checkers judged nothing");
    }

    @Test
    void wrongUsageIsRefusedAndChangesNoFile() throws InterruptedException, IOException {
        Files.writeString(file, "something else");
        assertThat(simulate(2, "--record", file.toString())).contains("is not a record of seeds");
        assertThat(simulate(2, "--record", file + "/below")).contains("cannot write to");
        assertThat(simulate(2, "--record", file.toString(), "--hosts")).contains("--record takes only");
        assertThat(simulate(2, "--host-seeds", "1")).contains("needs --record");
        assertThat(file).hasContent("something else");
    }

    @Tag("thorough")
    @Test
    void theTableEqualsThatOfARunWithoutARecord() throws InterruptedException {
        String plain = simulate(0, "--from", "5", "--seeds", "1");
        String table = plain.substring(plain.indexOf("checker  "), plain.indexOf("hosts: 1 seeds"));
        String[] recorded = {"--from", "5", "--seeds", "1", "--host-seeds", "1", "--record", file.toString()};
        assertThat(simulate(0, recorded)).contains(table, "0 had passed before");
        assertThat(simulate(0, recorded)).contains(table, "2 had passed before");
    }

    private static Outcome pass(Seed seed) {
        Judgements judgements = new Judgements();
        judgements.of("VoteOnce").add(seed.number(), 1);
        return new Outcome(null, false, judgements);
    }

    private boolean run(long nodeSeeds, long hostSeeds, Function<Seed, Outcome> player) throws InterruptedException {
        bytes.reset();
        played.clear();
        Function<Seed, Outcome> watched = seed -> {
            played.add(seed);
            return player.apply(seed);
        };
        return new RecordedCampaign(new SeedRecord(file), watched, out).run(1, nodeSeeds, hostSeeds);
    }

    private String simulate(int exitCode, String... arguments) throws InterruptedException {
        bytes.reset();
        assertThat(Simulate.run(out, out, arguments)).as("%s", bytes).isEqualTo(exitCode);
        return bytes.toString(UTF_8);
    }
}
