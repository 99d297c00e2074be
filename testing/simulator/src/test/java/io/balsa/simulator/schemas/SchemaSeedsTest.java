package io.balsa.simulator.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SchemaSeedsTest {
    private static final int SEEDS = 20 * Integer.getInteger("test.effort", 1);

    @Test
    void theFirstSeedsPassAndReachEveryOutcome() {
        Set<String> reached = new TreeSet<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            try {
                reached.addAll(SchemaRun.of(seed));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("SchemaRun.of(" + seed + ") fails", e);
            }
        }
        assertThat(reached)
                .contains(
                        "upgrade",
                        "rollback",
                        "rejected command",
                        "restored snapshot",
                        "refused a newer schema",
                        "refused a newer version",
                        "refused a conflicting schema",
                        "stopped at a newer command",
                        "stopped at a conflicting schema");
    }
}
