package io.balsa.server.admin;

import static io.balsa.api.Identity.Role.READ;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TestCertificates;
import io.balsa.internal.security.TestCertificates.Issued;
import io.balsa.redis.LoggedLines;
import io.balsa.server.node.RunningNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Objects;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who gets what from the admin port in each security mode. */
class AdminTlsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final SocketFactory PLAIN = SocketFactory.getDefault();
    private static final String OK = "HTTP/1.1 200";

    private final LoggedLines log = new LoggedLines("io.balsa.admin");

    @TempDir
    private Path folder;

    private TestCertificates authority;
    private int port;
    private Issued own;
    private RunningNode node;
    private Credentials credentials;

    @BeforeEach
    void start() throws IOException {
        authority = new TestCertificates(folder, "test");
        own = authority.member(1);
        port = FreePorts.udp(1).getFirst();
        node = RunningNode.start(BalsaConfig.load(write("require")));
        credentials = Credentials.open(Objects.requireNonNull(node.node().config()));
        await().atMost(PATIENCE).until(() -> get(PLAIN, "/readyz").startsWith(OK));
    }

    /** Nothing is reloaded unless a test says so, and then every port must follow at once. */
    private Path write(String mode) {
        Path file = folder.resolve("node.conf");
        TestCertificates.write(
                file,
                """
                balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:%d" }] }
                balsa.node.id = 1
                balsa.transport.driver.directory = "%s"
                balsa.server.port = 0
                """.formatted(port, folder.resolve("driver")) + own.hocon(mode) + "balsa.security.reload-every = 1d\n");
        return file;
    }

    @AfterEach
    void stop() {
        credentials.close();
        node.close();
        log.close();
    }

    private String get(SocketFactory sockets, String path) throws IOException {
        InetSocketAddress address = Objects.requireNonNull(node.adminAddress());
        try (Socket socket = sockets.createSocket(address.getAddress(), address.getPort())) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private String metrics(Issued client) throws IOException {
        return get(client.context().getSocketFactory(), "/metrics");
    }

    private SocketFactory withoutCertificate() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("ca", credentials.current().authorities().getFirst());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    @Test
    void underRequireMetricsNeedACertificateAndProbesDoNot() throws IOException, GeneralSecurityException {
        assertThat(metrics(authority.client("prometheus", READ)))
                .startsWith(OK)
                .containsPattern("(?m)^balsa_certificate_expiry_timestamp_seconds [1-9]")
                .containsPattern("(?m)^balsa_certificate_reload_failed 0");
        assertThat(metrics(own)).startsWith(OK);
        assertThat(get(withoutCertificate(), "/livez")).startsWith(OK);

        assertThat(get(PLAIN, "/metrics")).startsWith("HTTP/1.1 403").contains("plain text refused: use https://");
        assertThat(get(withoutCertificate(), "/metrics"))
                .startsWith("HTTP/1.1 403")
                .contains("no certificate");
        assertThat(metrics(authority.member(2))).startsWith("HTTP/1.1 403").contains("not a current member");
        Issued ofOtherCluster = authority.issue(
                "balsa://other/client/a/read",
                credentials.current().chain().getFirst().getNotAfter().toInstant());
        assertThat(metrics(ofOtherCluster)).startsWith("HTTP/1.1 403").contains("wrong id");
        assertThatThrownBy(() -> metrics(authority.expiredClient("old", READ))).isInstanceOf(SSLException.class);
        Issued stranger = new TestCertificates(folder, "test").client("a", READ).trust(authority);
        assertThatThrownBy(() -> metrics(stranger)).isInstanceOf(SSLException.class);

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                log.containing("the admin port refused").toString())
                        .contains("plain text refused", "no certificate", "wrong id", "expired", "unknown authority"));
    }

    @Test
    void aDeniedClientLosesTheAdminAndRedisPorts() throws IOException {
        Issued client = authority.client("prometheus", READ);
        SocketFactory sockets = client.context().getSocketFactory();
        assertThat(get(sockets, "/metrics")).startsWith(OK);
        InetSocketAddress redis = node.address();
        try (Socket open = sockets.createSocket(redis.getAddress(), redis.getPort())) {
            open.setSoTimeout((int) PATIENCE.toMillis());
            open.getOutputStream().write("PING\r\n".getBytes(UTF_8));
            assertThat(open.getInputStream().readNBytes(7)).asString(UTF_8).isEqualTo("+PONG\r\n");

            Files.writeString(write("require"), "balsa.security.denied += prometheus", StandardOpenOption.APPEND);
            credentials.reload();

            assertThat(get(sockets, "/metrics")).startsWith("HTTP/1.1 403").contains("denied: client prometheus");
            assertThat(open.getInputStream().readAllBytes()).isEmpty();
        }
        try (Socket again = sockets.createSocket(redis.getAddress(), redis.getPort())) {
            again.setSoTimeout((int) PATIENCE.toMillis());
            assertThat(again.getInputStream().readAllBytes()).asString(UTF_8).contains("certificate refused: denied");
        }
        assertThat(metrics(own)).startsWith(OK);
    }

    @Test
    void thePortFollowsTheModeAndTheAuthorities() throws IOException {
        SocketFactory reader = authority.client("prometheus", READ).context().getSocketFactory();
        assertThat(get(reader, "/metrics")).startsWith(OK);
        TestCertificates next = new TestCertificates(folder, "test");
        own.trust(authority, next).replaceWith(next.member(1)).trust(next);
        credentials.reload();
        assertThat(metrics(next.client("prometheus", READ))).startsWith(OK);
        assertThatThrownBy(() -> metrics(authority.client("prometheus", READ).trust(next)))
                .isInstanceOf(SSLException.class);

        write("prefer");
        credentials.reload();
        assertThat(get(PLAIN, "/metrics")).startsWith(OK);
        assertThat(metrics(own)).startsWith(OK);
        TestCertificates.write(own.key(), "");
        credentials.reload();
        assertThat(get(PLAIN, "/metrics")).containsPattern("(?m)^balsa_certificate_reload_failed 1");

        write("off");
        credentials.reload();
        assertThat(get(PLAIN, "/metrics")).containsPattern("(?m)^balsa_certificate_expiry_timestamp_seconds .Inf");
        assertThatThrownBy(() -> get(reader, "/metrics")).isInstanceOf(SSLException.class);
    }
}
