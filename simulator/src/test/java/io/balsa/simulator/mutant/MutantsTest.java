package io.balsa.simulator.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.simulator.history.Anomaly;
import io.balsa.simulator.hosts.Check;
import io.balsa.simulator.run.Jury;
import io.balsa.simulator.schemas.SchemaRun;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every checker bites: each deliberate mistake is noticed by the checker whose line it breaks, and each checker notices one. */
@Tag("mutants")
class MutantsTest {
    private static final PrintStream SILENCE =
            new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);

    /** Every second one: the rest has a class of its own, so that two processors hunt. */
    static List<Mutant> half() {
        return half(0);
    }

    static List<Mutant> half(int remainder) {
        List<Mutant> all = Mutant.all();
        return IntStream.range(0, all.size())
                .filter(at -> at % 2 == remainder)
                .mapToObj(all::get)
                .toList();
    }

    @Test
    void quotesLinesThatExist() {
        assertThat(Mutant.all())
                .isNotEmpty()
                .allSatisfy(mutant -> assertThat(mutant.sources()).isNotEmpty());
    }

    @Tag("thorough")
    @ParameterizedTest
    @MethodSource("half")
    void isCaught(Mutant mutant) {
        requireCaught(mutant);
    }

    static void requireCaught(Mutant mutant) {
        assertThat(MutantHunt.huntWhereItShows(mutant))
                .isNotEmpty()
                .allSatisfy(outcome ->
                        assertThat(outcome.isCaught()).as("%s", outcome).isTrue());
    }

    /** By a mutant that it must notice alone, or that nobody else may be the first to notice. */
    @Test
    void everyJudgeHasAMutantThatProvesIt() {
        TreeSet<String> proven = new TreeSet<>();
        for (Mutant mutant : Mutant.all()) {
            proven.addAll(mutant.alone().keySet());
            if (mutant.caughtBy().size() == 1) {
                proven.addAll(mutant.caughtBy());
            }
        }
        assertThat(proven).containsAll(Jury.judges());
    }

    @Test
    void judgesThatMutantsNameExist() {
        List<String> named = new ArrayList<>();
        for (Mutant mutant : Mutant.all()) {
            named.addAll(mutant.alone().keySet());
            named.addAll(mutant.caughtBy());
        }
        assertThat(Jury.judges()).doesNotHaveDuplicates();
        List<String> known = new ArrayList<>(Jury.judges());
        // What the oracle says, when it is the first to notice.
        Arrays.stream(Anomaly.Kind.values()).map(Enum::name).forEach(known::add);
        Arrays.stream(Check.values()).map(Enum::name).forEach(known::add);
        Jury.judges().forEach(judge -> known.add(judge + Mutant.ON_HOSTS));
        known.add(SchemaRun.CHECKER);
        // The node itself.
        known.add("broken-node");
        known.add("unequal-replicas");
        assertThat(known).containsAll(named);
    }

    @Test
    void theTableSaysWhoNoticed(@TempDir Path folder) throws IOException {
        Path table = folder.resolve("target/mutants.md");
        assertThat(MutantTable.hunt(SILENCE, table, "quorum-off-by-one")).isZero();
        assertThat(table)
                .content()
                .endsWith("|---|\n| quorum-off-by-one | Rule 11: a quorum is a majority. | drawn | MajorityElects | 1 |"
                        + " ElectionSafety 1 |\n");
    }

    @Test
    void aNameThatNoneHasIsRefused(@TempDir Path folder) {
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        MutantTable.hunt(SILENCE, folder.resolve("mutants.md"), "quorum-off-by-one", "unheard-of"))
                .withMessageContaining("no mutant has 'unheard-of' in its name")
                .withMessageContaining("ls simulator/src/test/resources/mutants");
    }
}
