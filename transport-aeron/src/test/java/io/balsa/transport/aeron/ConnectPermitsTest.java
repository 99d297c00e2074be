package io.balsa.transport.aeron;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.transport.aeron.ConnectPermits.Permit;
import io.balsa.transport.aeron.TlsNetwork.Client;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectPermitsTest {
    private static final InetSocketAddress NODE = at(1);
    private static final InetSocketAddress OTHER = at(2);
    private static final long LEASE_NS = 7_000_000_000L;

    private final ConnectPermits permits = new ConnectPermits();

    @Test
    void aLinkWaitsUntilAPermitForItsNodeIsReleasedOrExpires() {
        Permit first = requireNonNull(permits.tryAcquire(NODE, false, 1, LEASE_NS, 0));
        assertThat(permits.tryAcquire(NODE, false, 1, LEASE_NS, 0)).isNull();
        assertThat(permits.tryAcquire(OTHER, false, 1, LEASE_NS, 0)).isNotNull();

        assertThat(first.wantedUntilNs()).isEqualTo(ConnectPermits.YIELD_NS);
        first.release();
        assertThat(permits.tryAcquire(NODE, false, 1, LEASE_NS, 0)).isNotNull();
        assertThat(permits.tryAcquire(NODE, false, 1, LEASE_NS, LEASE_NS - 1)).isNull();
        assertThat(permits.tryAcquire(NODE, false, 1, LEASE_NS, LEASE_NS)).isNotNull();
    }

    @Test
    void aPermitExpiresByTheLeaseOfItsOwnClient() {
        assertThat(permits.tryAcquire(NODE, false, 1, LEASE_NS, 0)).isNotNull();
        assertThat(permits.tryAcquire(NODE, false, 1, 1, LEASE_NS - 1)).isNull();
        assertThat(permits.tryAcquire(NODE, false, 1, 2 * LEASE_NS, LEASE_NS)).isNotNull();
    }

    @Test
    void spareLinksYieldToNeededOnesUnlessThoseWaitForASilentNode() {
        assertThat(permits.tryAcquire(NODE, true, 1, LEASE_NS, 0)).isNotNull();
        Permit needed = requireNonNull(permits.tryAcquire(NODE, false, 1, LEASE_NS, 0));
        assertThat(permits.tryAcquire(NODE, false, 1, LEASE_NS, 0)).isNull();
        assertThat(permits.isAnswering(NODE)).isFalse();
        requireNonNull(permits.tryAcquire(OTHER, true, 1, LEASE_NS, 0)).release();

        needed.onAnswered();
        assertThat(permits.isAnswering(NODE)).isTrue();
        assertThat(permits.tryAcquire(OTHER, true, 1, LEASE_NS, 0)).isNull();
        assertThat(permits.tryAcquire(OTHER, true, 1, LEASE_NS, ConnectPermits.YIELD_NS))
                .isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "require"})
    void aClientWaitsForItsPermitAndReturnsIt(String mode, @TempDir Path directory) {
        String settings = TlsNetwork.PATIENT + "\nbalsa.transport.links.max-opening = 1\n";
        try (TlsNetwork network = new TlsNetwork(directory, settings)) {
            InetSocketAddress node = at(network.port(1));
            Permit held = holdForAnHour(node);
            held.onAnswered();
            Client client = network.client(mode);
            try {
                // No node runs yet, so only the permit of the other link can cause that.
                network.until(client.transport::isHandshaking);
            } finally {
                held.release();
            }

            network.node(1, mode);
            network.until(() -> client.echoes.count > 0 && !ConnectPermits.OF_PROCESS.isAnswering(node));
            assertThat(client.transport.isConnected()).isTrue();
        }
    }

    private static Permit holdForAnHour(InetSocketAddress node) {
        Permit permit = null;
        while (permit == null) {
            permit = ConnectPermits.OF_PROCESS.tryAcquire(node, false, 1, 3_600_000_000_000L, System.nanoTime());
        }
        return permit;
    }

    private static InetSocketAddress at(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
