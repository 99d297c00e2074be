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
     * Names a file, which holds all events from the first index to the last, in so many bytes.
     *
     * @hidden Internal, not part of the API.
     */
    record Span(long firstIndex, long lastIndex, int length) {}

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
