package io.balsa.examples.sharded;

import io.balsa.RaftHost;
import io.balsa.admin.ServiceProcess;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeException;
import io.balsa.api.Reason;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.util.concurrent.CompletionException;

/** Runs one host of the store until the process is stopped. */
final class StoreHost {
    private StoreHost() {}

    public static void main(String[] args) {
        ServiceProcess.run(args, process -> {
            createGroups(process.start(builder(process.config())));
            System.out.println("the store is ready");
        });
    }

    static RaftHost.Builder builder(BalsaConfig config) {
        return RaftHost.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(group -> new StoreShard());
    }

    /** Creating a group is idempotent, so it is safe to try until the catalogue has a leader. */
    static void createGroups(RaftHost host) {
        while (true) {
            try {
                ShardedStore.create(host);
                return;
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof OutcomeException failed)
                        || failed.outcome().equals(new Outcome.NotAppended(Reason.CLOSED))) {
                    throw e;
                }
                System.err.println("waiting for a majority of the hosts; down: "
                        + host.status().hostsDown());
            }
        }
    }
}
