package io.balsa.simulator;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.RaftListener;
import io.balsa.api.RoleName;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.internal.runtime.StandbyLag;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.DiskFaults;
import io.balsa.simulator.machine.DiskPace;
import io.balsa.simulator.machine.GroupDisk;
import io.balsa.simulator.machine.Hardware;
import io.balsa.simulator.machine.Incarnation;
import io.balsa.simulator.machine.OfflineRestore;
import io.balsa.simulator.machine.PageCache;
import io.balsa.simulator.machine.SimSnapshots;
import io.balsa.simulator.machine.SimStore;
import io.balsa.simulator.machine.Sources;
import io.balsa.simulator.machine.VirtualClock;
import io.balsa.spi.Recovered;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Where a {@link Node} runs: in a process of its own ({@link Standalone}), or as one replica of a host ({@link HostedReplica}). */
abstract class Host implements Caller {
    private static final int HEARING = 1 << 20;

    final Simulation simulation;
    final Node node;
    final Chance chance;
    final Hardware hardware;
    final DiskFaults faults;
    final SimStore store;
    /** Of this replica alone. */
    final SimSnapshots snapshots;
    /** With those in the bundles of a host; null for a node. */
    final @Nullable GroupDisk groupDisk;

    final DiskPace pace;
    final VirtualClock clock;
    final ChangedRule rule = new ChangedRule();

    /** What the journal of its next process says. */
    boolean storesBatches = true;

    long maxSyncDelayNs;

    boolean wasMadeToDiverge;
    int lives;

    /** That the state machine of its last start declared; empty for none. */
    String schema = "";

    int highestVersion;

    @Nullable
    RuntimeException failure;

    @Nullable
    StandbyLag standbyLag;

    private final ClusterDesk pendingCalls = new ClusterDesk();
    private final Inbox inbox;
    private @Nullable Incarnation process;
    private @Nullable Replica replica;
    private @Nullable Hearer hearer;
    private boolean isUp;

    Host(Simulation simulation, Node node, Hardware hardware, Chance chance) {
        this.simulation = simulation;
        this.node = node;
        this.hardware = hardware;
        this.chance = chance;
        inbox = new Inbox(simulation, node.toString());
        faults = hardware.faults;
        store = hardware.store;
        snapshots = simulation.isHosted() ? hardware.snapshots.ofGroup(simulation.groupId()) : hardware.snapshots;
        groupDisk = simulation.isHosted() ? new GroupDisk(hardware.snapshots, simulation.groupId()) : null;
        pace = hardware.pace;
        clock = hardware.clock;
    }

    /** Begins a life. @return false when the disk did not allow it */
    abstract boolean start(NodeOptions options);

    /** The process is gone at once; the operating system has all that it wrote. */
    abstract void kill();

    /** As {@link #kill}, and the page cache is gone too. */
    abstract void losePower(PageCache fate);

    /** As {@link #kill}, and the disk is emptied. */
    abstract void wipe();

    /** The process ends in good order. */
    abstract void stop();

    /** The process stands still for so long, and does not notice. */
    abstract void pause(long ns);

    abstract boolean isPaused();

    /** Goes on at once. */
    abstract void resume();

    /** How long an idle loop rests from now on. */
    abstract void tick(long ns);

    /** A call was made, or is about to be. */
    abstract void wake();

    /** Its disk is empty, and gets the backup. */
    abstract void restore(OfflineRestore backup, LongSupplier wallMs);

    abstract List<Recovered> rehearseRecovery(NodeOptions options, int forLives);

    /** Whether its process runs, but its loop does not exist yet. */
    boolean isStarting() {
        return false;
    }

    /** The replica on this machine that decides whether other machines are admitted. */
    Host admitting() {
        return this;
    }

    /** Whether a durable note of its journal contains that text. */
    boolean hasNoted(String name, String text) {
        return store.hasNoted(name, text);
    }

    /** The journal of a group forgets a hole in the turn that purges it, before a checker can see it. 0 for none. */
    long purgedHolesUpTo() {
        return 0;
    }

    final void beforeStart() {
        if (wasMadeToDiverge) {
            // Its replay does differ, and the operator accepts that.
            store.dropReplayRecord(simulation.groupId());
        }
        rule.beforeStart(process, store, Divergences.wasCaused(node));
        lives++;
        schema = "";
        failure = null;
        process = null;
        replica = null;
        standbyLag = null;
        simulation.observers().beforeStart(node);
    }

    final void started(Incarnation begun, @Nullable Replica stateMachine) {
        process = begun;
        replica = stateMachine;
        isUp = true;
        rule.onStarted(begun.recovered(), store, node.history());
        if (lives > 1) {
            simulation.coverage().exercised(Coverage.Feature.RESTART);
        }
        hearMessages();
        simulation.observers().onStart(node, begun.recovered());
    }

    final void refused(RuntimeException cause) {
        failure = cause;
        simulation.note("node %d cannot start: %s", node.id(), cause.getMessage());
        simulation.observers().onRefused(node);
    }

    final void afterTurn() {
        if (replica != null) {
            replica.checkAnswers();
        }
        completeClusterCalls();
    }

    final void completeClusterCalls() {
        pendingCalls.tell(Objects.requireNonNull(process));
    }

    final void ended() {
        isUp = false;
        simulation.onDeath(node);
        pendingCalls.lose();
        if (failure != null && isExpectedRefusal(failure)) {
            simulation.in(Duration.ZERO, this::startEarlierRule);
        }
    }

    private void startEarlierRule() {
        if (rule.hasDiffered() && !node.isUp()) {
            node.start();
        }
    }

    /** Any other stop for a replay breaks the simulation, so that it fails also without checkers. */
    final boolean isExpectedRefusal(Throwable cause) {
        return rule.hasDiffered() && ChangedRule.isRefusal(cause);
    }

    /** The process of this life, or of the last one; null when there was none. */
    @Nullable
    Incarnation process() {
        return process;
    }

    /** The state machine of {@link #process}. */
    @Nullable
    Replica replica() {
        return replica;
    }

    @Override
    public boolean isUp() {
        return isUp;
    }

    @Override
    public int nodeId() {
        return node.id();
    }

    @Nullable
    RuntimeException failure() {
        return failure;
    }

    @Override
    public Inbox inbox() {
        return inbox;
    }

    /** The process of this life hears messages to its session, where the simulation has any. */
    @Override
    public void hearMessages() {
        Incarnation present = process;
        if (present != null && simulation.hearing.hasBegun()) {
            Hearer made = new Hearer(simulation, this, node.toString(), chance.branch(HEARING + lives));
            present.loop().deliverTo(made);
            hearer = made;
            simulation.hearing.onStart(node);
        } else if (present != null && simulation.options().testsStateMachine()) {
            present.loop().deliverTo(inbox);
        }
    }

    @Override
    public @Nullable Hearer hearer() {
        return isUp ? hearer : null;
    }

    @Override
    public boolean call(Operation operation) {
        Incarnation present = process;
        if (!isUp || present == null) {
            return false;
        }
        boolean isTaken = operation.placeIn(present.calls(), simulation.kindOf(operation));
        wake();
        return isTaken;
    }

    @Override
    public @Nullable PendingCalls wakeForCalls() {
        wake();
        return isUp && process != null ? process.loop().pendingCalls() : null;
    }

    /** Asks for something about the cluster itself, as whoever runs the node does. */
    ClusterCall ask(Function<ClusterCalls, CompletableFuture<ClusterOutcome>> question) {
        wake();
        return pendingCalls.ask(isUp ? process : null, question);
    }

    /** The next turn takes a snapshot. */
    void takeSnapshot() {
        Incarnation present = process;
        if (isUp && present != null) {
            present.loop().wantSnapshot();
            wake();
        }
    }

    /** Begins to shut the process down. */
    void resign(NodeLoop loop) {
        loop.onStopping();
        giveTurn();
    }

    /** Its loop was called directly, and has work to do. */
    void giveTurn() {
        wake();
    }

    /** What a loop tells of itself. */
    final class Told implements RaftListener {
        @Override
        public void onRole(RoleName role, long term) {
            simulation.note("node %d is %s in term %d", node.id(), role, term);
        }

        @Override
        public void onMembership(Membership membership) {
            simulation.note(
                    "node %d knows the voters %s%s%s",
                    node.id(),
                    ids(membership.voters()),
                    membership.isJoint() ? " beside " + ids(membership.outgoing()) : "",
                    membership.learners().isEmpty() ? "" : " and the learners " + ids(membership.learners()));
        }

        private static List<Integer> ids(List<Member> members) {
            return members.stream().map(Member::id).toList();
        }
    }

    /** Whether no node of the simulation, up or down, has a journal without batches. */
    final boolean allStoreBatches() {
        return simulation.nodes().stream().allMatch(each -> each.storage().storesBatches());
    }

    @Override
    public Sources sourcesSince(long timeNs) {
        return Sources.of(node.history());
    }
}
