package io.balsa.internal.repair;

import io.balsa.codec.EntryType;
import io.balsa.internal.core.LogRepair;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.JournalRepair.Range;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;

/**
 * Looks for configurations among the intact entries that follow a hole. They may name members that the shortened log does not, and that have
 * the missing entries. Each entry is read once.
 */
final class ConfigurationSearch {
    private final JournalRepair journal;
    private final LogRepair log;
    private final int maxBytes;
    private final Runnable onRead;
    private final EntryFrame entry = new EntryFrame();
    /** By term: the first index that has not been read. */
    private final Map<Long, Long> nextIndexes = new TreeMap<>();

    private boolean isReading;

    ConfigurationSearch(JournalRepair journal, LogRepair log, int maxBytes, Runnable onRead) {
        this.journal = journal;
        this.log = log;
        this.maxBytes = maxBytes;
        this.onRead = onRead;
    }

    /** Starts the next read, unless one is under way. Returns false when all intact entries of those runs have been read. */
    boolean advance(List<Range> runs) {
        for (int i = 0; i < runs.size() && !isReading; i++) {
            Range run = runs.get(i);
            List<Range> held =
                    journal.held(run.term(), Math.max(run.first(), nextIndexes.getOrDefault(run.term(), 0L)));
            if (!held.isEmpty() && held.getFirst().first() <= run.last()) {
                Range first = held.getFirst();
                Range wanted = new Range(first.first(), Math.min(first.last(), run.last()), run.term());
                isReading = true;
                journal.read(wanted, maxBytes, frames -> onFrames(wanted, frames));
            }
        }
        return isReading;
    }

    private void onFrames(Range wanted, DirectBuffer frames) {
        long last = wanted.first();
        for (int at = 0; at < frames.capacity(); at += entry.frameLength()) {
            last = entry.wrap(frames, at).lastIndex();
            if (entry.type() == EntryType.CONFIGURATION) {
                log.onLaterConfiguration(entry);
            }
        }
        nextIndexes.put(wanted.term(), last + 1);
        isReading = false;
        onRead.run();
    }
}
