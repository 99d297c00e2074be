package io.balsa.simulator.hosts;

import io.balsa.config.BalsaConfig;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.restore.HostRecovery;
import io.balsa.internal.host.restore.SurvivorReport;
import io.balsa.simulator.Node;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.nemesis.Plan;
import io.balsa.simulator.run.LostMajority;
import io.balsa.simulator.trace.Judgements;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Plays {@link LostMajority} on hosts. The groups are on different hosts, so each has other survivors, or none. */
final class RecoveryOnHosts implements LostMajority.Tool {
    private static final int GROUPS = 3;
    private static final int REPLICAS = 3;

    private final HostCluster cluster;
    private @Nullable HostRecovery recovery;

    private RecoveryOnHosts(HostCluster cluster) {
        this.cluster = cluster;
    }

    /** @return the trace hash */
    static long play(Plan plan, @Nullable Consumer<String> log, Judgements judgements) {
        String settings = HostSettings.ofHosts(new Chance(plan.seed()));
        HostCluster cluster =
                new HostCluster(plan.seed(), LostMajority.parameters(plan).options(), settings, log);
        List<Integer> hosts = new ArrayList<>(cluster.catalogue.spec.founders());
        List<SimGroup> groups = new ArrayList<>();
        for (int id = 1; id <= GROUPS; id++) {
            groups.add(
                    cluster.group(new GroupSpec(id, "g" + id, "registers", List.copyOf(hosts.subList(0, REPLICAS)))));
            Collections.rotate(hosts, 1);
        }
        LostMajority loss = new LostMajority(
                plan,
                cluster.catalogue.simulation,
                groups.stream().map(group -> group.simulation).toList(),
                new RecoveryOnHosts(cluster));
        cluster.hosts.forEach(SimHost::start);
        groups.forEach(group -> create(cluster, group.spec));
        loss.play();
        judgements.add(cluster.judgements);
        return cluster.traceHash();
    }

    static void create(HostCluster cluster, GroupSpec spec) {
        SimHost leader = Objects.requireNonNull(
                cluster.host(cluster.catalogue.simulation.leader().id()));
        var created = HostOperator.catalogue(leader).create(spec.name(), spec.type(), GROUPS, 0, spec.founders());
        cluster.catalogue.simulation.until(spec.name() + " is created", created::isDone);
        created.join();
    }

    @Override
    public void prepare(List<Node> survivors) throws IOException {
        List<SurvivorReport> reports = new ArrayList<>();
        for (Node host : survivors) {
            reports.add(Provisioning.recoveryOf(host).report(fileOf(host)));
        }
        recovery = new HostRecovery(reports);
        for (Node host : survivors) {
            recovery.check(Provisioning.recoveryOf(host).readHost(fileOf(host)));
        }
    }

    @Override
    public void recover(Node survivor) throws IOException {
        Provisioning.recoveryOf(survivor).recoverHost(Objects.requireNonNull(recovery), fileOf(survivor));
    }

    private BalsaConfig fileOf(Node host) {
        return Objects.requireNonNull(cluster.host(host.id())).config;
    }
}
