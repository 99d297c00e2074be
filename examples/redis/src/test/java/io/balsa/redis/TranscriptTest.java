package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Conversations with a real Redis, answer for answer. A file in {@code src/test/resources/redis} has commands, and under each, indented, the
 * lines of its answer. {@code -Dredis.port=6379} holds them against the Redis at that port, which is emptied.
 */
class TranscriptTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "bits",
                "combinations",
                "digests",
                "expiry",
                "hashes",
                "lists",
                "numbers",
                "positions",
                "sets",
                "sorted-sets",
                "transactions",
                "users"
            })
    void answersAsRedisDoes(String name) throws Exception {
        List<String> commands = new ArrayList<>();
        List<String> answers = new ArrayList<>();
        read(name, commands, answers);
        try (Served served = new Served()) {
            String said = say(Integer.getInteger("redis.port", served.port()), commands);
            assertThat(said.replace("\r\n", "\n")).isEqualTo(String.join("\n", answers) + "\n");
        }
    }

    private static void read(String name, List<String> commands, List<String> answers) throws IOException {
        try (InputStream file =
                Objects.requireNonNull(TranscriptTest.class.getResourceAsStream("/redis/" + name + ".txt"))) {
            for (String line : new String(file.readAllBytes(), ISO_8859_1).split("\n")) {
                if (line.startsWith("  ")) {
                    answers.add(line.substring(2));
                } else if (!line.startsWith("#")) {
                    commands.add(line);
                }
            }
        }
    }

    private static String say(int port, List<String> commands) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(Served.PATIENCE_MS);
            String all = "flushall\r\n" + String.join("\r\n", commands) + "\r\nquit\r\n";
            socket.getOutputStream().write(all.getBytes(ISO_8859_1));
            String answers = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
            return answers.substring("+OK\r\n".length(), answers.length() - "+OK\r\n".length());
        }
    }
}
