package io.balsa.internal.repair;

import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.JournalRepair.Range;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Rebuilds the log of a stopped replica as far as its own intact entries reach (Rule 51). It only appends. */
public final class OfflineRebuild implements JournalEvents {
    private final Journal journal;
    private final JournalRepair intact;
    private final LogEnd floor;
    /** The last index of each term in the log, counting the entry before it. */
    private final Map<Long, Long> termEnds = new HashMap<>();

    private long lastIndex;
    private boolean isReading;

    /** @param snapshot the newest intact one; null for none */
    public OfflineRebuild(Journal journal, LogEnd floor, @Nullable SnapshotHead snapshot) {
        this.journal = journal;
        this.floor = floor;
        intact = Objects.requireNonNull(journal.repair());
        lastIndex = journal.recovered().lastIndex();
        if (snapshot != null && snapshot.index() > lastIndex) {
            journal.beginAfter(snapshot);
            lastIndex = snapshot.index();
            termEnds.put(snapshot.term(), lastIndex);
            return;
        }
        long end = lastIndex;
        for (Recovered.TermRun run : journal.recovered().runs().reversed()) {
            termEnds.put(run.term(), end);
            end = run.firstIndex() - 1;
        }
        if (journal.firstIndex() == 1) {
            termEnds.put(0L, 0L);
        }
    }

    /** Takes the next step, and returns whether the rebuild has ended. */
    public boolean poll() {
        journal.poll(this);
        if (isReading || !journal.isReady(journal.maxReadyLength())) {
            return false;
        }
        Range next = new RebuildPlan(floor, term -> termEnds.getOrDefault(term, -1L), new Inventories(intact))
                .next(lastIndex);
        if (next == null || next.first() != lastIndex + 1 || !intact.has(next.first(), next.term())) {
            return true;
        }
        isReading = true;
        intact.read(next, journal.maxReadyLength(), this::append);
        return false;
    }

    private void append(DirectBuffer frames) {
        isReading = false;
        if (frames.capacity() > 0) {
            Range range = Range.of(frames, 0, frames.capacity());
            journal.append(frames, 0, frames.capacity(), range.first(), range.last());
            lastIndex = range.last();
            termEnds.put(range.term(), lastIndex);
        }
    }

    @Override
    public void onDurable(long position) {}

    @Override
    public void onRead(long token, long firstIndex, long toIndex, DirectBuffer frames, int offset, int length) {}
}
