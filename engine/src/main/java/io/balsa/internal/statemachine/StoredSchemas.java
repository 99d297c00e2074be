package io.balsa.internal.statemachine;

import io.balsa.api.Command;
import io.balsa.api.StateMachine;
import io.balsa.api.StateMachineSchema;
import io.balsa.codec.EntryType;
import io.balsa.internal.membership.Notes;
import io.balsa.internal.stored.SnapshotSections;
import io.balsa.internal.wire.SchemaLines;
import io.balsa.node.StateMachineException;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The schemas of a typed state machine in the log and in snapshots (Rule 57). They are replicated state. A copy in a note of the journal
 * lets a starting node check its types without reading the log. Loop thread, except for restoring.
 */
public final class StoredSchemas {
    /** Flags in the first byte of an entry. A schema that is longer than a command takes several entries. */
    public static final int FIRST_PART = 1;

    public static final int LAST_PART = 2;

    /** A host stores a note in one record, which holds the longest command and never less than this. */
    private static final int MIN_NOTE_LENGTH = 3072;

    private static final String AT_HOLD = "at-hold";
    private static final String PARTS = "parts";

    /** Shares the schemas' section of a snapshot. */
    final VersionInForce version = new VersionInForce();

    Consumer<Command> commandCheck = _ -> {};

    private @Nullable StateMachineSchema own;
    private boolean isAttached;
    private boolean defersSnapshots;
    private SchemaHistory history = SchemaHistory.EMPTY;
    private @Nullable String inForce;
    /** In force when the present hold began, or empty for none; null without a hold. */
    private @Nullable String atHold;
    /** The start of a schema whose last part has not been applied. */
    private String parts = "";

    /** Ahead of {@link #history} while the log is replayed. */
    private SchemaHistory noted = SchemaHistory.EMPTY;

    private @Nullable Journal journal;
    private int maxNoteLength;
    private long lastIndexAtStart;
    private BiConsumer<EntryFrame, Boolean> onChange = (_, _) -> {};

    /** The types of this node cannot replay its log or restore a snapshot. */
    public static final class IncompatibleException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        IncompatibleException(RuntimeException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** A state machine may delegate to several typed ones. Only the first schema that it declares while it is attached is stored. */
    boolean declare(StateMachineSchema schema) {
        if (own == null && !isAttached) {
            own = schema;
        }
        return own != null && own.text().equals(schema.text());
    }

    boolean isDeclared() {
        return own != null;
    }

    /** @param listener gets each entry that completes a schema, unless it is replayed, and whether that schema is the first */
    public void onChange(BiConsumer<EntryFrame, Boolean> listener) {
        onChange = listener;
    }

    /** A rollback may return to the schema at the hold, from which the commands that a newer release removed were dropped. */
    public boolean isOwnHeldBack() {
        return own != null && version.isHeld() && !own.text().equals(atHold);
    }

    /** After an {@code UPGRADE} entry, which the same listener gets. */
    void onUpgrade(EntryFrame entry) {
        if (!version.isHeld()) {
            atHold = null;
        } else if (atHold == null) {
            atHold = Objects.requireNonNullElse(inForce, "");
        }
        if (isNew(entry)) {
            onChange.accept(entry, false);
        }
    }

    private boolean isNew(EntryFrame entry) {
        return entry.index() > lastIndexAtStart;
    }

    /**
     * Rule 73: a running replica that is too old for an entry becomes outdated instead of stopping. A command that was in its log at the
     * start still stops it, which is its refusal to start.
     */
    public boolean canApply(EntryFrame entry) {
        try {
            if (entry.typeRaw() == EntryType.UPGRADE.value()) {
                version.check(entry);
            } else if (entry.typeRaw() == EntryType.SCHEMA.value()) {
                checkNextSchema(entry);
            } else if (own != null
                    && inForce != null
                    && !inForce.equals(own.text())
                    && (entry.isCommand() || entry.isOnce())
                    && isNew(entry)) {
                CommandBatch commands = new CommandBatch();
                commands.wrap(entry);
                for (int i = 0; i < entry.indexCount(); i++) {
                    commands.next();
                    commandCheck.accept(commands);
                }
            }
            return true;
        } catch (IllegalStateException tooOld) {
            version.onOutdated("at index " + entry.index() + ", " + tooOld.getMessage());
            return false;
        }
    }

    /** A node that conflicts with the first schema has never served, so it stops in {@link #apply}. */
    private void checkNextSchema(EntryFrame entry) {
        if (own == null || inForce == null || !isNew(entry) || !isLastPart(entry)) {
            return;
        }
        String next = partsWith(entry).intern();
        SchemaHistory after = history.with(entry.index(), next);
        try {
            own.checkLog(next, true);
            own.checkHistory(after.texts(), false);
        } catch (IllegalStateException conflict) {
            keepNote(after); // so that the next start is refused
            throw conflict;
        }
    }

    private static boolean isLastPart(EntryFrame entry) {
        return (entry.buffer().getByte(entry.offset()) & LAST_PART) != 0;
    }

    private String partsWith(EntryFrame entry) {
        int flags = entry.buffer().getByte(entry.offset());
        String part = entry.buffer().getStringWithoutLengthAscii(entry.offset() + 1, entry.length() - 1);
        return (flags & FIRST_PART) != 0 ? part : parts + part;
    }

    void onAttached() {
        isAttached = true;
    }

    /** Null unless the state machine has a schema. */
    public @Nullable StateMachineSchema own() {
        return own;
    }

    /** The text of the last schema that was applied; null for none. */
    public @Nullable String inForce() {
        return inForce;
    }

    public boolean wasInForce(String text) {
        return history.contains(text);
    }

    /** Whether the schema in force is an earlier one without the commands that this node's release has removed. */
    public boolean isInterim() {
        if (own == null || inForce == null || inForce.equals(own.text())) {
            return false;
        }
        for (SchemaHistory.Version earlier : history.versions()) {
            if (!earlier.text().equals(inForce)
                    && own.withoutRemoved(earlier.text(), own.text()).equals(inForce)) {
                return true;
            }
        }
        return false;
    }

    /** The last schema that is known to be committed; null for none. */
    public @Nullable String committed() {
        return noted.lastIndex() > history.lastIndex()
                ? noted.versions().getLast().text()
                : inForce;
    }

    /** As {@link StateMachineSchema#changesRepliesOf}, for the last committed schema. */
    public boolean changesReplies() {
        return own != null && committed() instanceof String stored && own.changesRepliesOf(stored);
    }

    /**
     * Checks the types of a starting node against the log after its snapshot.
     *
     * @param restored null if there is no snapshot
     * @throws IncompatibleException if they cannot replay it
     */
    public void start(Journal opened, @Nullable SnapshotHead restored, int maxCommandLength) {
        version.start(opened);
        lastIndexAtStart = opened.recovered().lastIndex();
        if (own == null) {
            return;
        }
        noted = SchemaHistory.ofNote(opened.note(SchemaHistory.NOTE));
        checkAtStart(own, restored == null ? 0 : restored.index());
        journal = opened;
        maxNoteLength = Math.max(maxCommandLength, MIN_NOTE_LENGTH);
        advanceTo(history);
    }

    /** As {@link #start}, without a journal: the note is what the previous instance has applied. */
    void startAfter(StoredSchemas previous, long snapshotIndex) {
        if (own != null) {
            noted = previous.history;
            checkAtStart(own, snapshotIndex);
        }
    }

    private void checkAtStart(StateMachineSchema own, long snapshotIndex) {
        SchemaHistory newest = newest();
        // Without its own schema among them, an older release cannot be told from one that has lost a command.
        boolean mayBeNewer = newest.contains(own.text());
        for (SchemaHistory.Version stored : newest.after(snapshotIndex)) {
            try {
                own.checkLog(stored.text(), mayBeNewer);
            } catch (IllegalStateException e) {
                throw new IncompatibleException(e);
            }
        }
        try {
            own.checkHistory(newest.texts(), true);
        } catch (IllegalStateException e) {
            throw new IncompatibleException(e);
        }
    }

    /** @throws StateMachineException if the entry completes a schema that conflicts with this node's types */
    void apply(EntryFrame entry) {
        parts = partsWith(entry);
        if (!isLastPart(entry)) {
            return;
        }
        String text = parts.intern();
        parts = "";
        if (text.equals(inForce)) {
            return;
        }
        if (entry.index() > noted.lastIndex()) {
            onChange.accept(entry, inForce == null);
        }
        advanceTo(history.with(entry.index(), text));
        try {
            if (own != null) {
                own.checkLog(text, true);
                own.checkHistory(newest().texts(), false);
            }
        } catch (RuntimeException e) {
            throw new StateMachineException(entry.index(), entry.term(), e);
        }
    }

    /** Writes the note of a journal that is being restored, so that the node's first start checks its types against the kept log. */
    public void keepIn(Journal restored, int maxCommandLength) {
        version.keepIn(restored);
        if (history.lastIndex() > 0) {
            restored.keepNote(SchemaHistory.NOTE, history.toNote(Math.max(maxCommandLength, MIN_NOTE_LENGTH)));
        }
    }

    private void advanceTo(SchemaHistory next) {
        history = next;
        inForce = next.versions().isEmpty() ? null : next.versions().getLast().text();
        keepNote(next);
        List<String> committed = newest().texts();
        defersSnapshots = own != null && !own.isStateReadableBy(committed.isEmpty() ? null : committed.getLast());
    }

    private void keepNote(SchemaHistory next) {
        if (journal != null && next.lastIndex() > noted.lastIndex()) {
            noted = next;
            journal.keepNote(SchemaHistory.NOTE, next.toNote(maxNoteLength));
        }
    }

    private SchemaHistory newest() {
        return history.lastIndex() >= noted.lastIndex() ? history : noted;
    }

    /** Whether a member that is not upgraded, or this node after a rollback, could not restore a snapshot that was taken now. */
    public boolean defersSnapshots() {
        return defersSnapshots;
    }

    /** Their section of a snapshot. Empty until the log has a schema, so that earlier releases can read it. */
    byte[] toSection() {
        if (inForce == null && parts.isEmpty() && !version.isInUse()) {
            return new byte[0];
        }
        Map<String, String> lines = history.toLines();
        version.addTo(lines);
        if (atHold != null) {
            lines.put(AT_HOLD, SchemaLines.toLine(atHold));
        }
        lines.put(PARTS, SchemaLines.toLine(parts));
        if (own != null) {
            // The state has the types of this node, which differ from those in force during an upgrade.
            lines.put(SchemaLines.WRITER, SchemaLines.toLine(own.text()));
        }
        return SnapshotSections.withSchemas(Notes.write(lines), new byte[0]);
    }

    /** Reads the state. The schemas follow it in the file; if it cannot be decoded, they name the change that is the cause. */
    Runnable restoreState(StateMachine stateMachine, SnapshotStore.Content content) throws IOException {
        if (own == null) {
            return restoreBytes(stateMachine, content);
        }
        StateMachineSchema.DecodedState state;
        try {
            state = own.decodeState(stateMachine, content.state());
        } catch (IOException | RuntimeException e) {
            if (!(e instanceof DamagedSnapshotException)) {
                restore(SnapshotSections.readSchemas(content));
                // A safe successor may have stored a value that only it knows.
                StateMachineSchema types = own;
                checkWriter(content, writer -> types.checkSnapshot(writer, false));
            }
            throw e;
        }
        checkWriter(content, state.checkWriter());
        return state.install();
    }

    private void checkWriter(SnapshotStore.Content content, Consumer<String> check) throws IOException {
        if (SchemaLines.writerOf(content) instanceof String writer) {
            try {
                check.accept(writer);
            } catch (RuntimeException e) {
                throw refuseSnapshot(e);
            }
        }
    }

    /** Rule 73: a running replica becomes outdated, instead of fetching the snapshot again and again. */
    private IOException refuseSnapshot(RuntimeException cause) {
        if (journal != null) {
            version.onOutdated(String.valueOf(cause.getMessage()));
        }
        return new IOException(cause.getMessage(), new IncompatibleException(cause));
    }

    /** A later version may have another format, which is then the cause to report. */
    private Runnable restoreBytes(StateMachine stateMachine, SnapshotStore.Content content) throws IOException {
        try {
            return stateMachine.restore(content.state());
        } catch (DamagedSnapshotException damaged) {
            throw damaged;
        } catch (IOException | RuntimeException failure) {
            try {
                restore(SnapshotSections.readSchemas(content));
            } catch (IOException | RuntimeException e) {
                if (e.getCause() instanceof IncompatibleException) {
                    throw e;
                }
            }
            throw failure;
        }
    }

    /**
     * Reads what {@link #toSection} returned, and checks the types against it. A thread that may wait.
     *
     * @return puts the schemas in place; for the loop
     * @throws IOException if this node's types cannot restore the snapshot
     */
    Runnable restore(byte[] content) throws IOException {
        byte[] section = SnapshotSections.schemasIn(content);
        Map<String, String> lines =
                section.length == 0 ? new LinkedHashMap<>() : Notes.read(SchemaHistory.NOTE, section);
        Runnable restoredVersion = version.restore(lines);
        String held = lines.remove(AT_HOLD);
        String writer = lines.remove(SchemaLines.WRITER);
        String restoredParts = SchemaLines.fromLine(Objects.requireNonNullElse(lines.remove(PARTS), ""));
        SchemaHistory restored = SchemaHistory.ofLines(lines);
        try {
            if (own != null && writer != null) {
                own.checkSnapshot(SchemaLines.fromLine(writer), restored.contains(own.text()));
            }
            if (own != null && restored.lastIndex() > 0) {
                own.checkLog(restored.versions().getLast().text(), true);
            }
            // A running node installs no snapshot from which it could not start.
            if (own != null && journal != null && restored.contains(own.text())) {
                own.checkHistory((restored.lastIndex() >= noted.lastIndex() ? restored : noted).texts(), true);
            }
        } catch (RuntimeException e) {
            throw refuseSnapshot(e);
        }
        return () -> {
            restoredVersion.run();
            atHold = held == null ? null : SchemaLines.fromLine(held);
            parts = restoredParts;
            advanceTo(restored);
        };
    }
}
