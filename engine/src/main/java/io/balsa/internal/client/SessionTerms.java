package io.balsa.internal.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A session that the client keeps alive.
 *
 * @param timeoutMs it ends after so long without a sign of the client
 * @param resumed null for a new session
 * @param lastMessage number of the last message to the resumed session that an earlier process received
 */
public record SessionTerms(long timeoutMs, SessionCalls.@Nullable Name resumed, long lastMessage) {
    /** @return null without a timeout */
    public static @Nullable SessionTerms of(
            @Nullable Duration timeout, SessionCalls.@Nullable Name resumed, long lastMessage) {
        if (timeout == null && resumed != null) {
            throw new IllegalArgumentException(
                    "only a session with a timeout can be resumed: call .sessionTimeout(...) in both processes");
        }
        return timeout == null ? null : new SessionTerms(TimeUnit.MILLISECONDS.convert(timeout), resumed, lastMessage);
    }
}
