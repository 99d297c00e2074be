package io.balsa.internal.membership;

import java.util.Locale;

/**
 * Names the origin of a log: one bootstrap, or one backup. It is a {@code long} in frames between members, with 48 bits of id, a flag for
 * "committed", and check bits, so that a damaged frame cannot bind an empty node to a cluster that does not exist.
 *
 * <p>An id is <em>tentative</em> while the first entry of the log may still be overwritten by a rival first leader, and <em>committed</em>
 * afterwards.
 */
public final class HistoryId {
    private static final long ID_MASK = (1L << 48) - 1;
    private static final long COMMITTED = 1L << 48;
    private static final int CHECK_SHIFT = 49;
    private static final long CHECK_MASK = (1L << 14) - 1;
    private static final long FIRST_ID = 3;

    /** The upper 28 bits of a drill's id. Being part of the id, the mark reaches every member and client, through any release. */
    private static final long DRILL = 0xd111000L << 20;

    private static final long DRILL_MASK = ID_MASK >>> 20 << 20;

    /** The sender does not track its history: it runs an earlier release, or its journal keeps no notes. */
    public static final long UNKNOWN = 0;

    /** The sender has no log. */
    public static final long EMPTY = withCheck(1);

    /** The sender has a log that an earlier release began, and that has no id yet. */
    public static final long UNNAMED = withCheck(2);

    private HistoryId() {}

    /** The tentative id that follows from any 64 bits. */
    public static long tentative(long source) {
        return withCheck(Math.max(FIRST_ID, source & ID_MASK));
    }

    /** The committed form of an id, or the committed id that follows from any 64 bits. */
    public static long committed(long source) {
        return withCheck(Math.max(FIRST_ID, source & ID_MASK) | COMMITTED);
    }

    /** The committed id of a drill that follows from any 64 bits. */
    public static long ofDrill(long source) {
        return committed(DRILL | (new NameSource(source).getAsLong() & ID_MASK & ~DRILL_MASK));
    }

    public static boolean isDrill(long history) {
        return isCommitted(history) && (history & DRILL_MASK) == DRILL;
    }

    /** Whether it is an id, tentative or committed, and none of the constants. */
    public static boolean isNamed(long history) {
        return history > 0 && (history & ID_MASK) >= FIRST_ID;
    }

    public static boolean isCommitted(long history) {
        return history > 0 && (history & COMMITTED) != 0;
    }

    public static boolean isTentative(long history) {
        return isNamed(history) && !isCommitted(history);
    }

    /** Whether both are ids, and of different origins. */
    public static boolean differ(long one, long other) {
        return isNamed(one) && isNamed(other) && ((one ^ other) & ID_MASK) != 0;
    }

    /** Whether the check bits fit. */
    public static boolean isSound(long history) {
        return history == UNKNOWN || history == withCheck(history & (ID_MASK | COMMITTED));
    }

    /** Twelve hexadecimal digits, the same for the tentative and the committed form. */
    public static String text(long history) {
        return String.format(Locale.ROOT, "%012x", history & ID_MASK);
    }

    private static long withCheck(long value) {
        return value | (value * 0x9e3779b97f4a7c15L >>> 50 & CHECK_MASK) << CHECK_SHIFT;
    }
}
