package io.balsa.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterRefusal;
import io.balsa.api.RoleName;
import io.balsa.codec.VoteKind;
import io.balsa.config.RaftConfig;
import org.junit.jupiter.api.Test;

/** Dissertation §3.10: leadership is handed over. */
class TransferTest {
    private static final long MS = Scripted.MS;

    private final Scripted leader = Scripted.of(3).leadsEstablished();

    @Test
    void theLeaderTakesNoCommandsMeanwhile() {
        assertThat(leader.raft.members().transfer(3)).isNull();
        assertThat(leader.append("a")).isEqualTo(Raft.NOT_LEADER);
        assertThat(leader.raft.takesCommands()).isFalse();
    }

    @Test
    void theSuccessorIsToldOnceItHasEverything() {
        leader.append("a");
        leader.raft.members().transfer(3);
        leader.turn();
        assertThat(leader.sent(Message.CampaignNow.class)).isEmpty();
        leader.acknowledge(3).turn();
        assertThat(leader.sentTo(3, Message.CampaignNow.class))
                .containsExactly(new Message.CampaignNow(leader.raft.term(), leader.raft.lastIndex()));
        assertThat(leader.sentTo(2, Message.CampaignNow.class)).isEmpty();
    }

    @Test
    void theLeaderTakesCommandsAgainAfterAnElectionTimeout() {
        leader.raft.members().transfer(3);
        for (int i = 0; i <= Scripted.TIMEOUT_MS / Scripted.HEARTBEAT_MS; i++) {
            leader.pass(Scripted.HEARTBEAT_MS).acknowledge(2);
        }
        leader.turn();
        assertThat(leader.raft.role()).isEqualTo(RoleName.LEADER);
        assertThat(leader.raft.takesCommands()).isTrue();
        assertThat(leader.append("a")).isPositive();
    }

    @Test
    void aSuccessorThatIsToldAtTheLastMomentGetsTimeToCampaign() {
        leader.append("a");
        leader.raft.members().transfer(3);
        for (int i = 0; i < Scripted.TIMEOUT_MS / Scripted.HEARTBEAT_MS; i++) {
            leader.pass(Scripted.HEARTBEAT_MS).acknowledge(2);
        }
        leader.acknowledge(3).turn();
        assertThat(leader.sentTo(3, Message.CampaignNow.class)).isNotEmpty();
        leader.pass(Scripted.HEARTBEAT_MS / 2).turn();
        assertThat(leader.raft.takesCommands()).isFalse();
        leader.pass(Scripted.HEARTBEAT_MS).turn();
        assertThat(leader.raft.takesCommands()).isTrue();
    }

    @Test
    void theBestIsWhoeverHasTheHighestPriorityAndTheLongestLog() {
        leader.append("a");
        leader.turn().acknowledge(3).turn();
        assertThat(leader.raft.members().transfer(0)).isNull();
        leader.turn();
        assertThat(leader.sentTo(3, Message.CampaignNow.class)).isNotEmpty();
    }

    @Test
    void whatCannotBeIsRefused() {
        assertThat(leader.raft.members().transfer(9)).isEqualTo(ClusterRefusal.UNKNOWN_MEMBER);
        assertThat(leader.raft.members().transfer(2)).isNull();
        assertThat(leader.raft.members().transfer(3)).isEqualTo(ClusterRefusal.TRANSFER_UNDER_WAY);
        assertThat(Scripted.of(1).leads().raft.members().transfer(0)).isEqualTo(ClusterRefusal.NO_SUCCESSOR);
    }

    @Test
    void theSuccessorCampaignsAtOnceAndWithoutPreVote() {
        Scripted follower = Scripted.of(3);
        follower.hears(2, Message.Append.of(1).entries(1));
        follower.hears(2, new Message.CampaignNow(1, 1)).turn();
        assertThat(follower.lastVoteRequest(3).kind()).isEqualTo(VoteKind.TRANSFER);
        assertThat(follower.lastVoteRequest(3).term()).isEqualTo(2);
        follower.hears(2, follower.lastVoteRequest(2).granted()).turn();
        assertThat(follower.raft.role()).isEqualTo(RoleName.LEADER);
    }

    @Test
    void aLateMessageChangesNothing() {
        Scripted follower = Scripted.of(3);
        follower.hears(2, Message.Append.of(1).entries(1, 1));
        follower.hears(2, new Message.CampaignNow(1, 1));
        follower.hears(3, new Message.CampaignNow(1, 2));
        assertThat(follower.raft.term()).isEqualTo(1);
        assertThat(follower.raft.role()).isEqualTo(RoleName.FOLLOWER);
    }

    @Test
    void whoHearsALeaderVotesForItsSuccessor() {
        Scripted follower = Scripted.of(3);
        follower.hears(2, Message.Append.of(1).entries(1));
        follower.hears(3, Message.VoteRequest.vote(2, 1, 1)).turn();
        assertThat(follower.raft.term()).isEqualTo(1);
        follower.hears(3, Message.VoteRequest.vote(2, 1, 1).ofSuccessor()).turn();
        assertThat(follower.raft.votedFor()).isEqualTo(3);
    }

    @Test
    void aNewLeadershipBeginsWithoutATransfer() {
        leader.raft.members().transfer(3);
        leader.hears(3, Message.Append.of(leader.raft.term() + 1));
        leader.pass(2 * Scripted.TIMEOUT_MS);
        leader.leads();
        assertThat(leader.raft.takesCommands()).isTrue();
    }

    @Test
    void leadershipGoesBackToTheHighestPriority() {
        Scripted low = new Scripted(Scripted.membersOfPriority(1, 1, 5), new StreamJournal(), Scripted.CONFIG);
        low.pass(10 * Scripted.TIMEOUT_MS);
        low.leadsEstablished();
        hearsAll(low, Scripted.HEARTBEAT_MS);
        long delayMs = Scripted.CONFIG.changes().priorityDelayNs() / Scripted.MS;
        for (long ms = 0; ms < delayMs; ms += Scripted.HEARTBEAT_MS) {
            assertThat(low.raft.takesCommands()).isTrue();
            acknowledge(low.pass(Scripted.HEARTBEAT_MS), 2);
            acknowledge(low, 3);
        }
        low.turns(2).pass(Scripted.HEARTBEAT_MS);
        assertThat(low.sentTo(3, Message.CampaignNow.class)).isNotEmpty();
    }

    @Test
    void leadershipWaitsForTheBestMemberAlthoughAnotherWasFitEarlier() {
        Scripted low = new Scripted(Scripted.membersOfPriority(1, 2, 3), new StreamJournal(), Scripted.CONFIG);
        low.pass(10 * Scripted.TIMEOUT_MS);
        low.leadsEstablished();
        for (long ms = 0; ms < 3 * Scripted.TIMEOUT_MS; ms += Scripted.HEARTBEAT_MS) {
            acknowledge(low.pass(Scripted.HEARTBEAT_MS), 2);
        }

        hearsAll(low, Scripted.CONFIG.changes().priorityDelayNs() / MS + 3 * Scripted.HEARTBEAT_MS);

        assertThat(low.sentTo(2, Message.CampaignNow.class)).isEmpty();
        assertThat(low.sentTo(3, Message.CampaignNow.class)).isNotEmpty();
    }

    /** Rule 16: before its journal counts as stalled, a leader leaves its office to a member whose disk works. */
    @Test
    void aLeaderWithASlowDiskHandsOverOnceForEachWrite() {
        long limitMs = 300;
        RaftConfig config = Scripted.CONFIG.toBuilder()
                .changes(new RaftConfig.Changes(
                        MS,
                        MS,
                        0,
                        MS,
                        limitMs * MS,
                        RaftConfig.Changes.USUAL.bootstrapWaitNs(),
                        RaftConfig.Changes.USUAL.upgradeWaitNs(),
                        RaftConfig.Changes.USUAL.lostMemberContactNs()))
                .build();
        Scripted slow = new Scripted(Scripted.members(3), new StreamJournal(), config).leadsEstablished();
        slow.diskIsFast = false;
        slow.append("a");
        slow.turn();
        answer(slow, limitMs - Scripted.HEARTBEAT_MS);
        assertThat(slow.raft.takesCommands()).isTrue();
        answer(slow, 3 * Scripted.HEARTBEAT_MS);
        assertThat(slow.raft.takesCommands()).isFalse();
        assertThat(slow.sent(Message.CampaignNow.class)).isNotEmpty();
        answer(slow, 2 * Scripted.TIMEOUT_MS);
        assertThat(slow.raft.takesCommands()).as("nobody took over").isTrue();
    }

    private static void answer(Scripted node, long timeMs) {
        for (long ms = 0; ms < timeMs; ms += Scripted.HEARTBEAT_MS) {
            node.pass(Scripted.HEARTBEAT_MS).acknowledge(2).acknowledge(3);
        }
        node.turn();
    }

    /** It reaches only this leader, so it never wins: the others must not pay for that again and again. */
    @Test
    void whoDoesNotWinIsAskedLessAndLessOftenByLaterLeadershipsToo() {
        Scripted node = new Scripted(Scripted.membersOfPriority(2, 3, 1, 1, 1), new StreamJournal(), Scripted.CONFIG);
        node.pass(2 * Scripted.TIMEOUT_MS);
        node.leadsEstablished();
        long delayMs = Scripted.CONFIG.changes().priorityDelayNs() / MS;
        hearsAll(node, delayMs + 3 * Scripted.HEARTBEAT_MS);
        assertThat(node.sentTo(2, Message.CampaignNow.class)).isNotEmpty();

        long askedAtNs = node.nowNs - 2 * Scripted.HEARTBEAT_MS * MS;
        campaignsInVain(node);
        hearsAll(node, 2 * delayMs - (node.nowNs - askedAtNs) / MS - 2 * Scripted.HEARTBEAT_MS);
        assertThat(node.sent(Message.CampaignNow.class)).isEmpty();
        hearsAll(node, 4 * Scripted.HEARTBEAT_MS);
        assertThat(node.sentTo(2, Message.CampaignNow.class)).isNotEmpty();

        node.hears(2, Message.Append.of(node.raft.term() + 1).after(1, 1));
        // Without a handover, it would have a penalty for the lost lead.
        node.hears(2, new Message.CampaignNow(node.raft.term(), node.raft.lastIndex()));
        leadsAgain(node);
        hearsAll(node, delayMs + 3 * Scripted.HEARTBEAT_MS);
        assertThat(node.sentTo(2, Message.CampaignNow.class)).as("it has led").isNotEmpty();
    }

    /** As {@link Scripted#acknowledge}, by a member that hears all others, so that priorities count. */
    private static void acknowledge(Scripted node, int peer) {
        if (node.last(peer, Message.Append.class) instanceof Message.Append append) {
            node.deliverBytes(Wire.hearingAll(peer, node.id, append.accepted()));
        }
    }

    private static void campaignsInVain(Scripted node) {
        long term = node.raft.term();
        node.hears(
                2,
                Message.VoteRequest.vote(term + 1, node.raft.lastIndex(), term).ofSuccessor());
        assertThat(node.raft.votedFor()).isEqualTo(2);
        leadsAgain(node);
    }

    private static void leadsAgain(Scripted node) {
        node.pass(2 * Scripted.TIMEOUT_MS);
        node.leadsEstablished();
        assertThat(node.raft.role()).isEqualTo(RoleName.LEADER);
    }

    private static void hearsAll(Scripted node, long timeMs) {
        for (long ms = 0; ms < timeMs; ms += Scripted.HEARTBEAT_MS) {
            node.pass(Scripted.HEARTBEAT_MS);
            node.peers().forEach(peer -> acknowledge(node, peer));
        }
        node.turns(2);
    }

    /** A leader that waits for a long log takes no commands meanwhile. */
    @Test
    void nobodyIsPreferredWhoStillNeedsALongLog() {
        Scripted node = new Scripted(Scripted.membersOfPriority(1, 1, 5), new StreamJournal(), Scripted.CONFIG);
        node.pass(2 * Scripted.TIMEOUT_MS);
        node.leadsEstablished();
        appendsMoreThanAWindowFor(3, node);
        long delayMs = Scripted.CONFIG.changes().priorityDelayNs() / MS;
        for (long ms = 0; ms < 2 * delayMs; ms += Scripted.HEARTBEAT_MS) {
            acknowledge(node.pass(Scripted.HEARTBEAT_MS), 2);
            node.deliverBytes(Wire.hearingAll(3, node.id, node.lastAppend(3).accepted(1)))
                    .turn();
            assertThat(node.raft.takesCommands()).isTrue();
        }
        assertThat(node.raft.members().transfer(0)).isNull();
        node.turn();
        assertThat(node.sentTo(2, Message.CampaignNow.class)).as("whole").isNotEmpty();
    }

    @Test
    void whoLeadsNextByRequestIsTheOperatorsChoice() {
        appendsMoreThanAWindowFor(3, leader);
        assertThat(leader.raft.members().transfer(3)).isNull();
    }

    /** Member 2 has everything, the other only the first entry. */
    private static void appendsMoreThanAWindowFor(int slow, Scripted node) {
        String command = "x".repeat(900);
        for (int i = 0; i < 6; i++) {
            assertThat(node.append(command)).isPositive();
            node.turn().acknowledge(2);
            node.deliver(slow, node.lastAppend(slow).accepted(1)).turn();
        }
    }

    /** A node that has just closed still counts as answering. */
    @Test
    void ofEqualsTheOneThatWasHeardLastIsTheBest() {
        leader.pass(Scripted.HEARTBEAT_MS).acknowledge(2).acknowledge(3);
        leader.pass(Scripted.HEARTBEAT_MS).acknowledge(3);
        leader.pass(1);
        assertThat(leader.raft.members().transfer(0)).isNull();
        leader.turn();
        assertThat(leader.sentTo(3, Message.CampaignNow.class)).isNotEmpty();
    }
}
