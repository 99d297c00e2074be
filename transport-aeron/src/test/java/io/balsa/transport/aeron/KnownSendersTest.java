package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KnownSendersTest {
    private static final int MEMBERS = 7;

    private final KnownSenders senders = new KnownSenders();

    @Test
    void keepsSendersWhosePortsShareTheirLowByte() {
        for (int first = 32_768; first < 32_768 + 256; first++) {
            int port = first;
            assertKeeps(IntStream.range(0, MEMBERS)
                    .mapToObj(i -> at("127.0.0.1", port + 256 * i))
                    .toList());
        }
    }

    @Test
    void keepsNeighbouringMachinesWithTheSamePort() {
        assertKeeps(IntStream.rangeClosed(1, MEMBERS)
                .mapToObj(i -> at("10.0.0." + i, 9_001))
                .toList());
        assertKeeps(IntStream.rangeClosed(1, MEMBERS)
                .mapToObj(i -> at("fd00::" + i, 9_001))
                .toList());
    }

    @Test
    void tellsMoreSendersApartThanItKeeps() {
        for (int i = 0; i < 3_000; i++) {
            InetSocketAddress sender = at("10.0.0." + i % 3, 1 + i % 1_000);
            assertThat(receiveFrom(sender)).isEqualTo(sender);
        }
    }

    /** In a full table, the senders may displace each other until they have displaced those that are gone. */
    private void assertKeeps(List<InetSocketAddress> inTurn) {
        for (int round = 0; round < 20; round++) {
            inTurn.forEach(this::receiveFrom);
        }
        List<InetSocketAddress> known = inTurn.stream().map(this::receiveFrom).toList();
        assertThat(known).isEqualTo(inTurn);
        known.forEach(sender -> assertThat(receiveFrom(sender)).isSameAs(sender));
    }

    private InetSocketAddress receiveFrom(InetSocketAddress sender) {
        byte[] host = sender.getAddress().getAddress();
        boolean isV4 = host.length == 4;
        // Linux has the family in the first byte, and macOS in the second.
        byte family = (byte) (isV4 ? 2 : 10);
        ByteBuffer address = ByteBuffer.allocate(KnownSenders.ADDRESS_BYTES)
                .put(family)
                .put(family)
                .putShort((short) sender.getPort())
                .put(isV4 ? 4 : 8, host);
        senders.address().copyFrom(MemorySegment.ofArray(address.array()));
        return senders.current();
    }

    private static InetSocketAddress at(String host, int port) {
        return new InetSocketAddress(InetAddress.ofLiteral(host), port);
    }
}
