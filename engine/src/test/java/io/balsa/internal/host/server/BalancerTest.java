package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.api.StateSnapshot;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.runtime.LoopView;
import io.balsa.testing.MemoryNetwork;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas are placed on running hosts and in different zones, and move when hosts come and go. */
class BalancerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String SETTINGS = "balsa.host { move-delay = 1s, move-rate = 10, max-moves = 2 }";

    private TurnedHosts hosts = new TurnedHosts(3, SETTINGS);

    @Test
    void newGroupsAvoidAbsentHosts() {
        hosts = new TurnedHosts(5, "balsa.raft.bootstrap-wait = 5s");
        hosts.kill(4);
        hosts.kill(5);

        assertThat(create(5)).allSatisfy(group -> assertThat(group.hosts()).containsOnly(1, 2, 3));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aHostIsEvacuatedAlthoughTwoHaveBeenDeadSinceBeforeARestart(int evacuated) {
        hosts = new TurnedHosts(5, SETTINGS);
        List<Integer> movable = create(10).stream()
                .filter(group ->
                        group.hosts().contains(evacuated) && !group.hosts().containsAll(List.of(4, 5)))
                .map(group -> group.spec().id())
                .toList();
        assertThat(movable).isNotEmpty();
        hosts.pass(500);
        IntStream.rangeClosed(1, 5).forEach(hosts::kill);
        IntStream.rangeClosed(1, 3).forEach(hosts::start);
        hosts.pass(3_000);

        evacuate(evacuated);

        hosts.until(
                "the groups that have a majority have moved",
                () -> movable.stream()
                        .allMatch(id -> IntStream.rangeClosed(1, 3)
                                .mapToObj(host -> hosts.host(host).shard.find(id))
                                .allMatch(replica -> replica != null
                                        && replica.loop() != null
                                        && replica.loop().raft().membership().find(evacuated) == null)));
    }

    @Test
    void newGroupsAreSpreadOverZonesAndEvenlyWithinThem() {
        startInZones("a", "a", "a", "b", "b", "c");

        assertThat(create(12))
                .allSatisfy(group -> assertThat(group.hosts())
                        .contains(6)
                        .containsAnyOf(4, 5)
                        .containsAnyOf(1, 2, 3));
        hosts.pass(3_000);
        assertThat(replicas()).containsExactly(4, 4, 4, 6, 6, 12);
    }

    @Test
    void groupsSpreadToAZoneThatWasDown() {
        startInZones("a", "a", "b", "c");
        hosts.until(
                "all founders have answered",
                () -> hosts.up.values().stream()
                        .allMatch(host -> host.shard.catalogueLoop() instanceof LoopView loop
                                && loop.raft().commitIndex() > 0));
        hosts.kill(4);
        hosts.pass(5_000);
        create(6);

        hosts.start(4, "balsa.host.zone = c");

        hosts.until("each zone has all groups", () -> replicas().equals(List.of(3, 3, 6, 6)));
    }

    @Test
    void anAddedHostGetsItsShareAtTheConfiguredRate() throws IOException {
        createAndWrite(24);
        add(4);
        hosts.until("the first moves", () -> catalogue().replicasOn(4) > 0);
        hosts.pass(1_000);
        assertThat(catalogue().replicasOn(4)).isLessThanOrEqualTo(11);

        hosts.kill(2);
        hosts.start(2);
        hosts.until("replicas are even", () -> replicas().equals(List.of(18, 18, 18, 18)));
        hosts.until("leaders are even", () -> hosts.leaders().stream().allMatch(led -> led >= 5 && led <= 7));

        assertNothingLost();
        assertThat(restored().groups()).containsExactlyElementsOf(catalogue().groups());
    }

    @Test
    void replicasReturnToTheirHostsAgainAndAgain() throws IOException {
        createAndWrite(8);
        assertThatThrownBy(() -> evacuate(3)).hasMessageContaining("Add a host and try again");
        add(4);
        for (int round = 0; round < 4; round++) {
            hosts.until("replicas are even", () -> replicas().equals(List.of(6, 6, 6, 6)));
            assertMovesEnd();
            hosts.until("all are back", () -> evacuate(4) == 0 && replicas().equals(List.of(8, 8, 8, 0)));
            assertNothingLost();
            assertThat(restored().groups())
                    .containsExactlyElementsOf(catalogue().groups());
            hosts.kill(round + 1);
            hosts.start(round + 1);
            hosts.pass(2_000);
            hosts.await(hosts.host(1).catalogue().drain(4, false));
        }
    }

    @Test
    void aMoveToAHostThatIsLostIsTakenBack() {
        createAndWrite(8);
        add(4);
        hosts.until("the target has a replica", () -> replicas().getLast() > 0);
        hosts.kill(4);

        evacuate(4);
        hosts.pass(15_000);

        assertMovesEnd();
        assertThat(replicas()).containsExactly(8, 8, 8);
    }

    @Test
    void aHostIsReplacedByOneThatItsReplicasHaveLeft() {
        createAndWrite(4);
        hosts.await(hosts.host(1).catalogue().drain(3, true));
        add(4);
        hosts.until("all have moved", () -> evacuate(3) == 0 && replicas().equals(List.of(4, 4, 0, 4)));
        hosts.await(hosts.host(1).catalogue().drain(4, true));
        hosts.await(hosts.host(1).catalogue().drain(3, false));

        hosts.await(hosts.host(1).catalogue().replace(4, 3));

        hosts.until("all are back", () -> replicas().equals(List.of(4, 4, 4, 0)));
        assertMovesEnd();
    }

    @Test
    void movesToAHostThatIsLostAreLimitedAndGoOnToAnother() {
        createAndWrite(8);
        add(4);
        for (int from = 1; from <= 3; from++) {
            hosts.network
                    .link(from, 4)
                    .dropWhere(
                            frame -> new MessageHeaderDecoder().wrap(frame, 0).groupId() != Catalogue.GROUP_ID);
        }
        hosts.pass(4_000);
        assertThat(catalogue().replicasOn(4)).isEqualTo(2);

        hosts.kill(4);
        add(5);
        evacuate(4);
        hosts.pass(15_000);
        hosts.until("both have arrived", () -> catalogue().moves().inProgress().isEmpty());

        assertThat(evacuate(4)).isZero();
        assertNothingLost();
    }

    @Test
    void aMoveWhoseTargetWasWipedEndsOnItsReplacement() {
        createAndWrite(4);
        add(4);
        hosts.until("the target has a replica", () -> replicas().getLast() > 0);
        hosts.pass(9);
        hosts.wipe(4);
        hosts.start(4);
        hosts.pass(1_000);
        assertThat(hosts.await(hosts.host(1).hosts().readmit(4, TIMEOUT))).isInstanceOf(ClusterOutcome.Done.class);

        hosts.await(hosts.host(1).catalogue().drain(4, true));
        add(5);
        hosts.await(hosts.host(1).catalogue().replace(4, 5));

        hosts.pass(15_000);
        hosts.until("all have arrived", () -> catalogue().moves().inProgress().isEmpty());
        hosts.kill(4);
        assertNothingLost();
    }

    @Test
    void movesEndAfterTheirTargetWasWiped() {
        wipeTheTargetOfAMove();

        assertMovesEnd();
        assertThat(replicas()).containsExactly(3, 3, 3, 3);
    }

    @Test
    void movesEndAfterTheirTargetWasWipedAgainAsALearner() {
        wipeTheTargetOfAMove();
        hosts.until(
                "it has a new generation",
                () -> cores(4).anyMatch(raft -> raft.members().ownGeneration() == 1));

        wipeAndReadmit(4);

        assertMovesEnd();
        assertThat(cores(4)).anyMatch(raft -> raft.members().ownGeneration() == 2);
    }

    @Test
    void movesEndAfterARestartDuringTheReadmissionOfTheirTarget() {
        wipeTheTargetOfAMove();
        untilTheTargetIsALearner();

        List.of(1, 2, 3).forEach(hosts::kill);
        List.of(1, 2, 3).forEach(hosts::start);
        hosts.pass(3_000);

        assertMovesEnd();
        assertThat(replicas()).containsExactly(3, 3, 3, 3);
    }

    @Test
    void aReadmittedTargetThatIsLostDoesNotStayALearner() {
        wipeTheTargetOfAMove();
        untilTheTargetIsALearner();

        hosts.kill(4);
        add(5);
        evacuate(4);
        hosts.pass(15_000);

        assertMovesEnd();
        assertThat(evacuate(4)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEvacuatedHostLosesAllItsReplicas(boolean isDown) {
        hosts = new TurnedHosts(4, SETTINGS);
        createAndWrite(8);
        if (isDown) {
            hosts.kill(4);
        }

        assertThat(evacuate(4)).isEqualTo(6);
        hosts.until("all have moved", () -> evacuate(4) == 0);
        if (isDown) {
            hosts.start(4);
        }

        hosts.until("its data is deleted", () -> replicas().equals(List.of(8, 8, 8, 0)));
        assertNothingLost();
    }

    @Test
    void aHostCanLeaveAfterGrowthIfItIsDrainedBeforeAnotherIsAdded() {
        createAndWrite(8);
        add(4);
        assertMovesEnd();

        hosts.await(hosts.host(1).catalogue().drain(4, true));
        add(5);
        hosts.pass(3_000);

        hosts.until("all have moved", () -> evacuate(4) == 0);
        assertNothingLost();
    }

    @Test
    void groupsWithNamedHostsStay() throws IOException {
        for (int i = 1; i <= 4; i++) {
            hosts.await(hosts.host(1).catalogue().createWithDefaults("g" + i, "count", List.of(1)));
        }

        hosts.pass(3_000);

        assertThat(replicas()).containsExactly(4, 0, 0);
        assertThat(restored().moves().mayBalance(1)).isFalse();
    }

    @Test
    void theGroupsOfAReleasedSnapshotStayBecauseTheirHostsMayHaveBeenNamed() throws IOException {
        // Version 1 without the part about moves: the group g of type t, on hosts 1 and 2.
        byte[] released = HexFormat.of()
                .parseHex("00000001" + "00000002" + "00".repeat(24) + "00000001" + "00000001000167000174"
                        + "000000020000000100000002");
        Catalogue old = new Catalogue();

        old.restore(new ByteArrayInputStream(released)).run();

        assertThat(old.groups()).extracting(Catalogue.Entry::hosts).containsExactly(List.of(1, 2));
        assertThat(old.moves().mayBalance(1)).isFalse();
        assertThat(old.moves().mayBalance(2)).isTrue();
    }

    @Test
    void theSuccessorOfADrainedHostStaysEmptyForItsReplacement() {
        create(8);
        hosts.await(hosts.host(1).catalogue().drain(3, true));
        add(4);

        hosts.pass(3_000);

        assertThat(replicas()).containsExactly(8, 8, 8, 0);
    }

    private void wipeTheTargetOfAMove() {
        createAndWrite(4);
        add(4);
        hosts.until("the target knows a leader", () -> cores(4).anyMatch(raft -> raft.leaderId() != 0));
        wipeAndReadmit(4);
    }

    private void wipeAndReadmit(int id) {
        hosts.wipe(id);
        hosts.start(id);
        hosts.pass(1_000);
        assertThat(hosts.await(hosts.host(1).hosts().readmit(id, TIMEOUT))).isInstanceOf(ClusterOutcome.Done.class);
    }

    private void untilTheTargetIsALearner() {
        hosts.until(
                "the target is a learner",
                () -> cores(1).anyMatch(raft -> raft.members().generationOf(4) == 1
                        && !raft.membership().learners().isEmpty()));
    }

    private void assertMovesEnd() {
        hosts.pass(3_000);
        hosts.until("all have arrived", () -> catalogue().moves().inProgress().isEmpty());
        assertNothingLost();
        assertThat(hosts.up.keySet().stream().flatMap(this::cores))
                .allMatch(raft -> raft.membership().learners().isEmpty());
    }

    private Stream<Raft> cores(int host) {
        return hosts.host(host).shard.replicas().stream()
                .filter(replica -> !replica.isCatalogue())
                .flatMap(replica -> Stream.ofNullable(replica.loop()))
                .map(loop -> (Raft) loop.raft());
    }

    private void startInZones(String... zones) {
        hosts = new TurnedHosts(zones.length, SETTINGS);
        for (int id = 1; id <= zones.length; id++) {
            hosts.kill(id);
            hosts.start(id, "balsa.host.zone = " + zones[id - 1]);
        }
    }

    private List<Catalogue.Entry> create(int count) {
        hosts.until(
                "the catalogue has a leader",
                () -> hosts.up.values().stream()
                        .flatMap(host -> host.shard.replicas().stream())
                        .anyMatch(Replica::leads));
        hosts.pass(200);
        var calls = IntStream.rangeClosed(1, count)
                .mapToObj(i -> hosts.host(1).catalogue().createWithDefaults("g" + i, "count", null))
                .toList();
        return calls.stream().map(hosts::await).toList();
    }

    private void createAndWrite(int count) {
        List<Catalogue.Entry> groups = create(count);
        hosts.pass(100);
        groups.forEach(group -> hosts.await(
                hosts.host(group.hosts().getFirst()).submit(group.spec().id(), ADD)));
    }

    private void assertNothingLost() {
        hosts.untilAsleep();
        for (Catalogue.Entry group : hosts.await(hosts.host(1).catalogue().list())) {
            assertThat(group.hosts())
                    .hasSize(3)
                    .allMatch(host -> hosts.host(host).read(group.spec().id()) == 1);
        }
    }

    private void add(int id) {
        hosts.start(id);
        var known = (ClusterOutcome.Done) hosts.await(hosts.host(1).hosts().members(TIMEOUT));
        var change = MembershipChange.from(known.index()).put(new Member(id, MemoryNetwork.address(id), 1));
        assertThat(hosts.await(hosts.host(1).hosts().change(change, TIMEOUT))).isInstanceOf(ClusterOutcome.Done.class);
        hosts.pass(200);
    }

    private int evacuate(int id) {
        return hosts.await(hosts.host(1).catalogue().evacuate(id));
    }

    private List<Integer> replicas() {
        return hosts.up.values().stream()
                .map(host -> host.shard.replicas().size() - 1)
                .toList();
    }

    private Catalogue catalogue() {
        return hosts.host(1).shard.catalogue;
    }

    private Catalogue restored() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateSnapshot snapshot = catalogue().snapshot()) {
            snapshot.writeTo(bytes);
        }
        Catalogue restored = new Catalogue();
        restored.restore(new ByteArrayInputStream(bytes.toByteArray())).run();
        return restored;
    }
}
