package io.balsa.internal.statemachine;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LostTimersTest {
    @Test
    void aReplicaLogsATimerWithoutOnTimerAndKeepsIt() {
        try (CapturedLog captured = new CapturedLog("io.balsa.node")) {
            Service service = Service.of(new Deaf());
            LogFixture log = new LogFixture(service);

            log.applyOnce(log.openSession(), 1, 1, "a", "b");

            assertThat(captured.containing("Deaf schedules timer")).hasSize(1);
            assertThat(service.pendingTimers()).isEqualTo(2);
        }
    }

    private static final class Deaf implements StateMachine {
        private @Nullable Effects effects;

        @Override
        public void attach(Effects attached) {
            effects = attached;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            requireNonNull(effects).schedule(command.index(), Long.MAX_VALUE);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }
}
