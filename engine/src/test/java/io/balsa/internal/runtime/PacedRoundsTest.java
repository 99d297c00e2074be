package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 79 in simulated time. Each load runs on a cluster that paces its rounds, and on one that does not. */
class PacedRoundsTest {
    private static final long STEP_NS = 50_000;
    private static final int BOUND_STEPS = 20;
    private static final int STEPS = 4000;

    private final Load paced = new Load(BOUND_STEPS * STEP_NS);
    private final Load plain = new Load(0);

    private static final class Load {
        final TurnedCluster cluster = new TurnedCluster(3);
        final Node leader;
        final Node follower;
        /** Steps until a write is durable. */
        int syncSteps = 10;

        boolean isStreaming;
        int step;
        int heldSteps;
        int longestHold;

        Load(long boundNs) {
            cluster.maxSyncDelayNs = boundNs;
            cluster.keepNotes();
            leader = cluster.leader();
            follower = cluster.follower();
            cluster.openSession(leader);
            cluster.openSession(follower);
        }

        void step() {
            if (isStreaming) {
                var _ = leader.add(0);
            }
            for (Node node : cluster.nodes.values()) {
                node.journal.holdDurability(step % syncSteps != 0);
                node.turn();
            }
            heldSteps = isHolding() ? heldSteps + 1 : 0;
            longestHold = Math.max(longestHold, heldSteps);
            step++;
            cluster.clock.advanceNs(STEP_NS);
        }

        boolean isHolding() {
            return leader.loop.raft().writtenIndex() < leader.loop.raft().lastIndex();
        }

        /** @return the frames that a follower received */
        long stream() {
            isStreaming = true;
            long before = follower.count(Counter.FRAMES);
            for (int i = 0; i < STEPS; i++) {
                step();
            }
            return follower.count(Counter.FRAMES) - before;
        }

        int stepsOf(Supplier<CompletableFuture<Outcome>> call) {
            int began = step;
            CompletableFuture<Outcome> outcome = call.get();
            while (!outcome.isDone() && step - began < STEPS) {
                step();
            }
            assertThat(outcome).isCompletedWithValueMatching(Outcome::isApplied);
            return step - began;
        }

        /** @return the commands that so many callers complete, each waiting for its result. They begin a step apart */
        int closedLoop(int callers) {
            List<CompletableFuture<Outcome>> calls = new ArrayList<>();
            int completed = 0;
            for (int i = 0; i < 4 * STEPS; i++) {
                for (int caller = 0; caller < calls.size(); caller++) {
                    if (calls.get(caller).isDone()) {
                        completed++;
                        calls.set(caller, leader.add(1));
                    }
                }
                if (calls.size() < callers) {
                    calls.add(leader.add(1));
                }
                step();
            }
            return completed;
        }
    }

    @Test
    void aStreamIsReplicatedInFewRoundsWithinTheBound() {
        assertThat(paced.stream()).isLessThan(plain.stream() / 10);
        assertThat(paced.longestHold).isBetween(BOUND_STEPS / 2, BOUND_STEPS);
        assertThat(plain.longestHold).isZero();
    }

    @Test
    void fastRoundsShortenTheWait() {
        paced.stream();
        paced.syncSteps = 1;
        paced.stream();
        paced.longestHold = 0;
        paced.stream();

        assertThat(paced.longestHold).isLessThanOrEqualTo(BOUND_STEPS / 4);
    }

    @Test
    void aLoneCommandIsNotDelayedRightAfterAStream() {
        paced.stream();
        paced.isStreaming = false;
        paced.stepsOf(() -> paced.leader.add(1));

        for (int i = 0; i < 100; i++) {
            paced.longestHold = 0;
            assertThat(paced.stepsOf(() -> paced.leader.add(1))).isLessThanOrEqualTo(paced.syncSteps + 2);
            assertThat(paced.longestHold).isZero();
        }
    }

    @Test
    void readsAreNotDelayedWhileEntriesAreHeld() {
        paced.stream();
        plain.stream();
        int onLeader = 0;
        int onFollower = 0;
        for (int i = 0; i < BOUND_STEPS; i++) {
            onLeader = Math.max(onLeader, plain.stepsOf(plain.leader::sum));
            onFollower = Math.max(onFollower, plain.stepsOf(plain.follower::sum));
        }

        paced.longestHold = 0;
        for (int i = 0; i < 5 * BOUND_STEPS; i++) {
            assertThat(paced.stepsOf(paced.leader::sum)).isLessThanOrEqualTo(onLeader);
            assertThat(paced.stepsOf(paced.follower::sum)).isLessThanOrEqualTo(onFollower);
        }
        assertThat(paced.longestHold).isGreaterThan(BOUND_STEPS / 4);
    }

    @Test
    void aFollowersCallerLearnsOfItsCommitBeforeTheNextRound() {
        paced.syncSteps = 7;
        paced.stream();

        for (int i = 0; i < BOUND_STEPS; i++) {
            CompletableFuture<Outcome> call = paced.follower.add(1);
            long sum = paced.leader.adder.sum();
            for (int k = 0; k < STEPS && paced.leader.adder.sum() == sum; k++) {
                paced.step();
            }
            assertThat(paced.stepsOf(() -> call)).isLessThanOrEqualTo(4);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 16})
    void callersThatAwaitTheirResultsKeepTheirRate(int callers) {
        paced.stream();
        paced.isStreaming = false;

        assertThat(paced.closedLoop(callers)).isGreaterThan(plain.closedLoop(callers) * 95 / 100);
    }

    @Test
    void aLeaderThatIsDeposedWritesWhatItHeld() {
        paced.stream();
        for (int i = 0; i < BOUND_STEPS && !paced.isHolding(); i++) {
            paced.step();
        }
        assertThat(paced.leader.loop.dueInNs()).isBetween(1L, BOUND_STEPS * STEP_NS);
        paced.cluster.nodes.values().forEach(node -> node.journal.holdDurability(false));
        paced.cluster.nodes.remove(paced.leader.id);
        Node successor = paced.cluster.leader();
        paced.cluster.nodes.put(paced.leader.id, paced.leader);

        assertThat(paced.cluster.outcome(successor.add(1)).isApplied()).isTrue();
        paced.cluster.until(
                "the log",
                () -> paced.leader.loop.raft().durableIndex()
                        == successor.loop.raft().lastIndex());
        assertThat(paced.leader.loop.dueInNs()).isEqualTo(Long.MAX_VALUE);
    }
}
