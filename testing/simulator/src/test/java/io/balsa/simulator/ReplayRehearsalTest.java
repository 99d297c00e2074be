package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.hosts.SingleGroup;
import io.balsa.simulator.machine.DiskFaults;
import io.balsa.simulator.machine.FailedSync;
import io.balsa.simulator.trace.Judgements;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReplayRehearsalTest {
    private static final int MAX_FAILED_SYNCS = 30;

    /** The copy of the disk decides at which read the pages vanish, so syncs fail until that is between two reads of a replay. */
    @Test
    void aReplayIsRepeatedIfThePagesOfAFailedSyncVanishDuringIt() {
        try (Simulation group = SingleGroup.start(1, SimulationOptions.of(1))) {
            boolean wasRepeated = false;
            for (int i = 0; i < MAX_FAILED_SYNCS && !wasRepeated; i++) {
                Node node = group.leader();
                failSync(group, node);
                Judgements.Count attempts = new Judgements().of("replay");

                assertThat(new ReplayRehearsal(node, false, attempts).run()).isNull();

                wasRepeated = attempts.exempted() == 1 && attempts.judged() == 1;
                node.powerCut();
                node.start();
            }
            assertThat(wasRepeated).isTrue();
        }
    }

    /** Returns before the host has noticed. */
    private static void failSync(Simulation group, Node node) {
        SimClient client = group.client(node.id());
        assertThat(group.await(client.propose(Registers.write(1, 1))).isApplied())
                .isTrue();
        group.advance(Duration.ofMillis(10));
        node.storage().failedSync(FailedSync.CLEAN);
        node.storage().failNext(DiskFaults.Operation.SYNC);
        client.propose(Registers.write(1, 2));
        group.until("a sync fails", () -> node.host().store.segmentsWithAbandonedPages() > 0);
        assertThat(node.isUp()).isTrue();
    }
}
