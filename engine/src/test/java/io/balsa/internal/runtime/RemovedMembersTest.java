package io.balsa.internal.runtime;

import static io.balsa.internal.runtime.SecuredCluster.TIMEOUT;
import static io.balsa.testing.CertifiedClient.client;
import static io.balsa.testing.CertifiedClient.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.BooleanType;
import io.balsa.codec.IntroductionEncoder;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.Envelope;
import io.balsa.node.Counter;
import io.balsa.node.DropReason;
import io.balsa.testing.CertifiedClient;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Rule 41: a removed member is out at once, although its certificate is valid. */
class RemovedMembersTest {
    private final SecuredCluster cluster = new SecuredCluster(Mode.REQUIRE);
    private final Node leader = cluster.nodes.leader();
    private final Node leaver = cluster.nodes.follower();

    @Test
    void itForwardsAndReadsNothingWhileItStillTakesItselfForAMember() {
        cluster.nodes.openSession(leaver);
        removeUnnoticed();
        long dropped = leader.loop.counters().get(DropReason.SENDER);

        leaver.add(7);
        leaver.sum();
        cluster.pass(20);

        assertThat(leaver.count(Counter.FORWARDED)).isGreaterThan(1);
        assertThat(leader.adder.sum()).isZero();
        assertThat(leader.loop.counters().get(DropReason.SENDER)).isGreaterThanOrEqualTo(dropped + 2);
    }

    @Test
    void itStillLearnsOfItsRemoval() {
        removeUnnoticed();
        cluster.pass(5_000);

        cluster.nodes.network.heal();

        cluster.until("it stops", () -> leaver.removal != null);
    }

    @Test
    void itsCertificateIsOfNoUseToAClient() {
        CertifiedClient connected = cluster.client(member(leaver.id));
        assertThat(cluster.add(connected, 1).asLong()).isEqualTo(1);
        long session = leader.adder.session;

        cluster.remove(leaver.id);
        cluster.await(leader.submit(Adder.addAndTell(1, session, 1)));

        Outcome refused = new Outcome.NotAppended(Reason.REMOVED_MEMBER);
        for (CertifiedClient client : List.of(connected, cluster.client(member(leaver.id)))) {
            assertThat(cluster.add(client, 1)).isEqualTo(refused);
            assertThat(cluster.sum(client)).isEqualTo(refused);
            assertThat(cluster.await(client.cluster.transfer(0, TIMEOUT)))
                    .isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.REMOVED_MEMBER));
            assertThat(client.messages).isEmpty();
        }
        assertThat(cluster.sum(cluster.client(member(leader.id))).asLong()).isEqualTo(2);
    }

    @Test
    void itStaysOutAfterARestartOfAllMembers() {
        cluster.remove(leaver.id);
        cluster.until("it stops", () -> leaver.removal != null);

        cluster.nodes.keepNotes();

        assertThat(cluster.sum(cluster.client(member(leaver.id))))
                .isEqualTo(new Outcome.NotAppended(Reason.REMOVED_MEMBER));
    }

    @Test
    void whatItReportsAboutTheMembershipIsNotBelieved() {
        removeUnnoticed();
        byte[] alone = MembershipCodec.encode(Membership.of(List.of(TurnedCluster.member(leaver.id))));
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        IntroductionEncoder introduction = new IntroductionEncoder()
                .wrap(frame, Envelope.LENGTH)
                .index(leader.loop.raft().lastIndex() + 1)
                .term(leader.loop.raft().term())
                .committed(BooleanType.TRUE)
                .putConfiguration(alone, 0, alone.length);
        leaver.loop
                .raft()
                .envelope()
                .write(frame, leader.id, IntroductionEncoder.TEMPLATE_ID, IntroductionEncoder.BLOCK_LENGTH);

        assertThat(leaver.transport.send(leader.id, frame, 0, introduction.limit()))
                .isTrue();
        cluster.pass(100);

        assertThat(leader.removal).isNull();
        assertThat(cluster.await(leader.add(1)).isApplied()).isTrue();
    }

    @Test
    void aLeaderThatIsRemovedAnswersAndHandsOver() {
        long term = leader.loop.raft().term();

        ClusterOutcome outcome =
                cluster.await(leaver.cluster.change(cluster.change().remove(leader.id), TIMEOUT));
        cluster.pass(50);

        assertThat(outcome.isDone()).isTrue();
        assertThat(leaver.loop.raft().term()).isEqualTo(term + 1);
        assertThat(leaver.loop.raft().leaderId()).isNotIn(0, leader.id);
    }

    @Test
    void aNewMemberAddsItselfWithItsOwnCertificate() {
        cluster.remove(leaver.id);
        Node joiner = cluster.nodes.join(4);
        CertifiedClient client = cluster.client(member(4));

        ClusterOutcome outcome =
                cluster.await(client.cluster.change(cluster.change().put(TurnedCluster.member(4)), TIMEOUT));

        assertThat(outcome.isDone()).isTrue();
        assertThat(cluster.await(joiner.add(3)).asLong()).isEqualTo(3);
    }

    /** The others still receive its frames. */
    private void removeUnnoticed() {
        MembershipChange removal = cluster.change().remove(leaver.id);
        for (int id = 1; id <= 3; id++) {
            cluster.nodes.network.link(id, leaver.id).cut();
        }
        assertThat(cluster.await(leader.cluster.change(removal, TIMEOUT)).isDone())
                .isTrue();
    }
}
