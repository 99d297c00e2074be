package io.balsa.simulator.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bugs that were first found by hand are caught by the whole plans of seeds, and those plans shrink. */
@Tag("thorough")
class ShrunkMutantsTest {
    private static final int MOST_RUNS = 30;

    /** The files of these mutants have written plans, which do not show that the generators reach the bugs. */
    @ParameterizedTest
    @CsvSource({
        "two-sites-serve, with-promotion, 1956",
        "lost-replies, with-one-way-links, 165",
        "standby-renumbered-is-sent-again, with-promotion, 280"
    })
    void thePlanOfADrawnSeedShrinks(String name, String plan, int seed) throws ReflectiveOperationException {
        Mutant written = named(name);
        requireShrinks(new Mutant(
                written.path(), written.rule(), written.caughtBy(), written.alone(), plan, seed, written.edits()));
    }

    @Test
    void aWrittenPlanShrinks() throws ReflectiveOperationException {
        requireShrinks(named("several-terms"));
    }

    private static Mutant named(String name) {
        return Mutant.read(Mutant.DIRECTORY.resolve(name + ".mutant"));
    }

    private static void requireShrinks(Mutant mutant) throws ReflectiveOperationException {
        MutantHunt.Outcome outcome =
                new MutantHunt(mutant, Mutant.MOST_SEEDS).outcomes().getFirst();
        assertThat(outcome.isCaught()).as("%s", outcome).isTrue();

        Object left = new MutantWorld(MemoryCompiler.compile(mutant.sources()))
                .loadClass(SeedRun.class.getName())
                .getMethod("actionsAfterShrinking", long.class, String.class, int.class)
                .invoke(null, outcome.seed(), mutant.plan(), MOST_RUNS);

        assertThat((Integer) left)
                .isLessThan(
                        Mutant.planOf(outcome.seed(), mutant.plan()).actions().size());
    }
}
