package io.balsa;

import io.balsa.api.Member;
import io.balsa.api.StateMachine;
import io.balsa.api.UndoableState;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.config.LoopConfig;
import io.balsa.config.WarmUpConfig;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.warmup.Participant;
import io.balsa.internal.warmup.ThrowawayConfigs;
import io.balsa.internal.warmup.WarmUpRun;
import io.balsa.internal.warmup.provider.WarmUpJournal;
import io.balsa.internal.warmup.provider.WarmUpTransport;
import io.balsa.spi.ClientTransport;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects the builders to the warm-up: starts its throwaway nodes, hosts and clients as an embedder would. */
final class WarmUpParticipants implements Participant.Factory {
    private static final String GROUP = "warm-up";

    /** What the real cluster consists of. */
    enum Kind {
        NODES,
        HOSTS
    }

    private final WarmUpJournal journal = ThrowawayConfigs.journal();
    private final WarmUpTransport transport = ThrowawayConfigs.transport();
    private final Kind kind;
    private final WarmUp warmUp;
    private final @Nullable StateMachine real;
    private @Nullable StateMachine previous;
    private Consumer<RaftNode> nodeVisitor = _ -> {};
    private Consumer<RaftHost> hostVisitor = _ -> {};

    private WarmUpParticipants(Kind kind, WarmUp warmUp, @Nullable StateMachine real) {
        this.kind = kind;
        this.warmUp = warmUp;
        this.real = real;
    }

    /** Warms up a node or a host, if its configuration says so. */
    static void warmMember(Kind kind, BalsaConfig config, WarmUp warmUp, @Nullable StateMachine real) {
        if (config.section(WarmUpConfig.class).isEnabled()) {
            WarmUpRun.run(config, warmUp.workload, () -> new WarmUpParticipants(kind, warmUp, real));
        }
    }

    static void trainNodes(BalsaConfig config, WarmUp warmUp, @Nullable StateMachine real, Consumer<RaftNode> visitor) {
        WarmUpParticipants participants = new WarmUpParticipants(Kind.NODES, warmUp, real);
        participants.nodeVisitor = visitor;
        WarmUpRun.train(config, warmUp.workload, participants);
    }

    static void trainHosts(BalsaConfig config, WarmUp warmUp, Consumer<RaftHost> visitor) {
        WarmUpParticipants participants = new WarmUpParticipants(Kind.HOSTS, warmUp, null);
        participants.hostVisitor = visitor;
        WarmUpRun.train(config, warmUp.workload, participants);
    }

    /** @param transports the real client's; one is opened without connecting it, to see whether it uses TLS */
    static void warmClient(
            Kind kind,
            Duration duration,
            WarmUp warmUp,
            LoopConfig.Profile profile,
            Supplier<? extends ClientTransport> transports) {
        BooleanSupplier usesTls = () -> Interrupts.without(() -> {
            try (ClientTransport probe = transports.get()) {
                return ThrowawayConfigs.transport().usesTls(probe);
            }
        });
        WarmUpRun.run(
                () -> ThrowawayConfigs.ofClient(duration, profile),
                usesTls,
                warmUp.workload,
                () -> new WarmUpParticipants(kind, warmUp, null));
    }

    @Override
    public Participant member(BalsaConfig config) {
        StateMachine machine = newStateMachine();
        return switch (kind) {
            case NODES ->
                new Node(
                        RaftNode.builder(config)
                                .journal(journal::open)
                                .transport(transport::open)
                                .stateMachine(machine)
                                .start(),
                        nodeVisitor);
            case HOSTS ->
                new Host(
                        RaftHost.builder(config)
                                .journal(journal::open)
                                .transport(transport::open)
                                .stateMachines(_ -> machine)
                                .start(),
                        hostVisitor);
        };
    }

    @SuppressWarnings("ReferenceEquality") // two new state machines may well be equal
    private StateMachine newStateMachine() {
        StateMachine machine = warmUp.stateMachines.get();
        if (machine == null || machine == real || machine == previous) {
            throw new WarmUpRun.SharedStateMachineException();
        }
        if (machine.undoableState() instanceof UndoableState state) {
            // Otherwise samples that throw would warm up only the rollback, and nobody would be warned.
            state.stopAtExceptions();
        }
        previous = machine;
        return machine;
    }

    @Override
    public Participant client(BalsaConfig config) {
        ClusterConfig cluster = config.cluster();
        RaftClient.Builder builder = RaftClient.builder(cluster.initialMembers().all().stream()
                        .map(Member::address)
                        .toList())
                .cluster(cluster.name())
                .group(cluster.groupId())
                .maxCommandLength(config.limits().maxCommandLength())
                .queueBytes(config.limits().submitRingBytes())
                .submitTimeout(Duration.ofNanos(config.limits().submitTimeoutNs()))
                .profile(config.loop().profile())
                .transport(() -> transport.openClient(config));
        return kind == Kind.NODES ? new Client(builder.start()) : new HostClient(RaftHostClient.start(builder));
    }

    private record Node(RaftNode node, Consumer<RaftNode> visitor) implements Participant {
        @Override
        public CompletableFuture<RaftNode> calls() {
            return CompletableFuture.completedFuture(node);
        }

        @Override
        public void maintain() {
            node.takeSnapshot();
            node.metrics();
            visitor.accept(node);
        }

        @Override
        public @Nullable Throwable failure() throws InterruptedException {
            return node.isStopped() ? node.awaitStop() : null;
        }

        @Override
        public void close() {
            node.close();
        }
    }

    private static final class Host implements Participant {
        private final RaftHost host;
        private final Consumer<RaftHost> visitor;
        private volatile @Nullable Node replica;

        Host(RaftHost host, Consumer<RaftHost> visitor) {
            this.host = host;
            this.visitor = visitor;
        }

        @Override
        public CompletableFuture<RaftNode> calls() {
            return host.createGroup(GROUP, GROUP)
                    .thenCompose(_ -> host.node(GROUP))
                    .thenApply(node -> {
                        replica = new Node(node, _ -> {});
                        return node;
                    });
        }

        @Override
        public void maintain() {
            Objects.requireNonNull(replica).maintain();
            host.metrics();
            visitor.accept(host);
        }

        @Override
        public @Nullable Throwable failure() throws InterruptedException {
            if (host.isStopped()) {
                return host.awaitStop();
            }
            Node started = replica;
            return started == null ? null : started.failure();
        }

        @Override
        public void close() {
            host.close();
        }
    }

    private record Client(RaftClient client) implements Participant {
        @Override
        public CompletableFuture<RaftClient> calls() {
            return CompletableFuture.completedFuture(client);
        }

        @Override
        public void close() {
            client.close();
        }
    }

    private record HostClient(RaftHostClient client) implements Participant {
        @Override
        public CompletableFuture<RaftClient> calls() {
            return client.group(GROUP);
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
