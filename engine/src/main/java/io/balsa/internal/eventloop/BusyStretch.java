package io.balsa.internal.eventloop;

/**
 * When a loop yields although it has work. At a steady rate each turn finds a command or two, so the loop is never idle. Another loop on the same
 * processor would then wait until the slice of the scheduler is over, some 3 ms. Loop thread.
 */
final class BusyStretch {
    /** A loop yields after it ran for so long. It does not after a single turn of that length: it is behind then, and others wait for it. */
    static final long LONGEST_NS = 100_000;

    private long beganNs;
    private long turnedAtNs;

    /** The loop has the processor again. */
    void begin(long nowNs) {
        beganNs = nowNs;
        turnedAtNs = nowNs;
    }

    /** A turn with work ended. @return whether it is time to yield */
    boolean onTurn(long nowNs) {
        long turnNs = nowNs - turnedAtNs;
        turnedAtNs = nowNs;
        return nowNs - beganNs > LONGEST_NS && turnNs < LONGEST_NS;
    }
}
