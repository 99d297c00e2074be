package io.balsa.internal.membership;

import io.balsa.api.Member;
import io.balsa.spi.Journal;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Recovered;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@link HistoryId} of this node's log (Rule 34). Index and term identify an entry only within one history: two clusters of one name
 * both have an entry 1 of term 1.
 *
 * <p>The id is kept in a note beside the log, because earlier releases reject anything new in a configuration entry. Two orders of writes
 * keep note and log together through a crash: entries are written only after the note of their history is durable ({@link #isStored}), and
 * the note changes only after the entries of the previous history are durably gone. Loop thread.
 */
public final class History {
    /** Name of the note beside the log. */
    public static final String NOTE = "history";

    private static final String ID = "id";
    private static final String COMMITTED = "committed";
    private static final String FIRST_TERM = "first-term";

    private static final String AWAITED_MEMBER = "awaits-cluster-of";
    private static final String UNLISTED = "unlisted";

    private final @Nullable Journal journal;
    private long id;
    /** Term of entry 1, while the id is tentative. An earlier release may overwrite that entry and leave the note. */
    private long firstTerm;

    /** A member that has a cluster, whose log this node has not received yet; 0 for none. */
    private int awaitedMember;

    private Ancestry ancestry = Ancestry.NONE;
    private boolean isUnlisted;
    private boolean isNoteDue;
    private long noteAfterPosition;
    private boolean isStored = true;

    /** Of a client, or of a node whose journal keeps no notes: always {@link HistoryId#UNKNOWN}. */
    public History() {
        journal = null;
    }

    /** Reads the journal's note. {@code hasSnapshot}: the node starts from one, whatever its log holds. */
    public History(Journal journal, boolean hasSnapshot) {
        byte[] note = journal.note(NOTE);
        this.journal = note == null ? null : journal;
        if (note == null) {
            return;
        }
        Recovered log = journal.recovered();
        id = idIn(note);
        ancestry = Ancestry.of(journal.note(Ancestry.NOTE)).upTo(log.term());
        Map<String, String> lines = linesOf(note);
        firstTerm = Long.parseLong(lines.getOrDefault(FIRST_TERM, "0"));
        awaitedMember = Integer.parseInt(lines.getOrDefault(AWAITED_MEMBER, "0"));
        isUnlisted = Boolean.parseBoolean(lines.get(UNLISTED));
        boolean hasFirstEntry = log.firstIndex() == 1
                && log.lastIndex() > 0
                && log.runs().getFirst().term() == firstTerm;
        // A log that is being rebuilt gets its entries back.
        long floorIndex = log.floor() == null ? 0 : log.floor().index();
        boolean hadEntries = floorIndex > 0;
        boolean awaitsFirstEntry = hadEntries && log.lastIndex() == 0 && !hasSnapshot && HistoryId.isNamed(id);
        if (!HistoryId.isCommitted(id) && !hasFirstEntry && !awaitsFirstEntry) {
            // A lost end alone shows no entry. Claiming a cluster would keep the other members from ever founding one.
            boolean isCertain = hadEntries && floorIndex != LogEnd.UNKNOWN;
            id = log.lastIndex() > 0 || hasSnapshot || isCertain ? HistoryId.UNNAMED : HistoryId.EMPTY;
        }
        if (HistoryId.isNamed(id)) {
            // A write that failed may have left the note in the page cache only.
            journal.keepNote(NOTE, note);
        }
    }

    /** The id that a note names; {@link HistoryId#UNKNOWN} where there is no note, or it names none. */
    public static long idIn(byte @Nullable [] note) {
        Map<String, String> lines = linesOf(note);
        String text = lines.get(ID);
        if (text == null) {
            return HistoryId.UNKNOWN;
        }
        long source = Long.parseLong(text, 16);
        return Boolean.parseBoolean(lines.get(COMMITTED)) ? HistoryId.committed(source) : HistoryId.tentative(source);
    }

    private static Map<String, String> linesOf(byte @Nullable [] note) {
        return note == null || note.length == 0 ? Map.of() : Notes.read(NOTE, note);
    }

    /** Gives the directory of a stopped node a committed id. Returns once that is durable. */
    public static void assign(Journal journal, long committedId) {
        if (journal.note(NOTE) != null) {
            History assigned = new History();
            assigned.id = committedId;
            journal.keepNote(NOTE, assigned.note());
            journal.awaitNotes();
        }
    }

    /**
     * Turns a restore that has just been written into a drill.
     *
     * @param original the members at whose addresses it must not run; none if it was forced
     */
    public static void markAsDrill(Journal journal, List<Member> original) {
        Ancestry restored = Ancestry.of(journal.note(Ancestry.NOTE));
        if (!restored.forks().isEmpty()) {
            journal.keepNote(Ancestry.NOTE, restored.avoiding(original).note());
        }
        assign(journal, HistoryId.ofDrill(idIn(journal.note(NOTE))));
    }

    /**
     * Keeps a drill from starting with the file of the member that it was made from (Rule 85). A client that has just started would accept it.
     *
     * @param self as its file names it
     * @throws IllegalArgumentException if the journal is a drill's, and the original has that member
     */
    public static void requireNoDrillInPlaceOf(Member self, Journal journal) {
        if (HistoryId.isDrill(idIn(journal.note(NOTE)))
                && Ancestry.of(journal.note(Ancestry.NOTE)).hasLost(self)) {
            throw new IllegalArgumentException("the data directory holds a drill, but " + self.address()
                    + " is the address of member " + self.id() + " of the original cluster. To run the drill, start it"
                    + " with the drill's file, or make it with --force if it has a separate network. To run the"
                    + " original member, put its previous data back, such as the before-recovery copy; see"
                    + " docs/recovery.md#drills");
        }
    }

    private byte[] note() {
        Map<String, String> lines = new TreeMap<>();
        if (HistoryId.isNamed(id)) {
            lines.put(ID, HistoryId.text(id));
            lines.put(COMMITTED, Boolean.toString(HistoryId.isCommitted(id)));
        }
        if (HistoryId.isTentative(id)) {
            lines.put(FIRST_TERM, Long.toString(firstTerm));
        }
        if (awaitedMember != 0) {
            lines.put(AWAITED_MEMBER, Integer.toString(awaitedMember));
            lines.put(UNLISTED, Boolean.toString(isUnlisted));
        }
        return Notes.write(lines);
    }

    public long id() {
        return id;
    }

    /** The recoveries since the log got its id, as far as this node knows them. */
    public Ancestry ancestry() {
        return ancestry;
    }

    /** Another member knows more of the recoveries of this log. If a crash loses that, it is learned again. */
    public void adopt(Ancestry known) {
        ancestry = known;
        if (journal != null) {
            journal.keepNote(Ancestry.NOTE, known.note());
        }
    }

    /**
     * The log is empty, and what it receives from now on belongs to that history. A committed id never changes.
     *
     * @param termOfFirstEntry of entry 1, where the id is tentative
     * @param emptyAtPosition  of the journal; once that is durable, no entry of the previous history can come back
     */
    public void begin(long history, long termOfFirstEntry, long emptyAtPosition) {
        if (journal != null && !HistoryId.isCommitted(id)) {
            id = HistoryId.isNamed(history) || history == HistoryId.EMPTY ? history : HistoryId.UNNAMED;
            firstTerm = termOfFirstEntry;
            noteAfterPosition = Math.max(noteAfterPosition, emptyAtPosition);
            isNoteDue = true;
            isStored = false;
        }
    }

    /**
     * The log is empty and that member has a cluster, which a restart must not forget; 0 once the log has entries.
     *
     * @param unlisted whether that cluster is known not to list this node
     */
    public void awaitClusterOf(int member, boolean unlisted) {
        isNoteDue |= member != awaitedMember || unlisted != isUnlisted;
        awaitedMember = member;
        isUnlisted = unlisted;
    }

    /** See {@link #awaitClusterOf}; 0 for none. */
    public int awaitedMember() {
        return awaitedMember;
    }

    public boolean isUnlisted() {
        return isUnlisted;
    }

    /** Whether entry 1 of this history can have that term. */
    public boolean admitsFirst(long term) {
        return !HistoryId.isTentative(id) || term == firstTerm;
    }

    /** The first entry of the log is committed, and with it a tentative id. */
    public void commit() {
        if (HistoryId.isTentative(id)) {
            id = HistoryId.committed(id);
            isNoteDue = true;
        }
    }

    /** A log without an id gets that of its cluster. */
    public void name(long committedId) {
        if (id == HistoryId.UNNAMED) {
            id = committedId;
            isNoteDue = true;
        }
    }

    /** A snapshot replaces the log. Its sender would have committed a tentative id, so the snapshot may be of a rival first leader. */
    public void onLogReplaced() {
        if (journal != null && !HistoryId.isCommitted(id)) {
            isNoteDue |= HistoryId.isNamed(id);
            id = HistoryId.UNNAMED;
        }
    }

    /** Whether entries and snapshots may be written: a restart finds the id that they belong to. */
    public boolean isStored() {
        return isStored;
    }

    /** Writes the note when it is due. {@code durablePosition}: of the journal. */
    public void poll(long durablePosition) {
        if (journal == null || isStored && !isNoteDue) {
            return;
        }
        if (isNoteDue && durablePosition >= noteAfterPosition) {
            isNoteDue = false;
            journal.keepNote(NOTE, note());
        }
        isStored |= !isNoteDue && journal.hasKeptNotes();
    }
}
