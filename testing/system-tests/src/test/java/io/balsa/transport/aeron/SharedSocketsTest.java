package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Identity;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.RecordedFrames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The wiretap translates addresses as a NAT does. */
@Tag("thorough")
class SharedSocketsTest {
    @TempDir
    private Path directory;

    private static TlsNetwork.Client client(TlsNetwork network, Wiretap nat, String mode) {
        network.alsoTurn(nat::turn);
        network.node(1, mode);
        return network.client(mode, network.authority.client("alice", Identity.Role.WRITE), nat.address(1));
    }

    @ParameterizedTest
    @CsvSource({"off, embedded", "require, embedded", "off, dedicated"})
    void repliesAndRetransmissionsUseThePortsOfTheRequests(String mode, String driver) throws IOException {
        try (TlsNetwork network = new TlsNetwork(
                        directory, TlsNetwork.PATIENT + "balsa.transport.driver.mode = " + driver + "\n");
                Wiretap nat = new Wiretap(network.membership)) {
            TlsNetwork.Client client = client(network, nat, mode);
            network.untilFlowing(client.echoes);

            Set<Integer> toLose = new HashSet<>(Set.of(Channels.CLIENT_STREAM, Channels.REPLY_STREAM));
            nat.filter(datagram -> toLose.remove(Wiretap.streamOf(datagram)) ? List.of() : List.of(datagram));
            long before = client.echoes.count;
            network.until(() -> toLose.isEmpty() && client.echoes.count > before + 300);

            assertThat(client.echoes.lost).isZero();
            assertThat(nat.unsolicited()).isZero();
        }
    }

    /** No later frame reveals the loss, and the next keep-alive is ten seconds away. */
    @Test
    void aLoneFrameOnAnIdleLinkIsRetransmitted() throws IOException {
        try (AeronFixture fixture = new AeronFixture(Configs.withoutLivenessTimeout());
                Wiretap nat = new Wiretap(fixture.membership())) {
            AeronTransport node = (AeronTransport) fixture.open(1);
            ClientTransport client = fixture.openClient();
            RecordedFrames heard = new RecordedFrames();
            BooleanSupplier turn = () -> {
                nat.turn();
                return Turns.turn(node, heard) && Turns.turn(client, heard);
            };
            client.connect(nat.address(1));
            Turns.until(() -> turn.getAsBoolean() && client.isConnected());
            long idleAtNs = node.media().nowNs() + 1_000_000_000;
            Turns.until(() -> turn.getAsBoolean() && node.media().nowNs() - idleAtNs > 0);
            Set<Integer> toLose = new HashSet<>(Set.of(Channels.CLIENT_STREAM, Channels.REPLY_STREAM));
            nat.filter(datagram -> toLose.remove(Wiretap.streamOf(datagram)) ? List.of() : List.of(datagram));

            Turns.send(client);
            Turns.until(() -> turn.getAsBoolean() && !heard.fromClients.isEmpty());
            node.reply(heard.fromClients.getFirst().link(), new UnsafeBuffer(new byte[8]), 0, 8);
            Turns.until(() -> turn.getAsBoolean() && !heard.fromNode.isEmpty());

            assertThat(toLose).isEmpty();
            assertThat(node.media().nowNs() - idleAtNs)
                    .as("the driver's time, which excludes pauses")
                    .isLessThan(5_000_000_000L);
        }
    }

    @Test
    void aClientReconnectsAfterItsMappingHasChanged() throws IOException {
        try (TlsNetwork network = new TlsNetwork(directory, "");
                Wiretap nat = new Wiretap(network.membership)) {
            TlsNetwork.Client client = client(network, nat, "off");
            network.untilFlowing(client.echoes);

            nat.changeMappings();
            network.until(() -> !client.transport.isConnected());
            network.untilFlowing(client.echoes);

            assertThat(client.echoes.lost).as("the echoes to the old mapping").isPositive();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "require"})
    void anOlderClientIsAnsweredAtThePortThatItNames(String mode) throws IOException {
        try (TlsNetwork network = new TlsNetwork(directory, TlsNetwork.PATIENT);
                Wiretap wiretap = new Wiretap(network.membership)) {
            wiretap.removeMarks();

            network.untilFlowing(client(network, wiretap, mode).echoes);

            assertThat(wiretap.unsolicited()).isPositive();
        }
    }
}
