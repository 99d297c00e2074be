package io.balsa.config;

/** Times in nanoseconds and sizes in bytes, for the allowed ranges of keys. */
final class Units {
    static final long US = 1_000;
    static final long MS = 1_000 * US;
    static final long SECOND = 1_000 * MS;
    static final long MINUTE = 60 * SECOND;
    static final long HOUR = 60 * MINUTE;
    static final long DAY = 24 * HOUR;
    static final long YEAR = 366 * DAY;
    static final int KIB = 1 << 10;
    static final int MIB = 1 << 20;
    static final int GIB = 1 << 30;

    private Units() {}
}
