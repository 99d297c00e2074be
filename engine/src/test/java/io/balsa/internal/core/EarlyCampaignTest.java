package io.balsa.internal.core;

import static io.balsa.internal.core.Scripted.MS;
import static io.balsa.internal.core.Scripted.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.RoleName;
import io.balsa.codec.VoteKind;
import org.junit.jupiter.api.Test;

/** Rule 87: the hint that the port of the leader, member 2, is closed. */
class EarlyCampaignTest {
    private static Scripted hinted(Scripted node) {
        node.hears(2, Message.Append.of(1)).pass(1).raft.onLeaderPortClosed(false);
        return node.turn();
    }

    private static Scripted ofLowerRank() {
        return new Scripted(Scripted.membersOfPriority(1, 2, 2), new StreamJournal(), Scripted.CONFIG);
    }

    private static boolean grantsPreVote(Scripted node) {
        return node.hears(3, Message.VoteRequest.preVote(2, 9, 1))
                .sentTo(3, Message.VoteReply.class)
                .getLast()
                .granted();
    }

    private static Scripted granted(Scripted node) {
        return node.hears(3, node.lastVoteRequest(3).granted()).turns(2);
    }

    @Test
    void asksForPreVotesAtOnceAndNeedsAMajority() {
        Scripted node = hinted(Scripted.of(3));
        assertThat(node.lastVoteRequest(3).kind()).isEqualTo(VoteKind.PRE_VOTE);
        assertThat(node.raft.term()).isEqualTo(1);
        assertThat(granted(granted(node)).raft.role()).isEqualTo(RoleName.LEADER);
    }

    @Test
    void aLowerRankVotesAtOnceAndCampaignsLater() {
        Scripted node = hinted(ofLowerRank());
        assertThat(grantsPreVote(node)).isTrue();
        node.pass(TIMEOUT_MS / 2 - 1).raft.onLeaderPortClosed(false);
        assertThat(node.raft.role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(node.pass(1).raft.role()).isEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void anAppendUndoesTheHint() {
        Scripted node = hinted(ofLowerRank()).hears(2, Message.Append.of(1));
        assertThat(grantsPreVote(node)).isFalse();
        assertThat(node.pass(TIMEOUT_MS - 1).raft.leaderId()).isEqualTo(2);
    }

    @Test
    void asksAVoterAgainThatHadNoHintYet() {
        Scripted node = hinted(Scripted.of(3));
        node.hears(3, node.lastVoteRequest(3).refused(1)).pass(1);
        assertThat(node.sentTo(3, Message.VoteRequest.class)).hasSize(2);
        assertThat(granted(node).raft.term()).isEqualTo(2);
    }

    @Test
    void leavesTheVotersToACandidateToWhichItHasYielded() {
        Scripted node = hinted(Scripted.of(3));
        assertThat(grantsPreVote(node.hears(3, node.lastVoteRequest(3).refused(1))))
                .isTrue();
        assertThat(node.pass(5).sentTo(3, Message.VoteRequest.class)).hasSize(1);
    }

    @Test
    void aRefusedCampaignAsksLessOftenAndDoesNotDelayTheRegularOne() {
        Scripted node = hinted(Scripted.of(3));
        while (node.nowNs < (TIMEOUT_MS - 1) * MS) {
            node.deliver(3, node.lastVoteRequest(3).refused(1)).pass(1);
        }
        assertThat(node.sentTo(3, Message.VoteRequest.class)).hasSizeBetween(8, 16);
        assertThat(node.lastVoteRequest(3).campaignId()).isEqualTo(1);
        assertThat(node.pass(1).lastVoteRequest(3).campaignId()).isEqualTo(2);
    }

    @Test
    void aSplitVoteIsRepeatedEarlyOnce() {
        Scripted node = granted(hinted(Scripted.of(3)));
        node.hears(3, Message.VoteRequest.vote(2, 0, 0)).pass(TIMEOUT_MS / 4);
        assertThat(node.raft.candidacy().isPreVote()).isTrue();
        granted(node).hears(3, Message.VoteRequest.vote(3, 0, 0)).pass(TIMEOUT_MS - 1);
        assertThat(node.lastVoteRequest(3).kind()).isEqualTo(VoteKind.VOTE);
        assertThat(node.raft.term()).isEqualTo(3);
    }

    @Test
    void thePromiseOfALeaseStillBinds() {
        StreamJournal journal = new StreamJournal();
        journal.keepNote(Pledge.NOTE, new byte[0]);
        Scripted node = hinted(new Scripted(
                Scripted.members(3),
                journal,
                Scripted.CONFIG.toBuilder().leaseClockDriftNs(MS).build()));
        assertThat(grantsPreVote(node)).isFalse();
        assertThat(node.hears(3, Message.VoteRequest.vote(2, 9, 1)).raft.votedFor())
                .isZero();
        assertThat(node.pass(TIMEOUT_MS - 2).sent(Message.VoteRequest.class)).isEmpty();
    }
}
