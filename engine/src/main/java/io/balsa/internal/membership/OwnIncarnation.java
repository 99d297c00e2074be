package io.balsa.internal.membership;

import io.balsa.internal.membership.KnownIncarnations.Verdict;
import io.balsa.spi.Journal;
import io.balsa.spi.Recovered;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Who this node is to the others, and whether it may vote. A node without its data, or with an older copy of it, would vote against
 * what it promised. So one whose directory is new asks first: it neither votes nor campaigns before as many have taken it for who it is
 * as make a majority with it. And one of which somebody knows a later life, or another directory, does not vote again, unless
 * the cluster readmits it. Loop thread.
 */
public final class OwnIncarnation {
    /** Name of the note beside the log. */
    public static final String NOTE = "directory";

    private static final String DIRECTORY = "directory";
    private static final String ACCEPTED = "accepted";
    private static final String REFUSED = "refused";
    private static final String GENERATION = "generation";
    private static final String READMITTED_AT = "readmitted-at";

    private final int nodeId;
    private final @Nullable Journal journal;
    private final boolean isEmpty;
    private final IntHashSet acceptedBy = new IntHashSet();
    private Incarnation life;
    private long address;
    /** Index of the configuration that gave this directory its generation; 0 for none. */
    private long readmittedAt;
    /** Whether the configuration in force names a later generation of this node. */
    private boolean isRetired;

    private boolean isAccepted = true;
    private Verdict refusal = Verdict.KNOWN;
    private int doubtedBy;
    private long doubt;

    /** Of a client, or of a node whose journal keeps no notes: believed. */
    public OwnIncarnation(int nodeId, long number) {
        this(nodeId, null, new Incarnation(number, 0), false);
    }

    private OwnIncarnation(int nodeId, @Nullable Journal journal, Incarnation life, boolean isEmpty) {
        this.nodeId = nodeId;
        this.journal = journal;
        this.life = life;
        this.address = life.address();
        this.isEmpty = isEmpty;
    }

    /** Reads the journal's note. A directory without one gets its name. All notes are durable on return, before anything is sent. */
    public static OwnIncarnation of(int nodeId, Journal journal, LongSupplier random) {
        Recovered recovered = journal.recovered();
        byte[] note = journal.note(NOTE);
        if (note == null) {
            return new OwnIncarnation(nodeId, recovered.incarnation());
        }
        boolean isEmpty = recovered.lastIndex() == 0 && recovered.term() == 0;
        boolean isNew = note.length == 0;
        Map<String, String> lines = isNew ? new TreeMap<>() : Notes.read(NOTE, note);
        int directory = isNew ? drawDirectory(random) : Integer.parseInt(lines.get(DIRECTORY));
        int origin = directory << Incarnation.START_BITS | draw(random, Incarnation.START_BITS);
        long number = Generations.lifeOf(generationIn(note), recovered.incarnation());
        OwnIncarnation own = new OwnIncarnation(nodeId, journal, new Incarnation(number, origin), isEmpty);
        own.readmittedAt = Long.parseLong(lines.getOrDefault(READMITTED_AT, "0"));
        own.isAccepted = isNew ? !isEmpty : Boolean.parseBoolean(lines.get(ACCEPTED));
        own.refusal = isNew ? Verdict.KNOWN : Verdict.valueOf(lines.getOrDefault(REFUSED, Verdict.KNOWN.name()));
        // Also what was there: a write that failed may have left it in memory only, and another name would make this
        // another directory.
        own.save();
        journal.awaitNotes();
        return own;
    }

    /** The generation that a note names; 0 where there is no note. */
    public static int generationIn(byte @Nullable [] note) {
        return note == null || note.length == 0
                ? 0
                : Integer.parseInt(Notes.read(NOTE, note).getOrDefault(GENERATION, "0"));
    }

    static int drawDirectory(LongSupplier random) {
        return draw(random, Integer.SIZE - Incarnation.START_BITS);
    }

    /** The note of a directory which is named as that life, and may vote. */
    static byte[] noteOf(Incarnation life) {
        return new OwnIncarnation(0, null, life, false).note();
    }

    /** Never 0, which stands for none. */
    private static int draw(LongSupplier random, int bits) {
        return 1 + (int) Long.remainderUnsigned(random.getAsLong(), (1L << bits) - 1);
    }

    private void save() {
        if (journal != null) {
            journal.keepNote(NOTE, note());
        }
    }

    private byte[] note() {
        Map<String, String> lines = new TreeMap<>();
        lines.put(DIRECTORY, Integer.toString(life.origin() >>> Incarnation.START_BITS));
        lines.put(ACCEPTED, Boolean.toString(isAccepted));
        lines.put(REFUSED, refusal.name());
        if (generation() > 0) {
            lines.put(GENERATION, Integer.toString(generation()));
            lines.put(READMITTED_AT, Long.toString(readmittedAt));
        }
        return Notes.write(lines);
    }

    public long number() {
        return life.number();
    }

    public int origin() {
        return life.origin();
    }

    /** Whether this node may vote, and ask for votes. */
    public boolean mayVote() {
        return isAccepted && refusal == Verdict.KNOWN && doubtedBy == 0 && !isRetired;
    }

    /** Whether it waits to be told that it may. */
    public boolean isAsking() {
        return !isAccepted && refusal == Verdict.KNOWN;
    }

    /** Why the others do not take this node for who it says it is; {@link Verdict#KNOWN} when nobody objects. */
    public Verdict refusal() {
        return refusal;
    }

    /**
     * A member addresses a life of this node.
     *
     * @return {@code KNOWN} when it is this one, or none; {@code NEWER} when the member will learn of this one; else its objection
     */
    public Verdict onAddressed(int member, long meant) {
        if (meant == address || meant == life.number()) {
            if (!isAccepted) {
                acceptedBy.add(member);
            }
            if (doubtedBy == member) {
                doubtedBy = 0;
            }
            return Verdict.KNOWN;
        }
        if (meant == 0) {
            return Verdict.KNOWN;
        }
        Verdict verdict = Incarnation.of(meant).compare(life.number(), life.origin());
        // A member may know a life without its origin, from stored data or a journal that keeps no notes.
        return verdict == Verdict.OLDER && isEmpty ? Verdict.OTHER_DIRECTORY : verdict;
    }

    /**
     * A member objects. From now on this node does not vote; and when the member says so again, not after a restart either: one frame
     * alone, which may be damaged, shuts nobody out for good.
     *
     * @return whether that is certain now
     */
    public boolean onObjection(int member, long meant, Verdict objection) {
        if (refusal != Verdict.KNOWN) {
            return true;
        }
        if (doubtedBy != member || doubt != meant) {
            doubtedBy = member;
            doubt = meant;
            return false;
        }
        refusal = objection;
        save();
        return true;
    }

    /** Whether that member, or this node itself, takes this node for who it says it is. */
    public boolean isAcceptedBy(int member) {
        return member == nodeId || acceptedBy.contains(member);
    }

    /** A majority accepts this node, or it has the log up to its readmission: from now on it may vote. */
    public void accept() {
        isAccepted = true;
        save();
    }

    /** How often this node was readmitted. */
    public int generation() {
        return Generations.of(life.number());
    }

    /** The configuration in force names that generation of this node. An earlier one does not vote. */
    public void retireBefore(int inForce) {
        isRetired = generation() < inForce;
    }

    /** Whether that names this very process, and the generation that it has. */
    public boolean is(long meant) {
        return meant == address;
    }

    /** This directory begins a later generation, by the configuration of that index. It does not vote before {@link #accept}. */
    public void readmit(int generation, long index) {
        life = new Incarnation(Generations.lifeOf(generation - generation(), life.number()), life.origin());
        address = life.address();
        readmittedAt = index;
        isAccepted = false;
        refusal = Verdict.KNOWN;
        doubtedBy = 0;
        save();
    }

    /** Index of the configuration that readmitted this directory; 0 for none. */
    public long readmittedAt() {
        return readmittedAt;
    }

    /** Whether a restart finds all of this. */
    public boolean isDurable() {
        return journal == null || journal.hasKeptNotes();
    }
}
