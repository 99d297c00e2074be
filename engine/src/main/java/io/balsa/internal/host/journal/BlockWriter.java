package io.balsa.internal.host.journal;

import io.balsa.codec.EntryType;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.LongArrayQueue;

/**
 * Buffers records in blocks, appends the blocks to the underlying journal, and tracks which are durable. Adding a record never writes to the
 * underlying journal, because a group that blocked in it would be suspended there while the shard went on.
 */
final class BlockWriter {
    private static final long TERM = 1;

    private final Journal underlying;
    private final LogSize size;
    private final int maxPayloadLength;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(4096);
    private final EntryFrame.Writer frameWriter = new EntryFrame.Writer().origin(Records.FORMAT, 0, 0);
    private final EntryFrame frame = new EntryFrame();
    /** The underlying position after each appended block that is not durable yet. */
    private final LongArrayQueue positions = new LongArrayQueue();

    /** The buffer holds sealed blocks up to here, and then the open block, if any. */
    private int sealedLength;

    private int length;
    private int recordOffset;
    private long lastBlock;
    private long appendedBlock;
    /** The last block with entries that were admitted while the disk had room. */
    private long uncheckedBlock;

    private long durableBlock;
    private long durablePosition;

    BlockWriter(Journal underlying, LogSize size) {
        this.underlying = underlying;
        this.size = size;
        int maxBlockLength = Math.min(Records.MAX_BLOCK_LENGTH, underlying.maxReadyLength());
        this.maxPayloadLength = (maxBlockLength - EntryFrame.HEADER_LENGTH) & -EntryFrame.ALIGNMENT;
        this.lastBlock = underlying.recovered().lastIndex();
        this.appendedBlock = lastBlock;
        this.durableBlock = lastBlock;
        this.durablePosition = underlying.recovered().position();
    }

    /** The longest body that does not need an oversized block. */
    int maxBodyLength() {
        return maxPayloadLength - Records.HEADER_LENGTH;
    }

    /** Adds a record and returns its location. The caller fills its body with {@link #putBody}. */
    long add(int type, int groupId, long value, long extra, int bodyLength) {
        int recordLength = Records.length(bodyLength);
        if (length > sealedLength && payloadLength() + recordLength > maxPayloadLength) {
            seal();
        }
        openBlock();
        long location = Records.location(lastBlock, payloadLength());
        if ((type == Records.ENTRIES || type == Records.COPY) && !isDiskFull()) {
            uncheckedBlock = lastBlock;
        }
        recordOffset = length;
        length += recordLength;
        Records.putHeader(buffer, recordOffset, type, groupId, bodyLength);
        Records.putValues(buffer, recordOffset, value, extra);
        return location;
    }

    /** Copies bytes into the body of the last record, starting at {@code at}. */
    void putBody(int at, DirectBuffer source, int offset, int count) {
        buffer.putBytes(recordOffset + Records.HEADER_LENGTH + at, source, offset, count);
    }

    /** Starts a block unless one is open. */
    void openBlock() {
        if (length == sealedLength) {
            length += EntryFrame.HEADER_LENGTH;
            lastBlock++;
        }
    }

    private int payloadLength() {
        return length - sealedLength - EntryFrame.HEADER_LENGTH;
    }

    private void seal() {
        int payloadLength = payloadLength();
        buffer.checkLimit(length);
        // The frame writer zeroes the last word as padding.
        long lastWord = buffer.getLong(length - Long.BYTES);
        int frameLength = frameWriter.begin(buffer, sealedLength, EntryType.COMMAND, lastBlock, TERM, payloadLength);
        if (payloadLength > 0) {
            buffer.putLong(length - Long.BYTES, lastWord);
        }
        frameWriter.finish(buffer, sealedLength, frameLength);
        sealedLength = length;
    }

    /**
     * Appends the buffered blocks and requests one sync.
     *
     * @param mayBlock false to keep the blocks for which the underlying journal is not ready
     * @return the number of blocks appended
     */
    int flush(boolean mayBlock) {
        if (length > sealedLength) {
            seal();
        }
        int count = 0;
        int offset = 0;
        while (offset < length) {
            int frameLength = frame.wrap(buffer, offset).frameLength();
            // Entries were admitted only if they fit, and votes may use the part of the reserve that is closed to
            // entries.
            boolean isForced = mayBlock || underlying.spareBytes() == 0 && appendedBlock >= uncheckedBlock;
            if (!isForced && !underlying.isReady(frameLength)) {
                break;
            }
            appendedBlock++;
            positions.offerLong(underlying.append(buffer, offset, frameLength, appendedBlock, appendedBlock));
            size.add(appendedBlock, frameLength);
            offset += frameLength;
            count++;
        }
        if (count > 0) {
            length -= offset;
            sealedLength = length;
            System.arraycopy(buffer.byteArray(), offset, buffer.byteArray(), 0, length);
            underlying.flush();
        }
        return count;
    }

    void onDurable(long position) {
        durablePosition = position;
        while (!positions.isEmpty() && positions.peekLong() <= position) {
            positions.pollLong();
            durableBlock++;
        }
    }

    boolean isDiskFull() {
        return underlying.spareBytes() != Journal.UNLIMITED;
    }

    /** As {@link Journal#spareBytes}, after what is buffered. */
    long spareBytes() {
        long spare = underlying.spareBytes();
        return spare == Journal.UNLIMITED ? spare : Math.max(0, spare - length);
    }

    /** Whether the underlying journal would take an append after what is buffered and reserved. Only the shard may ask. */
    boolean canStore(long reservedBytes, int appendBytes) {
        long total = length + reservedBytes + appendBytes;
        boolean isAnswerReliable = total == appendBytes || total <= underlying.maxReadyLength();
        return total <= underlying.spareBytes() || isAnswerReliable && underlying.isReady((int) total);
    }

    int bufferedBytes() {
        return length;
    }

    /** The block of the newest record, which may still be buffered. */
    long lastBlock() {
        return lastBlock;
    }

    long appendedBlock() {
        return appendedBlock;
    }

    long durableBlock() {
        return durableBlock;
    }

    long durablePosition() {
        return durablePosition;
    }
}
