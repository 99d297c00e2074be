package io.balsa.internal.eventloop;

import io.balsa.config.LoopConfig;
import io.balsa.spi.Backoff;

/**
 * How long a loop sleeps between turns without work: not at all for some turns, which a balanced loop spares itself where nobody
 * waits for the next, and every loop beside a {@link BusyNeighbour}; then longer and longer while somebody may, {@code park-max} when what comes is a heartbeat, and
 * {@code park-idle} once that was so for a second. What arrives ends a sleep, where the transport can tell. Loop thread.
 */
final class IdleSleep {
    static final long IDLE_AFTER_NS = 1_000_000_000;

    /** So many turns awake say that the loop has a processor for itself, whatever holds it up for a moment. */
    private static final int NEVER_ASLEEP = 1_000_000_000;

    private final LoopConfig config;
    private final int turnsAwake;
    private final boolean staysAwakeAlways;
    private final BusyNeighbour neighbour = new BusyNeighbour();
    private final Backoff park;
    private int idleTurns;
    private boolean isQuiet;
    private long quietSinceNs;

    IdleSleep(LoopConfig config) {
        this.config = config;
        this.park = new Backoff(config.parkMinNs(), config.parkMaxNs());
        this.staysAwakeAlways = config.profile() == LoopConfig.Profile.LOW_LATENCY;
        this.turnsAwake = staysAwakeAlways ? config.idleYields() : config.idleSpins();
    }

    /** A turn did something. */
    void end() {
        idleTurns = 0;
        park.reset();
    }

    /** Whether a yield may let another loop run. It does not on a processor of the loop's own, and beside a busy thread it costs a slice. */
    boolean gainsByYield(long nowNs) {
        return config.cpu() < 0 && turnsAwake < NEVER_ASLEEP && !neighbour.isNear(nowNs);
    }

    /** The loop yielded, and was away between these two times. */
    void onYield(long fromNs, long toNs) {
        if (turnsAwake < NEVER_ASLEEP) {
            neighbour.onYield(fromNs, toNs);
        }
    }

    /**
     * A turn found nothing to do.
     *
     * @param isLively whether somebody may wait for the next one
     * @return how long to sleep, in nanoseconds; 0 to turn again at once
     */
    long next(boolean isLively, long nowNs) {
        isQuiet &= !isLively;
        if ((isLively || staysAwakeAlways) && ++idleTurns <= turnsAwake && !neighbour.isNear(nowNs)) {
            return 0;
        }
        if (!isLively) {
            return quiet(nowNs);
        }
        return park.nextNs();
    }

    private long quiet(long nowNs) {
        if (!isQuiet) {
            isQuiet = true;
            quietSinceNs = nowNs;
        }
        return nowNs - quietSinceNs < IDLE_AFTER_NS ? config.parkMaxNs() : config.parkIdleNs();
    }
}
