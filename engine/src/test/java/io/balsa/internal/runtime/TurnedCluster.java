package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClockEvent;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.Outcome;
import io.balsa.api.RaftListener;
import io.balsa.api.RemovedException;
import io.balsa.api.RoleName;
import io.balsa.api.StateMachine;
import io.balsa.config.AdmissionConfig;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.config.RaftConfig;
import io.balsa.config.SessionConfig;
import io.balsa.config.SnapshotConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.internal.peer.TransferWindows;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.request.Latencies;
import io.balsa.internal.restore.KeptLog;
import io.balsa.internal.restore.RestorePoint;
import io.balsa.internal.statemachine.Service;
import io.balsa.node.Counter;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.Transport;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemoryNetwork;
import io.balsa.testing.MemorySnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Whole nodes in one thread: their loops are turned one after the other, and time passes in steps. Same run every time. */
final class TurnedCluster {
    private static final long STEP_NS = 1_000_000;
    private static final int MAX_STEPS = 20_000;
    private static final long ABSENCE_NS = 1_200_000_000;

    final ManualClock clock = new ManualClock();
    final MemoryNetwork network = new MemoryNetwork();
    final Map<Integer, Node> nodes = new TreeMap<>();
    /** Wraps the transport of each node that starts from now on. */
    UnaryOperator<Transport> aroundTransports = UnaryOperator.identity();

    UnaryOperator<StateMachine> aroundMachines = UnaryOperator.identity();

    /** Runs the work on snapshots of each node that starts from now on. */
    Executor background = Runnable::run;
    /** Makes the listener of each node that starts from now on, by its id. */
    IntFunction<RaftListener> listeners = id -> new RaftListener() {
        @Override
        public void onClock(ClockEvent event, long ms) {
            clockEvents(id).add(event);
        }
    };

    /** Whether the state machines of nodes that start from now on hear session events. */
    boolean hearsSessions;

    /** Of the nodes that start from now on. */
    SessionConfig sessionConfig = SessionConfig.DEFAULT;

    RaftConfig raft;
    LimitsConfig limits;

    /** Of the journals that open from now on. */
    long maxSyncDelayNs;

    /** Of the state machines that start from now on. */
    int highestVersion;

    /** By how much the wall clocks of single nodes are ahead, by id. */
    final Map<Integer, Long> skewMs = new TreeMap<>();

    private final Map<Integer, MemoryDisk> disks = new TreeMap<>();
    private final Map<Integer, List<ClockEvent>> clockEvents = new TreeMap<>();
    private final BufferPool pool;
    private final Latencies latencies = new Latencies();
    private final TransferWindows windows =
            new TransferWindows(SnapshotConfig.builder().build().transferWindowBytes());
    private final int size;
    private AdmissionConfig admission = AdmissionConfig.DEFAULT;
    private int lives;
    private int firstVersion;
    private long operatorMs = Duration.ofDays(20_000).toMillis();
    private final Map<Integer, MemorySnapshotStore> stores = new TreeMap<>();

    @Nullable
    SnapshotConfig snapshots;

    /** One node of the cluster in one life. */
    final class Node {
        final int id;
        final Adder adder = new Adder();
        final SessionRecorder sessions = new SessionRecorder(adder);
        final MemoryJournal journal;
        final Transport transport;
        final NodeLoop loop;
        final CallForms calls;
        final ClusterCalls cluster;
        /** How long its longest turn took so far, by the clock of the cluster. */
        long longestTurnNs;
        /** What made it end by itself. */
        @Nullable
        RemovedException removal;

        Node(int id, Membership initial) {
            this.id = id;
            this.journal = new MemoryJournal(disks.computeIfAbsent(id, unused -> new MemoryDisk()));
            journal.maxSyncDelayNs(maxSyncDelayNs);
            this.transport = aroundTransports.apply(network.transport(id));
            adder.highestVersion = highestVersion;
            Service service = Service.of(aroundMachines.apply(hearsSessions ? sessions : adder), sessionConfig);
            ReplicaAssembly assembly = new ReplicaAssembly(
                    new NodeIdentity("test", 0, id),
                    initial,
                    raft,
                    limits,
                    journal,
                    transport,
                    service,
                    skewed(id, clock.clocks(31L * id + 1009L * lives++)));
            assembly.admission(admission, null);
            if (snapshots != null) {
                assembly.restoreFrom(store(id), snapshots, background);
            }
            if (pool.isElastic()) {
                assembly.bufferPool(pool)
                        .sharedDisk()
                        .sharedLatencies(latencies)
                        .transferWindows(windows);
            }
            this.loop = assembly.listener(listeners.apply(id)).assemble();
            if (firstVersion > 0) {
                loop.parts.version.imitate(firstVersion);
            }
            this.calls = loop.pendingCalls().forms();
            this.cluster = new ClusterCalls(calls);
        }

        CompletableFuture<Outcome> add(long number) {
            return calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(number)), 0, Long.BYTES);
        }

        CompletableFuture<Outcome> submit(byte[] command) {
            return calls.call(CallForms.SUBMIT, new UnsafeBuffer(command), 0, command.length);
        }

        CompletableFuture<Outcome> sum() {
            return calls.call(CallForms.QUERY, new UnsafeBuffer(new byte[0]), 0, 0);
        }

        boolean isLeader() {
            return loop.raft().role() == RoleName.LEADER;
        }

        long count(Counter counter) {
            return loop.counters().get(counter);
        }

        void turn() {
            long beganNs = clock.nowNs();
            try {
                loop.turn();
            } catch (RemovedException e) {
                removal = e;
                nodes.remove(id);
                loop.finish(false);
            }
            longestTurnNs = Math.max(longestTurnNs, clock.nowNs() - beganNs);
            loop.pendingCalls().completions().drain();
        }
    }

    TurnedCluster(int size) {
        this(size, TestConfigs.raft(), TestConfigs.limits());
    }

    TurnedCluster(int size, RaftConfig raft, LimitsConfig limits) {
        this(size, raft, limits, BufferPool.NONE);
    }

    TurnedCluster(int size, RaftConfig raft, LimitsConfig limits, BufferPool pool) {
        this.pool = pool;
        this.size = size;
        this.raft = raft;
        this.limits = limits;
        for (int id = 1; id <= size; id++) {
            start(id);
        }
    }

    /** What a node reported in all its lives, unless {@link #listeners} was replaced. */
    List<ClockEvent> clockEvents(int id) {
        return clockEvents.computeIfAbsent(id, unused -> new ArrayList<>());
    }

    private Clocks skewed(int id, Clocks right) {
        return new Clocks(right.monotonic(), () -> right.wall().time() + skewMs.getOrDefault(id, 0L), right.random());
    }

    /** Before the first turn: all nodes start anew, with journals of these kinds in the order of their ids. */
    void useJournals(MemoryDisk.Kind... kinds) {
        for (Node node : List.copyOf(nodes.values())) {
            kill(node);
            Objects.requireNonNull(disks.get(node.id)).kind = kinds[node.id - 1];
            start(node.id);
        }
    }

    /** Before the first turn: all nodes start anew with so long a queue that they take the first batches of any sender whole. */
    TurnedCluster withoutSlowStart() {
        admission = new AdmissionConfig(Duration.ofHours(1).toNanos());
        List<Node> all = List.copyOf(nodes.values());
        all.forEach(this::kill);
        lives = 0;
        all.forEach(node -> start(node.id));
        return this;
    }

    /** Before the first turn: the log begins as if that wire version's release had written its first entry, and no node migrates it. */
    void beginLogWith(int version) {
        firstVersion = version;
        nodes.values().forEach(node -> node.loop.parts.version.imitate(version));
    }

    /** Nodes that start from now on are of this release again, and migrate the log that {@link #beginLogWith} has begun. */
    void installThisRelease() {
        firstVersion = 0;
    }

    /** All nodes start anew with empty directories, and then as {@link #beginLogWith}. */
    void beginAnewWith(int version) {
        List<Node> all = List.copyOf(nodes.values());
        all.forEach(this::kill);
        all.forEach(node -> empty(node.id));
        all.forEach(node -> start(node.id));
        beginLogWith(version);
    }

    /** All nodes start anew, with journals that keep notes. */
    void keepNotes() {
        for (Node node : List.copyOf(nodes.values())) {
            kill(node);
            disks.computeIfAbsent(node.id, unused -> new MemoryDisk()).keepNotes();
            start(node.id);
        }
    }

    /** Nodes that start from now on keep snapshots. */
    void keepSnapshots(SnapshotConfig config) {
        snapshots = config;
    }

    MemorySnapshotStore store(int id) {
        return stores.computeIfAbsent(id, unused -> new MemorySnapshotStore());
    }

    Node start(int id) {
        return start(id, MemoryNetwork.membership(size));
    }

    /** The next life of a node that does not run begins with nothing. @return what puts back what was there */
    Runnable takeDirectory(int id) {
        MemoryDisk disk = disks.remove(id);
        MemorySnapshotStore store = stores.remove(id);
        return () -> {
            disks.put(id, disk);
            stores.put(id, store == null ? new MemorySnapshotStore() : store);
        };
    }

    /** The next life of a node that does not run begins with a new directory, which keeps notes. */
    void empty(int id) {
        takeDirectory(id);
        disks.computeIfAbsent(id, unused -> new MemoryDisk()).keepNotes();
    }

    /** An empty node that knows nobody but itself, and does not vote before others take it for who it is. */
    Node join(int id) {
        disks.computeIfAbsent(id, unused -> new MemoryDisk()).keepNotes();
        return start(id, new Membership(List.of(), List.of(), List.of(member(id))));
    }

    /** A remote client, which the test turns. */
    ClientLoop client(PendingCalls pendingCalls) {
        return new ClientLoop(
                new ClientSettings(
                        "test",
                        0,
                        List.of(MemoryNetwork.address(1), MemoryNetwork.address(2)),
                        TestConfigs.limits(),
                        LoopConfig.builder().build(),
                        new ClientSettings.Times(100 * STEP_NS, 50 * STEP_NS, 200 * STEP_NS)),
                network.client(),
                pendingCalls,
                clock::nowNs,
                4711);
    }

    static Member member(int id) {
        return new Member(id, MemoryNetwork.address(id), Member.DEFAULT_PRIORITY);
    }

    Node start(int id, Membership initial) {
        Node node = new Node(id, initial);
        nodes.put(id, node);
        return node;
    }

    /** The node is gone at once, as by a crash of its process; what it wrote stays. */
    void kill(Node node) {
        nodes.remove(node.id);
        node.journal.close();
        node.transport.close();
    }

    /** An operator goes from machine to machine, and needs a minute for each. Clients do not see all of it pass. */
    private long wallMs() {
        clock.advanceNs(ABSENCE_NS);
        operatorMs += Duration.ofMinutes(1).toMillis();
        return operatorMs;
    }

    /** All nodes are gone for good, and others begin with a backup: the newest snapshot of that store. */
    void restore(MemorySnapshotStore backups) throws IOException {
        RestorePoint backup = newestIn(backups);
        List.copyOf(nodes.values()).forEach(this::kill);
        for (int id = 1; id <= size; id++) {
            MemoryDisk disk = new MemoryDisk();
            disks.put(id, disk);
            stores.put(id, new MemorySnapshotStore());
            try (MemoryJournal journal = new MemoryJournal(disk, store(id))) {
                new KeptLog(backup, journal, MemoryNetwork.membership(size))
                        .write(0, limits.maxCommandLength(), this::wallMs);
            }
            start(id);
        }
    }

    /** The directory of a node that does not run is replaced by a new one with notes, which begins with the newest snapshot of that store. */
    void restore(int id, MemorySnapshotStore backups, Membership members) throws IOException {
        restore(id, newestIn(backups), members);
    }

    static RestorePoint newestIn(MemorySnapshotStore backups) throws IOException {
        SnapshotHead head = backups.list().getFirst();
        return RestorePoint.of("the backup", head, () -> backups.open(head));
    }

    /** The directory of a node that does not run is replaced by a new one with notes, which has the log up to that point. */
    void restore(int id, RestorePoint point, Membership members) throws IOException {
        empty(id);
        try (MemoryJournal journal = open(id)) {
            new KeptLog(point, journal, members).write(0, limits.maxCommandLength(), this::wallMs);
        }
    }

    /** All others are gone for good, and this one, which does not run, becomes a cluster of its own. */
    void recover(int id) throws IOException {
        List.copyOf(nodes.values()).forEach(this::kill);
        Membership alone = Membership.of(List.of(member(id)));
        try (MemoryJournal journal = open(id)) {
            new OfflineLog(journal, this::wallMs).goOnAlone(id, alone);
        }
        start(id, alone);
    }

    /** The journal of a node that does not run. */
    MemoryJournal open(int id) {
        return new MemoryJournal(Objects.requireNonNull(disks.get(id)), store(id));
    }

    void turn() {
        List.copyOf(nodes.values()).forEach(Node::turn);
        clock.advanceNs(STEP_NS);
    }

    /** So much time passes for the sessions, and for no timer. */
    void ageSessions(Duration time) {
        for (Node node : nodes.values()) {
            // As on a host that takes back a pause which it has reported.
            node.loop.parts.proposals.expiry.onResumed(clock.nowNs(), time.toNanos(), true);
            node.loop.parts.proposals.expiry.onResumed(clock.nowNs(), 0, true);
        }
    }

    void turns(int count) {
        for (int i = 0; i < count; i++) {
            turn();
        }
    }

    void until(String what, BooleanSupplier condition) {
        for (int step = 0; step < MAX_STEPS; step++) {
            if (condition.getAsBoolean()) {
                return;
            }
            turn();
        }
        assertThat(condition.getAsBoolean()).as(what).isTrue();
    }

    /** Turns until there is one leader that all follow and that committed in its term. */
    Node leader() {
        until(
                "a leader",
                () -> nodes.values().stream().filter(Node::isLeader).count() == 1
                        && nodes.values().stream().allMatch(this::isFollowing));
        return nodes.values().stream().filter(Node::isLeader).findFirst().orElseThrow();
    }

    /** The first command of a process waits until its session is open. */
    void openSession(Node node) {
        assertThat(outcome(node.add(0)).isApplied()).isTrue();
    }

    Node follower() {
        Node leader = leader();
        return nodes.values().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();
    }

    <T> T outcome(CompletableFuture<T> future) {
        until("an outcome", future::isDone);
        return future.join();
    }

    /** Whoever does not vote need not follow. */
    private boolean isFollowing(Node node) {
        if (node.loop.raft().membership().voters().stream().noneMatch(voter -> voter.id() == node.id)) {
            return true;
        }
        Node leader = nodes.get(node.loop.raft().leaderId());
        return leader != null
                && leader.isLeader()
                && leader.loop.raft().term() == node.loop.raft().term()
                && node.loop.raft().commitIndex() >= leader.loop.raft().readIndex();
    }
}
