package io.balsa.internal.restore;

import io.balsa.api.Membership;
import io.balsa.codec.CommandOrder;
import io.balsa.codec.CursorChange;
import io.balsa.codec.EntryType;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.internal.statemachine.Cursors;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.EventStore;
import io.balsa.spi.Journal;
import io.balsa.spi.RestoredTerms;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes a {@link RestorePoint} into the journal of a member that never ran (Rule 67).
 *
 * <p>The state machine must get the inputs that it got before, and a reader of the feed must find the entry that it has seen last, so entries keep
 * their indexes, terms and times. Entries about the old cluster's members become no-ops. The log begins at the lowest cursor, if that precedes the
 * snapshot. Two entries follow it, in a term that no election explains: {@code RESTORED}, which evicts all sessions, and the new members. As after a
 * recovery, later indexes are used again, and clients notice that by the lineage and the history id.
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
        point.service.schemas().keepIn(journal, maxCommandLength);
        journal.awaitNotes();
        // The log is the same on every member, whenever each is restored. Their terms need not be.
        journal.storeVote(RestoredTerms.termAfter(point.term(), wall.time()), 0);
        SnapshotHead old = point.snapshot;
        if (old != null) {
            SnapshotHead head = new SnapshotHead(
                    old.index(), old.term(), old.clusterTimeMs(), old.index(), configuration, old.id());
            try (SnapshotStore.Content content = point.log.source.open(old)) {
                offline.writeSnapshot(head, content);
            }
            beginBefore(head, old);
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
        if (point.service.feed().cursors() instanceof Cursors cursors) {
            cursors.indexes().keySet().stream()
                    .filter(HeldFeed::isOfBackup)
                    .forEach(name ->
                            add(EntryType.CURSOR, term, new CursorRequest(CursorChange.DELETE, name, 0).encode()));
        }
        add(EntryType.CONFIGURATION, term, new UnsafeBuffer(configuration));
        append();
    }

    /** Begins the log with what the cursors hold of the feed up to the snapshot. */
    private void beginBefore(SnapshotHead head, SnapshotHead old) throws IOException {
        HeldFeed.Extent held = point.held;
        EventStore files = Objects.requireNonNull(journal.snapshots()).events();
        if (!held.hasLog()) {
            journal.beginAfter(head);
            return;
        }
        lastIndex = held.base.index();
        appendedIndex = lastIndex;
        if (lastIndex > 0) {
            journal.beginAfter(
                    new SnapshotHead(lastIndex, held.base.term(), held.baseStamp, lastIndex, configuration, head.id()));
        }
        HeldFeed.read(point.log.source, old, point.neededFrom(), new HeldFeed.Sink() {
            @Override
            public void onEntry(EntryFrame entry) {
                if (entry.index() > lastIndex) {
                    keep(entry);
                }
            }

            @Override
            public void onEvents(EventStore.Span span, byte[] events) throws IOException {
                if (files != null) {
                    files.write(span, events);
                }
            }
        });
        if (files != null) {
            files.sync();
        }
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
        } else if (type == EntryType.CONFIGURATION) {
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
