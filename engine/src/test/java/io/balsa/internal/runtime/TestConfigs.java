package io.balsa.internal.runtime;

import io.balsa.config.LimitsConfig;
import io.balsa.config.RaftConfig;
import io.balsa.config.SnapshotConfig;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Small limits and short times. */
public final class TestConfigs {
    static final long SUBMIT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    static final int MAX_COMMAND_LENGTH = 4096;
    private static final int RING_BYTES = 64 * 1024;

    private TestConfigs() {}

    static RaftConfig raft() {
        return raft(1 << 20);
    }

    static RaftConfig raft(int maxUncommittedBytes) {
        return RaftConfig.builder()
                .electionTimeoutNs(TimeUnit.MILLISECONDS.toNanos(200))
                .heartbeatIntervalNs(TimeUnit.MILLISECONDS.toNanos(20))
                .commitNoticeDelayNs(0)
                .maxAppendBytes(64 * 1024)
                .windowMessages(64)
                .windowBytes(1 << 20)
                .maxUncommittedBytes(maxUncommittedBytes)
                .tailBytes(1 << 20)
                .tailEntries(8192)
                // Many tests begin with a member that has never run.
                .changes(RaftConfig.Changes.USUAL.bootstrapWaitNs(TimeUnit.SECONDS.toNanos(5)))
                .build();
    }

    static RaftConfig withUpgradeWait(Duration wait) {
        return raft().toBuilder()
                .changes(raft().changes().upgradeWaitNs(wait.toNanos()))
                .build();
    }

    /** A snapshot after so many bytes of log, whatever the size of the state and the free space. */
    public static SnapshotConfig snapshots(long minLogBytes) {
        return snapshotsBuilder(minLogBytes).build();
    }

    public static SnapshotConfig.Builder snapshotsBuilder(long minLogBytes) {
        return SnapshotConfig.builder()
                .minLogBytes(minLogBytes)
                .logToStatePercent(0)
                .transferRate(1 << 30)
                .minFreeBytes(0);
    }

    public static LimitsConfig limits() {
        return limitsBuilder().build();
    }

    static LimitsConfig limits(int maxPendingCalls, int maxPendingReads) {
        return limitsBuilder()
                .maxPendingCalls(maxPendingCalls)
                .maxPendingReads(maxPendingReads)
                .build();
    }

    static LimitsConfig.Builder limitsBuilder() {
        return LimitsConfig.builder()
                .maxCommandLength(MAX_COMMAND_LENGTH)
                .maxResultLength(MAX_COMMAND_LENGTH)
                .submitRingBytes(RING_BYTES)
                .maxPendingCalls(1024)
                .maxPendingReads(1024)
                .maxClients(4)
                .submitTimeoutNs(SUBMIT_TIMEOUT_NS)
                .closeTimeoutNs(TimeUnit.SECONDS.toNanos(2))
                .backlogs(LimitsConfig.Backlogs.behind(RING_BYTES));
    }
}
