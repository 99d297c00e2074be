package io.balsa.internal.client;

import static io.balsa.internal.client.PendingCalls.OUTAGE_NS;

import org.jspecify.annotations.Nullable;

/**
 * Tells how much of their time the calls of a process have lost to outages (Rule 90). An outage is a time without a sign of life, or one for which a
 * node reports a stall. Loop thread.
 */
final class Outages {
    private static final int COMMANDS = CallKinds.SUBMIT | CallKinds.RESERVED | CallKinds.PLAIN;

    private final OfKind reads;
    private final OfKind commands;

    /** @param sinceNs when the oldest open call was made */
    Outages(long sinceNs) {
        reads = new OfKind(true, sinceNs);
        commands = new OfKind(false, sinceNs);
    }

    /**
     * A node has replied to a request, and last served one of its kind {@code stalledNs} ago. Only commands need the disks. So their stall is
     * none of reads, and another reply says nothing about them, unless it is so late that it shows a queue which they may share.
     *
     * @param first the oldest open request of the process
     */
    void onSignOfLife(@Nullable Request first, Request request, long stalledNs, long nowNs) {
        if (request.isRead() || stalledNs <= OUTAGE_NS) {
            reads.onSignOfLife(first, stalledNs, nowNs);
        }
        if ((request.kind() & COMMANDS) != 0 || nowNs - request.calledAtNs() > OUTAGE_NS) {
            commands.onSignOfLife(first, stalledNs, nowNs);
        }
    }

    /** A result has come for a call that has ended, so the others wait in a queue that moves. */
    void onLateResult(@Nullable Request first, long nowNs) {
        reads.onSignOfLife(first, 0, nowNs);
        commands.onSignOfLife(first, 0, nowNs);
    }

    /** Of an open request, with the present outage. */
    long lostNs(Request request, long nowNs) {
        return (request.isRead() ? reads : commands).lostNs(request, nowNs);
    }

    private static final class OfKind {
        private final boolean isOfReads;

        /** When a node was last known to serve calls, this process's or those of others. */
        private long heardAtNs;

        /** Whether a node has reported that it has served none since. */
        private boolean isStalled;

        OfKind(boolean isOfReads, long sinceNs) {
            this.isOfReads = isOfReads;
            heardAtNs = sinceNs;
        }

        void onSignOfLife(@Nullable Request first, long stalledNs, long nowNs) {
            long atNs = nowNs - Math.max(0, Math.min(stalledNs, nowNs - heardAtNs));
            long leastNs = isStalled ? 0 : OUTAGE_NS;
            for (Request open = first; open != null && silentNs(open, atNs) > leastNs; open = open.next) {
                if (open.isRead() == isOfReads) {
                    open.outageNs = lostNs(open, atNs);
                }
            }
            heardAtNs = atNs;
            isStalled = stalledNs > OUTAGE_NS;
        }

        /** Reported stalls add up. Silences do not, because a distant node or one with slow commands is silent again and again. */
        long lostNs(Request request, long untilNs) {
            long silentNs = silentNs(request, untilNs);
            return isStalled ? request.outageNs + silentNs : Math.max(request.outageNs, silentNs);
        }

        /** From the last sign of life, or from the call if that is later. */
        private long silentNs(Request request, long untilNs) {
            return Math.max(0, Math.min(untilNs - heardAtNs, untilNs - request.calledAtNs()));
        }
    }
}
