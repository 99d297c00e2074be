package io.balsa.benchmarks.process;

import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.DistributedPeer;
import io.balsa.benchmarks.peer.Members;
import io.balsa.benchmarks.peer.NodeWork;
import io.balsa.benchmarks.peer.Peer;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.benchmarks.peer.Spec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.json.JsonMapper;

/** Three nodes of a peer, each in a process of a {@link Launcher}, with the client in this one. */
public final class ProcessCluster implements Cluster {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final int HEAP_MIB = 512;
    /** Room for hash maps while they grow, or for a table with its frozen version and its read-back. */
    private static final long HEAP_BYTES_PER_ACCOUNT = 144;

    private static final long HEAP_BYTES_PER_NAMED_ACCOUNT = 400;

    private static final long PATIENCE_NS = 120_000_000_000L;
    private static final long PAUSE_NS = 5_000_000;

    private final DistributedPeer peer;
    private final Spec spec;
    private final Launcher launcher;

    private ProcessCluster(DistributedPeer peer, Spec spec, Ground ground) {
        this.peer = peer;
        this.spec = spec;
        this.launcher = new Launcher(spec.directory(), ground);
    }

    /** @throws IllegalArgumentException when its nodes run in one process only */
    public static DistributedPeer distributed(Peer peer) {
        if (peer instanceof DistributedPeer distributed) {
            return distributed;
        }
        throw new IllegalArgumentException(peer.name() + " runs all its nodes in one process");
    }

    /** What the peer is told, and its processes. */
    public static String settings(DistributedPeer peer, Spec spec) {
        return peer.settings(spec) + ", a process of " + heapMib(spec) + "m heap for each node";
    }

    private static long heapMib(Spec spec) {
        return HEAP_MIB
                + (spec.accounts() * (spec.hasNames() ? HEAP_BYTES_PER_NAMED_ACCOUNT : HEAP_BYTES_PER_ACCOUNT) >> 20);
    }

    /** A ledger's heap is touched at the start, so that page faults do not count as pauses. */
    private static List<String> flags(Spec spec) {
        return spec.accounts() == 0 ? Launcher.heap(HEAP_MIB) : Launcher.heap(heapMib(spec), "-XX:+AlwaysPreTouch");
    }

    /** Starts the first {@code running} processes and does not wait for them. {@code ground}: closed with this. */
    public static ProcessCluster launch(DistributedPeer peer, Spec spec, Ground ground, int running)
            throws IOException {
        ProcessCluster cluster = new ProcessCluster(peer, spec, ground);
        try {
            for (int node = 0; node < Spec.NODES; node++) {
                NodeTask task = NodeTask.of(peer, spec, ground, node);
                BenchNode added = cluster.launcher.add(node, "node", task, flags(spec));
                if (node < running) {
                    added.start();
                    if (cluster.launcher.isRemote(node)) {
                        added.tell(JSON.writeValueAsString(RemoteTask.of(task)));
                    }
                }
            }
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts the processes and waits until all nodes take part and one leads. */
    public static ProcessCluster start(DistributedPeer peer, Spec spec, Ground ground) throws Exception {
        ProcessCluster cluster = launch(peer, spec, ground, Spec.NODES);
        try {
            cluster.settle();
            return cluster;
        } catch (IOException | RuntimeException | InterruptedException e) {
            cluster.close();
            throw e;
        }
    }

    public Spec spec() {
        return spec;
    }

    /** From its next start, that process on this machine runs a new node, of number {@link Spec#NODES}. Returns the new address. */
    public String replace(BenchNode node) throws IOException {
        Members members = ground().members().withReplacementOf(node.node());
        launcher.writeTask(node.node(), NodeTask.of(peer, spec, ground().directory(node.node()), members, Spec.NODES));
        return members.address(Spec.NODES, 0);
    }

    /** All, in order. */
    public List<BenchNode> nodes() {
        return launcher.nodes();
    }

    /** Where they stand. */
    public Ground ground() {
        return launcher.ground();
    }

    /** The node that leads; of several that believe so, who began last. Every node must answer. */
    public Optional<BenchNode> leader() throws IOException, InterruptedException {
        return leader(nodes());
    }

    /** The same among some, which must answer. */
    public static Optional<BenchNode> leader(List<BenchNode> among) throws IOException, InterruptedException {
        BenchNode leader = null;
        long sinceNs = 0;
        for (BenchNode node : among) {
            NodeFacts facts = node.facts();
            if (facts.leads() && (leader == null || facts.leaderSinceNs() - sinceNs > 0)) {
                leader = node;
                sinceNs = facts.leaderSinceNs();
            }
        }
        return Optional.ofNullable(leader);
    }

    /** Waits until all nodes take part, one leads, and all have applied what that one had. */
    public void settle() throws IOException, InterruptedException {
        await("one leader", this::isLed);
        awaitApplied(leader().orElseThrow().facts().applied());
    }

    /**
     * The same, where nodes that say that they ended by themselves are started again, as who runs them would do. A process that
     * died has no such excuse.
     *
     * @return how many were started
     */
    public int settleStartingAgain() throws IOException, InterruptedException {
        int[] started = {0};
        await("one leader", () -> {
            started[0] += startEnded();
            return isLed();
        });
        long applied = leader().orElseThrow().facts().applied();
        await("every node applying " + applied + " commands", () -> {
            started[0] += startEnded();
            return haveApplied(applied);
        });
        return started[0];
    }

    private int startEnded() throws IOException, InterruptedException {
        int started = 0;
        for (BenchNode node : nodes()) {
            if (node.facts().ended()) {
                node.destroy();
                node.awaitEnd();
                node.start();
                started++;
            }
        }
        return started;
    }

    /** Whether all take part, and one leads. */
    private boolean isLed() throws IOException, InterruptedException {
        List<NodeFacts> all = facts();
        return all.stream().allMatch(NodeFacts::ready)
                && all.stream().filter(NodeFacts::leads).count() == 1;
    }

    private boolean haveApplied(long commands) throws IOException, InterruptedException {
        return facts().stream().allMatch(facts -> facts.applied() >= commands);
    }

    /** Waits until every node applied so many commands. */
    public void awaitApplied(long commands) throws IOException, InterruptedException {
        await("every node applying " + commands + " commands", () -> haveApplied(commands));
    }

    /** Something that nodes are asked. */
    @FunctionalInterface
    public interface Condition {
        /** Whether it is so now. */
        boolean holds() throws IOException, InterruptedException;
    }

    /** @throws IllegalStateException when it does not come true in two minutes */
    public static void await(String what, Condition condition) throws IOException, InterruptedException {
        long beganNs = System.nanoTime();
        while (!condition.holds()) {
            if (System.nanoTime() - beganNs > PATIENCE_NS) {
                throw new IllegalStateException(what + " was waited for in vain for two minutes: what else runs on this"
                        + " machine may take all of its processors, or the settings given with --set do not work");
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Of all nodes, in order. Every node must answer. */
    public List<NodeFacts> facts() throws IOException, InterruptedException {
        List<NodeFacts> all = new ArrayList<>();
        for (BenchNode node : nodes()) {
            all.add(node.facts());
        }
        return all;
    }

    @Override
    public Session connect(Place place, Replies replies) throws Exception {
        if (place != Place.REMOTE) {
            throw new IllegalArgumentException("a client of nodes in other processes is remote");
        }
        return peer.connect(spec, ground().members(), replies);
    }

    @Override
    public AutoCloseable connectIdle() {
        return peer.connectIdle(spec, ground().members());
    }

    @Override
    public long[] applied() throws IOException, InterruptedException {
        return facts().stream().mapToLong(NodeFacts::applied).toArray();
    }

    @Override
    public long[] hashes() throws IOException, InterruptedException {
        return facts().stream().mapToLong(NodeFacts::hash).toArray();
    }

    @Override
    public long term() throws IOException, InterruptedException {
        long term = 0;
        for (BenchNode node : nodes()) {
            if (node.facts().ended()) {
                throw new IOException("node " + node.node() + " has ended by itself");
            }
            term = Math.max(term, node.term());
        }
        return term;
    }

    @Override
    public List<NodeWork> work() throws IOException, InterruptedException {
        List<NodeWork> all = new ArrayList<>();
        for (BenchNode node : nodes()) {
            all.add(node.work());
        }
        return all;
    }

    @Override
    public long compiledMs() throws IOException, InterruptedException {
        long sumMs = 0;
        for (BenchNode node : nodes()) {
            sumMs += Long.parseLong(node.ask(NodeMain.COMPILED));
        }
        return sumMs;
    }

    @Override
    public void onWriteBack() throws IOException, InterruptedException {
        for (BenchNode node : nodes()) {
            node.ask(NodeMain.WRITE_BACK);
        }
    }

    @Override
    public void close() throws IOException {
        launcher.close();
    }
}
