package io.balsa.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.Outcome;
import io.balsa.harness.CappedCluster;
import io.balsa.harness.CostlyService;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A snapshot with the results that sessions retain is restored in the heap in which the node ran. */
@Tag("thorough")
class KeptResultsRestartTest {
    private static final String SHORT_LOG = """

        balsa.raft { tail-bytes = 4MiB, election-timeout = 2s }
        balsa.journal { segment-size = 8MiB, max-record-length = 2MiB }
        """;
    private static final byte[] LONG_RESULT = CostlyService.call(Duration.ZERO, 500_000);

    @Test
    void aNodeStartsInTheHeapInWhichItRan() throws Exception {
        CappedCluster cluster = CappedCluster.ofNodes(1, "", "-Xmx128m", CappedCluster.EXIT_ON_FULL_HEAP);
        long last = leaveResults(cluster, 68);
        assertThat(cluster.snapshot(1)).isGreaterThanOrEqualTo(last);

        cluster.member(1).kill();
        cluster.start(1);

        cluster.awaitApplied(1, last);
        assertThat(cluster.submitOn(1, 1, LONG_RESULT)).isOne();
        assertThat(cluster.snapshot(1)).isGreaterThan(last);
        cluster.assertAllRun();
    }

    @Test
    void aFollowerInstallsASnapshotOverAsManyResults() throws Exception {
        String settings = "balsa.sessions.max-total-result-bytes = 56MiB";
        CappedCluster cluster =
                CappedCluster.ofNodes(3, settings + SHORT_LOG, "-Xmx128m", CappedCluster.EXIT_ON_FULL_HEAP);
        int leader = cluster.awaitLeader(1);
        int follower = leader % 3 + 1;
        cluster.awaitApplied(follower, leaveResults(cluster, 100));

        cluster.member(follower).stop();
        long last = 0;
        for (int round = 0; round < 4; round++) {
            cluster.submitOn(leader, 500, Arrays.copyOf(CostlyService.call(Duration.ZERO, 8), 20_000));
            cluster.snapshot(6 - leader - follower);
            last = cluster.snapshot(leader);
        }
        cluster.member(follower).resume();

        cluster.awaitApplied(follower, last);
        assertThat(cluster.member(follower).output()).contains("has installed");
        cluster.assertAllRun();
    }

    /** @return the last index */
    private static long leaveResults(CappedCluster cluster, int clients) {
        long last = 0;
        for (int i = 0; i < clients; i++) {
            RaftClient client = cluster.client(cluster.builder().spareLinks(false));
            if (client.submit(LONG_RESULT).join() instanceof Outcome.Applied applied) {
                last = applied.index();
            }
            client.closeKeepingSession();
        }
        return last;
    }
}
