package io.balsa.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.admin.Health;
import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Member 3 follows, and its syncs hang. */
@Tag("thorough")
@Timeout(180)
class HungDiskProbeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final MemoryNetwork network = new MemoryNetwork();
    private final List<MemoryJournal> journals = List.of(new MemoryJournal(), new MemoryJournal(), new MemoryJournal());

    private static final class Stateless implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {}

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }

    @Test
    void aNodeIsNotReady() {
        try (RaftNode first = node(1);
                RaftNode _ = node(2);
                RaftNode third = node(3)) {
            assertNotReadyWhileHung(Health.of(third), Health.of(first), first);
        }
    }

    @Test
    void aHostIsNotReady() {
        try (RaftHost first = host(1);
                RaftHost _ = host(2);
                RaftHost third = host(3)) {
            first.createGroup("one", "stateless").join();
            assertNotReadyWhileHung(
                    Health.of(third), Health.of(first), first.node("one").join());
        }
    }

    private void assertNotReadyWhileHung(Health hung, Health other, RaftNode caller) {
        assertThat(caller.submitAndWait(new byte[1], TIMEOUT).isApplied()).isTrue();
        await().atMost(TIMEOUT).until(hung::isReady);
        journals.getLast().holdDurability(true);
        try {
            assertThat(caller.submitAndWait(new byte[1], TIMEOUT).isApplied()).isTrue();

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(hung.whyNotReady()).contains("disk"));
            await().atMost(TIMEOUT).until(() -> hung.isLive() && other.isReady());
        } finally {
            journals.getLast().holdDurability(false);
        }
        await().atMost(TIMEOUT).until(hung::isReady);
    }

    private RaftNode node(int id) {
        return RaftNode.builder(config(id))
                .journal((_, _) -> journals.get(id - 1))
                .transport((_, _) -> network.transport(id))
                .stateMachine(new Stateless())
                .start();
    }

    private RaftHost host(int id) {
        return RaftHost.builder(config(id))
                .journal((_, _) -> journals.get(id - 1))
                .transport((_, _) -> network.transport(id))
                .stateMachines(_ -> new Stateless())
                .start();
    }

    private static BalsaConfig config(int id) {
        String text = """
            balsa.cluster.members = [{ id = 1, address = "%s" }, { id = 2, address = "%s" }, { id = 3, address = "%s", priority = 0 }]
            balsa { cluster.name = test, node.id = %d, limits.submit-timeout = 60s }
            """.formatted(MemoryNetwork.address(1), MemoryNetwork.address(2), MemoryNetwork.address(3), id);
        return BalsaConfig.parse(text, "test");
    }
}
