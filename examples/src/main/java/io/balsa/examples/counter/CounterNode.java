package io.balsa.examples.counter;

import io.balsa.RaftNode;
import io.balsa.admin.AdminServer;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.nio.file.Path;
import java.time.Duration;

final class CounterNode {
    public static void main(String[] args) throws Exception {
        try (RaftNode node = RaftNode.builder(BalsaConfig.load(Path.of(args[0])))
                        .journal(ChronicleJournal::open)
                        .transport(AeronTransport::open)
                        .stateMachine(new Counter())
                        .start();
                AdminServer admin = AdminServer.open(node)) { // /livez, /readyz and /metrics
            Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // Ctrl-C
            var outcome = Counter.PROTOCOL.client(node).submitAndWait(new Counter.Add(5), Duration.ofMinutes(1));
            System.out.println("added 5, which makes " + outcome.result());
            Throwable failure = node.awaitStop();
            if (failure != null) { // null after close()
                throw new IllegalStateException("the node stopped", failure);
            }
        }
    }
}
