package io.balsa.simulator.machine;

/** The identity of one history: the founders', or the one that a recovery has begun. It follows from what the operator did, never from a node's claim. */
public final class SimHistory {
    public final long beganNs;
    public final boolean isDrill;

    private final int number;
    long followedUntilNs;

    SimHistory(int number, long beganNs, boolean isFollowed, boolean isDrill) {
        this.number = number;
        this.beganNs = beganNs;
        this.isDrill = isDrill;
        followedUntilNs = isFollowed ? Long.MAX_VALUE : -1;
    }

    /** Whether the run has never followed it. */
    public boolean isRival() {
        return followedUntilNs < beganNs;
    }

    /** Whether it is a rival, or a recovery had replaced it by that time. */
    public boolean wasApartAt(long timeNs) {
        return timeNs > followedUntilNs;
    }

    @Override
    public String toString() {
        return "history " + number;
    }
}
