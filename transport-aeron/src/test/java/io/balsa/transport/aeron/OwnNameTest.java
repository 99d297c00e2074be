package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.CapturedLog;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.TransportException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A new pod starts before DNS has its address. No name is known here until the hosts file exists. */
@Timeout(120)
class OwnNameTest {
    private static final String HOSTS_FILE = "jdk.net.hosts.file";

    @TempDir
    private Path directory;

    private final int port = AeronFixture.freePorts(1)[0];

    @BeforeEach
    void useHostsFile() {
        System.setProperty(HOSTS_FILE, directory.resolve("hosts").toString());
    }

    @AfterEach
    void forgetHostsFile() {
        System.clearProperty(HOSTS_FILE);
    }

    @Test
    void aNodeWaitsUntilItsNameIsKnown() throws IOException {
        assertWaits("", "is unknown");
    }

    @Test
    void aNodeWaitsForTheNameOfItsBindAddress() throws IOException {
        assertWaits("udp.bind-address = pod", "is unknown");
    }

    @Test
    void aNodeWaitsWhileItsNameHasTheAddressOfAnEarlierPod() throws IOException {
        publish("203.0.113.77");
        assertWaits("", "203.0.113.77");
    }

    @Test
    void theWaitHasALimit() {
        assertThatThrownBy(() -> openAndClose("links.resolve-timeout = 30ms"))
                .isInstanceOf(TransportException.class)
                .hasMessageContaining("is unknown");
    }

    private void assertWaits(String settings, String warning) throws IOException {
        try (CapturedLog log = new CapturedLog("io.balsa.transport.aeron")) {
            CompletableFuture<Void> start = CompletableFuture.runAsync(() -> openAndClose(settings));
            await().atMost(Duration.ofMinutes(1))
                    .until(() ->
                            start.isDone() || !log.containing("resolve-timeout").isEmpty());

            publish("127.0.0.1");

            start.join();
            assertThat(log.containing("resolve-timeout"))
                    .singleElement()
                    .asString()
                    .contains(warning);
        }
    }

    private void publish(String address) throws IOException {
        Path next = Files.writeString(directory.resolve("next"), address + " pod\n");
        Files.move(next, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }

    private void openAndClose(String settings) {
        AeronConfig config = AeronConfig.of("balsa.transport { links.resolve-every = 10ms\n" + settings + " }");
        Membership members = Membership.of(List.of(new Member(1, "pod:" + port, 1)));
        AeronTransport.open(new NodeIdentity("test", 0, 1), members, 1, config).close();
    }
}
