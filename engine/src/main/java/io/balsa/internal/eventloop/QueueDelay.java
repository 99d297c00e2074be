package io.balsa.internal.eventloop;

/**
 * Predicts the wait in a queue that cannot be seen, such as that of a disk or a link, from round trips through it.
 *
 * <p>A slow round alone shows no queue: a distant member or a slow sync takes any amount in the same time. So a round is compared with the
 * <em>base</em>, one that had next to nothing in flight. Only after a much longer round does the amount in flight count, at the cost that it had
 * then. That ends when a round is far cheaper, because the long one was a stall, or when the base has grown as long. Loop thread.
 */
public final class QueueDelay {
    /** A round contradicts the long one if a unit costs it less by this factor. */
    private static final int CHEAPER_FACTOR = 3;

    /** Without a sign of a queue, a unit is hoped to cost less than in the cheapest round by this factor. */
    private static final int HOPED_FACTOR = 8;

    private final RecentMedian rounds = new RecentMedian();
    private final long delayNs;
    private long progressAtNs;

    // One round is timed at a time.
    private long timedUnits;
    private long timedAtNs;
    private long headStartNs;
    private boolean isTimedSmall;

    /** The longest wait for a state machine in the present round, or half of that in the round before. */
    private long heldUpNs;

    /** Read only until there is a base. */
    private long sharingUnits;

    private boolean hasBase;
    private long baseNs;
    private long lastSmallNs = Long.MAX_VALUE;

    // Of the last long round; 0 if there is none, or it was contradicted.
    private long longNs;
    private double longUnitNs;

    // Every round gives an upper bound of what a unit costs.
    private double lastUnitNs = Double.MAX_VALUE;
    private double unitNs;

    /** The cost that is assumed without a sign of a queue. It limits only a burst far above anything that has passed before. */
    private double hopedUnitNs;

    /** What a unit seemed to add to the last round, if that was on its way to being long. It tempers the hope for the next. */
    private double addedUnitNs;

    /**
     * @param delayNs the wait beyond the base from which there is a queue
     * @param hopedUnitNs the highest cost that is assumed without a sign of a queue
     */
    public QueueDelay(long delayNs, double hopedUnitNs) {
        this.delayNs = delayNs;
        this.hopedUnitNs = hopedUnitNs;
        unitNs = HOPED_FACTOR * hopedUnitNs;
    }

    /** Something has left the queue, or has entered it while it was empty. */
    public void onProgress(long nowNs) {
        progressAtNs = nowNs;
        if (isTiming() && !hasBase && !isTimedSmall) {
            // The first round has a queue of its own, except for what leaves it first.
            baseNs = firstBaseNs(nowNs - timedAtNs);
            hasBase = true;
        }
    }

    public boolean isTiming() {
        return timedUnits != 0;
    }

    /** What was in flight when the present round began. */
    public long timedUnits() {
        return timedUnits;
    }

    /** When the present round began, or the last. */
    public long timedAtNs() {
        return timedAtNs;
    }

    /**
     * Times what has just entered the queue.
     *
     * @param units in flight, its own included
     * @param isSmall whether that is about the least that can be in flight
     */
    public void begin(long nowNs, long units, boolean isSmall) {
        timedAtNs = nowNs;
        timedUnits = Math.max(1, units);
        isTimedSmall = isSmall;
        heldUpNs /= 2;
        // What is ahead of it may be almost through.
        headStartNs = Math.max(0, nowNs - progressAtNs);
    }

    /** A state machine holds up the present round for that long. Less in flight would not shorten that, so it counts like the base. */
    public void onHeldUp(long ns) {
        heldUpNs = Math.max(heldUpNs, ns);
    }

    /** As of {@link #onHeldUp}, and halved with each round. */
    public long heldUpNs() {
        return heldUpNs;
    }

    /** So many units have entered a queue in which even the first waits for all. They may lengthen the first round, which sets the base. */
    public void onSharing(long units) {
        sharingUnits += units;
    }

    /** What is timed will not leave the queue. A round that is long already counts. */
    public void abandon(long nowNs) {
        if (hasBase && isOverdue(nowNs)) {
            onRound(nowNs - timedAtNs, (double) (headStartNs + nowNs - timedAtNs) / timedUnits, false);
        }
        cancel();
    }

    public void cancel() {
        timedUnits = 0;
    }

    /**
     * Before {@link #end}. A round can also wait for what followed it, as when a follower's acknowledgement queues behind the commands that it
     * forwards. Such a round must not raise the base.
     *
     * @param mostUnits that were in flight during the round
     */
    public void countFollowing(long mostUnits, long nowNs) {
        boolean mayExplain = isLong(leastNs() + (long) ((mostUnits - timedUnits) * hopedUnitNs));
        if (isTimedSmall && hasBase && mayExplain && isLong(nowNs - timedAtNs)) {
            isTimedSmall = false;
            timedUnits = mostUnits;
        }
    }

    /** Before {@link #end}. So many units have passed during the round. */
    public void countAtLeast(long units) {
        timedUnits = Math.max(timedUnits, units);
    }

    /**
     * Before {@link #end}. How many units would make a round long, if they have delayed this one; else {@link Long#MAX_VALUE}. It is no less than the
     * units of this round, which may have met a stall.
     *
     * @param mostUnitNs a round that its units cannot explain at this cost has waited for something else
     */
    public long unitsOfLongRound(long nowNs, long mostUnitNs) {
        long tookNs = nowNs - timedAtNs;
        long addedNs = tookNs - leastNs();
        boolean isDelayed = hasBase && addedNs > delayNs && addedNs < timedUnits * mostUnitNs;
        return isDelayed ? (long) (timedUnits * Math.max(1, (2.0 * leastNs() + delayNs) / tookNs)) : Long.MAX_VALUE;
    }

    /** What is timed has left the queue. */
    public void end(long nowNs) {
        long tookNs = Math.max(0, nowNs - timedAtNs);
        rounds.add(tookNs);
        onRound(tookNs, (double) (headStartNs + tookNs) / timedUnits, isTimedSmall);
        cancel();
    }

    private void onRound(long tookNs, double sampleNs, boolean isSmall) {
        // One small round may have met a stall or the traffic of others, so it does not lift a limit.
        long mostNs = isSmall && !hasQueue() ? tookNs : Math.min(tookNs, isSmall ? lastSmallNs : baseNs);
        baseNs = hasBase ? mostNs : firstBaseNs(tookNs);
        hasBase = true;
        lastSmallNs = isSmall ? tookNs : lastSmallNs;
        if (isLong(tookNs)) {
            longNs = tookNs;
            longUnitNs = sampleNs;
        } else if (CHEAPER_FACTOR * sampleNs < longUnitNs || !isLong(longNs)) {
            longNs = 0;
        }
        unitNs = Math.min(sampleNs, longNs == 0 || isLong(tookNs) ? lastUnitNs : unitNs);
        lastUnitNs = sampleNs;
        hopedUnitNs = Math.min(hopedUnitNs, sampleNs / HOPED_FACTOR);
        addedUnitNs = Math.min((double) (tookNs - 2 * leastNs()) / timedUnits, HOPED_FACTOR * hopedUnitNs);
    }

    /** Half of the first round, if what shared it may explain the rest. Too long a base would let a flood into a narrow link. */
    private long firstBaseNs(long tookNs) {
        return 2 * sharingUnits * CHEAPER_FACTOR * hopedUnitNs > tookNs ? tookNs / 2 : tookNs;
    }

    /** A round may first wait for the one before it, as for a sync. */
    private boolean isLong(long roundNs) {
        return roundNs > 2 * leastNs() + delayNs;
    }

    /** What the present round takes with next to nothing in flight. */
    private long leastNs() {
        return Math.max(baseNs, heldUpNs);
    }

    /** How long a round takes without a queue; {@link Long#MAX_VALUE} before the first. */
    public long baseNs() {
        return hasBase ? baseNs : Long.MAX_VALUE;
    }

    /** How long a round usually takes; 0 before the first. */
    public long roundNs() {
        return rounds.get();
    }

    /** Whether a long round has shown a queue. */
    public boolean hasQueue() {
        return longNs != 0;
    }

    /** How long so many units take; 0 unless a round has been long, or is becoming so. */
    public long predictNs(long units, long nowNs) {
        return hasQueue() || isOverdue(nowNs) ? (long) (units * unitNs) : 0;
    }

    /** A small round that takes long shows no queue. */
    private boolean isOverdue(long nowNs) {
        return isTiming() && !(isTimedSmall && hasBase) && isLong(nowNs - timedAtNs);
    }

    /** As {@link #predictNs}, beyond a round without a queue. */
    public long excessNs(long units, long nowNs) {
        long assumedNs = (long) (units * Math.max(hopedUnitNs, addedUnitNs));
        return Math.max(0, Math.max(predictNs(units, nowNs), assumedNs) - 2 * leastNs());
    }
}
