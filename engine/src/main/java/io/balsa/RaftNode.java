package io.balsa;

import io.balsa.api.Membership;
import io.balsa.api.MessageListener;
import io.balsa.api.NodeStatus;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.RaftListener;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.api.StateMachine;
import io.balsa.config.AdmissionConfig;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.config.DivergenceConfig;
import io.balsa.config.ReplayConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.client.CallMethods;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.platform.DirectMemory;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.platform.JvmFlags;
import io.balsa.internal.platform.Libraries;
import io.balsa.internal.platform.WaitingThreads;
import io.balsa.internal.runtime.AdminModule;
import io.balsa.internal.runtime.ListenerThread;
import io.balsa.internal.runtime.NodeHandle;
import io.balsa.internal.runtime.NodeThreads;
import io.balsa.internal.runtime.ReplicaAssembly;
import io.balsa.internal.runtime.ShardThreads;
import io.balsa.internal.runtime.StatusDetails;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.UsedInstances;
import io.balsa.metrics.NodeMetrics;
import io.balsa.node.Counters;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One member of a cluster, embedded in this process.
 *
 * <p>{@code submit} and {@code query} work on any member. A follower forwards a command to the leader. It answers a query from its own
 * state, once it has applied all that the leader had committed. While there is no leader, a call waits until its timeout.
 *
 * <p>All methods are thread safe. The state machine and each {@link OutcomeHandler} run on the node's event loop, which must not wait for
 * itself. There the blocking calls, {@link #status}, {@link #metrics}, {@link #awaitStop}, and {@code get} and {@code join} of an
 * incomplete future throw {@link IllegalStateException}, and {@link #close} returns at once.
 */
public final class RaftNode extends CallMethods implements ReplicatedStateMachine, AutoCloseable {
    private final NodeHandle threads;
    private final @Nullable BalsaConfig config;
    private final long lastIndexAtStart;

    /** Work that only the leader does: see {@link #whileLeader}. */
    @FunctionalInterface
    public interface LeaderTask {
        /**
         * Runs until the thread is interrupted. A task that returns is done for this term, and one that throws starts again.
         *
         * @param term that this node leads. Every later leader has a higher one, so another system can use it as a fencing token
         */
        void run(long term) throws Exception;
    }

    /** A replica on a host. */
    RaftNode(NodeHandle threads) {
        this(threads, null);
    }

    RaftNode(NodeHandle threads, @Nullable BalsaConfig config) {
        this(threads, config, 0);
    }

    private RaftNode(NodeHandle threads, @Nullable BalsaConfig config, long lastIndexAtStart) {
        super(threads.calls());
        this.threads = threads;
        this.config = config;
        this.lastIndexAtStart = lastIndexAtStart;
    }

    /**
     * Creates a builder for a node.
     *
     * @throws IllegalStateException if required JVM flags are missing; the message names each
     */
    public static Builder builder(BalsaConfig config) {
        JvmFlags.checkForNode();
        return new Builder(config);
    }

    /**
     * What the node was started with; null for a group's replica on a host.
     *
     * @hidden Internal, not part of the API.
     */
    public @Nullable BalsaConfig config() {
        return config;
    }

    /**
     * Where the log ended when the node started; 0 on a host.
     *
     * @hidden Internal, not part of the API.
     */
    public long lastIndexAtStart() {
        return lastIndexAtStart;
    }

    /**
     * What was captured with the last {@link #status}.
     *
     * @hidden Internal, not part of the API.
     */
    public StatusDetails statusDetails() {
        return threads.details();
    }

    /**
     * Adds values to what {@code balsa status} is told. The supplier runs on the event loop.
     *
     * @hidden Internal, not part of the API.
     */
    public void addStatusValues(Supplier<? extends Map<String, ?>> values) {
        threads.addStatusValues(values);
    }

    /**
     * The node's status, captured consistently during the call. After the node has stopped, its last status. If the event loop does not
     * answer within a second, the last one known, marked as {@linkplain NodeStatus#isStalled stalled}.
     */
    public NodeStatus status() {
        return threads.status();
    }

    /**
     * Requests a snapshot, whether or not one is due, and returns at once. Does nothing if the state machine does not support snapshots.
     */
    public void takeSnapshot() {
        threads.takeSnapshot();
    }

    /**
     * Takes a snapshot, and reports when it is durable.
     *
     * @return the last index that it reflects: at least that of every entry this node had applied before the call. Fails with the cause if
     *     the snapshot cannot be written, with an {@link UnsupportedOperationException} if the state machine or the journal has no
     *     snapshots, with an {@link IllegalStateException} if the node stops, is fenced or has lost its state, and with a
     *     {@link java.util.concurrent.TimeoutException}
     */
    public CompletableFuture<Long> takeSnapshot(Duration timeout) {
        return threads.takeSnapshot(timeout.toNanos());
    }

    /** Last index that the newest snapshot of this node reflects; 0 for none. */
    public long snapshotIndex() {
        return threads.snapshotIndex();
    }

    /** All metrics of this node, captured during the call. {@code new BalsaMetrics(node).bindTo(registry)} exports them to Micrometer. */
    public NodeMetrics metrics() {
        return threads.metrics();
    }

    /** The live counters of this node, which can be read at any time. */
    public Counters counters() {
        return threads.counters();
    }

    /**
     * Runs a task on a virtual thread whenever this node leads, and interrupts it when the node no longer does, or stops. A failure is logged,
     * and the task starts again after a pause that grows to five seconds. On one node, a run begins only after the previous one has ended.
     *
     * <p><b>The runs of two nodes can overlap</b>, because a leader that is cut off or paused learns late that it has been replaced. Make the
     * task's effects idempotent, or fence them with its term.
     *
     * @param name for the log and the thread
     * @return stops the task for good, and waits for it up to {@code balsa.limits.close-timeout}. Closing the node does that too
     * @throws IllegalStateException on the event loop
     */
    public AutoCloseable whileLeader(String name, LeaderTask task) {
        return threads.whileLeader(Objects.requireNonNull(name, "name"), task::run);
    }

    /**
     * Blocks until the node has stopped.
     *
     * @return the failure that stopped it, or null if it was closed
     */
    public @Nullable Throwable awaitStop() throws InterruptedException {
        return threads.awaitStop();
    }

    /** Whether the node has stopped, by {@link #close} or by a failure. */
    public boolean isStopped() {
        return threads.isStopped();
    }

    /**
     * Stops the node. A leader first transfers leadership. The node then rejects new calls. Calls in flight have up to
     * {@code balsa.limits.close-timeout} to finish; the rest end with the outcome known so far. Clients are notified, and journal and
     * transport are closed. Returns when that is done, or after a few such timeouts if something hangs. Idempotent, and safe in a shutdown
     * hook.
     */
    @Override
    public void close() {
        threads.close();
    }

    /** Collects the parts of a node and starts it. Not thread safe. */
    public static final class Builder {
        private final BalsaConfig config;
        private WarmUp warmUp = WarmUp.DEFAULT;
        private @Nullable BiFunction<NodeIdentity, BalsaConfig, ? extends Journal> journal;
        private @Nullable BiFunction<NodeIdentity, BalsaConfig, ? extends Transport> transport;
        private @Nullable StateMachine stateMachine;
        private RaftListener listener = new RaftListener() {};
        private @Nullable MessageListener messages;
        private boolean isOrdered;

        private Builder(BalsaConfig config) {
            this.config = config;
        }

        /** Opens the journal; {@code ChronicleJournal::open}. Required. */
        public Builder journal(BiFunction<NodeIdentity, BalsaConfig, ? extends Journal> opener) {
            journal = opener;
            return this;
        }

        /** Opens the transport; {@code AeronTransport::open}. Required. */
        public Builder transport(BiFunction<NodeIdentity, BalsaConfig, ? extends Transport> opener) {
            transport = opener;
            return this;
        }

        /**
         * The state machine. Required. From now on only the node may call it. Each {@link #start} needs a new instance, because the node
         * restores its newest snapshot, if there is one, and replays the log.
         */
        public Builder stateMachine(StateMachine service) {
            stateMachine = service;
            return this;
        }

        /** Receives the node's events, on a dedicated virtual thread. Role changes are logged with or without it. */
        public Builder listener(RaftListener events) {
            listener = events;
            return this;
        }

        /** Receives the messages that the state machine sends to this node's session. None by default; {@link MessageListener#all} joins several. */
        public Builder messages(MessageListener heard) {
            messages = heard;
            return this;
        }

        /** As {@link RaftClient.Builder#orderedDelivery}, on this node's event loop. */
        public Builder orderedDelivery() {
            isOrdered = true;
            return this;
        }

        /** What {@link #start} first runs on throwaway clusters, if {@code balsa.warm-up.duration} is set. A counter by default. */
        public Builder warmUp(WarmUp workload) {
            warmUp = workload;
            return this;
        }

        /**
         * Runs only the throwaway clusters, for a JVM that records an AOT cache.
         *
         * @param settings override the configuration
         * @param visitor called with a running member now and then
         * @hidden Internal, not part of the API.
         */
        public void train(String settings, Consumer<RaftNode> visitor) {
            WarmUpParticipants.trainNodes(config.with(settings), warmUp, stateMachine, visitor);
        }

        /**
         * Opens the journal and the transport, and starts the node. Does not wait for the cluster: the node joins it in the background, and
         * calls wait until it has.
         *
         * @throws IllegalStateException if a required part is missing, the state machine was used before, or the JVM has too little memory
         * @throws RuntimeException when journal or transport cannot be opened; nothing is left open
         */
        public RaftNode start() {
            StateMachine machine = required(stateMachine, "stateMachine");
            return UsedInstances.claim(
                    machine,
                    "node " + config.cluster().nodeId(),
                    ".stateMachine(...) needs a new instance before each start(), which applies the log to it",
                    () -> Libraries.explaining(() -> warmUpAndOpen(machine)));
        }

        private RaftNode warmUpAndOpen(StateMachine machine) {
            Service service = Service.of(machine, config.sessions());
            var openJournal = required(journal, "journal");
            var openTransport = required(transport, "transport");
            AdminModule.warnIfMissing(config);
            config.warnOfNoEffect("on a node, only on a host; remove it", key -> key.startsWith("balsa.host."));
            DirectMemory.check(config);
            WarmUpParticipants.warmMember(WarmUpParticipants.Kind.NODES, config, warmUp, stateMachine);
            try {
                return Interrupts.without(() -> open(openJournal, openTransport, service));
            } catch (OutOfMemoryError e) {
                throw DirectMemory.notFound(e);
            }
        }

        private RaftNode open(
                BiFunction<NodeIdentity, BalsaConfig, ? extends Journal> openJournal,
                BiFunction<NodeIdentity, BalsaConfig, ? extends Transport> openTransport,
                Service service) {
            ClusterConfig cluster = config.cluster();
            NodeIdentity identity = new NodeIdentity(cluster.name(), cluster.groupId(), cluster.nodeId());
            return ShardThreads.open(
                    identity,
                    config,
                    openJournal,
                    openTransport,
                    (opened, connected) -> start(identity, opened, connected, service));
        }

        private RaftNode start(NodeIdentity identity, Journal opened, Transport connected, Service service) {
            ListenerThread events = ShardThreads.listener(identity, config, listener);
            Membership initial = config.cluster().initialMembers();
            ReplicaAssembly setup = new ReplicaAssembly(
                            identity,
                            initial,
                            config.raft(),
                            config.limits(),
                            opened,
                            connected,
                            service,
                            Clocks.ofSystem())
                    .listener(events)
                    .admission(config.section(AdmissionConfig.class), null)
                    .feedReaders(config.section(SecurityConfig.class).feedReaders())
                    .divergenceChecks(config.section(DivergenceConfig.class), null)
                    .replayGuard(config.section(ReplayConfig.class))
                    .restoreFrom(
                            opened.snapshots(),
                            config.snapshots(),
                            WaitingThreads.named("balsa-snapshots-" + identity.nodeId()));
            long lastIndex = opened.recovered().lastIndex();
            return new RaftNode(NodeThreads.start(config, setup, events, messages, isOrdered), config, lastIndex);
        }

        private static <T> T required(@Nullable T part, String name) {
            if (part == null) {
                throw new IllegalStateException(
                        "a node needs its " + name + ": call RaftNode.builder(...)." + name + "(...)");
            }
            return part;
        }
    }
}
