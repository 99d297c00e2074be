package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.codec.CursorChange;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.CursorRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node with a full disk purges its log, or reports what keeps it from that. */
class FullDiskPurgeTest {
    private final TurnedCluster cluster = new TurnedCluster(1);
    private Node node;

    @BeforeEach
    void start() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 20));
        cluster.kill(cluster.leader());
        cluster.start(1);
        node = cluster.leader();
        for (int i = 0; i < 20; i++) {
            await(node.add(1));
        }
    }

    @Test
    void theCursorThatHoldsTheLogIsNamedUntilItIsDeleted() {
        change(CursorChange.OPEN, "newer", 10);
        change(CursorChange.OPEN, "old", 1);
        assertThat(status()).doesNotContainKey("holding_cursor");

        node.journal.spareBytes(1 << 20);

        cluster.until("the oldest cursor", () -> "old".equals(status().get("holding_cursor")));
        assertThat(status())
                .containsEntry("cursor_held_entries", node.loop.raft().lastIndex());
        assertThat(new MetricList(node.loop.status(), node.loop).read().values())
                .anyMatch(metric -> metric.tags().equals(Map.of("cursor", "old")) && metric.value() > 20);
        change(CursorChange.DELETE, "old", 0);
        cluster.until("the next cursor", () -> "newer".equals(status().get("holding_cursor")));
        change(CursorChange.DELETE, "newer", 0);
        cluster.until("no cursor", () -> !status().containsKey("holding_cursor"));
        assertThat(node.loop.raft().firstIndex()).isGreaterThan(20);
    }

    /** A journal cannot end its current segment before it has made the next file. */
    @Test
    void aPurgeThatFreedNothingIsRepeated() {
        node.journal.ignorePurges(true);
        node.journal.spareBytes(1 << 20);
        cluster.until("two snapshots", () -> cluster.store(1).list().size() == 2);
        cluster.turns(100);
        assertThat(node.loop.raft().firstIndex()).isOne();

        node.journal.ignorePurges(false);

        cluster.until("the purge", () -> node.loop.raft().firstIndex() > 20);
    }

    private Map<String, Object> status() {
        Map<String, Object> values = new HashMap<>();
        StatusValues.addStorage(values, node.loop.counters());
        return values;
    }

    private void change(CursorChange change, String name, long index) {
        DirectBuffer request = new CursorRequest(change, name, index).encode();
        await(node.calls.call(CallForms.CLUSTER, request, 0, request.capacity()));
    }

    private void await(CompletableFuture<Outcome> outcome) {
        cluster.until("an outcome", outcome::isDone);
        assertThat(outcome.join().isApplied()).isTrue();
    }
}
