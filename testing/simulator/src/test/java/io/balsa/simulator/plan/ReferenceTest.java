package io.balsa.simulator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.LimitsConfig;
import io.balsa.config.RaftConfig;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The defaults of {@code reference.conf} are run, too. */
class ReferenceTest {
    private static final int SEEDS = 3;
    /** Of a mebibyte at most, which every later life of every node reads again. */
    private static final int PERCENT_OF_ANY_LENGTH = 1;

    @Test
    void aPlanOfTheWholeReferenceIsConfiguredAsANodeWithoutAFileOfItsOwn() {
        Parameters whole = with(Parameters.SIMPLEST, whole());
        NodeOptions node = whole.nodeOptions(whole);
        RaftConfig raft = Reference.config().raft();
        LimitsConfig limits = Reference.config().limits();
        assertThat(node.raft())
                .as("but for what a member that does not come may take")
                .isEqualTo(raft.toBuilder().changes(node.raft().changes()).build());
        assertThat(node.limits())
                .usingRecursiveComparison()
                .ignoringFields("maxClients", "backlogs", "closeTimeoutNs")
                .isEqualTo(limits);
    }

    @Test
    void oneSeedOfEightHasTheDefaultTimesWindowsAndLimits() {
        int plans = 0;
        for (long seed = 1; seed <= 800; seed++) {
            Parameters drawn = Generators.draw(seed).parameters();
            boolean isReference = Reference.SETTINGS.entrySet().stream()
                    .allMatch(setting -> drawn.get(setting.getKey()) == setting.getValue());
            plans += isReference ? 1 : 0;
        }
        assertThat(plans).isBetween(60, 140);
    }

    @Test
    void theWholeReferenceHolds() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Plan plan = Generators.draw(seed, 3);
            Parameters whole = with(plan.parameters(), whole()).with(Parameter.LENGTHS_PERCENT, PERCENT_OF_ANY_LENGTH);
            Result result = Run.of(plan.with(whole));
            assertThat(result.failure()).as("%s", result.plan()).isNull();
        }
    }

    /** Adds the buffer sizes that seeds leave out, because many nodes at a time would need too much memory. */
    private static EnumMap<Parameter, Integer> whole() {
        EnumMap<Parameter, Integer> values = new EnumMap<>(Reference.SETTINGS);
        values.put(
                Parameter.TAIL_BYTES_LOG2,
                Integer.numberOfTrailingZeros(Reference.config().raft().tailBytes()));
        values.put(
                Parameter.TAIL_ENTRIES_LOG2,
                Integer.numberOfTrailingZeros(Reference.config().raft().tailEntries()));
        values.put(Parameter.CLOCK_SKEW_MS, (int) (Reference.config().raft().maxClockSkewNs() / Stage.MS));
        values.put(Parameter.COMMAND_BYTES, Reference.config().limits().maxCommandLength());
        return values;
    }

    private static Parameters with(Parameters parameters, Map<Parameter, Integer> values) {
        Parameters changed = parameters;
        for (Map.Entry<Parameter, Integer> value : values.entrySet()) {
            changed = changed.with(value.getKey(), value.getValue());
        }
        return changed;
    }
}
