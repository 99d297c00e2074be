package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftNodeTest.CountingService;
import io.balsa.testing.BusyScheduler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What a node does for an application that occupies the JDK's pools. */
class BusyApplicationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** More calls than may be pending at once, so none may stay in the queue of the completing thread. */
    @Test
    void aPlatformThreadGetsItsOutcomesWithoutACarrier() throws Exception {
        try (ThreadedCluster cluster = new ThreadedCluster("balsa.limits.max-pending-calls = 64")) {
            cluster.start(1);
            RaftNode node = cluster.leader();
            long count = node.submitAndWait(CountingService.ONE, TIMEOUT).asLong();

            try (BusyScheduler _ = new BusyScheduler()) {
                for (int i = 1; i <= 100; i++) {
                    assertThat(node.submitAndWait(CountingService.ONE, TIMEOUT).asLong())
                            .isEqualTo(count + i);
                }
            }
        }
    }

    @Test
    void futuresDoNotNeedTheCommonPool() throws Exception {
        try (ThreadedCluster cluster = new ThreadedCluster("")) {
            cluster.start(1);
            RaftNode node = cluster.leader();

            try (BusyScheduler _ = BusyScheduler.ofCommonPool()) {
                var reserved = node.reserveId(TIMEOUT).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertThat(node.submitAndWait(reserved, CountingService.ONE, TIMEOUT)
                                .isApplied())
                        .isTrue();
            }
        }
    }
}
