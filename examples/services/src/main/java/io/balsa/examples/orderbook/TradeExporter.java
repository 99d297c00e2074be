package io.balsa.examples.orderbook;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.examples.orderbook.MarketEvent.Trade;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Stores each trade exactly once. The arguments are the nodes' addresses, a JDBC URL, and any settings for TLS. */
final class TradeExporter {
    static void main(String[] args) throws SQLException {
        var settings = AeronConfig.of(args.length > 2 ? args[2] : "");
        var builder = RaftClient.builder(List.of(args[0].split(","))).cluster("app");
        builder.transport(() -> AeronClientTransport.open(settings));
        try (var database = DriverManager.getConnection(args[1]);
                var client = builder.start()) {
            database.setAutoCommit(false);
            var insert = database.prepareStatement("insert into trades values (?, ?, ?, ?)");
            var advance = database.prepareStatement("update trade_export set checkpoint = ? where checkpoint = ?");
            var row = database.createStatement().executeQuery("select checkpoint from trade_export");
            String stored = row.next() ? row.getString(1) : "";
            var feed = client.tail("trade-exporter", Checkpoint.parse(stored)).topics(OrderBook.TRADES);
            while (!Thread.interrupted()) {
                List<MarketEvent> events = new ArrayList<>();
                feed.pollTopics(event -> events.add(OrderBook.EVENTS.decode(event)), Duration.ofSeconds(1));
                for (MarketEvent event : events) {
                    if (event instanceof Trade trade) {
                        insert.setLong(1, trade.buyOrder());
                        insert.setLong(2, trade.sellOrder());
                        insert.setInt(3, trade.price());
                        insert.setInt(4, trade.quantity());
                        insert.addBatch();
                    }
                }
                insert.executeBatch();
                advance.setString(2, stored);
                stored = feed.checkpoint().toString();
                advance.setString(1, stored);
                if (advance.executeUpdate() != 1) {
                    throw new SQLException("another exporter has moved the checkpoint");
                }
                database.commit();
                feed.commit(); // only releases the log
            }
        }
    }
}
