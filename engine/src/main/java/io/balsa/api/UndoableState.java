package io.balsa.api;

import org.jspecify.annotations.Nullable;

/**
 * Lets the engine roll back what one command, timer or session event has done to the state. Called on the thread that applies it.
 *
 * @hidden Internal, not part of the API.
 */
public interface UndoableState {
    /** Names a part of the state that cannot be undone; null if there is none. Otherwise no other method is called. */
    default @Nullable String obstacle() {
        return null;
    }

    /** @return the argument for {@link #rollBack}. Storing it in a field would cost each command a write barrier */
    Object begin();

    /**
     * Undoes all changes since {@link #begin}.
     *
     * @return false if that exception must stop the replica instead
     */
    boolean rollBack(Object before, Exception cause);

    /** Follows each {@link #begin}, whatever has happened since. */
    void end();

    /** The state is discarded or replaced, so nothing may keep a part of it in memory. */
    default void release() {}

    /** From now on {@link #rollBack} returns false. */
    default void stopAtExceptions() {}
}
