package io.balsa.simulator.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bugs that were first found by hand are caught by the whole plans of seeds, and those plans shrink. */
@Tag("thorough")
class ShrunkMutantsTest {
    private static final int MOST_RUNS = 30;

    @ParameterizedTest
    @ValueSource(strings = {"two-sites-serve", "several-terms", "lost-replies", "standby-renumbered-is-sent-again"})
    void thePlanOfADrawnSeedShrinks(String name) throws ReflectiveOperationException {
        Mutant mutant = Mutant.all().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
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
