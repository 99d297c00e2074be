package io.balsa.examples.orderbook;

import io.balsa.RaftClient;
import io.balsa.examples.orderbook.MarketEvent.Trade;
import io.balsa.jdbc.JdbcExporter;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.concurrent.Callable;

/** Stores each trade exactly once, from a process of its own. The arguments are the nodes' addresses, a JDBC URL, and any settings for TLS. */
final class TradeExporter {
    private static final String INSERT = "insert into trades values (?, ?, ?, ?)";

    static void main(String[] args) throws InterruptedException {
        var settings = AeronConfig.of(args.length > 2 ? args[2] : "");
        var builder = RaftClient.builder(List.of(args[0].split(","))).cluster("app");
        builder.transport(() -> AeronClientTransport.open(settings));
        Callable<Connection> database = () -> DriverManager.getConnection(args[1]);
        try (var client = builder.start();
                var _ = JdbcExporter.builder(client, database, "trade-exporter", OrderBook.EVENTS::decode)
                        .topics(OrderBook.TRADES)
                        .start((sql, event) -> {
                            if (event instanceof Trade trade) {
                                sql.update(
                                        INSERT, trade.buyOrder(), trade.sellOrder(), trade.price(), trade.quantity());
                            }
                        })) {
            throw new IllegalStateException("the client has stopped", client.awaitStop());
        }
    }
}
