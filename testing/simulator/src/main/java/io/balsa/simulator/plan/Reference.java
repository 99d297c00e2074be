package io.balsa.simulator.plan;

import io.balsa.config.BalsaConfig;
import io.balsa.config.LimitsConfig;
import io.balsa.config.RaftConfig;
import io.balsa.journal.JournalConfig;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;

/** The defaults of {@code reference.conf} as plan parameters. One seed in eight uses them, so the shipped configuration is tested too. */
final class Reference {
    private static final BalsaConfig CONFIG = BalsaConfig.parse(
            "balsa { cluster { name = simulated, members = [ { id = 1, address = \"127.0.0.1:9101\" } ] }, node.id = 1"
                    + " }",
            "reference.conf of the simulator");

    /** Times, windows and limits. */
    static final Map<Parameter, Integer> SETTINGS = Map.copyOf(settings());

    private Reference() {}

    private static EnumMap<Parameter, Integer> settings() {
        EnumMap<Parameter, Integer> values = new EnumMap<>(Parameter.class);
        RaftConfig raft = CONFIG.raft();
        values.put(Parameter.ELECTION_MS, (int) (raft.electionTimeoutNs() / 1_000_000));
        values.put(Parameter.HEARTBEAT_PERCENT, (int) (raft.heartbeatIntervalNs() * 100 / raft.electionTimeoutNs()));
        values.put(Parameter.COMMIT_NOTICE_US, (int) (raft.commitNoticeDelayNs() / 1_000));
        values.put(Parameter.STALL_LIMIT_TIMES, (int) (raft.journalStallNs() / raft.electionTimeoutNs()));
        values.put(Parameter.APPEND_BYTES, raft.maxAppendBytes());
        values.put(Parameter.WINDOW_MESSAGES, raft.windowMessages());
        values.put(Parameter.WINDOW_BYTES, raft.windowBytes());
        values.put(Parameter.UNCOMMITTED_BYTES, raft.maxUncommittedBytes());
        LimitsConfig limits = CONFIG.limits();
        values.put(Parameter.FRAMES_PER_TURN, limits.framesPerTurn());
        values.put(Parameter.COMMANDS_PER_TURN, limits.commandsPerTurn());
        values.put(Parameter.APPLIES_PER_TURN, limits.appliesPerTurn());
        values.put(Parameter.PENDING_CALLS, limits.maxPendingCalls());
        values.put(Parameter.PENDING_READS, limits.maxPendingReads());
        values.put(Parameter.SUBMIT_MS, (int) (limits.submitTimeoutNs() / 1_000_000));
        values.put(
                Parameter.SEGMENT_BYTES, JournalConfig.of(Path.of("simulated")).segmentSize());
        return values;
    }

    /** The default configuration. */
    static BalsaConfig config() {
        return CONFIG;
    }
}
