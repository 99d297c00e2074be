package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandFeed;
import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.codec.HostHeartbeatDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.MessageTaker;
import io.balsa.internal.client.SessionMessage;
import io.balsa.internal.runtime.LoopView;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.spi.Journal;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 64. Every group has a caller on its first leader, with one command in flight. Group 1 is led by host 1. */
class OverloadTest {
    private static final int GROUPS = 60;
    /** The hosts are busy, and each group still has several commands in half an election timeout. */
    private static final long CHEAP_CLOCK_NS = 60_000;

    private static final int COSTLY_MS = 20;

    private final List<CallForms> callers = new ArrayList<>();
    private final Map<CallForms, CompletableFuture<Outcome>> inFlight = new HashMap<>();
    private final List<Outcome> outcomes = new ArrayList<>();
    private TurnedHosts hosts = new TurnedHosts(0, "");

    @Test
    void turnsThatComeLaterThanTheElectionTimeoutCauseNoElectionAndFailNoCommand() {
        start("balsa.host.max-turn-delay = 1h", 2_000_000);

        load(20_000);

        assertThat(terms()).containsOnly(1L);
        assertThat(outcomes).hasSizeGreaterThan(GROUPS).allMatch(Outcome.Applied.class::isInstance);
    }

    @Test
    void aCommandCostsFewTurnsOnBusyHosts() {
        start("", 100_000);
        long before = turns();

        load(4_000);

        assertThat(turns() - before).isLessThan(6L * outcomes.size());
    }

    @Test
    void followersOnBusyHostsStoreAppendsWithoutATurnAndApplyThemSoon() {
        start("", CHEAP_CLOCK_NS);
        load(500);
        int commands = outcomes.size();
        long before = turns();

        assertThat(lagsAtTimes(2, 1)).isTrue();

        assertThat(turns() - before).isLessThan(5L * (outcomes.size() - commands) / 2);
        long committed = loop(2, 1).raft().commitIndex();
        load(500);
        assertThat(loop(2, 1).appliedIndex()).isGreaterThanOrEqualTo(committed);
    }

    @Test
    void aLimitOfZeroGivesEachAppendATurn() {
        start("balsa.host.max-unapplied-bytes = 0", CHEAP_CLOCK_NS);
        assertThat(lagsAtTimes(2, 1)).isFalse();
    }

    @Test
    void aReadOnALaggingFollowerSeesEveryAcknowledgedCommand() {
        start("", CHEAP_CLOCK_NS);
        CallForms follower = hosts.await(hosts.host(2).shard.handle(1)).calls();
        assertThat(lagsAtTimes(2, 1)).isTrue();
        loadUntil(() -> lags(2, 1));
        long acknowledged = requireNonNull(hosts.host(1).counts.get("g1")).value;

        var read = follower.call(CallForms.QUERY, new UnsafeBuffer(new byte[0]), 0, 0);
        loadUntil(read::isDone);

        assertThat(read.join().asLong()).isGreaterThanOrEqualTo(acknowledged);
    }

    @Test
    void aLaggingFollowerAnswersAStaleReadFromAllThatItKnowsToBeCommitted() {
        start("", CHEAP_CLOCK_NS);
        CallForms follower = hosts.await(hosts.host(2).shard.handle(1)).calls();
        loadUntil(() -> lags(2, 1));
        hosts.network.isolate(2);

        Freshness known = Freshness.since(loop(2, 1).raft().commitIndex());
        var read = follower.read(known, new UnsafeBuffer(new byte[0]), 0, 0, 5_000_000_000L);
        load(400);

        assertThat(read.getNow(null)).isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void noAppendIsStoredAheadOfAGroupThatWaitsForRoomInTheJournal() {
        start("", CHEAP_CLOCK_NS);
        Shard shard = hosts.host(2).shard;
        loadUntil(() -> requireNonNull(shard.find(1)).mayStore(1));

        hosts.host(2).journal.spareBytes(1024);
        assertThat(requireNonNull(shard.find(2)).journal.isReady(2048)).isFalse();

        assertThat(requireNonNull(shard.find(1)).mayStore(1)).isFalse();
    }

    @Test
    void aFollowerWithAFeedReaderDoesNotLag() {
        start("", CHEAP_CLOCK_NS);
        try (CommandFeed feed =
                hosts.await(hosts.host(2).shard.handle(1)).calls().feeds().tail(1)) {
            loadUntil(() -> feed.poll(command -> {}, Duration.ZERO) > 0);

            assertThat(lagsAtTimes(2, 1)).isFalse();
            assertThat(lagsAtTimes(3, 1)).isTrue();
        }
    }

    @Test
    void aFollowerWithAMessageListenerDoesNotLag() {
        start("", CHEAP_CLOCK_NS);
        ((NodeLoop) loop(2, 1)).deliverTo(new MessageTaker() {
            @Override
            public boolean message(SessionMessage message) {
                return true;
            }

            @Override
            public boolean missed() {
                return true;
            }
        });
        hosts.await(hosts.host(2).submit(1, ADD));

        assertThat(lagsAtTimes(2, 1)).isFalse();
        assertThat(lagsAtTimes(3, 1)).isTrue();
    }

    /** An append is stored, and a sync is polled for, between the turns. */
    @ParameterizedTest
    @ValueSource(strings = {"append", "poll"})
    void aFailureBetweenTurnsEndsOnlyItsReplica(String failingMethod) {
        RuntimeException failure = new IllegalStateException("injected");
        hosts = new TurnedHosts(3, "");
        hosts.aroundJournals = (groupId, journal) -> (Journal) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Journal.class}, (proxy, method, arguments) -> {
                    Shard shard = hosts.host(2).shard;
                    Replica replica = shard.find(1);
                    if (replica != null
                            && replica.journal == proxy
                            && hosts.clockCostNs > 0
                            && shard.running.get() == null
                            && method.getName().equals(failingMethod)) {
                        throw failure;
                    }
                    return method.invoke(journal, arguments);
                });
        createGroups(CHEAP_CLOCK_NS);

        load(2_000);

        assertThat(requireNonNull(hosts.host(2).shard.find(1)).failure()).isSameAs(failure);
        assertThat(hosts.host(2).summary().stopped()).hasSize(1);
        assertThat(outcomes).allMatch(Outcome.Applied.class::isInstance);
    }

    @Test
    void anOverloadedHostPutsNewCommandsOffAndFinishesThoseThatItTook() {
        start("balsa.host.max-turn-delay = 50ms", 2_000_000);

        load(40_000);

        assertThat(IntStream.rangeClosed(1, GROUPS).mapToObj(group -> (NodeLoop) loop((group - 1) % 3 + 1, group)))
                .anyMatch(leader -> leader.load().refusedCommands() > 0);
        assertThat(outcomes).hasSizeGreaterThan(GROUPS).allMatch(Outcome.Applied.class::isInstance);
        assertThat(terms()).containsOnly(1L);
        hosts.clockCostNs = 0;
        hosts.untilAsleep();
        assertThat(hosts.await(hosts.host(1).submit(1, ADD))).isInstanceOf(Outcome.Applied.class);
    }

    /** No group has a queue of its own, because each gets only a command or two in a round of its host. */
    @ParameterizedTest
    @CsvSource({"500ms, true", "1h, false"})
    void onlyTheHostsOwnLimitServesAnOverloadThatIsSpreadOverAllGroups(String maxTurnDelay, boolean isServed) {
        hosts = new TurnedHosts(3, "balsa.limits.submit-timeout = 10s\nbalsa.host.max-turn-delay = " + maxTurnDelay);
        createGroups(0);
        hosts.up.values().forEach(host -> host.beforeApply = () -> hosts.work(COSTLY_MS));
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();

        // Three hosts share one processor, so this is three times the capacity.
        for (long beginMs = hosts.nowMs(); hosts.nowMs() < beginMs + 60_000; hosts.pass(1)) {
            while (calls.size() < (hosts.nowMs() - beginMs) / COSTLY_MS) {
                CallForms caller = callers.get(calls.size() % GROUPS);
                calls.add(caller.call(CallForms.SUBMIT, new UnsafeBuffer(new byte[] {ADD}), 0, 1));
            }
        }

        long capacity = 60_000 / 3 / COSTLY_MS;
        long applied = calls.stream()
                .filter(call -> call.isDone() && call.join().isApplied())
                .count();
        long unknown = calls.stream()
                .filter(call -> call.getNow(null) instanceof Outcome.Unknown)
                .count();
        assertThat(100 * applied >= 85 * capacity && 100 * unknown < calls.size())
                .as("%d applied, %d unknown", applied, unknown)
                .isEqualTo(isServed);
        assertThat(terms()).containsOnly(1L);
    }

    @Test
    void aSlowSyncOnABusyHostMovesNoLeader() {
        start("", 100_000);
        load(500);

        hosts.host(1).journal.holdDurability(true);
        load(1_500);
        hosts.host(1).journal.holdDurability(false);
        load(500);

        assertThat(terms()).containsOnly(1L);
    }

    @Test
    void aSlowSyncThatEndsTheLoadOfAllHostsMovesNoLeader() {
        start("", 100_000);
        load(500);

        hosts.up.values().forEach(host -> host.journal.holdDurability(true));
        load(200);
        hosts.clockCostNs = 0;
        load(1_000);
        for (TurnedHosts.Host host : hosts.up.values()) {
            host.journal.holdDurability(false);
            load(20);
        }

        assertThat(terms()).containsOnly(1L);
    }

    @Test
    void aPauseInTheMiddleOfARoundCausesNoElection() {
        start("", 100_000);
        load(500);

        for (int i = 0; i < 3; i++) {
            hosts.host(1).shard.post(() -> hosts.pause(600));
            load(1_000);
        }

        assertThat(terms()).containsOnly(1L);
    }

    @Test
    void theFramesAheadOfAHeartbeatCountInItsPlace() {
        start("", 100_000);
        hosts.network
                .link(1, 2)
                .dropWhere(frame -> GroupTransport.templateOf(frame, 0) == HostHeartbeatDecoder.TEMPLATE_ID);

        load(2_000);

        assertThat(hosts.host(2).summary().hostsDown()).isEmpty();
    }

    @Test
    void aLeaderThatStopsAloneOnABusyHostIsReplaced() {
        start("", 100_000);
        load(500);

        requireNonNull(hosts.host(1).shard.find(1)).abort();
        load(3_000);

        assertThat(terms().getFirst()).isGreaterThan(1);
        assertThat(terms().subList(1, GROUPS)).containsOnly(1L);
    }

    @Test
    void busyHostsConfirmNoReadAndExcuseASilentLeaderOnlyForAWhile() {
        start("balsa.raft.lease-clock-drift = 10ms", 300_000);
        load(1_000);
        for (int follower : List.of(2, 3)) {
            hosts.network
                    .link(1, follower)
                    .dropWhere(
                            frame -> new MessageHeaderDecoder().wrap(frame, 0).groupId() == 1);
        }
        load(1_500);

        var read = callers.getFirst().call(CallForms.QUERY, new UnsafeBuffer(new byte[0]), 0, 0);
        load(2_000);
        assertThat(read).isNotDone();
        assertThat(terms()).containsOnly(1L);

        load(12_000);
        assertThat(terms().getFirst()).isGreaterThan(1);
    }

    private void start(String settings, long clockCostNs) {
        hosts = new TurnedHosts(3, "balsa.limits.submit-timeout = 1m\n" + settings);
        createGroups(clockCostNs);
    }

    private void createGroups(long clockCostNs) {
        hosts.create(GROUPS);
        for (int group = 1; group <= GROUPS; group++) {
            callers.add(hosts.await(hosts.host((group - 1) % 3 + 1).shard.handle(group))
                    .calls());
        }
        hosts.clockCostNs = clockCostNs;
    }

    private void load(int ms) {
        for (long endMs = hosts.nowMs() + ms; hosts.nowMs() < endMs; hosts.pass(1)) {
            // Callers have processors of their own.
            long costNs = hosts.clockCostNs;
            hosts.clockCostNs = 0;
            callers.forEach(this::submitNext);
            hosts.clockCostNs = costNs;
        }
    }

    private void loadUntil(BooleanSupplier condition) {
        for (int rounds = 0; !condition.getAsBoolean(); rounds++) {
            assertThat(rounds).isLessThan(1_000);
            load(1);
        }
    }

    private boolean lagsAtTimes(int host, int group) {
        boolean hasLagged = false;
        for (long endMs = hosts.nowMs() + 2_000; hosts.nowMs() < endMs; load(1)) {
            hasLagged |= lags(host, group);
        }
        return hasLagged;
    }

    private boolean lags(int host, int group) {
        return loop(host, group).appliedIndex() < loop(host, group).raft().commitIndex();
    }

    private LoopView loop(int host, int group) {
        return requireNonNull(requireNonNull(hosts.host(host).shard.find(group)).loop());
    }

    private void submitNext(CallForms caller) {
        CompletableFuture<Outcome> last = inFlight.get(caller);
        if (last != null && last.isDone()) {
            outcomes.add(last.join());
        }
        if (last == null || last.isDone()) {
            inFlight.put(caller, caller.call(CallForms.SUBMIT, new UnsafeBuffer(new byte[] {ADD}), 0, 1));
        }
    }

    private List<Long> terms() {
        return IntStream.rangeClosed(1, GROUPS).mapToObj(hosts.host(2)::termOf).toList();
    }

    private long turns() {
        return hosts.up.values().stream()
                .mapToLong(host -> host.summary().turns())
                .sum();
    }
}
