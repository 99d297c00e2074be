package io.balsa.benchmarks.peer.balsa;

import io.balsa.RaftNode;
import io.balsa.admin.AdminServer;
import io.balsa.api.NodeStatus;
import io.balsa.api.RaftListener;
import io.balsa.api.RoleName;
import io.balsa.api.StateMachine;
import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.peer.Leadership;
import io.balsa.benchmarks.peer.LedgerNode;
import io.balsa.benchmarks.peer.Members;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.Tape;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.node.Counter;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/** One node of Balsa whose others run elsewhere. Its id is one more than its number. */
final class BalsaNode implements LedgerNode {
    private final RaftNode node;
    private final Tape tape;
    private final Leadership leadership;
    private final StartTimeline timeline;
    private @Nullable AdminServer admin;

    private BalsaNode(RaftNode node, Tape tape, Leadership leadership, StartTimeline timeline) {
        this.node = node;
        this.tape = tape;
        this.leadership = leadership;
        this.timeline = timeline;
    }

    static BalsaNode start(Spec spec, Members members, int node, Function<Tape, StateMachine> machine) {
        StartTimeline timeline = new StartTimeline();
        Tape tape = new Tape(spec.cost());
        Leadership leadership = new Leadership();
        BalsaConfig config = ClusterSettings.of(spec)
                .withDrivers(members.drivers())
                .joiningAt(node < Spec.NODES ? "" : members.address(node, 0))
                .at(node + 1, members.addresses(), spec.directory());
        RaftNode started = RaftNode.builder(timeline.after("configuration", config))
                .journal((identity, own) -> timeline.after("journal", ChronicleJournal.open(identity, own)))
                .transport((identity, own) -> {
                    // The transport opens between the journal's recovery and its new segment.
                    timeline.after("journal", identity);
                    return timeline.after("transport", AeronTransport.open(identity, own));
                })
                .stateMachine(timeline.after("state machine", machine.apply(tape)))
                .listener(new RaftListener() {
                    @Override
                    public void onRole(RoleName role, long term) {
                        leadership.set(role == RoleName.LEADER);
                    }
                })
                .start();
        return new BalsaNode(timeline.after("restore", started), tape, leadership, timeline);
    }

    static RaftNode.Builder builder(BalsaConfig config, StateMachine machine) {
        return RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(machine);
    }

    static Duration electionTimeout(Spec spec) {
        ClusterSettings settings = new ClusterSettings(spec.durability(), spec.mode(), spec.settings());
        List<String> anywhere = List.of("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3");
        return Duration.ofNanos(
                settings.at(1, anywhere, spec.directory()).raft().electionTimeoutNs());
    }

    @Override
    public boolean isReady() {
        NodeStatus status = node.status();
        return status.leaderId() != 0 && status.commitIndex() > 0;
    }

    @Override
    public long leaderSinceNs() {
        return leadership.sinceNs();
    }

    @Override
    public void transferLeadership(int successor) {
        node.transferLeadership(successor + 1).join();
    }

    @Override
    public void takeSnapshot() {
        node.takeSnapshot();
    }

    @Override
    public void awaitSnapshot() {
        node.takeSnapshot(SNAPSHOT_TIMEOUT).join();
    }

    @Override
    public long snapshots() {
        return node.counters().get(Counter.SNAPSHOTS);
    }

    @Override
    public Map<String, Double> startTimeline() {
        return timeline.values();
    }

    @Override
    public long term() {
        return node.status().term();
    }

    @Override
    public int adminPort() {
        try {
            if (admin == null) {
                admin = AdminServer.open(node);
            }
            return Objects.requireNonNull(admin.address(), "the probes need balsa.admin.enabled")
                    .getPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public long checksum(int accounts) {
        return TypedLedger.checksum(node, accounts);
    }

    @Override
    public Tape tape() {
        return tape;
    }

    @Override
    public void close() {
        CloseHelper.closeAll(admin, node);
    }
}
