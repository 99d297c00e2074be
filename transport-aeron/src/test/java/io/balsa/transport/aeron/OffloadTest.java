package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.ThreadMXBean;
import io.balsa.spi.DatagramCounts;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.TransportHandler;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Links with datagrams of Ethernet's size. {@code EthernetTest} has real devices and faulty paths. */
class OffloadTest {
    /** Enough for several terms, whose padding ends a run. */
    private static final int FRAMES = 300;

    @BeforeEach
    void requireOffload() {
        assumeTrue(OffloadProbe.obstacle() == null, "this system has no segmentation offload");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, true", "[::1], true", "127.0.0.1, false"})
    void framesArriveWholeAndInOrderOnEveryKindOfLink(String host, boolean isOn) throws IOException {
        assumeTrue(NetworkInterface.getByInetAddress(InetAddress.ofLiteral(host)) != null, "no such loopback address");
        try (AeronFixture fixture = new AeronFixture(host, Configs.ethernet(isOn))) {
            Ends ends = new Ends(fixture);
            ends.transfer(frame -> ends.one.send(2, frame, 0, frame.capacity()), ends.one.media(), ends.two.media());
            ends.transfer(frame -> ends.client.send(frame, 0, frame.capacity()), ends.client.media(), ends.one.media());
            ends.transfer(
                    frame -> ends.one.reply(ends.link, frame, 0, frame.capacity()),
                    ends.one.media(),
                    ends.client.media());
        }
    }

    @Test
    void aBusyDriverBeginsByItself() {
        try (AeronFixture fixture = new AeronFixture(Configs.ethernet(true))) {
            AeronTransport one = (AeronTransport) fixture.open(1);
            AeronTransport two = (AeronTransport) fixture.open(2);
            one.connect(fixture.membership());
            UnsafeBuffer frame = new UnsafeBuffer(new byte[30_000]);
            Turns.until(() -> {
                one.send(2, frame, 0, frame.capacity());
                Turns.turn(one, new RecordedFrames());
                Turns.turn(two, new RecordedFrames());
                return one.datagramCounts().sent() > one.datagramCounts().sendCalls()
                        && two.datagramCounts().received()
                                > two.datagramCounts().receiveCalls();
            });
            assertThat(one.datagramCounts().sendCalls()).isGreaterThan(LateBinding.BUSY / 2);
        }
    }

    @Test
    void aPollTakesFramesOfManyDatagramsUpToItsLimit() {
        try (AeronFixture fixture = new AeronFixture(Configs.ethernet(true))) {
            Ends ends = new Ends(fixture);
            int count = 4;
            Turns.until(() -> ends.turn()
                    && ends.one.send(2, ends.frame(0), 0, ends.frame(0).capacity()));
            Turns.until(() -> ends.turn() && ends.arrived == 1);
            long[] most = {0};
            Turns.until(() -> {
                int before = ends.arrived;
                for (int i = before; i < before + count; i++) {
                    UnsafeBuffer frame = ends.frame(i);
                    Turns.until(() -> ends.one.send(2, frame, 0, frame.capacity()) || !ends.turn());
                }
                ends.one.flush();
                ends.two.poll(ends, count - 1);
                most[0] = Math.max(most[0], ends.arrived - before);
                Turns.until(() -> ends.turn() && ends.arrived == before + count);
                return most[0] >= count - 1;
            });
            assertThat(most[0]).isEqualTo(count - 1);
        }
    }

    @Test
    void theSystemCallsAllocateNothing() throws IOException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        ByteBuffer memory = ByteBuffer.allocateDirect(4096);
        try (DatagramChannel from = DatagramChannel.open();
                DatagramChannel to = DatagramChannel.open()) {
            to.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).configureBlocking(false);
            byte[] destination = RunSender.encode((InetSocketAddress) to.getLocalAddress());
            int sending = Descriptors.of(from);
            int receiving = Descriptors.of(to);
            UdpCalls.acceptRuns(receiving);
            RunSender sender = new RunSender();
            RunReceiver receiver = new RunReceiver();
            RunReceiver.Handler discard = (_, _, _, _) -> {};
            int calls = 1000;
            long allocated = Long.MAX_VALUE;
            for (int round = 0; round < 100 && allocated >= calls; round++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < calls; i++) {
                    sender.begin(BufferUtil.address(memory));
                    sender.add(2048);
                    sender.add(2048);
                    sender.send(sending, destination);
                    receiver.receive(receiving, discard);
                }
                allocated = threads.getCurrentThreadAllocatedBytes() - before;
            }
            assertThat(allocated).isLessThan(calls);
        }
    }

    private static final class Ends implements TransportHandler {
        final AeronTransport one;
        final AeronTransport two;
        final AeronClientTransport client;
        long link;
        int arrived;

        Ends(AeronFixture fixture) {
            one = (AeronTransport) fixture.open(1);
            two = (AeronTransport) fixture.open(2);
            client = (AeronClientTransport) fixture.openClient();
            Turns.prepareOffload(one.media());
            Turns.prepareOffload(two.media());
            Turns.prepareOffload(client.media());
            one.connect(fixture.membership());
            client.connect(Objects.requireNonNull(fixture.membership().find(1)).address());
            Turns.until(() -> turn() && client.isConnected());
        }

        /** Short frames that share datagrams, and long ones that need up to 70. */
        UnsafeBuffer frame(int number) {
            Random random = new Random(number);
            byte[] bytes = new byte[1 + random.nextInt(number % 3 == 0 ? 600 : number % 25 == 1 ? 90_000 : 30_000)];
            random.nextBytes(bytes);
            return new UnsafeBuffer(bytes);
        }

        void transfer(Predicate<UnsafeBuffer> send, Media from, Media to) {
            DatagramCounts out = from.counts;
            DatagramCounts in = to.counts;
            long savedSends = out.sent() - out.sendCalls();
            long savedReceives = in.received() - in.receiveCalls();
            arrived = 0;
            for (int i = 0; i < FRAMES; i++) {
                UnsafeBuffer frame = frame(i);
                Turns.until(() -> send.test(frame) || !turn());
            }
            Turns.until(() -> turn() && arrived == FRAMES);
            savedSends = out.sent() - out.sendCalls() - savedSends;
            savedReceives = in.received() - in.receiveCalls() - savedReceives;
            if (one.linkSecurity().config.udp().offload()) {
                assertThat(savedSends).isGreaterThan(4 * FRAMES);
                assertThat(savedReceives).isGreaterThan(4 * FRAMES);
            } else {
                assertThat(out.sent()).isGreaterThan(4 * FRAMES);
                assertThat(savedSends + savedReceives).isZero();
            }
        }

        boolean turn() {
            one.poll(this, 64);
            one.flush();
            two.poll(this, 64);
            two.flush();
            client.poll(this::onPeerFrame, 64);
            client.flush();
            return true;
        }

        @Override
        public void onPeerFrame(DirectBuffer frame, int offset, int length) {
            byte[] bytes = new byte[length];
            frame.getBytes(offset, bytes);
            assertThat(Arrays.equals(bytes, frame(arrived).byteArray()))
                    .as("frame %d is intact", arrived)
                    .isTrue();
            arrived++;
        }

        @Override
        public void onClientFrame(long clientLink, DirectBuffer frame, int offset, int length) {
            link = clientLink;
            onPeerFrame(frame, offset, length);
        }

        @Override
        public void onClientGone(long clientLink) {}
    }
}
