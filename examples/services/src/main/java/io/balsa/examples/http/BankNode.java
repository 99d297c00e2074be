package io.balsa.examples.http;

import io.balsa.RaftNode;
import io.balsa.admin.ServiceProcess;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;

/** Runs one replica of the bank until Ctrl-C. */
final class BankNode {
    private BankNode() {}

    public static void main(String[] args) {
        run(args, new Bank());
    }

    static void run(String[] args, Bank bank) {
        ServiceProcess.run(args, process -> {
            process.start(RaftNode.builder(process.config())
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(bank));
        });
    }
}
