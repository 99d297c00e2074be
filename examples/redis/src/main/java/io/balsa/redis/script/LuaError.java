package io.balsa.redis.script;

/** An error that {@code pcall} can catch. */
@SuppressWarnings("serial") // Never leaves its thread.
final class LuaError extends RuntimeException {
    final transient Object value;

    LuaError(Object value) {
        super(null, null, false, false);
        this.value = value;
    }
}
