package io.balsa.internal.runtime;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Reason;
import io.balsa.codec.ClientHelloEncoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RepliesDecoder.ReplyDecoder;
import io.balsa.codec.ReplyStatus;
import io.balsa.codec.RequestKind;
import io.balsa.codec.RequestsEncoder;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.internal.client.LengthPrefixed;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.Envelope;
import io.balsa.node.DropReason;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.CommandNumber;
import io.balsa.spi.NodeIdentity;
import io.balsa.testing.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a leader does with batches that are damaged, too long, repeated or late. */
@Timeout(60)
class RemoteBatchesTest {
    private final TurnedCluster cluster = new TurnedCluster(3);
    private final Node leader = cluster.leader();
    private final ClientTransport transport = cluster.network.client();
    private final Envelope envelope = new Envelope(new NodeIdentity("test", 0, 0), 0);
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final List<Reply> replies = new ArrayList<>();
    private long session = 7;
    private long token;
    private int frameLength;

    private record Reply(ReplyStatus status, long index, int reason) {
        static Reply refused(Reason reason) {
            return new Reply(ReplyStatus.NOT_APPENDED, 0, reason.code());
        }
    }

    @BeforeEach
    void openSession() {
        transport.connect(MemoryNetwork.address(leader.id));
        exchange();
        envelope.write(frame, 0, ClientHelloEncoder.TEMPLATE_ID, ClientHelloEncoder.BLOCK_LENGTH);
        new ClientHelloEncoder().wrap(frame, Envelope.LENGTH).clientId(session).nonce(1);
        transport.send(frame, 0, Envelope.LENGTH + ClientHelloEncoder.BLOCK_LENGTH);
        exchange();
        session = changeSession(SessionChange.OPEN, 0).getFirst().index();
    }

    private List<Reply> changeSession(SessionChange change, long number) {
        UnsafeBuffer payload = new UnsafeBuffer(new byte[SessionEntryEncoder.BLOCK_LENGTH]);
        new SessionEntryEncoder()
                .wrap(payload, 0)
                .session(session)
                .command(number)
                .change(change);
        return send(RequestKind.SESSION, token + 1, payload);
    }

    private static UnsafeBuffer commands(long count) {
        return LengthPrefixed.ofBytes(
                LongStream.rangeClosed(1, count).mapToObj(Adder::add).toList());
    }

    private List<Reply> sendBatch(int count) {
        return send(RequestKind.ONCE_BATCH, CommandNumber.pack(1, 1), LengthPrefixed.batch(commands(count), count));
    }

    private List<Reply> send(RequestKind kind, long sequence, DirectBuffer payload) {
        envelope.write(frame, 0, RequestsEncoder.TEMPLATE_ID, RequestsEncoder.BLOCK_LENGTH);
        RequestsEncoder requests = new RequestsEncoder().wrap(frame, Envelope.LENGTH);
        requests.requestCount(1)
                .next()
                .correlationId(++token)
                .session(session)
                .sequence(sequence)
                .timeoutMs(1000)
                .kind(kind)
                .putPayload(payload, 0, payload.capacity());
        frameLength = requests.limit();
        return sendAgain();
    }

    private List<Reply> sendAgain() {
        assertThat(transport.send(frame, 0, frameLength)).isTrue();
        return exchange();
    }

    private List<Reply> exchange() {
        replies.clear();
        for (int turn = 0; turn < 10; turn++) {
            cluster.turn();
            transport.poll(this::onFrame, 10);
        }
        return List.copyOf(replies);
    }

    private void onFrame(DirectBuffer buffer, int offset, int length) {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        if (header.templateId() == RepliesDecoder.TEMPLATE_ID) {
            for (ReplyDecoder reply : new RepliesDecoder()
                    .wrapAndApplyHeader(buffer, offset, header)
                    .reply()) {
                replies.add(new Reply(reply.status(), reply.index(), reply.reason()));
                reply.skipPayload();
            }
        }
    }

    private void assertAdded(Long... numbers) {
        assertThat(cluster.nodes.values()).allSatisfy(node -> {
            assertThat(node.adder.added).containsExactly(numbers);
            assertThat(node.loop.appliedIndex()).isEqualTo(leader.loop.raft().lastIndex());
        });
    }

    private static List<DirectBuffer> damagedBatches() {
        List<DirectBuffer> damaged = new ArrayList<>();
        UnsafeBuffer whole = LengthPrefixed.batch(commands(2), 2);
        for (int at = 0; at < whole.capacity(); at++) {
            damaged.add(new UnsafeBuffer(whole, 0, at));
            UnsafeBuffer flipped = LengthPrefixed.batch(commands(2), 2);
            flipped.putByte(at, (byte) (flipped.getByte(at) ^ 1));
            damaged.add(flipped);
        }
        // These have a right checksum.
        damaged.add(LengthPrefixed.batch(commands(0), 0));
        for (int wrong : new int[] {-1, 0, 1, 3, Integer.MAX_VALUE}) {
            damaged.add(LengthPrefixed.batch(commands(2), wrong));
            UnsafeBuffer commands = commands(2);
            commands.putInt(Integer.BYTES + Long.BYTES, wrong, LITTLE_ENDIAN);
            damaged.add(LengthPrefixed.batch(commands, 2));
        }
        return damaged;
    }

    @Test
    void damagedBatchesAreDroppedAndCountedAndTheWholeOneIsTakenAfterwards() {
        List<DirectBuffer> damaged = damagedBatches();
        for (DirectBuffer batch : damaged) {
            assertThat(send(RequestKind.ONCE_BATCH, CommandNumber.pack(1, 1), batch))
                    .isEmpty();
            assertThat(send(RequestKind.SUBMIT_BATCH, token + 1, batch)).isEmpty();
        }
        assertThat(leader.loop.counters().get(DropReason.CONTENT)).isEqualTo(2L * damaged.size());

        assertThat(sendBatch(2)).containsExactly(new Reply(ReplyStatus.RESULTS, session + 1, 0));
        assertAdded(1L, 2L);
    }

    @Test
    void aBatchThatIsLongerThanTheLeaderTakesIsRefused() {
        assertThat(sendBatch(400)).containsExactly(Reply.refused(Reason.TOO_LARGE));
        assertAdded();
    }

    @Test
    void aFrameThatComesTwiceIsAppendedOnce() {
        assertThat(send(RequestKind.SUBMIT_BATCH, 100, LengthPrefixed.batch(commands(2), 2)))
                .hasSize(1);
        assertThat(sendAgain()).isEmpty();
        assertThat(sendBatch(3)).hasSize(1);
        assertThat(sendAgain()).isEmpty();

        assertAdded(1L, 2L, 1L, 2L, 3L);
    }

    @Test
    void aRetriedBatchIsAnsweredWithTheIndexesOfTheFirst() {
        List<Reply> first = sendBatch(3);

        assertThat(sendBatch(3)).isEqualTo(first).hasSize(1);
        assertAdded(1L, 2L, 3L);
    }

    @Test
    void aBatchThatComesAfterOneOfItsSingleCommandsIsSkippedByEveryReplica() {
        send(RequestKind.ONCE, CommandNumber.pack(2, 1), new UnsafeBuffer(Adder.add(2)));

        assertThat(sendBatch(3)).containsExactly(Reply.refused(Reason.DEADLINE));
        assertThat(send(RequestKind.ONCE, CommandNumber.pack(3, 1), new UnsafeBuffer(Adder.add(3))))
                .containsExactly(new Reply(ReplyStatus.APPLIED, session + 5, 0));
        assertAdded(2L, 3L);
    }

    @Test
    void aBatchThatComesAfterOneOfItsCommandsWasSettledIsSkippedByEveryReplica() {
        assertThat(changeSession(SessionChange.SETTLE, 3))
                .extracting(Reply::status)
                .containsExactly(ReplyStatus.APPLIED);

        assertThat(sendBatch(3)).containsExactly(Reply.refused(Reason.DEADLINE));
        assertAdded();
    }
}
