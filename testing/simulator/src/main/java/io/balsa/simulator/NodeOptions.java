package io.balsa.simulator;

import io.balsa.api.StateMachine;
import io.balsa.config.LimitsConfig;
import io.balsa.config.RaftConfig;
import io.balsa.config.SessionConfig;
import io.balsa.config.SnapshotConfig;
import io.balsa.journal.Durability;
import io.balsa.journal.JournalConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a simulated node. Immutable; each setter returns a copy.
 *
 * @param raft times and windows
 * @param limits of calls
 * @param durability of the journal
 * @param maxRecordLength bytes of one record of the journal, at least {@link JournalConfig#MIN_RECORD_LENGTH}
 * @param stateMachine creates an empty state machine at each start
 * @param snapshots when they are taken; null for a node that keeps none, and its whole log
 * @param sessions how long they last, and their limits
 */
public record NodeOptions(
        RaftConfig raft,
        LimitsConfig limits,
        Durability durability,
        int maxRecordLength,
        Supplier<StateMachine> stateMachine,
        @Nullable SnapshotConfig snapshots,
        SessionConfig sessions) {
    private static final int KIB = 1024;
    /** Enough for short logs. The index has its full size from the start, and a run starts nodes hundreds of times. */
    private static final int INDEX_ENTRIES = KIB;

    /** Stands in until the test names a state machine of its own. */
    private static final Supplier<StateMachine> REGISTERS = Registers::new;
    /** Every few commands while the state is small, so that a short test has some too. */
    private static final SnapshotConfig FREQUENT_SNAPSHOTS = SnapshotConfig.builder()
            .minLogBytes(512)
            .logToStatePercent(100)
            .transferRate(1 << 30)
            .minFreeBytes(0)
            .build();

    /** Short times, small buffers, {@code fsync}, frequent snapshots, and {@link Registers}. */
    public static final NodeOptions DEFAULT = new NodeOptions(
            RaftConfig.builder()
                    .commitNoticeDelayNs(0)
                    .maxAppendBytes(16 * KIB)
                    .windowMessages(64)
                    .windowBytes(64 * KIB)
                    .maxUncommittedBytes(64 * KIB)
                    .tailBytes(64 * KIB)
                    .tailEntries(KIB)
                    // A test may stop or isolate a node before the first election.
                    .changes(RaftConfig.Changes.USUAL.bootstrapWaitNs(
                            Duration.ofSeconds(5).toNanos()))
                    .build(),
            LimitsConfig.builder()
                    .maxCommandLength(KIB)
                    .maxResultLength(KIB)
                    .submitRingBytes(16 * KIB)
                    .maxPendingCalls(256)
                    .maxPendingReads(256)
                    .maxClients(64)
                    .commandsPerTurn(256)
                    .appliesPerTurn(256)
                    .backlogs(LimitsConfig.Backlogs.behind(16 * KIB))
                    .build(),
            Durability.FSYNC,
            JournalConfig.MIN_RECORD_LENGTH,
            REGISTERS,
            FREQUENT_SNAPSHOTS,
            SessionConfig.DEFAULT);

    /** A copy with other Raft settings. */
    public NodeOptions raft(RaftConfig other) {
        return new NodeOptions(other, limits, durability, maxRecordLength, stateMachine, snapshots, sessions);
    }

    /** The same with other limits. */
    public NodeOptions limits(LimitsConfig other) {
        return new NodeOptions(raft, other, durability, maxRecordLength, stateMachine, snapshots, sessions);
    }

    /** The same with another durability. */
    public NodeOptions durability(Durability other) {
        return new NodeOptions(raft, limits, other, maxRecordLength, stateMachine, snapshots, sessions);
    }

    /** The same with another length of the longest record. */
    public NodeOptions maxRecordLength(int other) {
        return new NodeOptions(raft, limits, durability, other, stateMachine, snapshots, sessions);
    }

    /** The same with another state machine. */
    public NodeOptions stateMachine(Supplier<StateMachine> other) {
        return new NodeOptions(raft, limits, durability, maxRecordLength, other, snapshots, sessions);
    }

    /** The same with snapshots, taken as told; null for none. */
    public NodeOptions snapshots(@Nullable SnapshotConfig other) {
        return new NodeOptions(raft, limits, durability, maxRecordLength, stateMachine, other, sessions);
    }

    /** The same with other settings for sessions. */
    public NodeOptions sessions(SessionConfig other) {
        return new NodeOptions(raft, limits, durability, maxRecordLength, stateMachine, snapshots, other);
    }

    /** Whether a state machine was named, and not left as in {@link #DEFAULT}. */
    @SuppressWarnings("ReferenceEquality")
    boolean namesStateMachine() {
        return stateMachine != REGISTERS;
    }

    /** Whether snapshots were configured or turned off, and not left as in {@link #DEFAULT}. */
    @SuppressWarnings("ReferenceEquality")
    boolean namesSnapshots() {
        return snapshots != FREQUENT_SNAPSHOTS;
    }

    /** These options in place of earlier ones, whose state machine stays unless these name another. */
    NodeOptions replacing(NodeOptions earlier) {
        return namesStateMachine() ? this : stateMachine(earlier.stateMachine);
    }

    /**
     * Sizes of segments belong to the simulated disk, not to this.
     *
     * @hidden Internal, not part of the API.
     */
    public JournalConfig journal() {
        return JournalConfig.builder(Path.of("simulated"))
                .durability(durability)
                .indexEntries(INDEX_ENTRIES)
                .build()
                .withSizes(JournalConfig.MAX_SEGMENT_SIZE, maxRecordLength, maxRecordLength);
    }
}
