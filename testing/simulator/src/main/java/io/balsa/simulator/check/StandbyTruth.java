package io.balsa.simulator.check;

import io.balsa.internal.runtime.StandbyLag;
import io.balsa.simulator.Node;
import io.balsa.simulator.Provisioning;
import io.balsa.spi.Recovered;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * 64: a learner has stored every entry that was committed longer ago than the lag that it reports. Exempt are an estimate, and a learner whose
 * clock has run slow.
 */
final class StandbyTruth extends Checker {
    private static final long NS_PER_MS = 1_000_000;

    private final Int2ObjectHashMap<Measurement> measurements = new Int2ObjectHashMap<>();

    private static final class Measurement {
        final StandbyLag lag;
        long clockOffsetNs = Long.MIN_VALUE;
        boolean hasRunSlow;

        Measurement(StandbyLag lag) {
            this.lag = lag;
        }
    }

    StandbyTruth(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        measurements.remove(node.id());
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        StandbyLag measured = node == null ? null : Provisioning.standbyLagOf(node);
        if (node == null || measured == null) {
            return;
        }
        Measurement measurement = measurements.computeIfAbsent(view.id(), _ -> new Measurement(measured));
        long offsetNs = node.monotonicNs() - node.virtualTimeNs();
        measurement.hasRunSlow |= offsetNs < measurement.clockOffsetNs;
        measurement.clockOffsetNs = offsetNs;
        StandbyLag.Reading lag = measurement.lag.read();
        long missing = view.journal().written().log().sharedWith(cluster.committed()) + 1;
        if (!lag.isLearner() || missing > cluster.committed().last()) {
            return;
        }
        count.judgeUnless(lag.isEstimate() || measurement.hasRunSlow);
        long ageMs = (node.virtualTimeNs() - cluster.committed().seenAtNs(missing)) / NS_PER_MS;
        require(
                lag.isEstimate() || measurement.hasRunSlow || ageMs <= lag.ms(),
                view,
                "reports a lag of %d ms, and lacks an entry that was committed %d ms ago",
                lag.ms(),
                ageMs);
    }
}
