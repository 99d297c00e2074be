package io.balsa.redis.script;

import java.util.Objects;

/** A script exceeded a limit or was killed. Scripts cannot catch it. The message is the client's reply. */
@SuppressWarnings("serial") // Never leaves its thread.
public final class Stopped extends Error {
    Stopped(String reason) {
        super("ERR Error running script: " + reason + "; nothing was written", null, false, false);
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
