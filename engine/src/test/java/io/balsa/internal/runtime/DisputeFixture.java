package io.balsa.internal.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MembershipChange;
import io.balsa.api.NodeStatus.Divergence;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.RaftListener;
import io.balsa.codec.CheckReportDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.config.DivergenceConfig;
import io.balsa.config.SnapshotConfig;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;

/** Three nodes that compare their states. Node 1 leads at first. A turn of the cluster takes a millisecond. */
abstract class DisputeFixture {
    static final long INTERVAL_NS = 100_000_000;
    static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** The result of adding this number is not compared, as if it did not depend on the wrong part of the state. */
    static final long UNRELATED = 7;

    static final SnapshotConfig KEEPS_NO_LOG =
            TestConfigs.snapshotsBuilder(1 << 30).maxCursorLagBytes(1).build();

    final TurnedCluster cluster = new TurnedCluster(size());
    final List<Integer> fenced = new ArrayList<>();
    SnapshotConfig snapshots = TestConfigs.snapshots(1 << 30);
    boolean hasStateHash;
    long rightSum;

    int size() {
        return 3;
    }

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

    /** Starts a node with the newest snapshot of node 1, which offers none in a dispute. An earlier release does, and an operator may copy it. */
    void copyTo(int id) {
        copy(1, id);
    }

    void copy(int source, int id) {
        cluster.store(source).copyNewestTo(cluster.store(id));
        start(id);
        cluster.turns(150);
    }

    /** A node keeps the log after a snapshot that it has sent, for half a minute or until it restarts. */
    void endTransfer() {
        restart(1);
        write(1);
        lead(1);
        write(1);
    }

    /** Also from a node that is down now. */
    void cutOff(int id) {
        for (int other = 1; other <= size(); other++) {
            cluster.network.link(id, other).cut();
            cluster.network.link(other, id).cut();
        }
    }

    /** The node keeps its state, and gets no turn and no frame until {@link #resume}. */
    Node pause(int id) {
        cutOff(id);
        return requireNonNull(cluster.nodes.remove(id));
    }

    void resume(Node paused) {
        cluster.nodes.put(paused.id, paused);
        cluster.network.heal();
    }

    void dropReports(int from, int to) {
        cluster.network.link(from, to).dropWhere(frame -> is(frame, CheckReportDecoder.TEMPLATE_ID));
    }

    static boolean is(DirectBuffer frame, int template) {
        return new MessageHeaderDecoder().wrap(frame, 0).templateId() == template;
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
