package io.balsa.simulator.hosts;

import io.balsa.api.Member;
import io.balsa.api.RoleName;
import io.balsa.internal.core.Raft;
import io.balsa.internal.core.RaftView;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.server.Replica;
import io.balsa.internal.runtime.LoopView;
import io.balsa.simulator.SimClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The liveness conditions. They only inspect the replicas, because a call would wake a group and so hide the fault. Each method returns a
 * complaint, or null if its condition holds.
 */
final class HostLiveness {
    /** Of the state machine, with room for drift. A later deadline is the expiry of a session. */
    private static final long LONGEST_TIMER_MS = 5_000;

    private final HostCluster cluster;
    private final HostOperator operator;

    HostLiveness(HostCluster cluster, HostOperator operator) {
        this.cluster = cluster;
        this.operator = operator;
    }

    /** Every group in which a majority works and is connected has a leader on a fit host, which a majority follows. */
    @Nullable
    String lackOfLeader() {
        for (SimGroup group : cluster.groups.values()) {
            if (!operator.mayBeDeleted(group) && hasWorkingMajority(group) && leaderOf(group) == null) {
                return group + " has no leader: " + describe(group.spec.id());
            }
        }
        cluster.groups.values().stream()
                .filter(group -> !operator.mayBeDeleted(group))
                .forEach(group -> cluster.countOf(Check.LIVE_LEADER).judgeUnless(!hasWorkingMajority(group)));
        return null;
    }

    /** A replica that is moving does not count, because it is open on which host it votes. */
    private boolean hasWorkingMajority(SimGroup group) {
        if (operator.isMoving(group)) {
            // Any of its old and new hosts may be needed.
            return cluster.hosts.stream()
                    .allMatch(one -> one.isFit()
                            && (one.replica(group.spec.id()) == null || works(one.id, group))
                            && cluster.hosts.stream().allMatch(other -> cluster.areConnected(one.id, other.id)));
        }
        List<Integer> voters = operator.hostsOf(group);
        int moving = group.spec.founders().indexOf(operator.replaced());
        List<Integer> working = voters.stream()
                .filter(host -> voters.indexOf(host) != moving && works(host, group))
                .toList();
        for (int bits = 1; bits < 1 << working.size(); bits++) {
            int subset = bits;
            List<Integer> some = working.stream()
                    .filter(host -> (subset >> working.indexOf(host) & 1) != 0)
                    .toList();
            if (2 * some.size() > voters.size()
                    && some.stream()
                            .allMatch(one -> some.stream().allMatch(other -> cluster.areConnected(one, other)))) {
                return true;
            }
        }
        return false;
    }

    private boolean works(int id, SimGroup group) {
        SimHost host = cluster.host(id);
        return host != null && host.runs(group.spec.id()) && !host.isDoomed(group.spec.id());
    }

    private @Nullable SimHost leaderOf(SimGroup group) {
        int groupId = group.spec.id();
        for (SimHost host : cluster.hosts) {
            LoopView loop = host.loop(groupId);
            if (host.runs(groupId) && loop != null && loop.raft().role() == RoleName.LEADER) {
                RaftView raft = loop.raft();
                if (isMajority(raft.membership().voters(), id -> follows(id, groupId, host.id, raft.term()))) {
                    return host;
                }
            }
        }
        return null;
    }

    private static boolean isMajority(List<Member> voters, IntPredicate counts) {
        return 2 * voters.stream().mapToInt(Member::id).filter(counts).count() > voters.size();
    }

    private boolean follows(int id, int groupId, int leader, long term) {
        SimHost host = cluster.host(id);
        LoopView loop = host == null || !host.runs(groupId) ? null : host.loop(groupId);
        return loop != null
                && cluster.areConnected(id, leader)
                && loop.raft().leaderId() == leader
                && loop.raft().term() == term;
    }

    /** The highest term of each group, the catalogue's too. */
    Map<Integer, Long> terms() {
        Map<Integer, Long> terms = new TreeMap<>();
        for (SimHost host : cluster.hosts) {
            Stream.concat(cluster.groups.keySet().stream(), Stream.of(Catalogue.GROUP_ID))
                    .map(host::loop)
                    .filter(Objects::nonNull)
                    .forEach(loop -> terms.merge(
                            loop.raft().envelope().groupId(), loop.raft().term(), Math::max));
        }
        return terms;
    }

    /** Every call has an outcome. */
    @Nullable
    String openCalls() {
        for (SimGroup group : cluster.groups.values()) {
            for (SimClient client : group.simulation.clients()) {
                if (!client.open().isEmpty()) {
                    return group + " has no outcome for " + client.open().getFirst();
                }
            }
        }
        return cluster.hosts.stream()
                .filter(host -> host.openCalls > 0)
                .map(host -> host + " has " + host.openCalls + " calls without an outcome")
                .findFirst()
                .orElse(null);
    }

    /** Exactly the listed groups have replicas, on their hosts. These are equal and asleep, and the right one leads. */
    @Nullable
    String unrest(List<Catalogue.Entry> listed, boolean needsPreferred) {
        for (SimHost host : cluster.hosts) {
            List<Integer> wanted = listed.stream()
                    .filter(entry -> entry.hosts().contains(host.id))
                    .map(entry -> entry.spec().id())
                    .toList();
            List<Integer> present = cluster.groups.keySet().stream()
                    .filter(id -> host.replica(id) != null)
                    .toList();
            if (!present.equals(wanted)) {
                return host + " has the groups " + present + " in place of " + wanted;
            }
        }
        for (Catalogue.Entry entry : listed) {
            SimGroup group =
                    Objects.requireNonNull(cluster.groups.get(entry.spec().id()));
            String complaint = hasWorkingMajority(group) ? unrest(group, entry.hosts(), needsPreferred) : null;
            if (complaint != null) {
                return group + " " + complaint + ": " + describe(group.spec.id());
            }
        }
        listed.stream()
                .map(entry ->
                        Objects.requireNonNull(cluster.groups.get(entry.spec().id())))
                .forEach(group -> cluster.countOf(Check.SETTLES).judgeUnless(!hasWorkingMajority(group)));
        return null;
    }

    private @Nullable String unrest(SimGroup group, List<Integer> hosts, boolean needsPreferred) {
        int groupId = group.spec.id();
        SimHost leader = leaderOf(group);
        if (leader == null) {
            return "has no leader";
        }
        RaftView raft = Objects.requireNonNull(leader.loop(groupId)).raft();
        List<Integer> members = raft.membership().all().stream().map(Member::id).toList();
        if (members.size() != hosts.size() || !members.containsAll(hosts)) {
            return "has the members " + members + " in place of " + hosts;
        }
        List<Integer> working = hosts.stream().filter(id -> works(id, group)).toList();
        for (int id : working) {
            SimHost host = Objects.requireNonNull(cluster.host(id));
            LoopView loop = host.loop(groupId);
            if (loop == null
                    || loop.appliedIndex() != raft.lastIndex()
                    || !follows(id, groupId, leader.id, raft.term())
                    || group.simulation.node(id).stateHash()
                            != group.simulation.node(leader.id).stateHash()) {
                return "is behind on " + host;
            }
            if (!Objects.requireNonNull(host.replica(groupId)).isAsleep()) {
                return "is awake on " + host;
            }
            if (id == hosts.getFirst() && !((Raft) loop.raft()).candidacy().mayVote()) {
                cluster.judgements.reach("a preferred replica sleeps before it may vote");
            }
        }
        List<Integer> eligible =
                working.stream().filter(id -> id != operator.drained()).toList();
        boolean isMisplaced = needsPreferred && eligible.contains(hosts.getFirst())
                ? leader.id != hosts.getFirst()
                : leader.id == operator.drained() && !eligible.isEmpty();
        if (isMisplaced) {
            return "of hosts " + hosts + " is led by " + leader;
        }
        return hasUnfiredTimer(Objects.requireNonNull(leader.loop(groupId))) ? "has a timer that did not fire" : null;
    }

    /** Without a timer of the state machine, a near deadline is a checkpoint of a silent session, which only must not be overdue. */
    private static boolean hasUnfiredTimer(LoopView loop) {
        return loop.msUntilTimer() <= (loop.service().nextTimerMs() == Long.MAX_VALUE ? 0 : LONGEST_TIMER_MS);
    }

    private String describe(int groupId) {
        return cluster.hosts.stream()
                .filter(host -> host.replica(groupId) != null)
                .map(host -> "\n  " + host + ": " + describe(Objects.requireNonNull(host.replica(groupId))))
                .collect(Collectors.joining());
    }

    private static String describe(Replica replica) {
        LoopView loop = replica.loop();
        if (loop == null || replica.hasEnded()) {
            return replica.hasEnded() ? "stopped" : "starting";
        }
        Raft raft = (Raft) loop.raft();
        return (replica.isAsleep() ? "asleep, " : "awake, ") + raft.role() + " in term " + raft.term() + ", leader "
                + raft.leaderId() + ", applied " + loop.appliedIndex() + " of " + raft.lastIndex() + ", peers "
                + raft.peers();
    }
}
