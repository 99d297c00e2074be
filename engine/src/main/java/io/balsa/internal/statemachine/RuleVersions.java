package io.balsa.internal.statemachine;

/**
 * The versions from which replicas apply a log by other rules, or store more in a snapshot. The log says where each begins, so every stored log
 * is replayed with the results that it had. A leader writes only by the latest rules, except for those of version 20.
 */
public final class RuleVersions {
    /** The state machine hears of sessions, and they have timeouts. */
    public static final int SESSION_EVENTS = 8;

    /** A session's commands are applied in the order of their numbers. */
    public static final int ORDER = 11;

    /** A rejection ends a guarded chain, and sessions hold reserved numbers. */
    public static final int STRICT_ORDER = 14;

    /** The state machine lists and ends sessions. */
    public static final int MANAGED_SESSIONS = 15;

    /** The log and snapshots store the cluster's version. */
    public static final int CLUSTER_VERSION = 16;

    /** Sessions end by {@code EXPIRY} entries, and no longer by the cluster time. */
    public static final int LEADER_EXPIRY = 16;

    /** Snapshots hold large tables as their pages. */
    public static final int STORED_PAGES = 16;

    /** The state records the forks of its log, and a recovery advances the numbers of messages. */
    public static final int LINEAGE = 18;

    /** A cursor belongs to the first authenticated name that uses it. */
    public static final int CURSOR_RIGHTS = 19;

    /** The state records where the last terms of its log begin. */
    public static final int APPLIED_TERMS = 19;

    /** Snapshots say where the feed's last event was, and the feed marks rejected commands. */
    public static final int STORED_EVENTS = 19;

    /** The digest has a broadcast once, and not for each session. */
    public static final int SINGLE_BROADCASTS = 19;

    /** A host stores small snapshots in bundles. The catalogue's version decides, for all groups. */
    public static final int BUNDLED_SNAPSHOTS = 19;

    /** A typed event that no reader could decode is published without content. */
    public static final int EMPTIED_EVENTS = 20;

    /** A cursor records from where its reader has had nothing to read. */
    public static final int QUIET_CURSORS = 20;

    /** The snapshots of a continuous backup have the entries and events that their cursors hold. */
    public static final int HELD_FEEDS = 20;

    /** A command, timer or session event that throws is rolled back, if the state allows that. */
    public static final int ROLLBACKS = 20;

    private RuleVersions() {}
}
