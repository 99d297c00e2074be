package io.balsa.transport.aeron;

import static io.aeron.driver.status.SystemCounterDescriptor.BYTES_RECEIVED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.function.LongSupplier;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.Test;

/** The embedded driver reads all but the first datagram of a poll without a whole turn of Aeron's receiver. */
class BurstTest {
    private static final int DATAGRAMS = 100;
    private static final int LENGTH = 64;

    @Test
    void everyDatagramIsCountedAndNoPollReadsMoreThanItsLimit() throws IOException {
        AeronConfig config = Configs.fast();
        try (AeronFixture fixture = new AeronFixture(config);
                DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Media media = ((AeronTransport) fixture.open(1)).media();
            CountersReader counters = requireNonNull(media.aeron()).countersReader();
            LongSupplier datagrams = () -> counters.getCounterValue(BYTES_RECEIVED.id()) / LENGTH;
            int port =
                    Channels.port(requireNonNull(fixture.membership().find(1)).address());
            for (int i = 0; i < DATAGRAMS; i++) {
                socket.send(new DatagramPacket(new byte[LENGTH], LENGTH, socket.getLocalAddress(), port));
            }

            Turns.until(() -> {
                long before = datagrams.getAsLong();
                requireNonNull(media.driver()).receive();
                assertThat(datagrams.getAsLong() - before)
                        .isLessThanOrEqualTo(config.driver().receivesPerPoll());
                return datagrams.getAsLong() >= DATAGRAMS;
            });

            assertThat(datagrams.getAsLong()).isEqualTo(DATAGRAMS);
        }
    }
}
