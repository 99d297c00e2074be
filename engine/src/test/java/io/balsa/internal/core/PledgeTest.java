package io.balsa.internal.core;

import static io.balsa.internal.core.Scripted.MS;
import static io.balsa.internal.core.Scripted.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.RoleName;
import io.balsa.codec.VoteKind;
import io.balsa.config.RaftConfig;
import org.junit.jupiter.api.Test;

/** Dissertation §6.4.1 and rule 14: a voter keeps the promise on which a lease rests, whatever else it hears, and across a restart. */
class PledgeTest {
    private static final RaftConfig LEASES =
            Scripted.CONFIG.toBuilder().leaseClockDriftNs(MS).build();
    private static final Message.VoteRequest REQUEST = Message.VoteRequest.vote(7, 9, 6);

    private static StreamJournal journal() {
        StreamJournal journal = new StreamJournal();
        journal.keepNote(Pledge.NOTE, new byte[0]);
        return journal;
    }

    private static Scripted node(StreamJournal journal, RaftConfig config) {
        return new Scripted(Scripted.members(3), journal, config);
    }

    private static Scripted follower() {
        Scripted node = node(journal(), LEASES).hears(2, Message.Append.of(1));
        assertThat(node.lastReply(2).votesWithheldNs()).isEqualTo(TIMEOUT_MS * MS);
        return node;
    }

    private static int votesOf(Scripted node, Message.VoteRequest request) {
        node.hears(3, request).turn();
        return node.raft.votedFor();
    }

    @Test
    void nothingIsPromisedUnlessConfigured() {
        Scripted node = node(journal(), Scripted.CONFIG).hears(2, Message.Append.of(1));
        assertThat(node.lastReply(2).votesWithheldNs()).isZero();
    }

    @Test
    void nothingIsPromisedThatTheNextLifeCouldNotKnow() {
        Scripted node = node(new StreamJournal(), LEASES).hears(2, Message.Append.of(1));
        assertThat(node.lastReply(2).votesWithheldNs()).isZero();
    }

    /** Without a lease a node that hears of a later term is free to vote in it. */
    @Test
    void aLaterTermDoesNotReleaseTheVote() {
        Scripted node = follower().hears(3, new Message.VoteReply(VoteKind.VOTE, 7, 1, false));
        assertThat(node.raft.term()).isEqualTo(7);
        assertThat(votesOf(node, REQUEST)).isZero();
        node.pass(TIMEOUT_MS + 1);
        assertThat(votesOf(node, REQUEST.campaign(2))).isEqualTo(3);
    }

    @Test
    void theLeadersSuccessorGetsTheVote() {
        assertThat(votesOf(follower(), REQUEST.ofSuccessor())).isEqualTo(3);
    }

    /** The turn that heard the leader may have stood still since it read the clock. */
    @Test
    void itCountsFromTheTurnAfterTheOneThatHeardTheLeader() {
        Scripted node = follower();
        node.pass(50);
        node.pass(TIMEOUT_MS - 1);
        assertThat(votesOf(node, REQUEST)).isZero();
        node.pass(1);
        assertThat(votesOf(node, REQUEST.campaign(2))).isEqualTo(3);
    }

    @Test
    void aNodeThatRestartsKeepsThePromiseOfItsEarlierLife() {
        Scripted again = node(follower().journal.afterCrash(0), LEASES);
        assertThat(votesOf(again, REQUEST)).isZero();
        again.pass(TIMEOUT_MS - 1);
        assertThat(votesOf(again, REQUEST)).isZero();
        again.pass(1);
        assertThat(votesOf(again, REQUEST.campaign(2))).isEqualTo(3);
    }

    @Test
    void alsoWhenLeasesWereSwitchedOffMeanwhile() {
        Scripted again = node(follower().journal.afterCrash(0), Scripted.CONFIG);
        assertThat(votesOf(again, REQUEST)).isZero();
        again.pass(TIMEOUT_MS);
        Scripted third = node(again.journal.afterCrash(0), Scripted.CONFIG);
        assertThat(votesOf(third, REQUEST)).as("nothing is promised any more").isEqualTo(3);
    }

    @Test
    void whoPromisedNothingVotesAtOnceAfterARestart() {
        Scripted leader = node(journal(), LEASES).leadsEstablished();
        assertThat(votesOf(node(leader.journal.afterCrash(0), LEASES), REQUEST)).isEqualTo(3);
    }

    /** The longer promise stands until it is over, in each life that begins before. */
    @Test
    void aShorterElectionTimeoutShortensNoPromiseOfAnEarlierLife() {
        RaftConfig patient =
                LEASES.toBuilder().electionTimeoutNs(10 * TIMEOUT_MS * MS).build();
        Scripted first = node(journal(), patient).hears(2, Message.Append.of(1));
        Scripted second = node(first.journal.afterCrash(0), LEASES).hears(2, Message.Append.of(1));
        second.pass(9 * TIMEOUT_MS);
        assertThat(votesOf(second, REQUEST)).isZero();
        Scripted third = node(second.journal.afterCrash(0), LEASES);
        third.pass(9 * TIMEOUT_MS);
        assertThat(votesOf(third, REQUEST)).isZero();
        third.pass(TIMEOUT_MS);
        assertThat(votesOf(third, REQUEST.campaign(2))).isEqualTo(3);
        Scripted fourth = node(third.journal.afterCrash(0), LEASES);
        fourth.pass(TIMEOUT_MS);
        assertThat(votesOf(fourth, Message.VoteRequest.vote(8, 9, 6))).isEqualTo(3);
    }

    /** It would be its own vote that breaks the promise. */
    @Test
    void aNodeThatRestartsDoesNotElectItselfEarlier() {
        Scripted again = node(follower().journal.afterCrash(0), LEASES);
        long startedNs = again.nowNs;
        while (again.raft.role() != RoleName.CANDIDATE || again.raft.term() == 1) {
            again.pass(1);
            for (int peer : again.peers()) {
                Message.VoteRequest request = again.last(peer, Message.VoteRequest.class);
                if (request != null) {
                    again.deliver(peer, request.granted());
                }
            }
        }
        assertThat(again.nowNs - startedNs).isGreaterThanOrEqualTo(TIMEOUT_MS * MS);
    }
}
