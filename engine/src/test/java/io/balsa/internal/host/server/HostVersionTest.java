package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.runtime.EarlierRelease;
import io.balsa.internal.runtime.LoopView;
import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.internal.wire.Envelope;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule 80 on hosts: the catalogue raises the version, and the groups follow. */
class HostVersionTest {
    private static final int OWN = MessageHeaderEncoder.SCHEMA_VERSION;
    private static final int EARLIER = Envelope.OLDEST_VERSION;

    private final TurnedHosts hosts = new TurnedHosts(3, "balsa.raft.upgrade-wait = 2s", true);

    @BeforeEach
    void beginWithAnOlderHost() {
        hosts.aroundTransports = EarlierRelease.speaking(EARLIER);
        restartAll();
        hosts.aroundTransports = UnaryOperator.identity();
        create("g1", List.of(1, 2, 3));
        hosts.await(hosts.host(1).submit(1, ADD)).asLong();
    }

    private void restartAll() {
        for (int host = 1; host <= 3; host++) {
            hosts.kill(host);
            hosts.start(host);
        }
        hosts.pass(1_500);
    }

    private void create(String name, List<Integer> on) {
        hosts.await(hosts.host(1).catalogue().create(name, "count", 1_000_000, on.size(), on));
        hosts.pass(1_500);
    }

    private LoopView loop(int host, int group) {
        return requireNonNull(requireNonNull(hosts.host(host).shard.find(group)).loop());
    }

    private List<Integer> storedOn(int host) {
        return storedOn(hosts, host);
    }

    private static List<Integer> storedOn(TurnedHosts hosts, int host) {
        return hosts.host(host).shard.replicas().stream()
                .map(replica -> requireNonNull(replica.loop()).service().clusterVersion())
                .toList();
    }

    private void hold(int host, int group, boolean isHeld) {
        ClusterCalls calls = new ClusterCalls(loop(host, group).pendingCalls().forms());
        assertThat(hosts.await(calls.holdUpgrade(isHeld, Duration.ofSeconds(5))))
                .isInstanceOf(ClusterOutcome.Done.class);
    }

    @Test
    void sleepingGroupsFollowTheCatalogue() {
        assertThat(storedOn(1)).containsExactly(EARLIER, EARLIER);

        restartAll();
        hosts.pass(3_000);

        hosts.untilAsleep();
        assertThat(storedOn(1)).containsExactly(OWN, OWN);
    }

    private static TurnedHosts begunWith(int version, int groups) {
        TurnedHosts old = new TurnedHosts(3, "", true);
        old.firstVersion = version;
        for (int host = 1; host <= 3; host++) {
            old.kill(host);
            old.start(host);
        }
        for (int group = 1; group <= groups; group++) {
            old.await(old.host(1).catalogue().create("g" + group, "count", 1_000_000, 3, List.of(1, 2, 3)));
            old.pass(1_500);
            old.await(old.host(1).submit(group, ADD)).asLong();
        }
        return old;
    }

    @Test
    void everyOldGroupIsMigratedUnderAHoldWithAHostDown() {
        TurnedHosts old = begunWith(16, 2);
        old.await(new ClusterCalls(old.await(old.host(1).shard.handle(2)).calls())
                .holdUpgrade(true, Duration.ofSeconds(5)));
        assertThat(storedOn(old, 1)).containsExactly(16, 16, 16);

        old.firstVersion = 0;
        List.of(1, 2, 3).forEach(old::kill);
        List.of(1, 2).forEach(old::start);
        old.pass(10_000);

        assertThat(storedOn(old, 1)).containsExactly(EARLIER, EARLIER, EARLIER);
        assertThat(old.await(old.host(2).submit(2, ADD)).asLong()).isEqualTo(2);
    }

    /** That is when the operator needs the way back. */
    @Test
    void aGroupThatFailsBeforeItHasReplayedItsHoldHoldsTheCatalogue() {
        create("g2", List.of(1));
        hosts.await(hosts.host(1).submit(2, ADD)).asLong();
        hold(1, 2, true);

        for (int host = 1; host <= 3; host++) {
            hosts.kill(host);
            hosts.start(host);
        }
        hosts.host(1).beforeApply = () -> {
            throw new IllegalStateException("expected by the test");
        };
        hosts.pass(15_000);

        assertThat(requireNonNull(hosts.host(1).shard.find(2)).failure()).isNotNull();
        assertThat(loop(2, Catalogue.GROUP_ID).service().clusterVersion()).isEqualTo(EARLIER);
        assertThat(HostStatusAnswersTest.statusOf(hosts, 1)).anyMatch(line -> line.matches("holding_version_.:g2"));
        assertThat(HostStatusAnswersTest.statusOf(hosts, 2)).contains("holding_version:0");
    }

    @Test
    void snapshotsShareWritesOnceAnOldCatalogueIsMigrated() {
        TurnedHosts old = begunWith(RuleVersions.BUNDLED_SNAPSHOTS - 1, 4);

        compactAll(old);
        assertThat(old.store(1).ofGroup(1).list()).hasSize(1);
        assertThat(old.store(1).ofGroup(1).wasAskedToShare()).isFalse();

        old.firstVersion = 0;
        List.of(1, 2, 3).forEach(old::kill);
        List.of(1, 2, 3).forEach(old::start);
        old.pass(4_000);
        compactAll(old);
        assertThat(old.store(1).ofGroup(1).wasAskedToShare()).isTrue();
        assertThat(old.store(1).ofGroup(Catalogue.GROUP_ID).wasAskedToShare()).isFalse();
    }

    private static void compactAll(TurnedHosts hosts) {
        hosts.await(hosts.host(1).submit(1, ADD)).asLong();
        List.of(1, 2, 3, 4, Catalogue.GROUP_ID).forEach(hosts.host(1).shard.wakeups::onSnapshotWanted);
        hosts.pass(3_000);
    }

    @Test
    void aHoldOnOneGroupHoldsTheCatalogueAndAllOthersAndNewOnes() {
        int host = loop(1, Catalogue.GROUP_ID).raft().leaderId() % 3 + 1;
        create("g2", List.of(host));
        hold(host, 2, true);

        restartAll();
        hosts.pass(4_000);
        create("g3", List.of(1, 2, 3));
        hosts.await(hosts.host(1).submit(3, ADD)).asLong();
        assertThat(storedOn(host)).containsExactly(EARLIER, EARLIER, EARLIER, EARLIER);

        hold(host, 2, false);
        hosts.pass(2_000);
        assertThat(storedOn(host)).containsExactly(OWN, OWN, OWN, OWN);
    }
}
