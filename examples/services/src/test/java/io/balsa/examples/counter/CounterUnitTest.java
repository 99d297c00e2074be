package io.balsa.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.TestDriver;
import org.junit.jupiter.api.Test;

class CounterUnitTest {
    @Test
    void theCountSurvivesARestart() {
        var counter = TestDriver.of(Counter.PROTOCOL, Counter::new);
        assertThat(counter.submit(new Counter.Add(5))).isEqualTo(5);
        counter.restart(); // through a snapshot, into a new instance
        assertThat(counter.query(new Counter.Get())).isEqualTo(5);
    }
}
