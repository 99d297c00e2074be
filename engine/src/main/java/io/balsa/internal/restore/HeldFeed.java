package io.balsa.internal.restore;

import io.balsa.codec.EntryType;
import io.balsa.codec.FeedMode;
import io.balsa.internal.membership.Survivor.Entry;
import io.balsa.internal.statemachine.Cursors;
import io.balsa.internal.statemachine.FeedState;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.StoredEvent;
import io.balsa.spi.Checksum;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.EventStore;
import io.balsa.spi.EventStore.Place;
import io.balsa.spi.EventStore.Span;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The entries and events up to a snapshot that its cursors hold. No replay computes them again, so a restore copies them (Rule 67). A data directory
 * has them in its journal and its files of events, and a backup has them in a section of the snapshot. One entry or block is in memory at a time.
 */
public final class HeldFeed {
    private static final Pattern BACKUP_CURSOR = Pattern.compile("backup-\\p{XDigit}{8}");
    private static final int ENTRY = 1;
    private static final int EVENTS = 2;

    private HeldFeed() {}

    /** Takes consecutive entries, and then blocks of events in their order. */
    public interface Sink {
        void onEntry(EntryFrame entry) throws IOException;

        void onEvents(Span span, byte[] events) throws IOException;
    }

    /** A continuous backup does not follow its cluster through a restore, so its cursor would only keep the log. */
    static boolean isOfBackup(String cursor) {
        return BACKUP_CURSOR.matcher(cursor).matches();
    }

    /** The index of each cursor that a restore keeps, by its name. */
    public static Map<String, Long> cursorsIn(FeedState state) {
        Map<String, Long> indexes = state.cursors() instanceof Cursors all ? all.indexes() : new TreeMap<>();
        indexes.keySet().removeIf(HeldFeed::isOfBackup);
        return indexes;
    }

    /** The lowest index that those cursors hold; {@link Long#MAX_VALUE} for none. */
    public static long neededFrom(FeedState state) {
        long lowest = cursorsIn(state).values().stream().reduce(Long.MAX_VALUE, Math::min);
        return Math.max(lowest, state.holdableFrom());
    }

    /** Writes the section of a backup's snapshot, and leaves out what follows its index. */
    public static Sink writingTo(OutputStream section, long lastIndex) {
        DataOutputStream out = new DataOutputStream(section);
        return new Sink() {
            @Override
            public void onEntry(EntryFrame entry) throws IOException {
                if (entry.index() > lastIndex) {
                    return;
                }
                byte[] frame = new byte[entry.frameLength()];
                entry.buffer().getBytes(entry.frameOffset(), frame);
                out.writeByte(ENTRY);
                out.writeInt(frame.length);
                out.write(frame);
            }

            @Override
            public void onEvents(Span span, byte[] events) throws IOException {
                Span kept = cut(span, events, lastIndex);
                out.writeByte(EVENTS);
                out.writeInt(kept.length());
                out.write(events, 0, kept.length());
                for (Place place : List.of(kept.from(), kept.to())) {
                    out.writeLong(place.index());
                    out.writeInt(place.events());
                }
            }
        };
    }

    /** A member that took its snapshots at other indexes has a block that goes on, with events that the restore may lose. */
    private static Span cut(Span span, byte[] events, long lastIndex) {
        if (span.lastIndex() <= lastIndex) {
            return span;
        }
        UnsafeBuffer bytes = new UnsafeBuffer(events);
        int length = 0;
        while (length < span.length() && StoredEvent.index(bytes, length) <= lastIndex) {
            length = StoredEvent.after(bytes, length, span.length());
        }
        return new Span(span.from(), Place.before(lastIndex + 1), length);
    }

    /**
     * Passes on what a source has from an index up to one of its snapshots. The entry before that index comes too, because a reader's checkpoint
     * describes it.
     */
    public static void read(LogSource source, SnapshotHead head, long fromIndex, Sink sink) throws IOException {
        if (source.events() instanceof EventStore files) {
            readDirectory(source, files, head.index(), fromIndex, sink);
            return;
        }
        try (SnapshotStore.Content content = source.open(head)) {
            DataInputStream in = new DataInputStream(content.readHeld());
            Checksum checksum = new Checksum();
            for (int kind = in.read(); kind >= 0; kind = in.read()) {
                byte[] bytes = in.readNBytes(Math.max(0, in.readInt()));
                if (kind == EVENTS) {
                    Span span = new Span(
                            new Place(in.readLong(), in.readInt()),
                            new Place(in.readLong(), in.readInt()),
                            bytes.length);
                    if (span.lastIndex() >= fromIndex) {
                        sink.onEvents(span, bytes);
                    }
                    continue;
                }
                EntryFrame entry = new EntryFrame().wrap(new UnsafeBuffer(bytes), 0);
                if (kind != ENTRY || !entry.isValid(bytes.length, checksum)) {
                    throw new IOException(source.name() + " has a feed that this release cannot read");
                }
                if (entry.lastIndex() >= fromIndex - 1) {
                    sink.onEntry(entry);
                }
            }
        }
    }

    private static void readDirectory(LogSource source, EventStore files, long toIndex, long fromIndex, Sink sink)
            throws IOException {
        long first = Math.max(fromIndex - 1, source.firstIndex());
        if (first > toIndex) {
            return;
        }
        try (LogSource.Entries entries = source.read(first)) {
            for (EntryFrame entry = entries.next(); entry != null; ) {
                sink.onEntry(entry);
                entry = entry.lastIndex() < toIndex ? entries.next() : null;
            }
        }
        List<Span> spans = files.list().stream()
                .filter(span -> span.lastIndex() >= fromIndex && span.firstIndex() <= toIndex)
                .sorted()
                .toList();
        for (Span span : spans) {
            byte[] events;
            try {
                events = files.read(span);
            } catch (DamagedSnapshotException hole) {
                // The restore names the cursors that lie before it.
                continue;
            }
            sink.onEvents(cut(span, events, toIndex), events);
        }
    }

    /** 0 for an entry that holds no command. */
    static int commandLength(EntryFrame entry) {
        return entry.isCommand() || entry.isOnce() ? entry.length() : 0;
    }

    /** Finds out how far back a restore from one snapshot can serve the feed. */
    static final class Extent implements Sink {
        private final long snapshotIndex;
        private final Service service;
        private final long recordedFrom;
        private final long quietFrom;

        /** The entry after which the restored log begins. */
        Entry base = new Entry(0, 0);

        long baseStamp;
        int longestCommand;
        private long nextIndex;
        private long eventsFrom;
        private Place eventsEnd = Place.before(0);

        /** @param service has the state of the snapshot, which says where its record of commands begins and where its last event was */
        Extent(long snapshotIndex, Service service) {
            FeedState state = service.feed();
            state.onRestored(snapshotIndex);
            this.service = service;
            this.snapshotIndex = snapshotIndex;
            recordedFrom = state.firstIndex(FeedMode.COMMANDS);
            quietFrom = state.events().quietFrom();
        }

        @Override
        public void onEntry(EntryFrame entry) {
            if (entry.index() != nextIndex) {
                base = baseOf(entry);
                baseStamp = entry.clusterTimeMs();
            }
            nextIndex = entry.lastIndex() + 1;
            longestCommand = Math.max(longestCommand, commandLength(entry));
        }

        /** A journal knows the term before its first entry. If that entry may open a term which the state has not recorded, it is given up. */
        private Entry baseOf(EntryFrame first) {
            Entry before = new Entry(first.term(), first.index() - 1);
            boolean isWithinTerm = first.isCommand()
                    || first.isOnce()
                    || first.type() == EntryType.CURSOR
                    || first.type() == EntryType.SESSION;
            if (isWithinTerm || before.index() == 0) {
                return before;
            }
            return Objects.requireNonNullElse(
                    service.lastAppliedAtMost(before), new Entry(first.term(), first.lastIndex()));
        }

        @Override
        public void onEvents(Span span, byte[] events) {
            eventsFrom = eventsEnd.isBefore(span.from()) ? span.from().firstWholeIndex() : eventsFrom;
            eventsEnd = span.to();
        }

        /** Damage before the snapshot does not prevent the restore, which names the cursors that it affects. */
        void measure(LogSource source, SnapshotHead head, long fromIndex) {
            try {
                read(source, head, fromIndex, this);
            } catch (IOException damage) {
                nextIndex = 0;
            }
        }

        boolean hasLog() {
            return nextIndex == snapshotIndex + 1;
        }

        /** The lowest index from which all entries and events are there. */
        long wholeFrom() {
            long withEvents = eventsEnd.index() < quietFrom ? quietFrom : eventsFrom;
            return hasLog() ? Math.max(Math.max(base.index() + 1, recordedFrom), withEvents) : snapshotIndex + 1;
        }
    }
}
