package io.balsa.internal.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.api.CommandFeed;
import io.balsa.codec.ClusterRequestKind;
import io.balsa.codec.CursorChange;
import io.balsa.codec.CursorEntryDecoder;
import io.balsa.codec.CursorEntryEncoder;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A request about a named cursor, which is also the payload of its log entry. The reply is one byte, the code of a {@link Verdict}. After
 * {@code DONE} follows the cursor's index, or for {@code LIST} each cursor's index, name length (one byte) and name.
 *
 * @param index for {@code OPEN} also {@link #KEEP} or {@link CommandFeed#END}
 */
public record CursorRequest(CursorChange change, String name, long index) {
    /** In place of an index: an existing cursor stays where it is, and a new one begins at 1. */
    public static final long KEEP = 0;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:/-]{1,128}");
    private static final int NAME_OFFSET = CursorEntryEncoder.BLOCK_LENGTH;

    /** The code on the wire is the ordinal, so new ones go last. */
    public enum Verdict {
        DONE,
        MISSING,
        BEYOND_LOG,
        TOO_MANY,
        EARLIER_RELEASE,
        MEMBER_NOT_HEARD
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
        if (length < NAME_OFFSET) {
            return null;
        }
        CursorEntryDecoder entry =
                new CursorEntryDecoder().wrap(payload, offset, NAME_OFFSET, CursorEntryDecoder.SCHEMA_VERSION);
        if (entry.changeRaw() < CursorChange.OPEN.value() || entry.changeRaw() > CursorChange.LIST.value()) {
            return null;
        }
        byte[] ascii = new byte[length - NAME_OFFSET];
        payload.getBytes(offset + NAME_OFFSET, ascii);
        String name = new String(ascii, US_ASCII);
        boolean isSound =
                entry.change() == CursorChange.LIST || NAME.matcher(name).matches();
        return isSound && entry.index() >= CommandFeed.END
                ? new CursorRequest(entry.change(), name, entry.index())
                : null;
    }

    public DirectBuffer encode() {
        UnsafeBuffer payload = new UnsafeBuffer(new byte[NAME_OFFSET + name.length()]);
        new CursorEntryEncoder()
                .wrap(payload, 0)
                .kind(ClusterRequestKind.CURSOR)
                .change(change)
                .index(index);
        payload.putBytes(NAME_OFFSET, name.getBytes(US_ASCII));
        return payload;
    }
}
