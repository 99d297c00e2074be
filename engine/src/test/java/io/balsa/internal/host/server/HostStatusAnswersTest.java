package io.balsa.internal.host.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.spi.NodeIdentity;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What a host reports on its Raft port. */
class HostStatusAnswersTest {
    private static final long NONCE = 42;

    @Test
    void theFirstAnswerHasTheFreeSpace() {
        TurnedHosts hosts = new TurnedHosts(3, "balsa.snapshots.min-free-space = 1000", true);
        hosts.pass(3_000);
        hosts.store(1).ofGroup(Catalogue.GROUP_ID).leaveFree(999);

        assertThat(statusOf(hosts, 1)).contains("kind:host", "disk_free:999", "disk_free_limit:1000");
    }

    static List<String> statusOf(TurnedHosts hosts, int host) {
        MemoryClientTransport client = hosts.network.client();
        client.connect(MemoryNetwork.address(host));
        UnsafeBuffer request = new UnsafeBuffer(new byte[StatusFrames.REQUEST_LENGTH]);
        StatusFrames.writeRequest(request, new Envelope(new NodeIdentity("", 0, 0), 0), NONCE);
        List<String> replies = new ArrayList<>();

        for (int attempt = 0; attempt < 10 && replies.isEmpty(); attempt++) {
            client.send(request, 0, request.capacity());
            hosts.pass(10);
            client.poll(
                    (frame, offset, length) -> replies.add(StatusFrames.readReply(frame, offset, length, NONCE)), 1);
        }

        return replies.getFirst().lines().toList();
    }
}
