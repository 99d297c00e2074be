package io.balsa.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.TestDriver;
import org.junit.jupiter.api.Test;

class ByteCounterTest {
    @Test
    void theCountSurvivesEmptyCommandsAndARestartFromSnapshots() {
        var counter = TestDriver.of(ByteCounter::new);
        for (int i = 0; i < 60; i++) {
            counter.submit(i % 2 == 0 ? new byte[] {5} : new byte[0]);
        }
        counter.restart();

        assertThat(counter.query(new byte[0])).containsExactly(150, 0, 0, 0, 0, 0, 0, 0);
    }
}
