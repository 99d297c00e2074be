package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.EntryFrame;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A recovery and a restore go on behind a log that ends with a batch entry. */
class OfflineBatchesTest {
    private static final int BATCH = 50;

    private final TurnedCluster cluster = new TurnedCluster(3).withoutSlowStart();

    @BeforeEach
    void keepSnapshots() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
    }

    private void addBatch() {
        Node leader = cluster.leader();
        cluster.openSession(leader);
        List<CompletableFuture<Outcome>> outcomes =
                Stream.generate(() -> leader.add(1)).limit(BATCH).toList();
        cluster.until("the outcomes", () -> outcomes.stream().allMatch(CompletableFuture::isDone));
        cluster.turns(10);
        EntryFrame last = new EntryFrame();
        assertThat(leader.loop.raft().entryAt(leader.loop.raft().lastIndex(), last))
                .isTrue();
        assertThat(last.indexCount()).isEqualTo(BATCH);
    }

    @Test
    void aRecoveryAppendsItsMembersBehindTheLastCommand() throws IOException {
        addBatch();
        Node survivor = cluster.follower();
        long last = survivor.loop.raft().lastIndex();

        cluster.recover(survivor.id);

        assertThat(cluster.leader().loop.raft().members().configurationIndex()).isEqualTo(last + 1);
        addBatch();
        assertThat(cluster.leader().adder.sum()).isEqualTo(2 * BATCH);
    }

    @Test
    void aRestoredClusterWritesBatchesAgain() throws IOException {
        addBatch();
        Node source = cluster.follower();
        source.loop.wantSnapshot();
        cluster.turns(10);

        cluster.restore(cluster.store(source.id));

        addBatch();
        assertThat(cluster.follower().adder.sum()).isEqualTo(2 * BATCH);
    }
}
