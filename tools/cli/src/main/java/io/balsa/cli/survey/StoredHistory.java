package io.balsa.cli.survey;

import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.journal.GroupNotes;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.StopNote;
import io.balsa.journal.JournalDump;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the data directory of a node or host records of its history. Reading it takes no lock, so the member may run.
 *
 * @param origin a {@link HistoryId}; unknown if the directory is missing or unreadable
 */
public record StoredHistory(long origin, StopNote stop) {
    /** @throws io.balsa.spi.JournalException if a note is damaged */
    public static StoredHistory read(Path directory) {
        Function<String, byte @Nullable []> notes = name -> contentOf(directory.resolve(name));
        if (JournalDump.isOfHost(directory) && GroupNotes.read(notes) instanceof GroupNotes groups) {
            notes = name -> groups.note(Catalogue.GROUP_ID, name);
        }
        return new StoredHistory(History.idIn(notes.apply(History.NOTE)), StopNote.of(notes.apply(StopNote.NOTE)));
    }

    private static byte @Nullable [] contentOf(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException unreadable) {
            return null;
        }
    }
}
