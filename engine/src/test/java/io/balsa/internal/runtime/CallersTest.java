package io.balsa.internal.runtime;

import static io.balsa.api.Identity.Role.OPERATE;
import static io.balsa.api.Identity.Role.READ;
import static io.balsa.api.Identity.Role.WRITE;
import static io.balsa.testing.CertifiedClient.client;
import static io.balsa.testing.CertifiedClient.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Identity;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.testing.CertifiedClient;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Rule 42: the state machine learns who called, and every replica learns the same. */
class CallersTest {
    private static final Identity ALICE = new Identity("alice", WRITE);
    private static final Identity BOB = new Identity("böb", OPERATE);

    @Test
    void everyReplicaSeesTheCallerAlsoOnReplay() {
        SecuredCluster cluster = new SecuredCluster(Mode.REQUIRE);
        CertifiedClient alice = cluster.client(client("alice", WRITE));
        CertifiedClient bob = cluster.client(client("böb", OPERATE));

        cluster.add(alice, 1);
        assertAllSee(cluster, 1, ALICE);
        cluster.add(bob, 1);
        assertAllSee(cluster, 2, BOB);
        Node former = cluster.nodes.leader();
        cluster.nodes.kill(former);
        cluster.add(bob, 1);
        cluster.add(alice, 1);
        cluster.nodes.start(former.id);

        assertAllSee(cluster, 4, ALICE);
    }

    @Test
    void anIdentityIsWrittenOnceInATerm() {
        SecuredCluster cluster = new SecuredCluster(Mode.REQUIRE);
        CertifiedClient alice = cluster.client(client("alice", WRITE));
        long first = ((Outcome.Applied) cluster.add(alice, 1)).index();

        assertThat(((Outcome.Applied) cluster.add(alice, 1)).index()).isEqualTo(first + 1);
    }

    @Test
    void callsOfAMembersProcessNameThatMember() {
        SecuredCluster cluster = new SecuredCluster(Mode.REQUIRE);
        Node leader = cluster.nodes.leader();
        Node follower = cluster.nodes.follower();

        cluster.await(leader.add(1));
        assertAllSee(cluster, 1, member(leader.id).identity());
        cluster.await(follower.add(1));
        assertAllSee(cluster, 2, member(follower.id).identity());

        cluster.await(follower.sum());
        assertThat(follower.adder.asker).isEqualTo(member(follower.id).identity());
        cluster.sum(cluster.client(client("rita", READ)));
        assertThat(leader.adder.asker).isEqualTo(new Identity("rita", READ));
    }

    @Test
    void withoutTlsTheLogHasNoCallers() {
        SecuredCluster cluster = new SecuredCluster(Mode.OFF);
        Node leader = cluster.nodes.leader();
        long before = leader.loop.raft().lastIndex();

        cluster.await(leader.add(1));
        cluster.await(leader.sum());

        assertThat(leader.loop.raft().lastIndex()).as("a session and a command").isEqualTo(before + 2);
        assertThat(leader.adder.caller).isNull();
        assertThat(leader.adder.asker).isNull();
    }

    @Test
    void aSessionGoesOnFromPlainTextToTlsAndBack() {
        SecuredCluster cluster = new SecuredCluster(Mode.OFF);
        Node leader = cluster.nodes.leader();
        CertifiedClient client = cluster.client(null);
        cluster.add(client, 1);
        long session = leader.adder.session;

        cluster.nodes.network.security(Mode.PREFER);
        CompletableFuture<Outcome> inFlight = client.call(CallForms.SUBMIT, Adder.add(1));
        client.turn();
        client.as(client("alice", WRITE));
        assertThat(cluster.await(inFlight).asLong()).isEqualTo(2);
        assertThat(cluster.add(client, 1).asLong()).isEqualTo(3);
        assertAllSee(cluster, 3, ALICE);
        assertThat(leader.adder.session).isEqualTo(session);

        assertThat(cluster.add(client.as(null), 1).asLong()).isEqualTo(4);
        assertThat(leader.adder.caller).isNull();
        assertThat(leader.adder.session).isEqualTo(session);

        cluster.add(client.as(client("bob", WRITE)), 1);
        assertThat(leader.adder.session).as("it is Alice's by now").isNotEqualTo(session);
    }

    @Test
    void aLinkThatChangesToTlsLosesTheRightsOfPlainText() {
        SecuredCluster cluster = new SecuredCluster(Mode.PREFER);
        CertifiedClient client = cluster.client(null);
        assertThat(cluster.add(client, 1).isApplied()).isTrue();

        client.transport.upgrade(client("rita", READ));
        cluster.nodes.network.security(Mode.REQUIRE);

        assertThat(cluster.add(client, 1)).isEqualTo(new Outcome.NotAppended(Reason.WRITE_ROLE_NEEDED));
    }

    @Test
    void aSnapshotKeepsCallersAndOwners() {
        SecuredCluster cluster = new SecuredCluster(Mode.REQUIRE);
        cluster.nodes.keepSnapshots(TestConfigs.snapshots(1 << 20));
        cluster.nodes.keepNotes();
        CertifiedClient alice = cluster.client(client("alice", WRITE));
        cluster.add(cluster.client(client("böb", OPERATE)), 1);
        cluster.add(alice, 1);
        Node follower = cluster.nodes.follower();
        assertAllSee(cluster, 2, ALICE);
        long alices = follower.adder.session;
        follower.loop.wantSnapshot();
        cluster.until("a snapshot", () -> follower.loop.snapshotIndex() > alices);

        cluster.nodes.kill(follower);
        Node restored = cluster.nodes.start(follower.id);
        assertThat(restored.adder.sum()).isEqualTo(2);

        alice.as(client("böb", OPERATE));
        CompletableFuture<Outcome> call = alice.call(CallForms.SUBMIT, Adder.add(1));
        assertThat(cluster.await(call).asLong()).isEqualTo(3);
        assertAllSee(cluster, 3, BOB);
        assertThat(restored.adder.added).containsExactly(1L);
        assertThat(restored.adder.session).isNotEqualTo(alices);
    }

    @Test
    void whereTlsIsRequiredAnAbsentMemberDoesNotHideCallers() {
        SecuredCluster cluster = new SecuredCluster(Mode.REQUIRE);
        cluster.nodes.kill(Objects.requireNonNull(cluster.nodes.nodes.get(3)));

        cluster.add(cluster.client(client("alice", WRITE)), 1);

        assertAllSee(cluster, 1, ALICE);
    }

    private static void assertAllSee(SecuredCluster cluster, long sum, Identity caller) {
        cluster.until(
                "all have applied it",
                () -> cluster.nodes.nodes.values().stream().allMatch(n -> n.adder.sum() == sum));
        assertThat(cluster.nodes.nodes.values())
                .allSatisfy(node -> assertThat(node.adder.caller).isEqualTo(caller));
    }
}
