package io.balsa.internal.eventloop;

import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** Time as one turn of the loop sees it: read once, and the wall clock only when somebody asks. Loop thread. */
public final class LoopClock {
    final Alarm alarm;

    private final NanoClock monotonic;
    private final EpochClock wall;
    private long nowNs;
    private long nowMs;
    private long wallMs;
    private boolean isWallRead;
    private boolean isCorrected;
    private LongUnaryOperator correction = LongUnaryOperator.identity();
    private @Nullable LongSupplier stamps;

    public LoopClock(NanoClock monotonic, EpochClock wall) {
        this(monotonic, wall, new Alarm());
    }

    public LoopClock(NanoClock monotonic, EpochClock wall, Alarm alarm) {
        this.alarm = alarm;
        this.monotonic = monotonic;
        this.wall = wall;
    }

    public QueryWatch queryWatch() {
        return alarm.queries();
    }

    /** A turn begins. @return its time */
    public long turn() {
        isWallRead = false;
        isCorrected = false;
        nowNs = monotonic.nanoTime();
        return nowNs;
    }

    /** Monotonic time of this turn. */
    public long nowNs() {
        return nowNs;
    }

    /** What makes {@link #nowMs} of {@link #wallMs}; asked at most once a turn. */
    public void correctBy(LongUnaryOperator given) {
        correction = given;
    }

    /** Time of day of this turn, in milliseconds since the epoch; never for a timeout. */
    public long nowMs() {
        if (!isCorrected) {
            isCorrected = true;
            nowMs = correction.applyAsLong(wallMs());
        }
        return nowMs;
    }

    public void stampBy(LongSupplier given) {
        stamps = given;
    }

    /** The time for a leader's next entry: {@link #nowMs}, or earlier while timers are behind. */
    public long stampMs() {
        return stamps == null ? nowMs() : stamps.getAsLong();
    }

    /** This machine's wall clock in this turn, right or wrong. */
    public long wallMs() {
        if (!isWallRead) {
            isWallRead = true;
            wallMs = wall.time();
        }
        return wallMs;
    }

    /** Whether that long has passed. The monotonic clock has any origin, so a time that was never set may seem to be ahead. */
    public boolean hasPassed(long ns, long sinceNs) {
        long passedNs = nowNs - sinceNs;
        return passedNs >= ns || passedNs < 0;
    }

    /** Nanoseconds since this turn began. */
    public long elapsedNs() {
        return monotonic.nanoTime() - nowNs;
    }
}
