package io.balsa.journal;

import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.JournalException;
import io.balsa.spi.NodeIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Whose journal this is and how often it was opened, as a small text that people can read too.
 *
 * @param incarnation life that completed the last open; 0 when none did yet
 */
record IdentityNote(NodeIdentity identity, long incarnation) {
    /** Name of the note in the store. */
    static final String NAME = "identity";

    /** Begins the last line. */
    static final String CHECKSUM = "checksum=";

    private static final String TITLE = "balsa journal 1";

    /** The store's note; null when it has none. */
    static @Nullable IdentityNote load(RecordStore store) {
        byte[] bytes;
        try {
            bytes = store.note(NAME);
        } catch (IOException failure) {
            throw new JournalException(
                    "the file " + NAME + " of the journal cannot be read (" + FileErrors.describe(failure)
                            + "); check its disk, and put back exactly the file that was there",
                    failure);
        }
        return bytes == null ? null : parse(new String(bytes, StandardCharsets.UTF_8));
    }

    /**
     * The note of a store that must be that node's; written when the store is new. Before the first open is complete, a note that is
     * there may be so for readers only, and must outlast the first segment.
     */
    static IdentityNote own(RecordStore store, NodeIdentity identity) {
        IdentityNote note = load(store);
        if (note != null) {
            note.requireOwnedBy(identity);
            if (note.incarnation() > 0) {
                return note;
            }
        } else if (!store.segments().isEmpty()) {
            throw Refusal.because("the journal has lost its file " + NAME + " but holds "
                    + store.nameOf(store.segments().getFirst()));
        }
        IdentityNote fresh = new IdentityNote(identity, 0);
        fresh.save(store);
        return fresh;
    }

    /** Whether a directory is that of a host. False if its note cannot be read. Takes no lock. */
    static boolean isOfHost(Path directory) {
        String text = peek(directory);
        return text != null && text.contains("\ngroup=" + ChronicleJournal.HOST_GROUP_ID + "\n");
    }

    /** As {@link #own}, but only checks a note that can be read. Takes no lock. */
    static void checkOwner(Path directory, NodeIdentity identity) {
        String text = peek(directory);
        if (text != null) {
            parse(text).requireOwnedBy(identity);
        }
    }

    private static @Nullable String peek(Path directory) {
        try {
            return new String(Files.readAllBytes(directory.resolve(NAME)), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            return null;
        }
    }

    static IdentityNote parse(String text) {
        String[] lines = text.split("\n");
        if (lines.length != 6
                || !lines[0].equals(TITLE)
                || !lines[5].equals(checksumOf(text.substring(0, text.length() - lines[5].length() - 1)))) {
            throw Refusal.because("the file " + NAME + " of the journal is damaged");
        }
        NodeIdentity identity =
                new NodeIdentity(value(lines[1]), Integer.parseInt(value(lines[2])), Integer.parseInt(value(lines[3])));
        return new IdentityNote(identity, Long.parseLong(value(lines[4])));
    }

    /** Whether a note ends with the checksum of the lines before, as this one and those of the engine do. */
    static boolean isIntact(String text) {
        int body = text.lastIndexOf(CHECKSUM);
        return body >= 0 && text.substring(body).equals(checksumOf(text.substring(0, body)) + "\n");
    }

    static String value(String line) {
        return line.substring(line.indexOf('=') + 1);
    }

    static String checksumOf(String body) {
        CRC32C crc = new CRC32C();
        crc.update(body.getBytes(StandardCharsets.UTF_8));
        return CHECKSUM + Long.toHexString(crc.getValue());
    }

    /** Makes it the store's note; durable on return. */
    void save(RecordStore store) {
        String body = TITLE + "\ncluster=" + identity.clusterName() + "\ngroup=" + identity.groupId() + "\nnode="
                + identity.nodeId() + "\nincarnation=" + incarnation + "\n";
        try {
            store.note(NAME, (body + checksumOf(body) + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException failure) {
            throw new JournalException(
                    "the journal's identity could not be written: " + FileErrors.describe(failure), failure);
        }
    }

    /** Throws when the journal belongs to somebody else. */
    void requireOwnedBy(NodeIdentity other) {
        boolean isOfHost = identity.groupId() == ChronicleJournal.HOST_GROUP_ID;
        if (isOfHost != (other.groupId() == ChronicleJournal.HOST_GROUP_ID)) {
            throw new JournalException("the journal holds the data of "
                    + (isOfHost ? "a host of many groups" : "a single node") + " (" + describe(identity)
                    + "); open it with "
                    + (isOfHost ? "balsa host or RaftHost" : "balsa node or RaftNode")
                    + ", or set balsa.journal.directory to another directory");
        }
        if (!identity.equals(other)) {
            throw new JournalException("the journal belongs to " + describe(identity) + ", but this is "
                    + describe(other) + "; give this node a directory of its own");
        }
    }

    static String describe(NodeIdentity of) {
        if (of.groupId() == ChronicleJournal.HOST_GROUP_ID) {
            return "host " + of.nodeId() + " of cluster " + of.clusterName();
        }
        return "node " + of.nodeId() + " of group " + of.groupId() + " of cluster " + of.clusterName();
    }
}
