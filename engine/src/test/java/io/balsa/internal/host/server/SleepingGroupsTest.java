package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.GroupSleepDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.internal.host.catalogue.Catalogue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule 39. Group 1 prefers host 1, group 2 host 2, and so on. */
class SleepingGroupsTest {
    private static final int GROUPS = 30;

    private final TurnedHosts hosts = new TurnedHosts(3, "");

    @BeforeEach
    void create() {
        hosts.create(GROUPS);
        // Past the moment at which the hosts count as steady, which wakes the leaders once.
        hosts.pass(2_500);
    }

    @Test
    void idleGroupsSendNothingAndGetNoTurns() {
        List<Integer> speaking = new ArrayList<>();
        hosts.network
                .link(1, 2)
                .dropWhere(frame ->
                        !speaking.add(new MessageHeaderDecoder().wrap(frame, 0).groupId()));
        long before = hosts.host(1).summary().turns();

        hosts.pass(5_000);

        assertThat(speaking).containsOnly(Catalogue.GROUP_ID);
        assertThat(hosts.host(1).summary().turns()).isEqualTo(before);
        assertThat(terms(2)).containsOnly(1L);
    }

    @Test
    void aCommandOrAReadOnAnyHostWakesOnlyItsGroupAndNeedsNoElection() {
        for (int host = 1; host <= 3; host++) {
            assertThat(hosts.await(hosts.host(host).submit(1, ADD)).asLong()).isEqualTo(host);
            assertThat(hosts.host(1).summary().asleep()).isEqualTo(GROUPS - 1);
            hosts.untilAsleep();
            hosts.pass(2_000);
            assertThat(hosts.host(host).read(1)).isEqualTo(host);
            hosts.untilAsleep();
        }
        assertThat(terms(1)).containsOnly(1L);
    }

    @Test
    void aTimerFiresInASleepingGroup() {
        hosts.await(hosts.host(2).submit(1, TurnedHosts.ADD_LATER));
        hosts.pass(2_900);
        assertThat(hosts.host(1).summary().asleep()).isEqualTo(GROUPS);
        assertThat(hosts.host(3).counts.get("g1")).extracting("value").isEqualTo(0L);
        hosts.pass(150);
        assertThat(hosts.host(3).counts.get("g1")).extracting("value").isEqualTo(1L);
    }

    @Test
    void groupsOfADeadHostElectAndTheOthersDoNot() {
        hosts.await(hosts.host(1).submit(1, ADD));
        hosts.untilAsleep();
        hosts.kill(1);
        hosts.pass(1_000);

        assertThat(hosts.leaders().stream().mapToInt(led -> led).sum()).isEqualTo(GROUPS);
        hosts.untilAsleep();
        assertThat(hosts.host(2).termOf(2)).isEqualTo(1);
        assertThat(hosts.host(2).summary().hostsDown()).containsExactly(1);
        assertThat(hosts.host(3).read(1)).isEqualTo(1);
    }

    @Test
    void aHostThatRestartsWithinATimeoutLeavesNoGroupWithoutALeader() {
        hosts.kill(1);
        hosts.start(1);
        hosts.pass(1_500);
        assertThat(hosts.leaders().stream().mapToInt(led -> led).sum()).isEqualTo(GROUPS);
    }

    @Test
    void aHostThatReturnsCatchesUpAndLeadsAgain() {
        hosts.kill(1);
        for (int group = 1; group <= GROUPS; group++) {
            hosts.await(hosts.host(2).submit(group, ADD));
        }
        hosts.untilAsleep();
        hosts.start(1);

        hosts.until("leaders are even", () -> hosts.leaders().equals(List.of(10, 10, 10)));
        hosts.untilAsleep();
        assertThat(hosts.host(1).counts.values())
                .hasSize(GROUPS)
                .extracting("value")
                .containsOnly(1L);
    }

    @Test
    void aHostThatWasCutOffCatchesUpWithoutACommand() {
        hosts.network.isolate(3);
        hosts.await(hosts.host(1).submit(1, ADD));
        hosts.pass(3_000);
        assertThat(hosts.host(3).summary().asleep())
                .as("without a quorum nothing campaigns")
                .isEqualTo(GROUPS);
        assertThat(hosts.leaders().get(2)).isZero();

        hosts.network.heal();
        hosts.pass(1_000);
        assertThat(hosts.host(3).counts.get("g1")).extracting("value").isEqualTo(1L);
    }

    @Test
    void aFormerLeaderSleepsAlthoughTheLogNeverReachesTheCommandsThatItLost() {
        hosts.await(hosts.host(3).submit(1, ADD));
        hosts.network.link(1, 2).cut();
        hosts.network.link(1, 3).cut();
        for (int i = 0; i < 20; i++) {
            var unused = hosts.host(3).submit(1, ADD);
            hosts.pass(2);
        }
        // The caller forgets its commands, and host 1 never hears of that.
        hosts.kill(3);
        hosts.network.link(2, 1).cut();
        hosts.network.link(3, 1).cut();
        hosts.start(3);
        assertThat(hosts.host(2).read(1)).isEqualTo(1);
        hosts.kill(3);

        hosts.network.heal();
        hosts.pass(10_000);

        assertThat(hosts.host(1).read(1)).isEqualTo(1);
        hosts.pass(1_000);
        assertThat(hosts.host(1).summary().asleep()).isEqualTo(GROUPS);
    }

    @Test
    void aLeaderSleepsAlthoughItHasAReplyForADeadHost() {
        hosts.await(hosts.host(3).submit(1, ADD));
        hosts.network.link(1, 2).cut();
        hosts.network.link(1, 3).cut();
        var unused = hosts.host(3).submit(1, ADD);
        hosts.pass(5);
        hosts.kill(3);
        hosts.network.heal();

        hosts.untilAsleep();
        assertThat(hosts.host(1).counts.get("g1")).extracting("value").isEqualTo(2L);

        hosts.start(3);
        assertThat(hosts.await(hosts.host(3).submit(1, ADD)).asLong()).isEqualTo(3);
        hosts.untilAsleep();
    }

    @Test
    void aReplyThatASleepingLeaderHasKeptLeavesWhenItsHostIsBack() {
        hosts.await(hosts.host(3).submit(1, ADD));
        hosts.network.link(1, 3).limitTo(0);
        var unused = hosts.host(3).submit(1, ADD);
        hosts.pass(5);
        hosts.network.isolate(3);
        hosts.pass(3_000);
        assertThat(hosts.host(1).summary().asleep()).isEqualTo(GROUPS);

        hosts.network.heal();
        List<Integer> templates = new ArrayList<>();
        // No retry arrives, which would cause a reply of its own.
        hosts.network
                .link(3, 1)
                .dropWhere(frame -> new MessageHeaderDecoder().wrap(frame, 0).groupId() == 1);
        hosts.network
                .link(1, 3)
                .dropWhere(frame ->
                        !templates.add(new MessageHeaderDecoder().wrap(frame, 0).templateId()));
        hosts.pass(1_000);

        assertThat(templates).contains(RepliesDecoder.TEMPLATE_ID);
    }

    @Test
    void leadersThatHearNoHostAreReplacedAlthoughTheyAreHeard() {
        hosts.network.link(2, 1).cut();
        hosts.network.link(3, 1).cut();
        hosts.pass(3_000);
        assertThat(hosts.leaders().getFirst()).isZero();
        assertThat(hosts.leaders().get(1) + hosts.leaders().get(2)).isEqualTo(GROUPS);
    }

    @Test
    void leadersThatNoHostHearsAreReplaced() {
        hosts.network.link(1, 2).cut();
        hosts.network.link(1, 3).cut();
        hosts.pass(3_000);
        assertThat(hosts.leaders().getFirst()).isZero();
        assertThat(hosts.leaders().get(1) + hosts.leaders().get(2)).isEqualTo(GROUPS);
    }

    @Test
    void aHungDiskCostsItsHostAllLeadershipsWhileNothingIsWritten() {
        hosts.host(1).journal.holdDurability(true);
        hosts.until(
                "host 1 has handed over",
                () -> hosts.leaders().getFirst() == 0
                        && hosts.leaders().get(1) + hosts.leaders().get(2) == GROUPS);
        assertThat(hosts.await(hosts.host(2).submit(1, ADD)).asLong()).isEqualTo(1);

        hosts.host(1).journal.holdDurability(false);
        hosts.until("leaders are even", () -> hosts.leaders().equals(List.of(10, 10, 10)));
    }

    @Test
    void theLeaderOfTheCatalogueHandsOverOnAHungDisk() {
        int leader = catalogueLeader();

        hosts.host(leader).journal.holdDurability(true);

        hosts.until("another host leads the catalogue", () -> catalogueLeader() != leader && catalogueLeader() != 0);
    }

    /** Most hosts are faster, but every majority of the group has a slow one. */
    @Test
    void aHostWithAStalledDiskKeepsAGroupWhoseOtherMembersAreNoFasterMajority() {
        TurnedHosts five = new TurnedHosts(5, "");
        int group = five.await(five.host(1).catalogue().create("group", "count", 100, 0, List.of(1, 2, 3)))
                .spec()
                .id();
        five.pass(5_000);
        var raft = Objects.requireNonNull(
                        Objects.requireNonNull(five.host(3).shard.find(group)).loop())
                .raft();
        long term = raft.term();
        assertThat(raft.leaderId()).isOne();

        List.of(1, 2).forEach(id -> five.host(id).journal.holdDurability(true));
        var command = five.host(1).submit(group, ADD);
        five.pass(3_000);
        List.of(1, 2).forEach(id -> five.host(id).journal.holdDurability(false));

        assertThat(five.await(command).isApplied()).isTrue();
        assertThat(raft.term()).isEqualTo(term);
    }

    private int catalogueLeader() {
        return Objects.requireNonNull(hosts.host(1).shard.catalogueLoop())
                .raft()
                .leaderId();
    }

    @Test
    void aHostWithAHungDiskHandsOverToADrainedHostIfTheOtherIsBehind() {
        hosts.await(hosts.host(1).catalogue().drain(2, true));
        hosts.until("host 2 is drained", () -> hosts.leaders().get(1) == 0);
        hosts.kill(3);
        hosts.await(hosts.host(1).submit(1, ADD));
        hosts.pass(3_000);
        hosts.untilAsleep();
        hosts.host(1).journal.holdDurability(true);
        hosts.host(1).journal.holdReads(true);

        TurnedHosts.Host behind = hosts.start(3);

        hosts.until(
                "host 3 has caught up", () -> behind.counts.values().stream().anyMatch(count -> count.value == 1));
        hosts.until("host 3 leads all groups", () -> hosts.leaders().equals(List.of(0, 0, GROUPS)));
    }

    @Test
    void aFollowerThatMissesTheSleepWakesTheLeaderAndDeposesNobody() {
        hosts.network
                .link(1, 2)
                .dropWhere(frame -> GroupTransport.templateOf(frame, 0) == GroupSleepDecoder.TEMPLATE_ID);
        hosts.await(hosts.host(1).submit(1, ADD));
        hosts.pass(3_000);
        hosts.network.heal();
        hosts.untilAsleep();
        assertThat(terms(2)).containsOnly(1L);
    }

    @Test
    void aSleepingLeaderThatIsClosedWithoutAWordIsReplaced() {
        hosts.network
                .link(1, 2)
                .dropWhere(frame -> new MessageHeaderDecoder().wrap(frame, 0).groupId() == 1);
        hosts.network
                .link(1, 3)
                .dropWhere(frame -> new MessageHeaderDecoder().wrap(frame, 0).groupId() == 1);
        Objects.requireNonNull(hosts.host(1).shard.find(1)).abort();
        hosts.pass(1_500);
        assertThat(hosts.host(2).termOf(1)).isEqualTo(2);
        assertThat(terms(2).subList(1, GROUPS)).containsOnly(1L);
    }

    @Test
    void aStateMachineThatThrowsStopsOnlyItsReplica() {
        hosts.host(1).isPoisoned = true;
        hosts.await(hosts.host(2).submit(1, TurnedHosts.POISON));
        assertThat(hosts.await(hosts.host(2).submit(1, ADD)).asLong()).isEqualTo(1);
        assertThat(hosts.await(hosts.host(1).submit(4, ADD)).asLong()).isEqualTo(1);
        hosts.untilAsleep();
        assertThat(hosts.host(1).summary().stopped()).containsExactly("g1");
    }

    @Test
    void aLeaderThatBlocksWhileItsFollowersSleepIsReplacedAfterAnElectionTimeout() {
        Replica leader = Objects.requireNonNull(hosts.host(1).shard.find(1));
        leader.suspend(true);
        hosts.pass(400);
        leader.suspend(false);
        hosts.pass(1_500);
        assertThat(terms(2)).containsOnly(1L);

        leader.suspend(true);
        hosts.pass(1_500);
        assertThat(hosts.host(2).termOf(1)).isEqualTo(2);
        assertThat(terms(2).subList(1, GROUPS)).containsOnly(1L);

        leader.suspend(false);
        hosts.until("it leads again", () -> leader.leads() && hosts.host(1).termOf(1) == 3);
        hosts.untilAsleep();
        long turns = hosts.host(2).summary().turns();
        hosts.pass(2_000);
        assertThat(hosts.host(2).summary().turns()).isEqualTo(turns);
    }

    private List<Long> terms(int host) {
        return IntStream.rangeClosed(1, GROUPS)
                .mapToObj(hosts.host(host)::termOf)
                .toList();
    }
}
