package io.balsa.internal.host.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.runtime.DistantTransport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Several groups of a host fetch snapshots at once, over a round trip of 100 ms. */
class HostDistantTransferTest {
    private static final int GROUPS = 4;
    private static final int MIB = 1 << 20;
    private static final int PIECE = 256 * 1024;
    private static final int LENGTH = 6 * MIB;
    private static final int WINDOW = 2 * MIB;

    private final TurnedHosts hosts = new TurnedHosts(3, "balsa.snapshots.transfer-window = " + WINDOW, true);

    @Test
    void theGroupsShareOneWindow() {
        hosts.create(GROUPS);
        hosts.kill(3);
        hosts.pass(3000);
        hosts.up.values().forEach(host -> host.snapshotPadding = LENGTH);
        for (int round = 0; round < 2; round++) {
            for (int group = 1; group <= GROUPS; group++) {
                hosts.await(hosts.host(1).submit(group, TurnedHosts.ADD));
                hosts.pass(100);
                for (TurnedHosts.Host host : hosts.up.values()) {
                    requireNonNull(requireNonNull(host.shard.find(group)).loop())
                            .wantSnapshot();
                }
                hosts.pass(100);
            }
        }
        hosts.aroundTransports = inner -> new DistantTransport(inner, hosts::nowMs);
        TurnedHosts.Host back = hosts.start(3);
        back.snapshotPadding = LENGTH;
        DistantTransport link = (DistantTransport) back.transport;
        link.delayMs = 100;

        hosts.until("grown windows", () -> link.chunkBytes > GROUPS * 2L * MIB);
        back.holdsTasks = true;
        long before = link.chunkBytes;
        hosts.pass(1000);
        assertThat(link.chunkBytes - before).isBetween((long) GROUPS * PIECE, (long) WINDOW + GROUPS * PIECE);

        back.holdsTasks = false;
        hosts.until(
                "all states",
                () -> IntStream.rangeClosed(1, GROUPS)
                        .allMatch(group -> requireNonNull(back.counts.get("g" + group)).value == 2));
        hosts.untilAsleep();
    }
}
