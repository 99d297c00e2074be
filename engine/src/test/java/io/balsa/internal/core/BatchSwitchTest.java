package io.balsa.internal.core;

import static io.balsa.internal.core.Message.Entry.batch;
import static io.balsa.internal.core.Message.Entry.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendEntriesEncoder;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.BooleanType;
import io.balsa.internal.core.Message.Append;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.JournalException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Rule 37: a cluster writes batch entries only when every member takes them. */
class BatchSwitchTest {
    private static final int LIMIT = 500;
    private static final Member FOUR = new Member(4, "host4:9000", Member.DEFAULT_PRIORITY);

    private static Scripted leading(Scripted node) {
        node.raft.limitBatches(LIMIT);
        return node.leads();
    }

    /** These accept the next heartbeat and say that they take batches. The others of {@code plain} accept without saying so. */
    private static void hear(Scripted node, List<Integer> storing, Integer... plain) {
        node.pass(Scripted.HEARTBEAT_MS);
        storing.forEach(peer -> node.deliverBytes(Wire.storingBatches(peer, node.id, acceptsAll(node, peer))));
        List.of(plain).forEach(peer -> node.deliver(peer, acceptsAll(node, peer)));
        node.turn();
    }

    private static Message.AppendReply acceptsAll(Scripted node, int peer) {
        return node.lastAppend(peer).accepted(node.raft.lastIndex());
    }

    private static void change(Scripted node, UnaryOperator<MembershipChange> how) {
        Members members = node.raft.members();
        assertThat(members.change(how.apply(MembershipChange.from(members.configurationIndex()))))
                .isNull();
    }

    @Test
    void anUnheardMemberKeepsBatchesOff() {
        Scripted node = leading(Scripted.of(3));
        hear(node, List.of(2));
        assertThat(node.raft.commitIndex()).isEqualTo(1);
        assertThat(node.raft.maxBatchLength()).isZero();

        hear(node, List.of(2, 3));
        assertThat(node.raft.maxBatchLength()).isEqualTo(LIMIT);
        node.pass(Scripted.HEARTBEAT_MS);
        AppendEntriesDecoder sent = new AppendEntriesDecoder()
                .wrap(
                        new UnsafeBuffer(node.links.lastBytes(2)),
                        Envelope.LENGTH,
                        AppendEntriesDecoder.BLOCK_LENGTH,
                        AppendEntriesDecoder.SCHEMA_VERSION);
        assertThat(sent.maxBatchLength()).isEqualTo(LIMIT);
    }

    @Test
    void aFollowerTakesTheLimitOfItsPresentLeader() {
        byte[] frame = Wire.encode(2, 1, Append.of(1).entries(1, 1));
        new AppendEntriesEncoder()
                .wrap(new UnsafeBuffer(frame), Envelope.LENGTH)
                .maxBatchLength(LIMIT);
        Scripted node = Scripted.of(3).deliverBytes(frame).turn();
        assertThat(node.raft.maxBatchLength()).isEqualTo(LIMIT);

        node.deliverBytes(Wire.encode(3, 1, Append.of(2).after(2, 1).entries(2)))
                .turn();
        assertThat(node.lastReply(3).matchIndex()).isEqualTo(3);
        assertThat(node.raft.maxBatchLength()).isZero();
    }

    @Test
    void aLearnerIsAskedToo() {
        Membership members = new Membership(Scripted.members(3).voters(), List.of(), List.of(FOUR));
        Scripted node = leading(new Scripted(members, new StreamJournal(), Scripted.CONFIG));
        hear(node, List.of(2, 3), 4);
        assertThat(node.raft.maxBatchLength()).isZero();

        hear(node, List.of(4));
        assertThat(node.raft.maxBatchLength()).isEqualTo(LIMIT);
    }

    @Test
    void aLeaderWhoseJournalStoresNoBatchesTakesNone() {
        Scripted node = leading(Scripted.of(3, new StreamJournal().withoutBatches()));
        hear(node, List.of(2, 3));

        assertThat(node.raft.commitIndex()).isEqualTo(1);
        assertThat(node.raft.maxBatchLength()).isZero();
    }

    @Test
    void aFollowerSaysWhatItsJournalStores() {
        assertThat(saidBy(new StreamJournal())).isEqualTo(BooleanType.TRUE);
        assertThat(saidBy(new StreamJournal().withoutBatches())).isEqualTo(BooleanType.FALSE);
    }

    private static BooleanType saidBy(StreamJournal journal) {
        byte[] reply = Scripted.of(3, journal).hears(2, Append.of(1)).links.lastBytes(2);
        return new AppendReplyDecoder()
                .wrap(
                        new UnsafeBuffer(reply),
                        Envelope.LENGTH,
                        AppendReplyDecoder.BLOCK_LENGTH,
                        AppendReplyDecoder.SCHEMA_VERSION)
                .storesBatches();
    }

    @Test
    void aJournalThatStoresNoBatchesIsNeverGivenOne() {
        Scripted node = Scripted.of(3, new StreamJournal().withoutBatches());

        assertThatThrownBy(() -> node.hears(2, Append.of(1).with(List.of(batch(1, 1, 2)))))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("storesBatches()");
        assertThat(node.journal.written().last()).isZero();
    }

    @Test
    void aBatchInTheLogOrAnAppliedOneSparesTheQuestion() {
        Scripted logged = Scripted.of(3).hears(2, Append.of(1).with(List.of(batch(1, 1, 2))));
        assertThat(leading(logged).raft.maxBatchLength()).isEqualTo(LIMIT);

        Scripted applied = Scripted.of(3);
        applied.raft.onBatchApplied();
        assertThat(leading(applied).raft.maxBatchLength()).isEqualTo(LIMIT);
    }

    /** The leader that did not have it may have added a member that takes none. */
    @Test
    void aTruncatedBatchDoesNotSpareIt() {
        Scripted node = Scripted.of(3).hears(2, Append.of(1).with(List.of(command(1, 1), batch(2, 1, 2))));
        node.hears(3, Append.of(2).after(1, 1).entries(2));

        assertThat(leading(node).raft.maxBatchLength()).isZero();
    }

    @Test
    void aNewMemberThatTakesNoBatchesIsRefusedOnceTheLeaderTakesThem() {
        Scripted node = leading(Scripted.of(3));
        hear(node, List.of(2, 3));
        change(node, it -> it.put(FOUR));
        hear(node, List.of(2, 3), 4);

        assertThat(node.raft.members().changeRefusal()).isEqualTo(ClusterRefusal.EARLIER_RELEASE);
        assertThat(node.raft.membership().find(4)).isNull();
    }

    @Test
    void aClusterWithoutBatchesAddsSuchAMember() {
        Scripted node = leading(Scripted.of(3));
        hear(node, List.of(2), 3);
        change(node, it -> it.put(FOUR));
        for (int i = 0; i < 5; i++) {
            hear(node, List.of(2), 3, 4);
        }

        assertThat(node.raft.membership().voters()).contains(FOUR);
        assertThat(node.raft.maxBatchLength()).isZero();
    }

    /** Until then a truncation could bring the member back. */
    @Test
    void theRemovalOfSuchAMemberCountsOnceItIsCommitted() {
        Scripted node = leading(Scripted.of(3));
        hear(node, List.of(2), 3);
        change(node, it -> it.remove(3));
        for (int i = 0; i < 10 && node.raft.membership().find(3) != null; i++) {
            hear(node, List.of(2));
        }
        assertThat(node.raft.membership().find(3)).isNull();
        long removal = node.raft.members().configurationIndex();
        node.turn()
                .deliverBytes(Wire.storingBatches(2, 1, node.lastAppend(2).accepted(removal - 1)))
                .turn();
        assertThat(node.raft.maxBatchLength()).isZero();

        hear(node, List.of(2));
        assertThat(node.raft.maxBatchLength()).isEqualTo(LIMIT);
    }

    @Test
    void aLeaderThatIsLeftAloneTakesBatches() {
        Scripted node = leading(Scripted.of(2));
        hear(node, List.of(), 2);
        change(node, it -> it.remove(2));
        for (int i = 0; i < 10 && node.raft.membership().find(2) != null; i++) {
            hear(node, List.of(), 2);
        }

        assertThat(node.turns(2).raft.maxBatchLength()).isEqualTo(LIMIT);
    }
}
