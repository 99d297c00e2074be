package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.codec.EntryType;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.core.Raft;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What takes a state machine long is spread over turns, because answers and heartbeats leave at the end of one. */
@Timeout(60)
class LongTurnsTest {
    private static final long LABOUR_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LONGEST_NS = TestConfigs.raft().electionTimeoutNs() / 4;

    /** Its slow leaders stay. {@link ReadinessTest} has those that hand over. */
    private final TurnedCluster cluster = new TurnedCluster(
            3,
            TestConfigs.raft().toBuilder()
                    .maxApplyLagNs(TimeUnit.MINUTES.toNanos(1))
                    .build(),
            TestConfigs.limits());

    private static List<CompletableFuture<Outcome>> place(int count, Supplier<CompletableFuture<Outcome>> call) {
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            calls.add(call.get());
        }
        return calls;
    }

    private void makeSlow(Node node) {
        node.adder.labour = () -> cluster.clock.advanceNs(LABOUR_NS);
    }

    @Test
    void slowQueriesDoNotHoldUpTheLeadersHeartbeats() {
        Node leader = cluster.leader();
        makeSlow(leader);
        long term = leader.loop.raft().term();
        List<CompletableFuture<Outcome>> reads = place(60, leader::sum);

        assertThat(reads).allMatch(read -> cluster.outcome(read).isApplied());
        assertThat(leader.longestTurnNs).isBetween(LABOUR_NS, LONGEST_NS);
        assertThat(cluster.leader().loop.raft().term()).isEqualTo(term);
    }

    @Test
    void slowReadsThatNeedNoLeaderDoNotHoldUpItsHeartbeats() {
        Node leader = cluster.leader();
        cluster.outcome(leader.add(5));
        makeSlow(leader);
        UnsafeBuffer sinceFirstEntry = new UnsafeBuffer(new byte[2 * Long.BYTES]);
        sinceFirstEntry.putLong(0, 1, ByteOrder.LITTLE_ENDIAN);
        List<CompletableFuture<Outcome>> reads =
                place(60, () -> leader.calls.call(CallForms.READ, sinceFirstEntry, 0, sinceFirstEntry.capacity()));

        assertThat(reads).allMatch(read -> cluster.outcome(read).asLong() == 5);
        assertThat(leader.longestTurnNs).isBetween(LABOUR_NS, LONGEST_NS);
    }

    @Test
    void slowCommandsDoNotHoldUpTheLeadersHeartbeats() {
        Node leader = cluster.leader();
        cluster.openSession(leader);
        makeSlow(leader);
        long term = leader.loop.raft().term();
        List<CompletableFuture<Outcome>> commands = place(60, () -> leader.add(1));

        assertThat(commands).allMatch(command -> cluster.outcome(command).isApplied());
        assertThat(leader.longestTurnNs).isBetween(LABOUR_NS, LONGEST_NS);
        assertThat(cluster.leader().loop.raft().term()).isEqualTo(term);
    }

    /** The next 65 calls are free, and those after them are slow. */
    private void makeSlowLater(Node node) {
        int[] calls = {0};
        node.adder.labour = () -> cluster.clock.advanceNs(++calls[0] > 65 ? LABOUR_NS : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slowCallsBehindFreeOnesDoNotHoldUpTheLeadersHeartbeats(boolean areReads) {
        Node leader = cluster.leader();
        cluster.openSession(leader);
        makeSlowLater(leader);
        long term = leader.loop.raft().term();
        List<CompletableFuture<Outcome>> calls = place(128, () -> areReads ? leader.sum() : leader.add(1));

        assertThat(calls).allMatch(call -> cluster.outcome(call).isApplied());
        assertThat(leader.longestTurnNs).isBetween(LABOUR_NS, LONGEST_NS);
        assertThat(cluster.leader().loop.raft().term()).isEqualTo(term);
    }

    @Test
    void slowTimersBehindFreeOnesDoNotHoldUpTheLeadersHeartbeats() {
        long sum = setTimers(128);
        Node leader = cluster.leader();
        makeSlowLater(leader);
        passTime();
        cluster.until("the timers", () -> leader.adder.sum() == sum);

        assertThat(leader.longestTurnNs).isBetween(LABOUR_NS, LONGEST_NS);
    }

    @Test
    void slowCommandsBehindFreeOnesDoNotHoldUpAReplay() {
        Node leader = cluster.leader();
        place(128, () -> leader.add(1)).forEach(cluster::outcome);
        cluster.kill(leader);
        Node reborn = cluster.start(leader.id);
        makeSlowLater(reborn);
        cluster.until("a replay", () -> reborn.adder.sum() == 128);

        assertThat(reborn.longestTurnNs).isBetween(LABOUR_NS, LONGEST_NS);
    }

    /** @return the most calls that one turn of the leader served, of so many that arrive together */
    private long mostInOneTurn(int count, long costNs, boolean areReads) {
        Node leader = cluster.leader();
        cluster.openSession(leader);
        leader.adder.labour = () -> cluster.clock.advanceNs(costNs);
        Supplier<CompletableFuture<Outcome>> call = () -> areReads ? leader.sum() : leader.add(1);
        for (int i = 0; i < 50; i++) {
            cluster.outcome(call.get());
        }
        Counter counter = areReads ? Counter.QUERIES : Counter.APPLIED;
        List<CompletableFuture<Outcome>> calls = place(count, call);
        long most = 0;
        while (!calls.stream().allMatch(CompletableFuture::isDone)) {
            long before = leader.count(counter);
            // Without the pause that the cluster makes between its turns.
            cluster.nodes.values().forEach(node -> node.loop.turn());
            most = Math.max(most, leader.count(counter) - before);
            if (leader.count(counter) == before) {
                leader.loop.pendingCalls().completions().drain();
                cluster.clock.advanceNs(10_000);
            }
        }
        return most;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replicationWaitsForOneCallWhileTheQueueIsShort(boolean areReads) {
        assertThat(mostInOneTurn(10, 200_000, areReads)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLongQueueHasLongSlices(boolean areReads) {
        assertThat(mostInOneTurn(100, 200_000, areReads)).isGreaterThanOrEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBatchOfCheapCallsIsNotDivided(boolean areReads) {
        cluster.withoutSlowStart();
        assertThat(mostInOneTurn(200, 2_000, areReads)).isEqualTo(200);
    }

    @Test
    void repliesLeaveWhileATurnGoesOnApplying() {
        Node leader = cluster.leader();
        cluster.openSession(leader);
        cluster.nodes.values().forEach(node -> node.journal.holdDurability(true));
        List<CompletableFuture<Outcome>> commands = place(4, () -> {
            cluster.turn();
            return leader.add(1);
        });
        cluster.turns(2);
        List<Long> answered = new ArrayList<>();
        leader.adder.labour = () -> {
            cluster.clock.advanceNs(TimeUnit.MILLISECONDS.toNanos(1));
            leader.loop.pendingCalls().completions().drain();
            answered.add(commands.stream().filter(CompletableFuture::isDone).count());
        };
        cluster.nodes.values().forEach(node -> node.journal.holdDurability(false));
        cluster.until("the first reply", commands.getFirst()::isDone);
        assertThat(answered).as("the first slice is short").containsExactly(0L);
        cluster.turn();

        assertThat(answered).as("as each of one turn's commands is applied").containsExactly(0L, 1L, 2L, 3L);
    }

    /** So many timers with the numbers from 1 on, which {@link #passTime} makes due at one moment. @return the sum of these numbers */
    private long setTimers(int count) {
        Node leader = cluster.leader();
        cluster.openSession(leader);
        long atMs = leader.loop.parts.clock.nowMs() + TimeUnit.SECONDS.toMillis(10);
        List<CompletableFuture<Outcome>> set = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            set.add(leader.submit(Adder.addAt(number, atMs)));
        }
        assertThat(set).allMatch(command -> cluster.outcome(command).isApplied());
        return count * (count + 1L) / 2;
    }

    /** One entry fires them all, as after cheap timers or in an old log. {@link TimerPaceTest} has leaders that divide them. */
    private void passTime() {
        Node leader = cluster.leader();
        Raft raft = leader.loop.raft();
        cluster.clock.jump(TimeUnit.SECONDS.toMillis(20));
        raft.origin(0, 0, leader.loop.service().nextTimerMs());
        assertThat(raft.append(EntryType.NO_OP, BufferPool.emptyBuffer(), 0, 0)).isPositive();
    }

    @Test
    void timersThatAreDueTogetherDoNotHoldUpTheLeadersHeartbeats() {
        long sum = setTimers(60);
        Node leader = cluster.leader();
        long term = leader.loop.raft().term();
        long last = leader.loop.raft().lastIndex();
        cluster.nodes.values().forEach(this::makeSlow);
        passTime();
        cluster.until("the timers", () -> cluster.nodes.values().stream().allMatch(node -> node.adder.sum() == sum));

        assertThat(cluster.nodes.values()).allSatisfy(node -> {
            assertThat(node.longestTurnNs).isBetween(LABOUR_NS, LONGEST_NS);
            assertThat(node.adder.added).isSorted().hasSize(61);
        });
        assertThat(cluster.leader().loop.raft().term()).isEqualTo(term);
        assertThat(cluster.leader().loop.raft().lastIndex())
                .as("one entry for all")
                .isEqualTo(last + 1);
    }

    /** Replicas are equal where an entry ends. A reader that goes on to another node must not see less there than before. */
    @Test
    void nobodySeesTheStateWhileOnlySomeTimersOfAnEntryHaveFired() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        long sum = setTimers(60);
        Node leader = cluster.leader();
        makeSlow(leader);
        passTime();
        UnsafeBuffer sinceFirstEntry = new UnsafeBuffer(new byte[2 * Long.BYTES]);
        sinceFirstEntry.putLong(0, 1, ByteOrder.LITTLE_ENDIAN);
        cluster.until("the first timer", () -> leader.adder.sum() > 0);
        assertThat(leader.adder.sum()).isLessThan(sum);
        leader.loop.wantSnapshot();
        List<CompletableFuture<Outcome>> reads = new ArrayList<>();
        while (leader.adder.sum() < sum) {
            reads.add(leader.sum());
            reads.add(leader.calls.call(CallForms.READ, sinceFirstEntry, 0, sinceFirstEntry.capacity()));
            cluster.turn();
            assertThat(leader.loop.snapshotIndex() == 0 || leader.adder.sum() == sum)
                    .isTrue();
        }
        assertThat(reads).allMatch(read -> cluster.outcome(read).asLong() == sum);
        cluster.until("a snapshot", () -> leader.loop.snapshotIndex() > 0);
    }

    /** It came while only some timers of an entry had fired, and there is no leader whom it could ask. */
    @Test
    void aReadThatNeedsNoLeaderIsAnsweredOnceAllTimersHaveFired() {
        long sum = setTimers(60);
        Node follower = cluster.follower();
        follower.adder.labour = () -> cluster.clock.advanceNs(LABOUR_NS * 2);
        passTime();
        cluster.until("the first timer", () -> follower.adder.sum() > 0);
        cluster.network.isolate(follower.id);
        cluster.until("it hears no leader", () -> follower.loop.raft().leaderId() == 0);
        assertThat(follower.adder.sum()).isLessThan(sum);
        UnsafeBuffer sinceFirstEntry = new UnsafeBuffer(new byte[2 * Long.BYTES]);
        sinceFirstEntry.putLong(0, 1, ByteOrder.LITTLE_ENDIAN);
        CompletableFuture<Outcome> read =
                follower.calls.call(CallForms.READ, sinceFirstEntry, 0, sinceFirstEntry.capacity());

        assertThat(cluster.outcome(read).asLong()).isEqualTo(sum);
    }

    /** The answer to the first sending is as good as one to a repetition. */
    @Test
    void aCommandThatASlowLeaderHasIsAnsweredWhenItsTurnComes() {
        cluster.withoutSlowStart();
        Node follower = cluster.follower();
        Node leader = cluster.leader();
        cluster.openSession(follower);
        cluster.openSession(leader);
        makeSlow(leader);
        // Three seconds of work.
        place(300, () -> leader.add(0));
        long beganNs = cluster.clock.nowNs();
        long lastBefore = leader.loop.raft().lastIndex();
        CompletableFuture<Outcome> command = follower.calls.call(
                CallForms.SUBMIT, new UnsafeBuffer(Adder.add(7)), 0, Long.BYTES, TimeUnit.MINUTES.toNanos(1));

        assertThat(cluster.outcome(command).isApplied()).isTrue();
        assertThat(cluster.clock.nowNs() - beganNs).isLessThan(TimeUnit.SECONDS.toNanos(5));
        assertThat(leader.loop.raft().lastIndex()).isEqualTo(lastBefore + 301);
    }

    @Test
    void aNodeThatStartsFiresTimersOfTheJournalInTheSameOrder() {
        long sum = setTimers(60);
        passTime();
        cluster.until("the timers", () -> cluster.nodes.values().stream().allMatch(node -> node.adder.sum() == sum));
        Node follower = cluster.follower();
        cluster.kill(follower);
        Node reborn = cluster.start(follower.id);
        makeSlow(reborn);
        cluster.until("a replay", () -> reborn.adder.sum() == sum);

        assertThat(reborn.adder.added).isEqualTo(cluster.leader().adder.added);
        assertThat(reborn.longestTurnNs).isBetween(LABOUR_NS, LONGEST_NS);
    }

    @Test
    void slowCommandsFromTheJournalDoNotHoldUpTheTurnsOfANodeThatStarts() {
        Node leader = cluster.leader();
        // More than the journal reads at a time.
        byte[] longOne = Arrays.copyOf(Adder.add(1), TestConfigs.MAX_COMMAND_LENGTH);
        for (int i = 0; i < 60; i++) {
            place(10, () -> leader.submit(longOne)).forEach(cluster::outcome);
        }
        cluster.kill(leader);
        Node reborn = cluster.start(leader.id);
        makeSlow(reborn);
        cluster.until("a replay", () -> reborn.adder.sum() == 600);

        assertThat(reborn.count(Counter.APPLIED_COLD)).isGreaterThan(300);
        assertThat(reborn.longestTurnNs).isBetween(LABOUR_NS, LONGEST_NS);
    }

    @Test
    void aTurnAnswersNoMoreReadsThanItMayApplyEntries() {
        TurnedCluster small = new TurnedCluster(
                1,
                TestConfigs.raft(),
                TestConfigs.limitsBuilder().appliesPerTurn(4).build());
        Node leader = small.leader();
        List<CompletableFuture<Outcome>> reads = place(30, leader::sum);
        while (!reads.stream().allMatch(CompletableFuture::isDone)) {
            long before = leader.count(Counter.QUERIES);
            small.turn();
            assertThat(leader.count(Counter.QUERIES) - before).isLessThanOrEqualTo(4);
        }
        assertThat(reads).allMatch(read -> read.join().isApplied());
    }

    @Test
    void readsOfAFollowerAreAnsweredThoughEveryAnswerOfItsLeaderIsLate() {
        Node follower = cluster.follower();
        CompletableFuture<Outcome> read = follower.sum();
        for (int i = 0; i < 10 && !read.isDone(); i++) {
            cluster.turn();
            cluster.clock.advanceNs(TimeUnit.MILLISECONDS.toNanos(110));
        }
        assertThat(read).isCompletedWithValueMatching(Outcome::isApplied);
    }
}
