package io.balsa.typed;

import io.balsa.api.Effects;
import io.balsa.typed.internal.table.ReadOnlyScope;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The effects of a typed state machine under test. Fails a method that must only read, but changes the state or has an effect. */
final class ReadOnlyCheck implements Effects {
    // A hash visits the whole state outside its tables, so the methods that are not overridden are not checked.
    final boolean coversReasonToReject;
    final boolean coversAccepts;

    private final Effects effects;
    private final LongSupplier stateHash;
    private @Nullable String lastEffect;

    ReadOnlyCheck(Effects effects, LongSupplier stateHash, Predicate<String> isOverridden) {
        this.effects = effects;
        this.stateHash = stateHash;
        this.coversReasonToReject = isOverridden.test("reasonToReject");
        this.coversAccepts = isOverridden.test("accepts");
    }

    /** @throws AssertionError if the method has written, even if it then threw */
    <T extends @Nullable Object> T call(String method, Supplier<T> body) {
        long before = stateHash.getAsLong();
        lastEffect = null;
        T result;
        try {
            result = body.get();
        } catch (RuntimeException e) {
            requireUnchanged(method, before, e);
            throw e;
        }
        requireUnchanged(method, before, null);
        return result;
    }

    private void requireUnchanged(String method, long before, @Nullable Throwable cause) {
        boolean hasWritten = cause instanceof ReadOnlyScope.RefusedWriteException || stateHash.getAsLong() != before;
        String write = hasWritten ? "changed the state" : lastEffect;
        if (write != null) {
            throw new AssertionError(method + "() " + write + ", but must only read. Move that to apply()", cause);
        }
    }

    @Override
    public void schedule(long timer, long atMs) {
        lastEffect = "scheduled a timer";
        effects.schedule(timer, atMs);
    }

    @Override
    public boolean cancel(long timer) {
        lastEffect = "cancelled a timer";
        return effects.cancel(timer);
    }

    @Override
    public boolean send(long session, DirectBuffer message, int offset, int length) {
        lastEffect = "sent a message";
        return effects.send(session, message, offset, length);
    }

    @Override
    public int sendToAllSessions(DirectBuffer message, int offset, int length) {
        lastEffect = "sent a message";
        return effects.sendToAllSessions(message, offset, length);
    }

    @Override
    public void publish(String topic, DirectBuffer event, int offset, int length) {
        lastEffect = "published an event";
        effects.publish(topic, event, offset, length);
    }

    @Override
    public boolean endSession(long session) {
        lastEffect = "ended a session";
        return effects.endSession(session);
    }

    @Override
    public long deadlineMs(long timer) {
        return effects.deadlineMs(timer);
    }

    @Override
    public long nextSession(long after) {
        return effects.nextSession(after);
    }

    @Override
    public boolean canManageSessions() {
        return effects.canManageSessions();
    }

    @Override
    public int versionInForce() {
        return effects.versionInForce();
    }

    @Override
    public @Nullable String schemaInForce() {
        return effects.schemaInForce();
    }

    @Override
    public String upgradeObstacle() {
        return effects.upgradeObstacle();
    }
}
