package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.CapturedLog;
import io.balsa.api.Outcome;
import io.balsa.api.StateSnapshot;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule 74. A turn takes a millisecond, and the election timeout is 200. */
class PausingSnapshotsTest {
    private static final long MS = 1_000_000;
    private static final int MAX_WAIT_MS = 5_000;

    private static final int MAX_LAG_MS = 2_000;

    private TurnedCluster cluster = new TurnedCluster(
            3, TestConfigs.raft().toBuilder().maxApplyLagNs(MAX_LAG_MS * MS).build(), TestConfigs.limits());

    /** The tasks that write the snapshots of paused nodes, which run when the test says so. */
    private final Map<Integer, Runnable> writers = new TreeMap<>();

    private int justAsked;
    private StateSnapshot.Pausing afterWriting = (_, _) -> {};

    @BeforeEach
    void start() {
        cluster.keepSnapshots(TestConfigs.snapshotsBuilder(1 << 30)
                .maxCursorLagBytes(0)
                .cpuPercent(100)
                .maxPauseWaitNs(MAX_WAIT_MS * MS)
                .build());
        cluster.background = task -> {
            if (justAsked == 0) {
                task.run();
            } else {
                writers.put(justAsked, task);
                justAsked = 0;
            }
        };
        cluster.keepNotes();
        for (Node node : cluster.nodes.values()) {
            node.adder.aroundSnapshots = state -> new Paused(node.id, state);
            node.loop.divergence().start(new DivergenceConfig(100 * MS, true, 2, 0));
        }
        add(1);
    }

    /** With a penalty for each pause, the third leader would find no better member. */
    @Test
    void everyLeaderHandsOverDuringALongPause() {
        // Its lag ends a leadership before the stall limit does.
        cluster = new TurnedCluster(
                3, TestConfigs.raft().toBuilder().maxApplyLagNs(500 * MS).build(), TestConfigs.limits());
        start();
        for (int round = 0; round < 4; round++) {
            Node leader = cluster.leader();
            cluster.openSession(leader);
            pause(leader);
            var unused = leader.add(1);

            cluster.turns(1_000);

            assertThat(leader.isLeader()).as("round " + round).isFalse();
            finish(leader.id);
            cluster.turns(500);
        }
    }

    @Test
    void aPausedLeaderCommitsAndKeepsItsTermWhileCommandsQueriesTimersAndHashesWait() {
        Node leader = cluster.leader();
        long term = leader.loop.raft().term();
        cluster.outcome(leader.submit(Adder.addLater(100, 500)));
        pause(leader);
        List<String> calls = new ArrayList<>();
        leader.adder.labour = () -> calls.add("labour");
        leader.adder.hashing = () -> calls.add("hash");
        CompletableFuture<Outcome> query = leader.sum();
        cluster.turns(800);
        CompletableFuture<Outcome> command = leader.add(10);
        cluster.turns(800);

        assertThat(calls).isEmpty();
        assertThat(cluster.follower().adder.sum()).isEqualTo(111);

        finish(leader.id);

        assertThat(List.of(cluster.outcome(query), cluster.outcome(command))).allMatch(Outcome::isApplied);
        assertThat(leader.adder.sum()).isEqualTo(111);
        assertThat(leader.count(Counter.SNAPSHOTS)).isOne();
        assertThat(cluster.store(leader.id).wasHurried()).isTrue();
        assertThat(cluster.nodes.values()).allMatch(node -> node.loop.raft().term() == term);
    }

    @Test
    void aLeaderWhosePauseKeepsCommandsWaitingForLongHandsOver() {
        Node leader = cluster.leader();
        afterWriting = (_, _) -> {
            CompletableFuture<Outcome> command = cluster.follower().add(10);
            cluster.turns(MAX_LAG_MS + 500);
            assertThat(command).isCompletedWithValueMatching(Outcome::isApplied);
        };
        pause(leader);
        finish(leader.id);

        assertThat(cluster.leader()).isNotSameAs(leader);
        assertThat(leader.count(Counter.SNAPSHOTS)).isOne();
    }

    @Test
    void aPausedLeaderStepsDownOnlyIfItsDiskHangs() {
        Node leader = cluster.leader();
        afterWriting = (_, _) -> cluster.turns(3_000);
        pause(leader);
        finish(leader.id);
        assertThat(leader.isLeader()).isTrue();
        add(1);

        pause(leader);
        cluster.turns(3_000);

        assertThat(cluster.leader()).isNotSameAs(leader);
        add(1);
    }

    @Test
    void aPausedFollowerVotesAndStoresEntries() {
        Node paused = cluster.follower();
        long committed = paused.loop.raft().commitIndex();
        pause(paused);
        cluster.kill(cluster.leader());

        assertThat(cluster.leader().loop.raft().commitIndex()).isGreaterThan(committed);
        assertThat(paused.loop.appliedIndex()).isEqualTo(committed);
    }

    @Test
    void membersThatAreAskedAtOnceTakeTurnsAndNoneGoesTwice() {
        cluster.nodes.values().forEach(node -> node.loop.wantSnapshot());

        for (Node node : cluster.nodes.values()) {
            var _ = cluster.leader().add(1);
            cluster.turns(1_200);
            assertThat(writers).containsOnlyKeys(node.id);
            node.loop.wantSnapshot();
            finish(node.id);
        }
    }

    @Test
    void aMemberThatDiesInItsPauseHoldsUpNobodyForLong() {
        Node dead = cluster.follower();
        pause(dead);
        cluster.leader().loop.wantSnapshot();
        cluster.turns(100);
        cluster.kill(dead);
        cluster.turns(1_000);

        assertThat(writers).containsKey(cluster.leader().id);
    }

    @Test
    void aPauseThatNeverEndsDelaysTheOthersUpToTheLimit() {
        pause(cluster.follower());
        cluster.leader().loop.wantSnapshot();

        cluster.turns(MAX_WAIT_MS - 10);
        assertThat(writers).hasSize(1);
        cluster.turns(20);
        assertThat(writers).hasSize(2);
    }

    @Test
    void aFetchedStateIsInstalledAfterThePause() {
        Node leader = cluster.leader();
        Node behind = cluster.follower();
        pause(behind);
        cluster.network.isolate(behind.id);
        for (int i = 0; i < 2; i++) {
            cluster.outcome(leader.add(1));
            pause(leader);
            finish(leader.id);
        }
        cluster.network.heal();
        cluster.until(
                "the fetched snapshot", () -> !cluster.store(behind.id).list().isEmpty());
        cluster.turns(100);
        assertThat(behind.adder.sum()).isOne();

        finish(behind.id);

        assertThat(behind.count(Counter.SNAPSHOTS_INSTALLED)).isOne();
        assertThat(behind.adder.sum()).isEqualTo(3);
    }

    @Test
    void aSnapshotThatFailsEndsThePause() {
        afterWriting = (_, _) -> {
            throw new IOException("no space");
        };
        pause(cluster.leader());
        finish(cluster.leader().id);

        add(1);
        assertThat(cluster.leader().count(Counter.SNAPSHOT_FAILURES)).isOne();
    }

    @Test
    void aLongPauseThatFailsIsNotRepeatedAtOnce() {
        afterWriting = (_, _) -> {
            cluster.turns(10_000);
            throw new IOException("refused");
        };
        pause(cluster.leader());
        finish(cluster.leader().id);

        cluster.turns(1_000);
        assertThat(writers).isEmpty();
        cluster.until("the retry", () -> !writers.isEmpty());
    }

    @Test
    void aPausedLeaderThatIsStoppedHandsOver() {
        Node leader = cluster.leader();
        pause(leader);

        leader.loop.onStopping();
        cluster.turns(100);

        assertThat(leader.loop.isQuiet()).isTrue();
        assertThat(cluster.leader()).isNotSameAs(leader);
    }

    @Test
    void aSnapshotCanEndThePauseBeforeItIsWritten() {
        afterWriting = (_, resume) -> {
            resume.run();
            add(1);
        };
        pause(cluster.leader());
        finish(cluster.leader().id);

        assertThat(cluster.leader().count(Counter.SNAPSHOTS)).isOne();
        assertThat(cluster.leader().adder.sum()).isEqualTo(2);
    }

    @Test
    void theLogReportsTheFirstPauseOnly() {
        Node leader = cluster.leader();
        StateLog.attach(leader.loop, "pauser", System.Logger.Level.INFO);
        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            for (int i = 0; i < 2; i++) {
                pause(leader);
                cluster.turns(299);
                finish(leader.id);
                add(1);
            }

            await().until(() -> log.containing("pauser took").size() == 2
                    && !log.containing("pauser paused").isEmpty());
            assertThat(log.containing("pauser paused"))
                    .singleElement()
                    .asString()
                    .contains("300 ms", "Table");
        }
    }

    private void add(long number) {
        assertThat(cluster.outcome(cluster.leader().add(number)).isApplied()).isTrue();
        cluster.turns(10);
    }

    private void pause(Node node) {
        node.loop.wantSnapshot();
        cluster.until("a pause", () -> writers.containsKey(node.id));
    }

    private void finish(int id) {
        Objects.requireNonNull(writers.remove(id)).run();
        cluster.turn();
    }

    private final class Paused implements StateSnapshot {
        private final StateSnapshot state;

        Paused(int id, StateSnapshot state) {
            this.state = state;
            justAsked = id;
        }

        @Override
        public void writeTo(OutputStream out) {
            throw new AssertionError("written by the loop");
        }

        @Override
        public boolean isWrittenByLoop() {
            return true;
        }

        @Override
        public Pausing pausing() {
            return (out, resume) -> {
                state.writeTo(out);
                afterWriting.writeTo(out, resume);
            };
        }

        @Override
        public void close() {
            justAsked = 0;
        }
    }
}
