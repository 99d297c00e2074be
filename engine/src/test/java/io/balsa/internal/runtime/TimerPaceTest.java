package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.metrics.Metric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mostly one node, because all nodes of a {@link TurnedCluster} share a clock. The simulator's {@code TimerLoadTest} has clusters. */
class TimerPaceTest {
    private TurnedCluster cluster = new TurnedCluster(1);

    /** Timers with the ids from 1, of which one is due each {@code apartMs}, from {@code delayMs} on. */
    private void schedule(Node node, int count, long delayMs, long apartMs) {
        cluster.openSession(node);
        for (int timer = 1; timer <= count; timer++) {
            node.submit(Adder.addLater(timer, delayMs + timer * apartMs));
        }
        cluster.until("the timers", () -> node.loop.service().pendingTimers() == count);
    }

    /** @param periodMs 0 if they do not repeat */
    private void setCost(Node node, long costUs, long periodMs) {
        node.adder.onTimer = (timer, timeMs) -> {
            cluster.clock.advanceNs(TimeUnit.MICROSECONDS.toNanos(costUs));
            if (periodMs > 0) {
                node.loop.service().effects().schedule(timer, timeMs + periodMs);
            }
        };
    }

    private void pass(long ms) {
        long endNs = cluster.clock.nowNs() + TimeUnit.MILLISECONDS.toNanos(ms);
        while (cluster.clock.nowNs() < endNs) {
            cluster.turn();
        }
    }

    private static long status(Node node, String key) {
        return Long.parseLong(String.valueOf(node.loop.statusValues().get(key)));
    }

    private static double metric(List<Metric> metrics, String name, String kind) {
        return metrics.stream()
                .filter(metric ->
                        metric.name().equals(name) && kind.equals(metric.tags().getOrDefault("kind", "")))
                .findFirst()
                .orElseThrow()
                .value();
    }

    @ParameterizedTest
    @CsvSource({"60000, 120", "2000, 4"})
    void timersCountAsWorkOfTheirOwn(long costUs, long periodMs) {
        Node node = cluster.leader();
        schedule(node, 1, periodMs, 0);
        setCost(node, costUs, periodMs);

        for (int i = 0; i < 30; i++) {
            assertThat(cluster.outcome(node.add(0)).isApplied()).isTrue();
            pass(100);
        }

        assertThat(status(node, RecentLoad.UTILIZATION)).isBetween(40L, 55L);
        assertThat(status(node, RecentLoad.TIMER_UTILIZATION)).isEqualTo(status(node, RecentLoad.UTILIZATION));
        assertThat(status(node, RecentLoad.TIMERS_BEHIND)).isLessThanOrEqualTo(periodMs);
        List<Metric> metrics = StatusDetails.of(node.loop).load().metrics();
        assertThat(metric(metrics, "balsa.state.machine.busy", "timers")).isGreaterThan(1);
        assertThat(metric(metrics, "balsa.state.machine.busy", "commands")).isZero();
    }

    @Test
    void anOperatorSeesThatTimersAreBehindUntilTheyAreCheapAgain() {
        Node node = cluster.leader();
        schedule(node, 200, 1_000, 5);
        setCost(node, 10_000, 1_000);

        try (CapturedLog log = new CapturedLog("io.balsa.node.TimerPace")) {
            pass(12_000);
            Awaitility.await()
                    .until(() ->
                            !log.containing("node 1: timers need more time").isEmpty());
        }
        assertThat(status(node, RecentLoad.TIMERS_BEHIND)).isBetween(4_000L, 8_000L);
        assertThat(metric(StatusDetails.of(node.loop).gauges().metrics(), "balsa.timers.behind", ""))
                .isBetween(4.0, 8.0);
        assertThat(cluster.clockEvents(1)).isEmpty();

        setCost(node, 1, 1_000);
        pass(200);
        assertThat(node.loop.load().timers.behindMs()).isZero();
    }

    /** A lock that such a command takes would otherwise expire at once. Repeating timers do not make up for the 180 periods that they have missed. */
    @ParameterizedTest
    @CsvSource({"1, 0", "1000, 0", "1, 20000", "1000, 20000"})
    void theFirstCommandAfterAnOutageGetsTheCurrentTime(long costUs, long periodMs) {
        schedule(cluster.leader(), 1_000, 10_000, 10);
        cluster.kill(cluster.leader());
        cluster.clock.jump(Duration.ofHours(1).toMillis());
        Node node = cluster.start(1);
        setCost(node, costUs, periodMs);
        CompletableFuture<Outcome> command = node.add(0);
        cluster.until("a leader", node::isLeader);
        long sentAtMs = node.loop.parts.clock.nowMs();

        assertThat(cluster.outcome(command).isApplied()).isTrue();

        assertThat(node.adder.lastTimeMs).isGreaterThanOrEqualTo(sentAtMs);
        assertThat(node.adder.added).filteredOn(timer -> timer > 0).hasSizeBetween(1_000, 3_000);
    }

    @Test
    void costlyTimersOfAnOutageStartSlowlyAndLetCommandsIn() {
        schedule(cluster.leader(), 1_000, 10_000, 10);
        cluster.kill(cluster.leader());
        cluster.clock.jump(Duration.ofHours(1).toMillis());
        Node node = cluster.start(1);
        setCost(node, 10_000, 0);

        assertThat(cluster.outcome(node.add(0)).isApplied()).isTrue();

        assertThat(node.adder.added).hasSizeLessThan(50);
        pass(12_000);
        assertThat(node.loop.service().pendingTimers()).isZero();
    }

    /** Timers with the ids from 1, which all have one deadline. @return that */
    private long scheduleTogether(Node node, int count) {
        cluster.openSession(node);
        long atMs = node.loop.parts.clock.nowMs() + 500;
        node.adder.labour = () -> {
            for (int timer = 1; timer <= count; timer++) {
                node.loop.service().effects().schedule(timer, atMs);
            }
        };
        cluster.outcome(node.add(0));
        node.adder.labour = () -> {};
        node.adder.added.clear();
        return atMs;
    }

    @Test
    void callersAreServedBetweenCostlyTimersOfOneDeadline() {
        Node node = cluster.leader();
        long atMs = scheduleTogether(node, 2_000);
        setCost(node, 10_000, 0);
        cluster.until("the first timer", () -> node.adder.sum() > 0);

        for (int i = 0; i < 20; i++) {
            int before = node.adder.added.size();
            assertThat(cluster.outcome(i % 2 == 0 ? node.add(0) : node.sum()).isApplied())
                    .isTrue();
            assertThat(node.adder.added.size() - before).isLessThan(30);
            assertThat(node.adder.lastTimeMs).isEqualTo(atMs);
            pass(200);
        }

        pass(20_000);
        assertThat(node.adder.added.stream().filter(timer -> timer > 0))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, 2_000).boxed().toList());
    }

    @Test
    void aRestartReplaysTheSameParts() {
        Node node = cluster.leader();
        scheduleTogether(node, 200);
        setCost(node, 10_000, 0);
        cluster.until("some timers", () -> node.adder.added.size() > 30);
        cluster.outcome(node.add(-1));
        cluster.outcome(node.add(-2));
        List<Long> before = List.copyOf(node.adder.added);
        assertThat(before).hasSizeLessThan(100);
        long atMs = node.adder.lastTimeMs;

        cluster.kill(node);
        Node again = cluster.start(1);
        // The first command of the log has scheduled them.
        again.adder.labour = () -> {
            for (int timer = 1; timer <= 200; timer++) {
                again.loop.service().effects().schedule(timer, atMs);
            }
            again.adder.labour = () -> {};
        };
        cluster.until("all timers", () -> again.adder.added.contains(200L));

        assertThat(again.adder.added.stream().filter(number -> number != 0))
                .startsWith(before.toArray(Long[]::new))
                .doesNotHaveDuplicates()
                .hasSize(202);
    }

    /** The slow start divides them too. */
    @Test
    void nobodySeesAPartOfCheapTimersOfOneDeadline() {
        Node node = cluster.leader();
        scheduleTogether(node, 1_000);
        setCost(node, 20, 0);
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();

        for (int turn = 0; turn < 10_000 && node.loop.service().pendingTimers() > 0; turn++) {
            calls.add(node.add(0));
            calls.add(node.sum());
            cluster.turn();
        }
        calls.add(node.sum());

        assertThat(calls.stream().map(call -> cluster.outcome(call).asLong())).containsOnly(0L, 500_500L);
    }

    /** Its applied index stands still meanwhile, as during a pausing snapshot. The followers are done sooner. */
    @Test
    void aLongRoundDoesNotMoveTheLead() {
        cluster = new TurnedCluster(3);
        Node node = cluster.leader();
        long term = node.loop.parts.context.raft().term();
        scheduleTogether(node, 4_000);
        cluster.until("the cheap timers", () -> node.loop.service().pendingTimers() == 0);
        scheduleTogether(node, 300);
        setCost(node, 10_000, 0);

        pass(6_000);

        assertThat(node.loop.service().pendingTimers()).isZero();
        assertThat(node.loop.parts.context.raft().term()).isEqualTo(term);
    }

    /** Those before them cost nothing, so they are not divided. */
    @Test
    void aCommandThatWouldExpireBehindARoundOfTimersIsRefused() {
        Node node = cluster.leader();
        scheduleTogether(node, 4_000);
        cluster.until("the cheap timers", () -> node.loop.service().pendingTimers() == 0);
        scheduleTogether(node, 2_000);
        setCost(node, 10_000, 0);
        cluster.until("the first timer", () -> !node.adder.added.isEmpty());

        CompletableFuture<Outcome> command = node.add(1);

        assertThat(cluster.outcome(command)).isEqualTo(new Outcome.NotAppended(Reason.BUSY));
    }
}
