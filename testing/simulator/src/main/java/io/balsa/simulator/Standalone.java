package io.balsa.simulator;

import io.balsa.api.RemovedException;
import io.balsa.config.SnapshotConfig;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.Event;
import io.balsa.simulator.machine.EventQueue;
import io.balsa.simulator.machine.Hardware;
import io.balsa.simulator.machine.OfflineRestore;
import io.balsa.simulator.machine.PageCache;
import io.balsa.simulator.machine.Process;
import io.balsa.simulator.machine.Rehearsal;
import io.balsa.spi.JournalException;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Recovered;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A node with a machine and a process of its own. Schedules the turns of its loop. */
final class Standalone extends Host {
    private static final int LIVES = 16;

    private final EventQueue time;
    private final Turn turn = new Turn();
    private @Nullable Process own;
    private long busyUntilNs;
    private long pausedUntilNs;
    private long tickNs;

    Standalone(Simulation simulation, Node node, EventQueue time, Chance chance) {
        super(simulation, node, new Hardware(time, chance, simulation.options().segmentBytes()), chance);
        this.time = time;
        Timing timing = simulation.options().timing();
        pace.sync(timing.sync().minNs(), timing.sync().maxNs());
        pace.read(timing.read().minNs(), timing.read().maxNs());
        pace.snapshot(timing.read().minNs(), timing.read().maxNs());
        tickNs = simulation.tickNs();
    }

    @Override
    boolean start(NodeOptions options) {
        hardware.beforeStart(options.durability());
        Process.Settings settings = settings(options);
        beforeStart();
        Replica made = new Replica(simulation, node, options.stateMachine());
        Process.Listeners listeners =
                new Process.Listeners(made, new Told(), simulation.observers().journalObserver(node), this::wake);
        try {
            Process begun = Process.start(machine(), settings, listeners, chance.branch(LIVES + lives));
            own = begun;
            hardware.afterStart(options.durability());
            started(begun, made);
            pausedUntilNs = 0;
            turnBy(time.nowNs());
        } catch (JournalException e) {
            hardware.loseProcess();
            refused(e);
        }
        return isUp();
    }

    private Process.Machine machine() {
        return hardware.connectedTo(simulation.wires(), simulation.lender.pool());
    }

    @Override
    void kill() {
        killProcess();
        hardware.loseProcess();
    }

    @Override
    void losePower(PageCache fate) {
        killProcess();
        hardware.losePower(fate);
    }

    @Override
    void wipe() {
        kill();
        hardware.wipe();
        simulation.observers().onWipe(node);
    }

    private void killProcess() {
        if (isUp() && own != null) {
            own.kill();
            time.cancel(turn);
            ended();
        }
    }

    @Override
    void stop() {
        if (isUp() && own != null) {
            own.stop();
            completeClusterCalls();
            time.cancel(turn);
            ended();
            hardware.loseProcess();
        }
    }

    @Override
    void restore(OfflineRestore backup, LongSupplier wallMs) {
        backup.into(machine(), identity(), node.options().journal(), node.initialMembers(), wallMs);
    }

    @Override
    List<Recovered> rehearseRecovery(NodeOptions options, int forLives) {
        return Rehearsal.recover(store, identity(), options.journal(), forLives);
    }

    @Override
    void pause(long ns) {
        pausedUntilNs = Math.max(pausedUntilNs, time.nowNs() + ns);
    }

    @Override
    boolean isPaused() {
        return pausedUntilNs > time.nowNs();
    }

    @Override
    void tick(long ns) {
        tickNs = ns;
    }

    @Override
    void resume() {
        pausedUntilNs = time.nowNs();
        wake();
    }

    @Override
    void wake() {
        if (isUp() && (!turn.isQueued() || turn.timeNs() > time.nowNs())) {
            turnBy(time.nowNs() + simulation.draw(simulation.options().timing().reaction()));
        }
    }

    private Process.Settings settings(NodeOptions options) {
        return new Process.Settings(
                identity(),
                node.initialMembers(),
                options.raft(),
                options.limits(),
                options.journal(),
                snapshotsOf(options),
                options.sessions(),
                storesBatches,
                this::allStoreBatches,
                maxSyncDelayNs,
                simulation.divergences.config(),
                Certificates.FEED_READERS);
    }

    /** Unasked, only for a state machine under test that has snapshots: a node whose machine has none would log that at every start. */
    private @Nullable SnapshotConfig snapshotsOf(NodeOptions options) {
        boolean byDefault = simulation.options().testsStateMachine()
                && !simulation.coverage().lacksSnapshots();
        return options.namesSnapshots() || byDefault ? options.snapshots() : null;
    }

    private NodeIdentity identity() {
        return new NodeIdentity(simulation.options().cluster(), 0, node.id());
    }

    private void turnBy(long timeNs) {
        long atNs = Math.max(timeNs, Math.max(busyUntilNs, pausedUntilNs));
        if (!turn.isQueued() || turn.timeNs() > atNs) {
            time.schedule(turn, atNs);
        }
    }

    private void turn(Process present) {
        int done = 0;
        try {
            done = present.loop().turn();
            afterTurn();
            if (simulation.lender.isReleaseDue()) {
                present.loop().releaseBuffers();
                simulation.lender.onReleased();
            }
        } catch (JournalException | RemovedException e) {
            die(e);
        } catch (RuntimeException e) {
            die(e);
            if (!isExpectedRefusal(e)) {
                throw new BrokenNodeException(
                        "node " + node.id() + " broke at " + simulation.where() + ": " + e.getMessage(), e);
            }
        }
        if (isUp()) {
            busyUntilNs =
                    time.nowNs() + simulation.draw(simulation.options().timing().turn());
            // A loop that had something to do looks at once whether there is more.
            turnBy(
                    done > 0
                            ? busyUntilNs
                            : time.nowNs() + Math.min(tickNs, present.loop().dueInNs()));
        }
    }

    /** Fail-stop, or the end of a node that was removed. */
    private void die(RuntimeException cause) {
        failure = cause;
        simulation.note("node %d stops: %s", node.id(), cause.getMessage());
        kill();
    }

    private final class Turn extends Event {
        @Override
        public void happen() {
            Process present = own;
            if (!isUp() || present == null) {
                return;
            }
            if (isPaused()) {
                time.schedule(this, pausedUntilNs);
                return;
            }
            simulation.onTurn(node);
            turn(present);
        }

        @Override
        public String name() {
            return "turn";
        }
    }
}
