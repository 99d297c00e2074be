package io.balsa.internal.host.journal;

import io.balsa.spi.Journal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps the votes, notes and tombstones of all groups a second time, outside the log, and with them the end of each group's log (Rule 65).
 * None of the three counts as durable before its copy is. Appending entries causes no copy, and waits for none unless it follows a vote.
 *
 * <p>A copy is captured at the end of a round, and written once that round is durable. One is in flight at a time, and covers all groups.
 */
final class SecondCopy {
    private final Journal underlying;
    private final BlockWriter writer;
    private final Tombstones tombstones;
    private final Collection<GroupJournal> groups;
    private final LogEnds ends;
    /** False if the underlying journal is never repaired and stores no notes. */
    private final boolean isKept;

    private final GroupSet changed = new GroupSet(GroupSet.Kind.ANY_SINCE_WHOLE_COPY);
    private final GroupSet noted = new GroupSet(GroupSet.Kind.NOTE_SINCE_WHOLE_COPY);
    private final GroupSet waiting = new GroupSet(GroupSet.Kind.AWAITS_COPY);
    /** The groups that wait for the copy in flight. */
    private final List<GroupJournal> captured = new ArrayList<>();
    /** The files of that copy until they are handed to the underlying journal, the whole one first. */
    private final Map<String, byte[]> files = new TreeMap<>();

    private long generation;
    /** Bytes that recent files may take before a whole one is cheaper. */
    private long recentBudget;

    private long capturedBlock = -1;
    private long block = -1;
    private boolean isDue;
    private boolean areBothFilesDue;
    private boolean isQuiet;

    SecondCopy(
            Journal underlying,
            BlockWriter writer,
            LogSize size,
            Tombstones tombstones,
            Collection<GroupJournal> groups) {
        this.underlying = underlying;
        this.writer = writer;
        this.tombstones = tombstones;
        this.groups = groups;
        ends = new LogEnds(writer, size);
        isKept = underlying.repair() != null || underlying.note(VoteFiles.RECENT) != null;
        generation = underlying.recovered().incarnation() << Integer.SIZE;
    }

    /**
     * The log may hold votes that the files lack, so no group has kept its notes until the first copy is durable.
     *
     * @param isAhead whether the files name blocks that the log lacks. They are replaced at once, before those numbers are used again
     */
    void start(boolean isAhead) {
        if (isAhead) {
            encodeWhole(true);
            writeFiles();
            underlying.awaitNotes();
        }
        groups.forEach(this::onVote);
        requestWhole();
    }

    /** Votes, notes and tombstones up to this block are durable in both places. */
    long block() {
        return isKept ? block : writer.durableBlock();
    }

    boolean isPending() {
        return isDue || block < capturedBlock;
    }

    void request() {
        isDue = isKept;
    }

    /** Replaces both files, which may be damaged. */
    void requestWhole() {
        areBothFilesDue = true;
        request();
    }

    void onVote(GroupJournal group) {
        if (isKept) {
            changed.add(group);
            waiting.add(group);
            request();
        }
    }

    void onNote(GroupJournal group) {
        if (isKept) {
            noted.add(group);
            onVote(group);
        }
    }

    void onLogChanged(GroupJournal group) {
        if (isKept) {
            changed.add(group);
            ends.onLogChanged(group);
            isQuiet = false;
        }
    }

    /** A host whose logs have not changed between two probes copies their ends. */
    void onProbe() {
        isDue |= isQuiet && ends.hasChangedSinceCopy();
        isQuiet = true;
    }

    /** After the last record of a round. */
    void endRound() {
        if (!isKept) {
            return;
        }
        boolean captures = isDue && block == capturedBlock;
        if (captures && (block < 0 || writer.lastBlock() == block)) {
            // The first block also keeps out earlier releases, which would vote without updating the copy.
            writer.openBlock();
        }
        ends.endRound();
        if (captures) {
            capture();
        }
    }

    private void capture() {
        isDue = false;
        capturedBlock = writer.lastBlock();
        captured.addAll(waiting.list());
        captured.forEach(GroupJournal::onCaptured);
        waiting.clear();
        ends.onCaptured();
        boolean isWhole = areBothFilesDue || recentBudget <= 0;
        if (isWhole) {
            encodeWhole(false);
        }
        if (areBothFilesDue || !isWhole) {
            encodeRecent();
        }
        areBothFilesDue = false;
    }

    private void encodeWhole(boolean isAhead) {
        VoteFiles.Header header = new VoteFiles.Header(++generation, writer.lastBlock(), isAhead);
        byte[] content = VoteFiles.encode(header, tombstones.encode(), groups, group -> true);
        files.put(VoteFiles.WHOLE, content);
        recentBudget = content.length;
        changed.clear();
        noted.clear();
    }

    private void encodeRecent() {
        VoteFiles.Header header = new VoteFiles.Header(generation, writer.lastBlock(), false);
        byte[] content = VoteFiles.encode(header, tombstones.encode(), changed.list(), noted::contains);
        files.put(VoteFiles.RECENT, content);
        recentBudget -= content.length;
    }

    private void writeFiles() {
        files.forEach(underlying::keepNote);
        files.clear();
    }

    /** Advances the copy in flight, and returns the amount of work done. After the underlying journal was polled. */
    int poll() {
        if (block == capturedBlock || writer.durableBlock() < capturedBlock) {
            return 0;
        }
        if (!files.isEmpty()) {
            writeFiles();
        }
        if (!underlying.hasKeptNotes()) {
            return 0;
        }
        block = capturedBlock;
        captured.forEach(GroupJournal::onCopied);
        captured.clear();
        return 1;
    }

    /** Records where all logs end, once every block is appended. Closing the underlying journal completes the write. */
    void close() {
        if (isKept && writer.lastBlock() > underlying.recovered().lastIndex()) {
            encodeWhole(false);
            if (block < 0) {
                encodeRecent();
            }
            writeFiles();
        }
    }
}
