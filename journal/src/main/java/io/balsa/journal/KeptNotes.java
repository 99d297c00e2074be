package io.balsa.journal;

import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/** Writes the engine's notes off the loop: of each the newest content, as a whole. A failure stops the journal, as of any write. */
final class KeptNotes {
    private final RecordStore store;
    private final JournalThreads threads;
    private final Consumer<JournalException> onFailure;
    private final Map<String, byte[]> waiting = new ConcurrentSkipListMap<>();
    private final Object writing = new Object();
    private volatile Runnable listener = () -> {};
    private volatile long asked;
    private volatile long kept;

    KeptNotes(RecordStore store, JournalThreads threads, Consumer<JournalException> onFailure) {
        this.store = store;
        this.threads = threads;
        this.onFailure = onFailure;
    }

    /** Run after each write, by the thread that wrote. */
    void onProgress(Runnable newListener) {
        listener = newListener;
    }

    static byte[] read(RecordStore store, String name) {
        try {
            byte[] note = store.note(name);
            return note == null ? new byte[0] : note;
        } catch (IOException cause) {
            throw new JournalException(
                    "the journal's file " + name + " could not be read: " + FileErrors.describe(cause), cause);
        }
    }

    /** Loop thread. */
    @SuppressWarnings("NonAtomicOperationOnVolatileField")
    void keep(String name, byte[] content) {
        waiting.put(name, content);
        asked++;
        threads.execute(this::write);
    }

    /** Whether all that was asked for is durable. Loop thread. */
    boolean isDone() {
        return kept == asked;
    }

    /** Writes what waits. Whoever comes later finds nothing to do. */
    void write() {
        synchronized (writing) {
            long covered = asked;
            for (String name : waiting.keySet()) {
                byte[] content = waiting.remove(name);
                try {
                    store.note(name, content);
                } catch (IOException | RuntimeException cause) {
                    onFailure.accept(new JournalException(
                            "the journal's file " + name + " could not be written (" + FileErrors.describe(cause)
                                    + "); the node must stop",
                            cause));
                    return;
                }
            }
            kept = covered;
        }
        listener.run();
    }
}
