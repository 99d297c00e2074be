package io.balsa.examples.gateway;

import io.balsa.RaftNode;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.nio.file.Path;

/** Runs one replica of the stock until Ctrl-C. */
final class StockNode {
    private StockNode() {}

    public static void main(String[] args) throws InterruptedException {
        if (args.length != 1) {
            System.err.println("usage: StockNode CONFIG_FILE");
            System.exit(2);
        }
        try (RaftNode node = RaftNode.builder(BalsaConfig.load(Path.of(args[0])))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new Stock())
                .start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            Throwable failure = node.awaitStop();
            if (failure != null) {
                throw new IllegalStateException("the node stopped", failure);
            }
        }
    }
}
