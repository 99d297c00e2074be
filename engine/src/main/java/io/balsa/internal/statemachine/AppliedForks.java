package io.balsa.internal.statemachine;

import io.balsa.codec.EntryType;
import io.balsa.internal.membership.Lineage;
import io.balsa.internal.membership.NameSource;
import io.balsa.internal.stored.SnapshotSections;
import io.balsa.spi.EntryFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Records the {@link Lineage} of the entries that are applied. A part of the replicated state.
 *
 * <p>A leader opens its term with a no-op, so a configuration that opens one was written by a recovery, of any release. That is a fork. So is the
 * first entry of the next leader, which holds a random number, because the same data can be recovered twice in the same way. Loop thread.
 */
public final class AppliedForks {
    /** More messages than a recovery can lose of one session. After a thousand recoveries its numbers are still plausible. */
    private static final long MESSAGE_STEP = 1L << 38;

    private Lineage lineage = Lineage.NONE;
    private long term;

    public Lineage lineage() {
        return lineage;
    }

    /** The lineage is complete up to this term; 0 if it has no root. */
    public long term() {
        return term;
    }

    /**
     * Commands need not be passed, because none opens a term.
     *
     * @return by how much this entry advances the message numbers of every session, which differs between histories; usually 0
     */
    long onEntry(EntryFrame entry) {
        if (entry.typeRaw() == EntryType.RESTORED.value()) {
            // The restore has blanked the configurations of the log before, and with them its recoveries.
            lineage = Lineage.NONE;
            term = 0;
        }
        long lastTerm = term;
        term = entry.term();
        boolean isOffline = entry.typeRaw() == EntryType.RESTORED.value()
                || (lastTerm != 0 && entry.typeRaw() == EntryType.CONFIGURATION.value());
        boolean isFirstLeader = lineage.isPending() && !isOffline;
        if (term == lastTerm || !(lastTerm == 0 || isOffline || isFirstLeader)) {
            return 0;
        }
        long name = nameOf(entry);
        lineage = lineage.with(new Lineage.Fork(isOffline ? ~name : name, entry.index() - 1, lastTerm, term));
        return isFirstLeader ? MESSAGE_STEP + name % MESSAGE_STEP : 0;
    }

    private static long nameOf(EntryFrame entry) {
        return new NameSource(entry.session() ^ entry.checksum()).getAsLong() >>> 1;
    }

    /** Whether this is the entry with which a fork begins, and not that of another history at the same index. */
    public static boolean begins(EntryFrame entry, Lineage.Fork fork) {
        long name = nameOf(entry);
        return entry.index() == fork.lastIndex() + 1 && (fork.name() == name || fork.name() == ~name);
    }

    /** Empty without a root, as earlier releases write it. */
    byte[] toBytes() {
        if (term == 0) {
            return new byte[0];
        }
        byte[] forks = lineage.encode();
        return ByteBuffer.allocate(Long.BYTES + forks.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(term)
                .put(forks)
                .array();
    }

    /** @param sessions of a snapshot, with or without the sections before the cluster's version */
    public static AppliedForks in(byte[] sessions) throws IOException {
        byte[] bytes = SnapshotSections.forksIn(sessions);
        AppliedForks forks = new AppliedForks();
        if (bytes.length == 0) {
            return forks;
        }
        Lineage stored = Lineage.decode(Arrays.copyOfRange(bytes, Math.min(Long.BYTES, bytes.length), bytes.length));
        if (stored == null) {
            throw new IOException("the snapshot has forks that this release cannot read");
        }
        forks.lineage = stored;
        forks.term = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getLong();
        return forks;
    }
}
