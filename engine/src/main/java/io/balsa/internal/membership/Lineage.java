package io.balsa.internal.membership;

import io.balsa.internal.membership.Survivor.Entry;
import io.balsa.spi.Plausible;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The forks of a committed log, by which clients, feeds and backups identify its history (Rule 83). Unlike a {@link Timeline}, which a survivor
 * needs before it has a leader, it is replicated state. So every replica of every group has it, and it differs between two recoveries or restores
 * of the same data.
 *
 * @param forks oldest first. The first is the root, at which the log began to record them; what precedes that is left to {@link TermGaps}
 */
public record Lineage(List<Fork> forks) {
    /** Of a log that records no forks, because an earlier release may be a member. */
    public static final Lineage NONE = new Lineage(List.of());

    /** Of a replica that may have a fork still to apply. */
    public static final Lineage PENDING = NONE.with(new Fork(-1, 0, 0, 1));

    private static final Entry NOTHING = new Entry(0, 0);
    private static final int FORK_LENGTH = 4 * Long.BYTES;

    /**
     * An entry of {@code firstTerm} that another copy of the log may not have after the same predecessor.
     *
     * @param name      negative if the entry was written offline
     * @param lastIndex of the predecessor
     * @param lastTerm  of the predecessor; 0 for the root
     */
    public record Fork(long name, long lastIndex, long lastTerm, long firstTerm) {
        private Entry last() {
            return lastTerm == 0 ? NOTHING : new Entry(lastTerm, lastIndex);
        }
    }

    public Lineage {
        forks = List.copyOf(forks);
    }

    public Lineage with(Fork fork) {
        return new Lineage(Stream.concat(forks.stream(), Stream.of(fork)).toList());
    }

    /** Whether it identifies a history. */
    public boolean isNamed() {
        return !forks.isEmpty() && !isPending();
    }

    /** Whether the first leader after a recovery or a restore has yet to name the history. */
    public boolean isPending() {
        return !forks.isEmpty() && forks.getLast().name() < 0;
    }

    /** The last index that this log has from the one that it was restored from; 0 if the root is no restore. */
    public long restoredIndex() {
        return forks.isEmpty() || forks.getFirst().name() >= 0
                ? 0
                : forks.getFirst().lastIndex();
    }

    /** Orders histories: it is higher in a descendant, and in the later of two separate recoveries. 0 for {@link #NONE}. */
    public long firstTerm() {
        return forks.isEmpty() ? 0 : forks.getLast().firstTerm();
    }

    /** The last entry of this history that the other can have too; null if the other descends from this one, or either has no name. */
    public @Nullable Entry lastSharedWith(Lineage other) {
        if (!isNamed() || !other.isNamed()) {
            return null;
        }
        return forks.stream()
                .filter(fork -> !other.forks.contains(fork))
                .findFirst()
                .map(Fork::last)
                .orElse(null);
    }

    /** Both logs have the same entries up to this index, because they have the fork that follows it. 0 if they share none. */
    public long provenSharedIndex(Lineage other) {
        return forks.stream()
                .takeWhile(other.forks::contains)
                .mapToLong(Fork::lastIndex)
                .max()
                .orElse(0);
    }

    /** The last entry up to the given one that no recorded fork separates from the root, and so from what precedes that. */
    public Entry lastUnforked(Entry upTo) {
        return forks.size() > 1 && forks.get(1).lastIndex() < upTo.index()
                ? forks.get(1).last()
                : upTo;
    }

    /** Whether that entry is not from before the root, so that {@link #lastKept} can judge it. */
    public boolean covers(long index, long term) {
        return !forks.isEmpty()
                && Plausible.isCount(index)
                && Plausible.isCount(term)
                && term > 0
                && (term >= forks.getFirst().firstTerm()
                        || index > forks.getFirst().lastIndex());
    }

    /**
     * Decides without the log whether a committed entry has survived.
     *
     * @param committedByTerm {@code seen} was committed in this term at the latest
     * @param later a committed entry of this history with a higher index or term, such as that of a snapshot
     * @return {@code seen} if it has survived. If it is lost, the last entry before it that is kept, or index 0 if that is not known. Null if the
     *     forks cannot tell
     */
    public @Nullable Entry lastKept(Entry seen, long committedByTerm, Entry later) {
        Fork next = forks.stream()
                .filter(fork -> fork.firstTerm() > seen.term())
                .findFirst()
                .orElse(null);
        boolean isMisplaced = forks.stream()
                .anyMatch(fork -> fork.firstTerm() <= seen.term()
                        && seen.index() <= fork.last().index());
        Entry end = next == null ? later : next.last();
        if (isMisplaced) {
            return NOTHING;
        }
        if (seen.index() >= end.index()) {
            return seen.term() >= end.term() ? end : NOTHING;
        }
        if (seen.term() > end.term()) {
            return NOTHING;
        }
        // The leader that wrote the survivor's last entry may have lacked one that was committed later (Raft, Figure
        // 8).
        return next == null || seen.term() == end.term() || committedByTerm <= end.term() ? seen : null;
    }

    /** Whether the entry that a reader has seen last is certain to precede the {@code later} one of this history. */
    public boolean keeps(long index, long term, Entry later) {
        if (!covers(index, term)) {
            return !TermGaps.separates(term, later.term());
        }
        Entry seen = new Entry(term, index);
        return seen.equals(lastKept(seen, Long.MAX_VALUE, later));
    }

    /** As {@link #keeps}, but whether it is certain not to. */
    public boolean lacks(long index, long term, Entry later) {
        if (!covers(index, term)) {
            return false;
        }
        Entry seen = new Entry(term, index);
        return lastKept(seen, Long.MAX_VALUE, later) instanceof Entry kept && !kept.equals(seen);
    }

    /** Whether a recovery or a restore lies between two terms of this history. */
    public boolean hasForkBetween(long term, long laterTerm) {
        long rootTerm = forks.isEmpty() ? laterTerm : forks.getFirst().firstTerm();
        return TermGaps.separates(term, Math.min(rootTerm, laterTerm))
                || forks.stream().skip(1).anyMatch(fork -> term < fork.firstTerm() && fork.firstTerm() <= laterTerm);
    }

    /** The four numbers of each fork, and a CRC-32C, because a client that believed a damaged one could refuse its cluster for good. */
    public byte[] encode() {
        ByteBuffer bytes =
                ByteBuffer.allocate(forks.size() * FORK_LENGTH + Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        forks.forEach(fork -> bytes.putLong(fork.name())
                .putLong(fork.lastIndex())
                .putLong(fork.lastTerm())
                .putLong(fork.firstTerm()));
        return bytes.putInt(checksumOf(bytes.array())).array();
    }

    /** @return null if {@link #encode} has not made these bytes */
    public static @Nullable Lineage decode(byte[] encoded) {
        if (encoded.length % FORK_LENGTH != Integer.BYTES) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN);
        List<Fork> forks = new ArrayList<>();
        while (bytes.remaining() > Integer.BYTES) {
            forks.add(new Fork(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong()));
        }
        boolean isSound = bytes.getInt() == checksumOf(encoded)
                && forks.stream()
                        .allMatch(fork -> Plausible.isCount(fork.lastIndex()) && Plausible.isCount(fork.lastTerm()));
        return isSound ? new Lineage(forks) : null;
    }

    private static int checksumOf(byte[] encoded) {
        CRC32C crc = new CRC32C();
        crc.update(encoded, 0, encoded.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
