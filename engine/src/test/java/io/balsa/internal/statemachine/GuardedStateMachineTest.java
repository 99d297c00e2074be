package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.Reason;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.platform.Interrupts;
import io.balsa.node.LoopCounters;
import java.io.IOError;
import java.io.IOException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A query that fails is its asker's concern, whatever the state machine throws. */
class GuardedStateMachineTest {
    private static @Nullable Reason query(Error thrown) {
        StateMachine service = new StateMachine() {
            @Override
            public void apply(Command command, ResultWriter result) {}

            @Override
            public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
                throw thrown;
            }
        };
        GuardedStateMachine guarded =
                new GuardedStateMachine(Service.of(service), 64, new LoopCounters(), new Interrupts(), BufferPool.NONE);
        return guarded.query(null, new UnsafeBuffer(new byte[0]), 0, 0, new ResultBuffer(64));
    }

    @Test
    void anErrorOfAQueryFailsThatQueryAlone() {
        assertThat(query(new AssertionError("unreachable"))).isEqualTo(Reason.FAILED);
        assertThat(query(new IOError(new IOException("gone")))).isEqualTo(Reason.FAILED);
        assertThat(query(new StackOverflowError())).isEqualTo(Reason.FAILED);
        assertThat(query(new OutOfMemoryError("full"))).isEqualTo(Reason.FAILED);
    }

    @Test
    void aProcessWithAFaultOfItsJvmDoesNotGoOn() {
        assertThatThrownBy(() -> query(new InternalError("fault"))).hasMessage("fault");
    }
}
