package io.balsa.incarnation;

import io.balsa.spi.Journal;
import java.util.Map;
import java.util.TreeMap;

/**
 * New names for the data directories of stopped nodes. Those who are given the same names listen to each other, and to nobody else. Each
 * method returns once its note is durable.
 */
public final class Renaming {
    private Renaming() {}

    /** The node knows these members by other directories from now on, and forgets all others. @param sources of the names, by id */
    public static void ofOthers(Journal journal, Map<Integer, Long> sources) {
        Map<Integer, Incarnation> lives = new TreeMap<>();
        sources.forEach((id, source) -> lives.put(id, new Incarnation(0, nameOf(source) << Incarnation.START_BITS)));
        journal.keepNote(MembersNote.NAME, MembersNote.text(lives));
        journal.awaitNotes();
    }

    /** The node's own directory gets the name that follows from {@code source}. It may vote, whoever objected to the name before. */
    public static void ofOwn(Journal journal, long source) {
        journal.keepNote(OwnIncarnation.NOTE, OwnIncarnation.noteOf(nameOf(source)));
        journal.awaitNotes();
    }

    private static int nameOf(long source) {
        return OwnIncarnation.drawDirectory(new NameSource(source));
    }
}
