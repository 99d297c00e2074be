package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.simulator.upgrade.RollingUpgrade;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Listing and ending sessions, as a test of a state machine sees it. */
class ManagedSessionsDriverTest {
    private static final byte[] ANY = {1};

    private final List<String> ends = new ArrayList<>();
    private BiConsumer<Effects, Command> onCommand = (_, _) -> {};
    private BiConsumer<Effects, Long> onOpened = (_, _) -> {};
    private BiConsumer<Effects, Long> onEnded = (_, _) -> {};
    private final TestDriver<byte[], byte[], byte[]> driver = TestDriver.of(Machine::new);

    /** A timer ends the session with its id. A query of one byte counts the sessions, and an empty one tries to end the first. */
    private class Machine implements StateMachine {
        private @Nullable Effects effects;

        Effects effects() {
            return Objects.requireNonNull(effects);
        }

        @Override
        public void attach(Effects given) {
            effects = given;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            onCommand.accept(effects(), command);
            result.putByte((byte) 42);
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            effects().endSession(timer);
        }

        @Override
        public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
            onOpened.accept(effects(), session);
        }

        @Override
        public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
            ends.add(session + " " + reason);
            onEnded.accept(effects(), session);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            if (length == 0) {
                effects().endSession(effects().nextSession(0));
            }
            for (long session = effects().nextSession(0);
                    session != 0;
                    session = effects().nextSession(session)) {
                result.putByte((byte) session);
            }
        }

        @Override
        public StateSnapshot snapshot() {
            return _ -> {};
        }

        @Override
        public Runnable restore(InputStream state) {
            return () -> {};
        }
    }

    @Test
    void aSessionIsGoneAtOnceAndItsEndIsReportedAfterTheCommand() {
        var first = driver.openSession();
        var second = driver.openSession();
        onCommand = (effects, command) -> {
            assertThat(effects.sendToAllSessions(new UnsafeBuffer(new byte[] {1}), 0, 1))
                    .isEqualTo(2);
            assertThat(effects.endSession(command.session())).isTrue();
            assertThat(effects.endSession(command.session())).isFalse();
            assertThat(effects.endSession(4711)).isFalse();
            assertThat(effects.send(command.session(), command.buffer(), 0, 1)).isFalse();
            assertThat(effects.sendToAllSessions(new UnsafeBuffer(new byte[] {2}), 0, 1))
                    .isOne();
            assertThat(ends).isEmpty();
        };

        assertThat(first.submit(ANY)).containsExactly(42);

        assertThat(ends).containsExactly(first.id() + " EVICTED");
        assertThat(first.messages()).containsExactly(new byte[] {1});
        assertThat(second.messages()).containsExactly(new byte[] {1}, new byte[] {2});
        assertThatThrownBy(() -> first.submit(ANY)).hasMessageContaining("has ended");
        driver.restart();
        assertThat(driver.query(ANY)).containsExactly((byte) second.id());
    }

    @Test
    void timersAndSessionEventsEndSessionsToo() {
        var first = driver.openSession();
        var second = driver.openSession();
        onOpened = Effects::endSession;
        var refused = driver.openSession();
        assertThat(refused.isOpen()).isFalse();

        onCommand = (effects, command) -> effects.schedule(first.id(), command.clusterTimeMs() + 1_000);
        onEnded = (effects, _) -> effects.endSession(effects.nextSession(0));
        second.submit(ANY);
        driver.advance(Duration.ofSeconds(1));

        assertThat(ends).containsExactly(refused.id() + " EVICTED", first.id() + " EVICTED", second.id() + " EVICTED");
    }

    @Test
    void aQueryCannotEndASession() {
        var session = driver.openSession();

        assertThatThrownBy(() -> driver.query(new byte[0])).hasMessageContaining("sessions ended only from apply");
        assertThat(session.isOpen()).isTrue();
    }

    @Test
    void aReleaseThatEndsSessionsWithoutWaitingForItsVersionFails() {
        RollingUpgrade upgrade = RollingUpgrade.from(Machine::new, _ -> ANY).to(() -> new Machine() {
            @Override
            public void apply(Command command, ResultWriter result) {
                super.apply(command, result);
                effects().endSession(command.session());
            }
        });

        assertThatThrownBy(() -> upgrade.run(1)).hasMessageContainingAll("the releases differ", "ends session");
    }
}
