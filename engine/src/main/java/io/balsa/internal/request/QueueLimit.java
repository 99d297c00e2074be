package io.balsa.internal.request;

import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request may join a queue of a predicted length (Rule 89). The limit is {@code balsa.admission.queue-delay}, and more for
 * three kinds of senders:
 *
 * <ul>
 *   <li>A distant one gets its round trip, or the queue would run empty before it has repeated a refused request.
 *   <li>One that has lately used less than the others gets more than any of them, and so is admitted while they are refused.
 *   <li>One of an earlier release, which fails a refused read, gets enough for a burst, but only at the beginning of an overload.
 * </ul>
 *
 * <p>Loop thread.
 */
final class QueueLimit {
    /** A sender's use is the work admitted for it in the present period and the one before. */
    private static final long PERIOD_NS = 500_000_000;

    /** An overload is over once no request has found a long queue for so long. */
    private static final long CALM_NS = 2 * PERIOD_NS;

    /** A sender that has used nothing gets so many limits more, which exceeds the longest request of another. */
    private static final int LIGHT_LIMITS = 3;

    /** No round trip counts for more, because other senders wait for it too. */
    private static final long LONGEST_TRIP_NS = 500_000_000;

    private final long delayNs;
    private final long burstNs;

    /** Null until the queue is long, because a host has very many loops. */
    private @Nullable Use use;

    private boolean isOverloaded;
    private long overloadedSinceNs;
    private long overloadedAtNs;

    /** @param burstNs the longest queue for senders of an earlier release */
    QueueLimit(long delayNs, long burstNs) {
        this.delayNs = delayNs;
        this.burstNs = burstNs;
    }

    /**
     * @param excessNs how much longer than a round of replication the work before the request will take
     * @param workNs of the request itself
     */
    boolean admits(Requester from, long excessNs, long workNs, long nowNs) {
        if (excessNs <= delayNs / 2) {
            return true;
        }
        if (excessNs > delayNs) {
            overloadedSinceNs = isOverloaded(nowNs) ? overloadedSinceNs : nowNs;
            overloadedAtNs = nowNs;
            isOverloaded = true;
        }
        use = use == null ? new Use(nowNs) : use;
        use.advance(nowNs);
        long sender = 4 * from.source + from.kind;
        long tripNs = Math.clamp(from.roundTripNs, 0, LONGEST_TRIP_NS);
        long limitNs = delayNs + tripNs + (long) (use.lightness(sender) * LIGHT_LIMITS * (delayNs + use.tripNs()));
        if (from.roundTripNs == Requester.EARLIER_RELEASE) {
            limitNs = Math.max(limitNs, Math.min(burstNs, from.timeoutNs / 5 * 4) - overloadedNs(nowNs));
        }
        if (excessNs > limitNs) {
            return false;
        }
        use.add(sender, workNs, tripNs);
        return true;
    }

    private boolean isOverloaded(long nowNs) {
        return isOverloaded && nowNs - overloadedAtNs < CALM_NS;
    }

    /** For how long requests have kept finding a long queue; 0 if they do not now. */
    long overloadedNs(long nowNs) {
        return isOverloaded(nowNs) ? overloadedAtNs - overloadedSinceNs : 0;
    }

    /** While the queue is empty. */
    void releaseBuffers() {
        use = null;
    }

    /** The work that was lately admitted into a long queue, by sender. */
    private static final class Use {
        /** The average follows within so much work. */
        private static final double AVERAGE_OVER_NS = 100_000_000;

        private Long2LongHashMap present = new Long2LongHashMap(0);
        private Long2LongHashMap previous = new Long2LongHashMap(0);
        private long periodAtNs;
        private long presentTripNs;
        private long previousTripNs;

        /** The use of the senders of that work, weighted by work. Many light senders do not lower it. */
        private double typicalNs;

        Use(long nowNs) {
            periodAtNs = nowNs;
        }

        void advance(long nowNs) {
            for (int i = 0; i < 2 && nowNs - periodAtNs >= PERIOD_NS; i++) {
                Long2LongHashMap oldest = previous;
                oldest.clear();
                previous = present;
                present = oldest;
                previousTripNs = presentTripNs;
                presentTripNs = 0;
                typicalNs /= 2;
                periodAtNs = i == 0 ? periodAtNs + PERIOD_NS : nowNs;
            }
        }

        /** From 0, for a sender with the typical use or more, to 1 for a sender without any. */
        double lightness(long sender) {
            long usedNs = of(sender);
            return usedNs >= typicalNs ? 0 : (typicalNs - usedNs) / (typicalNs + usedNs);
        }

        /** The longest round trip of these senders. */
        long tripNs() {
            return Math.max(presentTripNs, previousTripNs);
        }

        void add(long sender, long workNs, long tripNs) {
            long chargedNs = Math.max(1, workNs);
            present.put(sender, present.get(sender) + chargedNs);
            presentTripNs = Math.max(presentTripNs, tripNs);
            typicalNs += (of(sender) - typicalNs) * chargedNs / (chargedNs + AVERAGE_OVER_NS);
        }

        private long of(long sender) {
            return present.get(sender) + previous.get(sender);
        }
    }
}
