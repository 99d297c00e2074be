package io.balsa.transport.aeron;

/**
 * The two newest round-trip times of a path. Two rather than an average, because they are only measured around losses, and an old value says
 * little then. One thread writes, any reads.
 */
final class RoundTrips {
    /** Assumed until the first measurement. It is Aeron's own retransmit linger. */
    static final long INITIAL_NS = 10_000_000;

    /** A longer time comes from a pause of the process, or from a datagram that answers no probe. */
    private static final long MAX_NS = 2_000_000_000;

    private volatile long shorterNs = INITIAL_NS;
    private volatile long longerNs = INITIAL_NS;
    private long previousNs = -1;

    void add(long sampleNs) {
        if (sampleNs >= 0 && sampleNs <= MAX_NS) {
            long otherNs = isMeasured() ? previousNs : sampleNs;
            shorterNs = Math.min(sampleNs, otherNs);
            longerNs = Math.max(sampleNs, otherNs);
            previousNs = sampleNs;
        }
    }

    /** Only for the thread that writes. */
    boolean isMeasured() {
        return previousNs >= 0;
    }

    long shorterNs() {
        return shorterNs;
    }

    long longerNs() {
        return longerNs;
    }
}
