package io.balsa.internal.core;

import static io.balsa.internal.core.Message.Entry.batch;
import static io.balsa.internal.core.Message.Entry.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.core.Message.Append;
import io.balsa.internal.core.Message.Entry;
import io.balsa.spi.EntryFrame;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 38: a batch entry is sent, appended and truncated whole. */
class BatchReplicationTest {
    private static final List<Entry> LOG = List.of(command(1, 1), batch(2, 2, 5), batch(7, 2, 3));

    private static Scripted followerWith(List<Entry> entries) {
        return Scripted.of(3).hears(2, Append.of(2).with(entries));
    }

    private static Scripted restarted(Scripted node) {
        return Scripted.of(3, node.journal.afterCrash(0));
    }

    /** Leads term 3 with {@link #LOG}, in memory or only in the journal, and the entry 10 that opens its term. */
    private static Scripted leader(boolean isCold) {
        Scripted node = followerWith(LOG);
        return (isCold ? restarted(node) : node).leads();
    }

    @Test
    void aFollowerAcknowledgesAndCommitsTheLastIndexOfABatch() {
        Scripted node = Scripted.of(3).hears(2, Append.of(2).with(LOG).commit(6));

        assertThat(node.lastReply(2).matchIndex()).isEqualTo(9);
        assertThat(node.raft.commitIndex()).isEqualTo(6);
        assertThat(node.entry(4)).isEqualTo(batch(2, 2, 5));
        assertThat(restarted(node).terms()).containsExactly(1L, 2L, 2L, 2L, 2L, 2L, 2L, 2L, 2L);
    }

    @Test
    void batchesThatAreSentAgainChangeNothing() {
        Scripted node =
                followerWith(LOG.subList(0, 2)).hears(2, Append.of(2).request(2).with(LOG));
        node.hears(2, Append.of(2).request(3).after(1, 1).with(LOG.subList(1, 2)));

        assertThat(node.truncations).isEmpty();
        assertThat(node.raft.lastIndex()).isEqualTo(9);
        assertThat(node.lastReply(2).matchIndex()).isEqualTo(9);
    }

    @Test
    void anEntryThatBeginsInsideTheBatchBeforeItIsDropped() {
        Scripted node = followerWith(List.of(batch(1, 2, 3), command(2, 2)));

        assertThat(node.dropped).containsExactly("damaged message");
        assertThat(node.raft.lastIndex()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConflictTruncatesWholeBatches(boolean isCold) {
        Scripted node = isCold ? restarted(followerWith(LOG)) : followerWith(LOG);
        node.hears(3, Append.of(3).after(1, 1).with(List.of(batch(2, 3, 2), command(4, 3))));

        assertThat(node.truncations).containsExactly(2L);
        assertThat(node.lastReply(3).matchIndex()).isEqualTo(4);
        assertThat(restarted(node).terms()).containsExactly(1L, 3L, 3L, 3L);
    }

    /** The member has other entries up to index 3, and is told of the entry before the batch. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNextIndexInsideABatchSendsTheWholeBatch(boolean isCold) {
        Scripted node = leader(isCold);
        node.hears(2, node.lastAppend(2).conflict(0, 4)).turn();

        Append probe = node.lastAppend(2);
        assertThat(probe.prevLogIndex()).isEqualTo(1);
        assertThat(probe.prevLogTerm()).isEqualTo(1);
        assertThat(probe.entries()).startsWith(batch(2, 2, 5), batch(7, 2, 3));
        assertThat(node.journal.readCount()).isEqualTo(isCold ? 1 : 0);
        node.acknowledge(2).turn();
        assertThat(node.raft.commitIndex()).isEqualTo(10);
    }

    /** After a restart it has verified only what the heartbeat names, although it has the whole batch. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMatchIndexInsideABatchIsFollowedByTheWholeBatch(boolean isCold) {
        Scripted node = leader(isCold);
        node.hears(2, node.lastAppend(2).conflict(0, 4)).turn().pass(Scripted.HEARTBEAT_MS);
        Append heartbeat = node.lastAppend(2);
        assertThat(heartbeat.prevLogIndex()).isEqualTo(3);
        assertThat(heartbeat.entries()).isEmpty();

        node.sent().clear();
        node.hears(2, heartbeat.accepted()).turn();

        assertThat(node.sentTo(2, Append.class).getFirst().entries()).startsWith(batch(2, 2, 5));
        node.acknowledge(2).turn();
        assertThat(node.raft.commitIndex()).isEqualTo(10);
    }

    @Test
    void aLeaderSendsABatchAsOneEntryAndCommitsItWhole() {
        Scripted node = leader(false);
        node.acknowledge(2).turn();
        Entry batch = batch(11, 3, 100);
        byte[] payload = batch.bytes();

        assertThat(node.raft.append(batch.type(), new UnsafeBuffer(payload), 0, payload.length))
                .isEqualTo(11);
        assertThat(node.append("next")).isEqualTo(111);
        node.sent().clear();
        node.turn();
        Append first = node.sentTo(2, Append.class).getFirst();
        assertThat(first.entries()).startsWith(batch);
        node.hears(2, first.accepted(110));
        assertThat(node.raft.commitIndex()).isEqualTo(110);
    }

    @Test
    void theLogThatAMemberLacksIsEstimatedInBytes() {
        Scripted node = leader(true);
        node.hears(2, node.lastAppend(2).conflict(0, 1)).turn();
        Replication replication = node.raft.members().replication();
        assertThat(replication.bytesSparedBySnapshot(2, 10))
                .as("before it agrees")
                .isZero();

        node.links.withoutRoom.add(2);
        node.hears(2, node.lastAppend(2).accepted(0));
        long bytes =
                Wire.frames(LOG).length + EntryFrame.frameLength(node.entry(10).bytes().length);
        assertThat(replication.bytesSparedBySnapshot(2, 10)).as("all was sent").isZero();
        assertThat(replication.bytesSparedBySnapshot(2, 10 + 1000)).isEqualTo(100 * bytes);
        assertThat(replication.bytesSparedBySnapshot(3, 10 + 1000)).isZero();
    }
}
