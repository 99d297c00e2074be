package io.balsa.transport.aeron;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.balsa.api.Identity;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.AppendEntriesEncoder;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.codec.RequestsEncoder;
import io.balsa.internal.security.TestCertificates;
import io.balsa.server.cluster.UdpRelay;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.RecordedFrames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Drops chosen datagrams between two transports. Their drivers follow the test's clock, and each is turned as a
 * sleeping loop would be: when a datagram arrives, or when the sleep that it has asked for is over.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "loopback must deliver a datagram during its send")
class LastDatagramTest {
    private static final long MS = 1_000_000;
    private static final long STEP_NS = 50_000;
    private static final int SHORT = 300;

    private final Membership members = new AeronFixture(Configs.fast()).membership();
    private final RecordedFrames heard = new RecordedFrames();
    private final List<AutoCloseable> opened = new ArrayList<>();
    /** The end that connects through the relay, and node 2. */
    private final List<End> ends = new ArrayList<>();
    /** What to drop next, in order. */
    private final List<Predicate<ByteBuffer>> drops = new ArrayList<>();

    private final UdpRelay relay = new UdpRelay();

    @TempDir
    private Path directory;

    private Predicate<UnsafeBuffer> sender = _ -> false;
    private long nowNs;
    private int heartbeats;

    enum Hop {
        REQUEST,
        REPLY,
        MEMBER
    }

    private final class End {
        final Media media;
        final Runnable turn;
        long wakesAtNs;

        End(Media media, Runnable turn) {
            this.media = media;
            this.turn = turn;
        }

        void step() {
            if (nowNs >= wakesAtNs) {
                // A loop sleeps only after a turn that found nothing.
                for (int i = 0; i < 3; i++) {
                    turn.run();
                }
                long sleepNs = media.socketsToAwait() == null ? -1 : media.prepareToSleep(50 * MS);
                wakesAtNs = sleepNs < 0 ? nowNs : nowNs + Math.max(1, Math.ceilDiv(sleepNs, MS)) * MS;
            }
        }
    }

    LastDatagramTest() throws IOException {}

    @AfterEach
    void close() {
        CloseHelper.closeAll(opened);
        relay.close();
    }

    @Test
    void aLostRequestCostsAFewRoundTrips() throws IOException {
        aLossCostsAFewRoundTrips(Hop.REQUEST, "off", true);
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({
        "REPLY, off, true",
        "MEMBER, off, true",
        "MEMBER, off, false",
        "REQUEST, require, true",
        "REPLY, require, true",
        "MEMBER, require, true"
    })
    void aLossCostsAFewRoundTrips(Hop hop, String tls, boolean controlsCongestion) throws IOException {
        connect(hop, tls, controlsCongestion);
        Predicate<ByteBuffer> data = datagram -> datagram.limit() > SHORT;

        assertThat(deliveryNs(SHORT, List.of(data))).as("the first loss").isLessThan(5 * MS);
        assertThat(deliveryNs(SHORT, List.of(data))).as("a later one").isLessThan(2 * MS);
        assertThat(deliveryNs(SHORT, List.of(data, LastDatagramTest::isHeartbeat)))
                .as("and the probe")
                .isLessThan(5 * MS);
        assertThat(deliveryNs(SHORT, List.of(data, type(HeaderFlyweight.HDR_TYPE_NAK))))
                .as("and the NAK")
                .isLessThan(8 * MS);
        assertThat(deliveryNs(SHORT, List.of(data, data)))
                .as("and the retransmission")
                .isLessThan(8 * MS);
        if (controlsCongestion) {
            assertThat(deliveryNs(20_000, List.of(type(HeaderFlyweight.HDR_TYPE_SM))))
                    .as("the status message that opens a full window")
                    .isLessThan(8 * MS);
        }
    }

    @Tag("thorough")
    @Test
    void raftHeartbeatsGetNoProbeEvenAfterALoss() throws IOException {
        connect(Hop.MEMBER, "off", true);
        deliveryNs(SHORT, List.of(datagram -> datagram.limit() > SHORT));
        heartbeats = 0;

        for (int i = 0; i < 10; i++) {
            send(AppendEntriesEncoder.TEMPLATE_ID, SHORT);
            pass(50 * MS);
        }

        assertThat(heartbeats).isZero();
    }

    private long deliveryNs(int length, List<Predicate<ByteBuffer>> lost) {
        drops.addAll(lost);
        int before = arrived();
        long sentAtNs = nowNs;
        send(RequestsEncoder.TEMPLATE_ID, length);
        while (arrived() == before && nowNs - sentAtNs < 500 * MS) {
            pass(STEP_NS);
        }
        long tookNs = nowNs - sentAtNs;
        assertThat(drops).isEmpty();
        pass(30 * MS);
        return tookNs;
    }

    private int arrived() {
        return heard.fromClients.size() + heard.fromNode.size() + heard.fromPeers.size();
    }

    private void send(int template, int length) {
        ends.forEach(end -> end.turn.run());
        assertThat(sender.test(frame(template, length))).isTrue();
        ends.forEach(end -> end.wakesAtNs = nowNs);
    }

    private static UnsafeBuffer frame(int template, int length) {
        UnsafeBuffer frame = new UnsafeBuffer(new byte[length]);
        TlsNetwork.writeEnvelope(frame, TlsNetwork.CLUSTER, 1);
        new MessageHeaderEncoder().wrap(frame, 0).templateId(template);
        return frame;
    }

    private void pass(long ns) {
        for (long endNs = nowNs + ns; nowNs < endNs; nowNs += STEP_NS) {
            ends.forEach(End::step);
            relay.turn();
        }
    }

    private void onDatagram(ByteBuffer datagram, UdpRelay.Route route) throws IOException {
        heartbeats += isHeartbeat(datagram) ? 1 : 0;
        if (!drops.isEmpty() && drops.getFirst().test(datagram)) {
            drops.removeFirst();
        } else {
            ends.get(route.isReply() ? 0 : 1).wakesAtNs = nowNs;
            route.send(datagram);
        }
    }

    private static Predicate<ByteBuffer> type(int type) {
        return datagram -> datagram.getShort(HeaderFlyweight.TYPE_FIELD_OFFSET) == type;
    }

    private static boolean isHeartbeat(ByteBuffer datagram) {
        return type(HeaderFlyweight.HDR_TYPE_DATA).test(datagram)
                && datagram.limit() == DataHeaderFlyweight.HEADER_LENGTH;
    }

    private void connect(Hop hop, String tls, boolean controlsCongestion) throws IOException {
        TestCertificates authority = new TestCertificates(directory, TlsNetwork.CLUSTER);
        String settings = TlsNetwork.PATIENT
                + "balsa.transport { links.term-length = 256KiB, udp.loopback-mtu = 1344, udp.congestion-control = "
                + controlsCongestion + " }\n";
        AeronTransport node = node(2, settings + authority.member(2).hocon(tls));
        String address =
                "127.0.0.1:" + relay.add(Channels.port(members.all().get(1).address()), _ -> this::onDatagram);
        if (hop == Hop.MEMBER) {
            AeronTransport other = node(1, settings + authority.member(1).hocon(tls));
            node.connect(Membership.of(members.all().subList(0, 2)));
            other.connect(
                    Membership.of(List.of(members.all().getFirst(), new Member(2, address, Member.DEFAULT_PRIORITY))));
            sender = frame -> other.send(2, frame, 0, frame.capacity());
        } else {
            AeronClientTransport client = AeronClientTransport.open(AeronConfig.of(
                    settings + authority.client("test", Identity.Role.WRITE).hocon(tls)));
            add(client, new End(client.media(), () -> Turns.turn(client, heard)));
            client.connect(address);
            sender = frame -> client.send(frame, 0, frame.capacity());
        }
        awaitFirstFrame();
        if (hop == Hop.REPLY) {
            sender = frame -> node.reply(heard.fromClients.getFirst().link(), frame, 0, frame.capacity());
            awaitFirstFrame();
        }
        // The streams of a handshake linger, and send heartbeats.
        for (int i = 0; i < 2000; i++) {
            turnAll(MS);
        }
    }

    private void awaitFirstFrame() {
        int before = arrived();
        Turns.until(() -> turnAll(STEP_NS) && sender.test(frame(0, SHORT)));
        Turns.until(() -> turnAll(STEP_NS) && arrived() > before);
    }

    private boolean turnAll(long stepNs) {
        nowNs += stepNs;
        relay.turn();
        ends.forEach(end -> end.turn.run());
        return true;
    }

    private AeronTransport node(int id, String settings) {
        AeronTransport node =
                AeronTransport.open(new NodeIdentity(TlsNetwork.CLUSTER, 0, id), members, 2, AeronConfig.of(settings));
        add(node, new End(node.media(), () -> Turns.turn(node, heard)));
        return node;
    }

    private void add(AutoCloseable transport, End end) {
        opened.add(transport);
        ends.addFirst(end);
        ((TurnedDriver) requireNonNull(end.media.driver())).clock.follow(() -> nowNs);
    }
}
