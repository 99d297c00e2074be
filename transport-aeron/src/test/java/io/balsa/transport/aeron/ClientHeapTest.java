package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Identity;
import io.balsa.api.Membership;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TestCertificates;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.RecordedFrames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** More clients exchange long frames with a node than its limit has room for at once. */
@Timeout(120)
class ClientHeapTest {
    private static final int CLIENTS = 12;
    private static final int FRAME = 400_000;
    private static final int LIMIT = 8 * FRAME;

    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME]);
    private final RecordedFrames heard = new RecordedFrames();
    private final List<Caller> callers = new ArrayList<>();

    /** Sends one frame on each link until it has the answer. */
    private final class Caller {
        final ClientTransport transport;
        boolean hasSent;
        boolean isAnswered;

        Caller(ClientTransport transport) {
            this.transport = transport;
        }

        void turn() {
            transport.poll((_, _, length) -> isAnswered = length == FRAME, 1);
            hasSent = transport.isConnected() && (hasSent || isAnswered || transport.send(frame, 0, FRAME));
            transport.flush();
        }
    }

    @AfterEach
    void close() {
        callers.forEach(caller -> caller.transport.close());
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"off", "require"})
    void allAreAnsweredWithinTheLimit(String mode, @TempDir Path directory) {
        TestCertificates authority = new TestCertificates(directory, TlsNetwork.CLUSTER);
        String settings = TlsNetwork.SETTINGS + "balsa.transport.links.max-frame-length = " + FRAME + "\n";
        AeronConfig config = AeronConfig.of(settings + authority.member(1).hocon(mode));
        AeronConfig ofClients = AeronConfig.of(
                settings + authority.client("test", Identity.Role.WRITE).hocon(mode));
        Membership members = new AeronFixture(config).membership();
        LimitsConfig limits =
                LimitsConfig.builder().maxClientBufferBytes(2 * LIMIT).build();
        try (AeronTransport node = AeronTransport.open(
                new NodeIdentity(TlsNetwork.CLUSTER, 0, 1),
                members,
                limits,
                config,
                () -> Credentials.open(config.security()))) {
            while (callers.size() < CLIENTS) {
                callers.add(new Caller(AeronClientTransport.open(ofClients)));
                callers.getLast().transport.connect(members.all().getFirst().address());
            }
            Turns.until(() -> {
                callers.forEach(Caller::turn);
                Turns.turn(node, heard);
                heard.fromClients.removeIf(request -> node.reply(request.link(), frame, 0, FRAME));
                assertThat(node.clientHeap.bytes()).isLessThanOrEqualTo(LIMIT);
                return callers.stream().allMatch(caller -> caller.isAnswered);
            });
        }
    }
}
