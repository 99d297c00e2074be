package io.balsa.journal;

import io.balsa.codec.RecordType;
import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.journal.snapshot.SnapshotFiles;
import io.balsa.spi.JournalException;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints a journal and checks it, or tells what is in it, while no node uses it. Changes no segment. */
public final class JournalDump {
    private final RecordStore store;
    private final Appendable out;
    private final @Nullable SnapshotHead newest;
    private final RecordText text = new RecordText();

    /** @param newest snapshot beside the journal; null for none */
    private JournalDump(RecordStore store, Appendable out, @Nullable SnapshotHead newest) {
        this.store = store;
        this.out = out;
        this.newest = newest;
    }

    /**
     * Prints every segment and, if wanted, every record of a journal directory, then whether the whole can be recovered and
     * what it holds.
     *
     * @param withRecords one line for each record, not only for each segment
     * @param out         where the lines go
     * @return whether a node could start from it
     * @throws JournalException when there is no journal, or a node uses it
     */
    public static boolean print(Path directory, boolean withRecords, Appendable out) {
        requireJournal(directory);
        try (ChronicleRecordStore store = ChronicleRecordStore.open(JournalConfig.of(directory))) {
            return new JournalDump(store, out, SnapshotFiles.newest(directory)).print(withRecords);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /**
     * Tells what is in a journal directory, record by record, as far as its records continue each other.
     *
     * @return whose it is
     * @throws JournalException when there is no journal, or a node uses it
     */
    public static NodeIdentity read(Path directory, JournalHistory.Listener listener) {
        requireJournal(directory);
        try (ChronicleRecordStore store = ChronicleRecordStore.open(JournalConfig.of(directory))) {
            // Each start writes that file anew, and nothing else does.
            listener.onLastStart(Files.getLastModifiedTime(directory.resolve(IdentityNote.NAME))
                    .toMillis());
            return JournalHistory.tell(store, listener);
        } catch (IOException failure) {
            throw new JournalException(directory + " cannot be read: " + failure.getMessage(), failure);
        }
    }

    /**
     * What a node would find in a journal directory.
     *
     * @throws JournalException when there is no journal, a node uses it, or none could start from it
     */
    public static Recovered held(Path directory) throws IOException {
        requireJournal(directory);
        try (ChronicleRecordStore store = ChronicleRecordStore.open(JournalConfig.of(directory))) {
            IdentityNote note = IdentityNote.load(store);
            if (note == null) {
                throw new JournalException(directory + " has no identity");
            }
            return new JournalDump(store, new StringBuilder(), SnapshotFiles.newest(directory)).recover(note);
        }
    }

    /**
     * A note beside the log; null for none.
     *
     * @throws JournalException when there is no journal, or a node uses it
     */
    public static byte @Nullable [] note(Path directory, String name) throws IOException {
        requireJournal(directory);
        try (ChronicleRecordStore store = ChronicleRecordStore.open(JournalConfig.of(directory))) {
            return store.note(name);
        }
    }

    private static void requireJournal(Path directory) {
        if (!Files.exists(directory)) {
            throw new JournalException("there is no directory " + directory);
        }
        if (!Files.isDirectory(directory)) {
            throw new JournalException(directory + " is no directory");
        }
        if (!isJournal(directory)) {
            throw new JournalException(directory + " holds no journal: its file " + IdentityNote.NAME + " is missing"
                    + journalsBelow(directory));
        }
    }

    private static boolean isJournal(Path directory) {
        return Files.exists(directory.resolve(IdentityNote.NAME));
    }

    private static String journalsBelow(Path directory) {
        try (Stream<Path> below = Files.list(directory)) {
            List<String> journals = below.filter(JournalDump::isJournal)
                    .map(Path::toString)
                    .sorted()
                    .toList();
            return journals.isEmpty() ? "" : "; there is one in " + String.join(", ", journals);
        } catch (IOException failure) {
            throw new JournalException(directory + " cannot be read: " + failure.getMessage(), failure);
        }
    }

    /** As {@link #print(Path, boolean, Appendable)}, for a store that is open. */
    static boolean print(RecordStore store, boolean withRecords, Appendable out) {
        try {
            return new JournalDump(store, out, null).print(withRecords);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private boolean print(boolean withRecords) throws IOException {
        IdentityNote note = IdentityNote.load(store);
        if (note == null) {
            line("no identity");
            return false;
        }
        line("node " + note.identity().nodeId() + " of group " + note.identity().groupId() + " of cluster "
                + note.identity().clusterName() + ", incarnation " + note.incarnation() + ", known to be durable up to "
                + store.mark());
        for (long segment : store.segments()) {
            line(store.nameOf(segment));
            try {
                printSegment(segment, withRecords);
            } catch (JournalException unreadable) {
                line("  " + unreadable.getMessage());
            }
        }
        return printVerdict(note);
    }

    private void printSegment(long segment, boolean withRecords) throws IOException {
        RecordView record = new RecordView();
        int records = 0;
        int end = 0;
        long position = 0;
        int chain = 0;
        try (SegmentBytes bytes = store.read(segment)) {
            int offset = bytes.recordAt(0);
            // Behind the last one may lie those of a segment that was in the same file before.
            while (offset != SegmentBytes.NONE
                    && (records == 0 ? record.wrapFirst(bytes) : record.wrap(bytes, offset))
                    && (records == 0
                            ? record.type() != RecordType.SEGMENT
                                    || SegmentStart.read(record).segment() == segment
                            : record.position() == position && record.previous() == chain)) {
                if (withRecords || records == 0) {
                    line("  " + text.describe(record));
                }
                records++;
                end = record.end();
                position = record.endPosition();
                chain = record.checksum();
                offset = bytes.recordAt(end);
            }
            line("  " + records + " records up to offset " + end + " of " + bytes.length()
                    + (offset == SegmentBytes.NONE || bytes.isAsBefore(offset)
                            ? ""
                            : ", then no intact record at offset " + offset));
        }
    }

    private Recovered recover(IdentityNote note) {
        long lastOfSnapshots = newest == null ? 0 : newest.index();
        Recovery recovery = new Recovery(
                store, note.identity(), JournalConfig.of(Path.of("")).indexEntries(), () -> lastOfSnapshots);
        recovery.run(note.incarnation());
        return recovery.state().recovered(note.incarnation(), recovery.position());
    }

    private boolean printVerdict(IdentityNote note) throws IOException {
        Recovered held;
        try {
            held = recover(note);
        } catch (JournalException damage) {
            line("REFUSED: " + damage.getMessage());
            return false;
        }
        line("sound: " + entries(held) + ", term " + held.term() + ", vote " + held.votedFor() + ", position "
                + held.position());
        if (newest != null && newest.index() > held.lastIndex()) {
            line("a snapshot reaches further, up to index " + newest.index() + " of term " + newest.term()
                    + "; the node goes on from there");
        }
        return true;
    }

    private static String entries(Recovered held) {
        boolean hasOnlySnapshot = held.firstIndex() > 1 && held.lastIndex() < held.firstIndex();
        return hasOnlySnapshot
                ? "no entries behind the snapshot up to index " + held.lastIndex()
                : "entries " + held.firstIndex() + " to " + held.lastIndex() + lastTerm(held);
    }

    /** Tells of two nodes which has the newer log. */
    private static String lastTerm(Recovered held) {
        return held.runs().isEmpty()
                ? ""
                : " (last of term " + held.runs().getLast().term() + ")";
    }

    private void line(String words) throws IOException {
        out.append(words).append('\n');
    }
}
