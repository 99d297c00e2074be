package io.balsa.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ResourceTest {
    private static boolean levelsOff(LongUnaryOperator descriptorsAt) {
        return Resource.DESCRIPTORS.levelsOff(
                LongStream.range(0, 200).map(descriptorsAt).toArray());
    }

    @Test
    void aWarmUpAndOneLaterStepLevelOff() {
        assertThat(levelsOff(time -> 10 * Math.min(time, 70))).isTrue();
        assertThat(levelsOff(time -> time < 110 ? 100 : 300)).isTrue();
    }

    @Test
    void cyclesAndTheDipsAndPeaksOfFaultsLevelOff() {
        assertThat(levelsOff(time -> 100 + time % 17 * 5)).isTrue();
        assertThat(levelsOff(time -> time % 3 == 0 ? 5 * time : 300)).isTrue();
    }

    @Test
    void aSlowLeakIsFoundBetweenLargerPeaks() {
        assertThat(levelsOff(time -> 10_000 + time / 5 + (time % 7 == 0 ? 500 : 0)))
                .isFalse();
    }

    @Test
    void mediansThatWanderWithinOneRangeLevelOff() {
        assertThat(levelsOff(time -> time % 3 == 0 ? time : time % 3 / 2 * 200)).isTrue();
    }

    @Test
    void aLeakThatBeginsLateIsFound() {
        assertThat(levelsOff(time -> 100 + 2 * Math.max(0, time - 150))).isFalse();
    }

    @Test
    void tooFewSamplesDoNotPass() {
        assertThatThrownBy(() -> Resource.HEAP.levelsOff(new long[Resource.MIN_SAMPLES - 1]))
                .hasMessageContaining("the samples");
    }
}
