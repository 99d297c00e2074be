package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.RoleName;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.Place;
import io.balsa.internal.membership.Generations;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 66: a replica returns to a host that it has left, with the promises of the old one and nothing else. */
class ReturningReplicaTest {
    private static final int GROUP = 1;

    private final TurnedHosts hosts = new TurnedHosts(5, "", true);
    private long written;

    @Test
    void theOnlyReplicaOfAGroupReturnsMoreOftenThanThereAreGenerations() {
        create(3);
        for (int i = 0; i <= Generations.LAST; i++) {
            move(3, 4);
            move(4, 3);
        }

        add(3);
    }

    /** Host 2 has missed the move, so its configuration still has host 3. Only the floor keeps the two from electing a stale log. */
    @Test
    void anEmptyReplicaDoesNotVoteForALogThatTheOldOneWouldHaveRefused() {
        create(1, 2, 3);
        dropFramesOfTheGroup(1, 2);
        dropFramesOfTheGroup(4, 2);
        add(1);
        long term = core(3).term();
        long incarnation = core(3).envelope().incarnation();
        hosts.kill(2);
        move(3, 4);
        hosts.until("the replica is erased", () -> hosts.host(3).shard.find(GROUP) == null);
        dropFramesOfTheGroup(1, 3);
        dropFramesOfTheGroup(4, 3);

        begin(4, 3);
        hosts.start(2);
        for (int i = 0; i < 50; i++) {
            hosts.pass(100);
            assertThat(core(2).role()).isNotEqualTo(RoleName.LEADER);
        }

        assertThat(core(3).lastIndex()).isZero();
        assertThat(core(3).term()).isGreaterThanOrEqualTo(term);
        assertThat(core(3).envelope().incarnation()).isGreaterThan(incarnation);
    }

    /** Such a replica waits for an answer of the catalogue before it is erased. Health checks must not take that for a failure. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aReplicaThatLeavesIsNeverReportedAsStopped(int source) {
        create(1, 2, 3);

        begin(source, 4);

        Shard shard = hosts.host(source).shard;
        hosts.until("the replica is erased", () -> {
            assertThat(shard.summarize().stopped()).isEmpty();
            return shard.find(GROUP) == null;
        });
    }

    @Test
    void theOldSnapshotsAreGoneBeforeTheNewReplicaStarts() {
        create(1, 2, 3);
        hosts.await(hosts.host(1).catalogue().requestSnapshots(1_000_000_000));
        hosts.until(
                "it has a snapshot", () -> !hosts.store(3).ofGroup(GROUP).list().isEmpty());
        move(3, 4);
        hosts.until("the replica is erased", () -> hosts.host(3).shard.find(GROUP) == null);

        begin(4, 3);
        hosts.until("it is back", () -> hosts.host(3).shard.find(GROUP) != null);

        assertThat(hosts.store(3).ofGroup(GROUP).list()).isEmpty();
        awaitArrival();
        add(3);
    }

    @Test
    void aHostThatWasDownDuringTheMoveAwayAndBackVotesAgain() {
        create(1, 2, 3);
        hosts.kill(3);
        move(3, 4);
        add(1);
        begin(4, 3);

        hosts.start(3);
        awaitArrival();
        hosts.kill(2);

        add(3);
    }

    /** Its catalogue applies both moves again after each start. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2, 4, 7, 11, 20, 60, 120})
    void aCrashDuringTheReturnLosesNothing(int afterMs) {
        create(3);
        move(3, 4);
        begin(4, 3);
        hosts.pass(afterMs);

        for (int i = 0; i < 2; i++) {
            hosts.kill(3);
            hosts.start(3);
            hosts.pass(3_000);
            awaitArrival();
            add(3);
        }
        assertThat(hosts.host(4).shard.find(GROUP)).isNull();
    }

    /** Its catalogue restarts from a snapshot in which it has left, and the group's log has its removal as the latest configuration. */
    @Test
    void aReturningReplicaGoesOnWhileItsRestartedHostCannotReachTheCatalogue() {
        create(1, 2, 3);
        move(3, 4);
        hosts.until("the replica is erased", () -> hosts.host(3).shard.find(GROUP) == null);
        requireNonNull(hosts.host(3).shard.catalogueLoop()).wantSnapshot();
        hosts.pass(100);
        List<Integer> others = List.of(1, 2, 4, 5);
        others.forEach(other -> dropFramesOfTheGroup(other, 3));
        begin(4, 3);
        hosts.until("it is back", () -> hosts.host(3).shard.find(GROUP) != null);
        hosts.pass(100);
        hosts.kill(3);
        others.forEach(other -> dropFramesOf(Catalogue.GROUP_ID, other, 3));

        hosts.start(3);

        awaitArrival();
        assertThat(hosts.host(3).shard.catalogue.placeOf(GROUP, 3)).isEqualTo(Place.LEFT);
        hosts.kill(2);
        add(3);
    }

    @Test
    void aReplicaReturnsToAHostThatWasWipedInBetween() {
        create(1, 2, 3);
        move(3, 4);
        hosts.wipe(3);
        hosts.start(3);
        hosts.pass(1_000);
        assertThat(hosts.await(hosts.host(1).hosts().readmit(3, Duration.ofSeconds(10))))
                .isInstanceOf(ClusterOutcome.Done.class);

        move(4, 3);
        move(3, 4);
        move(4, 3);
        // The last return may have met the replica while it stopped, which then starts again.
        hosts.pass(3_000);
        hosts.kill(2);

        add(3);
    }

    @Test
    void aLateReportOfAnEarlierArrivalDoesNotEndAMove() {
        create(1, 2, 3);
        move(3, 4);
        Catalogue.Entry arrived = requireNonNull(catalogue().find(GROUP));
        move(4, 3);
        hosts.kill(4);
        begin(3, 4);

        hosts.await(hosts.host(1).catalogue().endMove(arrived, 1));

        assertThat(catalogue().moves().inProgress()).containsExactly(GROUP);
    }

    @Test
    void deletingAGroupRemovesWhatItsFormerHostsKeep() {
        create(1, 2, 3);
        move(3, 4);
        hosts.until("it is erased", () -> hosts.host(3).shard.setup.journal().isVacant(GROUP));

        hosts.await(hosts.host(1).catalogue().delete("g"));
        hosts.pass(100);

        assertThat(hosts.host(3).shard.setup.journal().vacantGroups()).isEmpty();
    }

    private void dropFramesOfTheGroup(int from, int to) {
        dropFramesOf(GROUP, from, to);
    }

    private void dropFramesOf(int groupId, int from, int to) {
        hosts.network
                .link(from, to)
                .dropWhere(frame -> new MessageHeaderDecoder().wrap(frame, 0).groupId() == groupId);
    }

    private void create(Integer... on) {
        hosts.await(hosts.host(1).catalogue().create("g", "count", 100, 0, List.of(on)));
        hosts.pass(3_000);
        add(on[0]);
    }

    private void add(int host) {
        assertThat(hosts.await(hosts.host(host).submit(GROUP, ADD)).asLong()).isEqualTo(++written);
        hosts.pass(10);
    }

    private void move(int source, int target) {
        begin(source, target);
        awaitArrival();
    }

    private void begin(int source, int target) {
        hosts.await(hosts.host(1).catalogue().move(GROUP, source, target));
    }

    private void awaitArrival() {
        hosts.until("the move ends", () -> catalogue().moves().inProgress().isEmpty());
    }

    private Catalogue catalogue() {
        return hosts.host(1).shard.catalogue;
    }

    private Raft core(int host) {
        return (Raft) requireNonNull(
                        requireNonNull(hosts.host(host).shard.find(GROUP)).loop())
                .raft();
    }
}
