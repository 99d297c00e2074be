package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.codec.EntryType;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.SessionMessage;
import io.balsa.spi.CommandNumber;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.testing.MemorySnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ServiceTest {
    private static final long FIRST = 100;

    private final Alarms alarms = new Alarms();
    private final Service service = Service.of(alarms);
    private final LogFixture log = new LogFixture(service);

    private static final class Alarms implements StateMachine {
        private final List<String> fired = new ArrayList<>();
        private @Nullable Effects effects;
        private Runnable toDo = () -> {};
        private int resultLength;

        @Override
        public void attach(Effects given) {
            effects = given;
        }

        Effects effects() {
            return Objects.requireNonNull(effects);
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            fired.add(timer + " at " + clusterTimeMs + " by " + index);
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            toDo.run();
            result.putBytes(new byte[resultLength], 0, resultLength);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}

        @Override
        public StateSnapshot snapshot() {
            return out -> out.write(7);
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            assertThat(state.read()).isEqualTo(7);
            return () -> {};
        }
    }

    /** Does something while a command of time {@link #FIRST} is applied. */
    private void apply(Runnable action) {
        alarms.toDo = action;
        log.nextIndex = 5;
        log.stamp = FIRST;
        log.apply(EntryType.COMMAND);
    }

    @Test
    void timersFireByTheirTimesAndThenInTheirOrder() {
        apply(() -> {
            alarms.effects().schedule(1, 300);
            alarms.effects().schedule(2, 200);
            alarms.effects().schedule(3, 200);
            alarms.effects().schedule(4, 900);
        });
        assertThat(service.nextTimerMs()).isEqualTo(200);
        service.reach(6, 199);
        assertThat(alarms.fired).isEmpty();
        service.reach(7, 350);
        assertThat(alarms.fired).containsExactly("2 at 350 by 7", "3 at 350 by 7", "1 at 350 by 7");
        service.reach(8, 899);
        assertThat(alarms.fired).hasSize(3);
        assertThat(service.nextTimerMs()).isEqualTo(900);
    }

    @Test
    void aTimerIsReplacedAndTakenBack() {
        apply(() -> {
            alarms.effects().schedule(1, 200);
            alarms.effects().schedule(1, 400);
            alarms.effects().schedule(2, 200);
            assertThat(alarms.effects().cancel(2)).isTrue();
            assertThat(alarms.effects().cancel(2)).isFalse();
        });
        service.reach(6, 399);
        assertThat(alarms.fired).isEmpty();
        service.reach(7, 400);
        assertThat(alarms.fired).containsExactly("1 at 400 by 7");
        assertThat(service.nextTimerMs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aTimeThatHasPassedIsTheNextMillisecond() {
        apply(() -> alarms.effects().schedule(1, 5));
        assertThat(alarms.fired).isEmpty();
        assertThat(service.nextTimerMs()).isEqualTo(FIRST + 1);
    }

    @Test
    void nobodySetsTimersWhereReplicasDiffer() {
        assertThatIllegalStateException().isThrownBy(() -> alarms.effects().schedule(1, 5));
        assertThatIllegalStateException().isThrownBy(() -> alarms.effects().cancel(1));
    }

    /** It may have sent more than the leader takes, and then it is in doubt about all of them. */
    @Test
    void aClientCanAskAboutEveryCommandThatItMayHaveSent() {
        SessionConfig few = new SessionConfig(1_000_000_000L, 1, 1024, 1 << 16, SessionConfig.Messages.DEFAULT, 0);
        Service strict = Service.of(new Alarms(), few);
        long session = new LogFixture(strict).openSession();
        assertThat(strict.limits().maySettle(session, 100_000)).isTrue();
        assertThat(strict.limits().maySettle(session, 1L << 40)).isFalse();
        assertThat(strict.limits().maySettle(session - 1, 1L << 40)).isTrue();
    }

    /** Were it split and sent again instead, a later batch could overtake it. */
    @Test
    void aBatchThatEndsBeyondTheLimitIsRefusedWholeUnlessItIsTheOldest() {
        Service strict = Service.of(
                new Alarms(), new SessionConfig(1_000_000_000L, 1, 1024, 1 << 16, SessionConfig.Messages.DEFAULT, 0));
        long session = new LogFixture(strict).openSession();
        assertThat(strict.limits().takes(session, CommandNumber.pack(101, 1), 925))
                .isTrue();
        assertThat(strict.limits().takes(session, CommandNumber.pack(101, 1), 926))
                .isFalse();
        assertThat(strict.limits().takes(session, CommandNumber.pack(101, 101), 4096))
                .isTrue();
    }

    /** Only a command releases results: one that is refused for them would be refused for ever. */
    @Test
    void aSessionWithTooManyResultsTakesWhatMakesRoom() {
        Alarms wordy = new Alarms();
        wordy.resultLength = 10;
        Service strict =
                Service.of(wordy, new SessionConfig(1_000_000_000L, 1, 1024, 15, SessionConfig.Messages.DEFAULT, 0));
        LogFixture entries = new LogFixture(strict);
        long session = entries.openSession();
        entries.applyOnce(session, 2, 1, "");
        assertThat(strict.limits().takes(session, CommandNumber.pack(4, 1), 1)).isTrue();
        entries.applyOnce(session, 3, 1, "");

        assertThat(strict.limits().takes(session, CommandNumber.pack(4, 1), 1)).isFalse();
        assertThat(strict.limits().takes(session, CommandNumber.pack(4, 3), 1)).isTrue();
        assertThat(strict.limits().takes(session, CommandNumber.pack(3, 1), 1)).isTrue();
        assertThat(strict.limits().takes(session, CommandNumber.pack(1, 1), 1)).isTrue();
    }

    private static final class Sent implements Outbox {
        private final List<String> messages = new ArrayList<>();

        @Override
        public void send(long session, SessionMessage message, boolean isToCaller) {
            messages.add(message.number() + " to " + message.session() + " at " + message.index() + " of "
                    + message.length() + " bytes");
        }

        @Override
        public void skip(long session, long number) {
            messages.add("gap " + number + " to " + session);
        }

        @Override
        public void onSessionsChanged() {}
    }

    @Test
    void messagesOfCommandsAndTimersAreCountedForEachSession() {
        Sent sent = new Sent();
        service.sendTo(sent);
        long one = log.openSession();
        long other = log.openSession();
        UnsafeBuffer message = new UnsafeBuffer(new byte[4]);
        apply(() -> {
            assertThat(alarms.effects().send(one, message, 0, 4)).isTrue();
            assertThat(alarms.effects().send(one, message, 1, 2)).isTrue();
            assertThat(alarms.effects().send(other, message, 0, 0)).isTrue();
            assertThat(alarms.effects().send(4, message, 0, 0)).isFalse();
        });
        assertThat(sent.messages)
                .containsExactly("1 to 2 at 5 of 4 bytes", "2 to 2 at 5 of 2 bytes", "1 to 3 at 5 of 0 bytes");
        assertThat(service.messagesTo(one)).isEqualTo(2);
        assertThat(service.messagesTo(4)).isEqualTo(Outbox.ENDED);
    }

    @Test
    void aMessageThatCannotBeSentIsAnError() {
        UnsafeBuffer message = new UnsafeBuffer(new byte[(64 << 10) + 1]);
        assertThatIllegalStateException().isThrownBy(() -> alarms.effects().send(2, message, 0, 1));
        apply(() -> {
            assertThatThrownBy(() -> alarms.effects().send(2, message, message.capacity(), 1))
                    .isInstanceOf(IndexOutOfBoundsException.class);
        });
    }

    @Test
    void aSnapshotHoldsTheTimers() throws Exception {
        apply(() -> {
            alarms.effects().schedule(1, 300);
            alarms.effects().schedule(2, 300);
        });
        MemorySnapshotStore store = new MemorySnapshotStore();
        SnapshotHead head = new SnapshotHead(5, 1, FIRST, 0, new byte[0], 1);
        try (ServiceSnapshot snapshot = Objects.requireNonNull(service.snapshot());
                SnapshotStore.Writing file = store.write(head)) {
            service.reach(6, 300);
            snapshot.writeTo(file.state(), file);
            file.finish();
        }

        Alarms others = new Alarms();
        Service restored = Service.of(others);
        try (SnapshotStore.Content content = store.open(head)) {
            restored.restore(content).run();
        }
        restored.reach(6, 300);
        assertThat(others.fired).isEqualTo(alarms.fired).hasSize(2);
    }
}
