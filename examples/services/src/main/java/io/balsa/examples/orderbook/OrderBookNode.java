package io.balsa.examples.orderbook;

import io.balsa.RaftNode;
import io.balsa.admin.ServiceProcess;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;

/** Runs one replica of the order book until Ctrl-C. */
final class OrderBookNode {
    private OrderBookNode() {}

    public static void main(String[] args) {
        ServiceProcess.run(args, process -> process.start(builder(process.config())));
    }

    static RaftNode.Builder builder(BalsaConfig config) {
        return RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new OrderBook());
    }
}
