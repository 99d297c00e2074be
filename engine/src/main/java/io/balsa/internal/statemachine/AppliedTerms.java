package io.balsa.internal.statemachine;

import io.balsa.codec.EntryType;
import io.balsa.internal.membership.Survivor.Entry;
import io.balsa.internal.stored.SnapshotSections;
import io.balsa.spi.EntryFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Where the last terms of the applied log begin. They outlast its compaction, so that a leader can still tell a client whether an entry has
 * survived a recovery (Rule 82). A part of the replicated state.
 *
 * <p>They are a bare array, because a host has very many replicas: a term and its first index for each term, oldest first. The oldest may have
 * begun earlier. An array is never changed.
 */
public final class AppliedTerms {
    static final long[] NONE = {};

    /** A replica keeps 16 bytes for each. */
    public static final int MAX_TERMS = 64;

    private AppliedTerms() {}

    /** Commands need not be passed, because none opens a term. */
    static long[] after(long[] starts, EntryFrame entry) {
        return with(entry.typeRaw() == EntryType.RESTORED.value() ? NONE : starts, entry.term(), entry.index());
    }

    static long[] with(long[] starts, long term, long index) {
        if (starts.length > 0 && starts[starts.length - 2] == term) {
            return starts;
        }
        long[] next = Arrays.copyOfRange(starts, starts.length == 2 * MAX_TERMS ? 2 : 0, starts.length + 2);
        next[next.length - 2] = term;
        next[next.length - 1] = index;
        return next;
    }

    /**
     * The last entry whose index and term are at most those of the limit. The caller must know that it has been applied.
     *
     * @return null if it is from before the recorded terms
     */
    static @Nullable Entry lastAtMost(long[] starts, Entry limit) {
        long index = limit.index();
        for (int at = starts.length - 2; at >= 0; at -= 2) {
            if (starts[at] <= limit.term() && starts[at + 1] <= index) {
                return new Entry(starts[at], index);
            }
            index = Math.min(index, starts[at + 1] - 1);
        }
        return null;
    }

    /** Puts its section before the sessions of a snapshot. Without terms there is none, so that earlier releases can read it. */
    static byte[] before(long[] starts, byte[] sessions) {
        ByteBuffer bytes = ByteBuffer.allocate(starts.length * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asLongBuffer().put(starts);
        return starts.length == 0 ? sessions : SnapshotSections.withTerms(bytes.array(), sessions);
    }

    /** @param sessions what follows the cluster's version in a snapshot */
    static long[] in(byte[] sessions) throws IOException {
        byte[] bytes = SnapshotSections.termsIn(sessions);
        if (bytes.length % (2 * Long.BYTES) != 0 || bytes.length > 2 * MAX_TERMS * Long.BYTES) {
            throw new IOException("the snapshot has terms that this release cannot read");
        }
        long[] starts = new long[bytes.length / Long.BYTES];
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(starts);
        return starts;
    }
}
