package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.simulator.nemesis.Nemesis;
import io.balsa.simulator.trace.Judgements;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Only the recoveries of seeds, without the runs before them. */
class RecoveryOnHostsTest {
    static LongStream seeds() {
        return LongStream.rangeClosed(1, 6L * Integer.getInteger("test.effort", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void survivorsContinueFromTheBestLog(long seed) {
        assertThatNoException().isThrownBy(() -> play(seed));
    }

    @Test
    void aSeedAlwaysGivesTheSameRun() {
        assertThat(play(1)).isEqualTo(play(1));
    }

    private static long play(long seed) {
        return RecoveryOnHosts.play(Nemesis.draw(seed), null, new Judgements());
    }
}
