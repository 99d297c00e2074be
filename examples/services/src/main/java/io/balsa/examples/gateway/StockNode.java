package io.balsa.examples.gateway;

import io.balsa.RaftNode;
import io.balsa.admin.ServiceProcess;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;

/** Runs one replica of the stock until Ctrl-C. */
final class StockNode {
    private StockNode() {}

    public static void main(String[] args) {
        ServiceProcess.run(args, process -> {
            process.start(RaftNode.builder(process.config())
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(new Stock()));
        });
    }
}
