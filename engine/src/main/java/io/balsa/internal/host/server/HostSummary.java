package io.balsa.internal.host.server;

import io.balsa.api.Member;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.internal.core.Obstacle;
import io.balsa.internal.host.HostReport;
import io.balsa.internal.runtime.LoadTotals;
import io.balsa.internal.runtime.LoopView;
import io.balsa.internal.runtime.StateGauges;
import io.balsa.node.Counter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a host's replicas at one moment, without the catalogue's. {@code RaftHost.Status} explains the components. Names are not
 * sorted, because the shard waits for this.
 *
 * @param groups in the catalogue
 * @param behind replicas that have a leader and are far behind it, or could not be part of its majority
 * @param awaited see {@link HostStart#awaited}
 * @param obstacle see {@link HostObstacles}
 * @param someLeaders the names of a few of the {@code leaders}; {@code someMoving} likewise
 */
public record HostSummary(
        int groups,
        int replicas,
        int leaders,
        List<String> someLeaders,
        int asleep,
        int moving,
        List<String> someMoving,
        List<String> leaderless,
        List<String> blocked,
        List<String> stopped,
        int behind,
        @Nullable String awaited,
        @Nullable String obstacle,
        List<Integer> hostsDown,
        boolean isDrained,
        long turns,
        long framesDropped,
        Totals totals,
        int fenced,
        int disputed,
        HostStorage storage,
        StateGauges gauges) {

    /** Counters summed over all replicas since the start, also over those that are gone. */
    public record Totals(
            long commands,
            long applied,
            long elections,
            long divergences,
            long repairs,
            long rollbacks,
            LoadTotals load) {
        static final Totals NONE = new Totals(0, 0, 0, 0, 0, 0, LoadTotals.NONE);

        Totals plus(Replica replica) {
            LoopView loop = replica.loop();
            return loop == null
                    ? this
                    : new Totals(
                            commands + loop.counters().get(Counter.COMMANDS),
                            applied + loop.counters().get(Counter.APPLIED),
                            elections + loop.counters().get(Counter.ELECTIONS),
                            divergences + loop.counters().get(Counter.DIVERGENCES),
                            repairs + loop.counters().get(Counter.DIVERGENCE_REPAIRS),
                            rollbacks + loop.service().rollbacks().count(),
                            load.plus(loop.load()));
        }
    }

    static HostSummary of(Shard shard, Replicas replicas, long turns, long framesDropped) {
        Tally tally = new Tally(shard, replicas.erased());
        for (Replica replica : shard.replicas()) {
            tally.addDivergence(replica);
            tally.addGauges(replica);
            tally.addObstacle(replica);
            if (!replica.isCatalogue()) {
                tally.add(replica, replica.hasEnded() && replicas.isLeaving(replica));
            }
        }
        return new HostSummary(
                shard.catalogue.size(),
                tally.replicas,
                tally.leaders,
                tally.someLeaders,
                tally.asleep,
                tally.moving,
                tally.someMoving,
                tally.leaderless,
                tally.blocked,
                tally.stopped,
                tally.behind,
                shard.start.awaited(),
                tally.obstacle,
                shard.hosts.down().stream()
                        .filter(shard.memberHosts()::contains)
                        .toList(),
                shard.catalogue.isDrained(shard.hosts.self()),
                turns,
                framesDropped,
                tally.totals,
                tally.fenced,
                tally.disputed,
                new HostStorage(shard),
                tally.gauges);
    }

    private static final class Tally {
        final List<String> someLeaders = new ArrayList<>();
        final List<String> someMoving = new ArrayList<>();
        final List<String> leaderless = new ArrayList<>();
        final List<String> blocked = new ArrayList<>();
        final List<String> stopped = new ArrayList<>();
        final StateGauges gauges = new StateGauges();
        final Shard shard;
        final boolean isAnyReplaced;
        Totals totals;
        int replicas;
        int leaders;
        int asleep;
        int moving;
        int behind;
        int fenced;
        int disputed;

        @Nullable
        String obstacle;

        Tally(Shard shard, Totals erased) {
            this.shard = shard;
            this.isAnyReplaced = !shard.catalogue.successors().isEmpty()
                    || shard.catalogue.moves().isUsed();
            this.totals = erased;
            this.obstacle = HostObstacles.ofHost(shard.disk.syncs, shard.hosts, shard.groupConfig);
        }

        /** What a replica without turns knows of its group is out of date. */
        void addObstacle(Replica replica) {
            LoopView loop = replica.loop();
            if (obstacle == null && loop != null && !replica.hasEnded() && !replica.isAsleep() && !replica.isBlocked) {
                String group = replica.isCatalogue() ? "the catalogue" : replica.spec.name();
                obstacle = HostObstacles.ofReplica(group, loop.raft(), shard.hosts.self());
            }
        }

        void addGauges(Replica replica) {
            LoopView loop = replica.loop();
            if (loop != null && !replica.hasEnded()) {
                gauges.add(loop, replica.isCatalogue() ? "" : replica.spec.name());
                if (!replica.isCatalogue()) {
                    gauges.code().add(loop);
                }
            }
        }

        /** The catalogue counts here too. */
        void addDivergence(Replica replica) {
            LoopView loop = replica.loop();
            State state = loop == null || replica.hasEnded()
                    ? State.NONE
                    : loop.divergence().state();
            fenced += state == State.FENCED ? 1 : 0;
            disputed += state == State.DISPUTED ? 1 : 0;
        }

        /** @param isLeaving whether it has ended because of a move, which is no failure */
        void add(Replica replica, boolean isLeaving) {
            String name = replica.spec.name();
            replicas++;
            asleep += replica.isAsleep() ? 1 : 0;
            totals = totals.plus(replica);
            if (replica.leads() && ++leaders <= HostReport.NAMES) {
                someLeaders.add(name);
            }
            if ((isLeaving || (isAnyReplaced && isMoving(replica))) && ++moving <= HostReport.NAMES) {
                someMoving.add(name);
            }
            if (replica.isBlocked && replica.thread().isBlockReported()) {
                blocked.add(name);
            }
            if (replica.hasEnded() && !isLeaving) {
                stopped.add(name);
            } else if (!replica.hasEnded() && !hasLeader(replica)) {
                leaderless.add(name);
            } else if (!replica.hasEnded() && !replica.isBlocked && isBehind(replica)) {
                behind++;
            }
        }

        private static boolean isBehind(Replica replica) {
            LoopView loop = replica.loop();
            return loop != null
                    && (loop.raft().readiness().isBehind()
                            || (!replica.isAsleep() && loop.raft().obstacle() != Obstacle.NONE));
        }

        /** A sleeping follower names its leader until its paced turn comes, also when the leader's host is down. */
        private boolean hasLeader(Replica replica) {
            LoopView loop = replica.loop();
            return loop != null
                    && loop.raft().leaderId() != 0
                    && shard.hosts.isUp(loop.raft().leaderId());
        }

        private boolean isMoving(Replica replica) {
            LoopView loop = replica.loop();
            List<Integer> members = loop == null
                    ? replica.spec.founders()
                    : loop.raft().membership().all().stream().map(Member::id).toList();
            return members.stream().anyMatch(host -> shard.catalogue.successorIn(replica.spec.id(), host) != host);
        }
    }
}
