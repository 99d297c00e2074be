package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.codec.EntryType;
import io.balsa.core.ClockSteps;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.Features;
import io.balsa.spi.EntryFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule 77: a leader records a step also where it is unsure of its log's time, or could not append at first. */
class ClockStepEntryTest {
    private static final int TAIL_ENTRIES = 16;
    private static final long STEP_MS = 10_000;
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private final TurnedCluster nodes = new TurnedCluster(
            3, TestConfigs.raft().toBuilder().tailEntries(TAIL_ENTRIES).build(), TestConfigs.limits());

    @BeforeEach
    void writeFirstTime() {
        nodes.clock.jump(20_000 * DAY_MS);
        write();
    }

    /** The time may be that of a truncated entry, which the replicas have never seen. */
    @Test
    void aRestartedLeaderRecordsAStepBeforeItOpensItsTermWithATimeAheadOfItsClock() {
        nodes.clock.jump(-STEP_MS);

        long lastIndex = restartAll();

        assertThat(typesAfter(lastIndex)).startsWith(EntryType.CLOCK_STEP, EntryType.NO_OP);
    }

    /** After a reset of the cluster time, a term opens with the time of the clocks. */
    @Test
    void aNewLeaderRecordsAStepAlthoughItsLogIsFullOfUncommittedEntries() {
        Node first = nodes.leader();
        nodes.clock.jump(-DAY_MS);
        nodes.turns(100);
        assertThat(nodes.outcome(first.cluster.resetTime(false, Duration.ofSeconds(5))))
                .isInstanceOf(ClusterOutcome.Done.class);
        nodes.turns(100);
        nodes.nodes.values().forEach(node -> node.journal.holdDurability(true));
        for (int i = 0; i < 2 * TAIL_ENTRIES; i++) {
            var unused = first.add(1);
            nodes.turn();
        }
        long lastIndex = first.loop.raft().lastIndex();
        nodes.kill(first);
        for (Node node : nodes.nodes.values()) {
            assertThat(node.loop.raft().commitIndex()).isEqualTo(lastIndex - TAIL_ENTRIES);
            assertThat(node.loop.raft().lastIndex()).isEqualTo(lastIndex);
            node.journal.holdDurability(false);
        }

        nodes.clock.jump(DAY_MS);

        assertThat(typesAfter(lastIndex)).startsWith(EntryType.CLOCK_STEP, EntryType.TIME_ERA);
    }

    /** If the opening time was new to the replicas, it has used up the whole timeout that sessions get in a term. */
    @Test
    void aRestartedLeaderDoesNotTolerateTheJumpThatOtherNewLeadersDo() {
        long toleratedMs = nodes.leader().loop.service().limits().sessionTimeoutMs() / 200;
        assertThat(toleratedMs).as("more than noise").isGreaterThan(200);
        long lastIndex = restartAll();
        nodes.clock.jump(toleratedMs);
        nodes.turns(100);
        assertThat(typesAfter(lastIndex)).containsExactly(EntryType.NO_OP);

        write();

        assertThat(typesAfter(lastIndex)).startsWith(EntryType.NO_OP, EntryType.CLOCK_STEP);
    }

    @Test
    void aStepThatCouldNotBeRecordedIsRecordedLaterIfTheLogRefusedItsEntry() {
        Node leader = nodes.leader();
        Node old = nodes.follower();
        nodes.kill(old);
        nodes.aroundTransports = EarlierRelease.speaking(Features.CLOCK_STEPS - 1);
        old = nodes.start(old.id);
        nodes.turns(100);
        long lastIndex = leader.loop.raft().lastIndex();
        nodes.clock.jump(STEP_MS);
        nodes.turns(100);

        // The leader asks before it tries to append, and a full log then takes nothing.
        long nowMs = nodes.clock.clocks(0).wall().time();
        assertThat(leader.loop.parts.proposals.sessionClock.beforeEntry(nowMs, false))
                .isEqualTo(ClockSteps.NONE);
        assertThat(typesAfter(lastIndex)).isEmpty();
        nodes.kill(old);
        nodes.aroundTransports = UnaryOperator.identity();
        nodes.start(old.id);
        nodes.turns(100);
        write();

        assertThat(nodes.leader()).isSameAs(leader);
        assertThat(typesAfter(lastIndex)).startsWith(EntryType.CLOCK_STEP);
    }

    private void write() {
        assertThat(nodes.outcome(nodes.leader().add(1)).isApplied()).isTrue();
    }

    /** Returns the index at which all logs end. That entry is neither in memory nor applied when the election begins. */
    private long restartAll() {
        nodes.turns(10);
        long lastIndex = nodes.leader().loop.raft().lastIndex();
        List<Node> all = List.copyOf(nodes.nodes.values());
        all.forEach(nodes::kill);
        all.forEach(node -> nodes.start(node.id));
        nodes.turns(10);
        for (Node node : nodes.nodes.values()) {
            assertThat(node.loop.raft().lastIndex()).isEqualTo(lastIndex);
            assertThat(node.loop.raft().commitIndex()).isZero();
            assertThat(node.loop.raft().entryAt(lastIndex, new EntryFrame())).isFalse();
        }
        nodes.leader();
        return lastIndex;
    }

    private List<EntryType> typesAfter(long lastIndex) {
        Node leader = nodes.leader();
        List<EntryType> types = new ArrayList<>();
        EntryFrame entry = new EntryFrame();
        for (long index = lastIndex + 1; index <= leader.loop.raft().lastIndex(); index++) {
            assertThat(leader.loop.raft().entryAt(index, entry)).isTrue();
            types.add(entry.type());
        }
        return types;
    }
}
