package io.balsa.examples.orderbook;

import io.balsa.RaftNode;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.nio.file.Path;

/** Runs one replica of the order book until Ctrl-C. */
final class OrderBookNode {
    private OrderBookNode() {}

    public static void main(String[] args) throws InterruptedException {
        if (args.length != 1) {
            System.err.println("usage: OrderBookNode CONFIG_FILE");
            System.exit(2);
        }
        try (RaftNode node = start(BalsaConfig.load(Path.of(args[0])))) {
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            Throwable failure = node.awaitStop();
            if (failure != null) {
                throw new IllegalStateException("the node stopped", failure);
            }
        }
    }

    static RaftNode start(BalsaConfig config) {
        return RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new OrderBook())
                .start();
    }
}
