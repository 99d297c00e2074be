package io.balsa.internal.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MembershipChange;
import io.balsa.api.NodeStatus.Divergence;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.RaftListener;
import io.balsa.config.DivergenceConfig;
import io.balsa.config.SnapshotConfig;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Three nodes that compare their states. Node 1 leads at first. A turn of the cluster takes a millisecond. */
abstract class DisputeFixture {
    static final long INTERVAL_NS = 100_000_000;
    static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** The result of adding this number is not compared, as if it did not depend on the wrong part of the state. */
    static final long UNRELATED = 7;

    final TurnedCluster cluster = new TurnedCluster(3);
    final List<Integer> fenced = new ArrayList<>();
    SnapshotConfig snapshots = new SnapshotConfig(1 << 30, 0, 0, 1 << 30);
    boolean hasStateHash;
    long rightSum;

    void begin(boolean hashes) {
        hasStateHash = hashes;
        cluster.listeners = id -> new RaftListener() {
            @Override
            public void onDivergence(Divergence divergence) {
                if (divergence.state() == State.FENCED) {
                    fenced.add(id);
                }
            }
        };
        cluster.keepSnapshots(snapshots);
        cluster.keepNotes();
        cluster.nodes.values().forEach(this::enableChecks);
        lead(1);
        write(1);
    }

    /** Node 3 is down and behind the log, and node 1 has miscounted. */
    void dispute(boolean hashes) {
        begin(hashes);
        cluster.kill(node(3));
        node(1).adder.corrupt(100);
        write(1);
        purge();
        assertDisputeStays();
    }

    void assertDisputeStays() {
        assertThat(fenced).isEmpty();
        assertThat(node(2).adder.sum()).isEqualTo(rightSum);
        assertThat(List.of(stateOf(1), stateOf(2))).containsOnly(State.DISPUTED);
    }

    void assertOutvoted(int id) {
        fenced.clear();
        node(id).adder.corrupt(100);
        write(1);
        cluster.until("the repair of node " + id, () -> node(id).adder.sum() == rightSum);
        write(1);
        assertThat(fenced).containsExactly(id);
        assertThat(cluster.nodes.values()).allMatch(node -> node.adder.sum() == rightSum);
    }

    void purge() {
        for (int i = 0; i < 2; i++) {
            add(UNRELATED);
            cluster.turns(100);
            cluster.nodes.values().forEach(node -> node.loop.wantSnapshot());
            cluster.turns(10);
        }
    }

    void copyTo(int id) {
        start(id);
        cluster.until("the install", () -> node(id).count(Counter.SNAPSHOTS_INSTALLED) == 1);
        cluster.turns(150);
    }

    /** A node keeps the log after a snapshot that it has sent, for half a minute or until it restarts. */
    void endTransfer() {
        restart(1);
        write(1);
        lead(1);
        write(1);
    }

    void lead(int id) {
        cluster.outcome(cluster.leader().cluster.transfer(id, TIMEOUT));
        assertThat(cluster.leader().id).isEqualTo(id);
    }

    void change(UnaryOperator<MembershipChange> edit) {
        Node leader = cluster.leader();
        long index = leader.loop.raft().members().configurationIndex();
        cluster.outcome(leader.cluster.change(edit.apply(MembershipChange.from(index)), TIMEOUT));
    }

    /** One command in each of several intervals. */
    void write(long number) {
        for (int i = 0; i < 6; i++) {
            add(number);
            cluster.turns(110);
        }
    }

    void add(long number) {
        assertThat(cluster.outcome(cluster.leader().add(number)).isApplied()).isTrue();
        rightSum += number;
    }

    void restart(int id) {
        cluster.kill(node(id));
        start(id);
    }

    void start(int id) {
        enableChecks(cluster.start(id));
    }

    void enableChecks(Node node) {
        node.adder.excludedNumber = UNRELATED;
        node.loop.divergence().start(new DivergenceConfig(INTERVAL_NS, true, hasStateHash ? 2 : 0, INTERVAL_NS));
    }

    State stateOf(int id) {
        return node(id).loop.status().divergence().state();
    }

    Node node(int id) {
        return requireNonNull(cluster.nodes.get(id));
    }
}
