package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/** Groups may share a state machine only if it cannot hold data. */
class UsedInstancesTest {
    /** For a group that serves only as a log. */
    private static class Stateless implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {
            result.putLong(command.index());
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }

    private static class Counter extends Stateless {
        private long count;

        @Override
        public void apply(Command command, ResultWriter result) {
            result.putLong(++count);
        }
    }

    private static final class DerivedCounter extends Counter {}

    @Test
    void anInstanceWithoutFieldsMayBeShared() {
        StateMachine shared = UsedInstances.claimForGroup(new Stateless(), "a");

        assertThat(UsedInstances.claimForGroup(shared, "b")).isSameAs(shared);
    }

    @Test
    void anInstanceWithAnInheritedFieldIsRefused() {
        StateMachine shared = UsedInstances.claimForGroup(new DerivedCounter(), "a");

        assertThatThrownBy(() -> UsedInstances.claimForGroup(shared, "b")).hasMessageContaining("a new instance");
    }
}
