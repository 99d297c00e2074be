package io.balsa.internal.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.Identity;
import io.balsa.spi.EntryFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the {@linkplain EntryFrame#callerId caller ids} of entries stand for (Rule 42). Each leader defines its own, from 1 on, so the table
 * holds only the identities that wrote in one term. A part of the replicated state. Loop thread.
 */
public final class Callers {
    /** Schema version of the first nodes that know callers. */
    public static final int KNOWN_FROM = 7;

    /** The highest id that an entry can hold. */
    public static final int MAX_ID = Character.MAX_VALUE;

    /** In the order of their stored codes, from 1. */
    private static final List<Identity.Role> ROLES =
            List.of(Identity.Role.READ, Identity.Role.WRITE, Identity.Role.OPERATE);

    private final List<Identity> byId = new ArrayList<>(0);

    /** The payload of the entry that defines an id for this caller. */
    public static byte[] encode(Identity caller) {
        byte[] name = caller.name().getBytes(UTF_8);
        return ByteBuffer.allocate(1 + name.length)
                .put((byte) (ROLES.indexOf(caller.role()) + 1))
                .put(name)
                .array();
    }

    /** @throws IllegalArgumentException when these bytes are no caller */
    private static Identity decode(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] < 1 || bytes[0] > ROLES.size()) {
            throw new IllegalArgumentException("a caller has no known role");
        }
        return new Identity(new String(bytes, 1, bytes.length - 1, UTF_8), ROLES.get(bytes[0] - 1));
    }

    /** Whether no caller was ever defined. */
    boolean isEmpty() {
        return byId.isEmpty();
    }

    /** Applies an entry of the type {@code CALLER}. */
    void define(EntryFrame entry) {
        int id = entry.callerId();
        if (id < 1 || id > byId.size() + 1) {
            throw new IllegalStateException(entry + " defines caller " + id + " after caller " + byId.size());
        }
        byte[] payload = new byte[entry.length()];
        entry.buffer().getBytes(entry.offset(), payload);
        byId.subList(id - 1, byId.size()).clear();
        byId.add(decode(payload));
    }

    /** The caller of a command or a change of sessions; null for none. */
    @Nullable
    Identity of(EntryFrame entry) {
        int id = entry.callerId();
        if (id > byId.size()) {
            throw new IllegalStateException(entry + " names caller " + id + ", which no entry has defined");
        }
        return id == 0 ? null : byId.get(id - 1);
    }

    /** Most bytes that {@link #write(ByteBuffer)} takes. */
    long maxLength() {
        return Integer.BYTES + byId.stream().mapToLong(Callers::maxLength).sum();
    }

    void write(ByteBuffer into) {
        into.putInt(byId.size());
        byId.forEach(caller -> write(caller, into));
    }

    /** @throws java.nio.BufferUnderflowException when these bytes are no callers; so does an {@link IllegalArgumentException} say */
    void read(ByteBuffer from) {
        for (int left = from.getInt(); left > 0; left--) {
            byId.add(readOne(from));
        }
    }

    /** A {@code char} takes at most three bytes of UTF-8. */
    static long maxLength(Identity caller) {
        return Character.BYTES + 1 + 3L * caller.name().length();
    }

    static void write(Identity caller, ByteBuffer into) {
        byte[] bytes = encode(caller);
        into.putChar((char) bytes.length).put(bytes);
    }

    static Identity readOne(ByteBuffer from) {
        byte[] bytes = new byte[from.getChar()];
        from.get(bytes);
        return decode(bytes);
    }
}
