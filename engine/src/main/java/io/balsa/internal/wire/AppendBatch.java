package io.balsa.internal.wire;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.EntryType;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.spi.Checksum;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.TimeStamps;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** The entries of one received append. Nothing of it is believed before {@link #isSound} has looked at every byte. */
public final class AppendBatch {
    private static final int FIRST_ENTRIES = 2;

    private final EntryFrame frame = new EntryFrame();
    private final Checksum checksum = new Checksum();
    private DirectBuffer buffer;
    private int offset;
    private int end;
    private int count;
    /** Where each entry begins, from the first one's beginning. */
    private int[] starts = new int[FIRST_ENTRIES];

    private long[] lastIndexes = new long[FIRST_ENTRIES];

    private boolean hasBatches;
    private long lastTerm;
    private long latestTimeMs;
    private boolean isUniform;

    public AppendBatch(DirectBuffer nothing) {
        buffer = nothing;
    }

    /**
     * Looks at the entries of an append.
     *
     * @param limit where the received bytes end
     * @return whether they are whole: as many as announced, consecutive after prevLogIndex, of terms that never fall and
     *     never exceed the append's, each with a right checksum
     * @throws UnknownEntryException when an entry that is whole has a type that this release does not know
     */
    public boolean isSound(AppendEntriesDecoder append, int limit) {
        int head = append.limit() + AppendEntriesDecoder.framesHeaderLength();
        if (head > limit) {
            return false;
        }
        int length = append.framesLength();
        if (length < 0 || length > limit - head) {
            return false;
        }
        buffer = append.buffer();
        offset = head;
        end = head + length;
        return isSound(append.prevLogIndex(), append.prevLogTerm(), append.term(), append.entryCount());
    }

    private boolean isSound(long prevIndex, long prevTerm, long maxTerm, int announced) {
        if (prevIndex < 0 || prevTerm < 0 || prevTerm > maxTerm) {
            return false;
        }
        int at = offset;
        long index = prevIndex;
        long term = prevTerm;
        count = 0;
        latestTimeMs = 0;
        isUniform = true;
        hasBatches = false;
        while (at < end) {
            frame.wrap(buffer, at);
            boolean follows = frame.isValid(end - at, checksum)
                    && frame.index() == index + 1
                    && frame.term() >= term
                    && frame.term() <= maxTerm;
            if (follows) {
                UnknownEntryException.checkType(frame);
            }
            if (!follows || !hasSoundPayload()) {
                return false;
            }
            note();
            index = frame.lastIndex();
            term = frame.term();
            at += frame.frameLength();
        }
        return count == announced;
    }

    /** Keeps what a log needs of the present entry, so that it need not walk the batch again. */
    private void note() {
        if (count == starts.length) {
            starts = Arrays.copyOf(starts, 2 * count);
            lastIndexes = Arrays.copyOf(lastIndexes, 2 * count);
        }
        isUniform &= (count == 0 || frame.term() == lastTerm) && frame.type() != EntryType.CONFIGURATION;
        hasBatches |= frame.enablesBatches();
        lastIndexes[count] = frame.lastIndex();
        starts[count++] = frame.frameOffset() - offset;
        lastTerm = frame.term();
        if (TimeStamps.isPlausible(frame.clusterTimeMs())) {
            latestTimeMs = Math.max(latestTimeMs, frame.clusterTimeMs());
        }
    }

    /** Between appends: gives up arrays that have grown. */
    public void shrink() {
        if (starts.length > FIRST_ENTRIES) {
            starts = new int[FIRST_ENTRIES];
            lastIndexes = new long[FIRST_ENTRIES];
            count = 0;
        }
    }

    /** Whether there are entries, all of one term, and none is a configuration: then a log can take them over in one piece. */
    public boolean isUniform() {
        return count > 0 && isUniform;
    }

    /** How many entries there are. */
    public int count() {
        return count;
    }

    /** Bytes of all entries. */
    public int length() {
        return end - offset;
    }

    /** Bytes before an entry. {@code number}: 0 for the first. */
    public int startOf(int number) {
        return starts[number];
    }

    /** Last index that an entry covers. {@code number}: 0 for the first. */
    public long lastIndexOf(int number) {
        return lastIndexes[number];
    }

    /** Whether any entry is a batch of commands, or enables them. */
    public boolean hasBatches() {
        return hasBatches;
    }

    /** Term of the last entry. */
    public long lastTerm() {
        return lastTerm;
    }

    /** The latest cluster time of the entries that is plausible. */
    public long latestTimeMs() {
        return latestTimeMs;
    }

    /** Copies all entries. */
    public void copyTo(MutableDirectBuffer target, int at) {
        target.putBytes(at, buffer, offset, length());
    }

    /** A right checksum is not enough for what the core itself reads. */
    private boolean hasSoundPayload() {
        return frame.type() != EntryType.CONFIGURATION
                || MembershipCodec.isSound(frame.buffer(), frame.offset(), frame.length());
    }

    /** The first entry, or null when there is none. One flyweight is used for all. */
    @Nullable
    public EntryFrame first() {
        return at(offset);
    }

    /** The entry after that one, or null. */
    @Nullable
    public EntryFrame next(EntryFrame present) {
        return at(present.frameOffset() + present.frameLength());
    }

    private @Nullable EntryFrame at(int position) {
        return position < end ? frame.wrap(buffer, position) : null;
    }
}
