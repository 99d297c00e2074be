package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rule 28 on hosts: one readmission to the catalogue brings all replicas of a host back. */
class HostReadmissionTest {
    private static final int GROUPS = 6;

    private TurnedHosts hosts = new TurnedHosts(3, "", true);

    @Test
    void aWipedHostVotesAgainInAllItsGroups() {
        hosts.create(GROUPS);
        for (int round = 1; round <= 2; round++) {
            addToAll(1, round);
            hosts.wipe(3);
            hosts.start(3);
            readmit(3);
            untilItVotes(3);
        }
        hosts.untilAsleep();
        assertThat(hosts.host(3).shard.readmission.waitingGroups()).isEmpty();
        hosts.kill(1);
        addToAll(3, 3);
    }

    @Test
    void aWipedHostGetsNoReplicaAndNoLeadershipUntilItIsReadmitted() {
        hosts.create(GROUPS);
        hosts.wipe(3);
        hosts.start(3);
        hosts.pass(3_000);
        assertThat(hosts.host(3).summary().replicas()).isZero();
        assertThat(hosts.host(1).shard.hosts.isFit(3)).isFalse();
        addToAll(1, 1);
    }

    @ParameterizedTest(name = "host {0}, after {1} ms")
    @CsvSource({"1, 0", "1, 320", "3, 0", "3, 320", "3, 400"})
    void readmissionGoesOnAfterARestart(int restarted, int afterMs) {
        hosts.create(GROUPS);
        addToAll(1, 1);
        hosts.wipe(3);
        hosts.start(3);
        readmit(3);
        hosts.pass(afterMs);
        hosts.kill(restarted);
        hosts.start(restarted);
        untilItVotes(3);
        hosts.kill(2);
        addToAll(3, 2);
    }

    @Test
    void aGroupThatLostAllItsReplicasIsNotFoundedAgain() {
        hosts = new TurnedHosts(5, "");
        int single = create("single", List.of(4));
        int pair = create("pair", List.of(4, 5));
        List.of(single, pair).forEach(group -> hosts.await(hosts.host(4).submit(group, ADD)));
        for (int id : List.of(4, 5)) {
            hosts.wipe(id);
            hosts.start(id);
        }
        readmit(4);
        readmit(5);
        hosts.pass(100);
        hosts.kill(4);
        hosts.start(4);
        hosts.pass(3_000);
        assertThat(hosts.leaders()).containsOnly(0);
        assertThat(hosts.host(4).shard.readmission.waitingGroups()).containsExactly("single", "pair");

        int later = create("later", List.of(4));
        assertThat(hosts.await(hosts.host(4).submit(later, ADD)).asLong()).isOne();
    }

    @Test
    void anEmptiedMajorityFoundsNeitherTheCatalogueNorAGroupWhileTheRestIsLate() {
        hosts.create(GROUPS);
        addToAll(1, 1);
        hosts.kill(3);
        for (int id : List.of(1, 2)) {
            hosts.wipe(id);
        }
        List.of(1, 2).forEach(hosts::start);

        hosts.pass(8_000);
        assertNothingIsFounded();
        hosts.start(3);
        hosts.pass(3_000);
        assertNothingIsFounded();
        assertThat(hosts.host(3).summary().replicas()).isEqualTo(GROUPS);
    }

    private void assertNothingIsFounded() {
        for (int id : List.of(1, 2)) {
            assertThat(requireNonNull(hosts.host(id).shard.catalogueLoop())
                            .raft()
                            .lastIndex())
                    .isZero();
            assertThat(hosts.host(id).summary().replicas()).isZero();
        }
        assertThat(hosts.leaders()).containsOnly(0);
    }

    @Test
    void anEmptiedMajorityOfAGroupDoesNotFoundItAgainWhileTheCatalogueRuns() {
        hosts = new TurnedHosts(7, "");
        int group = create("orders", List.of(5, 6, 7));
        hosts.await(hosts.host(5).submit(group, ADD));
        hosts.kill(7);
        List.of(5, 6).forEach(hosts::wipe);
        List.of(5, 6).forEach(hosts::start);

        hosts.pass(6_000);
        assertThat(hosts.leaders()).containsOnly(0);
        readmit(5);
        readmit(6);
        hosts.pass(6_000);
        assertThat(hosts.leaders()).containsOnly(0);
    }

    @Test
    void aNewGroupDoesNotWaitForAFounderThatIsDown() {
        hosts.create(1);
        hosts.kill(3);
        hosts.pass(2_000);

        int group = create("later", List.of(1, 2, 3));

        assertThat(hosts.await(hosts.host(1).submit(group, ADD)).asLong()).isOne();
    }

    private int create(String name, List<Integer> on) {
        int id = hosts.await(hosts.host(1).catalogue().create(name, "count", 100, 0, on))
                .spec()
                .id();
        hosts.until("a replica", () -> hosts.host(on.getFirst()).shard.find(id) != null);
        return id;
    }

    private void readmit(int id) {
        hosts.pass(1_000);
        assertThat(hosts.await(hosts.host(1).hosts().readmit(id, Duration.ofSeconds(10))))
                .isInstanceOf(ClusterOutcome.Done.class);
    }

    private void untilItVotes(int id) {
        hosts.until(
                "all replicas vote",
                () -> IntStream.rangeClosed(1, GROUPS)
                        .mapToObj(hosts.host(id).shard::find)
                        .allMatch(replica -> replica != null
                                && replica.loop() != null
                                && replica.loop().raft().envelope().own().mayVote()));
    }

    private void addToAll(int host, long expected) {
        for (int group = 1; group <= GROUPS; group++) {
            assertThat(hosts.await(hosts.host(host).submit(group, ADD)).asLong())
                    .isEqualTo(expected);
        }
    }
}
