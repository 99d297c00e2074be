package io.balsa.internal.host.server;

import io.balsa.api.Member;
import io.balsa.config.HostConfig;
import io.balsa.internal.core.RaftView;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.internal.host.server.PlacementPolicy.Move;
import io.balsa.internal.runtime.LoopView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Begins and ends the moves of replicas. The catalogue's leader scans the groups and records a move, {@link Placement} carries it out on the
 * group's leader, and the host of that leader records its end. All progress is in the catalogue, so any host can go on. Shard thread.
 */
final class Balancer {
    private static final long SECOND_NS = 1_000_000_000;
    private static final int GROUPS_PER_STEP = 256;

    private final CatalogueCalls calls;
    /** When this host first saw each move that is in progress. */
    private final Map<Integer, Long> beganAtNs = new HashMap<>();
    /** Groups whose arrival or retreat is being recorded. */
    private final Set<Integer> ending = new HashSet<>();

    private final Shard shard;
    private final Catalogue catalogue;
    private final HostLinks hosts;
    private final HostConfig.Placement config;
    private final PlacementPolicy policy;
    private long stepAtNs;
    /** One move is recorded at a time, so that the next is chosen by current counts. */
    private boolean isRecording;

    private @Nullable View scanned;
    private int unscanned;
    private int cursor;

    /** What the choice of moves depends on. While it stays the same, one scan is enough. */
    private record View(long index, List<Integer> members, List<Integer> steady, List<Long> zones, boolean hasRoom) {}

    Balancer(Shard shard) {
        this.shard = shard;
        catalogue = shard.catalogue;
        calls = shard.localCatalogue.calls;
        hosts = shard.hosts;
        config = shard.hostConfig.placement();
        policy = new PlacementPolicy(catalogue, hosts);
        stepAtNs = hosts.nowNs();
    }

    Catalogue.Defaults defaults() {
        List<Integer> members = shard.memberHosts();
        int replicas = shard.hostConfig.replicas();
        return new Catalogue.Defaults(
                shard.hostConfig.maxGroups(), replicas, members, policy.candidates(members, replicas));
    }

    void poll(long nowNs) {
        if (nowNs - stepAtNs < 0 || isRecording) {
            return;
        }
        Set<Integer> moving = catalogue.moves().inProgress();
        beganAtNs.keySet().retainAll(moving);
        for (int groupId : moving) {
            beganAtNs.putIfAbsent(groupId, nowNs);
            endIfArrived(groupId);
            retreatIfFailed(groupId);
        }
        RaftView leader = settledLeader(Catalogue.GROUP_ID);
        boolean isScanning = leader != null && config.moveRate() > 0 && !shard.load.isOverloaded() && scan(nowNs);
        stepAtNs = nowNs + (isScanning || !moving.isEmpty() ? SECOND_NS / Math.max(1, config.moveRate()) : SECOND_NS);
    }

    /** The core of a group that this host leads, unless its members are changing. */
    private @Nullable RaftView settledLeader(int groupId) {
        Replica replica = shard.find(groupId);
        LoopView loop = replica != null && replica.leads() && !replica.isBlocked ? replica.loop() : null;
        if (loop == null) {
            return null;
        }
        RaftView raft = loop.raft();
        boolean isSettled = !raft.membership().isJoint()
                && !raft.members().hasNewcomers()
                && raft.members().configurationIndex() <= raft.commitIndex();
        return isSettled ? raft : null;
    }

    /** After a move there and back, the old members of a deposed leader match the catalogue again. So they are read after the move is known. */
    private void endIfArrived(int groupId) {
        Catalogue.Entry group = catalogue.find(groupId);
        if (group == null || ending.contains(groupId) || !hasArrived(group)) {
            return;
        }
        int count = catalogue.moves().countOf(groupId);
        shard.membershipReads.read(groupId, hosts.self(), count, leader -> {
            if (hasArrived(group) && ending.add(groupId)) {
                afterwards(calls.endMove(group, count), () -> ending.remove(groupId));
            }
        });
    }

    private boolean hasArrived(Catalogue.Entry group) {
        RaftView leader = settledLeader(group.spec().id());
        if (leader == null) {
            return false;
        }
        List<Integer> voters =
                leader.membership().voters().stream().map(Member::id).toList();
        // After a recovery, the group lacks the hosts that were lost.
        return group.hosts().containsAll(voters)
                && shard.memberHosts().stream().filter(group.hosts()::contains).allMatch(voters::contains);
    }

    /** A move whose new replica has failed on this host would never end. */
    private void retreatIfFailed(int groupId) {
        Catalogue.Entry group = shard.failedJoins.has(groupId) ? catalogue.find(groupId) : null;
        Move move = group != null && group.hosts().contains(hosts.self())
                ? policy.retreat(group, hosts.self(), steadyHosts())
                : null;
        if (move != null && ending.add(groupId)) {
            afterwards(calls.move(groupId, move.source(), move.target()), () -> ending.remove(groupId));
        }
    }

    /** Looks at some groups, and begins at most one move. @return whether there is more to do */
    private boolean scan(long nowNs) {
        View view = view(nowNs);
        if (!view.equals(scanned)) {
            scanned = view;
            unscanned = catalogue.size() + 1;
        }
        // A replacement begins with a drain, and needs a successor without replicas.
        boolean balances =
                view.members().stream().allMatch(host -> !catalogue.isDrained(host) && catalogue.takesReplicas(host));
        for (int left = GROUPS_PER_STEP; left > 0 && unscanned > 0 && !isRecording; left--, unscanned--) {
            Catalogue.Entry group = catalogue.after(cursor);
            cursor = group == null ? 0 : group.spec().id();
            Move move = group == null ? null : moveOf(group, view, balances);
            if (move != null) {
                isRecording = true;
                scanned = null;
                afterwards(calls.move(move.groupId(), move.source(), move.target()), () -> isRecording = false);
            }
        }
        return isRecording || unscanned > 0;
    }

    private View view(long nowNs) {
        List<Integer> members = shard.memberHosts();
        // A group without a majority cannot move, and must not hold up the others for ever.
        long timeoutNs = shard.groupConfig.changes().learnerTimeoutNs();
        long active = beganAtNs.entrySet().stream()
                .filter(move -> nowNs - move.getValue() < timeoutNs && !hasLostMajority(move.getKey(), members))
                .count();
        return new View(
                catalogue.index(),
                members,
                steadyHosts(),
                members.stream().map(hosts::zoneOf).toList(),
                active < config.maxMoves());
    }

    /** Whether half of the replicas of a moving group, counting the one that leaves, are on hosts that are down. */
    private boolean hasLostMajority(int groupId, List<Integer> members) {
        Catalogue.Entry group = catalogue.find(groupId);
        List<Integer> sources = catalogue.moves().sourcesOf(groupId);
        if (group == null || sources.isEmpty()) {
            return false;
        }
        long down = Stream.concat(group.hosts().stream(), Stream.of(sources.getLast()))
                .filter(host -> members.contains(host) && !hosts.isUp(host))
                .count();
        return 2 * down >= group.hosts().size();
    }

    private List<Integer> steadyHosts() {
        return shard.memberHosts().stream()
                .filter(host -> hosts.isFitFor(host, config.moveDelayNs()) && !hosts.refusesReplicas(host))
                .toList();
    }

    private @Nullable Move moveOf(Catalogue.Entry group, View view, boolean balances) {
        boolean isMoving = beganAtNs.containsKey(group.spec().id());
        // A move whose target is being removed needs a new one, and has its place among the moves already.
        Move move = view.hasRoom() || isMoving ? policy.evacuation(group, view.members(), view.steady()) : null;
        boolean mayImprove =
                balances && view.hasRoom() && !isMoving && view.steady().containsAll(group.hosts());
        return move == null && mayImprove ? policy.improvement(group, view.steady()) : move;
    }

    /** A command that fails is made again by a later step. */
    private void afterwards(CompletableFuture<Void> command, Runnable onShard) {
        var _ = command.whenComplete((done, failure) -> shard.post(onShard));
    }
}
