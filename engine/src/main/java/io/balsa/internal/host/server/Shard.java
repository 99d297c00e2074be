package io.balsa.internal.host.server;

import io.balsa.api.Member;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.config.BalsaConfig;
import io.balsa.config.DivergenceConfig;
import io.balsa.config.HostConfig;
import io.balsa.config.RaftConfig;
import io.balsa.internal.divergence.HashBudget;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.internal.eventloop.Loop;
import io.balsa.internal.feed.EventMemory;
import io.balsa.internal.host.HostReport;
import io.balsa.internal.host.RunQueue;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.membership.StopNote;
import io.balsa.internal.peer.TransferWindows;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.request.ClientMemory;
import io.balsa.internal.request.Latencies;
import io.balsa.internal.request.MessageBudget;
import io.balsa.internal.runtime.LoopView;
import io.balsa.internal.runtime.NodeHandle;
import io.balsa.internal.runtime.ShardWatchdog;
import io.balsa.internal.statemachine.ResultMemory;
import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.spi.Arrivals;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of a host. A round reads the transport and the journal, turns the groups that have work, and then writes one journal record,
 * requests one sync and flushes the transport once for all of them. Its thread is the carrier of the groups' virtual threads.
 */
public final class Shard implements Loop {
    static final String LOGGER = "io.balsa.host";

    /** After so long a round ends although groups are ready, so that what they sent leaves and heartbeats are heard. */
    private static final long ROUND_NS = 1_000_000;

    private static final long LONGEST_ROUND_NS = 10_000_000;
    /** Polls of the transport in a round. Each takes a few frames from every link. */
    private static final int POLLS_PER_ROUND = 32;

    private static final int TASKS_PER_ROUND = 4096;

    private static final long LIVELY_NS = 20_000_000;

    /** The queue reports no idle time while paced groups wait, although none may be due. */
    private static final long SHORTEST_WAIT_NS = 20_000;

    final HostSetup setup;
    final ReplicaObserver observer;
    final HostConfig hostConfig;
    /** Of all groups but the catalogue. */
    final RaftConfig groupConfig;

    final BufferPool pool;
    final ClientMemory.Budget clientBudget;
    final MessageBudget messageBudget;
    final ResultMemory.Total retainedResults = new ResultMemory.Total();
    final HashBudget hashBudget;
    final EventMemory eventMemory;
    final TransferWindows transferWindows;
    final BackgroundTasks tasks;
    final SnapshotScheduler snapshotScheduler;
    final RunQueue<Replica> queue;
    final HostLoad load;
    final GroupLoads groupLoads = new GroupLoads();
    final HostLinks hosts;
    final LinkQueues<Replica> linkQueues;
    final LocalCatalogue localCatalogue;
    final Placement placement;
    final HostReadmission readmission;
    final RemovalProofs removalProofs;
    final FailedJoins failedJoins = new FailedJoins(this);
    final MembershipReads membershipReads = new MembershipReads(this);
    final Catalogue catalogue = new Catalogue();
    final HostSecurity security = new HostSecurity(this);
    final ReplicaWakeups wakeups = new ReplicaWakeups(this);
    final Latencies latencies = new Latencies();

    /** The replica whose turn it is, for {@link ShardWatchdog}. */
    final AtomicReference<@Nullable Replica> running = new AtomicReference<>();

    /** Called in the background for each replica that starts. Set before the first round. */
    Function<GroupSpec, @Nullable GroupListeners> groupListeners = _ -> null;

    /** Set by {@link SnapshotRound}. */
    HostReport.Snapshots snapshots = HostReport.Snapshots.NONE;

    private final ConcurrentLinkedQueue<Runnable> posted = new ConcurrentLinkedQueue<>();

    /** How many of the posted tasks are from {@link #request}. */
    private final AtomicInteger requests = new AtomicInteger();

    private final List<SnapshotRound> snapshotRounds = new ArrayList<>();
    private final Replicas replicas;
    private final Balancer balancer;
    private final BlockedReplicas blocked;
    final DiskWatchdog disk;
    final HostStart start;
    private final HostRouter router = new HostRouter(this);
    private final SharedJournal journal;
    private final Transport transport;
    private final Replica catalogueReplica;
    private Runnable wakeup = () -> {};
    private volatile boolean hasEnded;
    private boolean isReconciled;
    private boolean isStopping;
    private long livelyAtNs;
    /** When the last of the rounds is due for which leaders hold entries. */
    private long holdsUntilNs;

    private long turns;

    /** The cluster's version that the catalogue had stored in the last round. */
    private int storedVersion;

    private long holdCheckedAtNs;

    public Shard(HostSetup setup) {
        this(setup, ReplicaObserver.NONE);
    }

    public Shard(HostSetup setup, ReplicaObserver observer) {
        this.observer = observer;
        this.setup = setup;
        journal = setup.journal();
        transport = setup.transport();
        setup.clocks().alarm().queries().flushWith(transport::flush);
        hostConfig = setup.config().section(HostConfig.class);
        groupConfig = ofGroups(setup.config().raft());
        pool = new BufferPool(hostConfig.maxIdleBufferBytes(), tailBudget(groupConfig));
        clientBudget = new ClientMemory.Budget(setup.config().limits());
        messageBudget = new MessageBudget(setup.config().sessions().messages());
        transferWindows = new TransferWindows(setup.config().snapshots().transferWindowBytes());
        eventMemory = new EventMemory(setup.config().limits());
        hashBudget = new HashBudget(setup.config().section(DivergenceConfig.class));
        tasks = new BackgroundTasks(setup.background());
        long nowNs = nowNs();
        snapshotScheduler = new SnapshotScheduler(journal.snapshots(), tasks, wakeups, nowNs);
        livelyAtNs = nowNs;
        holdsUntilNs = nowNs;
        disk = new DiskWatchdog(journal, groupConfig, nowNs);
        start = new HostStart(this, nowNs);
        holdCheckedAtNs = nowNs;
        blocked = new BlockedReplicas("host " + setup.config().cluster().nodeId(), groupConfig);
        queue = new RunQueue<>(hostConfig.wakeRate(), groupConfig.electionTimeoutNs() / 4, nowNs);
        load = new HostLoad(groupConfig, hostConfig.maxTurnDelayNs(), nowNs);
        hosts = new HostLinks(setup, identity(setup.config()), load, nowNs, wakeups);
        linkQueues = new LinkQueues<>(transport, hosts);
        localCatalogue = new LocalCatalogue(this);
        placement = new Placement(catalogue, localCatalogue, hosts, this::memberHosts);
        removalProofs = new RemovalProofs(this);
        balancer = new Balancer(this);
        catalogue.answerDefaults(balancer::defaults);
        replicas = new Replicas(this);
        catalogueReplica = replicas.catalogueReplica;
        readmission = new HostReadmission(this, replicas);
        hosts.isReplaced =
                StopNote.of(catalogueReplica.journal.note(StopNote.NOTE)).isStopped();
    }

    /** Of the host's journal and transport. Its group id keeps a host and a single node out of each other's directories. */
    public static NodeIdentity identity(BalsaConfig config) {
        return new NodeIdentity(
                config.cluster().name(), Catalogue.GROUP_ID, config.cluster().nodeId());
    }

    /** The limits of the journal that the groups share. */
    public static SharedJournal.Settings journalSettings(HostConfig config) {
        HostConfig.Journal limits = config.journal();
        return new SharedJournal.Settings(
                limits.groupRoundBytes(),
                limits.roundBytes(),
                limits.readBytes(),
                limits.retainedBytes(),
                limits.snapshotBytes());
    }

    /**
     * A group does not wait for its founders, so that it can be created while a host is down. The catalogue sees to it that it is founded
     * only once: a host that has lost its data starts no replica until it is readmitted, and then only joins.
     */
    private static RaftConfig ofGroups(RaftConfig config) {
        return config.toBuilder().changes(config.changes().bootstrapWaitNs(0)).build();
    }

    /** So much the tails of all groups hold for members that lag. */
    private static long tailBudget(RaftConfig config) {
        return Math.min(2L * config.tailBytes(), Runtime.getRuntime().maxMemory() / 8);
    }

    /** Sets what wakes the shard when it sleeps. Before the first round. */
    public void onWork(Runnable wake) {
        wakeup = wake;
        tasks.onResult(wake);
    }

    @Override
    public int turn() {
        long nowNs = nowNs();
        latencies.beforeTurn(nowNs, isLively());
        hosts.onTime(nowNs);
        groupLoads.poll(nowNs);
        int work = receive() + pollJournal(nowNs) + tasks.poll() + runPosted(TASKS_PER_ROUND);
        hosts.poll(!isStopping && readmission.isAdmitted(), disk.poll(nowNs, hosts));
        readmission.poll(nowNs);
        replicas.poll(nowNs);
        localCatalogue.poll(nowNs);
        removalProofs.poll(nowNs);
        pollSnapshotRounds(nowNs);
        queue.collect(nowNs);
        load.onRound(nowNs, queue.waitNs());
        // Its calls and its heartbeats must not wait for thousands of other groups.
        if (queue.moveToFront(catalogueReplica)) {
            run(queue.next());
            work++;
        }
        if (catalogueReplica.loop() instanceof LoopView loop) {
            hosts.isReplaced |= loop.isReplaced();
            hosts.origin = loop.raft().envelope().own().origin();
        }
        work += hosts.isReplaced ? runCatalogueAlone() : runGroups(nowNs);
        membershipReads.poll();
        // The followers write while this host does.
        work += transport.flushEarly();
        work += journal.flush();
        disk.syncs.afterWrites(journal.isSyncing());
        work += transport.flush();
        blocked.report();
        balancer.poll(nowNs);
        start.poll(nowNs);
        pollVersion(nowNs);
        if (work > 0) {
            latencies.afterTurn(nowNs, setup.clocks().monotonic());
        }
        return work + queue.size();
    }

    /**
     * Rule 80: the catalogue raises the cluster's version, and the groups follow. A host can only be rolled back as a whole, so a hold on any
     * group holds the catalogue too.
     */
    private void pollVersion(long nowNs) {
        LoopView loop = storedVersion == MessageHeaderEncoder.SCHEMA_VERSION ? null : catalogueLoop();
        if (loop != null && loop.service().clusterVersion() > storedVersion) {
            storedVersion = loop.service().clusterVersion();
            replicas.all().stream().filter(Replica::leads).forEach(queue::addPaced);
        } else if (loop != null && nowNs - holdCheckedAtNs >= groupConfig.electionTimeoutNs()) {
            holdCheckedAtNs = nowNs;
            hosts.holdUpgrade(start.awaited() != null || !groupsHoldingVersion().isEmpty());
        }
    }

    /** Empty once the version is that of this release. */
    List<String> groupsHoldingVersion() {
        return replicas.all().stream()
                .filter(replica -> storedVersion < MessageHeaderEncoder.SCHEMA_VERSION && mayBeHeld(replica))
                .map(replica -> replica.isCatalogue() ? "the catalogue" : replica.spec.name())
                .toList();
    }

    /** A replica that has not caught up, or failed before it did, may not know of its hold. */
    private static boolean mayBeHeld(Replica replica) {
        if (replica.hasEnded() && replica.failure() == null) {
            return false;
        }
        return !(replica.loop() instanceof LoopView loop)
                || !loop.raft().readiness().hasBeenReady()
                || loop.service().version().isHeld();
    }

    /** The version in force in the catalogue; 0 until that has applied an entry. */
    int clusterVersion() {
        return catalogueLoop() instanceof LoopView loop && loop.appliedIndex() > 0 ? loop.clusterVersion() : 0;
    }

    /** Whether the catalogue, whose members are all hosts, has agreed to batches. */
    boolean allHostsStoreBatches() {
        return catalogueLoop() instanceof LoopView loop && loop.service().hasBatches();
    }

    private int pollJournal(long nowNs) {
        int work = journal.poll(wakeups);
        snapshotScheduler.poll(nowNs, storedVersion >= RuleVersions.BUNDLED_SNAPSHOTS);
        return work;
    }

    private int receive() {
        int work = 0;
        int polled;
        int polls = 0;
        do {
            polled = transport.poll(router, setup.config().limits().framesPerTurn());
            work += polled;
        } while (polled > 0 && ++polls < POLLS_PER_ROUND);
        return work;
    }

    /** Between the turns of groups. */
    void begin(SnapshotRound round) {
        if (!round.poll(nowNs())) {
            snapshotRounds.add(round);
        }
    }

    private void pollSnapshotRounds(long nowNs) {
        if (!snapshotRounds.isEmpty()) {
            snapshotRounds.removeIf(round -> round.poll(nowNs));
        }
    }

    boolean hasEnded() {
        return hasEnded;
    }

    private int runPosted(int limit) {
        int count = 0;
        for (Runnable task; count < limit && (task = posted.poll()) != null; ) {
            task.run();
            count++;
        }
        return count;
    }

    /** Until it ends the host. The groups get no more turns. */
    private int runCatalogueAlone() {
        queue.add(catalogueReplica);
        return 0;
    }

    private int runGroups(long roundNs) {
        long beganNs = nowNs();
        // The groups get as much time as the round has taken so far, or a busy catalogue would starve them.
        long limitNs = Math.clamp(Math.max(beganNs - roundNs, load.roundNs()), ROUND_NS, LONGEST_ROUND_NS);
        int sent = linkQueues.beginRound() ? runWaitingForLinks(beganNs + limitNs / 2) : 0;
        int count = 0;
        for (int left = queue.size(); left > 0 && (count == 0 || nowNs() - beganNs < limitNs); left--) {
            run(queue.next());
            count++;
            if (observer.isRoundOver()) {
                break;
            }
        }
        snapshotScheduler.onTurns(sent + count, load.isBusy());
        if (sent + count > 0) {
            load.onTurns(nowNs() - beganNs);
        }
        if (!isReconciled && catalogueReplica.loop() != null) {
            isReconciled = true;
            catalogue.listen(replicas);
            replicas.onRestored();
        }
        return sent + count;
    }

    /** Before the other groups, which would take the room. */
    private int runWaitingForLinks(long untilNs) {
        int count = 0;
        for (Replica replica = linkQueues.next(); replica != null; ) {
            if (!replica.hasEnded()) {
                queue.add(replica);
                queue.moveToFront(replica);
                run(queue.next());
            }
            count += linkQueues.afterTurn() ? 1 : 0;
            replica = nowNs() - untilNs < 0 && !observer.isRoundOver() ? linkQueues.next() : null;
        }
        return count;
    }

    private void run(Replica replica) {
        turns += replica.isCatalogue() ? 0 : 1;
        observer.beforeStep(replica);
        running.setRelease(replica);
        boolean isBlocked = !replica.resume();
        running.setRelease(null);
        if (isBlocked) {
            setup.clocks().alarm().queries().onBlocked();
        }
        observer.afterStep(replica);
        if (isBlocked != replica.isBlocked) {
            blocked.onBlocked(replica, isBlocked);
        }
        if (replica.hasEnded() && !isBlocked) {
            replicas.onEnded(replica);
        }
    }

    /** Null between the turns of groups. Any thread. */
    ShardWatchdog.@Nullable Turn runningTurn() {
        return running.get() instanceof Replica replica ? BlockedReplicas.turnOf(replica) : null;
    }

    /** This host's replica of a group; null when it has none. */
    public @Nullable Replica find(int groupId) {
        return replicas.find(groupId);
    }

    /** The members of the catalogue. Its leader keeps a link to a removed host for a while, so the links are not the measure. */
    List<Integer> memberHosts() {
        LoopView loop = catalogueReplica.loop();
        return loop == null
                ? List.of()
                : loop.raft().membership().all().stream().map(Member::id).toList();
    }

    /** Null while the catalogue's replica starts. */
    @Nullable
    LoopView catalogueLoop() {
        return catalogueReplica.loop();
    }

    /** All replicas, the catalogue's too. */
    public Collection<Replica> replicas() {
        return replicas.all();
    }

    long nowNs() {
        return setup.clocks().monotonic().nanoTime();
    }

    void onTurn(boolean isLively) {
        if (isLively) {
            livelyAtNs = hosts.nowNs();
        }
    }

    /** Gives a leader that holds entries a turn when its next round is due. */
    void awaitRound(Replica leader, long dueNs) {
        queue.addAt(leader, dueNs);
        holdsUntilNs = dueNs - holdsUntilNs > 0 ? dueNs : holdsUntilNs;
    }

    /** Gives a replica a turn. Any thread. */
    void signal(Replica replica) {
        if (queue.signal(replica)) {
            wakeup.run();
        }
    }

    /** Runs something on the shard, between the turns of groups. Any thread. */
    void post(Runnable task) {
        posted.add(task);
        wakeup.run();
        if (hasEnded && posted.remove(task)) {
            task.run();
        }
    }

    /**
     * Posts a task for a caller that does not wait, and so could queue any number while the shard is stalled. There is room for a lookup of
     * every group at once. The task passes its result to the consumer that it is given. Any thread.
     */
    <T> CompletableFuture<T> request(Consumer<Consumer<T>> task) {
        int limit = Math.max(setup.config().limits().maxPendingCalls(), hostConfig.maxGroups());
        if (requests.incrementAndGet() > limit) {
            requests.decrementAndGet();
            return CompletableFuture.failedFuture(new IllegalStateException("host " + hosts.self() + " has " + limit
                    + " unanswered requests; wait for them, or raise balsa.limits.max-pending-calls above that"));
        }
        CompletableFuture<T> answer = new CompletableFuture<>();
        post(() -> {
            requests.decrementAndGet();
            task.accept(value -> complete(answer, value));
        });
        return answer;
    }

    private <T> CompletableFuture<T> ask(Supplier<T> question) {
        return request(onResult -> onResult.accept(question.get()));
    }

    private <T> void complete(CompletableFuture<T> answer, T value) {
        setup.completers().execute(() -> answer.complete(value));
    }

    /** Completed once the catalogue's replica runs. Any thread. */
    public CompletableFuture<NodeHandle> catalogueStarted() {
        return catalogueReplica.started;
    }

    /** The id of the newest group of that name that has a replica here; 0 for none. Any thread. */
    public CompletableFuture<Integer> idOf(String name) {
        return ask(() -> replicas.idOf(name));
    }

    /** The replica of a group that the catalogue here has, which starts at once if it has not yet. Any thread. */
    public CompletableFuture<NodeHandle> handle(int groupId) {
        return ask(() -> {
                    Replica replica = hasEnded ? null : find(groupId);
                    if (replica == null) {
                        return CompletableFuture.<NodeHandle>failedFuture(new IllegalStateException("host "
                                + hosts.self() + " is closed, or has no replica of group " + groupId + " any more"));
                    }
                    queue.add(replica);
                    return replica.started;
                })
                .thenCompose(started -> started);
    }

    /**
     * Never refused, and completed on the shard, because probes need it even while the JDK's scheduler is busy. Its callers only wait, and do not
     * ask a stalled shard. Any thread.
     */
    public CompletableFuture<HostSummary> summary() {
        CompletableFuture<HostSummary> answer = new CompletableFuture<>();
        post(() -> answer.complete(summarize()));
        return answer;
    }

    /** Between rounds. */
    public HostSummary summarize() {
        return HostSummary.of(this, replicas, turns, router.dropped());
    }

    @Override
    public boolean isLively() {
        return queue.hasPaced() || hosts.nowNs() - livelyAtNs < LIVELY_NS;
    }

    @Override
    public long dueInNs() {
        return holdsUntilNs - hosts.nowNs() > 0 ? Math.max(queue.idleNs(), SHORTEST_WAIT_NS) : Long.MAX_VALUE;
    }

    @Override
    public Arrivals arrivals() {
        return transport;
    }

    /** Groups take calls while they hand over. */
    @Override
    public void refuseCalls() {}

    /** This host is no longer fit, so its leaders hand over. */
    @Override
    public void onStopping() {
        isStopping = true;
        hosts.poll(false, true);
        catalogueReplica.stop();
    }

    /** Whether every leadership that can be is handed over, and no call is in flight. */
    @Override
    public boolean isQuiet() {
        if (queue.hasPaced() || !catalogueReplica.hasEnded()) {
            return false;
        }
        for (Replica replica : replicas.all()) {
            LoopView loop = replica.loop();
            boolean isBusy = loop != null
                    && !replica.hasEnded()
                    && !replica.isAsleep()
                    && (!loop.pendingCalls().isQuiet()
                            || loop.raft().members().isHandoverDue()
                            || (replica.leads() && (!loop.raft().takesCommands() || placement.isDue(loop.raft()))));
            if (isBusy) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void finish(boolean inGoodOrder) {
        ClosingSteps ending = new ClosingSteps();
        Throwable cause =
                inGoodOrder ? null : new IllegalStateException("the host has failed; see its log for the cause");
        ending.step("report the blocked groups", blocked::reportAbandoned);
        for (Replica replica : new ArrayList<>(replicas.all())) {
            ending.step("end a group", () -> replica.endWithHost(cause));
        }
        if (inGoodOrder) {
            ending.step("notify the clients", transport::flush);
        }
        ending.step("close the journal", journal::close);
        ending.step("close the transport", transport::close);
        hasEnded = true;
        ending.step("complete the last requests", () -> runPosted(Integer.MAX_VALUE));
        ending.step("end the rounds of snapshots", () -> pollSnapshotRounds(nowNs()));
        ending.done();
    }

    @Override
    public void onBlocked(long ns) {}
}
