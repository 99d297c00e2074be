package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.platform.BufferPool;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Hosts with more groups than they can keep awake at once. */
class BusyHostsTest {
    private static final int GROUPS = 100;

    private final TurnedHosts hosts = new TurnedHosts(3, "");

    @Test
    void slowHostsCreateGroupsAndSurviveAKillWithoutAnElectionStorm() {
        hosts.create(1);
        hosts.clockCostNs = 300_000;
        hosts.create(GROUPS);
        assertThat(hosts.host(1).termOf(Catalogue.GROUP_ID)).isEqualTo(1);
        long created = elections();
        assertThat(created).isLessThan(3 * GROUPS);

        hosts.kill(3);
        hosts.until(
                "host 3 is missed", () -> !hosts.host(1).summary().hostsDown().isEmpty());
        hosts.untilAsleep();

        assertThat(elections() - created).isLessThan(GROUPS);
    }

    @Test
    void aLoneCommandCostsFewTurns() {
        hosts.create(1);
        hosts.pass(2_500);
        long before = turns();
        hosts.await(hosts.host(1).submit(1, ADD));
        hosts.untilAsleep();
        assertThat(turns() - before).isLessThan(40);
    }

    @Test
    void aGroupThatStaysAwakeGivesUpTheRingThatABurstHasLeft() {
        hosts.create(1);
        BufferPool pool = hosts.host(2).shard.pool;
        byte[] burst = new byte[500_000];
        burst[0] = ADD;
        hosts.await(hosts.host(1).submit(1, burst));
        long idleBytes = pool.idleBytes();

        for (long endMs = hosts.nowMs() + 4_500; hosts.nowMs() < endMs; hosts.pass(50)) {
            hosts.await(hosts.host(1).submit(1, ADD));
            assertThat(hosts.host(2).summary().asleep()).isZero();
        }

        assertThat(pool.idleBytes() - idleBytes).isGreaterThan(burst.length);
    }

    private long turns() {
        return hosts.up.values().stream()
                .mapToLong(host -> host.summary().turns())
                .sum();
    }

    private long elections() {
        return IntStream.rangeClosed(1, GROUPS).mapToLong(hosts.host(1)::termOf).sum();
    }
}
