package io.balsa.server.parity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.Address;
import io.balsa.spi.TransportException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A service manager repeats a start without limit while a port, an address or a key file is missing. */
@Tag("thorough")
@Timeout(180)
class FailedStartTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    void aTransportThatCannotOpenAddsNothingToTheJournal(EmbeddedCluster.Kind kind) throws IOException {
        try (EmbeddedCluster cluster = new EmbeddedCluster(kind, folder, 1, "")) {
            failToStart(cluster);
            cluster.startAll();
            cluster.leader().node().submit(Tally.ADD).join().asLong();
            cluster.close();
            failToStart(cluster);
            failToStart(cluster);
            assertThat(cluster.directory(1).toFile().list((_, name) -> name.startsWith("life-")))
                    .hasSize(1);
            cluster.start(1);
            assertThat(cluster.count()).isOne();
        }
    }

    private static void failToStart(EmbeddedCluster cluster) throws IOException {
        Address own = Address.parse(cluster.address(1));
        try (DatagramSocket _ = new DatagramSocket(new InetSocketAddress(own.host(), own.port()))) {
            assertThatThrownBy(() -> cluster.start(1)).isInstanceOf(TransportException.class);
        }
    }
}
