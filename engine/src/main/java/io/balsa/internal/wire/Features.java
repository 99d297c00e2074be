package io.balsa.internal.wire;

/**
 * The schema version that introduced each protocol feature. A peer supports a feature if the version in its frames is at least that. The
 * versions of single fields are in {@code balsa.xml}.
 */
public final class Features {
    /** Sessions, which deduplicate retried commands. */
    public static final int SESSIONS = 2;

    /** Readmission, and permanent learners. */
    public static final int GENERATIONS = 4;

    /** Eras in time stamps. */
    public static final int TIME_RESETS = 5;

    /** Callers in entries, and refusals for a missing role. */
    public static final int CALLERS = 7;

    /** Session events and timeouts, and stale reads from clients. */
    public static final int SESSION_EVENTS = 8;

    /** The feed and its cursors. */
    public static final int FEED = 8;

    /** Owners of cursors. */
    public static final int CURSOR_OWNERS = 10;

    /** {@code SCHEMA} entries. */
    public static final int SCHEMAS = 10;

    /** A session's commands are applied in the order of their numbers. */
    public static final int ORDER = 11;

    /** A rejection ends a guarded chain, and sessions hold reserved numbers. Also the reason {@code NO_FREE_SESSION}. */
    public static final int STRICT_ORDER = 14;

    /** Feeds that deliver more than commands. */
    public static final int FEED_MODES = 12;

    /** {@code CodeReport}, and {@code UPGRADE} entries. */
    public static final int UPGRADES = 14;

    /** The state machine lists and ends sessions, and {@code Messages} reports an eviction. */
    public static final int MANAGED_SESSIONS = 15;

    /** The log and snapshots store the cluster's version. */
    public static final int CLUSTER_VERSION = 16;

    /** {@code EXPIRY} entries. */
    public static final int LEADER_EXPIRY = 16;

    /** Snapshots hold large tables as their pages. */
    public static final int STORED_PAGES = 16;

    /** A repeated request for a session is recognized by its {@code SessionOpening}. */
    public static final int OPENING_TOKENS = 17;

    /** A voter can become a learner, and campaigns until that is committed. */
    public static final int DEMOTION = 17;

    /** An entry can record that all members have agreed to batches. */
    public static final int BATCH_AGREEMENT = 17;

    /** The state records the forks of its log, a welcome names them, and a recovery advances the numbers of messages. */
    public static final int LINEAGE = 18;

    /** A cursor belongs to the first authenticated name that uses it. */
    public static final int CURSOR_RIGHTS = 19;

    /** The state records where the last terms of its log begin. */
    public static final int APPLIED_TERMS = 19;

    /** A sender is told when only its slow start holds a request back. */
    public static final int SLOW_START = 19;

    /** {@code TIMERS} entries. */
    public static final int DIVIDED_DEADLINES = 19;

    private Features() {}
}
