package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import io.balsa.transport.aeron.AeronConfig.DriverMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Real datagrams through a {@link SlowLink} that delays and drops them. */
@Timeout(60)
@Tag("thorough")
class CongestedLinkTest {
    private static final int LONG = 500_000;
    private static final int MTU = AeronConfig.defaults().udp().mtu();

    /** The relay is on the loopback interface, and stands for a network. */
    private static AeronConfig config(DriverMode mode, String directory) {
        return AeronConfig.of(
                "balsa.transport { driver { mode = %s, directory = \"%s\" }, udp.loopback-mtu = %d, links.liveness-timeout = 30s }"
                        .formatted(mode.name().toLowerCase(Locale.ROOT), directory.replace('\\', '/'), MTU));
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    /** The first burst is sent before anybody knows of the queue. Without congestion control ten times the frame is sent. */
    @ParameterizedTest
    @EnumSource(names = {"EMBEDDED", "DEDICATED"})
    void aLongFrameIsNotSentAgainAndAgain(DriverMode mode) throws IOException {
        try (Pair pair = new Pair(config(mode, ""), SlowLink.Path.CONGESTED)) {
            pair.transfer(List.of(random(LONG)));
            assertThat(pair.relay.droppedDatagrams()).isPositive();
            assertThat(pair.relay.offeredBytes()).isLessThan(4L * LONG);
            assertThat(pair.relay.naks()).isLessThan(LONG / MTU);
            assertThat(pair.progress).isNotEmpty().isSorted().doesNotHaveDuplicates();
        }
    }

    @Test
    void anExternalDriverReducesItsWindowToo(@TempDir Path directory) throws IOException {
        try (MediaDriver _ = MediaDriver.launch(new MediaDriver.Context()
                        .aeronDirectoryName(directory.toString())
                        .dirDeleteOnStart(true)
                        .threadingMode(ThreadingMode.SHARED));
                Pair pair = new Pair(config(DriverMode.EXTERNAL, directory.toString()), SlowLink.Path.DISTANT)) {
            pair.relay.lose(number -> number == 3);
            pair.transfer(List.of(random(50_000)));
            assertThat(pair.relay.smallestWindow()).isLessThan(64 * 1024);
        }
    }

    @Test
    void aLinkWithoutLossKeepsItsWholeWindowAndItsDatagramsFitAWireGuardTunnel() throws IOException {
        AeronConfig config = config(DriverMode.EMBEDDED, "");
        try (Pair pair = new Pair(config, SlowLink.Path.DISTANT)) {
            // No more than fits the smallest socket buffers.
            pair.transfer(List.of(random(50_000)));
            assertThat(pair.relay.naks()).isZero();
            assertThat(pair.relay.smallestWindow())
                    .isEqualTo(SocketBuffers.probe(config.udp(), new ErrorLog("test"))
                            .receiveWindow());
            int udpAndIpv6 = 8 + 40;
            assertThat(pair.relay.longestDatagram() + udpAndIpv6).isBetween(1300, 1420);
        }
    }

    /** Such a receiver repeats its NAK all the time, as those of earlier releases do. Aeron's own linger would have twenty copies sent. */
    @Test
    void aSenderRetransmitsOnceInARoundTripToAReceiverWithoutCongestionControl() throws IOException {
        AeronConfig config =
                AeronConfig.of("balsa.transport { udp.congestion-control = false, links.liveness-timeout = 30s }");
        try (Pair pair = new Pair(config, new SlowLink.Path(Long.MAX_VALUE, 100_000_000, LONG))) {
            // The sender learns the round trip at the first loss.
            pair.relay.lose(number -> number == 0);
            pair.transfer(List.of(random(1_000)));
            Turns.until(() -> pair.turn() && !pair.relay.holdsNaks());
            long before = pair.relay.offeredBytes();
            AtomicBoolean isFirst = new AtomicBoolean(true);
            pair.relay.lose(_ -> isFirst.getAndSet(false));
            pair.frames.clear();
            pair.transfer(List.of(random(30_000)));
            Turns.until(() -> pair.turn() && !pair.relay.holdsNaks());
            assertThat(pair.relay.droppedDatagrams()).isEqualTo(2);
            assertThat(pair.relay.offeredBytes() - before).isLessThan(8 * 30_000);
        }
    }

    @Test
    void framesSurviveScatteredLossInOrder() throws IOException {
        try (Pair pair = new Pair(config(DriverMode.EMBEDDED, ""), new SlowLink.Path(Long.MAX_VALUE, 500_000, LONG))) {
            Random random = new Random(1);
            pair.relay.lose(_ -> random.nextInt(20) == 0);
            pair.transfer(random.ints(100, 1, 5_000)
                    .mapToObj(CongestedLinkTest::random)
                    .toList());
            assertThat(pair.relay.droppedDatagrams()).isPositive();
        }
    }

    @Test
    void underLoadLittleIsSentTwice() throws IOException {
        try (Pair pair = new Pair(config(DriverMode.EMBEDDED, ""), SlowLink.Path.CONGESTED)) {
            List<byte[]> frames = new Random(1)
                    .ints(700, 9_000, 11_000)
                    .mapToObj(CongestedLinkTest::random)
                    .toList();
            pair.transfer(frames);
            assertThat(pair.relay.offeredBytes()).isLessThan(2L * 700 * 10_000);
        }
    }

    @Test
    void aClientsLinkIsControlledAndReportsProgressBothWays() throws IOException {
        try (Pair pair = new Pair(config(DriverMode.EMBEDDED, ""), SlowLink.Path.CONGESTED)) {
            ClientTransport client = pair.fixture.openClient();
            client.connect(pair.relay.address());
            byte[] frame = random(LONG / 2);
            BooleanSupplier turn = () -> client.poll(pair, 1) + client.flush() >= 0 && pair.turn();
            Turns.until(() -> turn.getAsBoolean() && client.send(new UnsafeBuffer(frame), 0, frame.length));
            Turns.until(() -> turn.getAsBoolean() && pair.frames.size() == 1);
            assertThat(pair.clientProgress).isPositive();
            assertThat(pair.relay.offeredBytes()).isLessThan(4L * frame.length);
            assertThat(pair.relay.smallestWindow()).isLessThan(64 * 1024);

            Turns.until(() ->
                    turn.getAsBoolean() && pair.two.reply(pair.clientLink, new UnsafeBuffer(frame), 0, frame.length));
            Turns.until(() -> turn.getAsBoolean() && pair.frames.size() == 2);
            assertThat(pair.nodeProgress).isPositive();
            assertThat(pair.frames).containsExactly(frame, frame);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "udp.receive-window = 64KiB, false, udp.receive-window",
        "links.term-length = 64KiB, false, links.term-length",
        "udp.receive-window = 64KiB, true, congestion:"
    })
    void aSenderNamesTheLimitThatItWaitsFor(String setting, boolean isLossy, String expected) throws IOException {
        AeronConfig config = AeronConfig.of(
                "balsa.transport { %s, udp.loopback-mtu = %d, links.liveness-timeout = 30s }".formatted(setting, MTU));
        try (Pair pair = new Pair(config, SlowLink.Path.DISTANT)) {
            pair.transfer(List.of(random(100)));
            assertThat(pair.one.sendLimit(2)).isNull();
            pair.relay.lose(number -> isLossy && number % 20 == 0);
            UnsafeBuffer frame = new UnsafeBuffer(random(4_000));
            Turns.until(() -> {
                var _ = pair.one.send(2, frame, 0, frame.capacity());
                return pair.turn() && String.valueOf(pair.one.sendLimit(2)).contains(expected);
            });
        }
    }

    @Test
    void bulkDataForAClientEndsBeforeRepliesDo() throws IOException {
        try (Pair pair = new Pair(config(DriverMode.EMBEDDED, ""), SlowLink.Path.DISTANT)) {
            ClientTransport client = pair.fixture.openClient();
            client.connect(pair.relay.address());
            UnsafeBuffer frame = new UnsafeBuffer(random(4_000));
            BooleanSupplier turn = () -> client.poll(pair, 64) + client.flush() >= 0 && pair.turn();
            Turns.until(() -> turn.getAsBoolean() && client.send(frame, 0, 100));
            Turns.until(() -> turn.getAsBoolean() && pair.two.reply(pair.clientLink, frame, 0, 100));

            Turns.until(() -> turn.getAsBoolean() && pair.frames.size() == 2);

            // The client takes no turn, so its window stays where it is.
            int fitting = 0;
            while (pair.two.bulkRoom(pair.clientLink) > 0) {
                fitting += pair.two.reply(pair.clientLink, frame, 0, 1_000) ? 1 : 0;
                pair.turn();
            }

            assertThat(fitting).isBetween(30, 128);
            Turns.until(() -> pair.turn() && pair.two.reply(pair.clientLink, frame, 0, 100));
            Turns.until(() -> turn.getAsBoolean() && pair.two.bulkRoom(pair.clientLink) > 0);
        }
    }

    /** Member 1 reaches member 2 through a relay. Keeps what arrives anywhere. */
    private static final class Pair implements AutoCloseable, TransportHandler, ClientTransport.FrameHandler {
        final AeronFixture fixture;
        final SlowLink relay;
        final Transport one;
        final Transport two;
        final List<byte[]> frames = new ArrayList<>();
        final List<Integer> progress = new ArrayList<>();
        long clientLink;
        int clientProgress;
        int nodeProgress;

        Pair(AeronConfig config, SlowLink.Path path) throws IOException {
            fixture = new AeronFixture(config);
            one = fixture.open(1);
            two = fixture.open(2);
            relay = new SlowLink(
                    Channels.port(fixture.membership().voters().get(1).address()), path);
        }

        boolean turn() {
            one.poll(this, 64);
            one.flush();
            relay.turn();
            two.poll(this, 64);
            two.flush();
            Thread.yield();
            return true;
        }

        void transfer(List<byte[]> sent) {
            one.connect(Membership.of(List.of(new Member(2, relay.address(), 1))));
            for (byte[] frame : sent) {
                Turns.until(() -> turn() && one.send(2, new UnsafeBuffer(frame), 0, frame.length));
            }
            Turns.until(() -> turn() && frames.size() == sent.size());
            assertThat(frames).containsExactlyElementsOf(sent);
        }

        @Override
        public void onFrame(DirectBuffer frame, int offset, int length) {
            byte[] copy = new byte[length];
            frame.getBytes(offset, copy);
            frames.add(copy);
        }

        @Override
        public void onPeerFrame(DirectBuffer frame, int offset, int length) {
            onFrame(frame, offset, length);
        }

        @Override
        public void onClientFrame(long link, DirectBuffer frame, int offset, int length) {
            clientLink = link;
            onFrame(frame, offset, length);
        }

        @Override
        public void onPeerProgress(DirectBuffer frame, int offset, int length) {
            progress.add(length);
        }

        @Override
        public void onClientProgress(long link) {
            clientProgress++;
        }

        @Override
        public void onProgress() {
            nodeProgress++;
        }

        @Override
        public void onClientGone(long link) {}

        @Override
        public void close() throws IOException {
            fixture.close();
            relay.close();
        }
    }
}
