package io.balsa.simulator.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spi.SnapshotHead;
import org.junit.jupiter.api.Test;

class StoredSnapshotTest {
    @Test
    void aSecondFaultAtTheSameBitDoesNotUndoTheFirst() {
        SnapshotHead head = new SnapshotHead(1, 1, 1_000, 0, new byte[0], 1);
        var snapshot = new StoredSnapshot(head, StoredSnapshot.seal(head, new byte[64], new byte[0], new byte[0]));

        snapshot.damage(new Chance(1));
        snapshot.damage(new Chance(1));

        assertThat(snapshot.isIntact()).isFalse();
    }
}
