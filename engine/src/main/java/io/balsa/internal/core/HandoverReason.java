package io.balsa.internal.core;

/** Why a leader gives up the lead, with the condition that this gives it (Rule 75). */
enum HandoverReason {
    REQUESTED(Condition.FIT, "an operator or a client asked for it"),
    PRIORITY(Condition.FIT, "that member has a higher priority"),
    PREFERRED_HOST(Condition.FIT, "that host is preferred for the group"),
    NEW_ADDRESS(Condition.FIT, "its address is being changed"),
    NO_WITNESS(Condition.FIT, "its snapshots have no witness, and that member knows of later commits"),
    SLOW_STATE_MACHINE(Condition.SLOW, "its state machine limits the cluster, and a majority applies much faster"),
    SLOW_DISK(Condition.SLOW, "its syncs are slow, and a majority syncs much faster"),
    DRAINED(Condition.AVOIDED, "its host is drained, or the replica is moving"),
    NOT_CAUGHT_UP(Condition.UNFIT, "it lags while it replays its log or pauses for a snapshot"),
    STALLED_PAUSE(Condition.UNFIT, "its pausing snapshot makes no progress"),
    STALLED_DISK(Condition.UNFIT, "its syncs have stalled"),
    STALLED_READ(Condition.UNFIT, "a read of its journal holds up commits"),
    FULL_DISK(Condition.UNFIT, "its disk is full"),
    FENCED(Condition.UNFIT, "its state has diverged"),
    NO_VOTER(Condition.UNFIT, "it is no longer a voter"),
    STOPPING(Condition.UNFIT, "it is shutting down");

    final Condition condition;
    final String text;

    HandoverReason(Condition condition, String text) {
        this.condition = condition;
        this.text = text;
    }
}
