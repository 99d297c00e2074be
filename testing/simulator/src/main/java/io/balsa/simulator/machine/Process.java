package io.balsa.simulator.machine;

import io.balsa.api.Membership;
import io.balsa.api.RaftListener;
import io.balsa.api.StateMachine;
import io.balsa.config.DivergenceConfig;
import io.balsa.config.LimitsConfig;
import io.balsa.config.RaftConfig;
import io.balsa.config.ReplayConfig;
import io.balsa.config.SessionConfig;
import io.balsa.config.SnapshotConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.internal.runtime.ReplicaAssembly;
import io.balsa.internal.snapshot.LostState;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.StoredSchemas;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.RecordJournal;
import io.balsa.spi.JournalException;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Recovered;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One life of a node: the journal and the loop that production runs, over a simulated disk, network and clock. */
public final class Process implements Incarnation {
    private final NodeLoop loop;
    private final CallForms calls;
    private final SimTransport transport;
    private final Helpers helpers;
    private final Recovered recovered;
    private final RecordJournal journal;

    /** What a node has in all its lives. */
    public record Machine(
            EventQueue time,
            SimNetwork network,
            SimStore store,
            SimSnapshots snapshots,
            DiskPace pace,
            VirtualClock clock,
            BufferPool pool) {}

    /** What a node is told at the beginning of a life. {@code snapshots}: null for a node that keeps none. */
    public record Settings(
            NodeIdentity identity,
            Membership members,
            RaftConfig raft,
            LimitsConfig limits,
            JournalConfig journal,
            @Nullable SnapshotConfig snapshots,
            SessionConfig sessions,
            boolean storesBatches,
            BooleanSupplier allStoreBatches,
            long maxSyncDelayNs,
            @Nullable DivergenceConfig divergence,
            Set<String> feedReaders) {}

    /** Who is told what happens. {@code wake}: there may be something to do. */
    public record Listeners(StateMachine stateMachine, RaftListener listener, JournalObserver journal, Runnable wake) {}

    /**
     * Recovers what the disk holds and begins a life.
     *
     * @throws io.balsa.spi.JournalException when the disk cannot be used
     */
    public static Process start(Machine machine, Settings settings, Listeners listeners, Chance chance) {
        SimJournalThreads threads =
                new SimJournalThreads(machine.time(), machine.store(), machine.pace(), listeners.wake());
        SimBackgroundTasks tasks =
                new SimBackgroundTasks(machine.time(), machine.snapshots(), machine.pace(), listeners.wake());
        machine.snapshots().open();
        RecordJournal journal = new RecordJournal(
                machine.store(),
                settings.identity(),
                settings.journal(),
                threads,
                () -> settings.snapshots() == null ? null : machine.snapshots(),
                true);
        Clocks clocks = new Clocks(machine.clock()::monotonicNs, machine.clock()::wallMs, chance::nextLong);
        int nodeId = settings.identity().nodeId();
        SimTransport transport = new SimTransport(machine.network(), nodeId, listeners.wake());
        Service service = Service.of(listeners.stateMachine(), settings.sessions());
        try {
            ReplicaAssembly assembly = new ReplicaAssembly(
                    settings.identity(),
                    settings.members(),
                    settings.raft(),
                    settings.limits(),
                    observed(journal, settings, listeners),
                    transport,
                    service,
                    clocks);
            restore(assembly, journal, settings.snapshots(), tasks);
            assembly.listener(listeners.listener()).bufferPool(machine.pool());
            guard(assembly, settings);
            return new Process(assembly.assemble(), transport, new Helpers(threads, tasks), journal);
        } catch (LostState.NoCopyException | StoredSchemas.IncompatibleException refusal) {
            transport.close();
            throw new JournalException(String.valueOf(refusal.getMessage()), refusal);
        } catch (RuntimeException failure) {
            transport.close();
            throw failure;
        }
    }

    private static void guard(ReplicaAssembly assembly, Settings settings) {
        assembly.feedReaders(settings.feedReaders());
        if (settings.divergence() instanceof DivergenceConfig config) {
            assembly.divergenceChecks(config, null).replayGuard(new ReplayConfig(0));
        }
    }

    private static ObservedJournal observed(RecordJournal journal, Settings settings, Listeners listeners) {
        return new ObservedJournal(
                journal,
                listeners.journal(),
                settings.storesBatches(),
                settings.allStoreBatches(),
                settings.maxSyncDelayNs());
    }

    private static void restore(
            ReplicaAssembly assembly,
            RecordJournal journal,
            @Nullable SnapshotConfig config,
            SimBackgroundTasks tasks) {
        if (config == null) {
            return;
        }
        try {
            assembly.restoreFrom(journal.snapshots(), config, tasks);
        } catch (IllegalStateException refusal) {
            throw new JournalException(String.valueOf(refusal.getMessage()), refusal);
        }
    }

    /** What works beside the loop. */
    private record Helpers(SimJournalThreads threads, SimBackgroundTasks tasks) {
        void kill() {
            tasks.kill();
            threads.kill();
        }
    }

    private Process(NodeLoop loop, SimTransport transport, Helpers helpers, RecordJournal journal) {
        this.loop = loop;
        this.calls = loop.pendingCalls().forms();
        this.transport = transport;
        this.helpers = helpers;
        this.journal = journal;
        this.recovered = journal.recovered();
    }

    @Override
    public NodeLoop loop() {
        return loop;
    }

    @Override
    public CallForms calls() {
        return calls;
    }

    @Override
    public Recovered recovered() {
        return recovered;
    }

    @Override
    public JournalRepair repair() {
        return journal.repair();
    }

    @Override
    public void scrub() {
        journal.scrub(bytes -> {});
    }

    /** Ends at once and says nothing to anybody. */
    public void kill() {
        helpers.kill();
        transport.close();
    }

    /** Ends in good order. */
    public void stop() {
        loop.finish(true);
        helpers.tasks().kill();
    }
}
