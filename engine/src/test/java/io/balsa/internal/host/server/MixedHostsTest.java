package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import io.balsa.testing.ForwardingTransport;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts whose settings or links differ (Rule 88). Group 1 is led by host 1. */
class MixedHostsTest {
    private static final String SLOW = "balsa.raft { heartbeat-interval = 1s, election-timeout = 10s }";
    private static final int LONG = 10_000;

    private final TurnedHosts hosts = new TurnedHosts(3, "");
    private List<Integer> losesLongFramesTo = List.of();

    @Test
    void theTimingIsRolledOutAndBack() {
        hosts.create(3);
        for (String settings : List.of(SLOW, "")) {
            for (int id = 1; id <= 3; id++) {
                hosts.kill(id);
                hosts.start(id, settings);
                hosts.pass(15_000);
                hosts.until("readiness", this::areAllReady);
                for (int group = 1; group <= 3; group++) {
                    assertThat(hosts.await(hosts.host(id).submit(group, ADD)).isApplied())
                            .isTrue();
                }
                for (int ms = 0; ms < 3_000; ms += 100) {
                    hosts.pass(100);
                    for (TurnedHosts.Host host : hosts.up.values()) {
                        assertThat(host.shard.hosts.down()).isEmpty();
                        assertThat(host.summary().leaderless()).isEmpty();
                    }
                }
                hosts.untilAsleep();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHostThatGetsHeartbeatsButNotTheNextEntryIsNotReady(boolean isMajority) {
        hosts.aroundTransports = Lossy::new;
        hosts.kill(1);
        hosts.start(1);
        hosts.create(3);
        losesLongFramesTo = isMajority ? List.of(2, 3) : List.of(3);
        byte[] command = new byte[LONG];
        command[0] = ADD;
        var unused = hosts.host(1).submit(1, command);

        hosts.pass(3_000);
        for (int ms = 0; ms < 15_000; ms += 100) {
            hosts.pass(100);
            for (int id : losesLongFramesTo) {
                assertThat(hosts.host(id).summary().obstacle())
                        .as("host %d after %d ms", id, ms)
                        .contains("g1", isMajority ? "but not the next entry" : "what the others committed");
            }
        }
        losesLongFramesTo = List.of();
        hosts.until("readiness", this::areAllReady);
        assertThat(hosts.host(3).read(1)).isOne();
    }

    private boolean areAllReady() {
        return hosts.up.values().stream()
                .map(TurnedHosts.Host::summary)
                .allMatch(host -> host.obstacle() == null
                        && host.behind() == 0
                        && host.leaderless().isEmpty());
    }

    private final class Lossy extends ForwardingTransport {
        Lossy(Transport inner) {
            super(inner);
        }

        @Override
        public int poll(TransportHandler handler, int limit) {
            return inner.poll(handler, limit);
        }

        @Override
        public boolean send(
                int to, DirectBuffer head, int at, int headLength, DirectBuffer body, int offset, int length) {
            return (length > LONG && losesLongFramesTo.contains(to))
                    || super.send(to, head, at, headLength, body, offset, length);
        }
    }
}
