package io.balsa.journal;

import io.balsa.codec.RecordHeaderEncoder;
import io.balsa.codec.RecordType;
import io.balsa.codec.VoteRecordEncoder;
import io.balsa.spi.NodeIdentity;
import org.agrona.MutableDirectBuffer;

/** Writes records in place into a store, each chained to the one before. Loop thread. */
final class RecordWriter {
    private static final long MAX_STORED_TERM = (1L << 48) - 1;

    private final RecordHeaderEncoder header = new RecordHeaderEncoder();
    private final VoteRecordEncoder voteRecord = new VoteRecordEncoder();
    private final RecordChecksum checksum = new RecordChecksum();
    private final RecordStore store;
    private final Salt salt;
    private long position;
    private int chain;
    private int claimed;
    private int offset;
    private int claimedLength;

    RecordWriter(RecordStore store, Salt salt, long position, int chain) {
        this.store = store;
        this.salt = salt;
        this.position = position;
        this.chain = chain;
    }

    /** The checksum that the first record is chained to. */
    static int seedOf(NodeIdentity identity) {
        return Long.hashCode(identity.clusterId()) * 31 + identity.groupId() * 31 + identity.nodeId();
    }

    /** Whether the segment has room for a record with a body of that length. */
    boolean fits(int bodyLength) {
        return store.fits(bodyLength + RecordView.OVERHEAD);
    }

    /** As {@link #begin(int, int)}, with a body that is zeroed as a whole. */
    int begin(int bodyLength) {
        return begin(bodyLength, 0);
    }

    /**
     * Claims space for a record, whose body is a block, zeroed, and data behind it, which is not.
     *
     * @param blockLength bytes
     * @param dataLength  bytes, every one of which the caller writes; a multiple of 8 together with the block
     * @return offset of the body in {@link #buffer()}
     */
    int begin(int blockLength, int dataLength) {
        claimedLength = blockLength + dataLength + RecordView.OVERHEAD;
        claimed = store.claim(claimedLength);
        offset = store.offset();
        store.buffer().setMemory(claimed, RecordView.HEADER_LENGTH + blockLength, (byte) 0);
        return claimed + RecordView.HEADER_LENGTH;
    }

    MutableDirectBuffer buffer() {
        return store.buffer();
    }

    /** Offset in the segment of the record that was begun last. */
    int offset() {
        return offset;
    }

    /** Of the ENTRIES record that was begun last, see {@link RecordView#termBefore}. It links the record to the log if the one before is lost. */
    void termBefore(long term) {
        long stored = term < MAX_STORED_TERM ? term + 1 : 0;
        header.wrap(store.buffer(), claimed)
                .saltHigh((int) (stored >>> Integer.SIZE))
                .saltLow((int) stored);
    }

    /**
     * Completes the record whose body is in place: trailer and header, the magic last.
     *
     * @param durable position known to be durable
     * @return the position after the record
     */
    long seal(RecordType type, long durable) {
        MutableDirectBuffer buffer = store.buffer();
        int end = claimedLength - RecordView.TRAILER_LENGTH;
        header.wrap(buffer, claimed)
                .length(claimedLength)
                .previous(chain)
                .position(position)
                .durable(durable)
                .recordType(type)
                .formatVersion(salt.isNone() ? RecordView.UNSALTED_VERSION : RecordView.FORMAT_VERSION);
        Salt applied = salt;
        if (type == RecordType.SEGMENT) {
            header.saltHigh(salt.high()).saltLow(salt.low());
            applied = Salt.NONE;
        }
        chain = applied.checksum(checksum.compute(buffer, claimed, end));
        header.checksum(chain);
        buffer.putInt(claimed + end, chain);
        java.lang.invoke.VarHandle.releaseFence();
        header.magic(applied.magic());
        store.commit(claimedLength);
        position += claimedLength;
        return position;
    }

    /** Writes a whole VOTE record. */
    void vote(long term, int votedFor, long durable) {
        int body = begin(VoteRecordEncoder.BLOCK_LENGTH);
        voteRecord.wrap(buffer(), body).term(term).votedFor(votedFor);
        seal(RecordType.VOTE, durable);
    }

    long position() {
        return position;
    }
}
