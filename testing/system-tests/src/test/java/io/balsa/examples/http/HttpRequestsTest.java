package io.balsa.examples.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.process.FreePorts;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One server, with callers that keep their connections and repeat nothing by themselves. */
@Tag("thorough")
@Timeout(300)
class HttpRequestsTest {
    private final int port = FreePorts.tcp(1).getFirst();
    private Program front;

    HttpRequestsTest() throws IOException {}

    private final class Caller implements AutoCloseable {
        private final Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        private final BufferedReader in =
                new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));

        Caller() throws IOException {}

        /** The status and the body, once the cluster has answered. Each character of the path is one byte. */
        String ask(String method, String path) {
            return await().atMost(Duration.ofMinutes(2))
                    .pollDelay(Duration.ZERO)
                    .until(() -> askOnce(method, path), response -> !response.matches("50[34].*"));
        }

        private String askOnce(String method, String path) throws IOException {
            String request = "%s /accounts/%s HTTP/1.1\r\nHost: bank\r\nIdempotency-Key: %2$s\r\n\r\n";
            socket.getOutputStream().write(request.formatted(method, path).getBytes(ISO_8859_1));
            List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
            if (head.isEmpty()) {
                return "closed";
            }
            String status = head.getFirst().split(" ", -1)[1];
            return method.equals("HEAD") ? status : status + " " + in.readLine();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        String address = "127.0.0.1:" + FreePorts.udp(1).getFirst();
        Path file = Files.writeString(folder.resolve("node.conf"), """
            balsa.cluster { name = app, members = [{ id = 1, address = "%s" }] }
            balsa { node.id = 1, journal.directory = "%s", snapshots.min-free-space = 0 }
            """.formatted(address, folder.resolve("data")));
        front = Program.java(BankServer.class, file, port).started();
        front.awaitOutput("listening");
    }

    @Test
    void namesThatAreNotUtf8ShareNoAccount() throws IOException {
        try (Caller caller = new Caller()) {
            assertThat(caller.ask("POST", "J%F6rg/deposits?cents=5"))
                    .startsWith("400 ")
                    .contains("UTF-8");
            assertThat(caller.ask("POST", "J%FCrg/withdrawals?cents=5")).startsWith("400 ");
            assertThat(caller.ask("POST", "J%C3%B6rg/deposits?cents=7")).isEqualTo("200 7");
            assertThat(caller.ask("GET", "J\u00f6rg/balance")).startsWith("400 ");
            assertThat(caller.ask("GET", "J\u00c3\u00b6rg/balance")).isEqualTo("200 7");
            assertThat(caller.ask("GET", "J%EF%BF%BDrg/balance")).isEqualTo("200 0");
            assertThat(caller.ask("POST", "a+b/deposits?cents=3")).isEqualTo("200 3");
            assertThat(caller.ask("GET", "a%20b/balance")).isEqualTo("200 0");
            assertThat(caller.ask("GET", "a%2Bb/balance")).isEqualTo("200 3");
        }
    }

    @Test
    void threeHundredCallersKeepTheirConnectionsAndMaySendHead() throws IOException {
        List<Caller> callers = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            callers.add(CleanUp.later(new Caller()));
            assertThat(callers.getLast().ask("GET", "ann/balance")).isEqualTo("200 0");
        }
        for (Caller caller : callers) {
            assertThat(caller.ask("GET", "ann/balance")).isEqualTo("200 0");
        }

        Caller caller = callers.getFirst();
        assertThat(caller.ask("HEAD", "ann/balance")).isEqualTo("200");
        assertThat(caller.ask("HEAD", "ann/deposits?cents=1")).isEqualTo("404");
        assertThat(caller.ask("GET", "ann/balance")).isEqualTo("200 0");
        assertThat(front.output()).doesNotContain("HEAD");
    }
}
