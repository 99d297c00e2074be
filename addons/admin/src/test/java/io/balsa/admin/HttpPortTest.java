package io.balsa.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.CapturedLog;
import io.balsa.admin.HttpPort.Answer;
import io.balsa.config.AdminConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.security.Credentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class HttpPortTest {
    private static final int MOST = 4;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final CompletableFuture<Boolean> slowHasBegun = new CompletableFuture<>();
    private final CompletableFuture<String> slowAnswer = new CompletableFuture<>();
    private final CapturedLog log = new CapturedLog("io.balsa.admin");

    private HttpPort open(Duration timeout) throws IOException {
        AdminConfig config = new AdminConfig(true, "127.0.0.1", 0, List.of(), MOST, timeout.toNanos());
        HttpPort port = new HttpPort(
                new ServerSocket(0, 100, InetAddress.getLoopbackAddress()),
                config,
                new AdminAccess(Credentials.open(SecurityConfig.OFF), id -> false),
                this::answer);
        port.start();
        opened.add(port);
        return port;
    }

    private HttpPort open() throws IOException {
        return open(Duration.ofHours(1));
    }

    private Answer answer(HttpPort.Request request) {
        return switch (request.path()) {
            case "/fail" -> throw new IllegalStateException("a bug");
            case "/slow" -> {
                slowHasBegun.complete(true);
                yield new Answer(200, HttpPort.TEXT, slowAnswer.join());
            }
            default -> new Answer(200, HttpPort.TEXT, request.path());
        };
    }

    private Socket send(HttpPort port, String text) throws IOException {
        Socket socket = new Socket(port.address().getAddress(), port.address().getPort());
        opened.add(socket);
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(text.getBytes(UTF_8));
        return socket;
    }

    private static String rest(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }

    @AfterEach
    void close() throws Exception {
        slowAnswer.complete("");
        log.close();
        for (AutoCloseable closeable : opened) {
            closeable.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "GET /half HTTP/1.1\r\nHo"})
    void idleConnectionsMakeRoomForAProbe(String sentByTheIdle) throws IOException {
        HttpPort port = open();
        for (int i = 0; i < 3 * MOST; i++) {
            send(port, sentByTheIdle);
        }

        assertThat(rest(send(port, "GET /livez HTTP/1.1\r\n\r\n")))
                .startsWith("HTTP/1.1 200 OK\r\n")
                .endsWith("\r\n\r\n/livez");
        await().until(() -> !log.containing("closes idle ones").isEmpty());
        assertThat(log.containing("closes idle ones"))
                .singleElement()
                .asString()
                .contains("max-connections");
    }

    @Test
    void aRequestThatIsBeingAnsweredIsNotClosedForOthers() throws IOException {
        HttpPort port = open();
        Socket slow = send(port, "GET /slow HTTP/1.1\r\n\r\n");
        slowHasBegun.join();
        Socket oldestIdle = send(port, "");
        for (int i = 0; i < MOST; i++) {
            send(port, "");
        }
        assertThat(rest(oldestIdle)).isEmpty();

        slowAnswer.complete("late");

        assertThat(rest(slow)).endsWith("late");
    }

    @Test
    void aSilentClientIsClosedAfterTheTimeout() throws IOException {
        assertThat(rest(send(open(Duration.ofMillis(20)), ""))).isEmpty();
    }

    @Test
    void aFailureIsAnsweredAndLogged() throws IOException {
        assertThat(rest(send(open(), "GET /fail HTTP/1.1\r\n\r\n"))).startsWith("HTTP/1.1 500");
        await().untilAsserted(
                        () -> assertThat(log.containing("could not answer")).hasSize(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PING", "GET /%zz HTTP/1.1", "GET / HTTP/1.1\r\nno colon", "GET / HTTP/1.1\r\nA: b\rc"})
    void whatIsNoRequestIsToldSo(String head) throws IOException {
        assertThat(rest(send(open(), head + "\r\n\r\n"))).startsWith("HTTP/1.1 400");
    }

    @Test
    void theClientOfTheJdkUnderstandsIt() throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + open().address().getPort() + "/a%20b?query");
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest.Builder request = HttpRequest.newBuilder(uri);
            HttpResponse.BodyHandler<String> text = HttpResponse.BodyHandlers.ofString();
            assertThat(client.send(request.GET().build(), text).body()).isEqualTo("/a b");
            assertThat(client.send(request.HEAD().build(), text).body()).isEmpty();
            HttpRequest.BodyPublisher body = HttpRequest.BodyPublishers.ofByteArray(new byte[1 << 20]);
            assertThat(client.send(request.POST(body).build(), text).statusCode())
                    .isEqualTo(200);
        }
    }
}
