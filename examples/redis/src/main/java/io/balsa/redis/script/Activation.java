package io.balsa.redis.script;

import org.jspecify.annotations.Nullable;

/** A call in progress: a {@link Frame} of a Lua function, or the {@link Args} of a native one. */
abstract sealed class Activation extends HeapObject permits Frame, Args {
    final @Nullable Activation caller;
    final int depth;

    Activation(@Nullable Activation caller) {
        this.caller = caller;
        this.depth = caller == null ? 0 : caller.depth + 1;
    }

    /** The prefix of an error message, such as {@code "user_script:3: "}; empty for a native function. */
    String position() {
        return "";
    }
}
