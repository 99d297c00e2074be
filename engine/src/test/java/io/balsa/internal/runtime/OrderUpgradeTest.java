package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.codec.SessionTermsEncoder;
import io.balsa.internal.client.CallForms;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A session from before the order of commands, in a log that is migrated. */
class OrderUpgradeTest {
    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;
    private long session;

    @BeforeEach
    void migrateALogWithOvertakenCommands() {
        OldLog old = new OldLog(cluster);
        nodes.beginLogWith(10);
        session = old.openSession(SessionChange.BEGIN);
        old.submit(session, 2, Adder.add(2));
        old.submit(session, 1, Adder.add(1));
        old.upgrade(1, 2, 3);
    }

    @Test
    void theOlderLogReplaysAsItWas() {
        cluster.await(nodes.leader().add(3)).asLong();
        assertThat(nodes.leader().adder.added).containsExactly(2L, 1L, 3L);

        cluster.restartAll();
        nodes.leader();
        cluster.pass(50);
        assertThat(nodes.leader().adder.added).containsExactly(2L, 1L, 3L);
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDER", "STRICT"})
    void onlyAStoredLogHasTheEntriesForAHigherOrder(SessionChange change) {
        UnsafeBuffer request =
                new UnsafeBuffer(new byte[SessionEntryEncoder.BLOCK_LENGTH + SessionTermsEncoder.BLOCK_LENGTH]);
        new SessionEntryEncoder().wrap(request, 0).session(session).change(change);

        Outcome outcome = cluster.await(cluster.client().calls.call(CallForms.SESSION, request, 0, request.capacity()));

        assertThat(outcome).isEqualTo(new Outcome.NotAppended(Reason.FAILED));
    }
}
