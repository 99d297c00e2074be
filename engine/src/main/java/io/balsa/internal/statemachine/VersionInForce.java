package io.balsa.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.internal.membership.Notes;
import io.balsa.internal.statemachine.StoredSchemas.IncompatibleException;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import java.io.IOException;
import java.util.Map;
import java.util.function.IntSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine's version in force and the operator's hold (Rule 73). They are replicated state. A note of the journal lets a node that
 * is too old refuse to start without reading the log. Loop thread, except for restoring.
 */
public final class VersionInForce implements IntSupplier {
    private static final String NOTE = "version-in-force";
    private static final String VERSION = "version";
    private static final String HELD = "held";

    // In an entry, in place of a version.
    private static final int HOLD = -1;
    private static final int RELEASE = -2;

    private int own;
    private int inForce;
    private volatile int committed;
    private boolean isHeld;
    private @Nullable Journal journal;
    private volatile @Nullable String outdatedReason;

    /** The payload of an {@code UPGRADE} entry. */
    public static DirectBuffer raiseTo(int version) {
        return payloadOf(version);
    }

    /** The payload of an {@code UPGRADE} entry. */
    public static DirectBuffer hold(boolean isHeld) {
        return payloadOf(isHeld ? HOLD : RELEASE);
    }

    private static DirectBuffer payloadOf(int value) {
        UnsafeBuffer payload = new UnsafeBuffer(new byte[Integer.BYTES]);
        payload.putInt(0, value, LITTLE_ENDIAN);
        return payload;
    }

    private static int valueOf(EntryFrame entry) {
        return entry.buffer().getInt(entry.offset(), LITTLE_ENDIAN);
    }

    /** What an {@code UPGRADE} entry does, in the past tense. */
    public static String describe(EntryFrame entry) {
        return switch (valueOf(entry)) {
            case HOLD -> "held upgrades";
            case RELEASE -> "released upgrades";
            default -> "put version " + valueOf(entry) + " in force";
        };
    }

    void declare(int highestVersion) {
        if (highestVersion < 0) {
            throw new IllegalArgumentException("highestVersion() must not be negative, but is " + highestVersion);
        }
        own = highestVersion;
    }

    /** The highest version of this node's code. */
    public int own() {
        return own;
    }

    public int inForce() {
        return inForce;
    }

    /** The highest version that is known to be committed. It is ahead of {@link #inForce} while the log is replayed. */
    public int committed() {
        return committed;
    }

    /** As {@link #committed}, for callers on any thread. */
    @Override
    public int getAsInt() {
        return committed;
    }

    public boolean isHeld() {
        return isHeld;
    }

    /** For other notes about upgrades; null if the journal stores none. */
    public @Nullable Journal journal() {
        return journal;
    }

    /** Why this replica applies nothing until it is upgraded; null if it does. */
    public @Nullable String outdatedReason() {
        return outdatedReason;
    }

    void onOutdated(String reason) {
        outdatedReason = reason;
    }

    /** @throws IncompatibleException if this node's code is too old for its log */
    void start(Journal opened) {
        byte[] note = opened.note(NOTE);
        committed = note == null || note.length == 0
                ? 0
                : Integer.parseInt(Notes.read(NOTE, note).get(VERSION));
        requireKnown(committed);
        journal = note == null ? null : opened;
        onCommitted(inForce);
    }

    /** Before a committed {@code UPGRADE} entry is applied. */
    void check(EntryFrame entry) {
        onCommitted(valueOf(entry));
        requireKnown(valueOf(entry));
    }

    void apply(EntryFrame entry) {
        check(entry);
        int value = valueOf(entry);
        if (value < 0) {
            isHeld = value == HOLD;
        } else {
            inForce = Math.max(inForce, value);
        }
    }

    private void requireKnown(int version) {
        if (version > own) {
            throw new IncompatibleException(
                    new IllegalStateException("this state machine is too old: version " + version
                            + " is in force, and its highestVersion() is " + own
                            + ". The data is intact: start a release of the application that has version " + version));
        }
    }

    private void onCommitted(int version) {
        if (version > committed) {
            committed = version;
            if (journal != null) {
                keepIn(journal);
            }
        }
    }

    void keepIn(Journal target) {
        if (committed > 0) {
            target.keepNote(NOTE, Notes.write(Map.of(VERSION, Integer.toString(committed))));
        }
    }

    /** Whether a snapshot has anything to keep, which earlier releases cannot read. */
    public boolean isInUse() {
        return inForce > 0 || isHeld;
    }

    void addTo(Map<String, String> lines) {
        if (isInUse()) {
            lines.put(VERSION, Integer.toString(inForce));
            lines.put(HELD, Boolean.toString(isHeld));
        }
    }

    /**
     * Removes what {@link #addTo} added.
     *
     * @return puts it in place; for the loop
     * @throws IOException if this node's code is too old for the snapshot
     */
    Runnable restore(Map<String, String> lines) throws IOException {
        String line = lines.remove(VERSION);
        int restored = line == null ? 0 : Integer.parseInt(line);
        boolean wasHeld = Boolean.parseBoolean(lines.remove(HELD));
        try {
            requireKnown(restored);
        } catch (IncompatibleException e) {
            outdatedReason = e.getMessage();
            throw new IOException(e.getMessage(), e);
        }
        return () -> {
            inForce = restored;
            isHeld = wasHeld;
            onCommitted(restored);
        };
    }
}
