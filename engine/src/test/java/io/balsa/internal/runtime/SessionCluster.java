package io.balsa.internal.runtime;

import io.balsa.RaftClient;
import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.config.LoopConfig;
import io.balsa.config.RaftConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Heard;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.client.SessionTerms;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.ClientTransport;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Three nodes that keep snapshots and hear session events, and client processes that come and go. */
final class SessionCluster {
    static final long TIMEOUT_NS = 60_000_000_000L;
    static final long SESSION_MS = 1_000;

    final TurnedCluster nodes;
    /** The wire version of the clients that start from now on. */
    int clientVersion = MessageHeaderEncoder.SCHEMA_VERSION;

    /** Their session timeout. */
    long sessionMs = SESSION_MS;

    private final List<Remote> running = new ArrayList<>();
    private int processes;

    /** A client process. */
    final class Remote {
        final MemoryClientTransport transport = nodes.network.client();
        final Heard heard = new Heard();
        final List<RaftClient.LostResults> losses = new ArrayList<>();
        final CallForms calls;
        List<Long> heardAtLastLoss = List.of();
        boolean isPaused;
        int framesPerTurn = Integer.MAX_VALUE;
        private final PendingCalls pending;
        private final ClientLoop loop;

        private Remote(@Nullable SessionTerms kept, int firstNode, boolean readsFromFollowers) {
            ClientSettings settings = new ClientSettings(
                    "test",
                    0,
                    IntStream.range(0, 3)
                            .mapToObj(i -> MemoryNetwork.address(1 + (firstNode - 1 + i) % 3))
                            .toList(),
                    TestConfigs.limits(),
                    LoopConfig.builder().build(),
                    new ClientSettings.Times(100_000_000, 50_000_000, 200_000_000),
                    null,
                    kept,
                    readsFromFollowers,
                    false,
                    (seen, seenTerm, last, lastTerm) -> {
                        losses.add(new RaftClient.LostResults(seen, seenTerm, last, lastTerm));
                        heardAtLastLoss = List.copyOf(heard.numbers);
                    },
                    true);
            pending = new PendingCalls(settings.limits(), nodes.clock::nowNs, ++processes, CallEvents.logged());
            loop = new ClientLoop(
                    settings,
                    EarlierRelease.asking(clientVersion, paced(transport)),
                    pending,
                    nodes.clock::nowNs,
                    Long.MAX_VALUE - processes);
            loop.deliverTo(heard);
            loop.closeSessionAtEnd();
            calls = pending.forms();
            running.add(this);
        }

        private ClientTransport paced(ClientTransport real) {
            InvocationHandler handler = (_, method, arguments) -> method.getName()
                            .equals("poll")
                    ? real.poll(
                            (ClientTransport.FrameHandler) arguments[0], Math.min((int) arguments[1], framesPerTurn))
                    : method.invoke(real, arguments);
            return (ClientTransport) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {ClientTransport.class}, handler);
        }

        /** As a batch of its own, while the nodes stand still. */
        void send(byte[] command) {
            var _ = calls.call(CallForms.SUBMIT, new UnsafeBuffer(command), 0, command.length);
            loop.turn();
        }

        Outcome submit(byte[] command) {
            return await(calls.call(CallForms.SUBMIT, new UnsafeBuffer(command), 0, command.length));
        }

        Outcome read(Freshness freshness) {
            return await(calls.read(freshness, new UnsafeBuffer(new byte[0]), 0, 0, 1_000_000_000));
        }

        SessionCalls.Name session() {
            return answer(calls.session().name(TIMEOUT_NS));
        }

        /** A future that another thread completes: the cluster's time stands still meanwhile. */
        <T> T answer(CompletableFuture<T> question) {
            until("an open session", () -> !calls.session().hasQuestions());
            return question.join();
        }

        void crash() {
            running.remove(this);
            transport.close();
        }

        /** It goes on with the calls that it has. */
        void beginToClose() {
            loop.refuseCalls();
        }

        void close() {
            beginToClose();
            until("the end of the client", loop::isQuiet);
            running.remove(this);
            loop.finish(true);
        }
    }

    SessionCluster() {
        this(TestConfigs.raft());
    }

    SessionCluster(RaftConfig raft) {
        nodes = new TurnedCluster(3, raft, TestConfigs.limits());
        nodes.keepSnapshots(TestConfigs.snapshots(1 << 20));
        nodes.hearsSessions = true;
        restartAll();
    }

    /** Clients for the nodes of another fixture. */
    SessionCluster(TurnedCluster nodes) {
        this.nodes = nodes;
    }

    /** Before the first turn. */
    SessionCluster withoutSlowStart() {
        nodes.withoutSlowStart();
        return this;
    }

    void restartAll() {
        List<Node> all = List.copyOf(nodes.nodes.values());
        all.forEach(nodes::kill);
        all.forEach(node -> nodes.start(node.id));
    }

    void snapshotAll() {
        pass(200);
        nodes.nodes.values().forEach(node -> node.loop.wantSnapshot());
        pass(10);
    }

    Remote client() {
        return client(1);
    }

    Remote client(int firstNode) {
        return new Remote(null, firstNode, false);
    }

    Remote keptAlive() {
        return new Remote(new SessionTerms(sessionMs, null, 0), 1, false);
    }

    Remote resume(SessionCalls.Name session, long lastMessage) {
        return new Remote(new SessionTerms(sessionMs, session, lastMessage), 1, false);
    }

    Remote reader(Node first) {
        return new Remote(null, first.id, true);
    }

    <T> T await(CompletableFuture<T> future) {
        until("an outcome", future::isDone);
        return future.join();
    }

    void until(String what, BooleanSupplier condition) {
        nodes.until(what, () -> {
            turnClients();
            return condition.getAsBoolean();
        });
    }

    void pass(long ms) {
        for (int i = 0; i < ms; i++) {
            turnClients();
            nodes.turn();
        }
    }

    /** The nodes get no processor. */
    void passWithoutNodes(long ms) {
        for (int i = 0; i < ms; i++) {
            turnClients();
            nodes.clock.advanceNs(1_000_000);
        }
    }

    private void turnClients() {
        for (Remote client : running) {
            if (!client.isPaused) {
                client.loop.turn();
                client.pending.completions().drain();
            }
        }
    }
}
