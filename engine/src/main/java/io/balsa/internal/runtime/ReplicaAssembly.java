package io.balsa.internal.runtime;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.RaftListener;
import io.balsa.config.AdmissionConfig;
import io.balsa.config.DivergenceConfig;
import io.balsa.config.LimitsConfig;
import io.balsa.config.RaftConfig;
import io.balsa.config.ReplayConfig;
import io.balsa.config.SnapshotConfig;
import io.balsa.internal.core.Surroundings;
import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.internal.divergence.HashBudget;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.feed.EventLog;
import io.balsa.internal.feed.EventMemory;
import io.balsa.internal.membership.History;
import io.balsa.internal.peer.TransferWindows;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.request.ClientMemory;
import io.balsa.internal.request.Latencies;
import io.balsa.internal.request.LoadLimit;
import io.balsa.internal.request.MessageBudget;
import io.balsa.internal.snapshot.SnapshotRestore;
import io.balsa.internal.snapshot.SnapshotSetup;
import io.balsa.internal.statemachine.Service;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.Transport;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the event loop of a replica. Nodes, the groups of a host and the simulator all use it, and differ only in their ports and in the
 * options here. From {@link #assemble} on, only the loop calls the journal, the transport and the state machine.
 */
public final class ReplicaAssembly {
    private static final RaftListener SILENT = new RaftListener() {};

    final NodeIdentity identity;
    final Membership initialMembers;
    final RaftConfig raft;
    final LimitsConfig limits;
    final Journal journal;
    final Transport transport;
    final Service service;
    final Clocks clocks;

    RaftListener listener = SILENT;
    BufferPool pool = BufferPool.NONE;
    AdmissionConfig admission = AdmissionConfig.DEFAULT;
    Set<String> feedReaders = Set.of();
    boolean sharesDisk;
    LongConsumer eventAccount = _ -> {};

    LoadLimit.@Nullable Host host;
    Surroundings.@Nullable Host groupHost;

    @Nullable
    SnapshotSetup snapshots;

    private @Nullable DivergenceConfig divergence;
    private @Nullable HashBudget hashBudget;
    private @Nullable MutableDirectBuffer replayRecord;
    private int replayAcceptance;
    private @Nullable Latencies sharedLatencies;
    private @Nullable TransferWindows windows;
    private @Nullable EventMemory eventMemory;
    private long transferWindowBytes = SnapshotConfig.builder().build().transferWindowBytes();
    private ClientMemory.@Nullable Budget clientBudget;
    private @Nullable MessageBudget messageBudget;

    /** @param initialMembers in force while the journal holds no configuration */
    public ReplicaAssembly(
            NodeIdentity identity,
            Membership initialMembers,
            RaftConfig raft,
            LimitsConfig limits,
            Journal journal,
            Transport transport,
            Service service,
            Clocks clocks) {
        this.identity = identity;
        this.initialMembers = initialMembers;
        this.raft = raft;
        this.limits = limits;
        this.journal = journal;
        this.transport = transport;
        this.service = service;
        this.clocks = clocks;
        if (initialMembers.find(identity.nodeId()) instanceof Member self) {
            History.requireNoDrillInPlaceOf(self, journal);
        }
    }

    /** It is called on the loop's thread, and must not block. */
    public ReplicaAssembly listener(RaftListener events) {
        listener = events;
        return this;
    }

    /** With an elastic pool the loop starts without buffers, borrows them under load, and returns them in {@link NodeLoop#releaseBuffers}. */
    public ReplicaAssembly bufferPool(BufferPool lender) {
        pool = lender;
        return this;
    }

    /** How long a queue the replica admits. @param shared the host, if other groups wait for the turns of this one */
    public ReplicaAssembly admission(AdmissionConfig config, LoadLimit.@Nullable Host shared) {
        admission = config;
        host = shared;
        return this;
    }

    /** The replica runs on a host, which answers the core's questions about the other hosts. */
    public ReplicaAssembly onHost(Surroundings.Host answers) {
        groupHost = answers;
        return this;
    }

    /** Which clients may read the feed without the role {@code operate}. */
    public ReplicaAssembly feedReaders(Set<String> names) {
        feedReaders = names;
        return this;
    }

    /** Other replicas use the same disk, so this one takes no snapshots on its own to free a full disk. */
    public ReplicaAssembly sharedDisk() {
        sharesDisk = true;
        return this;
    }

    /** For a {@link #sharedDisk}: gets the bytes of this replica's stored events in each turn. */
    public ReplicaAssembly eventAccount(LongConsumer account) {
        eventAccount = account;
        return this;
    }

    /** Records into histograms that the replicas on one thread share, instead of its own. */
    public ReplicaAssembly sharedLatencies(Latencies shared) {
        sharedLatencies = shared;
        return this;
    }

    /** Counts the buffers of its clients together with those of the other replicas on its thread. */
    public ReplicaAssembly clientBudget(ClientMemory.Budget shared) {
        clientBudget = shared;
        return this;
    }

    /** Shares the memory for the feed's events with the other replicas on its thread. */
    public ReplicaAssembly eventMemory(EventMemory shared) {
        eventMemory = shared;
        return this;
    }

    EventLog newEventLog() {
        EventMemory memory = eventMemory == null ? new EventMemory(limits) : eventMemory;
        return snapshots == null
                ? new EventLog(memory, null, null)
                : new EventLog(memory, snapshots.store().events(), snapshots.tasks());
    }

    /** Stores messages within one budget with the other replicas on its thread. */
    public ReplicaAssembly messageBudget(MessageBudget shared) {
        messageBudget = shared;
        return this;
    }

    /** Shares the memory for incoming snapshots and repairs with the other replicas on its thread. */
    public ReplicaAssembly transferWindows(TransferWindows shared) {
        windows = shared;
        return this;
    }

    TransferWindows transferWindows() {
        windows = windows == null ? new TransferWindows(transferWindowBytes) : windows;
        return windows;
    }

    ClientMemory clientMemory() {
        return new ClientMemory(clientBudget == null ? new ClientMemory.Budget(limits) : clientBudget);
    }

    MessageBudget messageBudget() {
        return messageBudget == null ? new MessageBudget(service.sessionConfig().messages()) : messageBudget;
    }

    Latencies latencies() {
        return sharedLatencies == null ? new Latencies() : sharedLatencies;
    }

    /** Compares the state machine with those of the other members. Replicas on one thread share a budget for that. */
    public ReplicaAssembly divergenceChecks(DivergenceConfig config, @Nullable HashBudget sharedBudget) {
        divergence = config;
        hashBudget = sharedBudget;
        return this;
    }

    /** With {@link #divergenceChecks}, also compares the replay of the log with the previous run. Maps a file now. */
    public ReplicaAssembly replayGuard(ReplayConfig config) {
        replayRecord = journal.replayRecord(identity.groupId());
        replayAcceptance = config.acceptance();
        return this;
    }

    /**
     * Restores the newest snapshot now, which reads a file and runs the embedder's code, and has the replica take further ones.
     *
     * @param store null for a journal without snapshots, whose log is never purged
     * @param background runs what waits for the disk
     * @throws IllegalStateException if an undamaged snapshot cannot be read
     */
    public ReplicaAssembly restoreFrom(@Nullable SnapshotStore store, SnapshotConfig config, Executor background) {
        transferWindowBytes = config.transferWindowBytes();
        if (store != null) {
            SnapshotHead head =
                    SnapshotRestore.newest(store, journal.recovered().firstIndex(), service);
            snapshots = new SnapshotSetup(store, head, config, background, new BackgroundTasks(background));
        }
        return this;
    }

    /** The snapshot that the state machine reflects at the start; null for none. */
    public @Nullable SnapshotHead restored() {
        return snapshots == null ? null : snapshots.restored();
    }

    /** @throws IllegalStateException if the types of the state machine cannot replay the journal */
    public NodeLoop assemble() {
        service.schemas().start(journal, restored(), limits.maxCommandLength());
        FrameFit.check(transport.maxFrameLength(), limits);
        service.rollbacks().startLogging(identity.groupId());
        NodeLoop loop = new NodeLoop(this);
        if (divergence != null) {
            if (replayRecord != null) {
                loop.divergence()
                        .replay
                        .start(
                                replayRecord,
                                replayAcceptance,
                                divergence,
                                loop.parts.applier.appliedIndex(),
                                hadDiverged());
            }
            loop.divergence().start(divergence, hashBudget);
        }
        return loop;
    }

    /** The replay record says so too, but a power cut may have lost that. Before the checks start, which may clear the notes. */
    private boolean hadDiverged() {
        return Stream.of(DivergenceMonitor.NOTE, DivergenceMonitor.DISPUTE_NOTE)
                .anyMatch(name -> journal.note(name) instanceof byte[] note && DivergenceMonitor.isFenceNote(note));
    }
}
