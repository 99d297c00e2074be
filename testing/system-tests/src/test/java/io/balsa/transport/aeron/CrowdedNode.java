package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Identity;
import io.balsa.api.Membership;
import io.balsa.internal.security.TestCertificates;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;

/** A process in which member 1 has its driver on a small file system, and more clients than fit. Ends with 0 if its members find room. */
final class CrowdedNode {
    private static final int CLIENTS = 7;

    private final Membership members = new AeronFixture(Configs.fast()).membership();
    private final List<Transport> nodes = new ArrayList<>();
    private final List<ClientTransport> clients = new ArrayList<>();
    private final RecordedFrames heard = new RecordedFrames();
    private final TestCertificates authority;
    private final Path small;
    private final Path roomy;
    private final String scenario;

    private CrowdedNode(Path small, Path roomy, String scenario) {
        this.small = small;
        this.roomy = roomy;
        this.scenario = scenario;
        authority = new TestCertificates(roomy, TlsNetwork.CLUSTER);
    }

    /** Takes the small directory, one with more room, and the scenario. */
    public static void main(String[] args) {
        new CrowdedNode(Path.of(args[0]), Path.of(args[1]), args[2]).run();
        System.exit(0);
    }

    /** The clients that fill the memory keep their links as spares. One more waits for their space without being refused. */
    private void replaceSpares() {
        open(1, members);
        crowd();
        assertThat(clients).anyMatch(ClientTransport::isConnected).anyMatch(client -> client.refusal() != null);
        ClientTransport late = AeronClientTransport.open(config(roomy, authority.client("late", Identity.Role.WRITE)));
        clients.forEach(client -> client.setSpare(true));
        until(() -> clients.stream().noneMatch(ClientTransport::isConnected));

        clients.add(late);
        late.connect(members.all().getFirst().address());
        until(() -> {
            assertThat(late.refusal()).isNull();
            return late.isConnected();
        });
    }

    private void run() {
        if (scenario.equals("spares")) {
            replaceSpares();
            return;
        }
        Transport crowded =
                open(1, scenario.equals("growing") ? Membership.of(members.all().subList(0, 1)) : members);
        crowd();
        crowded.connect(members);
        Transport follower = open(2, members);
        awaitLink(follower, 2);
        awaitLink(open(3, members), 3);
        follower.close();
        awaitLink(open(2, members), 2);
        if (scenario.equals("neighbours")) {
            assertThat(clients).hasSizeBetween(1, CLIENTS - 1);
            return;
        }

        until(() -> clients.stream()
                .allMatch(client ->
                        client.isConnected() || String.valueOf(client.refusal()).equals("TOO_MANY_CLIENTS")));
        ClientTransport refused = clients.stream()
                .filter(client -> !client.isConnected())
                .findFirst()
                .orElseThrow();
        clients.stream().filter(client -> !client.equals(refused)).forEach(ClientTransport::close);
        until(() -> refused.isConnected() && refused.refusal() == null);
    }

    private void crowd() {
        Path directory = scenario.equals("neighbours") ? small : roomy;
        AeronConfig config = config(directory, authority.client("test", Identity.Role.WRITE));
        while (clients.size() < CLIENTS) {
            try {
                clients.add(AeronClientTransport.open(config));
            } catch (TransportException noRoom) {
                assertThat(noRoom).hasMessageContaining("balsa.transport.driver.directory");
                return;
            }
            ClientTransport client = clients.getLast();
            client.connect(members.all().getFirst().address());
            until(() -> client.isConnected()
                    || client.refusal() != null
                    || small.toFile().getUsableSpace() < 4 << 20);
        }
    }

    private void awaitLink(Transport member, int id) {
        UnsafeBuffer frame = new UnsafeBuffer(new byte[TlsNetwork.ENVELOPE_LENGTH + nodes.size()]);
        TlsNetwork.writeEnvelope(frame, TlsNetwork.CLUSTER, id);
        awaitDelivery(member, 1, frame);
        TlsNetwork.writeEnvelope(frame, TlsNetwork.CLUSTER, 1);
        awaitDelivery(nodes.getFirst(), id, frame);
    }

    private void awaitDelivery(Transport from, int to, UnsafeBuffer frame) {
        until(() -> {
            from.send(to, frame, 0, frame.capacity());
            return heard.fromPeers.stream().anyMatch(bytes -> Arrays.equals(bytes, frame.byteArray()));
        });
    }

    private void until(BooleanSupplier condition) {
        Turns.until(() -> {
            heard.fromPeers.clear();
            nodes.forEach(node -> Turns.turn(node, heard));
            clients.forEach(client -> Turns.turn(client, heard));
            LockSupport.parkNanos(200_000);
            return condition.getAsBoolean();
        });
    }

    private Transport open(int id, Membership initial) {
        AeronConfig config = config(id == 1 ? small : roomy, authority.member(id));
        Transport node = AeronTransport.open(new NodeIdentity(TlsNetwork.CLUSTER, 0, id), initial, 2 * CLIENTS, config);
        node.connect(initial);
        nodes.add(node);
        return node;
    }

    private AeronConfig config(Path directory, TestCertificates.Issued keys) {
        return AeronConfig.of(TlsNetwork.SETTINGS
                + "balsa.transport { driver.directory = \"%s\", links.client-term-length = %s }\n"
                        .formatted(directory, scenario.equals("neighbours") ? "64KiB" : "1MiB")
                + keys.hocon(scenario.equals("tls") ? "require" : "off"));
    }
}
