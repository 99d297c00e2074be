package io.balsa.simulator.hosts;

import org.jspecify.annotations.Nullable;

/** A check that failed in a simulation of hosts. */
public final class HostFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Check check;

    /** What is checked. Mutants name these. */
    public enum Check {
        /** A group has at most one leader in a term. */
        ONE_LEADER,
        /** All replicas apply the same command at an index. */
        SAME_COMMANDS,
        /** An acknowledged command is applied exactly once, and a refused one never. */
        EXACTLY_ONCE,
        /** A read reflects every command that was applied before it began. */
        FRESH_READS,
        /** After a restart, a replica has the entries that its journal had reported as durable. */
        DURABLE,
        /** The catalogue keeps what it acknowledged, and a deleted group stays deleted. */
        CATALOGUE,
        /** Hosts and replicas stop only when a fault is injected. */
        NO_CRASH,
        /** A group with a working majority has a leader, also while a fault lasts. */
        LIVE_LEADER,
        /** After healing, replicas converge, leaders are on their preferred hosts, and all groups sleep. */
        SETTLES
    }

    HostFailure(Check check, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.check = check;
    }

    public Check check() {
        return check;
    }
}
