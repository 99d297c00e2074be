package io.balsa.simulator.mutant;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.plan.Parameter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code balsa mutants} reports and rewrites, on copies of mutants. */
@Tag("mutants")
class MutantTableTest {
    /** It changes nothing in a cluster of odd size. */
    private static final String EVEN = "quorum-of-even-size";

    private static final String OFF_BY_ONE = "quorum-off-by-one";
    private static final String ISOLATION = "safety-ms=3000; 0.000s isolate node=1";

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @TempDir
    private Path folder;

    @Test
    void theTableSaysWhoNoticed() throws IOException {
        Path file = copy(OFF_BY_ONE, "# A majority.\ncaught-by: MajorityElects\nplan: " + ISOLATION + "\n");
        assertThat(hunt(file, 20)).isZero();
        assertThat(folder.resolve("target/mutants.md"))
                .content()
                .endsWith("|---|\n| copy | A majority. | a plan | MajorityElects | "
                        + Mutant.read(file).seed() + " |  |\n");
        assertThat(folder.resolve("copy.plan")).doesNotExist();
    }

    @Tag("thorough")
    @Test
    void staleSeedsAreRewrittenOnceAndNothingElseIs() throws IOException {
        String head = "# Half.\ncaught-by: MajorityElects DurableQuorum\nchecked-by: DurableQuorum %d\nseed: %d\n";
        int stale = IntStream.range(1, 100)
                .filter(seed -> Mutant.planOf(seed, "").parameters().get(Parameter.NODES) % 2 == 1)
                .findFirst()
                .orElseThrow();
        Path file = copy(EVEN, head.formatted(stale, stale));
        String before = Files.readString(file);
        MutantsTest.requireCaught(Mutant.read(file));
        assertThat(file).as("after a test").hasContent(before);

        assertThat(hunt(file, Mutant.MOST_SEEDS)).isZero();
        Mutant renewed = Mutant.read(file);
        int alone = renewed.alone().getOrDefault("DurableQuorum", 0);
        assertThat(List.of(renewed.seed(), alone)).allMatch(seed -> seed > stale);
        assertThat(file).hasContent(head.formatted(alone, renewed.seed()) + editsOf(EVEN));
        assertThat(renewed.recordedPlan())
                .contains(Mutant.planOf(renewed.seed(), "").toString());
        assertThat(out.toString(UTF_8)).contains("replaces stale seed " + stale, "recorded copy.plan");

        assertThat(hunt(file, 1)).isZero();
        assertThat(out.toString(UTF_8)).doesNotContain("stale", "recorded");
    }

    @Test
    void aSeedThatWasLeftOutIsAdded() throws IOException {
        Mutant mutant = Mutant.read(copy(EVEN, "caught-by: A\nchecked-by: B@hosts\nchecked-by: B\n"));
        MutantCache.writeSeed(new MutantHunt.Outcome(mutant, "", "A", "", 1, 7, Duration.ZERO));
        MutantCache.writeSeed(new MutantHunt.Outcome(mutant, "B", "B", "", 1, 8, Duration.ZERO));
        assertThat(mutant.path())
                .hasContent("caught-by: A\nchecked-by: B@hosts\nchecked-by: B 8\nseed: 7\n" + editsOf(EVEN));
    }

    /** {@code MajorityElects} ends such a run at the first election. */
    @Tag("thorough")
    @Test
    void aCheckerThatIsFirstDoesNotHideTheNamedOne() throws IOException {
        assertThat(hunt(copy(OFF_BY_ONE, "caught-by: ElectionSafety\nplan: " + ISOLATION + "\n"), 100))
                .isZero();
        assertThat(out.toString(UTF_8)).contains(" ElectionSafety ");
    }

    @Tag("thorough")
    @Test
    void aMutantThatOnlyOthersDetectIsAliveAndItsFileStays() throws IOException {
        Path file = copy(OFF_BY_ONE, "caught-by: TransferEnds\nseed: 5\nplan: " + ISOLATION + "\n");
        String before = Files.readString(file);
        assertThat(hunt(file, 10)).isOne();
        assertThat(out.toString(UTF_8))
                .contains("postponed: copy was not detected by TransferEnds in seeds 5 to 12")
                .contains("ALIVE: copy was not detected by TransferEnds in seeds 5 to 14; in seed 5, MajorityElects")
                .contains("1 mutant, 1 of them alive");
        assertThat(file).hasContent(before);
    }

    @Tag("thorough")
    @Test
    void aRecordedPlanIsReplacedOnlyWhenItNoLongerShowsTheMutant() throws IOException {
        Path file = copy(OFF_BY_ONE, "caught-by: MajorityElects\n");
        Path recording = Files.writeString(folder.resolve("copy.plan"), "seed=1 " + ISOLATION);
        assertThat(hunt(file, Mutant.MOST_SEEDS)).isZero();
        assertThat(recording).hasContent("seed=1 " + ISOLATION);

        for (String stale : List.of("seed=1 nodes=1 safety-ms=1000", "seed=1 no-longer-a-parameter=1")) {
            Files.writeString(recording, stale);
            assertThat(hunt(file, 1)).isZero();
            assertThat(recording)
                    .hasContent(Mutant.planOf(Mutant.read(file).seed(), "").toString());
        }
    }

    private Path copy(String name, String head) throws IOException {
        return Files.writeString(folder.resolve("copy.mutant"), head + editsOf(name));
    }

    private static String editsOf(String name) throws IOException {
        String text = Files.readString(Mutant.DIRECTORY.resolve(name + ".mutant"));
        return text.substring(text.indexOf("file: "));
    }

    private int hunt(Path file, int mostSeeds) throws IOException {
        out.reset();
        PrintStream print = new PrintStream(out, true, UTF_8);
        List<Mutant> detected = new ArrayList<>();
        int alive = MutantTable.hunt(
                print, folder.resolve("target/mutants.md"), List.of(Mutant.read(file)), mostSeeds, detected::add);
        assertThat(detected).hasSize(1 - alive);
        return alive;
    }
}
