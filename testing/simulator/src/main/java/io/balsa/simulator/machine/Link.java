package io.balsa.simulator.machine;

/** One direction of a simulated network link, and its faults. */
public final class Link {
    private static final long SECOND_NS = 1_000_000_000L;

    private final int from;
    private final int to;
    private boolean isCut;
    private long minDelayNs;
    private long maxDelayNs;
    private double slow;
    private long slowNs;
    private double loss;
    private int maxLength = Integer.MAX_VALUE;
    private double duplication;
    private double reordering;
    private double refusal;
    private double falseHints;
    private long bytesPerSecond = Long.MAX_VALUE;
    private long queueNs = SECOND_NS;
    private boolean isNarrow;
    private long freeAtNs;
    private long lastArrivalNs;

    Link(int from, int to) {
        this.from = from;
        this.to = to;
    }

    public int from() {
        return from;
    }

    public int to() {
        return to;
    }

    /** Sets whether every frame sent or in flight on it is lost. The sender does not notice. */
    public void cut(boolean cut) {
        isCut = cut;
    }

    public boolean isCut() {
        return isCut;
    }

    /** How long a frame takes, both ends included. */
    public void delay(long minNs, long maxNs) {
        if (minNs < 0 || maxNs < minNs) {
            throw new IllegalArgumentException("no delay lies between " + minNs + " and " + maxNs + " ns");
        }
        minDelayNs = minNs;
        maxDelayNs = maxNs;
    }

    /** Delays some frames by up to the given time. */
    public void slow(double probability, long mostNs) {
        slow = probability;
        slowNs = mostNs;
    }

    /** Some frames vanish. */
    public void loss(double probability) {
        loss = probability;
    }

    /** @hidden Internal, not part of the API. */
    public double loss() {
        return loss;
    }

    /**
     * Every longer frame vanishes.
     *
     * @hidden Internal, not part of the API.
     */
    public void loseAbove(int length) {
        maxLength = length;
    }

    /** Some frames arrive twice. */
    public void duplication(double probability) {
        duplication = probability;
    }

    /** Some frames may overtake others; the rest arrive in the order in which they were sent. */
    public void reordering(double probability) {
        reordering = probability;
    }

    /** Some frames are refused, as by back-pressure: {@code send} returns false. */
    public void refusal(double probability) {
        refusal = probability;
    }

    /**
     * Some probes report that the receiver's port is closed, although it runs.
     *
     * @hidden Internal, not part of the API.
     */
    public void falseHints(double probability) {
        falseHints = probability;
    }

    boolean hintsFalsely(Chance chance) {
        return chance.happens(falseHints);
    }

    /** Sets the bandwidth, and how long a frame may queue before further ones are refused. */
    public void bandwidth(long bytesPerSecondOrMore, long mostQueuedNs) {
        bytesPerSecond = Math.max(1, bytesPerSecondOrMore);
        queueNs = mostQueuedNs;
    }

    /** As {@link #bandwidth}, and the receiver sees a long frame arrive datagram by datagram. */
    public void narrow(long bytesPerSecondOrMore) {
        bandwidth(bytesPerSecondOrMore, SECOND_NS);
        isNarrow = true;
    }

    boolean isNarrow() {
        return isNarrow;
    }

    long transmissionNs(int length) {
        return Math.max(1, length * SECOND_NS / bytesPerSecond);
    }

    /** Whether no frame is lost or held up, as after {@link #heal}, whatever the delay. */
    public boolean isWell() {
        boolean isReliable = loss == 0 && refusal == 0 && slow == 0 && bytesPerSecond == Long.MAX_VALUE;
        return !isCut && isReliable && maxLength == Integer.MAX_VALUE;
    }

    boolean refuses(Chance chance, long nowNs) {
        return freeAtNs - nowNs > queueNs || chance.happens(refusal);
    }

    boolean loses(Chance chance, int length) {
        return isCut || length > maxLength || chance.happens(loss);
    }

    boolean duplicates(Chance chance) {
        return chance.happens(duplication);
    }

    /** When a frame that leaves now arrives. */
    long arrivalNs(Chance chance, long nowNs, int length) {
        long leavesNs = nowNs;
        if (bytesPerSecond != Long.MAX_VALUE) {
            freeAtNs = Math.max(freeAtNs, nowNs) + transmissionNs(length);
            leavesNs = freeAtNs;
        }
        long arrivesNs = leavesNs + chance.between(minDelayNs, maxDelayNs);
        if (chance.happens(slow)) {
            arrivesNs += chance.between(0, slowNs);
        }
        if (chance.happens(reordering)) {
            return arrivesNs;
        }
        lastArrivalNs = Math.max(lastArrivalNs, arrivesNs);
        return lastArrivalNs;
    }

    /** Removes all faults, but keeps the delay. */
    public void heal() {
        isCut = false;
        slow = 0;
        loss = 0;
        maxLength = Integer.MAX_VALUE;
        duplication = 0;
        reordering = 0;
        refusal = 0;
        falseHints = 0;
        bytesPerSecond = Long.MAX_VALUE;
        isNarrow = false;
        freeAtNs = 0;
        lastArrivalNs = 0;
    }
}
