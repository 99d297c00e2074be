package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.balsa.api.Membership;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.Transport;
import io.balsa.transport.aeron.AeronConfig.DriverMode;
import java.io.File;
import java.nio.file.Path;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Buffers of clients that left with frames that nobody read: Aeron keeps an image until all of it was read. */
@Timeout(60)
class LeftOverTest {
    private static final Membership MEMBERS = new AeronFixture(Configs.fast()).membership();
    private static final String ADDRESS =
            Objects.requireNonNull(MEMBERS.find(1)).address();

    @TempDir
    Path parent;

    @Test
    void aDroppedClientLeavesNoBuffers() {
        RecordedFrames heard = new RecordedFrames();
        try (Transport node = open(8);
                AeronClientTransport client = AeronClientTransport.open(Configs.fast())) {
            client.connect(ADDRESS);
            Turns.until(() -> {
                Turns.send(client);
                return Turns.turn(node, heard) && Turns.turn(client, heard) && !heard.fromClients.isEmpty();
            });
            assertThat(Turns.send(client)).isTrue();
            client.flush();
            node.disconnect(heard.fromClients.getFirst().link());
            Turns.turn(node, heard);
            client.close();
            Turns.until(() -> Turns.turn(node, heard) && images() == 0);
        }
    }

    @Test
    void aClientThatIsNotServedLeavesNoBuffers() {
        RecordedFrames heard = new RecordedFrames();
        try (Transport node = open(0);
                AeronClientTransport client = AeronClientTransport.open(Configs.fast())) {
            String channel = "aeron:udp?term-length=64k|mtu=1408|endpoint=" + ADDRESS;
            Aeron stranger = Objects.requireNonNull(client.media().aeron());
            long asked = stranger.asyncAddExclusivePublication(channel, Channels.CLIENT_STREAM);
            UnsafeBuffer frame = new UnsafeBuffer(new byte[8]);
            Turns.until(() -> {
                ExclusivePublication sender = stranger.getExclusivePublication(asked);
                return Turns.turn(node, client) && sender != null && sender.offer(frame) > 0;
            });
            Turns.until(() -> Turns.turn(node, client) && images() == 1);
            client.close();
            Turns.until(() -> Turns.turn(node, heard) && images() == 0);
            assertThat(heard.fromClients).isEmpty();
        }
    }

    private Transport open(int maxClients) {
        AeronConfig config = Configs.with(DriverMode.EMBEDDED, parent.toString());
        return AeronTransport.open(new NodeIdentity("test", 0, 1), MEMBERS, maxClients, config);
    }

    private int images() {
        File images = parent.resolve(parent.toFile().list()[0])
                .resolve("driver/images")
                .toFile();
        String[] found = images.list();
        return found == null ? 0 : found.length;
    }
}
