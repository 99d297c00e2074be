package io.balsa.redis.store;

import org.jspecify.annotations.Nullable;

/** What kind of value a key has. The codes are part of snapshots and of answers. */
public enum ValueType {
    STRING(0, "string"),
    HASH(1, "hash"),
    LIST(2, "list"),
    SET(3, "set"),
    SORTED_SET(4, "zset");

    private static final ValueType[] ALL = values();

    private final int code;
    private final String redisName;

    ValueType(int code, String redisName) {
        this.code = code;
        this.redisName = redisName;
    }

    /** As operations, answers and snapshots have it. */
    public int code() {
        return code;
    }

    /** What TYPE answers. */
    public String redisName() {
        return redisName;
    }

    /** The type with that code; null when there is none. */
    public static @Nullable ValueType of(int code) {
        return code >= 0 && code < ALL.length ? ALL[code] : null;
    }
}
