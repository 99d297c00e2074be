package io.balsa.internal.core;

import static io.balsa.internal.core.Scripted.HEARTBEAT_MS;
import static io.balsa.internal.core.Scripted.MS;
import static io.balsa.internal.core.Scripted.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MembershipChange;
import io.balsa.config.RaftConfig;
import io.balsa.internal.membership.ReadRounds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Dissertation §6.4.1 and rule 14: a leader answers reads without a round while a majority keeps its votes. */
class LeaseTest {
    /** A tenth, so that a lease is 90 of the 100 ms that voters promise. */
    private static final RaftConfig LEASES =
            Scripted.CONFIG.toBuilder().leaseClockDriftNs(112 * MS).build();

    private static final long LEASE_MS = 89;

    private static Scripted leader(int size) {
        return new Scripted(Scripted.members(size), new StreamJournal(), LEASES).leadsEstablished();
    }

    /** A heartbeat leaves, and these members answer it at once with a promise. */
    private static Scripted pledged(Scripted node, int... members) {
        node.pass(HEARTBEAT_MS);
        for (int member : members) {
            node.deliver(member, node.lastAppend(member).accepted().pledged(TIMEOUT_MS));
        }
        return node.turn();
    }

    private static boolean needsRound(Scripted node) {
        return node.raft.openRead(node.nowNs) > node.raft.confirmedRound();
    }

    @ParameterizedTest
    @CsvSource({"3,1,false", "4,1,true", "4,2,false", "5,1,true", "5,2,false"})
    void aMajorityOfPromisesSparesTheRound(int size, int promises, boolean needsRound) {
        Scripted node = leader(size);
        node.pass(HEARTBEAT_MS);
        for (int member = 2; member < 2 + promises; member++) {
            node.deliver(member, node.lastAppend(member).accepted().pledged(TIMEOUT_MS));
        }
        node.turn().sent().clear();
        assertThat(needsRound(node)).isEqualTo(needsRound);
        node.turn();
        assertThat(node.sent().isEmpty()).as("nobody is asked").isEqualTo(!needsRound);
    }

    @Test
    void aMemberThatPromisesNothingDoesNotCount() {
        Scripted node = leader(3);
        node.pass(HEARTBEAT_MS).acknowledge(2).acknowledge(3).turn();
        assertThat(needsRound(node)).isTrue();
    }

    @Test
    void aLeaderThatWantsNoLeaseHasNone() {
        assertThat(needsRound(pledged(Scripted.of(3).leadsEstablished(), 2, 3))).isTrue();
    }

    /** And not from when the answer arrived. */
    @Test
    void itCountsFromWhenTheAppendLeft() {
        Scripted node = leader(3);
        node.pass(HEARTBEAT_MS);
        long leftNs = node.nowNs;
        Message.AppendReply late = node.lastAppend(2).accepted().pledged(TIMEOUT_MS);
        node.nowNs += 50 * MS;
        node.hears(2, late);
        assertThat(node.raft.openRead(leftNs + LEASE_MS * MS)).isEqualTo(ReadRounds.NONE);
        assertThat(node.raft.openRead(leftNs + (LEASE_MS + 1) * MS)).isNotEqualTo(ReadRounds.NONE);
    }

    /** A reply that answers for a whole turn, or for a lost one, says nothing of appends that left after it did. */
    @Test
    void anEarlierReplyDoesNotRenewIt() {
        Scripted node = leader(3);
        node.pass(HEARTBEAT_MS);
        Message.AppendReply first = node.lastAppend(2).accepted().pledged(TIMEOUT_MS);
        long firstLeftNs = node.nowNs;
        node.hears(2, first).pass(HEARTBEAT_MS).hears(2, first);
        assertThat(node.raft.openRead(firstLeftNs + (LEASE_MS + 1) * MS)).isNotEqualTo(ReadRounds.NONE);
    }

    @Test
    void itWaitsForACommitInTheLeadersOwnTerm() {
        Scripted node = new Scripted(Scripted.members(3), StreamJournal.holding(4, 0, 1, 4), LEASES).leads();
        node.hears(2, node.lastAppend(2).accepted(0).pledged(TIMEOUT_MS));
        assertThat(needsRound(node)).isTrue();
        node.turn().hears(2, node.lastAppend(2).accepted(3).pledged(TIMEOUT_MS));
        assertThat(node.raft.commitIndex()).isEqualTo(3);
        assertThat(needsRound(node)).isFalse();
    }

    @Test
    void aTransferEndsItAtOnce() {
        Scripted node = pledged(leader(3), 2, 3);
        assertThat(needsRound(node)).isFalse();
        node.raft.members().transfer(3);
        assertThat(needsRound(node)).isTrue();
    }

    /** The successor may be told late, and those who hear the leader vote for it all the same. */
    @Test
    void afterATransferThatCameToNothingItWaitsUntilTheSuccessorCannotWin() {
        Scripted node = pledged(leader(3), 2, 3);
        node.raft.members().transfer(3);
        node.turn();
        assertThat(node.sentTo(3, Message.CampaignNow.class)).isNotEmpty();
        while (!node.raft.takesCommands()) {
            pledged(node, 2);
        }
        assertThat(needsRound(node)).isTrue();
        node.append("a");
        node.turn().hears(2, node.lastAppend(2).accepted().pledged(TIMEOUT_MS));
        assertThat(needsRound(node)).isFalse();
    }

    /** Of 1, 2 and 3, and of 1, 3 and 4. */
    @Test
    void aJointConfigurationNeedsBothMajorities() {
        Scripted node = pledged(leader(3), 2);
        MembershipChange change = MembershipChange.from(node.raft.members().configurationIndex())
                .remove(2)
                .put(Scripted.members(4).all().get(3));
        assertThat(node.raft.members().change(change)).isNull();
        for (int i = 0; i < 10 && !node.raft.membership().isJoint(); i++) {
            node.pass(HEARTBEAT_MS);
            for (int member : node.peers()) {
                node.deliver(member, node.lastAppend(member).accepted().pledged(member == 2 ? TIMEOUT_MS : 0));
            }
            node.turn();
        }
        assertThat(node.raft.membership().isJoint()).isTrue();
        assertThat(needsRound(node)).as("3 and 4 promised nothing").isTrue();
        assertThat(needsRound(pledged(node, 4))).as("1 and 2, 1 and 4").isFalse();
    }

    @Test
    void itEndsWithTheLeadership() {
        Scripted node = pledged(leader(3), 2, 3);
        node.hears(2, node.lastAppend(2).staleIn(9));
        assertThat(node.raft.openRead(node.nowNs)).isEqualTo(-1);
    }
}
