package io.balsa.benchmarks.peer.floor;

import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A client. Commands are copied into the open batch, which is sent when it is full or at the next poll. */
final class FloorSession implements Session {
    /** Sent batches stay in a ring of so many terms, as they would for retries. */
    private static final int RING_TERMS = 4;

    private static final int FRAGMENTS_PER_POLL = 16;

    private final int client;
    private final Endpoint endpoint;
    private final ExclusivePublication requests;
    private final Subscription responses;
    private final Replies replies;
    private final FragmentHandler replyHandler = new FragmentAssembler(this::onReply);
    private final ByteBuffer ringBytes;
    private final UnsafeBuffer ring;
    private final CRC32C crc = new CRC32C();
    private final int maxBatchLength;
    private int batchOffset;
    private int batchLength = Batch.HEADER_LENGTH;
    private int count;
    private boolean worked;
    private boolean ownsEndpoint;

    FloorSession(
            int client,
            Endpoint endpoint,
            ExclusivePublication requests,
            Subscription responses,
            int payload,
            Replies replies) {
        this.client = client;
        this.endpoint = endpoint;
        this.requests = requests;
        this.responses = responses;
        this.replies = replies;
        this.maxBatchLength = Batch.maxLength(payload);
        this.ringBytes = ByteBuffer.allocateDirect(RING_TERMS * requests.termBufferLength());
        this.ring = new UnsafeBuffer(ringBytes);
    }

    /** Makes {@link #close} close the endpoint too. */
    void ownEndpoint() {
        ownsEndpoint = true;
    }

    boolean isConnected() {
        return requests.isConnected() && responses.isConnected();
    }

    @Override
    public boolean offer(DirectBuffer command, int length) {
        if (batchLength + Integer.BYTES + length > maxBatchLength) {
            if (!sendBatch()) {
                return false;
            }
            endpoint.flush();
        }
        int offset = batchOffset + batchLength;
        ring.putInt(offset, length);
        ring.putBytes(offset + Integer.BYTES, command, 0, length);
        batchLength += Integer.BYTES + length;
        count++;
        return true;
    }

    /** @return false when the link has no room; the batch stays open then */
    private boolean sendBatch() {
        if (requests.availableWindow() <= 0) {
            return false;
        }
        long firstToken = ring.getLong(batchOffset + Batch.HEADER_LENGTH + Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
        ring.putInt(batchOffset + Batch.LENGTH_OFFSET, batchLength);
        ring.putInt(batchOffset + Batch.COUNT_OFFSET, count);
        ring.putInt(batchOffset + Batch.CHECKSUM_OFFSET, Batch.checksum(crc, ringBytes, batchOffset, batchLength));
        ring.putInt(batchOffset + Batch.CLIENT_OFFSET, client);
        ring.putLong(batchOffset + Batch.FIRST_TOKEN_OFFSET, firstToken);
        if (requests.offer(ring, batchOffset, batchLength) < 0) {
            return false;
        }
        int next = batchOffset + batchLength;
        batchOffset = next + maxBatchLength > ring.capacity() ? 0 : next;
        batchLength = Batch.HEADER_LENGTH;
        count = 0;
        return true;
    }

    @Override
    public void poll() {
        if (count > 0) {
            sendBatch();
        }
        worked = endpoint.work() + responses.poll(replyHandler, FRAGMENTS_PER_POLL) > 0;
    }

    private void onReply(DirectBuffer reply, int offset, int length, Header header) {
        int results = reply.getInt(offset + Batch.COUNT_OFFSET);
        long token = reply.getLong(offset + Batch.FIRST_TOKEN_OFFSET);
        int result = offset + Batch.HEADER_LENGTH;
        for (int i = 0; i < results; i++, token++, result += Batch.RESULT_LENGTH) {
            if (reply.getLong(result + Integer.BYTES) != token) {
                replies.onWrongAnswer("the answer to command " + token + " is another one's");
            }
            replies.onReply(token);
        }
    }

    @Override
    public boolean bringsAnswers() {
        return false;
    }

    /** The driver sends only two datagrams a turn, so it may have more. */
    @Override
    public void rest() {
        if (!worked) {
            Thread.yield();
        }
    }

    /** The endpoint may be shared, and is closed by its owner. */
    @Override
    public void close() {
        requests.close();
        responses.close();
        if (ownsEndpoint) {
            endpoint.close();
        }
    }
}
