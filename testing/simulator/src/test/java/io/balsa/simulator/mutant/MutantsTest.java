package io.balsa.simulator.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.simulator.history.Anomaly;
import io.balsa.simulator.hosts.Check;
import io.balsa.simulator.run.Jury;
import io.balsa.simulator.schemas.SchemaRun;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every checker bites: each deliberate mistake is noticed by the checker whose line it breaks, and each checker notices one. */
@Tag("mutants")
class MutantsTest {
    private static final System.Logger LOG = System.getLogger(MutantsTest.class.getName());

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

    /** A stale seed only costs the time of the search. */
    static void requireCaught(Mutant mutant) {
        List<MutantHunt.Outcome> outcomes = new MutantHunt(mutant, Mutant.MOST_SEEDS).outcomes();
        assertThat(outcomes)
                .isNotEmpty()
                .allSatisfy(outcome ->
                        assertThat(outcome.isCaught()).as("%s", outcome).isTrue());
        if (outcomes.stream().anyMatch(MutantHunt.Outcome::isStale)) {
            LOG.log(Level.WARNING, "A seed of {0} is stale. To renew it: ./balsa mutants {0}", mutant);
        }
    }

    /** By a mutant that names it in {@code checked-by}, or as the only one in {@code caught-by}. */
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
    void aWholeNameSelectsOneMutantAndAPartAllThatHaveIt() {
        assertThat(MutantTable.select("missed-message-not-told"))
                .extracting(Mutant::name)
                .containsExactly("missed-message-not-told");
        assertThat(MutantTable.select("missed-message-not", "missed-message-not-told"))
                .extracting(Mutant::name)
                .containsExactly("last-missed-message-not-told", "missed-message-not-told");
        assertThat(MutantTable.select()).isEqualTo(Mutant.all());
    }

    @Test
    void aNameThatNoneHasIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MutantTable.select("quorum-off-by-one", "unheard-of"))
                .withMessageContaining("no mutant has 'unheard-of' in its name")
                .withMessageContaining("ls testing/simulator/src/test/resources/mutants");
    }
}
