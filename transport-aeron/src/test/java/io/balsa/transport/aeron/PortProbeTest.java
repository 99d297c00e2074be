package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.Transport;
import io.balsa.transport.aeron.AeronConfig.DriverMode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class PortProbeTest {
    private static final long MS = 1_000_000;

    private final PortProbe probe = new PortProbe(Configs.fast());
    private final RecordedFrames heard = new RecordedFrames();
    private DatagramChannel peer;
    private InetSocketAddress address;

    @BeforeEach
    void listen() throws IOException {
        peer = DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        address = (InetSocketAddress) peer.getLocalAddress();
    }

    @AfterEach
    void close() throws IOException {
        probe.close();
        peer.close();
    }

    @Test
    void reportsAPortOnceItIsClosed() throws IOException {
        long heardAtNs = System.nanoTime();
        assertThat(probe.isClosed(address, heardAtNs, 0)).isFalse();
        peer.close();
        Turns.until(() -> probe.isClosed(address, System.nanoTime(), System.nanoTime() - heardAtNs));
    }

    @Test
    void aPeerThatStallsForTenSecondsGetsFewProbes() throws IOException {
        for (long ms = 5; ms < 10_000; ms++) {
            assertThat(probe.isClosed(address, ms * MS, ms * MS)).isFalse();
        }
        assertThat(countProbes()).isBetween(30, 60);
    }

    @Test
    void itsSocketIsFreedWhenTheQuestionsHaveCeased() throws IOException {
        assertThat(probe.isClosed(address, 0, MS)).isFalse();

        probe.maintain(() -> 9_000 * MS);
        assertThat(probe.hasSocket()).isTrue();
        probe.maintain(() -> 11_000 * MS);
        assertThat(probe.hasSocket()).isFalse();

        assertThat(probe.isClosed(address, 12_000 * MS, MS)).isFalse();
        assertThat(countProbes()).isEqualTo(2);
    }

    @Test
    void aRefusalOfTheLinkCountsOnceAndOnlyInItsSilence() {
        probe.onRefused(100 * MS);
        assertThat(probe.isClosed(address, 110 * MS, 20 * MS)).isTrue();
        assertThat(probe.isClosed(address, 111 * MS, 21 * MS)).isFalse();
        probe.onRefused(200 * MS);
        assertThat(probe.isClosed(address, 300 * MS, 20 * MS)).isFalse();
    }

    @Test
    void theKeyTurnsItOff() throws IOException {
        try (PortProbe off = new PortProbe(AeronConfig.of("balsa.transport.links.detect-closed-ports = false"))) {
            off.onRefused(0);
            assertThat(off.isClosed(address, 0, MS)).isFalse();
        }
        assertThat(countProbes()).isZero();
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource(names = {"EMBEDDED", "DEDICATED"})
    void aMemberIsReportedOnlyAfterItHasClosed(DriverMode mode) {
        probeAndClose(Configs.with(mode, ""));
    }

    @Tag("thorough")
    @Test
    void anUnmodifiedDriverTakesAProbeForNoError(@TempDir Path parent) {
        String directory = parent.resolve("driver").toString();
        MediaDriver.Context context = new MediaDriver.Context()
                .aeronDirectoryName(directory)
                .threadingMode(ThreadingMode.SHARED)
                .dirDeleteOnShutdown(true);
        try (MediaDriver _ = MediaDriver.launch(context)) {
            probeAndClose(Configs.with(DriverMode.EXTERNAL, directory));
            assertThat(context.systemCounters()
                            .get(SystemCounterDescriptor.INVALID_PACKETS)
                            .get())
                    .isZero();
            assertThat(context.systemCounters()
                            .get(SystemCounterDescriptor.ERRORS)
                            .get())
                    .isZero();
        }
    }

    private void probeAndClose(AeronConfig config) {
        try (AeronFixture fixture = new AeronFixture(config)) {
            Transport two = fixture.open(2);
            Transport one = fixture.open(1);
            one.connect(fixture.membership());
            long sinceNs = System.nanoTime();
            Turns.until(() -> {
                assertThat(one.isPortClosed(2, System.nanoTime() - sinceNs)).isFalse();
                Turns.send(one, 2);
                return Turns.turn(one, heard) && Turns.turn(two, heard) && !heard.fromPeers.isEmpty();
            });
            two.close();
            Turns.until(() -> one.isPortClosed(2, System.nanoTime() - sinceNs));
        }
    }

    /** A datagram of one byte marks the end. */
    private int countProbes() throws IOException {
        peer.send(ByteBuffer.allocate(1), address);
        ByteBuffer datagram = ByteBuffer.allocate(64);
        int count = 0;
        while (peer.receive(datagram.clear()) != null && datagram.position() > 1) {
            count++;
        }
        return count;
    }
}
