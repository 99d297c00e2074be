package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.protocol.DataHeaderFlyweight;
import io.balsa.api.Identity;
import io.balsa.transport.aeron.TlsNetwork.Client;
import io.balsa.transport.aeron.TlsNetwork.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A relay alters and repeats datagrams. {@link TlsNetwork.Arrivals} fails if a frame arrives changed or twice. */
@Tag("thorough")
class AlteredDatagramsTest {
    private static final int PAYLOAD_AT = Wiretap.DATA_HEADER_LENGTH;

    @TempDir
    Path directory;

    private TlsNetwork network;
    private Wiretap wiretap;
    private Node one;
    private Node two;
    private Client client;

    @BeforeEach
    void open() throws IOException {
        network = new TlsNetwork(directory, "");
        wiretap = new Wiretap(network.membership, TlsNetwork.SECRET);
        network.alsoTurn(wiretap::turn);
        one = network.node(1, "require", network.authority.member(1), wiretap.membership);
        two = network.node(2, "require", network.authority.member(2), wiretap.membership);
        client = network.client("require", network.authority.client("alice", Identity.Role.WRITE), wiretap.address(1));
        untilAllFlow();
    }

    @AfterEach
    void close() throws IOException {
        network.close();
        wiretap.close();
        assertThat(wiretap.seen()).isEmpty();
    }

    private void untilAllFlow() {
        network.untilFlowing(one.from(2), two.from(1), client.echoes);
    }

    /** Replaces the next datagram of the stream, and waits until new sessions carry frames. */
    private void breakOnce(int stream, Function<byte[], byte[]> change) {
        long sessions = network.sessionsEstablished();
        AtomicBoolean isDone = new AtomicBoolean();
        wiretap.filter(datagram -> List.of(
                Wiretap.streamOf(datagram) == stream && !isDone.getAndSet(true) ? change.apply(datagram) : datagram));
        network.until(() -> network.sessionsEstablished() >= sessions + 2);
        untilAllFlow();
    }

    @ParameterizedTest
    @ValueSource(ints = {Channels.PEER_STREAM, Channels.CLIENT_STREAM, Channels.REPLY_STREAM})
    void anAlteredRecordIsNotDeliveredAndTheLinkRecovers(int stream) {
        breakOnce(stream, datagram -> {
            datagram[PAYLOAD_AT + 20] ^= 1;
            return datagram;
        });
        network.until(() -> network.hasLogged("", "altered data"));
    }

    @Test
    void plainTextInPlaceOfARecordIsNotDelivered() {
        breakOnce(Channels.CLIENT_STREAM, datagram -> {
            System.arraycopy(new byte[Long.BYTES], 0, datagram, DataHeaderFlyweight.RESERVED_VALUE_OFFSET, Long.BYTES);
            return datagram;
        });
        assertThat(one.callers).doesNotContainNull();
    }

    @Test
    void repeatedDatagramsAreIgnoredAndRepeatedRecordsAreNotDelivered() {
        List<byte[]> earlier = new ArrayList<>();
        wiretap.filter(datagram -> {
            if (Wiretap.streamOf(datagram) == Channels.CLIENT_STREAM) {
                earlier.add(datagram);
            }
            return earlier.isEmpty() ? List.of(datagram) : List.of(datagram, datagram, earlier.getFirst());
        });
        network.until(() -> earlier.size() > 10);

        // An earlier record at the place of a new one passes Aeron's checks.
        breakOnce(Channels.CLIENT_STREAM, datagram -> {
            byte[] old = earlier.getFirst();
            System.arraycopy(old, PAYLOAD_AT, datagram, PAYLOAD_AT, Math.min(old.length, datagram.length) - PAYLOAD_AT);
            return datagram;
        });
    }

    @Test
    void linksRecoverWhicheverBitIsFlipped() {
        Random random = new Random(1);
        for (int at = 0; at < PAYLOAD_AT + 8; at++) {
            int position = at;
            AtomicBoolean isDone = new AtomicBoolean();
            wiretap.filter(datagram -> {
                if (Wiretap.streamOf(datagram) == Channels.PEER_STREAM && !isDone.getAndSet(true)) {
                    datagram[position] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                }
                return List.of(datagram);
            });
            network.until(isDone::get);
            untilAllFlow();
            untilAllFlow();
        }
    }
}
