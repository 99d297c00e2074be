package io.balsa.internal.wire;

import io.balsa.codec.AppendEntriesDecoder;

/**
 * The field {@code AppendEntries.silentMembers}: the members whose replies the leader misses. The block of an append ends before this field while
 * it is 0, and where the entries leave no room for it. So the longest entry of an earlier release still fits a frame.
 */
public final class SilentMembers {
    public static final long NONE = 0;

    /** The bit of the member that gets the append, which may be a learner. */
    public static final long RECEIVER = 1;

    /** Of an append without the field. */
    public static final int SHORT_BLOCK_LENGTH = AppendEntriesDecoder.silentMembersEncodingOffset();

    private SilentMembers() {}

    /** The bit of the voter with the n-th lowest id, from 0. Voters beyond the 63rd share the last bit. */
    public static long voter(int position) {
        return 1L << Math.min(position + 1, Long.SIZE - 1);
    }

    /** {@link #NONE} if the append lacks the field. Call it before the entries are consumed. */
    public static long of(AppendEntriesDecoder append) {
        return append.encodedLength() >= AppendEntriesDecoder.BLOCK_LENGTH ? append.silentMembers() : NONE;
    }
}
