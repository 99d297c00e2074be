package io.balsa.node;

/** The counters of a node. Each starts at 0 with the node and only increases, unless it is described as a gauge. */
public enum Counter {
    /** Iterations (turns) of the event loop. */
    TURNS,
    /** Turns that found nothing to do. */
    IDLE_TURNS,
    /** Longest turn so far, in nanoseconds. */
    MAX_TURN_NS,
    /** Commands appended to the log as leader. */
    COMMANDS,
    /** Payload bytes of those commands. */
    COMMAND_BYTES,
    /** Turns in which commands were appended; {@code COMMANDS / BATCHES} is the mean batch. */
    BATCHES,
    /** Commands forwarded to the leader. */
    FORWARDED,
    /** Entries applied, including Raft's own. */
    APPLIED,
    /** Entries that were read from the journal to be applied, because they were no longer in memory. */
    APPLIED_COLD,
    /** Linearizable queries answered. */
    QUERIES,
    /** Queries that the state machine failed to answer. */
    QUERY_FAILURES,
    /** Times this node became candidate. */
    ELECTIONS,
    /** Times this node became leader. */
    LEADERSHIPS,
    /** Frames received, including dropped ones. */
    FRAMES,
    /** Replies dropped because their receiver did not accept more. */
    REPLIES_DROPPED,
    /** Exceptions thrown by outcome handlers. */
    HANDLER_FAILURES,
    /** Gauge: calls of this process in flight. */
    PENDING_CALLS,
    /** Gauge: connected remote clients. */
    CLIENTS,
    /** Gauge: bytes of this process's commands that are kept until their outcome is known. */
    HELD_BYTES,
    /** Gauge: queries that wait for their answer. */
    PENDING_READS,
    /** Snapshots written. */
    SNAPSHOTS,
    /** Snapshots that could not be written. */
    SNAPSHOT_FAILURES,
    /** Snapshots received from other members and installed. */
    SNAPSHOTS_INSTALLED,
    /** Gauge: milliseconds that this node's clock is ahead of the other members', negative if behind; 0 within the limit. */
    CLOCK_SKEW_MS,
    /** Gauge: milliseconds that the cluster time is ahead of the clocks; 0 within the limit. */
    CLUSTER_TIME_AHEAD_MS,
    /** Nanoseconds for which the event loop was blocked in a sleep, a lock or a socket, usually by the state machine or a handler. */
    BLOCKED_NS,
    /** Times this node was fenced because its state machine differed from the majority's. */
    DIVERGENCES,
    /** Times its diverged state was replaced by the leader's. */
    DIVERGENCE_REPAIRS,
    /** Gauge: 1 while this node's disk is full. */
    DISK_FULL,
    /** Gauge: 1 while this node leads and refuses commands, because no majority has room on its disk. */
    READ_ONLY,
    /** Queries that this node passed to the leader, because its disk is full and its log is behind, its state is not the leader's, or it is overloaded. */
    QUERIES_FORWARDED,
    /** Gauge: the last index that the state machine reflects. Unlike the status, it can be read on the event loop. */
    APPLIED_INDEX,
    /** Snapshots that were found damaged or missing. */
    SNAPSHOTS_DAMAGED,
    /** Those of them that an intact snapshot has replaced or covers. */
    SNAPSHOTS_REPAIRED,
    /** Gauge: the index up to which this node has lost its state and waits for another member's snapshot; 0 while it has its state. */
    MISSING_STATE_INDEX,
    /** Damaged or missing parts of the journal that were found. */
    JOURNAL_DAMAGE_FOUND,
    /** Those of them that are repaired, or no longer needed. */
    JOURNAL_DAMAGE_REPAIRED,
    /** Gauge: entries that this node's journal has lost, and of which no member has an intact copy. */
    JOURNAL_ENTRIES_LOST,
    /** Gauge: entries of the log that could be purged if the feed had no cursors. */
    CURSOR_HELD_ENTRIES,
    /** Gauge: entries of the log that could be purged if no member were catching up from a snapshot. */
    MEMBER_HELD_ENTRIES,
    /** Gauge: the id of the member that needs all of those entries; 0 for none. */
    HOLDING_MEMBER
}
