package io.balsa.simulator.script;

import io.balsa.config.RaftConfig;
import io.balsa.config.SnapshotConfig;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Range;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.Timing;
import java.time.Duration;

/** The cluster of a scenario: everything takes a time without chance in it, so that what is read is not noise. */
final class Cluster {
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
    private static final int MOST_NODES = 15;
    private static final Duration HEARTBEAT = Duration.ofMillis(100);
    private static final Duration MILLISECOND = Duration.ofMillis(1);
    private static final Duration TURN = Duration.ofNanos(10_000);
    private static final Duration TICK = Duration.ofMillis(5);
    private static final int SNAPSHOT_BYTES_PER_SECOND = 1024 * 1024;

    /** So that a log of a few writes is several files, of which a purge takes the oldest. */
    private static final int SMALL_SEGMENT_BYTES = 2 * NodeOptions.DEFAULT.maxRecordLength();

    private Cluster() {}

    static Simulation of(Words words) {
        SimulationOptions options = SimulationOptions.of(nodes(words))
                .bare()
                .cluster(words.has(0) ? words.word(0) : "scenario")
                .node(node(words, NodeOptions.DEFAULT).stateMachine(() -> new TimedRegisters(0)))
                .timing(new Timing(
                        Range.of(TICK),
                        Range.of(TURN),
                        Range.of(TURN),
                        Range.of(Duration.ofMillis(words.named("delay-ms", 1))),
                        Range.of(MILLISECOND),
                        Range.of(MILLISECOND)));
        int snapshotBytes = words.named("snapshot-bytes", 0);
        int logBytes = words.named("snapshot-every", 0);
        Simulation simulation = new Simulation(
                words.named("seed", 1), snapshotBytes == 0 ? options : withSnapshots(options, snapshotBytes, logBytes));
        simulation.divergences.begin(Duration.ofMillis(words.named("check-ms", 0)));
        if (words.named("sessions", 0) != 0) {
            simulation.useSessions();
        }
        return simulation;
    }

    private static int nodes(Words words) {
        int nodes = words.named("nodes", 3);
        if (nodes < 1 || nodes > MOST_NODES) {
            throw new IllegalArgumentException("a cluster has 1 to " + MOST_NODES + " nodes, not " + nodes);
        }
        return nodes;
    }

    /** @param logBytes after which a node takes one by itself; 0: only when the scenario says so */
    private static SimulationOptions withSnapshots(SimulationOptions options, int bytes, int logBytes) {
        SnapshotConfig config = SnapshotConfig.builder()
                .minLogBytes(logBytes == 0 ? Long.MAX_VALUE : logBytes)
                .logToStatePercent(0)
                .transferRate(SNAPSHOT_BYTES_PER_SECOND)
                .minFreeBytes(0)
                .build();
        return options.segmentBytes(SMALL_SEGMENT_BYTES)
                .node(options.node().snapshots(config).stateMachine(() -> new TimedRegisters(bytes)));
    }

    /** How a node is configured from now on that was configured like that. */
    static NodeOptions node(Words words, NodeOptions before) {
        return before.raft(raft(words));
    }

    private static RaftConfig raft(Words words) {
        RaftConfig usual = NodeOptions.DEFAULT.raft();
        return usual.toBuilder()
                .electionTimeoutNs(ELECTION_TIMEOUT.toNanos())
                .heartbeatIntervalNs(HEARTBEAT.toNanos())
                .journalStallNs(ELECTION_TIMEOUT.toNanos())
                .maxAppendBytes(words.named("append-bytes", usual.maxAppendBytes()))
                .windowMessages(words.named("window-messages", usual.windowMessages()))
                .tailEntries(words.named("tail-entries", usual.tailEntries()))
                .build();
    }
}
