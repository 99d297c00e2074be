package io.balsa.examples.counter;

import io.balsa.RaftNode;
import io.balsa.admin.ServiceProcess;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;

final class CounterNode {
    public static void main(String[] args) {
        ServiceProcess.run(args, process -> {
            process.start(RaftNode.builder(process.config())
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(new Counter()));
        });
    }
}
