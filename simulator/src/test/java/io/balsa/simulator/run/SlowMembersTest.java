package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.simulator.Simulation;
import io.balsa.simulator.nemesis.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Rules 75 and 76 on nodes, without the run that precedes them in a drawn seed. */
class SlowMembersTest {
    static IntStream seeds() {
        return IntStream.rangeClosed(1, 4 * Integer.getInteger("test.effort", 1));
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
        List<Simulation> played = new ArrayList<>();
        ConstantConditions.playOnNodes(Plan.parse("seed=" + seed), played::add);
        assertThat(played.getFirst().judgements.of(LeadSettles.NAME).judged()).isPositive();
    }

    private static void play(String plan) {
        SlowMembers.playOnNodes(Plan.parse(plan), _ -> {});
    }
}
