package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.balsa.api.Identity;
import io.balsa.transport.aeron.TlsNetwork.Arrivals;
import io.balsa.transport.aeron.TlsNetwork.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A receiver times a new stream out before its first record arrives, while the sender still takes it for connected. Aeron then joins that stream
 * again at its current position. This happens to a process that starts under load, whose {@link TurnClock} runs slow.
 */
@Tag("thorough")
class RejoinedStreamTest {
    private int sessionId;
    private boolean isSilenced = true;

    @ParameterizedTest
    @CsvSource({"require, true", "prefer, true", "require, false"})
    void theLinkRestartsWithoutAnAlarmOrATimeout(String mode, boolean isMember, @TempDir Path directory)
            throws IOException {
        int stream = isMember ? Channels.PEER_STREAM : Channels.CLIENT_STREAM;
        try (TlsNetwork network = new TlsNetwork(directory, "balsa.transport.handshakes.timeout = 1m\n");
                Wiretap wiretap = new Wiretap(network.membership)) {
            network.alsoTurn(wiretap::turn);
            wiretap.drop(datagram -> isLost(new DataHeaderFlyweight(new UnsafeBuffer(datagram)), stream));
            Node receiver = network.node(1, mode);
            // The sender's timeouts are longer than the test waits.
            network.settings(TlsNetwork.PATIENT);
            Arrivals arrivals = receiver.from(2);
            if (isMember) {
                network.node(2, "require", network.authority.member(2), wiretap.membership);
            } else {
                var keys = network.authority.client("alice", Identity.Role.WRITE);
                arrivals = network.client("require", keys, wiretap.address(1)).echoes;
            }
            network.until(() -> hasImage(receiver, stream));
            network.until(() -> !hasImage(receiver, stream));
            isSilenced = false;

            network.untilFlowing(arrivals);

            assertThat(network.log()).noneMatch(line -> line.contains("altered"));
        }
    }

    private boolean isLost(DataHeaderFlyweight frame, int stream) {
        boolean isData = frame.headerType() == HeaderFlyweight.HDR_TYPE_DATA && frame.streamId() == stream;
        sessionId = isData ? frame.sessionId() : sessionId;
        return isData && isSilenced;
    }

    private boolean hasImage(Node receiver, int stream) {
        var setup = new StreamGate.Setup(
                stream, sessionId, Channels.TLS_DATA_MARK, 0, true, false, false, InetAddress.getLoopbackAddress());
        return receiver.security().gate.onSetup(setup).equals(StreamGate.Verdict.IGNORE);
    }
}
