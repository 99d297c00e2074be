package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.simulator.nemesis.Plan;
import io.balsa.simulator.trace.Judgements;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Rules 75 and 76 on hosts, without the run that precedes them in a drawn seed. */
class SlowHostsTest {
    static IntStream seeds() {
        return IntStream.rangeClosed(1, 3 * Integer.getInteger("test.effort", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void servesWhileAMemberReplays(int seed) {
        assertThatNoException().isThrownBy(() -> play("seed=" + seed + " slowness=1"));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void servesWhileDisksAreSlow(int seed) {
        assertThatNoException().isThrownBy(() -> play("seed=" + seed + " slowness=2"));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theLeadSettlesUnderConstantConditions(int seed) {
        Judgements judgements = new Judgements();
        SlowHosts.playConstantConditions(Plan.parse("seed=" + seed), null, judgements);
        assertThat(judgements.of("LeadSettles").judged()).isPositive();
    }

    /** The leader's write waited for its host's probe, and so took twice as long as the followers'. */
    @Test
    void theLeaderStaysOnEquallySlowDisks() {
        List<String> story = new ArrayList<>();

        SlowHosts.playConstantConditions(Plan.parse("seed=179874288300304 slowness=1"), story::add, new Judgements());

        assertThat(story)
                .filteredOn(line -> line.contains("takes 0.836"))
                .as("all running hosts are slow")
                .hasSize(4);
    }

    private static void play(String plan) {
        SlowHosts.play(Plan.parse(plan), null, new Judgements());
    }
}
