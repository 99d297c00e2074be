package io.balsa.internal.host;

import io.balsa.api.RaftListener;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.config.HostConfig;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.eventloop.LoopRunner;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.platform.WaitingThreads;
import io.balsa.internal.runtime.FrameFit;
import io.balsa.internal.runtime.ListenerThread;
import io.balsa.internal.runtime.RoleLog;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.LangUtil;
import org.jspecify.annotations.Nullable;

/** The threads of a host, and their start and end: the shard's, a few for background work, and the listener's. Any thread. */
public final class HostThreads {
    private static final System.Logger LOG = System.getLogger("io.balsa.host");
    private static final RaftListener SILENT = new RaftListener() {};
    /** Close timeouts that {@link #close} waits: for the groups, the journal, the transport, and one more. */
    private static final int STEPS_OF_CLOSE = 4;

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final ListenerThread listener;
    private final Shard shard;
    private final LoopRunner runner;
    private final String name;
    private final long closeTimeoutNs;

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
        closeTimeoutNs = config.limits().closeTimeoutNs();
        listener = new ListenerThread(
                new RoleLog(identity, events),
                Thread.ofVirtual().name("balsa-listener-" + id).factory(),
                config.limits().backlogs().maxListenerEvents());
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
        runner = LoopRunner.ofCarrier(
                "balsa-loop-" + id,
                shard,
                config.loop().idleAtMost(config.raft().heartbeatIntervalNs() / 4),
                closeTimeoutNs,
                this::afterLoop);
        shard.onWork(runner::wake);
        journal.onProgress(runner::wake);
    }

    /** Opens journal and transport, and returns once the catalogue's replica runs. */
    public static HostThreads start(
            BalsaConfig config,
            BiFunction<NodeIdentity, BalsaConfig, ? extends Journal> openJournal,
            BiFunction<NodeIdentity, BalsaConfig, ? extends Transport> openTransport,
            Function<GroupSpec, StateMachine> stateMachines,
            RaftListener listener) {
        Journal journal = openJournal.apply(Shard.identity(config), config);
        Transport transport = null;
        HostThreads threads;
        try {
            transport = openTransport.apply(Shard.identity(config), config);
            threads = new HostThreads(config, journal, transport, stateMachines, listener);
        } catch (RuntimeException | Error e) {
            try (journal) {
                if (transport != null) {
                    transport.close();
                }
            }
            throw e;
        }
        threads.run();
        return threads;
    }

    private void run() {
        LOG.log(
                Level.INFO,
                "{0} starts with {1} groups",
                name,
                Integer.toString(shard.replicas().size() - 1));
        runner.start();
        try {
            catalogue();
        } catch (CompletionException e) {
            close();
            Throwable failure = runner.failure();
            LangUtil.rethrowUnchecked(failure != null ? failure : e.getCause());
        }
    }

    public ReplicaHandle catalogue() {
        return shard.catalogueStarted().join();
    }

    /** The hosts that the catalogue's replica here knows. */
    public List<Integer> hostIds() {
        return shard.hosts.ids();
    }

    /** The replica of that name. Where there is none, {@code lookUp} asks the catalogue for its id, and so waits for its creation here. */
    public CompletableFuture<ReplicaHandle> replica(String groupName, Supplier<CompletableFuture<Integer>> lookUp) {
        return shard.idOf(groupName)
                .thenCompose(known -> known != 0 ? CompletableFuture.completedFuture(known) : lookUp.get())
                .thenCompose(shard::handle);
    }

    public HostSummary summary() {
        runner.checkMayWait();
        return shard.summary().join();
    }

    /** @return the cause, or null after {@link #close} */
    public @Nullable Throwable awaitStop() throws InterruptedException {
        runner.checkMayWait();
        stopped.await();
        return runner.failure();
    }

    public void close() {
        runner.stop();
        if (!runner.isOnLoop() && !Interrupts.await(stopped, STEPS_OF_CLOSE * closeTimeoutNs)) {
            LOG.log(
                    Level.WARNING,
                    "{0} does not stop: its shard is held up, perhaps by a state machine that computes",
                    name);
        }
    }

    private void afterLoop() {
        Throwable failure = runner.failure();
        try {
            if (failure == null) {
                LOG.log(Level.INFO, "{0} is closed", name);
            } else {
                LOG.log(Level.ERROR, name + " has stopped: " + failure.getMessage(), failure);
            }
        } finally {
            try {
                listener.onStopped(failure);
            } finally {
                listener.end();
                stopped.countDown();
            }
        }
    }
}
