package io.balsa.internal.host.server;

import io.balsa.api.RaftListener;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.config.HostConfig;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.platform.CallerThreads;
import io.balsa.internal.platform.WaitingThreads;
import io.balsa.internal.runtime.FrameFit;
import io.balsa.internal.runtime.ListenerThread;
import io.balsa.internal.runtime.NodeHandle;
import io.balsa.internal.runtime.ShardThreads;
import io.balsa.internal.statemachine.UsedInstances;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import io.balsa.spi.WarmUpAwareLogger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.LangUtil;
import org.jspecify.annotations.Nullable;

/** Starts a {@code RaftHost}: a host whose groups share journal and transport. Any thread. */
public final class HostThreads {
    private static final System.Logger LOG = new WarmUpAwareLogger("io.balsa.host");
    private static final long STALL_CHECK_MS = 100;
    private static final RaftListener SILENT = new RaftListener() {};

    private final Clocks clocks = Clocks.ofSystem();
    private final Shard shard;
    private final ShardThreads threads;
    private final String name;
    private volatile HostSummary lastSummary;

    /** The embedder's code. {@code listener} is that of the catalogue. */
    public record Application(
            Function<GroupSpec, StateMachine> stateMachines,
            Function<GroupSpec, @Nullable GroupListeners> groupListeners,
            RaftListener listener) {}

    private HostThreads(BalsaConfig config, Journal journal, Transport transport, Application application) {
        NodeIdentity identity = Shard.identity(config);
        int id = identity.nodeId();
        HostConfig host = config.section(HostConfig.class);
        config.warnOfNoEffect(
                "on a host; remove it", key -> key.equals("balsa.cluster.group-id") || key.startsWith("balsa.server."));
        FrameFit.check(transport.maxFrameLength(), config.limits());
        name = "host " + id + " of " + identity.clusterName();
        ListenerThread listener = ShardThreads.listener(identity, config, application.listener());
        shard = new Shard(new HostSetup(
                config,
                SharedJournal.open(journal, Shard.journalSettings(host)),
                journal.recovered().incarnation(),
                transport,
                spec -> UsedInstances.claimForGroup(application.stateMachines().apply(spec), spec.name()),
                groupId -> groupId == Catalogue.GROUP_ID ? listener : SILENT,
                clocks,
                WaitingThreads.named("balsa-background-" + id, host.backgroundThreads()),
                CallerThreads::start,
                true));
        shard.groupListeners = application.groupListeners();
        shard.latencies.observe(config, journal, clocks.monotonic(), true);
        threads = new ShardThreads(LOG, name, config, shard, journal, listener, shard::runningTurn);
        shard.onWork(threads.runner()::wake);
        lastSummary = shard.summarize();
    }

    /** Opens journal and transport, and returns once the catalogue's replica runs. */
    public static HostThreads start(
            BalsaConfig config,
            BiFunction<NodeIdentity, BalsaConfig, ? extends Journal> openJournal,
            BiFunction<NodeIdentity, BalsaConfig, ? extends Transport> openTransport,
            Application application) {
        HostThreads host = ShardThreads.open(
                Shard.identity(config),
                config,
                openJournal,
                openTransport,
                (journal, transport) -> new HostThreads(config, journal, transport, application));
        host.run();
        return host;
    }

    private void run() {
        LOG.log(
                Level.INFO,
                "{0} starts with {1} groups",
                name,
                Integer.toString(shard.replicas().size() - 1));
        threads.start(clocks.alarm(), _ -> {});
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

    /** The last one known while the shard is stalled. */
    public HostSummary summary() {
        threads.runner().checkMayWait();
        if (isStalled()) {
            return lastSummary;
        }
        CompletableFuture<HostSummary> answer = shard.summary();
        while (!answer.isDone() && !isStalled()) {
            answer.copy()
                    .completeOnTimeout(lastSummary, STALL_CHECK_MS, TimeUnit.MILLISECONDS)
                    .join();
        }
        HostSummary summary = answer.getNow(lastSummary);
        lastSummary = summary;
        return summary;
    }

    public boolean isStalled() {
        return threads.watchdog().isStalled();
    }

    /** The group that keeps a stalled shard; null for none. */
    public @Nullable String stalledGroup() {
        return threads.watchdog().stalledGroup();
    }

    /** @return the cause, or null after {@link #close} */
    public @Nullable Throwable awaitStop() throws InterruptedException {
        return threads.awaitStop();
    }

    public void close() {
        threads.close();
    }
}
