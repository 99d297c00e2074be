package io.balsa.simulator.hosts;

/** The checks of hosts as a whole, beside the checkers of each group. Mutants name these. */
public enum Check {
    /** The catalogue keeps what it acknowledged, and a deleted group stays deleted. */
    CATALOGUE,
    /** Either generation of a bundle reaches the log of each of its groups, and neither keeps an erased replica. */
    BUNDLES,
    /** A shard fails only by its journal. The checkers of its groups decide whether a fault explains that. */
    NO_CRASH,
    /** A group with a working majority has a leader, also while a fault lasts. */
    LIVE_LEADER,
    /** Overload alone begins no new term (Rule 64). */
    STABLE_LEADER,
    /** After healing, replicas converge, leaders are on their preferred hosts, and all groups sleep. */
    SETTLES
}
