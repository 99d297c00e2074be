package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.balsa.api.Identity;
import io.balsa.internal.security.TestCertificates;
import io.balsa.transport.aeron.TlsNetwork.Client;
import io.balsa.transport.aeron.TlsNetwork.End;
import io.balsa.transport.aeron.TlsNetwork.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every pair of modes, and every change of mode and certificate on links that are in use. */
class TlsModesTest {
    private static final Identity ALICE = new Identity("alice", Identity.Role.WRITE);

    @TempDir
    Path directory;

    private TlsNetwork network;

    @BeforeEach
    void open() {
        network = new TlsNetwork(directory, TlsNetwork.PATIENT);
    }

    @AfterEach
    void close() {
        network.close();
    }

    @ParameterizedTest
    @CsvSource({"prefer, prefer", "prefer, require", "require, prefer"})
    void endsThatBothHaveTlsUseItFromTheFirstFrame(String first, String second) {
        Node one = network.node(1, first);
        Node two = network.node(2, second);
        Client client = network.client(second);
        network.untilFlowing(one.from(2), two.from(1), client.echoes);

        assertThat(one.callers).containsExactly(ALICE);
        assertThat(one.transport.memberOf(one.clientLink)).isZero();
        assertThat(one.hasOnlyTls() && two.hasOnlyTls()).isTrue();
        assertThat(one.transport.security().plainTextFrames()).isZero();
        assertThat(two.transport.security().plainTextFrames()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"prefer, off", "off, prefer"})
    void preferSpeaksPlainTextWithOffAndListsIt(String first, String second) {
        Node one = network.node(1, first);
        Node two = network.node(2, second);
        Client client = network.client(second);
        network.untilFlowing(one.from(2), two.from(1), client.echoes);

        assertThat(one.callers).containsOnlyNulls();
        if (one.isIn("prefer")) {
            assertThat(one.transport.security().plainTextMembers()).containsExactly(2);
            assertThat(one.transport.security().plainTextClients()).hasSize(1);
        }
        assertThat(network.log()).noneMatch(line -> line.contains("TLS"));
    }

    @ParameterizedTest
    @CsvSource({"require, off", "off, require"})
    @Tag("thorough")
    void requireRefusesOffAndBothEndsSayWhy(String first, String second) {
        Node one = network.node(1, first);
        Client client = network.client(second);
        network.until(() -> network.hasLogged("node 1", "a client at", "plain text refused")
                && network.hasLogged("client", "plain text refused"));
        client.close();
        Node two = network.node(2, second);
        network.until(() -> network.hasLogged("node 1", "member", "plain text refused")
                && network.hasLogged("node 2", "member", "plain text refused"));

        assertThat(one.callers).isEmpty();
        assertThat(one.from(2).count + two.from(1).count + client.echoes.count).isZero();
    }

    @Test
    @Tag("thorough")
    void noFrameIsLostFromOffToRequireAndThroughARotation() {
        Node one = network.node(1, "off");
        Node two = network.node(2, "off");
        Client client = network.client("off");
        List<End> all = List.of(one, client, two);
        Runnable flowing = () -> network.untilFlowing(one.from(2), two.from(1), client.echoes);
        flowing.run();

        all.forEach(end -> end.mode("prefer"));
        network.until(() -> one.isIn("prefer") && two.isIn("prefer") && one.hasOnlyTls() && two.hasOnlyTls());
        all.forEach(end -> end.mode("require"));
        network.until(() -> one.isIn("require") && two.isIn("require"));
        flowing.run();

        TestCertificates next = new TestCertificates(directory, TlsNetwork.CLUSTER);
        all.forEach(end -> end.keys.trust(network.authority, next));
        network.until(
                () -> all.stream().allMatch(end -> end.view().authorities().size() == 2));
        // Each replacement renews the sessions of one end, whether it dialed or accepted them.
        replace(one, next.member(1), 3);
        replace(two, next.member(2), 2);
        replace(client, next.client("alice", Identity.Role.WRITE), 1);
        flowing.run();
        all.forEach(end -> end.keys.trust(next));
        network.until(
                () -> all.stream().allMatch(end -> end.view().authorities().size() == 1));
        flowing.run();
        flowing.run();

        assertThat(one.from(2).lost + two.from(1).lost + client.echoes.lost).isZero();
        assertThat(one.goneClients).isEmpty();
        assertThat(one.callers).containsExactly(null, ALICE);
        assertThat(network.log()).noneMatch(line -> line.contains("refused") || line.contains("authority"));
    }

    @Test
    @Tag("thorough")
    void theClientsOfAProcessRenewTheirSessionsInTurn() {
        network.settings(TlsNetwork.PATIENT + "balsa.transport.links.max-opening = 4\n");
        Node one = network.node(1, "require");
        TestCertificates.Issued keys = network.authority.client("alice", Identity.Role.WRITE);
        List<Client> clients = Stream.generate(() -> network.client("require", keys, network.address(1)))
                .limit(6)
                .toList();
        clients.forEach(client -> network.untilFlowing(client.echoes));
        var oldViews = clients.stream().map(End::view).toList();
        long sessions = network.sessionsEstablished();

        one.turnEveryNs = Long.MAX_VALUE;
        long startNs = System.nanoTime();
        keys.replaceWith(network.authority.client("alice", Identity.Role.WRITE));
        network.until(() -> clients.stream().map(End::view).noneMatch(oldViews::contains)
                && clients.stream().anyMatch(client -> client.security().awaitsAnswer()));
        long expiredPermits =
                (System.nanoTime() - startNs) / AeronConfig.defaults().links().openingLeaseNs();
        assertThat(clients.stream()
                        .filter(client -> client.security().awaitsAnswer())
                        .count())
                .isLessThanOrEqualTo(1 + expiredPermits);

        one.turnEveryNs = 0;
        network.until(() -> network.sessionsEstablished() == sessions + 2L * clients.size());
        clients.forEach(client -> network.untilFlowing(client.echoes));
        assertThat(clients).allMatch(client -> client.echoes.lost == 0);
        assertThat(one.goneClients).isEmpty();
    }

    private void replace(End end, TestCertificates.Issued keys, int links) {
        long before = network.sessionsEstablished();
        end.keys.replaceWith(keys);
        network.until(() -> network.sessionsEstablished() == before + 2L * links);
    }

    @Test
    @Tag("thorough")
    void linksReturnToPlainTextWhenTlsIsTurnedOff() {
        Node one = network.node(1, "prefer");
        Node two = network.node(2, "prefer");
        Client client = network.client("prefer");
        network.untilFlowing(one.from(2), two.from(1), client.echoes);

        one.mode("off");
        network.until(() -> one.callers.contains(null)
                && two.transport.security().plainTextMembers().equals(List.of(1)));
        network.untilFlowing(one.from(2), two.from(1), client.echoes);
        assertThat(one.goneClients).isNotEmpty();
    }

    @Test
    void requireEndsThePlainTextLinksThatExist() {
        Node one = network.node(1, "prefer");
        Node two = network.node(2, "off");
        Client client = network.client("off");
        network.untilFlowing(one.from(2), two.from(1), client.echoes);

        one.mode("require");
        network.until(() -> one.isIn("require"));
        long heard = one.from(2).count;
        UnsafeBuffer frame = TlsNetwork.frame(1, 1);
        assertThat(one.transport.send(2, frame, 0, frame.capacity())).isFalse();
        assertThat(one.transport.reply(one.clientLink, frame, 0, frame.capacity()))
                .isFalse();
        network.until(() -> network.hasLogged("node 2", "plain text refused") && !client.transport.isConnected());
        assertThat(one.from(2).count).isEqualTo(heard);

        two.mode("prefer");
        client.mode("prefer");
        network.untilFlowing(one.from(2), two.from(1), client.echoes);
    }

    @Test
    void aClientWhoseRoleChangesGetsANewLink() {
        Node one = network.node(1, "require");
        Client client = network.client("require");
        network.untilFlowing(client.echoes);
        long first = one.clientLink;

        client.keys.replaceWith(network.authority.client("alice", Identity.Role.READ));
        network.until(() -> one.callers.contains(new Identity("alice", Identity.Role.READ)));
        assertThat(one.goneClients).containsExactly(first);
    }

    @ParameterizedTest
    @Tag("thorough")
    @ValueSource(strings = {"dedicated", "external"})
    void driversWithThreadsOfTheirOwnCarryTlsAndRefusePlainText(String mode) {
        String drivers = directory.resolve("drivers").toString();
        MediaDriver.Context context =
                new MediaDriver.Context().aeronDirectoryName(drivers).threadingMode(ThreadingMode.SHARED);
        String settings = "balsa.transport.driver { mode = %s, directory = \"%s\" }".formatted(mode, drivers);
        try (MediaDriver _ = mode.equals("external") ? MediaDriver.launch(context) : null;
                TlsNetwork threaded = new TlsNetwork(directory, settings)) {
            Node one = threaded.node(1, "require");
            Node two = threaded.node(2, "require");
            threaded.untilFlowing(one.from(2), two.from(1), threaded.client("require").echoes);
            threaded.client("off");
            threaded.until(() -> threaded.hasLogged("client", "plain text refused"));
            assertThat(one.callers).containsExactly(ALICE);
        }
    }

    @Test
    void aLongFrameReportsProgress() {
        Node one = network.node(1, "require");
        Node two = network.node(2, "require");
        UnsafeBuffer frame = new UnsafeBuffer(new byte[one.transport.maxFrameLength()]);
        TlsNetwork.writeEnvelope(frame, TlsNetwork.CLUSTER, 1);
        network.until(() -> one.transport.send(2, frame, 0, frame.capacity()));
        network.until(() -> two.longFrames == 1);
        assertThat(two.progressReports).isGreaterThan(1);
    }
}
