package io.balsa.internal.host.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.HostHeartbeatDecoder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 39: all the sleeping leaders of one host block at once. Times are simulated. */
class BlockedLeadersTest {
    private static final long FAILOVER_MS = 1_500;

    private final TurnedHosts hosts = new TurnedHosts(3, "");
    private int groups;

    @ParameterizedTest
    @ValueSource(ints = {2, 200})
    void theFailoverDoesNotGrowWithTheirNumber(int leaders) {
        block(leaders);

        assertThat(msUntilReplaced()).isLessThan(FAILOVER_MS);
    }

    @Test
    void lostNoticesAreRepeatedAllAtOnce() {
        block(60);
        hosts.pass(450);
        for (int host = 2; host <= 3; host++) {
            hosts.network
                    .link(1, host)
                    .dropWhere(frame -> GroupTransport.templateOf(frame, 0) == HostHeartbeatDecoder.TEMPLATE_ID);
        }
        hosts.pass(100);
        hosts.network.heal();

        assertThat(msUntilReplaced()).isLessThan(FAILOVER_MS);
    }

    @Test
    void thePauseBetweenRepetitionsStaysShort() {
        block(2);
        hosts.pass(35_000);
        List<Long> sentAtMs = new ArrayList<>();
        hosts.network.link(1, 2).dropWhere(frame -> {
            if (GroupTransport.templateOf(frame, 0) == HostHeartbeatDecoder.TEMPLATE_ID) {
                sentAtMs.add(hosts.nowMs());
            }
            return false;
        });

        hosts.pass(10_000);

        assertThat(sentAtMs.stream().distinct().count())
                .as("both notices leave at the same time")
                .isLessThan(sentAtMs.size());
    }

    private void block(int leaders) {
        groups = 3 * leaders;
        hosts.create(groups);
        hosts.pass(2_500);
        List<Replica> leading = hosts.host(1).shard.replicas().stream()
                .filter(replica -> replica.leads() && !replica.isCatalogue())
                .toList();
        assertThat(leading).hasSize(leaders).allMatch(Replica::isAsleep);
        leading.forEach(replica -> replica.suspend(true));
    }

    private long msUntilReplaced() {
        long beganMs = hosts.nowMs();
        while (hosts.leaders().get(1) + hosts.leaders().get(2) < groups && hosts.nowMs() - beganMs < 20_000) {
            hosts.pass(10);
        }
        return hosts.nowMs() - beganMs;
    }
}
