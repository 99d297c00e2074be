package io.balsa.simulator.spec;

import static io.balsa.simulator.spec.Trace.Verdict.EXPLAINED;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an engine with a deliberate mistake does is no behaviour of the specification: TLC names the line, and what is impossible there. */
class MutantTraceCheck {
    private static final System.Logger LOG = System.getLogger(MutantTraceCheck.class.getName());

    /** A few seeds show each of these mutants, so the search always begins at 1, and no seed is stored that could go stale. */
    private static final int MOST_SEEDS = 30;

    /** Both tests need the seeds, and each seed that is tried costs a run of TLC. */
    private static final Map<Mistake, List<Trace.Verdict>> SEARCHES = new EnumMap<>(Mistake.class);

    @TempDir
    private Path scratch;

    @ParameterizedTest
    @EnumSource
    void theTraceOfAMutantIsRejected(Mistake mistake) throws IOException, InterruptedException {
        List<Trace.Verdict> verdicts = search(mistake);
        assertThat(verdicts.getLast().action())
                .as("from seed 1 on: %s", verdicts)
                .isEqualTo(mistake.action);
    }

    /** So it is the mistake that is rejected, and not the way in which mutants are compiled, loaded and run. */
    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void withoutTheMistakeTheSameSeedsAreAccepted(int nodes) throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        for (Mistake mistake : Mistake.values()) {
            if (mistake.nodes == nodes) {
                lines.addAll(mistake.traceWithoutMistake(search(mistake).size()));
            }
        }
        assertThat(new Trace(lines).check(scratch)).isEqualTo(EXPLAINED);
    }

    /** The verdicts from seed 1 on, until TLC rejects a trace at the mistake's action or the seeds are used up. */
    private List<Trace.Verdict> search(Mistake mistake) throws IOException, InterruptedException {
        List<Trace.Verdict> verdicts = SEARCHES.computeIfAbsent(mistake, unknown -> new ArrayList<>());
        while (verdicts.size() < MOST_SEEDS
                && verdicts.stream().noneMatch(verdict -> verdict.action().equals(mistake.action))) {
            verdicts.add(new Trace(mistake.trace(verdicts.size() + 1)).check(scratch));
            LOG.log(Level.INFO, "{0}, seed {1}: {2}", mistake, verdicts.size(), verdicts.getLast());
        }
        return verdicts;
    }
}
