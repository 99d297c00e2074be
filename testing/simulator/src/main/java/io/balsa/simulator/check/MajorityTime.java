package io.balsa.simulator.check;

import io.balsa.api.Membership;
import io.balsa.simulator.Node;
import io.balsa.simulator.machine.VirtualClock;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.TimeStamps;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * 31: as long as only a minority of the voters has ever had a wrong clock, no entry has a time that is far ahead of the right one. Far is beyond
 * what a node cannot tell: the limit of skew, the delay of a report, and what monotonic clocks gained or lost.
 */
final class MajorityTime extends Checker {
    private static final long NS_PER_MS = 1_000_000;
    /** The clock that is chosen may be a limit from a right one, and be taken for the reference of the next choice. */
    private static final int LIMITS = 3;

    private final Int2ObjectHashMap<Clock> clocks = new Int2ObjectHashMap<>();
    private int wrongClocks;
    private int fewestVoters = Integer.MAX_VALUE;
    private boolean isUnlimited;
    private long limitMs;
    private long driftMs;

    private static final class Clock {
        private final long monotonicOffsetNs;
        private boolean wasWrong;

        private Clock(long monotonicOffsetNs) {
            this.monotonicOffsetNs = monotonicOffsetNs;
        }
    }

    MajorityTime(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        if (node != null && !isUnlimited) {
            look(node);
        }
    }

    @Override
    void onAppend(NodeView view, EntryFrame entry) {
        Node node = view.node();
        if (node == null) {
            return;
        }
        if (!isUnlimited) {
            look(node);
        }
        if (isUnlimited || (wrongClocks > 0 && 2 * wrongClocks >= fewestVoters)) {
            count.exempt();
            return;
        }
        count.judge();
        long elapsedMs = node.virtualTimeNs() / NS_PER_MS;
        long aheadMs = TimeStamps.millis(entry.clusterTimeMs()) - (VirtualClock.EPOCH_MS + elapsedMs);
        // No report was delayed for longer than the simulation has run.
        require(
                aheadMs <= LIMITS * limitMs + elapsedMs + driftMs,
                view,
                "writes entry %d with a time that is %d ms ahead, though a majority has right clocks",
                entry.index(),
                aheadMs);
    }

    private void look(Node node) {
        long ownLimitMs = node.options().raft().maxClockSkewNs() / NS_PER_MS;
        isUnlimited |= ownLimitMs == 0;
        limitMs = Math.max(limitMs, ownLimitMs);
        long offsetNs = node.monotonicNs() - node.virtualTimeNs();
        Clock clock = clocks.get(node.id());
        if (clock == null) {
            clock = new Clock(offsetNs);
            clocks.put(node.id(), clock);
        }
        driftMs = Math.max(driftMs, Math.abs(offsetNs - clock.monotonicOffsetNs) / NS_PER_MS);
        long skewMs = node.wallMs() - (VirtualClock.EPOCH_MS + node.virtualTimeNs() / NS_PER_MS);
        if (!clock.wasWrong && Math.abs(skewMs) > 1) {
            clock.wasWrong = true;
            wrongClocks++;
        }
        if (node.isLeader()) {
            Membership members = node.membership();
            int outgoing = members.outgoing().isEmpty()
                    ? Integer.MAX_VALUE
                    : members.outgoing().size();
            fewestVoters = Math.min(fewestVoters, Math.min(members.voters().size(), outgoing));
        }
    }
}
