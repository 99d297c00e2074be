package io.balsa.internal.divergence;

import io.balsa.internal.membership.Notes;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One note of a journal that may not store notes. It is read once, at the start, before it is written. */
final class Note {
    private final Journal journal;
    private final String name;
    private boolean isStored;

    Note(Journal journal, String name) {
        this.journal = journal;
        this.name = name;
    }

    /**
     * Its lines; none if it was never written, and null if it is damaged.
     *
     * @throws JournalException when it cannot be read, which says nothing about its contents
     */
    @Nullable
    Map<String, String> read() {
        byte[] note = journal.note(name);
        isStored = note != null;
        try {
            return note == null || note.length == 0 ? Map.of() : Notes.read(name, note);
        } catch (JournalException damaged) {
            return null;
        }
    }

    /** Whether all that was written survives a crash. */
    boolean isDurable() {
        return journal.hasKeptNotes();
    }

    void write(Map<String, String> lines) {
        if (isStored) {
            journal.keepNote(name, Notes.write(new TreeMap<>(lines)));
        }
    }
}
