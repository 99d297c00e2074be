package io.balsa.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.Identity;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.simulator.check.Checkers;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A state machine that authorizes its callers can be tested with the kit. */
class CallersTest {
    private static final byte[] ANYTHING = {1};

    @Test
    void theStateMachineSeesTheIdentityOfEachClient() {
        try (Simulation simulation = new Simulation(1, SimulationOptions.of(3).stateMachine(WhoAmI::new))) {
            Checkers.all(simulation);
            SimClient unnamed = simulation.remoteClient();
            assertThat(answer(simulation, unnamed.propose(ANYTHING))).isEqualTo("nobody");

            SimClient alice = simulation.remoteClient(new Identity("alice", Identity.Role.WRITE));
            SimClient rita = simulation.remoteClient(new Identity("rita", Identity.Role.READ));

            assertThat(answer(simulation, alice.propose(ANYTHING))).isEqualTo("alice");
            assertThat(answer(simulation, rita.query(ANYTHING))).isEqualTo("rita");
            assertThat(simulation.await(rita.propose(ANYTHING)).outcome())
                    .isEqualTo(new Outcome.NotAppended(Reason.WRITE_ROLE_NEEDED));
            assertThat(answer(simulation, unnamed.propose(ANYTHING))).isEqualTo("client-1");
            assertThat(answer(simulation, simulation.client(2).propose(ANYTHING)))
                    .isEqualTo("member-2");
        }
    }

    private static String answer(Simulation simulation, Operation operation) {
        return new String(simulation.await(operation).result(), UTF_8);
    }

    private static final class WhoAmI implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {
            query(command.caller(), command.buffer(), command.offset(), command.length(), result);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            query(null, query, offset, length, result);
        }

        @Override
        public void query(@Nullable Identity caller, DirectBuffer query, int offset, int length, ResultWriter result) {
            byte[] name = (caller == null ? "nobody" : caller.name()).getBytes(UTF_8);
            result.putBytes(name, 0, name.length);
        }
    }
}
