package io.balsa.spi;

import io.balsa.api.Command;
import io.balsa.codec.CommandOrder;
import io.balsa.codec.EntryDecoder;
import io.balsa.codec.EntryEncoder;
import io.balsa.codec.EntryType;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One encoded log entry (the SBE message {@code Entry}). The leader encodes it once, and the same bytes are sent, stored in the journal and
 * applied. A flyweight over a buffer that it does not own: wrap it again when the bytes change. Not thread safe.
 */
public final class EntryFrame implements Command {
    /** Bytes before the payload. */
    public static final int HEADER_LENGTH = EntryDecoder.BLOCK_LENGTH;
    /** Every frame begins and ends at a multiple of this. */
    public static final int ALIGNMENT = 8;

    private static final int INDEX = EntryDecoder.indexEncodingOffset();
    private static final int TERM = EntryDecoder.termEncodingOffset();
    private static final int TIME = EntryDecoder.clusterTimeMsEncodingOffset();
    private static final int SESSION = EntryDecoder.sessionEncodingOffset();
    private static final int SEQUENCE = EntryDecoder.sequenceEncodingOffset();
    private static final int PAYLOAD_LENGTH = EntryDecoder.payloadLengthEncodingOffset();
    private static final int TYPE_SHIFT = (EntryDecoder.entryTypeEncodingOffset() - PAYLOAD_LENGTH) * Byte.SIZE;
    private static final int CALLER_SHIFT = (EntryDecoder.callerIdEncodingOffset() - PAYLOAD_LENGTH) * Byte.SIZE;
    private static final int ORDER = EntryDecoder.orderEncodingOffset();
    /** In the byte of the order. */
    private static final int BATCH_MARK = 0x80;

    private static final int CHECKED_FROM = INDEX;
    /** Instead of a length. */
    private static final int CUT_OFF = Integer.MIN_VALUE;

    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int frameOffset;
    private int frameLength;
    private int checksum;
    private long index;
    private long term;
    private long clusterTimeMs;
    private long session;
    private long sequence;
    private int payloadLength;
    private short type;
    private char callerId;
    private int indexCount;

    /** Bytes of the frame of a payload, with header and padding. */
    public static int frameLength(int payloadLength) {
        return BitUtil.align(HEADER_LENGTH + payloadLength, ALIGNMENT);
    }

    /** Wraps the frame that starts at {@code offset}. Reads its header without validating it; {@link #isFramed} checks the lengths. */
    public EntryFrame wrap(DirectBuffer buffer, int offset) {
        this.buffer = buffer;
        this.frameOffset = offset;
        if (offset < 0 || buffer.capacity() - offset < HEADER_LENGTH) {
            cutOff();
            return this;
        }
        byte[] array = buffer.byteArray();
        long at = buffer.addressOffset() + offset;
        long word = Words.get(array, at);
        frameLength = (int) word;
        checksum = (int) (word >>> Integer.SIZE);
        index = Words.get(array, at + INDEX);
        term = Words.get(array, at + TERM);
        clusterTimeMs = Words.get(array, at + TIME);
        session = Words.get(array, at + SESSION);
        sequence = Words.get(array, at + SEQUENCE);
        word = Words.get(array, at + PAYLOAD_LENGTH);
        payloadLength = (int) word;
        type = (short) (word >>> TYPE_SHIFT & 0xff);
        callerId = (char) (word >>> CALLER_SHIFT);
        indexCount = 1;
        if (isBatch()) {
            boolean hasHeader = buffer.capacity() - offset >= HEADER_LENGTH + CommandBatch.HEADER_LENGTH;
            indexCount = hasHeader ? CommandBatch.count(buffer, offset()) : 0;
        }
        return this;
    }

    /** The buffer ends within the header. That is no frame, and to ask for its length is an error. */
    private void cutOff() {
        frameLength = CUT_OFF;
        checksum = 0;
        index = Long.MIN_VALUE;
        term = 0;
        clusterTimeMs = 0;
        session = 0;
        sequence = 0;
        payloadLength = CUT_OFF;
        type = 0;
        callerId = 0;
        indexCount = 1;
    }

    /**
     * Whether the frame is whole: its length is possible within {@code available} bytes from its offset, and its checksum is
     * right.
     *
     * @hidden Internal, not part of the API.
     */
    public boolean isValid(int available, Checksum checksum) {
        return isFramed(available)
                && this.checksum == checksum.of(buffer, frameOffset + CHECKED_FROM, checkedLength(type, frameLength))
                && (!isBatch()
                        || (CommandBatch.hasRightChecksum(buffer, offset(), payloadLength, checksum)
                                && isPaddedWithZeros()));
    }

    /** No checksum covers the padding of a batch. */
    private boolean isPaddedWithZeros() {
        int padding = frameLength - HEADER_LENGTH - payloadLength;
        long last = buffer.getLong(frameOffset + frameLength - ALIGNMENT, EntryDecoder.BYTE_ORDER);
        return Long.numberOfLeadingZeros(last) >= padding * Byte.SIZE;
    }

    /** Whether length, padding and payload length are consistent within {@code available} bytes. Does not verify the checksum. */
    public boolean isFramed(int available) {
        if (available < HEADER_LENGTH) {
            return false;
        }
        return payloadLength >= 0
                && payloadLength <= available - HEADER_LENGTH
                && frameLength <= available
                && frameLength == frameLength(payloadLength)
                && (!isBatch()
                        || (indexCount > 0
                                && indexCount
                                        <= (payloadLength - CommandBatch.HEADER_LENGTH) / CommandBatch.PREFIX_LENGTH));
    }

    /** The header of a batch has the sender's checksum of the commands, so the entry's need not cover them again. */
    private static int checkedLength(int type, int frameLength) {
        return (isBatch(type) ? HEADER_LENGTH + CommandBatch.HEADER_LENGTH : frameLength) - CHECKED_FROM;
    }

    private static boolean isBatch(int type) {
        return type == EntryType.COMMAND_BATCH.value() || type == EntryType.ONCE_BATCH.value();
    }

    public int frameLength() {
        if (frameLength == CUT_OFF) {
            throw new IndexOutOfBoundsException("the buffer ends within the header of the entry at " + frameOffset);
        }
        return frameLength;
    }

    public int frameOffset() {
        return frameOffset;
    }

    public int checksum() {
        return checksum;
    }

    public EntryType type() {
        return EntryType.get(type);
    }

    /** The raw type code. Unlike {@link #type}, this does not throw for a type that this version does not know. */
    public int typeRaw() {
        return type;
    }

    /**
     * Who sent it, as an earlier entry of the same term defined; 0 if nobody was authenticated. {@link #caller} cannot resolve it.
     *
     * @hidden Internal, not part of the API.
     */
    public int callerId() {
        return callerId;
    }

    /**
     * The code of its {@link CommandOrder}.
     *
     * @hidden Internal, not part of the API.
     */
    public int orderRaw() {
        return buffer.getByte(frameOffset + ORDER) & (BATCH_MARK - 1);
    }

    /**
     * Whether it switches batches on for good: it is one, or is marked to record that all members have agreed to them (Rule 37).
     *
     * @hidden Internal, not part of the API.
     */
    public boolean enablesBatches() {
        return isBatch() || (buffer.getByte(frameOffset + ORDER) & BATCH_MARK) != 0;
    }

    /** Whether it holds one or more commands that belong to no session. */
    public boolean isCommand() {
        return type == EntryType.COMMAND.value() || type == EntryType.COMMAND_BATCH.value();
    }

    /** Whether it holds one or more commands of a session, which are deduplicated by sequence number. */
    public boolean isOnce() {
        return type == EntryType.ONCE.value() || type == EntryType.ONCE_BATCH.value();
    }

    /** Whether the payload is a batch of commands. A journal gets such entries only if it {@link Journal#storesBatches}. */
    public boolean isBatch() {
        return isBatch(type);
    }

    /** How many indexes it covers, from {@link #index} on: one for each command of a batch, else one. */
    public int indexCount() {
        return indexCount;
    }

    /** The last index that it covers. */
    public long lastIndex() {
        return index + indexCount - 1;
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public long clusterTimeMs() {
        return clusterTimeMs;
    }

    @Override
    public long session() {
        return session;
    }

    @Override
    public long sequence() {
        return sequence;
    }

    @Override
    public DirectBuffer buffer() {
        return buffer;
    }

    @Override
    public int offset() {
        return frameOffset + HEADER_LENGTH;
    }

    @Override
    public int length() {
        return payloadLength;
    }

    @Override
    public String toString() {
        return "entry " + index() + "@" + term() + " " + type() + " " + length() + " bytes";
    }

    /**
     * Writes frames. Not thread safe.
     *
     * @hidden Internal, not part of the API.
     */
    public static final class Writer {
        private final EntryEncoder encoder = new EntryEncoder();
        private final Checksum checksum = new Checksum();
        private long session;
        private long sequence;
        private long clusterTimeMs;
        private int callerId;
        private CommandOrder order = CommandOrder.NONE;

        /** What the next frame says of its origin; stays until set again. */
        public Writer origin(long session, long sequence, long clusterTimeMs) {
            this.session = session;
            this.sequence = sequence;
            this.clusterTimeMs = clusterTimeMs;
            return caller(0).order(CommandOrder.NONE);
        }

        /** Of the next frames, until {@link #origin} is called again. */
        public Writer order(CommandOrder value) {
            order = value;
            return this;
        }

        /** The {@link EntryFrame#callerId} of the next frames, until {@link #origin} is called again. */
        public Writer caller(int id) {
            callerId = id;
            return this;
        }

        /**
         * Begins a frame: header without checksum, zeroed padding. The caller puts the payload at {@code offset +}
         * {@link EntryFrame#HEADER_LENGTH}, then calls {@link #finish}.
         *
         * @return the frame's length
         */
        public int begin(
                MutableDirectBuffer target, int offset, EntryType type, long index, long term, int payloadLength) {
            int frameLength = EntryFrame.frameLength(payloadLength);
            target.putLong(offset + HEADER_LENGTH - ALIGNMENT, 0);
            target.putLong(offset + frameLength - ALIGNMENT, 0);
            encoder.wrap(target, offset)
                    .frameLength(frameLength)
                    .index(index)
                    .term(term)
                    .clusterTimeMs(clusterTimeMs)
                    .session(session)
                    .sequence(sequence)
                    .payloadLength(payloadLength)
                    .entryType(type)
                    .callerId(callerId);
            target.putByte(offset + ORDER, (byte) order.value());
            return frameLength;
        }

        /** Between {@link #begin} and {@link #finish}: see {@link EntryFrame#enablesBatches}. */
        public void markForBatches(MutableDirectBuffer target, int offset) {
            target.putByte(offset + ORDER, (byte) (target.getByte(offset + ORDER) | BATCH_MARK));
        }

        /** Seals the frame that {@link #begin} began, once its payload is in place. */
        public void finish(MutableDirectBuffer target, int offset, int frameLength) {
            int type = target.getByte(offset + EntryDecoder.entryTypeEncodingOffset());
            encoder.wrap(target, offset)
                    .checksum(checksum.of(target, offset + CHECKED_FROM, checkedLength(type, frameLength)));
        }

        /** Writes a whole frame and returns its length. */
        public int write(
                MutableDirectBuffer target, int offset, EntryType type, long index, long term, DirectBuffer payload) {
            int frameLength = begin(target, offset, type, index, term, payload.capacity());
            target.putBytes(offset + HEADER_LENGTH, payload, 0, payload.capacity());
            finish(target, offset, frameLength);
            return frameLength;
        }
    }
}
