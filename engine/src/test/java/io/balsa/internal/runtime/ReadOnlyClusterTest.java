package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.node.Counter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A cluster in which no majority has room on its disk. */
class ReadOnlyClusterTest {
    @Test
    void aForwardedCommandIsRefusedDefinitely() {
        TurnedCluster cluster = new TurnedCluster(3);
        List<TurnedCluster.Node> all = List.copyOf(cluster.nodes.values());
        List<TurnedCluster.Node> full = all.subList(0, 2);
        cluster.kill(all.getLast());
        TurnedCluster.Node sender = cluster.start(3);

        sender.loop.raft().members().declineLeadership();
        cluster.until("a leader", () -> sender.loop.raft().commitIndex() > 0);
        TurnedCluster.Node leader = cluster.leader();

        full.forEach(node -> node.journal.spareBytes(1 << 20));
        cluster.until("read-only", () -> cluster.leader().count(Counter.READ_ONLY) == 1);
        CompletableFuture<Outcome> outcome = sender.add(1);
        cluster.until("an outcome", outcome::isDone);

        assertThat(outcome.join()).isEqualTo(new Outcome.NotAppended(Reason.DISK_FULL));
        assertThat(leader.count(Counter.DISK_FULL)).isOne();
    }
}
