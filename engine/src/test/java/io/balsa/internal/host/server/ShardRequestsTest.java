package io.balsa.internal.host.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The application's requests to a shard fill neither its memory nor its rounds. */
class ShardRequestsTest {
    private static final int LIMIT = 100;

    private final TurnedHosts hosts =
            new TurnedHosts(1, "balsa.limits.max-pending-calls = 64, balsa.host.max-groups = " + LIMIT, true);
    private final Shard shard = hosts.host(1).shard;

    @Test
    void aStalledShardRefusesRequestsBeyondItsLimitUntilItRunsAgain() {
        List<CompletableFuture<Integer>> accepted =
                Stream.generate(() -> shard.idOf("a")).limit(LIMIT).toList();

        for (var refused : List.of(shard.idOf("a"), shard.handle(1), SnapshotRound.run(shard, 1))) {
            assertThatThrownBy(() -> refused.getNow(null))
                    .hasCauseInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("balsa.limits.max-pending-calls");
        }

        assertThat(hosts.await(shard.summary()).replicas()).isZero();
        assertThat(accepted).allMatch(answer -> hosts.await(answer) == 0);
        assertThat(hosts.await(shard.idOf("a"))).isZero();
        assertThat(hosts.await(SnapshotRound.run(shard, Long.MAX_VALUE))).isEmpty();
    }

    @Test
    void aRoundEndsAlthoughTasksKeepArriving() {
        AtomicInteger left = new AtomicInteger(100_000);
        postUntilZero(left);

        assertThat(shard.turn()).isPositive();

        assertThat(left).hasPositiveValue();
        hosts.until("all tasks have run", () -> left.get() == 0);
    }

    private void postUntilZero(AtomicInteger left) {
        shard.post(() -> {
            if (left.decrementAndGet() > 0) {
                postUntilZero(left);
            }
        });
    }
}
