package io.balsa.internal.host.server;

import io.balsa.api.RaftListener;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.config.HostConfig;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.platform.WaitingThreads;
import io.balsa.internal.runtime.FrameFit;
import io.balsa.internal.runtime.ListenerThread;
import io.balsa.internal.runtime.NodeHandle;
import io.balsa.internal.runtime.ShardThreads;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.LangUtil;
import org.jspecify.annotations.Nullable;

/** Starts a {@code RaftHost}: a host whose groups share journal and transport. Any thread. */
public final class HostThreads {
    private static final System.Logger LOG = System.getLogger("io.balsa.host");
    private static final RaftListener SILENT = new RaftListener() {};

    private final Shard shard;
    private final ShardThreads threads;
    private final String name;

    private HostThreads(
            BalsaConfig config,
            Journal journal,
            Transport transport,
            Function<GroupSpec, StateMachine> stateMachines,
            RaftListener events) {
        NodeIdentity identity = Shard.identity(config);
        int id = identity.nodeId();
        HostConfig host = config.section(HostConfig.class);
        FrameFit.check(transport.maxFrameLength(), config.limits());
        name = "host " + id + " of " + identity.clusterName();
        ListenerThread listener = ShardThreads.listener(identity, config, events);
        Clocks clocks = Clocks.ofSystem();
        shard = new Shard(new HostSetup(
                config,
                SharedJournal.open(journal, Shard.journalSettings(host)),
                journal.recovered().incarnation(),
                transport,
                stateMachines,
                groupId -> groupId == Catalogue.GROUP_ID ? listener : SILENT,
                clocks,
                WaitingThreads.named("balsa-background-" + id, host.backgroundThreads()),
                Thread::startVirtualThread,
                true));
        threads = new ShardThreads(LOG, name, config, shard, journal, listener);
        shard.onWork(threads.runner()::wake);
        shard.post(CarrierSafeLogger::markCarrier);
    }

    /** Opens journal and transport, and returns once the catalogue's replica runs. */
    public static HostThreads start(
            BalsaConfig config,
            BiFunction<NodeIdentity, BalsaConfig, ? extends Journal> openJournal,
            BiFunction<NodeIdentity, BalsaConfig, ? extends Transport> openTransport,
            Function<GroupSpec, StateMachine> stateMachines,
            RaftListener listener) {
        HostThreads host = ShardThreads.open(
                Shard.identity(config),
                config,
                openJournal,
                openTransport,
                (journal, transport) -> new HostThreads(config, journal, transport, stateMachines, listener));
        host.run();
        return host;
    }

    private void run() {
        LOG.log(
                Level.INFO,
                "{0} starts with {1} groups",
                name,
                Integer.toString(shard.replicas().size() - 1));
        threads.start(failure -> {});
        try {
            catalogue();
        } catch (CompletionException e) {
            close();
            Throwable failure = threads.runner().failure();
            LangUtil.rethrowUnchecked(failure != null ? failure : e.getCause());
        }
    }

    public NodeHandle catalogue() {
        return shard.catalogueStarted().join();
    }

    /** The hosts that the catalogue's replica here knows. */
    public List<Integer> hostIds() {
        return shard.hosts.ids();
    }

    /** The replica of that name. Where there is none, {@code lookUp} asks the catalogue for its id, and so waits for its creation here. */
    public CompletableFuture<NodeHandle> replica(String groupName, Supplier<CompletableFuture<Integer>> lookUp) {
        return shard.idOf(groupName)
                .thenCompose(known -> known != 0 ? CompletableFuture.completedFuture(known) : lookUp.get())
                .thenCompose(shard::handle);
    }

    /** The result names the groups that have no new snapshot in time. */
    public CompletableFuture<List<String>> takeSnapshots(long timeoutNs) {
        return SnapshotRound.run(shard, timeoutNs);
    }

    public HostSummary summary() {
        threads.runner().checkMayWait();
        return shard.summary().join();
    }

    /** @return the cause, or null after {@link #close} */
    public @Nullable Throwable awaitStop() throws InterruptedException {
        return threads.awaitStop();
    }

    public void close() {
        threads.close();
    }
}
