package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ordinary seeds restart remote clients, resume their sessions, and ask by command ids. */
@Tag("thorough")
class ClientRestartsTest {
    private static final int PLANS = 8 * Integer.getInteger("test.effort", 1);

    private static Stream<Plan> plans() {
        return LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(Generators::draw)
                .filter(plan -> plan.parameters().get(Parameter.CLIENT_RESTARTS) != 0);
    }

    @Test
    void everySuchSeedHolds() {
        List<String> seen = new ArrayList<>();

        List<String> failures = plans().limit(PLANS)
                .map(plan -> Run.told(plan, false, line -> note(line, seen), simulation -> {}))
                .filter(result -> !result.isOk())
                .map(result -> "seed " + result.plan().seed() + ": " + result.failure())
                .toList();

        assertThat(failures).isEmpty();
        assertThat(seen).contains("resumes its session", "turns out as", "FENCED");
    }

    private static void note(String line, List<String> seen) {
        Stream.of("resumes its session", "turns out as", "FENCED")
                .filter(line::contains)
                .forEach(seen::add);
    }
}
