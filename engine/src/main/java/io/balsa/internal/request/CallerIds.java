package io.balsa.internal.request;

import io.balsa.api.Identity;
import io.balsa.codec.EntryType;
import io.balsa.internal.core.Raft;
import io.balsa.internal.statemachine.Callers;
import io.balsa.internal.wire.CallerCodec;
import org.agrona.collections.Object2IntHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of {@link Callers} (Rule 42). An identity is written to the log once in a term, and entries then name it by an id in
 * their header. A leader relies only on its own definitions, so it need not have applied the log before it appends. Loop thread.
 */
final class CallerIds {
    private static final int NONE = 0;

    private final LoopContext context;
    private final Raft raft;
    /** Null until this node defines a caller. */
    private @Nullable Object2IntHashMap<Identity> ids;

    private long term;

    CallerIds(LoopContext context) {
        this.context = context;
        this.raft = context.raft();
    }

    /**
     * The id of a caller. Appends its definition first if this term has none.
     *
     * @return {@link Raft#BUSY} or {@link Raft#NOT_LEADER} if the definition was not appended
     */
    long idOf(Identity caller) {
        Object2IntHashMap<Identity> defined = term == raft.term() ? ids : null;
        int known = defined == null ? NONE : defined.getValue(caller);
        if (known != NONE) {
            return known;
        }
        if (defined == null || defined.size() == Callers.MAX_ID) {
            defined = new Object2IntHashMap<>(NONE);
        }
        int id = defined.size() + 1;
        UnsafeBuffer payload = new UnsafeBuffer(CallerCodec.encode(caller));
        raft.origin(0, 0, context.clock().stampMs());
        raft.caller(id);
        long index = raft.append(EntryType.CALLER, payload, 0, payload.capacity());
        if (index < 0) {
            return index;
        }
        defined.put(caller, id);
        ids = defined;
        term = raft.term();
        return id;
    }
}
