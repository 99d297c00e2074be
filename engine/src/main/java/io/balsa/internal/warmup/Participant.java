package io.balsa.internal.warmup;

import io.balsa.api.ReplicatedStateMachine;
import io.balsa.config.BalsaConfig;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A running member or client of a throwaway cluster. */
public interface Participant extends AutoCloseable {
    /** Where it takes calls. The future may fail while the cluster has no leader, and is then requested again. */
    CompletableFuture<? extends ReplicatedStateMachine> calls();

    /** Has a member take a snapshot and report its metrics. */
    default void maintain() {}

    /** What has stopped a member, or null. */
    default @Nullable Throwable failure() throws InterruptedException {
        return null;
    }

    @Override
    void close();

    /** Starts the members and the client of a cluster of nodes, or of hosts. */
    interface Factory {
        Participant member(BalsaConfig config) throws IOException;

        /** @return null if the real process neither is nor serves such a client */
        @Nullable
        Participant client(BalsaConfig config);
    }
}
