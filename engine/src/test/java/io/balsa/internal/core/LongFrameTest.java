package io.balsa.internal.core;

import static io.balsa.internal.core.Scripted.HEARTBEAT_MS;
import static io.balsa.internal.core.Scripted.MS;
import static io.balsa.internal.core.Scripted.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.RoleName;
import io.balsa.codec.VoteKind;
import io.balsa.config.RaftConfig;
import io.balsa.internal.membership.ReadRounds;
import org.junit.jupiter.api.Test;

/** Rule 31: a long frame that is still arriving shows that its sender is alive, and nothing more. */
class LongFrameTest {
    private static final RaftConfig LEASES =
            Scripted.CONFIG.toBuilder().leaseClockDriftNs(MS).build();

    private static Scripted node(RaftConfig config) {
        StreamJournal journal = new StreamJournal();
        journal.keepNote(Pledge.NOTE, new byte[0]);
        return new Scripted(Scripted.members(3), journal, config);
    }

    private static void forThreeTimeouts(Scripted node, Runnable traffic) {
        for (int beat = 0; beat < 3 * TIMEOUT_MS / HEARTBEAT_MS; beat++) {
            node.pass(HEARTBEAT_MS);
            traffic.run();
            node.turn();
        }
    }

    @Test
    void aFollowerKeepsItsLeaderAndRepeatsItsLastReply() {
        Scripted node = Scripted.of(3).hears(2, Message.Append.of(1)).turn();
        Message.AppendReply reply = node.lastReply(2);
        forThreeTimeouts(node, () -> {
            node.raft.onLeaderTraffic(2);
            assertThat(node.turn().lastReply(2)).isEqualTo(reply);
        });
        assertThat(node.raft.leaderId()).isEqualTo(2);
        assertThat(node.hears(3, Message.VoteRequest.vote(7, 9, 6)).turn().raft.votedFor())
                .isZero();
    }

    @Test
    void anotherMemberRestartsNoTimer() {
        Scripted node = Scripted.of(3).hears(2, Message.Append.of(1));
        forThreeTimeouts(node, () -> node.raft.onLeaderTraffic(3));
        assertThat(node.raft.leaderId()).isZero();
    }

    @Test
    void aPledgeIsNotLengthened() {
        Scripted node = node(LEASES).hears(2, Message.Append.of(1));
        assertThat(node.lastReply(2).votesWithheldNs()).isEqualTo(TIMEOUT_MS * MS);
        forThreeTimeouts(node, () -> node.raft.onLeaderTraffic(2));
        node.hears(3, new Message.VoteReply(VoteKind.VOTE, 7, 1, false));
        assertThat(node.hears(3, Message.VoteRequest.vote(7, 9, 6)).turn().raft.votedFor())
                .isEqualTo(3);
    }

    @Test
    void aLeaderKeepsItsQuorumButConfirmsNoRead() {
        Scripted node = node(LEASES).leadsEstablished();
        long round = node.raft.openRead(node.nowNs);
        forThreeTimeouts(node, () -> node.raft.onFollowerTraffic(2));
        assertThat(node.raft.role()).isEqualTo(RoleName.LEADER);
        assertThat(node.raft.confirmedRound()).isLessThan(round);
        assertThat(node.raft.openRead(node.nowNs)).isNotEqualTo(ReadRounds.NONE);
    }
}
