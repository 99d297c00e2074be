package io.balsa.internal.request;

import io.balsa.internal.eventloop.WorkCost;

/**
 * Converts a leader's own time for commands into that of the fastest majority (Rule 89). Followers know no senders, and report the average cost of
 * their last commands. With mixed costs that says little about any other command, but much about their speed beside the leader's. Loop thread.
 */
final class FollowerSpeed {
    /** Speeds are compared over about so much work. */
    private static final double COMPARED_OVER_NS = 100_000_000;

    /** Followers report what the leader's average was some slices ago. So its peaks count, and fade by this factor in each slice. */
    private static final double PEAK_DECAY = 15.0 / 16;

    private static final int MARKS = 64;
    private static final long MARK_EVERY_NS = 2_000_000;

    // A ring of applied indexes, each with the leader's total time for commands until then.
    private final long[] markedIndexes = new long[MARKS];
    private final long[] markedNs = new long[MARKS];
    private long marks;

    private long appliedIndex;
    private long totalNs;
    private double peakNs;
    private double lastRatio = 1;

    // Decaying sums of what the same commands took the leader by themselves, and the majority with its other work.
    private double ownNs = SenderQueue.LEAST_CALL_NS;
    private double majorityNs = SenderQueue.LEAST_CALL_NS;

    boolean isBefore(long index) {
        return appliedIndex < index;
    }

    /** After a slice of the leader. */
    void onApplied(long index, WorkCost own, long majorityAverageNs) {
        double tookNs = marks == 0 ? 0 : workNs(index - appliedIndex, own.totalNs() - totalNs);
        appliedIndex = index;
        totalNs = own.totalNs();
        peakNs = Math.max(PEAK_DECAY * peakNs, workNs(1, own.callNs()));
        lastRatio = Math.max(1, majorityAverageNs / peakNs);
        double kept = COMPARED_OVER_NS / (COMPARED_OVER_NS + lastRatio * tookNs);
        ownNs = kept * ownNs + tookNs;
        majorityNs = kept * majorityNs + lastRatio * tookNs;
        if (marks == 0 || totalNs - markedNs[slotOf(marks - 1)] >= MARK_EVERY_NS) {
            markedIndexes[slotOf(marks)] = index;
            markedNs[slotOf(marks++)] = totalNs;
        }
    }

    /** How long the majority needs for commands that take the leader so long. */
    long scale(long leaderNs) {
        return (long) (leaderNs * majorityNs / ownNs);
    }

    /** The most that the majority needs to get from that index to the leader's; {@link Long#MAX_VALUE} if it is too far behind to say. */
    long mostLagNs(long fromIndex) {
        for (long mark = marks - 1; mark >= Math.max(0, marks - MARKS); mark--) {
            if (markedIndexes[slotOf(mark)] <= fromIndex) {
                double leaderNs = workNs(appliedIndex - fromIndex, totalNs - markedNs[slotOf(mark)]);
                return (long) (leaderNs * Math.max(lastRatio, majorityNs / ownNs));
            }
        }
        return Long.MAX_VALUE;
    }

    private static double workNs(long commands, long measuredNs) {
        return (double) Math.max(commands * SenderQueue.LEAST_CALL_NS, measuredNs);
    }

    private static int slotOf(long mark) {
        return (int) (mark % MARKS);
    }
}
