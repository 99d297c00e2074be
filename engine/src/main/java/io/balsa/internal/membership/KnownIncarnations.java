package io.balsa.internal.membership;

import io.balsa.spi.Journal;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * In which life of which data directory each member was heard last; kept beside the log, so that a member that lost its data, or got an
 * older copy of it, is known for it after a restart too. Such a member forgot votes that it gave and entries that it acknowledged.
 * Loop thread.
 */
public final class KnownIncarnations {
    /** What an envelope says of its sender. */
    public enum Verdict {
        /** The life that is known. */
        KNOWN,
        /** The first life that was ever heard of: known from now on. */
        FIRST,
        /** A newer life than before: known from now on. */
        NEWER,
        /** An older life: a late frame, or an older copy of the data. */
        OLDER,
        /** Another directory: the one before is gone. */
        OTHER_DIRECTORY,
        /** The same life of the same directory, and another process: one of the two runs, or ran, from a copy. */
        TWICE
    }

    private final Int2ObjectHashMap<Known> members = new Int2ObjectHashMap<>();
    private final @Nullable Journal journal;
    private boolean isNoting;
    /** By member: lives of earlier generations are retired. */
    private Map<Integer, Integer> generations = Map.of();

    private static final class Known {
        private Incarnation life = Incarnation.NONE;
        /** The life that the note tells of. One frame alone changes no note: nothing damaged may shut a member out for good. */
        private Incarnation noted = Incarnation.NONE;

        private boolean wasHeard;
        /** Whether it was heard, and its life is not retired. */
        private boolean isCurrent;
        /** See {@link #addressOf}. */
        private long address;
        /** Whether it sends an origin, and so understands one. */
        private boolean hasOrigin;
        /** Whether the note that tells of its life is durable. */
        private boolean isDurable;
    }

    /** Remembers nothing beyond this process. */
    public KnownIncarnations() {
        journal = null;
    }

    /** Remembers what the journal's note says. */
    public KnownIncarnations(Journal journal) {
        byte[] note = journal.note(MembersNote.NAME);
        this.journal = note == null ? null : journal;
        if (note != null && note.length > 0) {
            journal.keepNote(MembersNote.NAME, note);
            MembersNote.parse(note).forEach((member, life) -> {
                Known known = new Known();
                known.life = life;
                known.noted = life;
                known.isDurable = true;
                members.put((int) member, known);
            });
        }
    }

    /** Judges the sender of a frame, and remembers a newer life. */
    public Verdict judge(int sender, long life, int origin) {
        Known known = members.get(sender);
        if (known != null
                && known.isCurrent
                && known.life.number() == life
                && known.life.origin() == origin
                && known.noted == known.life) {
            return Verdict.KNOWN;
        }
        if (known == null) {
            known = new Known();
            members.put(sender, known);
        }
        known.wasHeard = true;
        known.hasOrigin = origin != 0;
        Verdict verdict = isRetired(sender, life) ? refusalOf(known, life, origin) : judge(known, life, origin);
        review(sender, known);
        return verdict;
    }

    /** The configuration in force names these generations, by member. Lives of earlier ones are not listened to (Rule 28). */
    public void retireBefore(Map<Integer, Integer> inForce) {
        generations = inForce;
        members.forEach(this::review);
    }

    /** Whether frames of that life were admitted, and still are. Unlike {@link #judge} it changes nothing. */
    public boolean isCurrent(int sender, long life, int origin) {
        Known known = members.get(sender);
        return known != null && known.isCurrent && known.life.compare(life, origin) == Verdict.KNOWN;
    }

    private boolean isRetired(int member, long life) {
        return Generations.of(life) < generations.getOrDefault(member, 0);
    }

    private static Verdict refusalOf(Known known, long life, int origin) {
        return known.life.compare(life, origin) == Verdict.OTHER_DIRECTORY ? Verdict.OTHER_DIRECTORY : Verdict.OLDER;
    }

    private void review(int member, Known known) {
        known.isCurrent = known.wasHeard && !isRetired(member, known.life.number());
        if (known.isCurrent) {
            known.address = known.hasOrigin ? known.life.address() : known.life.number();
        } else if (known.wasHeard) {
            known.address = Generations.lifeOf(generations.getOrDefault(member, 0), 0);
        }
    }

    private Verdict judge(Known known, long life, int origin) {
        Verdict verdict = known.life == Incarnation.NONE ? Verdict.FIRST : known.life.compare(life, origin);
        boolean isNamed = verdict == Verdict.KNOWN && known.life.origin() == 0 && origin != 0;
        if (verdict == Verdict.FIRST || verdict == Verdict.NEWER || isNamed) {
            known.life = new Incarnation(life, origin == 0 ? known.life.origin() : origin);
            known.isDurable = false;
            isNoting = journal != null;
        } else if (verdict == Verdict.KNOWN && known.noted != known.life) {
            known.noted = known.life;
            note();
        }
        return verdict;
    }

    /** Whether the recorded directory of a member was heard. That is false for one which a recovery has only named. */
    public boolean wasEverHeard(int member) {
        return Generations.startsOf(of(member)) > 0;
    }

    /** Whether a member was heard since this node started. */
    public boolean wasHeard(int member) {
        Known known = members.get(member);
        return known != null && known.wasHeard;
    }

    /** Highest life of a member heard of; 0 for none. */
    public long of(int member) {
        Known known = members.get(member);
        return known == null ? 0 : known.life.number();
    }

    /** Whether this data directory has never known another member. */
    public boolean isEmpty() {
        return members.isEmpty();
    }

    /** As whom frames address a member: the life that is known here, so that one which is not taken for it learns why; 0 while it was not heard. */
    public long addressOf(int member) {
        Known known = members.get(member);
        return known == null ? 0 : known.address;
    }

    /** Whether what that member votes and acknowledges may count: not before it is durable here which life of it does so. */
    public boolean counts(int member) {
        return !isNoting || isDurable(member);
    }

    private boolean isDurable(int member) {
        Known known = members.get(member);
        return known == null || known.isDurable;
    }

    private void note() {
        if (journal != null) {
            Map<Integer, Incarnation> lives = new TreeMap<>();
            members.forEach((member, known) -> {
                if (known.noted != Incarnation.NONE) {
                    lives.put(member, known.noted);
                }
            });
            journal.keepNote(MembersNote.NAME, MembersNote.text(lives));
        }
    }

    /** Once a turn. */
    public void poll() {
        if (isNoting && journal != null && journal.hasKeptNotes()) {
            isNoting = false;
            for (Known known : members.values()) {
                known.isDurable = known.noted == known.life;
                isNoting |= !known.isDurable;
            }
        }
    }
}
