package io.balsa.internal.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ObservedMachineTest {
    /** Copies for each session would give a replay another digest than the leader has. */
    @Test
    void aBroadcastReachesTheEngineOnceAndTheObserverForEachSession() {
        List<String> calls = new ArrayList<>();
        Effects engine = (Effects) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Effects.class}, (_, method, arguments) -> {
                    if (method.getName().equals("nextSession")) {
                        return ((long) arguments[0] + 1) % 3;
                    }
                    calls.add(method.getName());
                    return 2;
                });
        Observer observer = new Observer() {
            @Override
            public void onMessage(long session, DirectBuffer message, long index) {
                calls.add("to " + session);
            }
        };
        StateMachine broadcasting = new StateMachine() {
            @Override
            public void attach(Effects effects) {
                assertThat(effects.sendToAllSessions(new UnsafeBuffer(new byte[1]), 0, 1))
                        .isEqualTo(2);
            }

            @Override
            public void apply(Command command, ResultWriter result) {}

            @Override
            public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
        };

        new ObservedMachine(broadcasting, observer).attach(engine);

        assertThat(calls).containsExactly("sendToAllSessions", "to 1", "to 2");
    }
}
