package io.balsa.internal.runtime;

import static io.balsa.api.Identity.Role.OPERATE;
import static io.balsa.api.Identity.Role.READ;
import static io.balsa.api.Identity.Role.WRITE;
import static io.balsa.internal.runtime.SecuredCluster.TIMEOUT;
import static io.balsa.testing.CertifiedClient.client;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Identity;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.testing.CertifiedClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 40: what each role may do, and that a session belongs to one identity. */
class RolesTest {
    private static final Outcome NEEDS_WRITE = new Outcome.NotAppended(Reason.WRITE_ROLE_NEEDED);
    private static final ClusterOutcome NEEDS_OPERATE = new ClusterOutcome.Refused(ClusterRefusal.OPERATE_ROLE_NEEDED);

    private final SecuredCluster cluster = new SecuredCluster(Mode.REQUIRE);
    private final Node leader = cluster.nodes.leader();

    @Test
    void aReaderReadsAndAddsNothingToTheLog() {
        cluster.nodes.outcome(leader.add(5));
        long lastIndex = leader.loop.raft().lastIndex();
        CertifiedClient reader = cluster.client(client("rita", READ));

        assertThat(cluster.sum(reader).asLong()).isEqualTo(5);
        assertThat(cluster.await(reader.cluster.members(TIMEOUT)).isDone()).isTrue();
        List<CompletableFuture<Outcome>> writes = new ArrayList<>();
        for (int kind : List.of(CallForms.SUBMIT, CallForms.SUBMIT, CallForms.PLAIN, CallForms.PLAIN)) {
            writes.add(reader.call(kind, Adder.add(1)));
        }
        cluster.pass(10);

        assertThat(writes).allSatisfy(write -> assertThat(write).isCompletedWithValue(NEEDS_WRITE));
        assertThat(cluster.add(reader, 1)).isEqualTo(NEEDS_WRITE);
        assertThat(leader.loop.raft().lastIndex()).isEqualTo(lastIndex);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReaderThatAsksForASessionIsToldTheRole(boolean isKeptAlive) {
        SessionCluster sessions = new SessionCluster();
        sessions.nodes.network.security(Mode.REQUIRE);
        SessionCluster.Remote reader = isKeptAlive ? sessions.keptAlive() : sessions.client();
        reader.transport.present(client("rita", READ));

        assertThatThrownBy(reader::session)
                .hasCauseInstanceOf(IllegalStateException.class)
                .hasMessageContaining("role write");
        long askedAtNs = sessions.nodes.clock.nowNs();
        assertThatThrownBy(() -> reader.answer(reader.calls.session().reserveId(TIMEOUT.toNanos())))
                .hasMessageContaining("role write");
        assertThat(sessions.nodes.clock.nowNs() - askedAtNs)
                .as("simulated time")
                .isLessThan(100_000_000);

        reader.transport.present(client("rita", WRITE));
        assertThat(reader.session().id()).isPositive();
    }

    @Test
    void aRefusedClientStopsAsking() {
        cluster.add(cluster.client(client("rita", READ)), 1);
        cluster.pass(1_100);
        long refusals = leader.loop.counters().get(Reason.WRITE_ROLE_NEEDED);

        cluster.pass(3_000);

        assertThat(leader.loop.counters().get(Reason.WRITE_ROLE_NEEDED)).isEqualTo(refusals);
    }

    @Test
    void onlyAnOperatorChangesTheCluster() {
        int other = cluster.nodes.follower().id;
        for (Identity.Role role : List.of(READ, WRITE)) {
            CertifiedClient client = cluster.client(client("walter", role));
            assertThat(List.of(
                            client.cluster.change(cluster.change().remove(other), TIMEOUT),
                            client.cluster.change(cluster.change().putLearner(TurnedCluster.member(4)), TIMEOUT),
                            client.cluster.change(cluster.change().demote(other), TIMEOUT),
                            client.cluster.transfer(other, TIMEOUT),
                            client.cluster.readmit(other, TIMEOUT),
                            client.cluster.resetTime(false, TIMEOUT)))
                    .allSatisfy(call -> assertThat(cluster.await(call)).isEqualTo(NEEDS_OPERATE));
            assertThat(cluster.await(client.call(CallForms.CLUSTER, (byte) 99)))
                    .as("a request that the node cannot read")
                    .isEqualTo(new Outcome.NotAppended(Reason.OPERATE_ROLE_NEEDED));
        }
        assertThat(leader.isLeader()).isTrue();
        assertThat(leader.loop.raft().membership().all()).hasSize(3);

        CertifiedClient operator = cluster.client(client("olga", OPERATE));
        assertThat(cluster.add(operator, 2).asLong()).isEqualTo(2);
        assertThat(cluster.await(operator.cluster.change(cluster.change().remove(other), TIMEOUT))
                        .isDone())
                .isTrue();
    }

    @Test
    void plainTextIsIgnoredEvenIfTheTransportLetsItPass() {
        assertThat(cluster.add(cluster.client(null), 1)).isEqualTo(new Outcome.NotAppended(Reason.NO_LEADER));
        assertThat(leader.count(Counter.CLIENTS)).isZero();
    }

    @Test
    void anotherIdentityGetsASessionOfItsOwn() {
        CertifiedClient client = cluster.client(client("alice", WRITE));
        cluster.add(client, 1);
        long alices = leader.adder.session;

        client.as(client("alice", OPERATE));
        assertThat(cluster.add(client, 1).asLong()).isEqualTo(2);
        assertThat(leader.adder.session).isEqualTo(alices);

        client.as(client("bob", OPERATE));
        assertThat(cluster.add(client, 1).asLong()).isEqualTo(3);
        assertThat(leader.adder.session).isNotEqualTo(alices);
    }

    @Test
    void anotherIdentityDoesNotGetARetainedResult() {
        CertifiedClient client = cluster.client(client("alice", WRITE));
        CompletableFuture<Outcome> unanswered = applyWithoutReply(client);

        client.as(client("bob", WRITE));

        assertThat(cluster.await(unanswered)).isEqualTo(new Outcome.Unknown(Reason.FORGOTTEN));
        assertThat(leader.adder.sum()).isEqualTo(8);
    }

    @Test
    void aCommandInDoubtEndsAtOnceWhenItsClientMayWriteNoLonger() {
        CertifiedClient client = cluster.client(client("alice", WRITE));
        CompletableFuture<Outcome> unanswered = applyWithoutReply(client);

        client.as(client("alice", READ));

        assertThat(cluster.await(unanswered)).isEqualTo(new Outcome.Unknown(Reason.WRITE_ROLE_NEEDED));
        cluster.pass(1_100);
        long refusals = leader.loop.counters().get(Reason.WRITE_ROLE_NEEDED);
        cluster.pass(1_100);
        assertThat(leader.loop.counters().get(Reason.WRITE_ROLE_NEEDED)).isEqualTo(refusals);
    }

    @Test
    void aRenewedCertificateGetsTheRetainedResult() {
        CertifiedClient client = cluster.client(client("alice", WRITE));
        CompletableFuture<Outcome> unanswered = applyWithoutReply(client);

        client.as(client("alice", WRITE));

        assertThat(cluster.await(unanswered).asLong()).isEqualTo(8);
        assertThat(leader.adder.sum()).isEqualTo(8);
    }

    private CompletableFuture<Outcome> applyWithoutReply(CertifiedClient client) {
        cluster.add(client, 1);
        CompletableFuture<Outcome> call = client.call(CallForms.SUBMIT, Adder.add(7));
        client.turn();
        cluster.nodes.until("it is applied", () -> leader.adder.sum() == 8);
        return call;
    }

    @Test
    void messagesReachOnlyTheOwnerOfTheSession() {
        CertifiedClient client = cluster.client(client("alice", WRITE));
        cluster.await(client.call(CallForms.SUBMIT, Adder.addAndTell(1, 0, 1)));
        long alices = leader.adder.session;
        cluster.until("a message", () -> !client.messages.isEmpty());

        client.as(client("bob", WRITE));
        for (int i = 0; i < 300; i++) {
            leader.submit(Adder.addAndTell(1, alices, 1));
            cluster.pass(1);
        }

        assertThat(cluster.sum(client).asLong()).isGreaterThan(250);
        assertThat(client.messages).containsExactly(1L);
    }

    @Test
    void aCommandWithoutASessionCannotNameSomebodysSession() {
        cluster.add(cluster.client(client("alice", WRITE)), 1);
        long alices = leader.adder.session;

        CertifiedClient bob = cluster.client(client("bob", WRITE), alices);
        assertThat(cluster.await(bob.call(CallForms.PLAIN, Adder.add(1))).asLong())
                .isEqualTo(2);

        assertThat(leader.adder.caller).isEqualTo(new Identity("bob", WRITE));
        assertThat(leader.adder.session).isNotEqualTo(alices);
    }
}
