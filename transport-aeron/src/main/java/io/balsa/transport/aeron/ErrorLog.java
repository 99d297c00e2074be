package io.balsa.transport.aeron;

import io.aeron.exceptions.AeronEvent;
import io.aeron.exceptions.AeronException;
import io.balsa.spi.CarrierSafeLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.BiConsumer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

/**
 * Where Aeron's errors and this module's warnings go: the system's logger. A stranger's datagrams can cause any number of them, so at most one line
 * is written in {@link #INTERVAL_NS}, and the same line again only after {@link #SAME_INTERVAL_NS}. A different line that comes too early waits for
 * its turn. Those that are left out are counted in the next line. Any thread.
 */
final class ErrorLog implements ErrorHandler {
    static final long INTERVAL_NS = 1_000_000_000;
    static final long SAME_INTERVAL_NS = 60 * INTERVAL_NS;
    /** Most lines that wait, and that are remembered as written. */
    static final int CAPACITY = 16;

    /**
     * Marks the driver's event for a stream that its receiver has rejected, which is how every link ends. The link explains a {@link Rejection}
     * that is a failure. The event has no type or code of its own.
     */
    private static final String REJECTED_STREAM = "onPublicationError";

    private static final Logger LOGGER = new CarrierSafeLogger("io.balsa.transport.aeron");

    private final String who;
    private final NanoClock clock;
    private final BiConsumer<Level, String> out;
    private final SequencedMap<String, Long> writtenAtNs = new LinkedHashMap<>();
    private final SequencedSet<String> waiting = new LinkedHashSet<>();
    private volatile boolean hasWaiting;
    private long lineAtNs;
    private long leftOut;
    private boolean opened;

    /** @param who the node or client, for the reader of the log */
    ErrorLog(String who) {
        this(who, System::nanoTime, LOGGER::log);
    }

    ErrorLog(String who, NanoClock clock, BiConsumer<Level, String> out) {
        this.who = who;
        this.clock = clock;
        this.out = out;
        this.lineAtNs = clock.nanoTime() - INTERVAL_NS;
    }

    /** Until now errors have waited: if opening fails, its exception reports them. */
    synchronized void opened() {
        opened = true;
        poll();
    }

    @Override
    public void onError(Throwable error) {
        // Aeron's own messages carry a level and their kind already. Others may have no message at all.
        boolean isAerons = error instanceof AeronException || error instanceof AeronEvent;
        String what = isAerons ? String.valueOf(error.getMessage()) : error.toString();
        if (error instanceof AeronEvent && what.contains(REJECTED_STREAM)) {
            LOGGER.log(Level.DEBUG, "{0}: {1}", who, what);
        } else if (add(what)) {
            LOGGER.log(Level.DEBUG, "stack of an error of " + who, error);
        }
    }

    /** A condition the user should know of. Rate limited together with the errors. */
    void warn(String what) {
        add(what);
    }

    /** A condition found while opening or closing, which does not end it; always written. */
    void caution(String what) {
        out.accept(Level.WARNING, who + ": " + what);
    }

    /** A rare event in the life of the transport; always written. */
    void info(String what) {
        out.accept(Level.INFO, who + ": " + what);
    }

    /** For code that serves no particular node; always written. */
    static void report(Level level, String what) {
        LOGGER.log(level, what);
    }

    /** Writes a line that has waited, if it is time. Called regularly. */
    void poll() {
        if (hasWaiting) {
            writeIfDue();
        }
    }

    /** Writes all lines that wait, because nobody will poll any more. */
    synchronized void flush() {
        while (opened && hasWaiting) {
            writeNext();
        }
    }

    private synchronized boolean add(String what) {
        Long writtenNs = writtenAtNs.get(what);
        boolean isRepeated = writtenNs != null && clock.nanoTime() - writtenNs < SAME_INTERVAL_NS;
        boolean isAdded = !isRepeated && waiting.size() < CAPACITY && waiting.add(what);
        leftOut += isAdded ? 0 : 1;
        hasWaiting |= isAdded;
        poll();
        return isAdded;
    }

    private synchronized void writeIfDue() {
        if (opened && hasWaiting && clock.nanoTime() - lineAtNs >= INTERVAL_NS) {
            writeNext();
        }
    }

    private void writeNext() {
        String what = waiting.removeFirst();
        hasWaiting = !waiting.isEmpty();
        lineAtNs = clock.nanoTime();
        writtenAtNs.putLast(what, lineAtNs);
        if (writtenAtNs.size() > CAPACITY) {
            writtenAtNs.pollFirstEntry();
        }
        caution(leftOut == 0 ? what : what + " (and " + leftOut + " more since the last line)");
        leftOut = 0;
    }
}
