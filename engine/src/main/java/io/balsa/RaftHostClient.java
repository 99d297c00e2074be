package io.balsa;

import io.balsa.internal.host.CatalogueCalls;
import io.balsa.internal.host.ClientShard;
import io.balsa.internal.platform.Interrupts;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reaches all groups of a cluster of {@link RaftHost}s from another process, over one link for each host and on one thread. It remembers the
 * leader of each group, and a group without calls costs no traffic. Thread safe. Futures fail as those of {@link RaftHost} do.
 *
 * @hidden A preview, not part of the API yet.
 */
public final class RaftHostClient implements AutoCloseable {
    private final ClientShard shard;
    private final CatalogueCalls catalogue;

    private RaftHostClient(ClientShard shard) {
        this.shard = shard;
        RaftClient calls = new RaftClient(shard.catalogue());
        this.catalogue = new CatalogueCalls(calls::submit, calls::query);
    }

    /**
     * Starts a client. Returns at once, and connects in the background.
     *
     * @param settings with the addresses of some hosts. Its limits apply to each group, and its transport factory is called once for each link
     * @throws IllegalArgumentException if a required setting is missing, or the builder is polled or has a message listener
     */
    public static RaftHostClient start(RaftClient.Builder settings) {
        settings.requireShareable();
        return Interrupts.without(
                () -> new RaftHostClient(ClientShard.start(settings.settings(), settings.transports())));
    }

    /**
     * The client of a group, after asking the catalogue for it. Keep it for as long as the group exists: once that is deleted, its calls time
     * out. All results for one group share one session, and closing one closes them all.
     */
    public CompletableFuture<RaftClient> group(String name) {
        return catalogue.find(name).thenCompose(shard::group).thenApply(RaftClient::new);
    }

    /** All groups, by rising id. */
    public CompletableFuture<List<RaftHost.Group>> groups() {
        return catalogue
                .list()
                .thenApply(all -> all.stream().map(RaftHost::groupOf).toList());
    }

    /** Closes the clients of all groups, as {@link RaftClient#close} does, and the links. Idempotent. */
    @Override
    public void close() {
        shard.close();
    }
}
