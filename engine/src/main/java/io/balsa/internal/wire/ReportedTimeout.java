package io.balsa.internal.wire;

/** Another member's election timeout, in milliseconds, and the heartbeats that it needs (Rule 88). */
public final class ReportedTimeout {
    public static final long NS_PER_MS = 1_000_000;
    /** As with the default settings. */
    private static final int HEARTBEATS_PER_TIMEOUT = 10;
    /** Fits the longest timeout, a minute, into a byte. */
    private static final double STEPS_PER_DOUBLING = 16;
    /** For a timeout that a byte cannot express. */
    private static final short NOT_REPORTED = 1;

    private static final int MAX_BYTE = 255;

    private ReportedTimeout() {}

    /** Rounds up, as {@link #toByte} does, so that members with equal settings keep their interval. */
    public static int toMs(long timeoutNs) {
        return Math.clamp(Math.ceilDiv(timeoutNs, NS_PER_MS), 1, ReportedLimits.NONE);
    }

    /** The sender's own interval, unless that is too long for the receiver's timeout. */
    public static long heartbeatIntervalNs(long ownIntervalNs, int timeoutMs) {
        long timeoutNs = timeoutMs * NS_PER_MS;
        return ownIntervalNs < timeoutNs / 2 ? ownIntervalNs : timeoutNs / HEARTBEATS_PER_TIMEOUT;
    }

    /** For {@code HostHeartbeat.hearsReceiver}, where 0 means that the receiver is not heard. So never 0. */
    public static short toByte(int timeoutMs) {
        double steps = Math.ceil(STEPS_PER_DOUBLING * StrictMath.log(timeoutMs) / StrictMath.log(2));
        return steps > NOT_REPORTED && steps <= MAX_BYTE ? (short) steps : NOT_REPORTED;
    }

    /** At most 5 % and a millisecond above the sender's timeout, or {@link ReportedLimits#NONE}. */
    public static int fromByte(short steps) {
        return steps > NOT_REPORTED
                ? (int) Math.ceil(StrictMath.pow(2, steps / STEPS_PER_DOUBLING))
                : ReportedLimits.NONE;
    }
}
