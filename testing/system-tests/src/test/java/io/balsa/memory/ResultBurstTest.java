package io.balsa.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.Outcome;
import io.balsa.harness.CappedCluster;
import io.balsa.harness.CostlyService;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Results of twice the heap end no member, neither when they are applied nor when the log is replayed. */
@Tag("thorough")
class ResultBurstTest {
    private static final int SHORT_CALLS = 5000;
    private static final int LONG_CALLS = 1000;
    private static final int LONG = 500_000;
    private static final String SETTINGS = "balsa.raft.election-timeout = 2s";

    @ParameterizedTest(name = "hosts: {0}")
    @ValueSource(booleans = {false, true})
    void aBurstOfLongResultsIsAppliedOnceAndReplayedInTheSameHeap(boolean isHosts) throws Exception {
        String[] flags = {"-Xmx256m", CappedCluster.EXIT_ON_FULL_HEAP};
        CappedCluster cluster =
                isHosts ? CappedCluster.ofHosts(3, SETTINGS, flags) : CappedCluster.ofNodes(3, SETTINGS, flags);
        RaftClient client = cluster.client(cluster.builder().submitTimeout(Duration.ofMinutes(2)));
        assertThat(lengthsOfResults(client, SHORT_CALLS, Long.BYTES)).containsOnly((long) Long.BYTES);

        List<Long> lengths = lengthsOfResults(client, LONG_CALLS, LONG);

        cluster.assertAllRun();
        assertThat(lengths).containsOnly((long) LONG);
        for (int id : cluster.ids()) {
            cluster.member(id).kill();
        }
        cluster.ids().forEach(cluster::start);
        Outcome next =
                client.submit(CostlyService.call(Duration.ZERO, Long.BYTES)).join();
        assertThat(next.asLong()).isEqualTo(SHORT_CALLS + LONG_CALLS + 1);
        cluster.ids().forEach(id -> cluster.awaitApplied(id, ((Outcome.Applied) next).index()));
        cluster.assertAllRun();
    }

    /** Submits them all at once. @return for each, the length of its result, also if that was dropped; -1 if it was not applied */
    private static List<Long> lengthsOfResults(RaftClient client, int count, int length) {
        byte[] command = CostlyService.call(Duration.ZERO, length);
        List<CompletableFuture<Long>> calls = Stream.generate(() -> client.submit(command)
                        .<Long>thenApply(
                                outcome -> outcome instanceof Outcome.Applied applied ? applied.resultLength() : -1L))
                .limit(count)
                .toList();
        return calls.stream().map(CompletableFuture::join).toList();
    }
}
