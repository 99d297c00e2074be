package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Effects;
import io.balsa.internal.client.SessionMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Rule 27: a broadcast counts for every session, and touches none. */
class BroadcastsTest {
    private static final UnsafeBuffer MESSAGE = new UnsafeBuffer(new byte[] {1, 2});

    private static final class Replica implements Outbox {
        final Echo echo = new Echo();
        final Service service = Service.of(echo);
        final LogFixture log = new LogFixture(service);
        final List<String> told = new ArrayList<>();
        final long[] sessions;
        long commands;

        Replica(int version, int count) {
            service.sendTo(this);
            service.raiseVersion(version);
            log.machine.keepDigest(true);
            sessions = LongStream.generate(log::openSession).limit(count).toArray();
        }

        /** @return the digest of that command */
        long apply(Consumer<Effects> action) {
            log.machine.takeEntryDigest();
            echo.hook = (_, _) -> action.accept(service.effects());
            commands++;
            log.applyOnce(sessions[0], commands, commands, "x");
            return log.machine.takeEntryDigest();
        }

        long broadcast() {
            return apply(effects -> effects.sendToAllSessions(MESSAGE, 0, 1));
        }

        @Override
        public void send(long session, SessionMessage message, boolean isToCaller) {
            told.add(message.number() + " to " + session);
        }

        @Override
        public void broadcast(SessionMessage message, boolean isGap) {
            told.add(isGap ? "gap" : "all");
        }

        @Override
        public void onRunClosed(long session, long lastNumber, long count) {
            told.add(count + " up to " + lastNumber + " to " + session);
        }

        @Override
        public void skip(long session, long number) {
            told.add("gap " + number + " to " + session);
        }

        @Override
        public void onSessionsChanged() {}
    }

    @Test
    void theOutboxHearsOfASessionOnlyWhenItsRunCloses() {
        Replica replica = new Replica(RuleVersions.SINGLE_BROADCASTS, 1_000);
        replica.broadcast();
        replica.broadcast();

        replica.apply(effects -> {
            effects.send(3, MESSAGE, 0, 1);
            effects.endSession(4);
            assertThat(effects.sendToAllSessions(MESSAGE, 0, 1)).isEqualTo(999);
        });
        long late = replica.log.openSession();
        replica.apply(effects -> effects.sendToAllSessions(new UnsafeBuffer(new byte[1 << 17]), 0, 1 << 17));

        assertThat(replica.told)
                .containsExactly("all", "all", "2 up to 2 to 3", "3 to 3", "2 up to 2 to 4", "all", "gap");
        assertThat(LongStream.of(3, 4, 5, late).map(replica.service::messagesEverTo))
                .containsExactly(5L, 2L, 4L, 1L);
    }

    @Test
    void aSnapshotCountsOpenRunsAndClosesThoseOfTheStateThatItReplaces() throws IOException {
        Replica ahead = new Replica(RuleVersions.SINGLE_BROADCASTS, 1);
        Replica behind = new Replica(RuleVersions.SINGLE_BROADCASTS, 1);
        behind.broadcast();
        ahead.broadcast();
        ahead.broadcast();

        behind.log.restore(ahead.log);
        behind.commands = ahead.commands;
        behind.broadcast();
        behind.apply(effects -> effects.send(2, MESSAGE, 0, 1));

        assertThat(behind.told).containsExactly("all", "1 up to 1 to 2", "all", "1 up to 3 to 2", "4 to 2");
    }

    @Test
    void theDigestOfAnEarlierVersionHasACopyForEachSession() {
        Replica replica = new Replica(RuleVersions.LINEAGE, 3);

        long copies = replica.apply(
                effects -> LongStream.of(replica.sessions).forEach(session -> effects.send(session, MESSAGE, 0, 1)));

        assertThat(replica.broadcast()).isEqualTo(copies);
    }

    @Test
    void theDigestCoversTheContentAndTheNumberOfReceivers() {
        Replica replica = new Replica(RuleVersions.SINGLE_BROADCASTS, 3);

        assertThat(replica.broadcast())
                .isEqualTo(replica.broadcast())
                .isNotEqualTo(replica.apply(effects -> effects.sendToAllSessions(MESSAGE, 1, 1)))
                .isNotEqualTo(new Replica(RuleVersions.SINGLE_BROADCASTS, 2).broadcast());
    }
}
