package io.balsa.simulator.hosts;

import io.balsa.api.RoleName;
import io.balsa.config.RaftConfig;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.runtime.LoopView;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.check.Checkers;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.nemesis.Parameter;
import io.balsa.simulator.nemesis.Plan;
import io.balsa.simulator.nemesis.Stage;
import io.balsa.simulator.run.ConstantConditions;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import io.balsa.simulator.run.SlowMembers;
import io.balsa.simulator.run.Tally;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Plays a plan for nodes on hosts: each node of the plan is a host with a replica of every group. */
public final class PlanOnHosts {
    /** Beside the catalogue. Each costs as much time as a run of nodes; {@link HostRun} has many. */
    private static final int GROUPS = 2;

    private static final long RETRY_NS = 20 * HostCluster.MS;
    private static final long START_LIMIT_NS = 60 * HostCluster.SECOND;

    private final Plan plan;
    private final HostCluster cluster;
    private final List<SimGroup> groups = new ArrayList<>();
    private final @Nullable Consumer<String> log;
    private int created;

    private PlanOnHosts(Plan given, @Nullable Consumer<String> log) {
        plan = HostPlans.withSnapshots(given);
        this.log = log;
        Chance chance = new Chance(Chance.mix(plan.seed()));
        int checkMs = plan.parameters().get(Parameter.CHECK_MS);
        String settings = HostSettings.ofHosts(chance) + "balsa.divergence { check-interval = " + checkMs
                + "ms, repair-backoff = " + checkMs + "ms }";
        cluster = new HostCluster(plan.seed(), plan.parameters().options(), settings, log);
        cluster.adjustment = PlanOnHosts::withoutPreferredLeaders;
        List<Integer> hosts = new ArrayList<>(cluster.catalogue.spec.founders());
        for (int id = 1; id <= GROUPS; id++) {
            groups.add(cluster.group(new GroupSpec(id, "g" + id, "registers", hosts)));
            Collections.rotate(hosts, 1);
        }
    }

    /** The checks of a plan expect a healthy leader to stay. {@link HostRun} checks that leadership returns to the preferred host. */
    private static NodeOptions withoutPreferredLeaders(NodeOptions options) {
        RaftConfig.Changes usual = options.raft().changes();
        RaftConfig.Changes changes = new RaftConfig.Changes(usual.learnerTimeoutNs(), usual.learnerSilenceNs(), 0)
                .bootstrapWaitNs(usual.bootstrapWaitNs())
                .upgradeWaitNs(usual.upgradeWaitNs());
        return options.raft(options.raft().toBuilder().changes(changes).build());
    }

    /** @param plan one that is {@linkplain HostPlans#applicable applicable} */
    public static Result of(Plan plan) {
        return judgedBy("", plan);
    }

    /** As {@link Run#judgedBy}. A single judge does not watch the catalogue. */
    public static Result judgedBy(String judge, Plan plan) {
        return new PlanOnHosts(plan, null).play(judge);
    }

    /** As {@link #of}, with a line for each event. */
    public static Result told(Plan plan, boolean withMessages, Consumer<String> log) {
        PlanOnHosts run = new PlanOnHosts(plan, log);
        run.cluster.tell(run.cluster.catalogue, withMessages);
        run.groups.forEach(group -> run.cluster.tell(group, withMessages));
        return run.play("");
    }

    private Result play(String judge) {
        if (judge.isEmpty()) {
            Checkers.all(cluster.catalogue.simulation);
        }
        Tally tally = new Tally();
        Result.Failure failure = null;
        long recoveryHash = 0;
        try {
            cluster.hosts.forEach(SimHost::start);
            cluster.hosts.forEach(this::createGroups);
            Run.onGroups(
                    plan, judge, groups.stream().map(group -> group.simulation).toList(), tally, this::awaitReplicas);
            if (plan.parameters().get(Parameter.RECOVERY) != 0) {
                recoveryHash = RecoveryOnHosts.play(plan, log, tally.judgements());
            }
            if (plan.parameters().get(Parameter.SLOWNESS) != 0
                    && (judge.isEmpty() || judge.equals(SlowMembers.JUDGE))) {
                recoveryHash ^= SlowHosts.play(plan, log, tally.judgements());
            }
            if (plan.parameters().get(Parameter.SLOWNESS) != 0
                    && (judge.isEmpty() || ConstantConditions.JUDGES.contains(judge))) {
                recoveryHash ^= SlowHosts.playConstantConditions(plan, log, tally.judgements());
            }
        } catch (RuntimeException | AssertionError e) {
            failure = Run.failureOf(e);
        }
        tally.judgements().add(cluster.judgements);
        return new Result(plan, failure, cluster.traceHash() ^ recoveryHash, cluster.time.nowNs(), tally);
    }

    /** The faults begin at once, so every host tries. It creates one group after the other, which gives each the expected id. */
    private void createGroups(SimHost host) {
        if (created == groups.size()) {
            return;
        }
        LoopView loop = host.loop(Catalogue.GROUP_ID);
        if (loop != null && loop.raft().role() == RoleName.LEADER && host.openCalls == 0) {
            GroupSpec spec = groups.get(created).spec;
            var unused = HostOperator.catalogue(host)
                    .create(spec.name(), spec.type(), groups.size(), 0, spec.founders())
                    .thenRun(() -> created = Math.max(created, spec.id()));
        }
        cluster.after(RETRY_NS, () -> createGroups(host));
    }

    /** Returns false if a majority lost its data before the groups were created, which the catalogue then cannot do. */
    private boolean awaitReplicas(Stage stage) {
        if (created < groups.size() && 2 * stage.lost().size() >= cluster.hosts.size()) {
            cluster.countOf(Check.SETTLES).exempt();
            return false;
        }
        cluster.countOf(Check.SETTLES).judge();
        cluster.await(Check.SETTLES, START_LIMIT_NS, () -> {
            for (SimGroup group : groups) {
                for (Node node : group.simulation.nodes()) {
                    if (node.isUp() && node.raft() == null) {
                        return group + " has not started on host " + node.id();
                    }
                }
            }
            return null;
        });
        return true;
    }
}
