package io.balsa.internal.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.Identity;
import io.balsa.spi.EntryFrame;
import java.nio.ByteBuffer;
import java.util.List;

/** The payload of an entry of the type {@code CALLER}: one byte for the role, then the name. */
public final class CallerCodec {
    /** In the order of their stored codes, from 1. */
    private static final List<Identity.Role> ROLES =
            List.of(Identity.Role.READ, Identity.Role.WRITE, Identity.Role.OPERATE);

    private CallerCodec() {}

    public static byte[] encode(Identity caller) {
        byte[] name = caller.name().getBytes(UTF_8);
        return ByteBuffer.allocate(1 + name.length)
                .put((byte) (ROLES.indexOf(caller.role()) + 1))
                .put(name)
                .array();
    }

    /** @throws IllegalArgumentException when these bytes are no caller */
    public static Identity decode(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] < 1 || bytes[0] > ROLES.size()) {
            throw new IllegalArgumentException("a caller has no known role");
        }
        return new Identity(new String(bytes, 1, bytes.length - 1, UTF_8), ROLES.get(bytes[0] - 1));
    }

    /** As {@link #decode(byte[])}, for the payload of an entry. */
    public static Identity decode(EntryFrame entry) {
        byte[] payload = new byte[entry.length()];
        entry.buffer().getBytes(entry.offset(), payload);
        return decode(payload);
    }
}
