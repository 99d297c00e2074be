package io.balsa.journal;

import io.balsa.codec.EntryType;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Plausible;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TermRuns;
import io.balsa.spi.TimeStamps;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** What the stream adds up to: term, vote, the range of entries, their terms and configurations. One thread. */
final class LogState {
    private final TermRuns runs = new TermRuns();
    private final ArrayList<Recovered.ConfigurationEntry> configurations = new ArrayList<>();
    private final EntryFrame frame = new EntryFrame();
    private long term;
    private int votedFor;
    private long firstIndex = 1;
    private long lastIndex;
    private long clusterTimeMs;
    private long forgottenTerm;

    /** Begins, or begins anew, where a segment says that all before it ended. Only cluster time stays: it never falls. */
    void start(long term, int votedFor, long nextIndex, long lastTerm, List<Recovered.ConfigurationEntry> before) {
        vote(term, votedFor);
        firstIndex = nextIndex;
        lastIndex = nextIndex - 1;
        runs.truncateFrom(0);
        configurations.clear();
        if (lastTerm > 0) {
            runs.append(lastIndex, lastTerm);
        }
        configurations.addAll(before);
    }

    /** In place of a replay: the log has these indexes, all of one term. */
    void startWithHoles(long first, long last, long ofTerm) {
        firstIndex = first;
        lastIndex = last;
        if (last > 0) {
            runs.append(Math.max(1, first - 1), ofTerm);
        }
    }

    /** Null when the log may begin anew behind that snapshot, or what would be lost. */
    @Nullable
    String whyNotStartAfter(SnapshotHead head) {
        if (head.index() < firstIndex - 1) {
            return "the snapshot ends at index " + head.index() + ", the journal was purged before " + firstIndex;
        }
        return head.index() < lastIndex && termAt(head.index()) == head.term()
                ? "the journal continues after the snapshot, from index " + head.index() + " to " + lastIndex
                : null;
    }

    /** Begins anew behind a snapshot, in the same term and with the same vote. */
    void startAfter(SnapshotHead head) {
        // Index 0 stands for the members that the configuration file names. They are in no entry.
        boolean isLogged = head.configurationIndex() > 0;
        start(
                term,
                votedFor,
                head.index() + 1,
                head.term(),
                isLogged
                        ? List.of(new Recovered.ConfigurationEntry(head.configurationIndex(), head.configuration()))
                        : List.of());
        reachTime(head.clusterTimeMs());
    }

    /**
     * Takes in frames that follow the last index.
     *
     * @return null, or what is wrong with them
     */
    @Nullable
    String add(DirectBuffer buffer, int offset, int length, long first, long last) {
        if (first != lastIndex + 1) {
            return "entries begin at index " + first + " after index " + lastIndex;
        }
        int end = offset + length;
        for (int at = offset; at < end; at += frame.frameLength()) {
            frame.wrap(buffer, at);
            if (!frame.isFramed(end - at) || frame.index() != lastIndex + 1 || frame.term() < runs.lastTerm()) {
                return "entry after index " + lastIndex + " is malformed or out of order";
            }
            addOne();
        }
        return lastIndex == last ? null : "entries end at index " + lastIndex + " instead of " + last;
    }

    private void addOne() {
        lastIndex = frame.lastIndex();
        if (forgottenTerm > term && frame.term() > term) {
            vote(Math.max(forgottenTerm, frame.term()), 0);
        }
        // Not the maximum: a leader would open its term with the time of a truncated entry, which may be far ahead.
        clusterTimeMs = TimeStamps.isPlausible(frame.clusterTimeMs()) ? frame.clusterTimeMs() : clusterTimeMs;
        runs.append(frame.index(), frame.term());
        if (frame.type() == EntryType.CONFIGURATION) {
            byte[] payload = new byte[frame.length()];
            frame.buffer().getBytes(frame.offset(), payload);
            configurations.add(new Recovered.ConfigurationEntry(lastIndex, payload));
        }
    }

    /** An entry of that time is, or was, in the log. Only the next entry after a truncation turns the time back. */
    void reachTime(long timeMs) {
        if (timeMs > clusterTimeMs && TimeStamps.isPlausible(timeMs)) {
            clusterTimeMs = timeMs;
        }
    }

    long clusterTimeMs() {
        return clusterTimeMs;
    }

    /** @param termBefore of the entry before that index, which replay may not have seen */
    void truncateFrom(long fromIndex, long termBefore) {
        runs.truncateFrom(fromIndex);
        if (termBefore > runs.lastTerm()) {
            runs.append(fromIndex - 1, termBefore);
        }
        while (!configurations.isEmpty() && configurations.getLast().index() >= fromIndex) {
            configurations.removeLast();
        }
        lastIndex = Math.min(lastIndex, fromIndex - 1);
        firstIndex = Math.min(firstIndex, fromIndex);
    }

    void vote(long newTerm, int newVote) {
        term = newTerm;
        votedFor = newVote;
        forgottenTerm = 0;
    }

    /**
     * Takes over a vote of an earlier life. A term that cannot be, taken from a damaged message by a version that believed it, is
     * forgotten if this node neither voted in it nor has an entry of it: then it promised nothing there, and its cluster, which may have no
     * term left to elect a leader in, finds back to the terms before.
     */
    void replayVote(long newTerm, int newVote) {
        if (newVote == 0 && !Plausible.isTerm(newTerm, term)) {
            forgottenTerm = newTerm;
        } else {
            vote(newTerm, newVote);
        }
    }

    /** A warning if the journal holds a term that no cluster reaches by elections, or if replay forgot one; otherwise null. */
    @Nullable
    String impossibleTermWarning() {
        if (forgottenTerm != 0) {
            return "term " + forgottenTerm
                    + " of the journal is implausible, and this node did not vote in it; it reverts to term " + term;
        }
        if (Plausible.isTerm(term, 0)) {
            return null;
        }
        return "the journal is in term " + term
                + ", which no cluster reaches by elections, and this node voted"
                + " in it or has entries of it. It accepts only nodes with similar terms, and after term "
                + Long.MAX_VALUE
                + " no leader can be elected. While there is a leader, copy the data into a new cluster through"
                + " clients; otherwise, restore earlier copies of the directories of all nodes";
    }

    /** Forgets what only purged entries needed. */
    void purgeBefore(long newFirstIndex) {
        firstIndex = Math.max(firstIndex, newFirstIndex);
        runs.purgeBefore(firstIndex - 1);
        forgetConfigurations();
    }

    /** The newest configuration before the first entry stays: it is in force there. */
    private void forgetConfigurations() {
        while (configurations.size() > 1 && configurations.get(1).index() < firstIndex) {
            configurations.removeFirst();
        }
    }

    long term() {
        return term;
    }

    int votedFor() {
        return votedFor;
    }

    long firstIndex() {
        return firstIndex;
    }

    long lastIndex() {
        return lastIndex;
    }

    /** Term of an entry, or of the one before the first; 0 for none. */
    long termAt(long index) {
        return runs.termAt(index);
    }

    /** Term of the last entry, also of a purged one; 0 for none. */
    long lastTerm() {
        return runs.lastTerm();
    }

    /** The terms of a range of the log. */
    List<Recovered.TermRun> runs(long first, long last) {
        return runs.between(first, last);
    }

    /** The last index of the log with that term or an earlier one. */
    long lastIndexOf(long ofTerm) {
        return runs.lastIndexWithTermAtMost(ofTerm, lastIndex);
    }

    LogEnd endBefore(long ofTerm) {
        long last = lastIndexOf(ofTerm - 1);
        return new LogEnd(termAt(last), last);
    }

    /** Null if neither the log nor the entry before it has that term. */
    @Nullable
    TermStart startOf(long ofTerm) {
        long last = lastIndexOf(ofTerm);
        if (last == 0 || termAt(last) != ofTerm) {
            return null;
        }
        long start = runs.runStart(last);
        return new TermStart(start, start >= firstIndex ? termAt(start - 1) : TermStart.UNKNOWN);
    }

    List<Recovered.ConfigurationEntry> configurations() {
        return configurations;
    }

    /** What it adds up to, once everything was replayed. */
    Recovered recovered(long incarnation, long position, @Nullable LogEnd floor) {
        // The segment where replay began may name configurations from before a later purge.
        forgetConfigurations();
        return new Recovered(
                incarnation,
                term,
                votedFor,
                firstIndex,
                lastIndex,
                position,
                clusterTimeMs,
                runs.between(firstIndex - 1, lastIndex),
                configurations,
                floor);
    }
}
