package io.balsa.simulator.hosts;

import io.balsa.api.RoleName;
import io.balsa.config.BalsaConfig;
import io.balsa.config.RaftConfig;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.restore.HostRecovery;
import io.balsa.internal.host.restore.SurvivorReport;
import io.balsa.internal.runtime.LoopView;
import io.balsa.simulator.Certificates;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.RepairLimits;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.Stage;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import io.balsa.simulator.run.Tally;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Plays a plan for nodes on hosts: each node of the plan is a host with a replica of every group. */
public final class PlanOnHosts implements Run.Hosts {
    /** Beside the catalogue. Each costs as much time as a run of nodes; {@link HostRun} has many. */
    private static final int GROUPS = 2;

    private static final long RETRY_NS = 20 * HostCluster.MS;
    private static final long START_LIMIT_NS = 60 * HostCluster.SECOND;

    private final Plan plan;
    private final HostCluster cluster;
    private final List<SimGroup> groups = new ArrayList<>();
    private @Nullable HostRecovery recovery;
    private int created;

    private PlanOnHosts(Plan given, @Nullable Consumer<String> log) {
        plan = HostPlans.withSnapshots(given);
        Chance chance = new Chance(Chance.mix(plan.seed()));
        int checkMs = plan.parameters().get(Parameter.CHECK_MS);
        boolean hasDefaultLimits = plan.parameters().hasDefaultLimits();
        String settings = (hasDefaultLimits ? "" : HostSettings.ofHosts(chance))
                + "balsa.divergence { check-interval = " + checkMs + "ms, repair-backoff = " + checkMs + "ms }";
        settings += "\nbalsa.security.feed-readers = " + new TreeSet<>(Certificates.FEED_READERS);
        // Such a plan is about one group's leader, and a snapshot would spare its replay.
        boolean isAboutLeaders = plan.parameters().get(Parameter.PRIORITY_DELAY_MS) != 0;
        settings += isAboutLeaders ? "\nbalsa.host { retained-bytes = 64MiB, snapshot-bytes = 64MiB }" : "";
        cluster = new HostCluster(plan.seed(), plan.parameters().options(), settings, log);
        if (!isAboutLeaders && plan.parameters().get(Parameter.PRIORITIES) == 0) {
            cluster.adjustment = PlanOnHosts::withoutPreferredLeaders;
        }
        List<Integer> hosts = new ArrayList<>(cluster.catalogue.spec.founders());
        for (int id = 1; id <= (isAboutLeaders && !hasDefaultLimits ? 1 : GROUPS); id++) {
            groups.add(cluster.group(new GroupSpec(id, "g" + id, "registers", hosts)));
            Collections.rotate(hosts, 1);
        }
    }

    /** As on nodes, a healthy leader stays unless the plan has priorities. */
    private static NodeOptions withoutPreferredLeaders(NodeOptions options) {
        RaftConfig.Changes usual = options.raft().changes();
        RaftConfig.Changes changes = new RaftConfig.Changes(
                usual.learnerTimeoutNs(),
                usual.learnerSilenceNs(),
                0,
                usual.learnerSilenceNs(),
                0,
                usual.bootstrapWaitNs(),
                usual.upgradeWaitNs(),
                usual.lostMemberContactNs());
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
        Tally tally = new Tally();
        Result.Failure failure = null;
        try {
            Run.onHosts(plan, judge, this, tally);
        } catch (RuntimeException | AssertionError e) {
            failure = Run.failureOf(e);
        }
        tally.judgements().add(cluster.judgements);
        return new Result(plan, failure, cluster.traceHash(), cluster.time.nowNs(), tally);
    }

    @Override
    public Simulation catalogue() {
        return cluster.catalogue.simulation;
    }

    @Override
    public List<Simulation> groups() {
        return groups.stream().map(group -> group.simulation).toList();
    }

    @Override
    public void start() {
        cluster.hosts.forEach(SimHost::start);
        cluster.hosts.forEach(this::createGroups);
    }

    @Override
    public boolean drain(int id) {
        for (SimHost host : cluster.hosts) {
            if (leadsCatalogue(host)) {
                var unused = HostOperator.catalogue(host).drain(id, true);
                return true;
            }
        }
        return false;
    }

    private static boolean leadsCatalogue(SimHost host) {
        LoopView loop = host.loop(Catalogue.GROUP_ID);
        return loop != null && loop.raft().role() == RoleName.LEADER;
    }

    @Override
    public void prepare(List<Node> survivors, boolean promotes) throws IOException {
        List<SurvivorReport> reports = new ArrayList<>();
        for (Node host : survivors) {
            reports.add(Provisioning.recoveryOf(host).report(fileOf(host)));
        }
        recovery = new HostRecovery(reports);
        for (Node host : survivors) {
            recovery.check(Provisioning.recoveryOf(host).readHost(fileOf(host)));
        }
        // Every survivor has every group.
        created = groups.size();
    }

    @Override
    public void recover(Node survivor) throws IOException {
        Provisioning.recoveryOf(survivor).recoverHost(Objects.requireNonNull(recovery), fileOf(survivor));
    }

    private BalsaConfig fileOf(Node host) {
        return Objects.requireNonNull(cluster.host(host.id())).config;
    }

    /** The faults begin at once, so every host tries. It creates one group after the other, which gives each the expected id. */
    private void createGroups(SimHost host) {
        if (created == groups.size()) {
            return;
        }
        if (leadsCatalogue(host) && host.openCalls == 0) {
            GroupSpec spec = groups.get(created).spec;
            var unused = HostOperator.catalogue(host)
                    .create(spec.name(), spec.type(), groups.size(), 0, spec.founders())
                    .thenRun(() -> created = Math.max(created, spec.id()));
        }
        cluster.after(RETRY_NS, () -> createGroups(host));
    }

    /** Returns false if a majority has lost the catalogue's data before every host has learned of the groups. */
    @Override
    public boolean awaitReplicas(Stage stage) {
        if (created < groups.size() && 2 * stage.lost().size() >= cluster.hosts.size()) {
            cluster.countOf(Check.SETTLES).exempt();
            return false;
        }
        // Entries are also unavailable while their segment is scanned.
        long scannedAtNs = stage.simulation().nowNs() + START_LIMIT_NS / 2;
        cluster.await(Check.SETTLES, START_LIMIT_NS, () -> {
            boolean isScanned = stage.simulation().nowNs() > scannedAtNs;
            return isScanned && RepairLimits.hasLostCatalogue(stage.nodes()) ? null : missingReplica();
        });
        boolean isLost = missingReplica() != null;
        cluster.countOf(Check.SETTLES).judgeUnless(isLost);
        if (isLost) {
            stage.simulation().judgements.reach("the catalogue is damaged beyond repair");
        }
        return !isLost;
    }

    private @Nullable String missingReplica() {
        for (SimGroup group : groups) {
            for (Node node : group.simulation.nodes()) {
                if (node.isUp() && node.raft() == null) {
                    return group + " has not started on host " + node.id();
                }
            }
        }
        return null;
    }
}
