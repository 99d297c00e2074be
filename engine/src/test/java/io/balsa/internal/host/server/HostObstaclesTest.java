package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the readiness probe of a host learns. Group 1 is led by host 1. */
class HostObstaclesTest {
    private final TurnedHosts hosts = new TurnedHosts(3, "");
    private final TurnedHosts.Host third = hosts.host(3);

    @BeforeEach
    void createGroups() {
        hosts.create(3);
        assertThat(areAllReady()).isTrue();
    }

    @Test
    void aHungDiskIsFoundWithoutCommands() {
        third.journal.holdDurability(true);

        hosts.pass(3_200);
        assertThat(third.summary().obstacle()).contains("much slower");
        assertThat(hosts.host(1).summary().obstacle()).isNull();
        hosts.pass(6_000);
        assertThat(third.summary().obstacle()).contains("hangs");

        third.journal.holdDurability(false);
        hosts.until("readiness", this::areAllReady);
    }

    @Test
    void equallySlowHostsStayReady() {
        hosts.up.values().forEach(host -> host.journal.syncPolls(2_300 + 100 * host.id));

        for (int i = 0; i < 60; i++) {
            var unused = hosts.host(1).submit(1, ADD);
            hosts.pass(250);
            assertThat(hosts.up.values())
                    .allSatisfy(host -> assertThat(host.summary().obstacle()).isNull());
            assertThat(areAllReady()).isTrue();
        }
    }

    @Test
    void oneReplicaThatIsLeftOutForAFullDiskIsEnough() {
        third.journal.spareBytes(1 << 20);

        hosts.await(hosts.host(1).submit(1, ADD));
        hosts.pass(500);

        assertThat(third.summary().obstacle()).contains("disk is full");
        assertThat(hosts.host(1).summary().obstacle()).isNull();
    }

    /** The groups of the other leaders work, so most of its replicas are healthy. */
    @Test
    void oneReplicaWhoseRepliesAreLostIsEnough() {
        hosts.network.link(3, 1).cut();

        for (int i = 0; i < 20; i++) {
            hosts.await(hosts.host(1).submit(1, ADD));
            hosts.pass(100);
        }

        assertThat(third.summary().obstacle()).contains("does not hear");
        assertThat(hosts.host(1).summary().obstacle()).isNull();
        assertThat(hosts.host(2).summary().obstacle()).isNull();

        hosts.network.heal();
        hosts.until("readiness", this::areAllReady);
    }

    private boolean areAllReady() {
        return hosts.up.values().stream()
                .map(TurnedHosts.Host::summary)
                .allMatch(host -> host.obstacle() == null && host.behind() == 0);
    }
}
