package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.client.remote.ClientHandle;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.client.ClientShard;
import io.balsa.testing.MemoryClientDriver;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The simulated time that callers wait after host 1 has failed, which led all groups. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class HostFailoverTest {
    /** The election timeout, its jitter, and some round trips. */
    private static final int FAILOVER_MS = 650;
    /** For a call that has to find the leader, but waits for no timeout. */
    private static final int CALL_MS = 40;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private TurnedHosts hosts = new TurnedHosts(3, "balsa.host.move-rate = 0");

    private final List<MemoryClientTransport> links = new ArrayList<>();
    private int roundTripMs;
    private int handshakeMs;

    /** Whether the links share a driver, as Aeron's do, or each has a transport of the application. */
    @Parameter
    boolean sharesDriver;

    @Test
    void spareLinksSaveTheHandshakesOfAFailover() {
        handshakeMs = 300;
        List<ClientHandle> groups = openAndUse(create(2));
        hosts.pass(1_500);
        assertThat(links.size() == 3).isEqualTo(sharesDriver);
        hosts.kill(1);

        assertThat(msToCall(groups)).isLessThan(FAILOVER_MS + (sharesDriver ? 0 : handshakeMs));
    }

    @ParameterizedTest
    @CsvSource({"520, 0", "700, 0", "900, 0", "1400, 0", "520, 60", "700, 60"})
    void aClosedHostDoesNotKeepTheClientFromASlowSuccessor(int slowMs, int idleMs) {
        List<ClientHandle> groups = openAndUse(create(1));
        hosts.pass(1_500);
        hosts.kill(1);
        msToCall(groups);
        MemoryClientTransport toSuccessor = linkTo(hosts.host(2).summary().leaders() == 1 ? 2 : 3);
        hosts.pass(idleMs);
        toSuccessor.getStuck();
        CompletableFuture<Outcome> call = groups.getFirst()
                .pendingCalls()
                .forms()
                .call(CallForms.SUBMIT, new UnsafeBuffer(new byte[] {ADD}), 0, 1);
        hosts.pass(slowMs);

        toSuccessor.resume();
        long resumedMs = hosts.nowMs();
        awaitApplied(List.of(call));

        assertThat(hosts.nowMs() - resumedMs)
                .as("a fifth of the connect timeout")
                .isLessThan(100 + CALL_MS);
    }

    @Test
    void aClosedPortEndsTheWaitForASilentHost() {
        List<ClientHandle> groups = openAndUse(create(2));
        hosts.up.remove(1);
        hosts.pass(FAILOVER_MS);
        linkTo(1).reportClosedPort();

        assertEachIsFast(groups);
    }

    @Test
    void aClientReachesHostsWhoseRoundTripOutlastsTheAnswerTimeout() {
        roundTripMs = 450;
        List<ClientHandle> groups = openAndUse(create(2));
        hosts.pass(3_000);

        assertThat(msToCall(groups)).as("a hello and the command").isLessThan(2 * roundTripMs + CALL_MS);
    }

    @Test
    void aClientWaitsForASilentHostOnceAndNotInEachGroup() {
        List<ClientHandle> groups = openAndUse(create(20));
        hosts.up.remove(1);

        assertThat(msToCall(groups.subList(0, 1))).isLessThan(FAILOVER_MS);
        assertEachIsFast(groups);
    }

    @Test
    void groupsThatAreOpenedLaterDoNotWaitForTheDeadHost() {
        List<Catalogue.Entry> entries = create(20);
        hosts.kill(1);
        List<ClientHandle> groups = open(entries);

        assertThat(msToCall(groups.subList(0, 1))).isLessThan(FAILOVER_MS);
        assertEachIsFast(groups);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHostThatReturnsIsUsedAgain(boolean restarts) {
        List<ClientHandle> groups = openAndUse(create(4));
        TurnedHosts.Host first = hosts.host(1);
        hosts.up.remove(1);
        msToCall(groups.subList(0, 2));
        hosts.pass(3_000);

        hosts.up.put(1, first);
        if (restarts) {
            hosts.kill(1);
            hosts.start(1);
        }
        // Its penalty for the lost leaderships is 8 s.
        hosts.pass(8_000);

        assertThat(hosts.leaders()).containsExactly(4, 0, 0);
        assertEachIsFast(groups);
    }

    @Test
    void aClientFindsHostsThatWereAllDown() {
        List<ClientHandle> groups = openAndUse(create(2));
        List.of(1, 2, 3).forEach(hosts::kill);
        hosts.pass(5_000);
        List.of(1, 2, 3).forEach(hosts::start);

        assertThat(msToCall(groups)).isLessThan(2 * FAILOVER_MS);
    }

    @ParameterizedTest
    @ValueSource(ints = {2_100, 3_500})
    void aNewClientReachesHostsWhoseHandshakesOutlastTheConnectTimeout(int ms) {
        handshakeMs = ms;

        assertEachIsFast(openAndUse(create(2)));
        assertThat(links).hasSize(3);
    }

    @Test
    void aLinkThatStaysUpButDeliversNothingIsOpenedAgain() {
        List<ClientHandle> groups = openAndUse(create(2));
        linkTo(1).getStuck();

        msToCall(groups);

        assertEachIsFast(groups);
    }

    @Test
    void aHostThatAcceptsLinksButAnswersNothingStaysDown() {
        List<ClientHandle> groups = openAndUse(create(20));
        hosts.up.remove(1);
        msToCall(groups.subList(0, 1));

        for (ClientHandle group : groups) {
            hosts.pass(250);
            assertEachIsFast(List.of(group));
        }
    }

    @Test
    void aClientThatOnlyAsksForReportsReopensAndClosesItsLinks() {
        create(1);
        ClientShard client = client();
        hosts.await(client.report(MemoryNetwork.address(1)));
        linkTo(1).getStuck();

        assertThat(hosts.await(client.report(MemoryNetwork.address(1))).id()).isOne();

        hosts.pass(32_000);
        assertThat(links).noneMatch(MemoryClientTransport::isConnected);
    }

    @Test
    void hostsWithoutAReplicaDoNotDelayTheSearch() {
        hosts = new TurnedHosts(9, "balsa.host.move-rate = 0");
        List<ClientHandle> groups = openAndUse(create(8));
        hosts.kill(1);

        assertThat(msToCall(groups)).isLessThan(FAILOVER_MS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailoverIsAsFastAfterTheFoundersHaveLeft(boolean isClientIdle) {
        List<ClientHandle> groups = openAndUse(create(4));
        for (int founder = 3; founder >= 1; founder--) {
            replace(founder, founder + 3);
            if (!isClientIdle) {
                msToCall(groups);
            }
        }
        hosts.until("host 4 leads", () -> hosts.host(4).summary().leaders() == 4);
        hosts.kill(4);

        assertThat(msToCall(groups)).isLessThan(FAILOVER_MS);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void aCallerOnAReplicaThatCannotWinDoesNotWaitForTheOtherGroups(int cutMs) {
        hosts = new TurnedHosts(3, "balsa.host.wake-rate = 20");
        create(60);
        List<Integer> called = List.of(1, 15, 30, 45, 60);
        hosts.network.link(1, 2).dropWhere(frame -> true);
        called.forEach(group -> hosts.await(hosts.host(1).submit(group, ADD)));
        hosts.pass(cutMs);
        hosts.kill(1);
        long killedMs = hosts.nowMs();

        // A command that was forwarded to the dead leader would wait another timeout for its answer.
        hosts.pass(540 - cutMs);
        awaitApplied(
                called.stream().map(group -> hosts.host(2).submit(group, ADD)).toList());

        assertThat(hosts.nowMs() - killedMs).isLessThan(FAILOVER_MS);
    }

    @Test
    void aRemoteCallerDoesNotWaitForTheOtherGroups() {
        hosts = new TurnedHosts(3, "balsa.host.wake-rate = 20");
        List<ClientHandle> groups = openAndUse(create(60).subList(50, 60));
        hosts.kill(1);

        assertThat(msToCall(groups)).isLessThan(FAILOVER_MS);
    }

    @Test
    void theHellosOfManyWaitingGroupsDoNotLoadTheHosts() {
        List<ClientHandle> groups = openAndUse(create(160));
        hosts.up.remove(1);
        long before = turns();

        assertThat(msToCall(groups)).isLessThan(FAILOVER_MS);

        assertThat((turns() - before) / groups.size()).isLessThan(30);
    }

    @Test
    void anIdleClientSendsNothing() {
        List<ClientHandle> groups = openAndUse(create(2));
        hosts.pass(2_000);
        long before = framesSent();

        hosts.pass(3_000);

        assertThat(framesSent()).isEqualTo(before);
        assertEachIsFast(groups);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 150, 350})
    void anIdleClientSleepsAtAnyRoundTripTime(int ms) {
        roundTripMs = ms;
        List<ClientHandle> groups = openAndUse(create(2));
        hosts.pass(3_000);
        long before = framesSent();

        hosts.pass(3_000);

        assertThat(framesSent()).isEqualTo(before);
        assertThat(msToCall(groups)).isLessThan(3L * ms);
    }

    private long framesSent() {
        return links.stream().mapToLong(MemoryClientTransport::framesSent).sum();
    }

    private MemoryClientTransport link() {
        links.add(
                hosts.network.client().monitored().delayed(roundTripMs * 1_000_000L, () -> hosts.nowMs() * 1_000_000));
        return links.getLast().withHandshake(handshakeMs * 1_000_000L, () -> hosts.nowMs() * 1_000_000);
    }

    private MemoryClientTransport linkTo(int host) {
        return links.stream().filter(link -> link.isLinkedTo(host)).findAny().orElseThrow();
    }

    private long turns() {
        return hosts.up.values().stream()
                .mapToLong(host -> host.summary().turns())
                .sum();
    }

    private void assertEachIsFast(List<ClientHandle> groups) {
        assertThat(groups.stream().map(group -> msToCall(List.of(group)))).allMatch(ms -> ms < CALL_MS);
    }

    private List<Catalogue.Entry> create(int count) {
        List<CompletableFuture<Catalogue.Entry>> created = IntStream.rangeClosed(1, count)
                .mapToObj(i -> hosts.host(1).catalogue().create("g" + i, "count", count, 0, List.of(1, 2, 3)))
                .toList();
        hosts.until("host 1 leads all", () -> hosts.host(1).summary().leaders() == count);
        hosts.untilAsleep();
        return created.stream().map(hosts::await).toList();
    }

    private ClientShard client() {
        ClientSettings settings = new ClientSettings(
                "hosts",
                0,
                IntStream.of(3, 2, 1).mapToObj(MemoryNetwork::address).toList(),
                LimitsConfig.builder().build(),
                LoopConfig.builder().build(),
                ClientSettings.Times.DEFAULT);
        ClientShard client = new ClientShard(
                settings,
                () -> sharesDriver ? new MemoryClientDriver(this::link) : link(),
                () -> hosts.nowMs() * 1_000_000);
        hosts.afterRound = client::turn;
        return client;
    }

    private List<ClientHandle> open(List<Catalogue.Entry> entries) {
        ClientShard client = client();
        CallForms catalogue = client.catalogue().pendingCalls().forms();
        assertThat(hosts.await(new ClusterCalls(catalogue).members(TIMEOUT))).isInstanceOf(ClusterOutcome.Done.class);
        return entries.stream()
                .map(entry -> hosts.await(client.group(entry, null)))
                .toList();
    }

    private List<ClientHandle> openAndUse(List<Catalogue.Entry> entries) {
        List<ClientHandle> groups = open(entries);
        msToCall(groups);
        hosts.pass(300);
        hosts.untilAsleep();
        return groups;
    }

    /** Calls them all at once. */
    private long msToCall(List<ClientHandle> groups) {
        long beganMs = hosts.nowMs();
        awaitApplied(groups.stream()
                .map(group ->
                        group.pendingCalls().forms().call(CallForms.SUBMIT, new UnsafeBuffer(new byte[] {ADD}), 0, 1))
                .toList());
        return hosts.nowMs() - beganMs;
    }

    private void awaitApplied(List<CompletableFuture<Outcome>> calls) {
        calls.forEach(call -> assertThat(hosts.await(call)).isInstanceOf(Outcome.Applied.class));
    }

    private void replace(int old, int successor) {
        TurnedHosts.Host added = hosts.start(successor);
        changeHosts(old, change -> change.put(new Member(successor, MemoryNetwork.address(successor), 1)));
        hosts.await(added.catalogue().replace(old, successor));
        hosts.until("all have moved", () -> hosts.host(old).summary().replicas() == 0);
        hosts.kill(old);
        hosts.pass(1_500);
        changeHosts(successor, change -> change.remove(old));
        hosts.pass(300);
    }

    private void changeHosts(int asked, UnaryOperator<MembershipChange> change) {
        var known = (ClusterOutcome.Done) hosts.await(hosts.host(asked).hosts().members(TIMEOUT));
        assertThat(hosts.await(
                        hosts.host(asked).hosts().change(change.apply(MembershipChange.from(known.index())), TIMEOUT)))
                .isInstanceOf(ClusterOutcome.Done.class);
    }
}
