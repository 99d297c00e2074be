package io.balsa.examples.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.RaftClient;
import io.balsa.api.MessageListener;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.examples.gateway.Stock.Adjust;
import io.balsa.harness.ProgramCluster;
import io.balsa.typed.TableCopy;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A copy follows its table through the session of its client. */
@Tag("thorough")
@Timeout(180)
class CopySessionsTest {
    private static final Duration POLL = Duration.ofMillis(20);

    @Test
    void withoutSessionsACopyFails() throws IOException {
        ProgramCluster cluster =
                new ProgramCluster("stock", 1, "balsa.sessions.max-open = 0").startAll(List.of(), KeyedStock.class);
        for (RaftClient.Builder builder :
                List.of(cluster.client(), cluster.client().sessionTimeout(Duration.ofSeconds(10)))) {
            TableCopy<?, Long> copy = KeyedStock.newCopy(
                    KeyedStock::idOf, KeyedStock.ReadIds::new, answer -> ((KeyedStock.Ids) answer).page());
            try (RaftClient client = builder.messages(copy.listener()).start()) {
                assertThatIllegalStateException()
                        .isThrownBy(() -> complete(copy, client))
                        .withMessageContaining("balsa.sessions.max-open");
                assertThat(copy.isComplete()).isFalse();
            }
        }
    }

    @Test
    void twoCopiesShareAClientButNotItsViewWithoutASession() throws IOException, InterruptedException {
        ProgramCluster cluster = new ProgramCluster("stock", 1, "").startAll(List.of(), StockNode.class);
        TableCopy<Long, Long> first = Gateway.newCopy();
        TableCopy<Long, Long> second = Gateway.newCopy();
        try (RaftClient client = cluster.client()
                .messages(MessageListener.all(first.listener(), second.listener()))
                .start()) {
            complete(first, client);
            complete(second, client);
            Stock.PROTOCOL
                    .client(client)
                    .submitAndWait(new Adjust(7, 3), Duration.ofMinutes(1))
                    .result();

            for (TableCopy<Long, Long> copy : List.of(first, second)) {
                while (copy.rows().isEmpty()) {
                    copy.poll(client, POLL);
                }
                assertThat(copy.rows()).isEqualTo(Map.of(7L, 3L));
            }
            assertThatIllegalStateException()
                    .isThrownBy(() -> complete(Gateway.newCopy(), client.withoutSession()))
                    .withMessageContaining("withoutSession()");
        }
    }

    private static void complete(TableCopy<?, ?> copy, ReplicatedStateMachine cluster) throws InterruptedException {
        while (!copy.isComplete()) {
            copy.poll(cluster, POLL);
        }
    }
}
