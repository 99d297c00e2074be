package io.balsa.redis.script;

import java.util.Objects;

/** A script failed. The message is what its client is told, from its first word on. */
@SuppressWarnings("serial") // Never leaves its thread.
public final class ScriptException extends Exception {
    private final boolean isStopped;

    /** @param reply begins with an upper-case word */
    public ScriptException(String reply) {
        this(reply, false);
    }

    private ScriptException(String reply, boolean isStopped) {
        super(reply, null, false, false);
        this.isStopped = isStopped;
    }

    static ScriptException stopped(Stopped cause) {
        return new ScriptException(cause.getMessage(), true);
    }

    /** Whether it exceeded a limit or was killed, so that it must not run again. */
    public boolean isStopped() {
        return isStopped;
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
