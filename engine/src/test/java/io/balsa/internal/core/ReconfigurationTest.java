package io.balsa.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.api.PeerState;
import io.balsa.api.RoleName;
import io.balsa.codec.EntryType;
import io.balsa.config.RaftConfig;
import io.balsa.internal.membership.ChangeState;
import io.balsa.internal.membership.MembershipCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** §6: members change through a joint configuration, and new ones learn the log first (dissertation §4.2.1). */
class ReconfigurationTest {
    private static final Member FOUR = new Member(4, "host4:9000", Member.DEFAULT_PRIORITY);
    private static final Member FIVE = new Member(5, "host5:9000", Member.DEFAULT_PRIORITY);

    private final Scripted leader = Scripted.of(3).leadsEstablished();

    private MembershipChange change() {
        return MembershipChange.from(leader.raft.members().configurationIndex());
    }

    private void begin(MembershipChange change) {
        assertThat(leader.raft.members().change(change)).isNull();
        leader.turn();
    }

    /** These answer the round that precedes the joint configuration (Rule 32). */
    private static void confirm(Scripted node, Integer... peers) {
        node.turn();
        List.of(peers).forEach(node::acknowledge);
        node.turn();
    }

    /** These answer a few heartbeats. */
    private void hear(Integer... peers) {
        for (int i = 0; i < 3; i++) {
            leader.pass(Scripted.HEARTBEAT_MS);
            List.of(peers).forEach(leader::acknowledge);
            leader.turn();
        }
    }

    private static List<Integer> ids(List<Member> members) {
        return members.stream().map(Member::id).toList();
    }

    @Test
    void aNewMemberLearnsTheLogAndIsInNoQuorum() {
        long last = leader.raft.lastIndex();
        begin(change().put(FOUR));
        assertThat(ids(leader.raft.membership().learners())).containsExactly(4);
        assertThat(leader.lastAppend(4).prevLogIndex()).isEqualTo(last);
        assertThat(leader.raft.lastIndex()).as("nothing in the log yet").isEqualTo(last);

        leader.append("a");
        leader.turn();
        leader.acknowledge(4).turn();
        assertThat(leader.raft.commitIndex()).isEqualTo(last);
    }

    @Test
    void aVoterIsReplacedOnlyByAMemberThatHasAppliedTheLog() {
        long last = leader.raft.lastIndex();
        begin(change().put(FOUR).remove(3));

        hearFromFour(30, reply -> Wire.havingApplied(4, 1, reply, last - 1));
        assertThat(leader.raft.lastIndex()).isEqualTo(last);

        hearFromFour(3, reply -> Wire.havingApplied(4, 1, reply, last));
        assertThat(ids(leader.raft.membership().voters())).containsExactly(1, 2, 4);
    }

    private void hearFromFour(int heartbeats, Function<Message.AppendReply, byte[]> encoding) {
        for (int i = 0; i < heartbeats; i++) {
            leader.pass(Scripted.HEARTBEAT_MS);
            leader.acknowledge(2)
                    .deliverBytes(encoding.apply(leader.lastAppend(4).accepted()))
                    .turn();
        }
    }

    @Test
    void aLearnerThatHasCaughtUpIsPromotedByItself() {
        begin(change().put(FOUR));
        hear(4);
        confirm(leader, 2);
        Membership joint = leader.raft.membership();
        assertThat(ids(joint.voters())).containsExactly(1, 2, 3, 4);
        assertThat(ids(joint.outgoing())).containsExactly(1, 2, 3);
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.UNDER_WAY);
        hear(2, 3, 4);
        assertThat(leader.raft.membership().isJoint()).isFalse();
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.DONE);
        assertThat(leader.raft.members().configurationIndex()).isEqualTo(leader.raft.commitIndex());
    }

    @Test
    void aLearnerThatIsPromotedKeepsWhatItAcknowledged() {
        begin(change().put(FOUR));
        leader.acknowledge(4).turn();
        confirm(leader, 2, 4);
        assertThat(leader.raft.membership().isJoint()).isTrue();
        assertThat(leader.raft.peers())
                .filteredOn(peer -> peer.nodeId() == 4)
                .allMatch(peer -> peer.matchIndex() > 0 && peer.state() == PeerState.REPLICATE)
                .hasSize(1);
    }

    @Test
    void aJointConfigurationNeedsAMajorityOfBothHalves() {
        begin(change().put(FOUR).put(FIVE).remove(2, 3));
        hear(4, 5);
        confirm(leader, 2);
        long joint = leader.raft.members().configurationIndex();
        assertThat(leader.raft.membership().isJoint()).isTrue();
        hear(4, 5);
        assertThat(leader.raft.commitIndex()).isLessThan(joint);
        hear(2);
        assertThat(leader.raft.commitIndex()).isGreaterThanOrEqualTo(joint);
        hear(4, 5);
        assertThat(ids(leader.raft.membership().all())).containsExactly(1, 4, 5);
    }

    @Test
    void aMemberMovesToAnotherAddress() {
        Member moved = new Member(3, "elsewhere:9000", 7);
        begin(change().put(moved));
        hear(2, 3);
        assertThat(leader.raft.membership().find(3)).isEqualTo(moved);
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.DONE);
    }

    @Test
    void oneChangeAtATime() {
        begin(change().put(FOUR));
        assertThat(leader.raft.members().change(change().remove(3))).isEqualTo(ClusterRefusal.CHANGE_UNDER_WAY);
        hear(4);
        assertThat(leader.raft.members().change(change().remove(3))).isEqualTo(ClusterRefusal.CHANGE_UNDER_WAY);
    }

    /** Nothing is under way, as far as anybody can see. */
    @Test
    void aNewLeaderTakesAChangeBeforeItKnowsThatItsConfigurationIsCommitted() {
        Scripted next = Scripted.of(3);
        next.hears(2, Message.Append.of(1).with(List.of(configuration(1, 1, Scripted.members(3)))));
        next.leads();
        assertThat(next.raft.commitIndex()).isZero();
        assertThat(next.raft.members().change(MembershipChange.from(1).remove(3)))
                .isNull();
        next.turns(2);
        assertThat(next.raft.membership()).isEqualTo(Scripted.members(3));
        next.acknowledge(2).turns(2);
        confirm(next, 2);
        next.turn();
        assertThat(next.raft.membership().isJoint()).isTrue();
        next.acknowledge(2).turns(2);
        next.acknowledge(2).turns(2);
        assertThat(next.raft.members().changeState()).isEqualTo(ChangeState.DONE);
    }

    @Test
    void aChangeIsToldAsJointUntilItsEndIsCommitted() {
        begin(change().remove(3));
        confirm(leader, 2);
        long joint = leader.raft.members().configurationIndex();
        while (leader.raft.membership().isJoint()) {
            leader.pass(Scripted.HEARTBEAT_MS).acknowledge(2).turn();
        }
        assertThat(leader.raft.commitIndex()).isEqualTo(joint);
        assertThat(leader.raft.members().told().membership().isJoint()).isTrue();
        assertThat(leader.raft.members().told().index()).isEqualTo(joint);
        assertThat(leader.raft.members().change(MembershipChange.from(joint + 1).remove(2)))
                .isEqualTo(ClusterRefusal.CHANGE_UNDER_WAY);
        hear(2);
        assertThat(leader.raft.members().told().membership()).isEqualTo(Scripted.members(2));
    }

    @Test
    void aChangeOfAnotherConfigurationIsRefused() {
        MembershipChange late = change().remove(2);
        begin(change().remove(3));
        hear(2);
        hear(2);
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.DONE);
        assertThat(leader.raft.members().change(late)).isEqualTo(ClusterRefusal.OUTDATED);
    }

    @Test
    void whatCannotBeIsRefused() {
        assertThat(leader.raft.members().change(change().remove(9))).isEqualTo(ClusterRefusal.UNKNOWN_MEMBER);
        assertThat(leader.raft.members().change(change().remove(1, 2, 3))).isEqualTo(ClusterRefusal.NO_VOTER);
        assertThat(leader.raft.members().change(change().put(new Member(4, "host3:9000", 1))))
                .isEqualTo(ClusterRefusal.ADDRESS_TAKEN);
        begin(change().remove(3));
        hear(2);
        hear(2);
        assertThat(leader.raft.members().change(change().put(new Member(3, "host3:9000", 1))))
                .isEqualTo(ClusterRefusal.ID_TAKEN);
    }

    @Test
    void aChangeThatOnlySilentMembersCouldCommitIsRefused() {
        for (int i = 0; i <= Scripted.TIMEOUT_MS / Scripted.HEARTBEAT_MS; i++) {
            leader.pass(Scripted.HEARTBEAT_MS).acknowledge(2).turn();
        }
        assertThat(leader.raft.members().change(change().remove(2))).isEqualTo(ClusterRefusal.NO_MAJORITY);
        assertThat(leader.raft.members().change(change().remove(3))).isNull();
    }

    @Test
    void aChangeWithASilentNewMemberIsUndone() {
        long last = leader.raft.lastIndex();
        begin(change().put(FOUR));
        long silenceMs = Scripted.CONFIG.changes().learnerSilenceNs() / Scripted.MS;
        for (long ms = 0; ms <= silenceMs; ms += Scripted.HEARTBEAT_MS) {
            leader.pass(Scripted.HEARTBEAT_MS);
            leader.acknowledge(2).acknowledge(3);
        }
        leader.turn();
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.REFUSED);
        assertThat(leader.raft.members().changeRefusal()).isEqualTo(ClusterRefusal.SILENT_MEMBER);
        assertThat(leader.raft.membership()).isEqualTo(Scripted.members(3));
        assertThat(leader.raft.lastIndex()).isEqualTo(last);
    }

    @Test
    void aNewMemberThatStartsLateIsWaitedFor() {
        RaftConfig patient = Scripted.CONFIG.toBuilder()
                .changes(new RaftConfig.Changes(
                        60_000 * Scripted.MS,
                        500 * Scripted.MS,
                        0,
                        3000 * Scripted.MS,
                        0,
                        RaftConfig.Changes.USUAL.bootstrapWaitNs(),
                        RaftConfig.Changes.USUAL.upgradeWaitNs(),
                        RaftConfig.Changes.USUAL.lostMemberContactNs()))
                .build();
        Scripted waiting = new Scripted(Scripted.members(3), new StreamJournal(), patient).leadsEstablished();
        MembershipChange adding = MembershipChange.from(waiting.raft.members().configurationIndex())
                .put(FOUR);
        assertThat(waiting.raft.members().change(adding)).isNull();
        passWithoutNewMember(waiting, 2000);
        assertThat(waiting.raft.members().changeState()).isEqualTo(ChangeState.UNDER_WAY);
        passWithoutNewMember(waiting, 1000);
        assertThat(waiting.raft.members().changeRefusal()).isEqualTo(ClusterRefusal.SILENT_MEMBER);
    }

    private static void passWithoutNewMember(Scripted node, long timeMs) {
        for (long ms = 0; ms <= timeMs; ms += Scripted.HEARTBEAT_MS) {
            node.pass(Scripted.HEARTBEAT_MS);
            node.acknowledge(2).acknowledge(3);
        }
        node.turn();
    }

    @Test
    void aLeaderThatIsReplacedForgetsItsLearners() {
        begin(change().put(FOUR));
        leader.hears(2, Message.Append.of(leader.raft.term() + 1));
        assertThat(leader.raft.membership()).isEqualTo(Scripted.members(3));
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.LOST);
    }

    @Test
    void aLeaderThatIsReplacedLearnsWhatBecameOfItsJointConfiguration() {
        begin(change().remove(3));
        confirm(leader, 2);
        long joint = leader.raft.members().configurationIndex();
        long term = leader.raft.term() + 1;
        leader.hears(2, Message.Append.of(term).after(joint - 1, term - 1).entries(term));
        assertThat(leader.raft.membership()).isEqualTo(Scripted.members(3));
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.UNDER_WAY);
        leader.hears(2, Message.Append.of(term).request(2).after(joint, term).commit(joint));
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.LOST);
    }

    @Test
    void aNewLeaderEndsTheJointConfigurationOfItsLog() {
        Membership joint =
                new Membership(Scripted.members(2).voters(), Scripted.members(3).voters(), List.of());
        Scripted follower = Scripted.of(3);
        follower.hears(2, Message.Append.of(1).with(List.of(configuration(1, 1, joint))));
        follower.leads();
        follower.acknowledge(2).acknowledge(3).turns(2);
        follower.acknowledge(2).turns(2);
        assertThat(follower.raft.membership()).isEqualTo(Scripted.members(2));
    }

    private static Message.Entry configuration(long index, long term, Membership membership) {
        String payload = new String(MembershipCodec.encode(membership), StandardCharsets.ISO_8859_1);
        return new Message.Entry(index, term, EntryType.CONFIGURATION, payload);
    }

    @Test
    void aLeaderThatRemovesItselfLeadsUntilThatIsCommittedAndHandsOver() {
        begin(change().remove(1));
        confirm(leader, 2, 3);
        hear(2, 3);
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.DONE);
        assertThat(leader.raft.role()).isEqualTo(RoleName.LEADER);
        assertThat(leader.sent(Message.CampaignNow.class)).isNotEmpty();
        assertThat(leader.removedAt).isEmpty();
        long term = leader.raft.term();
        leader.hears(
                2,
                Message.VoteRequest.vote(term + 1, leader.raft.lastIndex(), term)
                        .ofSuccessor());
        leader.turn();
        assertThat(leader.raft.role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(leader.removedAt).containsExactly(leader.raft.members().configurationIndex());
    }

    @Test
    void aLeaderThatIsReplacedHandsOverToAnOldMember() {
        begin(change().remove(1).put(FOUR));
        for (int round = 0; round < 6; round++) {
            leader.acknowledge(2).acknowledge(3).pass(1).acknowledge(4).turns(2);
        }
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.DONE);
        assertThat(leader.sent(Message.CampaignNow.class)).isNotEmpty();
        assertThat(leader.sentTo(4, Message.CampaignNow.class)).isEmpty();
    }

    @Test
    void aRemovedMemberCampaignsUntilItsRemovalIsCommitted() {
        Membership joint = new Membership(
                Scripted.members(3).voters().subList(1, 2), Scripted.members(2).voters(), List.of());
        Membership after = Membership.of(joint.voters());
        Scripted removed = Scripted.of(2);
        removed.hears(2, Message.Append.of(1).with(List.of(configuration(1, 1, Scripted.members(2)))));
        removed.hears(2, Message.Append.of(1).request(2).after(1, 1).with(List.of(configuration(2, 1, joint))));
        removed.hears(2, Message.Append.of(1).request(3).after(2, 1).with(List.of(configuration(3, 1, after))));
        removed.pass(20 * Scripted.TIMEOUT_MS).turn();
        assertThat(removed.sentTo(2, Message.VoteRequest.class)).isNotEmpty();
        removed.hears(2, Message.Append.of(1).request(4).after(3, 1).commit(3));
        removed.sent().clear();
        removed.pass(20 * Scripted.TIMEOUT_MS).turn();
        assertThat(removed.sent(Message.VoteRequest.class)).isEmpty();
    }

    @Test
    void aRemovedLeaderGoesAlsoWhenNobodyFollows() {
        begin(change().remove(1));
        hear(2, 3);
        leader.pass(Scripted.TIMEOUT_MS - Scripted.HEARTBEAT_MS)
                .acknowledge(2)
                .acknowledge(3)
                .pass(2 * Scripted.HEARTBEAT_MS);
        leader.turns(2);
        assertThat(leader.raft.role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(leader.removedAt).hasSize(1);
        leader.pass(100 * Scripted.TIMEOUT_MS);
        assertThat(leader.raft.role()).as("disturbs nobody").isEqualTo(RoleName.FOLLOWER);
    }

    @Test
    void aMemberIsToldOfItsRemoval() {
        Scripted member = Scripted.of(3);
        Membership others = Membership.of(Scripted.members(3).voters().subList(1, 3));
        member.hears(2, Message.Append.of(1).commit(1).with(List.of(configuration(1, 1, Scripted.members(3)))));
        member.hears(2, new Message.Introduction(9, 4, false, others));
        assertThat(member.removedAt).as("not committed").isEmpty();
        member.hears(2, new Message.Introduction(9, 4, true, others));
        assertThat(member.removedAt).containsExactly(9L);
    }

    @Test
    void anOlderConfigurationRemovesNobody() {
        Scripted member = new Scripted(4, Scripted.members(4), new StreamJournal(), Scripted.CONFIG);
        member.hears(1, Message.Append.of(3).with(List.of(configuration(1, 3, Scripted.members(4)))));
        member.hears(2, new Message.Introduction(1, 2, true, Scripted.members(3)));
        assertThat(member.removedAt).isEmpty();
    }

    @Test
    void aNewMemberWhoseAdmissionWasOverwrittenWasNeverRemoved() {
        Membership three = Scripted.members(3);
        Membership four = Scripted.members(4);
        Membership waiting =
                new Membership(List.of(), List.of(), List.of(four.voters().getLast()));
        Membership joint = new Membership(four.voters(), three.voters(), List.of());
        Scripted joiner = new Scripted(4, waiting, new StreamJournal(), Scripted.CONFIG);
        joiner.hears(1, Message.Append.of(1).with(List.of(configuration(1, 1, three))));
        joiner.hears(
                1, Message.Append.of(1).request(2).after(1, 1).commit(1).with(List.of(configuration(2, 1, joint))));
        joiner.hears(2, new Message.Introduction(5, 2, true, three));
        assertThat(joiner.removedAt).isEmpty();

        joiner.hears(2, new Message.Introduction(6, 2, true, four));
        joiner.hears(2, new Message.Introduction(9, 2, true, three));
        assertThat(joiner.removedAt).as("admitted, and removed").containsExactly(9L);
    }

    /** The others would call it where nobody listens yet. So whoever leads next moves it. */
    @Test
    void aLeaderThatMovesItselfHandsOverFirst() {
        long last = leader.raft.lastIndex();
        begin(change().put(new Member(1, "elsewhere:9000", 1)));
        hear(2, 3);
        assertThat(leader.sent(Message.CampaignNow.class)).isNotEmpty();
        assertThat(leader.raft.lastIndex()).as("nothing in the log yet").isEqualTo(last);
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.UNDER_WAY);
        leader.hears(2, Message.Append.of(leader.raft.term() + 1));
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.LOST);
    }

    @Test
    void aLeaderThatNobodyFollowsMovesItselfAllTheSame() {
        begin(change().put(new Member(1, "elsewhere:9000", 1)));
        for (long ms = 0; ms <= Scripted.TIMEOUT_MS; ms += Scripted.HEARTBEAT_MS) {
            hear(2, 3);
        }
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.DONE);
        assertThat(leader.raft.role()).isEqualTo(RoleName.LEADER);
    }

    @Test
    void aLeaderThatChangesOnlyItsPriorityStays() {
        begin(change().put(new Member(1, "host1:9000", 9)));
        hear(2, 3);
        assertThat(leader.sent(Message.CampaignNow.class)).isEmpty();
        assertThat(leader.raft.members().changeState()).isEqualTo(ChangeState.DONE);
    }
}
