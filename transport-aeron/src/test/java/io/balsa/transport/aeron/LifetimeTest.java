package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportException;
import io.balsa.transport.aeron.AeronConfig.DriverMode;
import java.io.File;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What opening makes, closing removes, and what the user is told when opening fails. */
@Timeout(60)
class LifetimeTest {
    @TempDir
    Path parent;

    @Test
    void anEmbeddedTransportHasNoThreadAndLeavesNothing() {
        Set<Thread> before = threads();
        try (AeronFixture fixture = new AeronFixture(Configs.with(DriverMode.EMBEDDED, parent.toString()))) {
            Transport one = fixture.open(1);
            ClientTransport client = fixture.openClient();
            client.connect(fixture.membership().find(1).address());
            Turns.until(() -> Turns.turn(one, client) && client.isConnected());
            assertThat(parent).isNotEmptyDirectory();
            Set<Thread> more = threads();
            more.removeAll(before);
            assertThat(more).isEmpty();
        }
        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void aDedicatedDriverEndsItsThreadsAndLeavesNothing() {
        Set<Thread> before = threads();
        try (AeronFixture fixture = new AeronFixture(Configs.with(DriverMode.DEDICATED, parent.toString()))) {
            fixture.open(1);
            assertThat(threads()).hasSizeGreaterThan(before.size());
        }
        Set<Thread> more = threads();
        more.removeAll(before);
        assertThat(more).isEmpty();
        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void theOtherEndsLearnOfACloseBeforeTheLivenessTimeout() {
        try (AeronFixture fixture = new AeronFixture(Configs.withoutLivenessTimeout())) {
            Transport one = fixture.open(1);
            Transport two = fixture.open(2);
            one.connect(fixture.membership());
            two.connect(fixture.membership());
            ClientTransport client = fixture.openClient();
            client.connect(fixture.membership().find(1).address());
            Turns.until(() ->
                    Turns.turn(one, client) && Turns.turn(two, client) && client.isConnected() && Turns.send(two, 1));
            one.close();
            Turns.until(() -> Turns.turn(two, client) && !client.isConnected() && !Turns.send(two, 1));
            assertThat(client.isConnected()).isFalse();
            assertThat(Turns.send(two, 1)).isFalse();
        }
    }

    @Test
    void aPortInUseIsNamed() throws IOException {
        try (DatagramSocket taken = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            assertThatThrownBy(() -> open(address, Configs.with(DriverMode.EMBEDDED, parent.toString())))
                    .isInstanceOf(TransportException.class)
                    .hasMessageContaining("cannot listen at " + address + ": Address already in use. Is another");
        }
        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void anUnknownHostIsNamed() {
        assertThatThrownBy(() -> open("no-such-host.invalid:9001", Configs.fast()))
                .isInstanceOf(TransportException.class)
                .hasMessageContaining("the host \"no-such-host.invalid\" of no-such-host.invalid:9001 is unknown");
    }

    @Test
    void aMemberOfAnUnknownHostDoesNotKeepTheOthersApart() {
        try (AeronFixture fixture = new AeronFixture(Configs.fast())) {
            Transport one = fixture.open(1);
            Transport two = fixture.open(2);
            RecordedFrames heard = new RecordedFrames();
            Membership odd = Membership.of(List.of(
                    fixture.membership().find(1),
                    fixture.membership().find(2),
                    new Member(3, "no-such-host.invalid:9001", 1)));
            one.connect(odd);
            Turns.until(() -> Turns.turn(one, heard) && Turns.turn(two, heard) && Turns.send(one, 2));
            assertThat(Turns.send(one, 3)).isFalse();
        }
    }

    @Test
    void anExternalDriverThatDoesNotRunIsNamed() {
        AeronConfig config =
                Configs.with(DriverMode.EXTERNAL, parent.resolve("none").toString());
        assertThatThrownBy(() -> open("127.0.0.1:" + AeronFixture.freePorts(1)[0], config))
                .isInstanceOf(TransportException.class)
                .hasMessageContaining("no media driver runs at " + parent.resolve("none"));
    }

    /** {@link ProcessesTest} has those that live. */
    @Test
    void whatAKilledProcessLeftIsDeletedAtTheNextStart() throws IOException {
        Path killed = parent.resolve("balsa-test.0.1-1_4194999_1_1");
        Path killedEarly = parent.resolve("balsa-test.0.1-1_4194999_1_2");
        Path ofReleaseWithoutLocks = parent.resolve("balsa-test.0.1-1-4194999-1-1");
        Path replaced = parent.resolve("balsa-test.0.2-1_4194999_1_1");
        Path others = parent.resolve("balsa-backup-2027_01_03");
        for (Path directory : List.of(killed, killedEarly, ofReleaseWithoutLocks, replaced, others)) {
            Files.createDirectories(directory);
        }
        Files.createFile(killed.resolve("in-use"));
        Files.createFile(replaced.resolve("in-use"));
        Files.createFile(others.resolve("in-use"));
        Files.createDirectories(killed.resolve("driver"));
        try (AeronFixture fixture = new AeronFixture(Configs.with(DriverMode.EMBEDDED, parent.toString()))) {
            fixture.open(1);
        }
        assertThat(parent.toFile().list()).containsExactly(others.getFileName().toString());
    }

    @Test
    void aDirectoryOfAReleaseWithoutLocksStaysWhileItsDriverLives() throws IOException {
        AeronConfig config = Configs.with(DriverMode.EMBEDDED, parent.toString());
        try (AeronFixture fixture = new AeronFixture(config)) {
            fixture.open(1);
            File running = parent.toFile().listFiles()[0];
            Path unlocked = parent.resolve("balsa-test.0.1-1-4194999-1-1");
            Files.createDirectories(unlocked);
            Files.copy(running.toPath().resolve("driver/cnc.dat"), unlocked.resolve("cnc.dat"));
            DriverDirectory.deleteStale(parent, "test.0.1");
            assertThat(parent.toFile().list()).hasSize(2);
        }
    }

    private static void open(String address, AeronConfig config) {
        Membership alone = Membership.of(List.of(new Member(1, address, 1)));
        AeronTransport.open(new NodeIdentity("test", 0, 1), alone, 1, config).close();
    }

    /** Virtual threads have carriers, which come and go by themselves. */
    private static Set<Thread> threads() {
        Thread[] all = new Thread[Thread.activeCount() + 100];
        int count = Thread.enumerate(all);
        Set<Thread> found = new HashSet<>(Arrays.asList(all).subList(0, count));
        found.removeIf(thread -> thread.getName().startsWith("ForkJoinPool"));
        return found;
    }
}
