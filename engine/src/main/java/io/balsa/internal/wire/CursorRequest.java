package io.balsa.internal.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.codec.ClusterRequestKind;
import io.balsa.codec.CursorChange;
import io.balsa.codec.CursorEntryDecoder;
import io.balsa.codec.CursorEntryEncoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A request about a named cursor, which is also the payload of its log entry. The reply is one byte, the code of a {@link Verdict}. After
 * {@code DONE} follows the cursor's index, or for {@code LIST} each cursor's index, name length (one byte) and name. If an {@code OPEN} has made
 * its reader the owner, three more numbers follow: the index of the entry that did so, and the term and time of the entry before the cursor, or 0.
 * The cursor's {@link Quiet} comes last, if it has one.
 *
 * @param index for {@code OPEN} also {@link #KEEP} or {@link CommandFeed#END}
 * @param claim null unless it opens or moves a cursor, and in the entries that 0.2.0 stored. With one, {@code OPEN} is encoded as {@code TAKE}, and {@code MOVE} as {@code COMMIT}
 */
public record CursorRequest(
        CursorChange change,
        String name,
        long index,
        @Nullable Claim claim) {
    /** In place of an index: an existing cursor stays where it is, and a new one begins at 1. */
    public static final long KEEP = 0;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:/-]{1,128}");
    private static final int LENGTH_WITHOUT_CLAIM = CursorEntryEncoder.readerEncodingOffset();

    /**
     * Identifies the reader, and the log that it has read.
     *
     * @param reader random; 0 for a reader that was not made the owner
     * @param replaces an {@code OPEN} is refused if the cursor was taken after this index, so that a delayed request cannot take it back
     * @param checkpoint for the leader to compare with its log; null for none
     */
    public record Claim(
            long reader,
            long replaces,
            @Nullable Checkpoint checkpoint,
            @Nullable Quiet quiet) {
        public Claim(long reader, long replaces, @Nullable Checkpoint checkpoint) {
            this(reader, replaces, checkpoint, null);
        }
    }

    /**
     * Says that a reader has had nothing to read from a position up to the index that it commits. So whoever resumes in between, with the same
     * selection, needs none of that log.
     *
     * @param events of that index, as in a {@link Checkpoint}
     * @param selection a hash of the reader's mode and topics
     */
    public record Quiet(long index, int events, long selection) {
        public static final int LENGTH = 2 * Long.BYTES + Integer.BYTES;

        /** For a snapshot, and for the end of the reply to an {@code OPEN}. */
        public byte[] toBytes() {
            ByteBuffer bytes = ByteBuffer.allocate(LENGTH).order(ByteOrder.LITTLE_ENDIAN);
            return bytes.putLong(index).putInt(events).putLong(selection).array();
        }

        public static Quiet read(ByteBuffer from) {
            return new Quiet(from.getLong(), from.getInt(), from.getLong());
        }
    }

    /** The code on the wire is the ordinal, so new ones go last. */
    public enum Verdict {
        DONE,
        MISSING,
        BEYOND_LOG,
        TOO_MANY,
        /** Never sent. It keeps its place, as does the next. */
        EARLIER_RELEASE,
        MEMBER_NOT_HEARD,
        /** The cursor has another owner. The index of the entry by which that took it follows. */
        OTHER_OWNER,
        OTHER_LOG,
        /** A plain index beyond a recovery or restore, since which the cursor has not been used. */
        AMBIGUOUS,
        /** A recovery or restore may have replaced the log at that position, which the leader has purged. */
        UNCONFIRMED,
        /** The cursor belongs to a client of another name. A {@code MOVE} gets {@link #OTHER_OWNER} instead. */
        OTHER_NAME
    }

    public CursorRequest(CursorChange change, String name, long index) {
        this(change, name, index, null);
    }

    public CursorRequest withoutClaim() {
        return new CursorRequest(change, name, index);
    }

    /** For members of 0.10.0. */
    public CursorRequest withoutQuiet() {
        return claim == null
                ? this
                : new CursorRequest(
                        change, name, index, new Claim(claim.reader(), claim.replaces(), claim.checkpoint()));
    }

    /** Only of a {@code MOVE}. */
    public @Nullable Quiet quiet() {
        return claim == null ? null : claim.quiet();
    }

    /** 0 for none. */
    public long reader() {
        return claim == null ? 0 : claim.reader();
    }

    /** @throws IllegalArgumentException unless it can be the name of a cursor */
    public static String checkName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a cursor's name has 1 to 128 ASCII letters, digits and . _ - : /, unlike '" + name + "'");
        }
        return name;
    }

    /** Whether the payload of a request of the kind {@code CLUSTER} is about cursors. */
    public static boolean isOne(DirectBuffer payload, int offset, int length) {
        return length > 0 && payload.getByte(offset) == ClusterRequestKind.CURSOR.value();
    }

    /** @return null if the bytes are damaged, or come from a later release */
    public static @Nullable CursorRequest decode(DirectBuffer payload, int offset, int length) {
        if (length < LENGTH_WITHOUT_CLAIM) {
            return null;
        }
        CursorEntryDecoder entry =
                new CursorEntryDecoder().wrap(payload, offset, LENGTH_WITHOUT_CLAIM, CursorEntryDecoder.SCHEMA_VERSION);
        if (entry.changeRaw() < CursorChange.OPEN.value() || entry.changeRaw() > CursorChange.COMMIT_QUIET.value()) {
            return null;
        }
        CursorChange change = switch (entry.change()) {
            case TAKE -> CursorChange.OPEN;
            case COMMIT, COMMIT_QUIET -> CursorChange.MOVE;
            default -> entry.change();
        };
        boolean hasClaim = change != entry.change();
        int nameOffset = nameOffset(hasClaim, entry.change() == CursorChange.COMMIT_QUIET);
        if (length < nameOffset || entry.index() < CommandFeed.END) {
            return null;
        }
        byte[] ascii = new byte[length - nameOffset];
        payload.getBytes(offset + nameOffset, ascii);
        String name = new String(ascii, US_ASCII);
        try {
            return new CursorRequest(
                    change,
                    switch (change) {
                        case LIST, KEEP_EVENTS, REPLAY_RECORD -> name;
                        default -> checkName(name);
                    },
                    entry.index(),
                    hasClaim ? claimOf(entry) : null);
        } catch (IllegalArgumentException damaged) {
            return null;
        }
    }

    private static int nameOffset(boolean hasClaim, boolean isQuiet) {
        if (isQuiet) {
            return CursorEntryEncoder.BLOCK_LENGTH;
        }
        return hasClaim ? CursorEntryEncoder.quietIndexEncodingOffset() : LENGTH_WITHOUT_CLAIM;
    }

    private static Claim claimOf(CursorEntryDecoder entry) {
        Checkpoint checkpoint = entry.checkpointIndex() == 0
                ? null
                : new Checkpoint(
                        entry.checkpointIndex(),
                        entry.checkpointTerm(),
                        entry.checkpointTimeMs(),
                        entry.checkpointHistory());
        Quiet quiet = entry.change() == CursorChange.COMMIT_QUIET
                ? new Quiet(entry.quietIndex(), entry.quietEvents(), entry.quietSelection())
                : null;
        return new Claim(entry.reader(), entry.replaces(), checkpoint, quiet);
    }

    public DirectBuffer encode() {
        int nameOffset = nameOffset(claim != null, quiet() != null);
        UnsafeBuffer payload = new UnsafeBuffer(new byte[nameOffset + name.length()]);
        CursorEntryEncoder entry = new CursorEntryEncoder()
                .wrap(payload, 0)
                .kind(ClusterRequestKind.CURSOR)
                .change(change)
                .index(index);
        if (claim != null) {
            entry.change(change == CursorChange.OPEN ? CursorChange.TAKE : CursorChange.COMMIT)
                    .reader(claim.reader())
                    .replaces(claim.replaces());
            Checkpoint at = claim.checkpoint();
            if (at != null) {
                entry.checkpointIndex(at.index())
                        .checkpointTerm(at.term())
                        .checkpointTimeMs(at.timeMs())
                        .checkpointHistory(at.history());
            }
        }
        if (quiet() instanceof Quiet quiet) {
            entry.change(CursorChange.COMMIT_QUIET)
                    .quietIndex(quiet.index())
                    .quietEvents(quiet.events())
                    .quietSelection(quiet.selection());
        }
        payload.putBytes(nameOffset, name.getBytes(US_ASCII));
        return payload;
    }
}
