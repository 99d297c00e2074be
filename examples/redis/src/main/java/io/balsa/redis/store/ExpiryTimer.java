package io.balsa.redis.store;

import io.balsa.api.Effects;
import org.jspecify.annotations.Nullable;

/**
 * Removes keys that expired and that nobody touches. One timer of the log, for the earliest of them. When many expire at once, each firing
 * removes some, so that the loop goes on; nobody finds the others either.
 */
final class ExpiryTimer {
    /** Part of what the log means: every replica removes the same keys at the same entry. */
    private static final int AT_ONCE = 1024;

    private static final long TIMER = 1;

    private final KeyTable table;
    private @Nullable Effects effects;
    private long setForMs = Expiries.NEVER;

    ExpiryTimer(KeyTable table) {
        this.table = table;
    }

    void attach(Effects given) {
        effects = given;
    }

    /** A command was applied: the earliest expiry may be another one. */
    void set() {
        long nextMs = table.nextExpiryMs();
        if (nextMs == setForMs || effects == null) {
            return;
        }
        setForMs = nextMs;
        if (nextMs == Expiries.NEVER) {
            effects.cancel(TIMER);
        } else {
            effects.schedule(TIMER, nextMs);
        }
    }

    void fire() {
        table.removeExpired(AT_ONCE);
        setForMs = Expiries.NEVER;
        set();
    }

    /** The cluster time was reset, and the engine has moved the timer. */
    void setAgain() {
        if (effects != null) {
            effects.cancel(TIMER);
        }
        setForMs = Expiries.NEVER;
        set();
    }

    /** A snapshot was put in place, with its timer. */
    void restored() {
        setForMs = table.nextExpiryMs();
    }
}
