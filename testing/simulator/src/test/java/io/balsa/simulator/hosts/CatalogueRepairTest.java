package io.balsa.simulator.hosts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Counter;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Storage;
import io.balsa.simulator.check.Checkers;
import io.balsa.simulator.plan.Plan;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A catalogue that stops takes its host with it, so it must not stop at damage that a snapshot can cover. */
class CatalogueRepairTest {
    private static final List<Integer> HOSTS = List.of(1, 2, 3);
    private static final String DAMAGED_GROUP = "orders";

    private final HostCluster cluster = new HostCluster(
            1, Plan.parse("seed=1 snapshot-log-bytes=67108864").parameters().options(), "", null);
    private final Simulation catalogue = cluster.catalogue.simulation;

    @Test
    void anUnappliedHoleThatTheOthersHavePurgedIsCoveredWithTheirSnapshot() {
        Checkers.all(catalogue);
        cluster.hosts.forEach(SimHost::start);
        Node victim = catalogue.node(catalogue.leader().id() % HOSTS.size() + 1);
        List<Node> others =
                catalogue.nodes().stream().filter(node -> node != victim).toList();
        create(DAMAGED_GROUP);
        long damagedIndex = victim.lastIndex();
        for (String name : List.of("second", "third")) {
            create(name);
            others.forEach(Node::takeSnapshot);
            catalogue.advance(Duration.ofSeconds(1));
        }
        assertThat(others).allMatch(node -> node.firstIndex() > damagedIndex);

        // After the start has verified the journal, and before the catalogue replays it.
        victim.crash();
        victim.start();
        damageFirst(DAMAGED_GROUP, victim.storage());
        catalogue.advance(Duration.ofSeconds(30));

        assertThat(victim.failure()).isNull();
        assertThat(victim.count(Counter.SNAPSHOTS_INSTALLED)).isOne();
        assertThat(victim.count(Counter.JOURNAL_DAMAGE_REPAIRED)).isPositive();
        create("fourth");
        assertThat(victim.appliedIndex()).isEqualTo(catalogue.leader().appliedIndex());
        assertThat(cluster.groups).hasSize(4);
        SimHost host = requireNonNull(cluster.host(victim.id()));
        assertThat(cluster.groups.keySet()).allMatch(groupId -> host.loop(groupId) != null);
    }

    private void create(String name) {
        SimHost leader = requireNonNull(cluster.host(catalogue.leader().id()));
        var created = HostOperator.catalogue(leader).create(name, "registers", Integer.MAX_VALUE, 0, HOSTS);
        catalogue.advance(Duration.ofSeconds(2));
        assertThat(created).isCompleted();
    }

    private static void damageFirst(String text, Storage disk) {
        long segment = disk.segments().getFirst();
        int offset = new String(disk.content(segment), ISO_8859_1).indexOf(text);
        assertThat(offset).isPositive();
        disk.corrupt(segment, offset, 1);
    }
}
