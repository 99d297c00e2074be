package io.balsa.internal.host.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica that has the whole log needs a snapshot, which the leader replaces many times during the transfer. */
class HostSlowTransferTest {
    private final TurnedHosts hosts = new TurnedHosts(3, "balsa.snapshots.transfer-rate = 64KiB", true);
    private long commands;

    @BeforeEach
    void createAGroup() {
        hosts.up.values().forEach(host -> host.snapshotPadding = 600_000);
        hosts.create(1);
        writeFor(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFencedReplicaIsRepairedUnderLoadAndTheGroupSleepsAgain(boolean hasSlowDisk) {
        requireNonNull(hosts.host(3).counts.get("g1")).value += 100;

        for (int second = 0; second < 30; second++) {
            hosts.host(3).holdsTasks = hasSlowDisk && second >= 5 && second < 15;
            writeFor(1);
        }

        assertThat(requireNonNull(hosts.host(3).counts.get("g1")).value).isEqualTo(commands);
        hosts.untilAsleep();
    }

    private void writeFor(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            hosts.await(hosts.host(1).submit(1, TurnedHosts.ADD));
            commands++;
            requireNonNull(requireNonNull(hosts.host(1).shard.find(1)).loop()).wantSnapshot();
            hosts.pass(500);
        }
    }
}
