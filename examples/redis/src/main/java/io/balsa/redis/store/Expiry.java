package io.balsa.redis.store;

import org.jspecify.annotations.Nullable;

/** When a value is to expire, as a request says it. */
final class Expiry {
    /** As before; a new value stays. */
    static final int KEPT = 0;
    /** Never. */
    static final int NEVER = 1;
    /** So many milliseconds after the time of the command. */
    static final int AFTER = 2;
    /** At so many milliseconds since the epoch. */
    static final int AT = 3;

    private int kind;
    private long ms;

    /** Reads u8 kind, i64 milliseconds. */
    Expiry read(RequestReader request) {
        kind = request.readByte();
        ms = request.readLong();
        return this;
    }

    boolean isKnown() {
        return kind >= KEPT && kind <= AT;
    }

    boolean isKept() {
        return kind == KEPT;
    }

    /** What {@link Entry#expiresAtMs} becomes: 0 for never, and a time that has passed for a value that must go at once. */
    long expiresAtMs(long nowMs, @Nullable Entry old) {
        return switch (kind) {
            case KEPT -> old == null ? 0 : old.expiresAtMs;
            case AFTER -> ms > Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : passed(nowMs + ms);
            case AT -> passed(ms);
            default -> 0;
        };
    }

    /** 0 stands for never. */
    private static long passed(long atMs) {
        return Math.max(1, atMs);
    }
}
