package io.balsa.spi;

import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Stores the events of one replica's feed, in files that never change. All methods except {@link #list} and {@link #onDamage} block on the disk.
 * Any thread; {@link #write} and {@link #delete} are not called at the same time.
 *
 * @hidden Internal, not part of the API.
 */
public interface EventStore {
    /**
     * A place between two events of the feed.
     *
     * @param events the number of the last event of that index that lies before it; 0 for none
     * @hidden Internal, not part of the API.
     */
    record Place(long index, int events) implements Comparable<Place> {
        /** Before all events of that index. */
        public static Place before(long index) {
            return new Place(index, 0);
        }

        /** The first index of which no event lies before it. */
        public long firstWholeIndex() {
            return events == 0 ? index : index + 1;
        }

        public boolean isBefore(Place other) {
            return compareTo(other) < 0;
        }

        @Override
        public int compareTo(Place other) {
            return index == other.index ? Integer.compare(events, other.events) : Long.compare(index, other.index);
        }
    }

    /**
     * Names a file, which holds all events between two places, in so many bytes.
     *
     * @hidden Internal, not part of the API.
     */
    record Span(Place from, Place to, int length) implements Comparable<Span> {
        /** Of a file that divides no index. */
        public Span(long firstIndex, long lastIndex, int length) {
            this(Place.before(firstIndex), Place.before(lastIndex + 1), length);
        }

        /** The file may lack earlier events of this index. */
        public long firstIndex() {
            return from.index;
        }

        /** The file may lack later events of this index. */
        public long lastIndex() {
            return to.firstWholeIndex() - 1;
        }

        @Override
        public int compareTo(Span other) {
            int order = from.equals(other.from) ? to.compareTo(other.to) : from.compareTo(other.from);
            return order == 0 ? Integer.compare(length, other.length) : order;
        }
    }

    /** The files, in any order. It leaves out those that a crash has visibly cut. */
    List<Span> list();

    /** Adds a file with the first bytes of the array. Until the next {@link #sync}, a power cut may take or damage it. */
    void write(Span span, byte[] events) throws IOException;

    /** Makes all earlier writes and deletions durable. After a failure that may have lost a file, every later call fails too. */
    void sync() throws IOException;

    /** @throws DamagedSnapshotException if the file is damaged or gone */
    byte[] read(Span span) throws IOException;

    /** Does nothing if there is no such file. */
    void delete(Span span) throws IOException;

    /** Sets the listener for files that {@link SnapshotStore#scrub} finds damaged. It runs on the scrubbing thread, and does not block. */
    void onDamage(BiConsumer<Span, IOException> listener);
}
