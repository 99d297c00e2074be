package io.balsa;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.api.MessageListener;
import io.balsa.api.NodeStatus;
import io.balsa.api.OutcomeException;
import io.balsa.api.RaftListener;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.config.HostConfig;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.server.GroupListeners;
import io.balsa.internal.host.server.HostMetrics;
import io.balsa.internal.host.server.HostSummary;
import io.balsa.internal.host.server.HostThreads;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.platform.JvmFlags;
import io.balsa.internal.platform.Libraries;
import io.balsa.internal.runtime.AdminModule;
import io.balsa.metrics.NodeMetrics;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs many Raft groups in one process, over one port and one journal. Each group has its own log, leader and state machine, on a virtual
 * thread. An idle group sends nothing and uses no processor time.
 *
 * <p>The members in the configuration are the hosts. They replicate a catalogue of the groups, so any host can create, list and delete them.
 * All methods are thread safe, and those that change the catalogue are idempotent. Their futures fail with an
 * {@link IllegalArgumentException} if the catalogue refuses, and with an {@link OutcomeException} if it has no leader within
 * {@code balsa.limits.submit-timeout}.
 */
public final class RaftHost implements AutoCloseable {
    private final HostThreads threads;
    private final RaftNode catalogueNode;
    private final CatalogueCalls catalogue;
    private final HostConfig config;
    private final int id;

    /**
     * A group in the catalogue.
     *
     * @param id counts from 1, and is never used again
     * @param type chosen at its creation, to select the state machine
     * @param hosts the ids of the hosts that its replicas belong on; the first is the preferred leader
     */
    public record Group(int id, String name, String type, List<Integer> hosts) {
        public Group {
            hosts = List.copyOf(hosts);
        }
    }

    /**
     * A summary of this host's replicas.
     *
     * @param replicas how many groups have a replica here
     * @param leaders how many of them lead
     * @param asleep how many are idle, and use no processor time
     * @param moving how many still have a member on a host that they are leaving
     * @param leaderless names of the groups whose leader is unknown here, or on a host that is down
     * @param blocked names of the groups whose state machine or handler has been blocked for longer than a heartbeat interval
     * @param stopped names of the groups whose replica failed or was closed; it starts again with the host
     * @param hostsDown ids of the other hosts that are not heard
     * @param isDrained whether this host is {@linkplain #drain drained}
     * @param turns of all groups' event loops since the start
     * @param framesDropped frames that were damaged, for a group without a replica here, or beyond {@code balsa.host.max-inbox-bytes}
     * @param security which links are not protected by TLS, and what was refused
     */
    public record Status(
            int replicas,
            int leaders,
            int asleep,
            int moving,
            List<String> leaderless,
            List<String> blocked,
            List<String> stopped,
            List<Integer> hostsDown,
            boolean isDrained,
            long turns,
            long framesDropped,
            NodeStatus.Security security) {}

    private RaftHost(HostThreads threads, BalsaConfig config) {
        this.threads = threads;
        this.catalogueNode = new RaftNode(threads.catalogue(), config);
        this.catalogue = new CatalogueCalls(catalogueNode::submit, catalogueNode::query);
        this.config = config.section(HostConfig.class);
        this.id = config.cluster().nodeId();
    }

    /**
     * Creates a builder for a host.
     *
     * @throws IllegalStateException if required JVM flags are missing; the message names each
     */
    public static Builder builder(BalsaConfig config) {
        JvmFlags.checkForNode();
        return new Builder(config);
    }

    /**
     * Creates a group on the {@code balsa.host.replicas} hosts that suit it best, or on all if there are fewer: running hosts, in different zones,
     * with few replicas. Its replicas may move later. If a group of that name and type exists, that is the result.
     *
     * @param name 1 to 255 letters, digits and any of {@code . _ : / -}; so is the type
     */
    public CompletableFuture<Group> createGroup(String name, String type) {
        return catalogue.createWithDefaults(name, type, null).thenApply(RaftHost::groupOf);
    }

    /** As {@link #createGroup(String, String)}, on these hosts, which it does not leave for balance. The first is the preferred leader. */
    public CompletableFuture<Group> createGroup(String name, String type, List<Integer> hosts) {
        hosts.forEach(this::requireHost);
        return catalogue.create(name, type, config.maxGroups(), 0, hosts).thenApply(RaftHost::groupOf);
    }

    /**
     * Deletes a group and its data on every host; on one that is down, when it returns. The name can be used again, for a new group. The
     * result is whether the group existed.
     */
    public CompletableFuture<Boolean> deleteGroup(String name) {
        return catalogue.delete(name);
    }

    /** All groups, by rising id. */
    public CompletableFuture<List<Group>> groups() {
        return catalogue
                .list()
                .thenApply(all -> all.stream().map(RaftHost::groupOf).toList());
    }

    /**
     * This host's replica of a group, which takes commands and queries whether it leads or not. It stops if it is moved or deleted. This
     * asks the catalogue only if no such replica is here yet, so it works while the catalogue has no majority. Closing the node stops this
     * one replica until the host restarts. Move replicas with {@link #replaceHost}, not with the node's {@code changeMembers}.
     */
    public CompletableFuture<RaftNode> node(String name) {
        return threads.replica(name, () -> catalogue.find(name).thenApply(this::requireHere))
                .thenApply(RaftNode::new);
    }

    private int requireHere(Catalogue.Entry group) {
        if (!group.hosts().contains(id)) {
            throw new IllegalArgumentException("group " + group.spec().name() + " has no replica on host " + id
                    + "; ask one of the hosts " + group.hosts());
        }
        return group.spec().id();
    }

    /**
     * Drains a host, or returns it to service. A drained host keeps its replicas, hands its leaderships over, and is the last choice for new
     * groups. That lasts across restarts. The future completes when the catalogue has it; {@link Status#leaders} of that host shows the
     * progress.
     */
    public CompletableFuture<Void> drain(int host, boolean isDrained) {
        requireHost(host);
        return catalogue.drain(host, isDrained);
    }

    /**
     * Moves every replica of a host, dead or alive, to a successor that was {@linkplain #changeHosts added}. This cannot be undone.
     * {@linkplain #drain Drain} the old host before adding the successor, so that no new group is placed on both. The future completes when the
     * catalogue has the change. The successor knows of it once a later {@link #groups} has completed there. Only after that does a
     * {@link Status#moving} of 0 on the successor mean that the old host can be removed.
     */
    public CompletableFuture<Void> replaceHost(int host, int successor) {
        requireHost(successor);
        return catalogue.replace(host, successor);
    }

    /**
     * Drains a host, dead or alive, and has its replicas moved to the others, at {@code balsa.host.move-rate}. Returning it to service with
     * {@link #drain} stops that. Refused if a group has no other host to go to.
     *
     * @return how many groups may still have a member there; call again until that is 0, and then {@linkplain #changeHosts remove} the host
     */
    public CompletableFuture<Integer> evacuate(int host) {
        return catalogue.evacuate(host);
    }

    private void requireHost(int host) {
        CatalogueCalls.requireHost(host, threads.hostIds());
    }

    /** The hosts, as the {@link Member}s of the catalogue. */
    public CompletableFuture<ClusterOutcome> hosts(Duration timeout) {
        return catalogueNode.members(timeout);
    }

    /**
     * Adds, moves or removes hosts, as {@link RaftNode#changeMembers} does with members. Learners hold replicas too, so five voters are enough
     * in a large cluster. Replicas move to an added host by themselves. {@linkplain #evacuate Evacuate} or {@linkplain #replaceHost replace} a
     * host before it is removed.
     */
    public CompletableFuture<ClusterOutcome> changeHosts(MembershipChange change, Duration timeout) {
        return catalogueNode.changeMembers(change, timeout);
    }

    /**
     * Readmits a running host that lost its data, as {@link RaftNode#readmit} does with a member. The future completes when it votes in the
     * catalogue. Its groups then readmit it by themselves.
     */
    public CompletableFuture<ClusterOutcome> readmitHost(int host, Duration timeout) {
        return catalogueNode.readmit(host, timeout);
    }

    /**
     * Has every replica on this host, the catalogue's too, take a snapshot of all that is in its log now, for {@code balsa backup}. A replica
     * that has such a snapshot writes none.
     *
     * @return the names of the groups that have none after the timeout; a replica may have stopped or have no leader, or its state machine
     *     may not support snapshots
     */
    public CompletableFuture<List<String>> takeSnapshots(Duration timeout) {
        return threads.takeSnapshots(TimeUnit.NANOSECONDS.convert(timeout));
    }

    /** The state of this host's replicas, captured during the call. Wakes no group. After the host has stopped, all count as stopped. */
    public Status status() {
        HostSummary now = threads.summary();
        return new Status(
                now.replicas(),
                now.leaders(),
                now.asleep(),
                now.moving(),
                now.leaderless().stream().sorted().toList(),
                Stream.concat(now.blocked().stream(), Stream.ofNullable(threads.stalledGroup()))
                        .distinct()
                        .sorted()
                        .toList(),
                now.stopped().stream().sorted().toList(),
                now.hostsDown(),
                now.isDrained(),
                now.turns(),
                now.framesDropped(),
                catalogueNode.status().security());
    }

    /**
     * What {@link #status} is made of, for probes.
     *
     * @hidden Internal, not part of the API.
     */
    public HostSummary summary() {
        return threads.summary();
    }

    /** The metrics of this host, summed over its replicas. Their number does not depend on that of the groups. Wakes no group. */
    public NodeMetrics metrics() {
        return HostMetrics.of(threads.summary(), catalogueNode.metrics(), isStalled());
    }

    /**
     * Whether no group has had a turn for four election timeouts and at least a second, usually because a state machine computes, or waits in
     * a class initializer. The log has its stack. Meanwhile {@link #status} and {@link #metrics} return the last values known, and the status
     * names that group as blocked.
     */
    public boolean isStalled() {
        return threads.isStalled();
    }

    /**
     * This host's replica of the catalogue, whose members are the hosts.
     *
     * @hidden Internal, not part of the API.
     */
    public RaftNode catalogueNode() {
        return catalogueNode;
    }

    /** Whether the host has stopped, because it was closed or has failed. */
    public boolean isStopped() {
        return catalogueNode.isStopped();
    }

    /**
     * Blocks until the host has stopped. The failure of one state machine stops only its replica; that of the journal stops the host.
     *
     * @return the failure that stopped it, or null if it was closed
     */
    public @Nullable Throwable awaitStop() throws InterruptedException {
        return threads.awaitStop();
    }

    /**
     * Hands all leaderships over, gives calls in flight up to {@code balsa.limits.close-timeout} to finish, and closes journal and transport.
     * Idempotent, and safe in a shutdown hook.
     */
    @Override
    public void close() {
        threads.close();
    }

    static Group groupOf(Catalogue.Entry entry) {
        return new Group(entry.spec().id(), entry.spec().name(), entry.spec().type(), entry.hosts());
    }

    /**
     * Collects the parts of a host and starts it. Not thread safe.
     */
    public static final class Builder {
        private final BalsaConfig config;
        private WarmUp warmUp = WarmUp.DEFAULT;
        private @Nullable BiFunction<NodeIdentity, BalsaConfig, ? extends Journal> journal;
        private @Nullable BiFunction<NodeIdentity, BalsaConfig, ? extends Transport> transport;
        private @Nullable Function<Group, ? extends StateMachine> stateMachines;
        private RaftListener listener = new RaftListener() {};
        private Function<Group, @Nullable RaftListener> groupListeners = _ -> null;
        private Function<Group, @Nullable MessageListener> messages = _ -> null;
        private boolean isOrdered;

        private Builder(BalsaConfig config) {
            this.config = config;
        }

        /** Opens the one journal of all groups; {@code ChronicleJournal::open}. Required. */
        public Builder journal(BiFunction<NodeIdentity, BalsaConfig, ? extends Journal> opener) {
            journal = opener;
            return this;
        }

        /** Opens the one transport of all groups; {@code AeronTransport::open}. Required. */
        public Builder transport(BiFunction<NodeIdentity, BalsaConfig, ? extends Transport> opener) {
            transport = opener;
            return this;
        }

        /**
         * Makes a new state machine for a replica that starts here, usually by the group's type. Required. Called on several background threads
         * at once, with the hosts that the group was created on. If it throws, or returns an instance that was used before,
         * that replica is {@linkplain Status#stopped stopped}.
         */
        public Builder stateMachines(Function<Group, ? extends StateMachine> factory) {
            stateMachines = factory;
            return this;
        }

        /** Receives the events of the catalogue, whose members are the hosts, on a dedicated virtual thread. */
        public Builder listener(RaftListener events) {
            listener = events;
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
        public void train(String settings, Consumer<RaftHost> visitor) {
            WarmUpParticipants.trainHosts(config.with(settings), warmUp, visitor);
        }

        /**
         * Gives each replica that starts here a listener, as {@link RaftNode.Builder#listener} does, or null for none. Called as the factory of
         * {@link #stateMachines} is. A replica whose group is deleted stops without a cause.
         */
        public Builder groupListeners(Function<Group, @Nullable RaftListener> factory) {
            groupListeners = factory;
            return this;
        }

        /**
         * Gives each replica that starts here a listener for the messages to its session, as {@link RaftNode.Builder#messages} does, or null for
         * none. Called as the factory of {@link #stateMachines} is.
         */
        public Builder messages(Function<Group, @Nullable MessageListener> factory) {
            messages = factory;
            return this;
        }

        /** As {@link RaftClient.Builder#orderedDelivery}, for each replica on its event loop. Each group has an order of its own. */
        public Builder orderedDelivery() {
            isOrdered = true;
            return this;
        }

        /**
         * Opens the journal and the transport, and starts the host. Does not wait for the other hosts. The replicas start in the background.
         *
         * @throws IllegalStateException if a required part is missing
         * @throws RuntimeException when journal or transport cannot be opened; nothing is left open
         */
        public RaftHost start() {
            return Libraries.explaining(this::warmUpAndOpen);
        }

        private RaftHost warmUpAndOpen() {
            var factory = required(stateMachines, "stateMachines");
            var openJournal = required(journal, "journal");
            var openTransport = required(transport, "transport");
            AdminModule.warnIfMissing(config);
            WarmUpParticipants.warmMember(WarmUpParticipants.Kind.HOSTS, config, warmUp, null);
            var eventsOf = groupListeners;
            var messagesOf = messages;
            boolean inOrder = isOrdered;
            var application = new HostThreads.Application(
                    spec -> factory.apply(asCreated(spec)),
                    spec -> GroupListeners.of(
                            spec.name(),
                            config,
                            eventsOf.apply(asCreated(spec)),
                            messagesOf.apply(asCreated(spec)),
                            inOrder),
                    listener);
            return Interrupts.without(
                    () -> new RaftHost(HostThreads.start(config, openJournal, openTransport, application), config));
        }

        private static Group asCreated(GroupSpec spec) {
            return new Group(spec.id(), spec.name(), spec.type(), spec.founders());
        }

        private static <T> T required(@Nullable T part, String name) {
            if (part == null) {
                throw new IllegalStateException(
                        "a host needs its " + name + ": call RaftHost.builder(...)." + name + "(...)");
            }
            return part;
        }
    }
}
