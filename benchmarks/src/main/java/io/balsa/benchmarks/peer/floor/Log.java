package io.balsa.benchmarks.peer.floor;

import io.balsa.benchmarks.peer.Tape;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What leader and followers have in common: batches are appended to a tail in memory, written to the journal, and applied. A position
 * counts the bytes of the tail since the start, and is the same on every node. One thread.
 */
final class Log {
    static final int TAIL_LENGTH = 2 << 20;

    private static final int REPLIES_LENGTH = 256 << 10;

    /** Gets the reply to each applied batch. */
    @FunctionalInterface
    interface ReplyHandler {
        void onReply(int client, DirectBuffer reply, int offset, int length);
    }

    private final ByteBuffer tailBytes = ByteBuffer.allocateDirect(TAIL_LENGTH);
    private final UnsafeBuffer tail = new UnsafeBuffer(tailBytes);

    /** Every node retains replies, as it would for retries after a change of leader. */
    private final UnsafeBuffer replies = new UnsafeBuffer(ByteBuffer.allocateDirect(REPLIES_LENGTH));

    private final CRC32C crc = new CRC32C();
    private final Journal journal;
    private final Tape tape;
    private final int maxBatchLength;
    private long end;
    private long written;
    private long applied;
    private int replyOffset;

    /** Where the batches end that came last before the tail wrapped. */
    private int wrapOffset;

    Log(Journal journal, Tape tape, int payload) {
        this.journal = journal;
        this.tape = tape;
        this.maxBatchLength = Batch.maxLength(payload);
    }

    /** The position of the next batch. */
    long end() {
        return end;
    }

    long applied() {
        return applied;
    }

    long durable() throws IOException {
        return journal.durable();
    }

    UnsafeBuffer tail() {
        return tail;
    }

    /** Whether a batch of that length fits without overwriting one that is not applied yet. */
    boolean hasRoom(int length) {
        return end + length - applied <= TAIL_LENGTH;
    }

    /** Copies a batch into the tail and verifies its checksum. @return its offset in the tail */
    int append(DirectBuffer batch, int offset, int length) {
        int start = offsetOf(end);
        tail.putBytes(start, batch, offset, length);
        if (Batch.checksum(crc, tailBytes, start, length) != tail.getInt(start + Batch.CHECKSUM_OFFSET)) {
            throw new IllegalStateException("the batch at position " + end + " has a wrong checksum");
        }
        end = next(end, length);
        if (offsetOf(end) == 0) {
            wrapOffset = start + length;
        }
        return start;
    }

    /** Batches never wrap: where the longest one might not fit, the rest of the tail is skipped. */
    private long next(long position, int length) {
        int left = TAIL_LENGTH - offsetOf(position) - length;
        return position + length + (left < maxBatchLength ? left : 0);
    }

    private static int offsetOf(long position) {
        return (int) position & (TAIL_LENGTH - 1);
    }

    /** Writes all new batches at once, or in two writes where the tail wrapped. @return 1 if there were any, else 0 */
    int persist() throws IOException {
        if (written == end) {
            return 0;
        }
        int from = offsetOf(written);
        int to = offsetOf(end);
        if (to <= from) {
            journal.write(tailBytes, from, wrapOffset - from);
            from = 0;
        }
        journal.write(tailBytes, from, to - from);
        written = end;
        journal.onWritten(written);
        return 1;
    }

    /** Applies the written batches before that position. @return their number */
    int apply(long commit, ReplyHandler handler) {
        int batches = 0;
        for (long limit = Math.min(commit, written); applied < limit; batches++) {
            int batch = offsetOf(applied);
            applyBatch(batch, handler);
            applied = next(applied, tail.getInt(batch + Batch.LENGTH_OFFSET));
        }
        return batches;
    }

    private void applyBatch(int batch, ReplyHandler handler) {
        int count = tail.getInt(batch + Batch.COUNT_OFFSET);
        int replyLength = Batch.HEADER_LENGTH + count * Batch.RESULT_LENGTH;
        int reply = replyOffset + replyLength > REPLIES_LENGTH ? 0 : replyOffset;
        replies.putInt(reply + Batch.COUNT_OFFSET, count);
        replies.putLong(reply + Batch.FIRST_TOKEN_OFFSET, tail.getLong(batch + Batch.FIRST_TOKEN_OFFSET));
        int command = batch + Batch.HEADER_LENGTH;
        int result = reply + Batch.HEADER_LENGTH;
        for (int i = 0; i < count; i++) {
            replies.putInt(result, Long.BYTES);
            replies.putLong(result + Integer.BYTES, tape.apply(tail, command + Integer.BYTES));
            command += Integer.BYTES + tail.getInt(command);
            result += Batch.RESULT_LENGTH;
        }
        replyOffset = result;
        handler.onReply(tail.getInt(batch + Batch.CLIENT_OFFSET), replies, reply, replyLength);
    }
}
