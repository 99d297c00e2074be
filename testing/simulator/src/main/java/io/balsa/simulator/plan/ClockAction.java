package io.balsa.simulator.plan;

import java.time.Duration;

/** What is wrong with a node's clocks, and the repair of the cluster time. */
public sealed interface ClockAction extends Action {
    /** The wall clock is set forward, or back when negative. */
    record Jump(int node, long ms) implements ClockAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.jumpClock(Duration.ofMillis(ms)));
        }
    }

    /** A node is asked, once, to reset the cluster time; {@code keepDeadlines} is 1 or 0. */
    record ResetTime(int node, int keepDeadlines) implements ClockAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifUp(node, asked -> asked.resetClusterTime(keepDeadlines != 0, Duration.ofSeconds(5)));
        }
    }

    /** Both clocks gain so many millionths from now on, or lose them when negative. */
    record Drift(int node, long ppm) implements ClockAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.driftClock(ppm));
        }
    }

    /** Both clocks go forward at once, as after the host was suspended. */
    record Leap(int node, long ms) implements ClockAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.leapClock(Duration.ofMillis(ms)));
        }
    }
}
