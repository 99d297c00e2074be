package io.balsa.transport.aeron;

import static io.aeron.driver.status.SystemCounterDescriptor.BYTES_RECEIVED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The embedded driver reads most of a burst without whole turns of Aeron's receiver, which otherwise counts the bytes. */
class BurstTest {
    private static final int LENGTH = 1024;

    @ParameterizedTest
    @CsvSource({
        "false, receives-per-poll = 32",
        "true, receives-per-poll = 32",
        "false, bytes-per-poll = 32KiB",
        "true, bytes-per-poll = 32KiB"
    })
    void aPollReadsAndCountsDatagramsUpToItsLimit(boolean isCatchingUp, String setting) throws IOException {
        // With offload, a busy socket would yield several datagrams in one receive.
        AeronConfig config = AeronConfig.of("balsa.transport { udp.offload = false, driver." + setting + " }");
        int limit = 32;
        try (AeronFixture fixture = new AeronFixture(config)) {
            Media media = ((AeronTransport) fixture.open(1)).media();
            CountersReader counters = requireNonNull(media.aeron()).countersReader();
            int port =
                    Channels.port(requireNonNull(fixture.membership().find(1)).address());
            try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
                DatagramPacket datagram = new DatagramPacket(new byte[LENGTH], LENGTH, socket.getLocalAddress(), port);

                Turns.until(() -> {
                    send(socket, datagram, limit + 1);
                    long before = counters.getCounterValue(BYTES_RECEIVED.id());
                    Driver driver = requireNonNull(media.driver());
                    if (isCatchingUp) {
                        driver.catchUp();
                    } else {
                        driver.receive();
                    }
                    long read = (counters.getCounterValue(BYTES_RECEIVED.id()) - before) / LENGTH;
                    assertThat(read).isLessThanOrEqualTo(limit);
                    return read == limit;
                });
            }
        }
    }

    private static void send(DatagramSocket socket, DatagramPacket datagram, int times) {
        try {
            for (int i = 0; i < times; i++) {
                socket.send(datagram);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
