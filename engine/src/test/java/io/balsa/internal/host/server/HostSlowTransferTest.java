package io.balsa.internal.host.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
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

    @Test
    void aLostChunkOfTheLastPieceCostsNoOtherSnapshot() {
        Set<Long> snapshots = new HashSet<>();
        Set<Long> lost = new HashSet<>();
        for (int source = 1; source <= 2; source++) {
            hosts.network.link(source, 3).dropWhere(frame -> {
                ReceivedFrame received = new ReceivedFrame();
                if (!received.wrap(frame, 0, frame.capacity())
                        || received.template() != SnapshotChunkDecoder.TEMPLATE_ID) {
                    return false;
                }
                SnapshotChunkDecoder chunk = new SnapshotChunkDecoder()
                        .wrap(frame, Envelope.LENGTH, received.blockLength(), received.version());
                snapshots.add(chunk.snapshotId());
                return chunk.position() + chunk.bytesLength() > 600_000 && lost.add(chunk.snapshotId());
            });
        }
        requireNonNull(hosts.host(3).counts.get("g1")).value += 100;
        writeFor(30);

        assertThat(requireNonNull(hosts.host(3).counts.get("g1")).value).isEqualTo(commands);
        assertThat(lost).hasSize(1).isEqualTo(snapshots);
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
