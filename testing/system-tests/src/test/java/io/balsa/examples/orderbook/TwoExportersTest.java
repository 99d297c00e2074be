package io.balsa.examples.orderbook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftClient;
import io.balsa.examples.orderbook.Request.Place;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Database;
import io.balsa.harness.Program;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.typed.TypedOutcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two processes of {@link TradeExporter}, under load. */
@Tag("thorough")
@Timeout(300)
class TwoExportersTest {
    private static final Path TABLE =
            Path.of(System.getProperty("repository.root"), "examples/services/src/main/resources/trades.sql");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private int trades;

    @ParameterizedTest
    @EnumSource
    void oneGoesOnAndTheOtherTakesOverWhenItIsKilled(Database.Kind kind, @TempDir Path directory) throws Exception {
        String url = Database.start(kind, directory).url();
        Database.rows(url, Files.readString(TABLE));
        LocalCluster files = CleanUp.later(LocalCluster.create("app", 1, "", List.of()));
        Program.java(OrderBookNode.class, files.folder().resolve("node1.conf")).started();
        RaftClient client = CleanUp.later(RaftClient.builder(files.peerAddresses())
                .cluster("app")
                .transport(AeronClientTransport::open)
                .start());
        Program first = Program.java(TradeExporter.class, files.peerAddresses(), url);
        Program second = Program.java(TradeExporter.class, files.peerAddresses(), url);
        Callable<Integer> stored = () -> Integer.valueOf(
                Database.rows(url, "select count(*) from trades").getFirst());

        first.env("BALSA_LOG_LEVEL", "INFO").started();
        tradeUntil(client, () -> stored.call() > 0);
        second.started();
        tradeUntil(client, () -> first.output().contains("standing by") || first.hasDied() || second.hasDied());
        assertThat(first.hasDied()).as(first::logTail).isFalse();
        assertThat(second.hasDied()).as(second::logTail).isFalse();
        await().atMost(TIMEOUT).until(() -> stored.call() == trades);

        second.kill();
        int before = trades;
        tradeUntil(client, () -> stored.call() > before + 100);
        await().atMost(TIMEOUT).until(() -> stored.call() == trades);
    }

    private void tradeUntil(RaftClient client, Callable<Boolean> condition) {
        var book = OrderBook.PROTOCOL.client(client);
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(100))
                .until(() -> {
                    List<CompletableFuture<TypedOutcome<Reply>>> offers = new ArrayList<>();
                    for (int i = 0; i < 50; i++, trades++) {
                        offers.add(book.submit(Place.of(Side.SELL, 100, 1), TIMEOUT));
                    }
                    offers.forEach(offer -> offer.join().result());
                    book.submitAndWait(Place.of(Side.BUY, 100, 50), TIMEOUT).result();
                    return condition.call();
                });
    }
}
