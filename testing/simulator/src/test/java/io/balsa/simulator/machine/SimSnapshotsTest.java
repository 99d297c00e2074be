package io.balsa.simulator.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A replica that starts reports the rejected snapshots as damaged, so the simulated store must list the same ones as the real store. */
class SimSnapshotsTest {
    private static final int GROUP = 7;

    private final Chance chance = new Chance(1);
    private final DiskFaults faults = new DiskFaults(chance);
    private final SimSnapshots snapshots = new SimSnapshots(chance, faults);

    private static SnapshotHead write(SnapshotStore store, long index) throws IOException {
        SnapshotHead head = new SnapshotHead(index, 1, 0, 0, new byte[0], index);
        try (SnapshotStore.Writing writing = store.write(head)) {
            writing.finish();
        }
        return head;
    }

    @Test
    void anIntactSnapshotThatLeavesTheStoreIsNotRejected() throws IOException {
        snapshots.keepAsEvidence(write(snapshots, 10));
        snapshots.delete(write(snapshots, 20));
        snapshots.reject(write(snapshots, 30));

        assertThat(snapshots.list()).isEmpty();
        assertThat(snapshots.rejectedIndexes()).containsExactly(30L);
    }

    @Test
    void aGroupThatReturnsHasNoRejectedSnapshots() throws IOException {
        SnapshotStore group = snapshots.ofGroup(GROUP);
        group.reject(write(group, 10));

        snapshots.deleteGroup(GROUP);

        assertThat(snapshots.ofGroup(GROUP).rejectedIndexes()).isEmpty();
    }
}
