package io.balsa.internal.runtime;

import io.balsa.internal.core.Obstacle;
import org.jspecify.annotations.Nullable;

/**
 * What probes and metrics need besides the status. The loop publishes both together.
 *
 * @param isRejected whether the other members drop this one's frames
 * @param isCatchingUp whether the state machine has yet to reach the leader's commit index, or has fallen behind it (Rule 75)
 * @param standby null for a group on a host, and on a node that waits to be added
 */
public record StatusDetails(
        boolean isRejected,
        boolean isCatchingUp,
        Obstacle obstacle,
        StateGauges gauges,
        LoadTotals load,
        StandbyLag.@Nullable Reading standby) {
    /** Shared, because most replicas of a host are never asked. */
    static final StatusDetails INITIAL =
            new StatusDetails(false, true, Obstacle.NOT_CAUGHT_UP, new StateGauges(), LoadTotals.NONE, null);

    /** Loop thread. */
    static StatusDetails of(NodeLoop loop) {
        StateGauges gauges = new StateGauges();
        gauges.add(loop);
        gauges.code().add(loop);
        StandbyLag standby = loop.parts.router.status.standby;
        return new StatusDetails(
                loop.parts.router.status.isRejected(),
                !loop.raft().readiness().isReady(),
                loop.raft().obstacle(),
                gauges,
                LoadTotals.NONE.plus(loop.load()),
                standby == null ? null : standby.report());
    }
}
