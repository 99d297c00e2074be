package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.node.StateMachineException;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.TestDriver;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The test kit fails a method that must only read, and names it. */
class ReadOnlyCheckTest {
    private static final Protocol<Call, Call, Long> PROTOCOL =
            Protocol.binary(Call.class, Call.class, Long.class).withEvents(Long.class);

    record Call(String method, String action) {}

    record State(Table<String, Long> rows, List<Long> list, long number) {}

    private final TestDriver<Call, Call, Long> driver = TestDriver.of(PROTOCOL, Careless::new);

    @ParameterizedTest
    @CsvSource({
        "table,changed the state",
        "list,changed the state",
        "assign,changed the state",
        "write and throw,changed the state",
        "send,sent a message",
        "broadcast,sent a message",
        "publish,published an event",
        "schedule,scheduled a timer",
        "cancel,cancelled a timer",
        "evict,ended a session"
    })
    void inTheDriver(String action, String report) {
        assertThatThrownBy(() -> driver.query(new Call("query", action))).hasMessageContaining("query() " + report);
        for (String method : List.of("reasonToReject", "accepts")) {
            assertThatThrownBy(() -> TestDriver.of(PROTOCOL, Careless::new).submit(new Call(method, action)))
                    .hasMessageContaining(method + "() " + report);
        }
    }

    @ParameterizedTest
    @CsvSource({"query,table", "query,send", "reasonToReject,table", "reasonToReject,send", "accepts,list"})
    void inTheSimulator(String method, String action) {
        Call call = new Call(method, action);
        assertThatThrownBy(() -> {
                    try (Simulation simulation =
                            new Simulation(1, SimulationOptions.of(3).stateMachine(Careless::new))) {
                        SimClient client = simulation.client(simulation.leader().id());
                        simulation.await(
                                method.equals("query")
                                        ? client.query(PROTOCOL.encodeQuery(call))
                                        : client.propose(PROTOCOL.encodeCommand(call)));
                    }
                })
                .hasMessageContainingAll(method + "() ", "must only read");
    }

    @ParameterizedTest
    @ValueSource(strings = {"query", "reasonToReject", "accepts"})
    void readsPassAfterAnApplyThatWrote(String method) {
        driver.submit(new Call("apply", "assign"));
        driver.submit(new Call("apply", "broadcast"));

        assertThat(driver.submit(new Call(method, "read"))).isOne();
        assertThat(driver.query(new Call(method, "read"))).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"reasonToReject", "accepts"})
    void anExceptionInACheckStopsTheReplica(String method) {
        assertThatThrownBy(() -> driver.submit(new Call(method, "throw"))).isInstanceOf(StateMachineException.class);
        assertThatThrownBy(() -> driver.submit(new Call(method, "read"))).hasMessageContaining("stops a replica");
    }

    @Test
    void aStateMachineOfBytesIsJudgedByItsHash() {
        var bytes = TestDriver.of(() -> new StateMachine() {
            private long reads;

            @Override
            public void apply(Command command, ResultWriter result) {}

            @Override
            public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
                reads++;
            }

            @Override
            public long stateHash() {
                return reads;
            }
        });

        assertThatThrownBy(() -> bytes.query(new byte[1])).hasMessageContaining("query() changed the state");
    }

    private static final class Careless extends TypedStateMachine<Call, Call, Long, State> {
        Careless() {
            super(PROTOCOL, State.class, new State(new Table<>(), new ArrayList<>(), 0));
        }

        @Override
        protected @Nullable String reasonToReject(Call call, Command entry) {
            act("reasonToReject", call);
            return null;
        }

        @Override
        protected boolean accepts(Call call) {
            act("accepts", call);
            return true;
        }

        @Override
        protected Long apply(Call call, Command entry) {
            act("apply", call);
            return state.number;
        }

        @Override
        protected Long query(Call call) {
            act("query", call);
            return state.number;
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {}

        private void act(String method, Call call) {
            switch (call.method.equals(method) ? call.action : "read") {
                case "table" -> state.rows.computeIfAbsent("key", _ -> 0L);
                case "list" -> state.list.add(1L);
                case "assign" -> state = new State(state.rows, state.list, 1);
                case "send" -> send(effects().nextSession(0), 1L);
                case "broadcast" -> sendToAllSessions(1L);
                case "publish" -> publish(PROTOCOL.events(Long.class), "topic", 1L);
                case "schedule" -> effects().schedule(1, 1);
                case "cancel" -> effects().cancel(1);
                case "evict" -> effects().endSession(1);
                case "read" -> effects().nextSession(effects().versionInForce());
                case "write and throw" -> {
                    state.list.add(1L);
                    throw new IllegalStateException(call.action);
                }
                default -> throw new IllegalStateException(call.action);
            }
        }
    }
}
