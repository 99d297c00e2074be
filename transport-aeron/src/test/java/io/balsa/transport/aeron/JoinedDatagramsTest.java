package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.balsa.spi.TransportHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A network card joins any datagrams of one flow. Here the kernel does, with seeded mixtures that no sender of ours would put into one run. */
class JoinedDatagramsTest {
    private static final int SEEDS = 40 * Integer.getInteger("test.effort", 1);
    private static final int HEADER = DataHeaderFlyweight.HEADER_LENGTH;
    private static final int TERM_LENGTH = 1024 * 1024;
    private static final int STREAMS = 3;
    private static final int DATAGRAMS_PER_STREAM = 12;
    /** A stream that carries only the marks behind each mixture. */
    private static final int MARKS = STREAMS;

    private final ByteBuffer memory = ByteBuffer.allocateDirect(256 * 1024);
    private DatagramChannel from;

    @BeforeEach
    void open() throws IOException {
        assumeTrue(OffloadProbe.obstacle() == null, "this system has no segmentation offload");
        from = DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        from.configureBlocking(false);
    }

    @AfterEach
    void close() throws IOException {
        if (from != null) {
            from.close();
        }
    }

    @Test
    void aNodeDeliversTheSameFramesFromRunsAsFromSingleDatagrams() {
        try (AeronFixture joining = new AeronFixture(Configs.ethernet(true));
                AeronFixture plain = new AeronFixture(Configs.ethernet(false))) {
            Node ofRuns = new Node(joining, true);
            Node ofSingles = new Node(plain, false);
            int[] offsets = new int[STREAMS + 1];
            // All seeds must fit into one term.
            for (int seed = 0; seed < Math.min(SEEDS, 200); seed++) {
                Random random = new Random(seed);
                int length = 2 * HEADER + HEADER * random.nextInt(8);
                List<byte[]> sent = new ArrayList<>();
                for (int i = 0; i < STREAMS * DATAGRAMS_PER_STREAM; i++) {
                    sent.add(data(random, random.nextInt(STREAMS), offsets, length));
                }
                // The second list is the retransmission, which fills the gaps of the first.
                for (List<byte[]> datagrams : List.of(disturbed(sent, random, length), sent)) {
                    byte[] mark = data(random, MARKS, offsets, 2 * HEADER);
                    assertThat(ofRuns.deliver(datagrams, mark))
                            .as("seed %d", seed)
                            .isEqualTo(ofSingles.deliver(datagrams, mark));
                }
            }
            assertThat(ofRuns.frames).isEqualTo(ofSingles.frames).isGreaterThan(SEEDS * STREAMS);
            assertThat(ofRuns.transport.datagramCounts().received())
                    .isGreaterThan(4 * ofRuns.transport.datagramCounts().receiveCalls());
        }
    }

    @Test
    void aRunThatExceedsTheBufferLosesOnlyTheDatagramsThatDoNotFit() throws IOException {
        try (DatagramChannel to = DatagramChannel.open()) {
            to.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).configureBlocking(false);
            int socket = Descriptors.of(to);
            UdpCalls.acceptRuns(socket);
            InetSocketAddress sender = (InetSocketAddress) from.getLocalAddress();
            int capacity = 5000;
            RunReceiver receiver = new RunReceiver(capacity);
            for (int seed = 0; seed < SEEDS; seed++) {
                Random random = new Random(seed);
                int length = 1 + random.nextInt(1500);
                int count = 1 + random.nextInt(12);
                List<byte[]> run = IntStream.range(0, count)
                        .mapToObj(i -> bytes(random, i == count - 1 ? 1 + random.nextInt(length) : length))
                        .toList();
                boolean fits =
                        run.stream().mapToInt(datagram -> datagram.length).sum() <= capacity;
                List<byte[]> arrived = new ArrayList<>();
                sendJoined(run, (InetSocketAddress) to.getLocalAddress());
                Turns.until(() -> receiver.receive(socket, (buffer, offset, size, source) -> {
                            assertThat(source).isEqualTo(sender);
                            arrived.add(new byte[size]);
                            buffer.getBytes(offset, arrived.getLast());
                        })
                        > 0);
                assertThat(arrived)
                        .as("seed %d", seed)
                        .containsExactlyElementsOf(fits ? run : run.subList(0, capacity / length));
            }
        }
    }

    /** With gaps, repeats, reordering, control frames, noise and datagrams that were cut short. */
    private static List<byte[]> disturbed(List<byte[]> sent, Random random, int length) {
        List<byte[]> datagrams = new ArrayList<>();
        for (byte[] datagram : sent) {
            switch (random.nextInt(12)) {
                case 0 -> {}
                case 1 -> datagrams.addAll(List.of(sent.get(random.nextInt(sent.size())), datagram));
                case 2 -> datagrams.addAll(List.of(datagram, datagram));
                case 3 -> datagrams.add(random.nextInt(datagrams.size() + 1), datagram);
                case 4 -> datagrams.addAll(List.of(control(datagram, random), datagram));
                case 5 -> datagrams.addAll(List.of(heartbeat(datagram), datagram));
                case 6 -> datagrams.addAll(List.of(noise(random, length), datagram));
                case 7 ->
                    datagrams.add(Arrays.copyOf(datagram, 1 + random.nextInt(HeaderFlyweight.MIN_HEADER_LENGTH - 1)));
                case 8 -> datagrams.add(Arrays.copyOf(datagram, HEADER + 1 + random.nextInt(length - HEADER)));
                default -> datagrams.add(datagram);
            }
        }
        return datagrams;
    }

    private static byte[] data(Random random, int stream, int[] offsets, int length) {
        byte[] datagram = bytes(random, length);
        new DataHeaderFlyweight(new UnsafeBuffer(datagram))
                .termOffset(offsets[stream])
                .sessionId(stream)
                .streamId(Channels.PEER_STREAM)
                .termId(0)
                .reservedValue(0)
                .version(HeaderFlyweight.CURRENT_VERSION)
                .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
                .headerType(HeaderFlyweight.HDR_TYPE_DATA)
                .frameLength(length);
        datagram[HEADER] = (byte) stream;
        offsets[stream] += length;
        return datagram;
    }

    private static byte[] control(byte[] like, Random random) {
        int[] types = {HeaderFlyweight.HDR_TYPE_SM, HeaderFlyweight.HDR_TYPE_NAK, HeaderFlyweight.HDR_TYPE_RTTM};
        byte[] datagram = like.clone();
        new HeaderFlyweight(new UnsafeBuffer(datagram)).headerType(types[random.nextInt(types.length)]);
        return datagram;
    }

    private static byte[] heartbeat(byte[] before) {
        byte[] datagram = Arrays.copyOf(before, HEADER);
        new HeaderFlyweight(new UnsafeBuffer(datagram)).frameLength(0);
        return datagram;
    }

    private static byte[] noise(Random random, int length) {
        byte[] datagram = bytes(random, length);
        new HeaderFlyweight(new UnsafeBuffer(datagram)).version((short) 9);
        return datagram;
    }

    private static byte[] bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private void sendJoined(List<byte[]> datagrams, InetSocketAddress to) {
        RunSender sender = new RunSender();
        int next = 0;
        while (next < datagrams.size()) {
            sender.begin(BufferUtil.address(memory.clear()));
            while (next < datagrams.size() && sender.add(datagrams.get(next).length)) {
                memory.put(datagrams.get(next++));
            }
            assertThat(sender.send(Descriptors.of(from), RunSender.encode(to))).isEqualTo(sender.runs());
        }
    }

    private void sendAlone(byte[] datagram, InetSocketAddress to) {
        try {
            assertThat(from.send(ByteBuffer.wrap(datagram), to)).isEqualTo(datagram.length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A node with the test's streams open. */
    private final class Node implements TransportHandler {
        final AeronTransport transport;
        int frames;

        private final InetSocketAddress address;
        private final boolean getsRuns;
        private final Map<Integer, List<String>> byStream = new TreeMap<>();

        Node(AeronFixture fixture, boolean getsRuns) {
            this.getsRuns = getsRuns;
            transport = (AeronTransport) fixture.open(1);
            Turns.prepareOffload(transport.media());
            String own = Objects.requireNonNull(fixture.membership().find(1)).address();
            address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Channels.port(own));
            for (int stream = 0; stream <= STREAMS; stream++) {
                open(stream);
            }
        }

        /** Repeats the setup frame and echoes the challenges, until a status message arrives. */
        private void open(int stream) {
            byte[] setup = new byte[SetupFlyweight.HEADER_LENGTH];
            new SetupFlyweight(new UnsafeBuffer(setup))
                    .sessionId(stream)
                    .streamId(Channels.PEER_STREAM)
                    .termLength(TERM_LENGTH)
                    .mtuLength(1344)
                    .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                    .frameLength(setup.length);
            byte[] answer = new byte[RttMeasurementFlyweight.HEADER_LENGTH];
            RttMeasurementFlyweight probe = new RttMeasurementFlyweight(new UnsafeBuffer(answer));
            boolean[] isOpen = {false};
            Turns.until(() -> {
                if (!receive(answer)) {
                    sendAlone(setup, address);
                } else if (probe.headerType() == HeaderFlyweight.HDR_TYPE_RTTM) {
                    probe.flags((short) 0);
                    sendAlone(answer, address);
                } else {
                    // A status message has its session id in the same place.
                    isOpen[0] = probe.headerType() == HeaderFlyweight.HDR_TYPE_SM && probe.sessionId() == stream;
                }
                transport.poll(this, 1000);
                return isOpen[0];
            });
        }

        private boolean receive(byte[] into) {
            try {
                return address.equals(from.receive(ByteBuffer.wrap(into)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** The frames of each stream that these datagrams complete. */
        Map<Integer, List<String>> deliver(List<byte[]> datagrams, byte[] mark) {
            byStream.clear();
            if (getsRuns) {
                sendJoined(datagrams, address);
            } else {
                datagrams.forEach(datagram -> sendAlone(datagram, address));
            }
            sendAlone(mark, address);
            // The marks' stream was opened last, so the others have their images when it has.
            Turns.until(() -> {
                transport.media().hurry();
                transport.poll(this, 1000);
                return byStream.containsKey(MARKS);
            });
            return Map.copyOf(byStream);
        }

        @Override
        public void onPeerFrame(DirectBuffer frame, int offset, int length) {
            byte[] bytes = new byte[length];
            frame.getBytes(offset, bytes);
            byStream.computeIfAbsent((int) bytes[0], _ -> new ArrayList<>())
                    .add(HexFormat.of().formatHex(bytes));
            frames++;
        }

        @Override
        public void onClientFrame(long clientLink, DirectBuffer frame, int offset, int length) {}

        @Override
        public void onClientGone(long clientLink) {}
    }
}
