package io.balsa.simulator;

import io.balsa.api.RaftListener;
import io.balsa.api.RemovedException;
import io.balsa.api.StateMachine;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.internal.snapshot.LostState;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.Hardware;
import io.balsa.simulator.machine.Incarnation;
import io.balsa.simulator.machine.Message;
import io.balsa.simulator.machine.ObservedJournal;
import io.balsa.simulator.machine.OfflineRestore;
import io.balsa.simulator.machine.PageCache;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.Recovered;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Node} that is one replica of a host. Faults of its process, disk or clock hit the whole host. The host reports what the replica does.
 *
 * @hidden Internal, not part of the API.
 */
public final class HostedReplica extends Host {
    private final Machine machine;
    private final ReceivedFrame header = new ReceivedFrame();
    private @Nullable ObservedJournal journal;
    private @Nullable Replica stateMachine;
    private boolean hasEnded;
    /** Whether its log was seen erased since it last ran. A crash may have undone that. */
    boolean mayBeErased;

    /**
     * The host.
     *
     * @hidden Internal, not part of the API.
     */
    public interface Machine {
        Hardware hardware();

        boolean isUp();

        void start(NodeOptions options);

        /** @param fate of what was not synced; null if only the process dies */
        void crash(@Nullable PageCache fate);

        /** Ends in good order, at once. */
        void stop();

        /** Begins to shut down, and hands its leaderships over. */
        void close();

        void wipe();

        long pausedUntilNs();

        void pauseUntil(long timeNs);

        void scrub();

        HostedReplica catalogue();

        void giveTurn(int groupId);

        /** See {@link Node#rehearseRecovery}. */
        List<Recovered> rehearseRecovery(int groupId, int starts);
    }

    private record Running(NodeLoop loop, Journal journal, Machine machine) implements Incarnation {
        @Override
        public Recovered recovered() {
            return journal.recovered();
        }

        @Override
        public JournalRepair repair() {
            return Objects.requireNonNull(journal.repair());
        }

        @Override
        public void scrub() {
            machine.scrub();
        }
    }

    HostedReplica(Simulation simulation, Node node, Machine machine, Chance chance) {
        super(simulation, node, machine.hardware(), chance);
        this.machine = machine;
    }

    // What the host reports.

    public void onHostStarting() {
        hasEnded = false;
        beforeStart();
    }

    /** The host has opened the group's journal. @return the journal for the replica */
    public Journal onOpened(Journal view, NodeOptions options) {
        onHostStarting();
        node.options(options);
        if (mayBeErased && view.recovered().term() == 0 && view.recovered().floor() == null) {
            onWiped();
        }
        journal = new ObservedJournal(
                view,
                simulation.observers().journalObserver(node),
                storesBatches,
                this::allStoreBatches,
                maxSyncDelayNs);
        return journal;
    }

    public StateMachine newStateMachine() {
        stateMachine = new Replica(simulation, node, node.options().stateMachine());
        return stateMachine;
    }

    /** For the catalogue, of which the host needs its own instance. */
    public StateMachine observe(StateMachine own) {
        return new ObservedStateMachine(simulation, node, own);
    }

    public RaftListener listener() {
        return new Told();
    }

    public void onStarted(NodeLoop loop) {
        started(new Running(loop, Objects.requireNonNull(journal), machine), stateMachine);
        mayBeErased = false;
    }

    /** The host has sent a frame during a step of this replica. */
    public void onSent(Message message) {
        if (header.wrap(message.frame(), 0, message.length()) && header.groupId() == simulation.groupId()) {
            simulation.currentStep().onSent(message);
        }
    }

    public void onTaken(DirectBuffer frame, int offset, int length) {
        if (header.wrap(frame, offset, length)) {
            simulation
                    .currentStep()
                    .onTaken(simulation.wires().copyOf(header.sender(), node.id(), frame, offset, length));
        }
    }

    /** @param cause of its end; null if it was closed or deleted, or has not ended */
    public void afterStep(boolean isLast, @Nullable Throwable cause) {
        if (hasEnded) {
            return;
        }
        boolean hasTurned = isUp();
        if (hasTurned) {
            simulation.onTurn(node);
            afterTurn();
        }
        // The checkers skip the state of a replica that failed within its turn. One that closes has completed it.
        if (isLast && cause != null) {
            onEnded(expected(cause));
        }
        if (hasTurned) {
            Objects.requireNonNull(simulation.group).endStep();
        }
        if (isLast) {
            onEnded(null);
        }
    }

    /** The host has caught what ended the replica. Rethrows it, unless a fault can explain it. */
    private RuntimeException expected(Throwable failed) {
        for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
            if (cause instanceof AssertionError violation) {
                throw violation;
            }
            if (isExpectedRefusal(cause) || (stateMachine != null && cause.equals(stateMachine.poison))) {
                return (RuntimeException) cause;
            }
        }
        return switch (failed) {
            case JournalException disk -> disk;
            case RemovedException removed -> removed;
            case LostState.NoCopyException lost -> new JournalException(String.valueOf(lost.getMessage()), lost);
            default ->
                throw new BrokenNodeException(
                        node + " broke at " + simulation.where() + ": " + failed.getMessage(), failed);
        };
    }

    /** The replica or its host has ended, or could not start. @param cause null if it was killed or closed */
    public void onEnded(@Nullable RuntimeException cause) {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        if (isUp()) {
            failure = cause;
            if (cause != null) {
                simulation.note("node %d stops: %s", node.id(), cause.getMessage());
            }
            ended();
        } else if (cause != null) {
            refused(cause);
        }
    }

    /** The host's journal no longer has its log. */
    public void onErased(boolean isGroupDeleted) {
        mayBeErased = true;
        if (!isGroupDeleted && !node.isRemoved()) {
            simulation.judgements.reach("a replica is erased that never learned of its removal");
        }
        if (!isGroupDeleted) {
            simulation.observers().onErased(node);
        }
    }

    public void onWiped() {
        mayBeErased = false;
        journal = null;
        simulation.observers().onWipe(node);
    }

    // Faults.

    /** The next command that the running replica applies throws. */
    public void poison() {
        Objects.requireNonNull(replica()).poison = new IllegalStateException("injected failure of a state machine");
    }

    @Override
    Host admitting() {
        return machine.catalogue();
    }

    @Override
    boolean hasNoted(String name, String text) {
        byte[] note = journal == null || !journal.hasKeptNotes() ? null : journal.note(name);
        return note != null && new String(note, StandardCharsets.UTF_8).contains(text);
    }

    @Override
    long purgedHolesUpTo() {
        return journal == null ? 0 : journal.purgedHolesUpTo();
    }

    @Override
    boolean isStarting() {
        return !isUp() && !hasEnded && machine.isUp();
    }

    /** A replica that has stopped alone comes back only with a restart of its host. */
    @Override
    boolean start(NodeOptions options) {
        if (machine.isUp()) {
            kill();
        }
        machine.start(options);
        return machine.isUp();
    }

    @Override
    void kill() {
        machine.crash(null);
    }

    @Override
    void losePower(PageCache fate) {
        machine.crash(fate);
    }

    @Override
    void wipe() {
        machine.wipe();
    }

    @Override
    void stop() {
        machine.stop();
    }

    @Override
    void resign(NodeLoop loop) {
        machine.close();
    }

    @Override
    void pause(long ns) {
        machine.pauseUntil(Math.max(machine.pausedUntilNs(), simulation.nowNs() + ns));
    }

    @Override
    boolean isPaused() {
        return machine.pausedUntilNs() > simulation.nowNs();
    }

    @Override
    void resume() {
        machine.pauseUntil(0);
    }

    /** The shard decides when a replica is turned. */
    @Override
    void tick(long ns) {}

    /** The call itself must wake the replica, as in production. */
    @Override
    void wake() {}

    @Override
    void takeSnapshot() {
        super.takeSnapshot();
        giveTurn();
    }

    @Override
    void giveTurn() {
        machine.giveTurn(simulation.groupId());
    }

    @Override
    void restore(OfflineRestore backup, LongSupplier wallMs) {
        throw new UnsupportedOperationException("the backup of a node cannot be restored on a host");
    }

    @Override
    List<Recovered> rehearseRecovery(NodeOptions options, int forLives) {
        return machine.rehearseRecovery(simulation.groupId(), forLives);
    }
}
