package io.balsa.internal.host.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class GroupInboxTest {
    @Test
    void clientsLeaveRoomForTheFramesOfMembers() {
        TurnedHosts hosts = new TurnedHosts(3, "balsa.host.max-inbox-bytes = 64KiB");
        hosts.create(1);
        GroupTransport transport = requireNonNull(hosts.host(1).shard.find(1)).transport;
        UnsafeBuffer frame = new UnsafeBuffer(new byte[1024]);
        for (int i = 0; i < 100; i++) {
            transport.offerClient(1, null, frame, 0, frame.capacity());
        }
        assertThat(transport.offer(GroupTransport.PEER, 0, frame, 0, frame.capacity()))
                .isTrue();
    }
}
