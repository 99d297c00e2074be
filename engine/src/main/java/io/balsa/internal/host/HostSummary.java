package io.balsa.internal.host;

import io.balsa.api.Member;
import io.balsa.internal.runtime.NodeLoop;
import java.util.ArrayList;
import java.util.List;

/** The state of a host's replicas at one moment, without the catalogue's. {@code RaftHost.Status} explains the components. */
public record HostSummary(
        int replicas,
        int leaders,
        int asleep,
        int moving,
        List<String> leaderless,
        List<String> blocked,
        List<String> stopped,
        List<Integer> hostsDown,
        boolean isDrained,
        long turns,
        long framesDropped) {

    static HostSummary of(Shard shard, Catalogue catalogue, long turns, long framesDropped) {
        List<Replica> all = new ArrayList<>(shard.replicas());
        all.removeIf(Replica::isCatalogue);
        return new HostSummary(
                all.size(),
                (int) all.stream().filter(Replica::leads).count(),
                (int) all.stream().filter(Replica::isAsleep).count(),
                (int) all.stream()
                        .filter(replica -> isMoving(replica, catalogue))
                        .count(),
                names(all.stream()
                        .filter(replica -> !replica.hasEnded() && !hasLeader(replica, shard.hosts))
                        .toList()),
                names(all.stream()
                        .filter(replica -> replica.isBlocked && replica.thread().isBlockReported())
                        .toList()),
                names(all.stream().filter(Replica::hasEnded).toList()),
                shard.hosts.down(),
                catalogue.isDrained(shard.hosts.self()),
                turns,
                framesDropped);
    }

    /** A sleeping follower names its leader until its paced turn comes, also when the leader's host is down. */
    private static boolean hasLeader(Replica replica, HostLinks hosts) {
        NodeLoop loop = replica.loop();
        return loop != null
                && loop.raft().leaderId() != 0
                && hosts.isUp(loop.raft().leaderId());
    }

    private static boolean isMoving(Replica replica, Catalogue catalogue) {
        NodeLoop loop = replica.loop();
        List<Integer> members = loop == null
                ? replica.spec.founders()
                : loop.raft().membership().all().stream().map(Member::id).toList();
        return members.stream().anyMatch(host -> catalogue.successorOf(host) != host);
    }

    private static List<String> names(List<Replica> replicas) {
        return replicas.stream().map(replica -> replica.spec.name()).sorted().toList();
    }
}
