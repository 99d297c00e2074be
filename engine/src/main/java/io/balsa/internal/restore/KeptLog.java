package io.balsa.internal.restore;

import io.balsa.api.Membership;
import io.balsa.codec.CommandOrder;
import io.balsa.codec.EntryType;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.internal.stored.SnapshotSections;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.RestoredTerms;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes a {@link RestorePoint} into the journal of a member that never ran (Rule 67).
 *
 * <p>The state machine must get the inputs that it got before, so entries keep their indexes, terms and times. Entries about the old
 * cluster's members and cursors become no-ops. Two entries follow, in a term that no election explains: {@code RESTORED}, which evicts all
 * sessions, and the new members. As after a recovery, later indexes are used again, and clients notice that by the lineage and the history id.
 */
public final class KeptLog {
    /** Bytes of entries between two syncs. */
    private static final int CHUNK_LENGTH = 4 << 20;

    private static final DirectBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    private final RestorePoint point;
    private final Journal journal;
    private final Membership members;
    private final byte[] configuration;
    private final LongConsumer sync;
    private final boolean isOfGroup;

    private final EntryFrame.Writer writer = new EntryFrame.Writer();
    private final ExpandableArrayBuffer chunk = new ExpandableArrayBuffer();
    private int chunkLength;
    private long appendedIndex;
    private long lastIndex;

    /** For the journal of a node. The caller closes it afterwards. */
    public KeptLog(RestorePoint point, Journal journal, Membership members) {
        this(point, journal, members, new OfflineLog(journal)::awaitDurable, false);
    }

    /** For a group on a host. {@code sync} gets a position after each few megabytes and at the end, and drives the journal */
    public KeptLog(RestorePoint point, Journal journal, Membership members, LongConsumer sync) {
        this(point, journal, members, sync, true);
    }

    private KeptLog(RestorePoint point, Journal journal, Membership members, LongConsumer sync, boolean isOfGroup) {
        this.isOfGroup = isOfGroup;
        this.point = point;
        this.journal = journal;
        this.members = members;
        this.configuration = MembershipCodec.encode(members);
        this.sync = sync;
        lastIndex = point.snapshotIndex();
        appendedIndex = lastIndex;
    }

    /**
     * @param origin members listen to each other only if this, the point and the voters' ids are the same
     * @param maxCommandLength of the new cluster
     * @throws IllegalArgumentException when the journal holds something, or the log has an entry that the new cluster could not replicate
     */
    public void write(long origin, int maxCommandLength, EpochClock wall) throws IOException {
        if (point.longestCommand > maxCommandLength) {
            throw new IllegalArgumentException(point.log.source.name() + " has an entry of " + point.longestCommand
                    + " bytes; raise balsa.limits.max-command-length, which is " + maxCommandLength
                    + ", to the old cluster's value");
        }
        OfflineLog offline = isOfGroup ? OfflineLog.ofGroup(journal, wall, null) : new OfflineLog(journal, wall);
        offline.beginHistory(origin ^ point.id(), point.index(), point.term(), members);
        point.schemas.keepIn(journal, maxCommandLength);
        journal.awaitNotes();
        // The log is the same on every member, whenever each is restored. Their terms need not be.
        journal.storeVote(RestoredTerms.termAfter(point.term(), wall.time()), 0);
        SnapshotHead old = point.snapshot;
        if (old != null) {
            SnapshotHead head = new SnapshotHead(
                    old.index(), old.term(), old.clusterTimeMs(), old.index(), configuration, old.id());
            try (SnapshotStore.Content content = point.log.source.open(old)) {
                offline.writeSnapshot(head, content, SnapshotSections::withoutFeed);
            }
            journal.beginAfter(head);
        }
        point.log.read(lastIndex, point.index(), entry -> {
            keep(entry);
            return true;
        });
        long term = RestoredTerms.termAfter(point.term(), 0);
        writer.origin(0, 0, point.stamp());
        if (lastIndex > 0) {
            add(EntryType.RESTORED, term, NOTHING);
        }
        add(EntryType.CONFIGURATION, term, new UnsafeBuffer(configuration));
        append();
    }

    private void keep(EntryFrame entry) {
        if (chunkLength >= CHUNK_LENGTH) {
            append();
        }
        EntryType type = entry.type();
        if (type == EntryType.CONFIGURATION && entry.index() == 1) {
            // Its sequence is the version of the first leader.
            writer.origin(0, entry.sequence(), entry.clusterTimeMs());
            add(type, entry.term(), new UnsafeBuffer(configuration));
        } else if (type == EntryType.CONFIGURATION || type == EntryType.CURSOR) {
            blank(entry);
        } else if (entry.lastIndex() <= point.index()) {
            chunk.putBytes(chunkLength, entry.buffer(), entry.frameOffset(), entry.frameLength());
            chunkLength += entry.frameLength();
            lastIndex = entry.lastIndex();
        } else if (point.isLastApplied) {
            cut(entry);
        } else {
            // The start of a batch could pass the session's check that the whole one failed.
            blank(entry);
        }
    }

    /** No-ops with the same time, so that timers fire and sessions expire at the same indexes. */
    private void blank(EntryFrame entry) {
        EntryType type = TimeStamps.era(entry.clusterTimeMs()) == 0 ? EntryType.NO_OP : EntryType.TIME_ERA;
        writer.origin(0, 0, entry.clusterTimeMs());
        while (lastIndex < Math.min(entry.lastIndex(), point.index())) {
            add(type, entry.term(), NOTHING);
        }
    }

    private void cut(EntryFrame batch) {
        int count = (int) (point.index() - lastIndex);
        CommandBatch commands = new CommandBatch().wrap(batch);
        for (int i = 0; i < count; i++) {
            commands.next();
        }
        int length = commands.offset() + commands.length() - batch.offset();
        UnsafeBuffer payload = new UnsafeBuffer(new byte[length]);
        payload.putBytes(0, batch.buffer(), batch.offset(), length);
        CommandBatch.seal(payload, 0, length, count, new Checksum());
        writer.origin(batch.session(), batch.sequence(), batch.clusterTimeMs())
                .caller(batch.callerId())
                .order(CommandOrder.get((short) batch.orderRaw()));
        add(batch.type(), batch.term(), payload);
        lastIndex = point.index();
    }

    private void add(EntryType type, long term, DirectBuffer payload) {
        chunk.checkLimit(chunkLength + EntryFrame.frameLength(payload.capacity()));
        chunkLength += writer.write(chunk, chunkLength, type, ++lastIndex, term, payload);
    }

    private void append() {
        sync.accept(journal.append(chunk, 0, chunkLength, appendedIndex + 1, lastIndex));
        appendedIndex = lastIndex;
        chunkLength = 0;
    }
}
