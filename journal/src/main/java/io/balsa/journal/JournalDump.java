package io.balsa.journal;

import io.balsa.codec.RecordType;
import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.journal.chronicle.NewDirectory;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.snapshot.SnapshotFiles;
import io.balsa.spi.JournalException;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prints a journal and checks it, or tells what is in it, while no node uses it. Changes no segment.
 *
 * @hidden Internal, not part of the API.
 */
public final class JournalDump {
    private static final Set<String> ENGINE_NOTES =
            Set.of("directory", "history", "members", "pledge", "repair", "taken-ids");
    private static final int LONGEST_NOTE = 1 << 20;

    private final RecordStore store;
    private final Appendable out;
    private final @Nullable Path directory;
    private final @Nullable GroupLogs groupLogs;
    private final Detail detail;
    private Map<Integer, SnapshotHead> groupSnapshots = Map.of();

    /**
     * Is told the entries of a host's journal, and decodes the logs of the groups in them.
     *
     * @hidden Internal, not part of the API.
     */
    public interface GroupLogs extends JournalHistory.Listener {
        /**
         * The index at which the log of each group begins, by group id.
         *
         * @throws JournalException when a host could not start from these entries
         */
        Map<Integer, Long> firstIndexes();
    }

    private enum Detail {
        /** Whose journal it is, how far it reaches, and any damage. */
        SUMMARY,
        FILES,
        RECORDS;

        static Detail of(boolean withRecords) {
            return withRecords ? RECORDS : FILES;
        }
    }

    /** @param directory with the snapshots and notes that are to be checked too; null for the log alone */
    private JournalDump(
            RecordStore store, Detail detail, Appendable out, @Nullable Path directory, @Nullable GroupLogs groupLogs) {
        this.detail = detail;
        this.groupLogs = groupLogs;
        this.store = store;
        this.out = out;
        this.directory = directory;
    }

    /**
     * Prints every segment and, if wanted, every record of a journal directory, then its snapshots, then whether the whole can be
     * recovered and what it holds.
     *
     * @param withRecords one line for each record, not only for each segment
     * @param out         where the lines go
     * @return whether a node could start from it
     * @throws JournalException when there is no journal, or a node uses it
     */
    public static boolean print(Path directory, boolean withRecords, Appendable out) {
        return print(directory, withRecords, out, null);
    }

    /** As {@link #print(Path, boolean, Appendable)}. For a host, the result also says whether every replica could start. */
    public static boolean print(Path directory, boolean withRecords, Appendable out, @Nullable GroupLogs groupLogs) {
        return print(directory, Detail.of(withRecords), out, groupLogs);
    }

    /** Checks as much as {@link #print(Path, boolean, Appendable, GroupLogs)}, but prints only the result. */
    public static boolean summarize(Path directory, Appendable out, @Nullable GroupLogs groupLogs) {
        return print(directory, Detail.SUMMARY, out, groupLogs);
    }

    private static boolean print(Path directory, Detail detail, Appendable out, @Nullable GroupLogs groupLogs) {
        requireJournal(directory);
        try (ChronicleRecordStore store = ChronicleRecordStore.open(JournalConfig.of(directory))) {
            return new JournalDump(store, detail, out, directory, groupLogs).print();
        } catch (IOException failure) {
            throw new UncheckedIOException(directory + " cannot be checked: " + FileErrors.describe(failure), failure);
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
            throw new JournalException(directory + " cannot be read: " + FileErrors.describe(failure), failure);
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
            return held(store, recover(store, note, SnapshotFiles.newest(directory)), note);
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

    /** Whether a directory is that of a host, which may run. False if it is missing or unreadable. */
    public static boolean isOfHost(Path directory) {
        return IdentityNote.isOfHost(directory);
    }

    /** Whose directory it is. Its member may run. @throws JournalException when there is no journal */
    public static NodeIdentity identity(Path directory) throws IOException {
        requireJournal(directory);
        byte[] note = Files.readAllBytes(directory.resolve(IdentityNote.NAME));
        return IdentityNote.parse(new String(note, StandardCharsets.UTF_8)).identity();
    }

    /** @throws JournalException that says why the directory holds no journal */
    public static void requireJournal(Path directory) {
        NewDirectory.requireNoneBegun(directory);
        if (Files.notExists(directory)) {
            throw new JournalException("there is no directory " + directory);
        }
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new JournalException(directory + " is not a directory");
        }
        try {
            if (!FileErrors.exists(directory.resolve(IdentityNote.NAME))) {
                throw new JournalException(directory + " holds no journal: its file " + IdentityNote.NAME
                        + " is missing" + journalsBelow(directory));
            }
        } catch (IOException failure) {
            throw new JournalException(directory + " cannot be read: " + FileErrors.describe(failure), failure);
        }
    }

    private static boolean isJournal(Path directory) {
        return Files.exists(directory.resolve(IdentityNote.NAME));
    }

    private static String journalsBelow(Path directory) throws IOException {
        try (Stream<Path> below = Files.list(directory)) {
            List<String> journals = below.filter(JournalDump::isJournal)
                    .map(Path::toString)
                    .sorted()
                    .toList();
            return journals.isEmpty() ? "" : "; there is one in " + String.join(", ", journals);
        }
    }

    /** As {@link #print(Path, boolean, Appendable)}, for a store that is open. */
    static boolean print(RecordStore store, boolean withRecords, Appendable out) {
        try {
            return new JournalDump(store, Detail.of(withRecords), out, null, null).print();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private boolean print() throws IOException {
        IdentityNote note = IdentityNote.load(store);
        if (note == null) {
            line("no identity");
            return false;
        }
        if (detail == Detail.SUMMARY) {
            line(IdentityNote.describe(note.identity()));
            return printVerdict(note);
        }
        line(IdentityNote.describe(note.identity()) + ", incarnation " + note.incarnation()
                + ", known to be durable up to " + store.mark());
        for (long segment : store.segments()) {
            line(store.nameOf(segment));
            try {
                printSegment(segment);
            } catch (JournalException | FileSystemException unreadable) {
                line("  " + FileErrors.describe(unreadable));
            }
        }
        return printVerdict(note);
    }

    private void printSegment(long segment) throws IOException {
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
                if (detail == Detail.RECORDS || records == 0) {
                    line("  " + describe(record));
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

    private static String describe(RecordView record) {
        return "offset " + record.offset() + " position " + record.position() + " durable " + record.durable() + " "
                + (record.isKnownFormat() ? describeBody(record) : "of an unknown format");
    }

    private static String describeBody(RecordView record) {
        return switch (record.type()) {
            case SEGMENT -> SegmentStart.describe(record);
            case ENTRIES ->
                "entries " + record.entries().firstIndex() + " to "
                        + record.entries().lastIndex() + ", " + record.bodyLength() + " bytes";
            case TRUNCATE ->
                "truncated from " + record.truncate().fromIndex() + " in term "
                        + record.truncate().term();
            case VOTE ->
                "term " + record.vote().term() + " vote " + record.vote().votedFor();
            case PURGE ->
                "purged before " + record.purge().index() + ", segments below "
                        + record.purge().lowestSegment();
            case PATCH ->
                "patch with the entries " + record.entries().firstIndex() + " to "
                        + record.entries().lastIndex();
            default -> "of an unknown type";
        };
    }

    static Recovery recover(RecordStore store, IdentityNote note, @Nullable SnapshotHead newest) {
        long lastOfSnapshots = newest == null ? 0 : newest.index();
        Recovery recovery = new Recovery(
                store,
                note.identity(),
                RepairNote.load(store),
                JournalConfig.of(Path.of("")).indexEntries(),
                () -> lastOfSnapshots);
        recovery.run(note.incarnation());
        return recovery;
    }

    private static Recovered held(RecordStore store, Recovery recovery, IdentityNote note) {
        return recovery.state()
                .recovered(
                        note.incarnation(),
                        recovery.position(),
                        RepairNote.load(store).floor());
    }

    /** Prints a line for each snapshot, and returns the one that a node would restore. */
    private @Nullable SnapshotHead printSnapshots(Path data) throws IOException {
        List<String> lines = new ArrayList<>();
        try {
            groupSnapshots = SnapshotFiles.checkGroups(data, lines::add);
            return SnapshotFiles.newestIntact(data, lines::add);
        } catch (IOException unreadable) {
            throw new JournalException(FileErrors.describe(unreadable), unreadable);
        } finally {
            for (String line : lines) {
                if (detail != Detail.SUMMARY || line.startsWith(SnapshotFiles.DAMAGED)) {
                    line(line);
                }
            }
        }
    }

    /** Null if a snapshot reaches the log. */
    private static @Nullable String describeLostState(long firstIndex, @Nullable SnapshotHead newest) {
        if (firstIndex - 1 <= (newest == null ? 0 : newest.index())) {
            return null;
        }
        return "DAMAGED: the log begins at index " + firstIndex + ", and "
                + (newest == null
                        ? "there is no intact snapshot of what came before"
                        : "the newest intact snapshot reaches only to index " + newest.index())
                + ". Start the node: it fetches a snapshot from another member. If it is the only member, put the"
                + " snapshot back or restore a backup";
    }

    private void checkGroups(GroupLogs logs) throws IOException {
        JournalHistory.tell(store, logs);
        Map<Integer, Long> firstIndexes = logs.firstIndexes();
        List<String> broken = new ArrayList<>();
        firstIndexes.forEach((groupId, firstIndex) -> {
            SnapshotHead newest = groupSnapshots.get(groupId);
            if (firstIndex - 1 > (newest == null ? 0 : newest.index())) {
                broken.add(groupId == ChronicleJournal.HOST_GROUP_ID ? "the catalogue" : "group " + groupId);
            }
        });
        if (!broken.isEmpty()) {
            throw new JournalException("no intact snapshot reaches the beginning of the log of "
                    + String.join(", ", broken) + "; put the snapshots back, or replace this host");
        }
        long groups = firstIndexes.keySet().stream()
                .filter(id -> id != ChronicleJournal.HOST_GROUP_ID)
                .count();
        line("the logs of " + groups + " groups are complete");
    }

    /** A node refuses to start with a damaged note. Notes that are not named here are recognized by their checksum line. */
    private static void requireIntactNotes(Path data) throws IOException {
        List<Path> notes;
        try (Stream<Path> files = Files.list(data)) {
            // Closing the file of the lock would release it.
            notes = files.filter(file -> String.valueOf(file.getFileName()).matches("(?!lock$|mark$)[a-z-]+"))
                    // A host with an intact log writes these again when it starts.
                    .filter(file -> !String.valueOf(file.getFileName()).startsWith(JournalRepair.HOST_VOTES))
                    .filter(file -> Files.isRegularFile(file) && file.toFile().length() <= LONGEST_NOTE)
                    .sorted()
                    .toList();
        }
        for (Path note : notes) {
            String text = new String(Files.readAllBytes(note), StandardCharsets.UTF_8);
            boolean hasChecksum = ENGINE_NOTES.contains(String.valueOf(note.getFileName()))
                    ? !text.isEmpty()
                    : text.contains(IdentityNote.CHECKSUM);
            if (hasChecksum && !IdentityNote.isIntact(text)) {
                throw Refusal.because("the file " + note + " is damaged");
            }
        }
    }

    private boolean printVerdict(IdentityNote note) throws IOException {
        Recovered held;
        SnapshotHead newest;
        String lostState = null;
        try {
            newest = directory == null ? null : printSnapshots(directory);
            Recovery recovery = recover(store, note, newest);
            held = held(store, recovery, note);
            if (directory != null) {
                // A host purges its log without a snapshot of its own.
                if (note.identity().groupId() != ChronicleJournal.HOST_GROUP_ID) {
                    lostState = describeLostState(recovery.firstIndexWhenSettled(), newest);
                } else if (groupLogs != null) {
                    checkGroups(groupLogs);
                }
                requireIntactNotes(directory);
            }
        } catch (DamageException damage) {
            line(describeDamage(note, damage));
            return false;
        } catch (JournalException damage) {
            line("REFUSED: " + damage.getMessage());
            return false;
        }
        if (lostState != null) {
            line(lostState);
            return false;
        }
        printSound(held, newest);
        return true;
    }

    private void printSound(Recovered held, @Nullable SnapshotHead newest) throws IOException {
        line("sound: " + entries(held) + ", term " + held.term()
                + (detail == Detail.SUMMARY ? "" : ", vote " + held.votedFor() + ", position " + held.position()));
        if (held.floor() != null) {
            line("INCOMPLETE: a repair is in progress. The log had reached " + held.floor()
                    + ", and the node fetches the rest from other members; balsa recover would give up those entries");
        }
        if (newest != null && newest.index() > held.lastIndex()) {
            line("a snapshot reaches further, up to index " + newest.index() + " of term " + newest.term()
                    + "; the node resumes from there");
        }
    }

    private String describeDamage(IdentityNote note, DamageException damage) {
        DamageSurvey.Result survey = Opening.survey(store, note, RepairNote.load(store));
        if (survey == null) {
            return "REFUSED: " + damage.getMessage();
        }
        if (Opening.isOfHost(note.identity())) {
            return "DAMAGED: " + Refusal.causeOf(damage)
                    + ". Start the host: it repairs its groups from their intact entries and from other hosts."
                    + " If those are lost, run balsa recover --salvage";
        }
        return "DAMAGED: " + Refusal.causeOf(damage) + ". The node is in term " + survey.term() + " with vote "
                + survey.votedFor() + ", and its log had reached "
                + survey.note().floor()
                + ". Start it: it rebuilds the log from its intact entries and from other members";
    }

    private static String entries(Recovered held) {
        boolean hasOnlySnapshot = held.firstIndex() > 1 && held.lastIndex() < held.firstIndex();
        return hasOnlySnapshot
                ? "no entries after the snapshot up to index " + held.lastIndex()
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
