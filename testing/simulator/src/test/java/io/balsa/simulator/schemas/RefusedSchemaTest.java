package io.balsa.simulator.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateMachineSchema;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.check.Checkers;
import io.balsa.simulator.check.Violation;
import java.time.Duration;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/** The checkers accept a refusal to start only from a node whose schema differs from one in the log. */
class RefusedSchemaTest {
    @Test
    void anotherSchemaMayRefuseTheLog() {
        assertThat(restartsWith("second")).isFalse();
    }

    @Test
    void theSchemaThatWroteTheLogMayNot() {
        assertThatThrownBy(() -> restartsWith("first"))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("refuses to start");
    }

    private static boolean restartsWith(String schema) {
        try (Simulation simulation =
                new Simulation(1, SimulationOptions.of(3).stateMachine(() -> new Machine("first", false)))) {
            Checkers.all(simulation);
            Node node = simulation.leader();
            simulation.advance(Duration.ofSeconds(1));
            node.stop();
            return node.start(node.options().stateMachine(() -> new Machine(schema, true)));
        }
    }

    private record Machine(String text, boolean refuses) implements StateMachine, StateMachineSchema {
        @Override
        public void attach(Effects effects) {
            effects.declareSchema(this);
        }

        @Override
        public void checkLog(String stored, boolean mayBeNewer) {
            if (refuses) {
                throw new IllegalStateException("conflicting schema");
            }
        }

        @Override
        public void checkSnapshot(String stored, boolean mayBeNewer) {}

        @Override
        public void apply(Command command, ResultWriter result) {}

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }
}
