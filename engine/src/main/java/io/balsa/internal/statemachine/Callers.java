package io.balsa.internal.statemachine;

import io.balsa.api.Identity;
import io.balsa.internal.wire.CallerCodec;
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
    /** The highest id that an entry can hold. */
    public static final int MAX_ID = Character.MAX_VALUE;

    private final List<Identity> byId = new ArrayList<>(0);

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
        byId.subList(id - 1, byId.size()).clear();
        byId.add(CallerCodec.decode(entry));
    }

    /** Gives a feed's record the callers that are in force where it begins. */
    void defineIn(FeedState feed) {
        for (int i = 0; i < byId.size(); i++) {
            feed.define(0, i + 1, byId.get(i));
        }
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
    void read(SectionInput from) {
        for (int left = from.getInt(); left > 0; left--) {
            byId.add(readOne(from));
        }
    }

    /** A {@code char} takes at most three bytes of UTF-8. */
    static long maxLength(Identity caller) {
        return Character.BYTES + 1 + 3L * caller.name().length();
    }

    static void write(Identity caller, ByteBuffer into) {
        byte[] bytes = CallerCodec.encode(caller);
        into.putChar((char) bytes.length).put(bytes);
    }

    static Identity readOne(SectionInput from) {
        byte[] bytes = new byte[from.getChar()];
        from.get(bytes);
        return CallerCodec.decode(bytes);
    }
}
