package io.balsa.internal.runtime;

import static io.balsa.internal.runtime.SessionCluster.TIMEOUT_NS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandClaim;
import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.SessionChange;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Rule 45: any process finds out what became of a command by its id. */
class CommandIdsTest {
    private static final long SHORT_NS = 300_000_000;
    private static final Outcome FORGOTTEN = new Outcome.Unknown(Reason.FORGOTTEN);

    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;

    /** Asks from a new process, by the text of the id. */
    private Outcome whatBecameOf(CommandId id) {
        return cluster.await(cluster.client().calls.session().whatBecameOf(CommandId.parse(id.toString()), TIMEOUT_NS));
    }

    /** A node whose commands are applied, and never answered. */
    private Node deafCaller() {
        Node caller = nodes.follower();
        nodes.openSession(caller);
        nodes.network
                .link(nodes.leader().id, caller.id)
                .dropWhere(
                        frame -> new MessageHeaderDecoder().wrap(frame, 0).templateId() == RepliesDecoder.TEMPLATE_ID);
        return caller;
    }

    @Test
    void theAnswerOutlastsTheCallersLaterCommandsAndARestartOfTheCluster() {
        Node caller = deafCaller();
        Outcome.Unknown unknown = (Outcome.Unknown) nodes.outcome(caller.add(4));
        nodes.network.heal();
        cluster.pass(1500);
        nodes.outcome(caller.add(1)).asLong();
        cluster.snapshotAll();
        cluster.restartAll();

        assertThat(whatBecameOf(Objects.requireNonNull(unknown.id())).asLong()).isEqualTo(4);
        assertThat(cluster.await(nodes.leader().calls.whatBecameOf(unknown, TIMEOUT_NS))
                        .asLong())
                .isEqualTo(4);
    }

    @Test
    void handlersGetTheIdsOfSingleCommandsClaimsAndBatches() {
        Node caller = deafCaller();
        Ids ids = new Ids();
        caller.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES, SHORT_NS, 1, ids);
        CommandClaim claim = new CommandClaim();
        caller.calls.commands(CallForms.SUBMIT).tryClaim(Long.BYTES, SHORT_NS, 2, ids, claim);
        claim.buffer().putBytes(0, Adder.add(1));
        claim.commit();
        UnsafeBuffer batch = new UnsafeBuffer(new byte[24]);
        for (int at = 0; at < batch.capacity(); at += 12) {
            batch.putInt(at, Long.BYTES, ByteOrder.LITTLE_ENDIAN);
            batch.putBytes(at + Integer.BYTES, Adder.add(1));
        }
        caller.calls.commands(CallForms.SUBMIT).submitAll(batch, 0, batch.capacity(), SHORT_NS, 3, ids);

        nodes.until("four ids", () -> ids.byCall.size() == 4);
        nodes.kill(caller);

        ids.byCall.forEach((call, id) -> assertThat(whatBecameOf(id).asLong()).isEqualTo(call));
    }

    @Test
    void aReservedIdAnswersAfterACrashWhetherOrNotItWasUsed() {
        Remote client = cluster.keptAlive();
        CommandId used = client.answer(client.calls.session().reserveId(TIMEOUT_NS));
        cluster.await(client.calls.commands(CallForms.SUBMIT).submit(used, Adder.add(5), TIMEOUT_NS))
                .asLong();
        cluster.pass(100);
        client.submit(Adder.add(1)).asLong();
        CommandId unused = client.answer(client.calls.session().reserveId(TIMEOUT_NS));
        client.crash();
        cluster.pass(2 * SessionCluster.SESSION_MS);

        assertThat(whatBecameOf(used).asLong()).isEqualTo(5);
        assertThat(whatBecameOf(unused)).isInstanceOf(Outcome.NotAppended.class);
    }

    @Test
    void aCommandThatWasReportedAsNotAppliedNeverIs() {
        Remote client = cluster.client();
        CommandId id = client.answer(client.calls.session().reserveId(TIMEOUT_NS));
        assertThat(whatBecameOf(id)).isInstanceOf(Outcome.NotAppended.class);

        assertThat(cluster.await(client.calls.commands(CallForms.SUBMIT).submit(id, Adder.add(5), TIMEOUT_NS)))
                .isInstanceOf(Outcome.NotAppended.class);
        assertThat(nodes.leader().adder.sum()).isZero();
    }

    @Test
    void anIdIsUsedOnceAndOnlyWhileItIsReserved() {
        Remote client = cluster.client();
        CommandId id = client.answer(client.calls.session().reserveId(TIMEOUT_NS));
        CommandId late = client.answer(client.calls.session().reserveId(TIMEOUT_NS));
        Outcome refused = new Outcome.Unknown(Reason.FAILED);

        cluster.await(client.calls.commands(CallForms.SUBMIT).submit(id, Adder.add(5), TIMEOUT_NS))
                .asLong();
        assertThat(cluster.await(client.calls.commands(CallForms.SUBMIT).submit(id, Adder.add(5), TIMEOUT_NS)))
                .isEqualTo(refused);
        nodes.clock.advanceNs(TIMEOUT_NS);
        assertThat(cluster.await(client.calls.commands(CallForms.SUBMIT).submit(late, Adder.add(5), TIMEOUT_NS)))
                .isEqualTo(refused);

        assertThat(whatBecameOf(late)).isInstanceOf(Outcome.NotAppended.class);
        assertThat(nodes.leader().adder.sum()).isEqualTo(5);
    }

    @Test
    void anIdOfAnotherClusterMatchesNothingAndStopsNoCommand() {
        Remote client = cluster.client();
        CommandId id = client.answer(client.calls.session().reserveId(TIMEOUT_NS));

        assertThat(whatBecameOf(new CommandId(id.session(), id.number(), id.check() + 1)))
                .isEqualTo(FORGOTTEN);
        assertThat(whatBecameOf(new CommandId(id.session(), id.number(), 0))).isEqualTo(FORGOTTEN);
        assertThat(whatBecameOf(new CommandId(1L << 40, 1L << 40, 1))).isEqualTo(FORGOTTEN);

        assertThat(cluster.await(client.calls.commands(CallForms.SUBMIT).submit(id, Adder.add(5), TIMEOUT_NS))
                        .asLong())
                .isEqualTo(5);
    }

    @Test
    void anIdOfAnotherClusterDoesNotMatchASessionFromBeforeTheUpgrade() {
        OldLog old = new OldLog(cluster);
        nodes.beginLogWith(7);
        CommandId id = new CommandId(old.openSession(SessionChange.OPEN), 1, 0);
        old.submit(id.session(), id.number(), Adder.add(5));
        old.upgrade(1, 2, 3);
        CommandId foreign = new CommandId(id.session(), id.number(), id.check() + 1);

        assertThat(whatBecameOf(foreign)).isEqualTo(FORGOTTEN);
        assertThat(whatBecameOf(id).asLong()).isEqualTo(5);
    }

    @Test
    void aShortReservationExpiresBehindALongOne() {
        Remote client = cluster.client();
        CommandId longer = client.answer(client.calls.session().reserveId(10 * TIMEOUT_NS));
        CommandId shorter = client.answer(client.calls.session().reserveId(TIMEOUT_NS));
        nodes.clock.advanceNs(TIMEOUT_NS);

        assertThat(cluster.await(client.calls.commands(CallForms.SUBMIT).submit(shorter, Adder.add(1), TIMEOUT_NS)))
                .isEqualTo(new Outcome.Unknown(Reason.FAILED));
        assertThat(cluster.await(client.calls.commands(CallForms.SUBMIT).submit(longer, Adder.add(5), TIMEOUT_NS))
                        .asLong())
                .isEqualTo(5);
        assertThat(whatBecameOf(shorter)).isInstanceOf(Outcome.NotAppended.class);
    }

    private static final class Ids implements OutcomeHandler {
        final Map<Long, CommandId> byCall = new TreeMap<>();

        @Override
        public void onUnknown(long correlationId, Reason reason, CommandId id) {
            byCall.put(correlationId, id);
        }

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {}

        @Override
        public void onNotAppended(long correlationId, Reason reason) {}

        @Override
        public void onUnknown(long correlationId, Reason reason) {}
    }
}
