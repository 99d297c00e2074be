package io.balsa.internal.core;

import io.balsa.config.RaftConfig;
import io.balsa.internal.membership.Quorum;

/**
 * The time for which nobody else can lead, so that a leader answers reads without asking (dissertation §6.4.1). A majority, of both halves while
 * the configuration is joint, gave a {@link Pledge}. It counts from when the append left that was answered, by the leader's monotonic clock, and is
 * shorter than what was promised, because that clock may be slower than the voter's.
 */
final class Lease {
    private static final double SECOND_NS = 1e9;

    private final Quorum.Score left = this::leftOf;
    private final RaftState state;
    private final ProgressTracker progress;
    private final boolean isWanted;
    /** How much faster than the leader's the clock of a voter may be. */
    private final double rate;

    private long nowNs;

    Lease(RaftState state, ProgressTracker progress) {
        RaftConfig config = state.config;
        this.state = state;
        this.progress = progress;
        this.isWanted = config.leaseClockDriftNs() > 0;
        this.rate = 1 + config.leaseClockDriftNs() / SECOND_NS;
    }

    /** A member answered the append that its {@link RoundTrip} timed, or a later one. {@code withheldNs}: its promise; not above 0 for none. */
    void renew(Progress peer, long withheldNs) {
        if (isWanted && withheldNs > 0) {
            // Longer than this leader stays without word from a majority is of no use.
            long promisedNs = Math.min(withheldNs, state.config.electionTimeoutNs());
            peer.onPledged(peer.roundTrip().sentAtNs() + (long) (promisedNs / rate));
        }
    }

    /** Whether a majority is pledged. {@code atNs}: not before the read arrived. */
    boolean holds(long atNs) {
        nowNs = atNs;
        return isWanted && state.quorum().reached(left) > 0;
    }

    private long leftOf(int id) {
        Progress peer = progress.find(id);
        if (peer == null) {
            return Long.MAX_VALUE;
        }
        return state.lives.counts(id) ? peer.pledgedUntilNs() - nowNs : 0;
    }
}
