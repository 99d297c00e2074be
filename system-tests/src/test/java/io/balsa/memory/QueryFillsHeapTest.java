package io.balsa.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.harness.CappedCluster;
import io.balsa.harness.CostlyService;
import java.time.Duration;
import java.util.HexFormat;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One query that collects more than the heap holds ends one member at most. */
@Tag("thorough")
class QueryFillsHeapTest {
    private static final String HEAP = "-Xmx256m";
    private static final byte[] FREE = CostlyService.call(Duration.ZERO, 8);

    @ParameterizedTest(name = "on hosts: {0}")
    @ValueSource(booleans = {false, true})
    void itIsNotRepeatedAfterItHasEndedAJvm(boolean onHosts) throws Exception {
        CappedCluster cluster = onHosts
                ? CappedCluster.ofHosts(3, "", HEAP, CappedCluster.EXIT_ON_FULL_HEAP)
                : CappedCluster.ofNodes(3, "", HEAP, CappedCluster.EXIT_ON_FULL_HEAP);
        RaftClient client = cluster.client();
        assertThat(client.submit(FREE).join().asLong()).isOne();

        Outcome outcome = client.query(CostlyService.fillHeap()).join();

        assertThat(outcome).isEqualTo(new Outcome.NotAppended(Reason.NODES_STALLED));
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> !cluster.ended().isEmpty());
        assertThat(client.submit(FREE).join().asLong()).isEqualTo(2);
        assertThat(cluster.ended()).hasSize(1);
    }

    /** Another thread may find the heap full meanwhile, and stop its node. */
    @Test
    void itFailsAloneInAJvmThatGoesOn() throws Exception {
        CappedCluster cluster = CappedCluster.ofNodes(3, "", HEAP, "-XX:-ExitOnOutOfMemoryError");
        RaftClient client = cluster.client();

        assertThat(client.query(CostlyService.fillHeap()).join().isApplied()).isFalse();

        assertThat(cluster.ended()).hasSizeLessThan(2);
        assertThat(client.submit(FREE).join().asLong()).isOne();
    }

    @Test
    void aLocalOneEndsOnlyItsOwnMember() throws Exception {
        CappedCluster cluster = CappedCluster.ofNodes(3, "", HEAP, CappedCluster.EXIT_ON_FULL_HEAP);
        int follower = cluster.awaitLeader(1) % 3 + 1;

        cluster.ask(follower, "query 1 " + HexFormat.of().formatHex(CostlyService.fillHeap()));

        assertThat(cluster.ended()).containsExactly(follower);
    }
}
