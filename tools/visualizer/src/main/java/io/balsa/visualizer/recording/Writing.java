package io.balsa.visualizer.recording;

import io.balsa.api.Membership;
import io.balsa.journal.JournalHistory;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.TimeStamps;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one node wrote, as notes that each have a time. Only commands say when they were made. Whatever else was written has the time of the
 * command after it: the first that a new leader takes comes right after its election. A node that comes back gets commands that were made
 * while it was away, so nothing of its last life is older than that life.
 */
final class Writing implements JournalHistory.Listener {
    /** Of a batch nobody sees more. */
    private static final int MOST_ENTRIES = 40;

    private static final long UNKNOWN = -1;

    /** What a node did at one time. */
    sealed interface Deed {}

    /** Appended entries that end with {@code entries}; there may have been more before. {@code turns} are of all. */
    record Appended(List<Line> entries, List<Turn> turns) implements Deed {}

    /** From that index on entries have another term than before it, or there are other members. */
    record Turn(long index, long term, @Nullable Membership members) {}

    /** An entry, for people. */
    record Line(long index, long term, String words) {}

    record Truncated(long fromIndex) implements Deed {}

    record Voted(long term, int votedFor) implements Deed {}

    record Began(long incarnation, long term, int votedFor, long nextIndex) implements Deed {}

    /** Wrote nothing more before it began again. */
    record Ended() implements Deed {}

    /** A deed of a node. */
    record Note(int node, long timeMs, Deed deed) {}

    private final List<Deed> deeds = new ArrayList<>();
    private final List<Long> times = new ArrayList<>();
    private List<Line> batch = new ArrayList<>();
    private List<Turn> turns = new ArrayList<>();
    private long batchTimeMs = UNKNOWN;
    private long newestTimeMs;
    private long lastIncarnation;
    /** The first deed of the last life. */
    private int lastBeginning;

    private long lastStartMs;
    private long newestTerm;

    @Override
    public void onLastStart(long timeMs) {
        lastStartMs = timeMs;
    }

    @Override
    public void onLife(long incarnation, long term, int votedFor, long nextIndex) {
        if (incarnation != lastIncarnation) {
            if (!deeds.isEmpty()) {
                add(newestTimeMs, new Ended());
            }
            lastBeginning = deeds.size();
        }
        lastIncarnation = incarnation;
        newestTerm = Math.max(newestTerm, term);
        add(UNKNOWN, new Began(incarnation, term, votedFor, nextIndex));
    }

    @Override
    public void onEntry(EntryFrame entry) {
        if (EntryWords.isCommand(entry)) {
            batchTimeMs = TimeStamps.millis(entry.clusterTimeMs());
        }
        Membership members = EntryWords.membersOf(entry);
        if (turns.isEmpty() || turns.getLast().term() != entry.term() || members != null) {
            turns.add(new Turn(entry.index(), entry.term(), members));
        }
        if (batch.size() == MOST_ENTRIES) {
            batch.removeFirst();
        }
        batch.add(new Line(entry.index(), entry.term(), EntryWords.of(entry)));
    }

    @Override
    public void onBatch() {
        newestTerm = Math.max(newestTerm, batch.getLast().term());
        add(batchTimeMs, new Appended(batch, turns));
        batch = new ArrayList<>();
        turns = new ArrayList<>();
        batchTimeMs = UNKNOWN;
    }

    @Override
    public void onTruncate(long fromIndex) {
        add(UNKNOWN, new Truncated(fromIndex));
    }

    @Override
    public void onVote(long term, int votedFor) {
        newestTerm = Math.max(newestTerm, term);
        add(UNKNOWN, new Voted(term, votedFor));
    }

    private void add(long timeMs, Deed deed) {
        newestTimeMs = Math.max(newestTimeMs, timeMs);
        times.add(timeMs);
        deeds.add(deed);
    }

    /** The latest term that the node knew. */
    long newestTerm() {
        return newestTerm;
    }

    /** The others went on in a later term: the node was not there any more. */
    void endBefore(long term) {
        if (newestTerm < term) {
            add(newestTimeMs, new Ended());
        }
    }

    /** When the newest command was made; 0 for none. */
    long newestTimeMs() {
        return newestTimeMs;
    }

    long lastStartMs() {
        return lastStartMs;
    }

    /** When the oldest command was made that is still there; 0 for none. */
    long oldestTimeMs() {
        return times.stream().filter(time -> time != UNKNOWN).findFirst().orElse(0L);
    }

    /**
     * What the node wrote, in order, every note with a time.
     *
     * @param knowsStart whether {@link #lastStartMs} is true
     */
    List<Note> notes(int node, boolean knowsStart) {
        long known = newestTimeMs;
        for (int at = times.size() - 1; at >= 0; at--) {
            known = times.get(at) == UNKNOWN ? known : times.get(at);
            times.set(at, known);
        }
        List<Note> notes = new ArrayList<>();
        for (int at = 0; at < deeds.size(); at++) {
            long earliest = knowsStart && at >= lastBeginning ? lastStartMs : 0;
            notes.add(new Note(node, Math.max(earliest, times.get(at)), deeds.get(at)));
        }
        return notes;
    }
}
