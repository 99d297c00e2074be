package io.balsa.internal.host;

import io.balsa.api.Member;
import io.balsa.api.RemovedException;
import io.balsa.config.BalsaConfig;
import io.balsa.config.DivergenceConfig;
import io.balsa.config.HostConfig;
import io.balsa.config.RaftConfig;
import io.balsa.internal.divergence.HashBudget;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.internal.eventloop.Loop;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.platform.FailureLog;
import io.balsa.internal.runtime.NodeHandle;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.spi.Arrivals;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.agrona.LangUtil;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of a host. A round reads the transport and the journal, turns the groups that have work, and then writes one journal record,
 * requests one sync and flushes the transport once for all of them. Its thread is the carrier of the groups' virtual threads.
 */
public final class Shard implements Loop {
    private static final String LOGGER = "io.balsa.host";
    private static final System.Logger LOG = new CarrierSafeLogger(LOGGER);

    /** After so long a round ends although groups are ready, so that what they sent leaves and heartbeats are heard. */
    private static final long ROUND_NS = 1_000_000;

    private static final long LONGEST_ROUND_NS = 10_000_000;
    /** Polls of the transport in a round. Each takes a few frames from every link. */
    private static final int POLLS_PER_ROUND = 32;

    private static final long LIVELY_NS = 20_000_000;

    final HostSetup setup;
    final HostConfig hostConfig;
    /** Of all groups but the catalogue. */
    final RaftConfig groupConfig;

    final BufferPool pool;
    final HashBudget hashBudget;
    final BackgroundTasks tasks;
    final RunQueue<Replica> queue;
    final HostLinks hosts;
    final Placement placement;
    final Catalogue catalogue = new Catalogue();
    final HostSecurity security = new HostSecurity(this);
    /** Set by {@link SnapshotRound}. */
    HostReport.Snapshots snapshots = HostReport.Snapshots.NONE;

    private final Int2ObjectHashMap<Replica> replicas = new Int2ObjectHashMap<>();
    private final Map<String, Integer> idsByName = new HashMap<>();
    private final List<Replica> blocked = new ArrayList<>();
    private final ConcurrentLinkedQueue<Runnable> posted = new ConcurrentLinkedQueue<>();

    private final FailureLog log = new FailureLog(LOGGER);

    private final Events events = new Events();
    private final HostRouter router = new HostRouter(this);
    private final ReportAnswers receiver = new ReportAnswers(this, router);
    private final SharedJournal journal;
    private final Transport transport;
    private final Replica catalogueReplica;
    private Runnable wakeup = () -> {};
    private volatile boolean hasEnded;
    private boolean isReconciled;
    private boolean isStopping;
    private long livelyAtNs;
    private long probedAtNs;
    private long diskAtNs;
    private long diskPosition;
    private HostSummary.Totals erased = HostSummary.Totals.NONE;
    private long turns;
    private long failures;

    public Shard(HostSetup setup) {
        this.setup = setup;
        journal = setup.journal();
        transport = setup.transport();
        hostConfig = setup.config().section(HostConfig.class);
        groupConfig = ofGroups(setup.config().raft());
        pool = new BufferPool(hostConfig.maxIdleBufferBytes());
        hashBudget = new HashBudget(setup.config().section(DivergenceConfig.class));
        tasks = new BackgroundTasks(setup.background());
        long nowNs = nowNs();
        livelyAtNs = nowNs;
        probedAtNs = nowNs;
        diskAtNs = nowNs;
        queue = new RunQueue<>(hostConfig.wakeRate(), groupConfig.electionTimeoutNs() / 4, nowNs);
        hosts = new HostLinks(
                identity(setup.config()),
                setup.incarnation(),
                transport,
                setup.config().raft(),
                nowNs,
                events);
        placement = new Placement(catalogue, hosts);
        catalogue.answerDefaults(
                () -> new Catalogue.Defaults(hostConfig.maxGroups(), hostConfig.replicas(), memberHosts()));
        GroupSpec spec = new GroupSpec(Catalogue.GROUP_ID, "catalogue", "catalogue", List.of());
        catalogueReplica = new Replica(
                this, spec, journal.open(spec.id()), setup.config().cluster().initialMembers(), () -> catalogue);
        replicas.put(spec.id(), catalogueReplica);
        queue.add(catalogueReplica);
        for (int groupId : journal.groups()) {
            if (groupId != Catalogue.GROUP_ID) {
                reopen(groupId);
            }
        }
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

    /** {@link Placement} returns leadership to the preferred host, and the catalogue sees to it that a group is founded only once. */
    private static RaftConfig ofGroups(RaftConfig config) {
        RaftConfig.Changes changes = config.changes();
        return config.toBuilder()
                .changes(new RaftConfig.Changes(
                        changes.learnerTimeoutNs(),
                        changes.learnerSilenceNs(),
                        0,
                        changes.learnerStartNs(),
                        changes.slowDiskNs(),
                        0))
                .build();
    }

    private void reopen(int groupId) {
        Journal view = journal.open(groupId);
        add(GroupSpec.keptIn(view, groupId), view);
    }

    private void add(GroupSpec spec, Journal view) {
        Replica replica = new Replica(
                this,
                spec,
                view,
                spec.initialMembers(hosts.self()),
                () -> setup.stateMachines().apply(spec));
        replicas.put(spec.id(), replica);
        idsByName.merge(spec.name(), spec.id(), Math::max);
        queue.addPaced(replica);
    }

    /** Sets what wakes the shard when it sleeps. Before the first round. */
    public void onWork(Runnable wake) {
        wakeup = wake;
        tasks.onResult(wake);
    }

    @Override
    public int turn() {
        long nowNs = nowNs();
        hosts.onTime(nowNs);
        int work = receive() + journal.poll(events) + tasks.poll() + runPosted();
        hosts.poll(watchDisk(nowNs) && !isStopping);
        queue.collect(nowNs);
        // Its calls and its heartbeats must not wait for thousands of other groups.
        if (queue.moveToFront(catalogueReplica)) {
            run(queue.next());
            work++;
        }
        work += runGroups(nowNs);
        // The followers write while this host does.
        work += transport.flushEarly();
        work += journal.flush();
        work += transport.flush();
        reportBlocked();
        return work + queue.size();
    }

    private int receive() {
        int work = 0;
        int polled;
        int polls = 0;
        do {
            polled = transport.poll(receiver, setup.config().limits().framesPerTurn());
            work += polled;
        } while (polled > 0 && ++polls < POLLS_PER_ROUND);
        return work;
    }

    private int runPosted() {
        int count = 0;
        for (Runnable task = posted.poll(); task != null; task = posted.poll()) {
            task.run();
            count++;
        }
        return count;
    }

    /** Sleeping groups write nothing, so the host writes a probe now and then. @return whether the journal makes progress */
    private boolean watchDisk(long nowNs) {
        if (!journal.isSyncing() || journal.durablePosition() != diskPosition) {
            diskPosition = journal.durablePosition();
            diskAtNs = nowNs;
        }
        if (!journal.isSyncing() && nowNs - probedAtNs >= groupConfig.journalStallNs() / 2) {
            probedAtNs = nowNs;
            journal.probe();
        }
        return nowNs - diskAtNs <= groupConfig.journalStallNs();
    }

    private int runGroups(long roundNs) {
        long beganNs = nowNs();
        // The groups get as much time as the round has taken so far, or a busy catalogue would starve them.
        long limitNs = Math.clamp(beganNs - roundNs, ROUND_NS, LONGEST_ROUND_NS);
        int count = 0;
        for (int left = queue.size(); left > 0 && (count == 0 || nowNs() - beganNs < limitNs); left--) {
            run(queue.next());
            count++;
        }
        if (!isReconciled && catalogueReplica.loop() != null) {
            isReconciled = true;
            catalogue.listen(events);
            events.onRestored();
        }
        return count;
    }

    private void run(Replica replica) {
        turns += replica.isCatalogue() ? 0 : 1;
        boolean isBlocked = !replica.resume();
        if (isBlocked != replica.isBlocked) {
            onBlocked(replica, isBlocked);
        }
        if (replica.hasEnded() && !isBlocked) {
            onEnded(replica);
        }
    }

    private void onBlocked(Replica replica, boolean isBlocked) {
        replica.isBlocked = isBlocked;
        if (isBlocked) {
            blocked.add(replica);
        } else {
            blocked.remove(replica);
        }
    }

    private void reportBlocked() {
        for (int i = 0; i < blocked.size(); i++) {
            Replica replica = blocked.get(i);
            Exception where = replica.thread().reportBlock(groupConfig.heartbeatIntervalNs());
            if (where != null) {
                log.failed(
                        "group " + replica.spec.name()
                                + " is blocked, and sends no heartbeats or replies meanwhile. Move blocking work out"
                                + " of its state machine and outcome handlers",
                        ++replica.longBlocks,
                        where);
            }
        }
    }

    private void onEnded(Replica replica) {
        int groupId = replica.spec.id();
        Throwable failure = replica.failure();
        queue.cancelTimer(replica);
        if (replica.isCatalogue() || failure instanceof JournalException || failure instanceof OutOfMemoryError) {
            if (failure != null) {
                LangUtil.rethrowUnchecked(failure);
            }
        } else if (failure instanceof RemovedException || catalogue.isDeleted(groupId)) {
            if (replicas.remove(groupId) != null) {
                erase(replica);
            }
        } else if (hosts.giveUp(groupId) && failure != null) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the replica of group " + replica.spec.name()
                            + " has stopped, and stays so until this host restarts: " + failure,
                    failure);
        }
    }

    private void erase(Replica replica) {
        int groupId = replica.spec.id();
        idsByName.remove(replica.spec.name(), groupId);
        hosts.forget(groupId);
        erased = erased.plus(replica);
        journal.delete(groupId);
        tasks.submit(
                () -> {
                    journal.deleteSnapshots(groupId);
                    return groupId;
                },
                deleted -> {},
                e -> log.failed(
                        "the snapshots of group " + replica.spec.name() + " stay until the host restarts",
                        ++failures,
                        e));
    }

    /** This host's replica of a group; null when it has none. */
    public @Nullable Replica find(int groupId) {
        return replicas.get(groupId);
    }

    /** The members of the catalogue. Its leader keeps a link to a removed host for a while, so the links are not the measure. */
    List<Integer> memberHosts() {
        NodeLoop loop = catalogueReplica.loop();
        return loop == null
                ? List.of()
                : loop.raft().membership().all().stream().map(Member::id).toList();
    }

    /** All replicas, the catalogue's too. */
    public Collection<Replica> replicas() {
        return replicas.values();
    }

    long nowNs() {
        return setup.clocks().monotonic().nanoTime();
    }

    void onTurn(boolean isLively) {
        if (isLively) {
            livelyAtNs = hosts.nowNs();
        }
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

    private <T> CompletableFuture<T> ask(Supplier<T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        post(() -> {
            T value = question.get();
            setup.completers().execute(() -> answer.complete(value));
        });
        return answer;
    }

    /** Completed once the catalogue's replica runs. Any thread. */
    public CompletableFuture<NodeHandle> catalogueStarted() {
        return catalogueReplica.started;
    }

    /** The id of the newest group of that name that has a replica here; 0 for none. Any thread. */
    public CompletableFuture<Integer> idOf(String name) {
        return ask(() -> idsByName.getOrDefault(name, 0));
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

    /** Any thread. */
    public CompletableFuture<HostSummary> summary() {
        return ask(this::summarize);
    }

    /** Between rounds. */
    public HostSummary summarize() {
        return HostSummary.of(this, erased, turns, router.dropped());
    }

    @Override
    public boolean isLively() {
        return queue.hasPaced() || hosts.nowNs() - livelyAtNs < LIVELY_NS;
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
        hosts.poll(false);
        catalogueReplica.stop();
    }

    /** Whether every leadership that can be is handed over, and no call is in flight. */
    @Override
    public boolean isQuiet() {
        if (queue.hasPaced() || !catalogueReplica.hasEnded()) {
            return false;
        }
        for (Replica replica : replicas.values()) {
            NodeLoop loop = replica.loop();
            boolean isBusy = loop != null
                    && !replica.hasEnded()
                    && !replica.isAsleep()
                    && (!loop.pendingCalls().isQuiet()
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
        Throwable cause = inGoodOrder ? null : new IllegalStateException("the host has failed; its log says why");
        for (Replica replica : new ArrayList<>(replicas.values())) {
            ending.step("end a group", () -> replica.endWithHost(cause));
        }
        if (inGoodOrder) {
            ending.step("tell the clients", transport::flush);
        }
        ending.step("close the journal", journal::close);
        ending.step("close the transport", transport::close);
        hasEnded = true;
        ending.step("answer the last questions", this::runPosted);
        ending.done();
    }

    /** What the journal, the other hosts and the catalogue report. */
    private final class Events implements SharedJournal.Events, HostLinks.Listener, Catalogue.Listener {
        @Override
        public void onProgress(int groupId) {
            Replica replica = find(groupId);
            if (replica != null && replica.loop() != null) {
                queue.add(replica);
            }
        }

        @Override
        public void onSnapshotWanted(int groupId) {
            Replica replica = find(groupId);
            NodeLoop loop = replica == null ? null : replica.loop();
            if (replica != null && loop != null) {
                loop.wantSnapshot();
                queue.addPaced(replica);
            }
        }

        @Override
        public void onHostChanged(int host) {
            for (Replica replica : replicas.values()) {
                GroupSleep sleep = replica.sleep();
                NodeLoop loop = replica.loop();
                if (sleep != null
                        && loop != null
                        && concerns(loop.raft().membership().all(), host)
                        && sleep.onHostChanged(host)) {
                    queue.addPaced(replica);
                }
            }
        }

        private boolean concerns(List<Member> members, int host) {
            for (int i = 0; i < members.size(); i++) {
                if (members.get(i).id() == host
                        || catalogue.successorOf(members.get(i).id()) == host) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public void onGivenUp(int host, int groupId) {
            Replica replica = find(groupId);
            GroupSleep sleep = replica == null ? null : replica.sleep();
            if (replica != null && sleep != null && sleep.onGivenUp(host)) {
                queue.add(replica);
            }
        }

        @Override
        public void onPlaced(Catalogue.Entry group) {
            GroupSpec spec = catalogue.specOfEmptyReplica(group, hosts.self());
            if (spec != null && find(spec.id()) == null && !journal.isDeleted(spec.id())) {
                Journal view = journal.open(spec.id());
                spec.keepIn(view);
                add(spec, view);
            }
        }

        @Override
        public void onDeleted(int groupId) {
            Replica replica = find(groupId);
            if (replica != null) {
                idsByName.remove(replica.spec.name(), groupId);
                replica.abort();
            }
        }

        @Override
        public void onSnapshotsRequested(long index, long timeoutNs) {
            SnapshotRound.runForClient(Shard.this, index, timeoutNs);
        }

        @Override
        public void onRestored() {
            for (Replica replica : new ArrayList<>(replicas.values())) {
                if (catalogue.isDeleted(replica.spec.id())) {
                    onDeleted(replica.spec.id());
                } else if (replica.leads()) {
                    queue.addPaced(replica);
                }
            }
            catalogue.groups().forEach(this::onPlaced);
        }
    }
}
