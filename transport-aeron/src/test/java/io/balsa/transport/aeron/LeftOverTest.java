package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Membership;
import io.balsa.api.Reason;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.Transport;
import io.balsa.transport.aeron.AeronConfig.DriverMode;
import java.io.File;
import java.nio.file.Path;
import java.util.Objects;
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
    void aClientThatIsNotServedGetsNoBuffers() {
        try (Transport node = open(1);
                AeronClientTransport served = AeronClientTransport.open(Configs.fast());
                AeronClientTransport refused = AeronClientTransport.open(Configs.fast())) {
            served.connect(ADDRESS);
            Turns.until(() -> Turns.turn(node, served) && served.isConnected());
            refused.connect(ADDRESS);
            Turns.until(() -> Turns.turn(node, served)
                    && Turns.turn(node, refused)
                    && refused.refusal() == Reason.TOO_MANY_CLIENTS
                    && images() == 1);
            refused.close();
            served.close();
            Turns.until(() -> Turns.turn(node, new RecordedFrames()) && images() == 0);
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
