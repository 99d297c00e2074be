package io.balsa;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.MembershipChange;
import io.balsa.config.Address;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.host.HostReport;
import io.balsa.internal.host.LogEnds;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.internal.host.client.ClientShard;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.platform.Libraries;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reaches all groups of a cluster of {@link RaftHost}s from another process, over one link for each host and on one thread. It remembers the
 * leader of each group, and a group without calls, session timeout or message listener costs no traffic. Thread safe.
 * Futures fail as those of {@link RaftHost} do.
 */
public final class RaftHostClient implements AutoCloseable {
    private final ClientShard shard;
    private final RaftClient.Builder defaults;
    private final RaftClient calls;
    private final CatalogueCalls catalogue;

    private RaftHostClient(RaftClient.Builder settings) {
        this.defaults = settings.copy();
        this.shard = ClientShard.start(settings.settings(), settings.transports());
        this.calls = new RaftClient(shard.catalogue());
        this.catalogue = new CatalogueCalls(calls::submit, calls::query);
    }

    /**
     * Starts a client. Returns at once, and connects in the background.
     *
     * @param settings with the addresses of some hosts. They apply to each group. The transport factory is called once for each link,
     *     except that links share an {@code AeronClientTransport} while it has room for their buffers
     * @throws IllegalArgumentException if a required setting is missing, or the builder is polled, has a message listener or resumes a session
     */
    public static RaftHostClient start(RaftClient.Builder settings) {
        settings.requireShareable();
        return Libraries.explaining(() -> {
            settings.runWarmUp(WarmUpParticipants.Kind.HOSTS);
            return Interrupts.without(() -> new RaftHostClient(settings));
        });
    }

    /**
     * The client of a group, after asking the catalogue for it. Keep it for as long as the group exists: once that is deleted, its calls end
     * with {@link io.balsa.api.Reason#GROUP_DELETED} and its feeds fail.
     * All results for one group share one session, and closing one closes them all.
     */
    public CompletableFuture<RaftClient> group(String name) {
        return catalogue.find(name).thenCompose(group -> clientOf(group, null));
    }

    /**
     * As {@link #group(String)}, with settings of its own, such as a message listener or a session to resume. The future fails with an
     * {@link IllegalStateException} if the group already has a client that is not closed.
     *
     * @param settings changes a copy of the builder that was given to {@link #start}
     * @throws IllegalArgumentException if it changes the cluster, the transport or the loop, which all groups share
     */
    public CompletableFuture<RaftClient> group(String name, Consumer<RaftClient.Builder> settings) {
        ClientSettings own = defaults.settingsWith(settings);
        return catalogue.find(name).thenCompose(group -> clientOf(group, own));
    }

    /**
     * The client of exactly that group, whose name another may have taken since it was listed.
     *
     * @hidden Internal, not part of the API.
     */
    public CompletableFuture<RaftClient> clientOf(Catalogue.Entry group) {
        return clientOf(group, null);
    }

    private CompletableFuture<RaftClient> clientOf(Catalogue.Entry group, @Nullable ClientSettings own) {
        return shard.group(group, own).thenApply(RaftClient::new);
    }

    /** As {@link RaftHost#createGroup(String, String)}, with the settings of the host that leads the catalogue. */
    public CompletableFuture<RaftHost.Group> createGroup(String name, String type) {
        return catalogue.createWithDefaults(name, type, null).thenApply(RaftHost::groupOf);
    }

    /** As {@link RaftHost#createGroup(String, String, List)}. */
    public CompletableFuture<RaftHost.Group> createGroup(String name, String type, List<Integer> hosts) {
        return catalogue.createWithDefaults(name, type, List.copyOf(hosts)).thenApply(RaftHost::groupOf);
    }

    /** As {@link RaftHost#deleteGroup}. */
    public CompletableFuture<Boolean> deleteGroup(String name) {
        return catalogue.delete(name);
    }

    /** All groups, by rising id. */
    public CompletableFuture<List<RaftHost.Group>> groups() {
        return catalogue
                .list()
                .thenApply(all -> all.stream().map(RaftHost::groupOf).toList());
    }

    /** As {@link RaftHost#drain}. */
    public CompletableFuture<Void> drain(int host, boolean isDrained) {
        return catalogue.requireHost(host).thenCompose(known -> catalogue.drain(host, isDrained));
    }

    /** As {@link RaftHost#evacuate}. */
    public CompletableFuture<Integer> evacuate(int host) {
        return catalogue.evacuate(host);
    }

    /** As {@link RaftHost#replaceHost}. */
    public CompletableFuture<Void> replaceHost(int host, int successor) {
        return catalogue.requireHost(successor).thenCompose(known -> catalogue.replace(host, successor));
    }

    /** As {@link RaftHost#hosts}. */
    public CompletableFuture<ClusterOutcome> hosts(Duration timeout) {
        return calls.members(timeout);
    }

    /** As {@link RaftHost#changeHosts}. */
    public CompletableFuture<ClusterOutcome> changeHosts(MembershipChange change, Duration timeout) {
        return calls.changeMembers(change, timeout);
    }

    /** As {@link RaftHost#readmitHost}. */
    public CompletableFuture<ClusterOutcome> readmitHost(int host, Duration timeout) {
        return calls.readmit(host, timeout);
    }

    /**
     * What the host at an address says about itself, also while the catalogue has no leader. The future fails with a
     * {@link java.util.concurrent.TimeoutException} if no host of this cluster answers there in time.
     *
     * @hidden Internal, not part of the API.
     */
    public CompletableFuture<HostReport> report(String address, Duration timeout) {
        Address.parse(address);
        return shard.report(address).orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * As {@link #report}, for the ends of that host's logs. It wakes no group.
     *
     * @hidden Internal, not part of the API.
     */
    public CompletableFuture<LogEnds> logEnds(String address, int afterGroupId, long knownDigest, Duration timeout) {
        return shard.logEnds(address, afterGroupId, knownDigest).orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Has every host do {@link RaftHost#takeSnapshots}. The result is the index that a host's {@link #report} names once it has finished.
     *
     * @hidden Internal, not part of the API.
     */
    public CompletableFuture<Long> requestSnapshots(Duration timeout) {
        return catalogue.requestSnapshots(TimeUnit.NANOSECONDS.convert(timeout));
    }

    /**
     * The catalogue's client, for calls about its members and its leader.
     *
     * @hidden Internal, not part of the API.
     */
    public RaftClient catalogueClient() {
        return calls;
    }

    /**
     * Blocks until the client has stopped. After a failure, such as an {@link OutOfMemoryError} on its event loop, every call ends with
     * {@link io.balsa.api.Reason#CLOSED}: start a new client, or end the process.
     *
     * @return the failure that stopped it, or null if it was closed
     * @throws IllegalStateException on the client's event loop
     */
    public @Nullable Throwable awaitStop() throws InterruptedException {
        return shard.awaitStop();
    }

    /** Whether the client has stopped, by {@link #close} or by a failure. */
    public boolean isStopped() {
        return shard.isStopped();
    }

    /**
     * Closes the clients of all groups, as {@link RaftClient#close} does, and the links. Sessions without a timeout of their own are left to
     * expire, because closing them would wake every group at once. Idempotent.
     */
    @Override
    public void close() {
        shard.close();
    }
}
