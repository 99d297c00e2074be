package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.plan.Plan;
import java.util.HashSet;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sessions and streams under far more overlapping bursts, short timeouts and faults of links than ordinary seeds have. */
@Tag("thorough")
class OrderSeedsTest {
    private static final int PLANS = 8 * Integer.getInteger("test.effort", 1);

    private static Plan plan(int seed) {
        Random random = new Random(seed * 7919L);
        StringBuilder plan = new StringBuilder("seed=" + seed)
                .append(" safety-ms=3000 election-ms=150 submit-ms=1000 tick-us=4000 sessions=1 streams=1 clients=3")
                .append(" remote-percent=50 in-flight=4 think-ms=50 keys=8")
                .append(random.nextBoolean() ? " uncommitted-bytes=512 command-bytes=128" : "")
                .append(random.nextBoolean() ? " commands-per-turn=3" : "")
                .append(random.nextBoolean() ? " snapshot-log-bytes=4096" : "")
                .append(random.nextBoolean() ? " session-ms=300" : "")
                .append(seed % 2 == 0 ? " rejected-percent=5 feed=1" : "")
                .append(seed % 3 == 0 ? " reserved-percent=10" : "");
        Stream.of("loss", "duplication", "reordering")
                .forEach(fault -> plan.append("; 0.600s " + fault + " from=0 to=0 percent=" + random.nextInt(1, 20)));
        plan.append("; 0.600s slow from=0 to=0 percent=10 ms=40");
        for (int ms = 600; ms < 2_500; ms += random.nextInt(15) == 0 ? 350 : random.nextInt(1, 5)) {
            plan.append(String.format(Locale.ROOT, "; %.3fs ", ms / 1000.0));
            plan.append(
                    random.nextInt(50) == 0
                            ? "crash-leader ms=100"
                            : "burst from=" + random.nextInt(-1, 2) + " commands=" + random.nextInt(1, 8)
                                    + " bytes=8 timeoutMs=" + (random.nextInt(3) == 0 ? 10 : 0));
        }
        return Plan.parse(plan.toString());
    }

    @Test
    void everySuchSeedHolds() {
        Set<String> seen = new HashSet<>();
        for (int seed = 1; seed <= PLANS; seed++) {
            Result result = Run.told(
                    plan(seed),
                    false,
                    line -> Stream.of("STREAM_BROKEN", "DEADLINE", "OUT_OF_ORDER")
                            .filter(line::contains)
                            .forEach(seen::add),
                    simulation -> {});
            assertThat(result.failure()).as("%s", result.plan()).isNull();
        }
        assertThat(seen).containsExactlyInAnyOrder("STREAM_BROKEN", "DEADLINE");
    }
}
