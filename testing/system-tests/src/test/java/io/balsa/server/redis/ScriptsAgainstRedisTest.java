package io.balsa.server.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.process.FreePorts;
import io.balsa.harness.Program;
import io.balsa.redis.Served;
import io.balsa.redis.resp.ReplyWriter;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends the scripts of {@code differential.txt} to a real Redis and to this server, in both protocols. The replies must be the same bytes. */
@Tag("thorough")
class ScriptsAgainstRedisTest {
    /** Returns the types and all digits of an expression's values, or its error. */
    private static final String SHOW = "local function show(v, depth) "
            + "if type(v) == 'number' then return string.format('number %.17g', v) end "
            + "if type(v) == 'function' then return 'function' end "
            + "if type(v) ~= 'table' or depth > 8 then return type(v) .. ' ' .. tostring(v) end "
            + "local parts = {} "
            + "for k, e in next, v do parts[#parts + 1] = show(k, depth + 1) .. ' = ' .. show(e, depth + 1) end "
            + "return '{' .. table.concat(parts, ', ') .. '}' end "
            + "local function all(...) local shown = {} "
            + "for i = 1, select('#', ...) do shown[i] = show(select(i, ...), 0) end return shown end "
            + "return all(pcall(function() ";

    @TempDir
    Path directory;

    @Test
    void repliesAreEqual() throws Exception {
        int port = FreePorts.tcp(1).getFirst();
        // Redis compares strings by its locale.
        Program.optional("redis-server", "--bind", "127.0.0.1", "--port", port, "--save", "")
                .in(directory)
                .env("LC_ALL", "C")
                .start();
        try (Served served = new Served();
                Client redis = await().atMost(Duration.ofSeconds(60))
                        .ignoreExceptions()
                        .until(() -> new Client(port), Objects::nonNull);
                Client balsa = new Client(served.port())) {
            List<String> lines = lines(redis.send("info", "server").contains("redis_version:7.0."));
            assertThat(lines).hasSizeGreaterThan(500);
            assertThat(String.join("\n", differences(lines, redis, balsa))).isEmpty();
        }
    }

    private static List<String> lines(boolean isRedis70) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(ScriptsAgainstRedisTest.class.getResourceAsStream("differential.txt"))) {
            return new String(in.readAllBytes(), ISO_8859_1)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("# "))
                    .filter(line -> !line.startsWith(isRedis70 ? "8: " : "7: "))
                    .map(line -> line.replaceFirst("^[78]: ", "").replace("<nl>", "\n"))
                    .toList();
        }
    }

    private static List<String> differences(List<String> lines, Client redis, Client balsa) throws IOException {
        List<String> differences = new ArrayList<>();
        for (String protocol : List.of("2", "3")) {
            redis.send("hello", protocol);
            balsa.send("hello", protocol);
            for (String line : lines) {
                boolean isExpression = line.startsWith("= ") || line.startsWith("> ");
                if (isExpression && protocol.equals("3")) {
                    continue;
                }
                String body = line.startsWith("= ") ? "return " + line.substring(2) : line.substring(2);
                String script = isExpression ? SHOW + body + " end))" : line;
                String expected = redis.eval(script);
                String actual = balsa.eval(script);
                if (!actual.equals(expected) || isExpression && !expected.startsWith("*")) {
                    differences.add("%s\n  RESP%s of Redis: %s\n  RESP%s of Balsa: %s"
                            .formatted(line, protocol, expected, protocol, actual)
                            .replace("\r\n", " "));
                }
            }
        }
        return differences;
    }

    private static final class Client implements AutoCloseable {
        private static final String END = "end of the reply";

        private final Socket socket;
        private final InputStream in;

        Client(int port) throws IOException {
            socket = new Socket("127.0.0.1", port);
            socket.setSoTimeout(3 * Served.PATIENCE_MS);
            socket.setTcpNoDelay(true);
            in = new BufferedInputStream(socket.getInputStream());
        }

        /** The reply, and what the script left in its first key. */
        String eval(String script) throws IOException {
            String reply = send("eval", script, "2", "k1", "k2", "1234567890123456789", "007", "\377\0a");
            if (!script.contains("KEYS[1]")) {
                return reply;
            }
            String stored = send("mget", "k1");
            send("del", "k1", "k2");
            return reply + stored;
        }

        String send(String... words) throws IOException {
            ReplyWriter request = new ReplyWriter().array(words.length);
            for (String word : words) {
                request.bulk(word.getBytes(ISO_8859_1), 0, word.length());
            }
            socket.getOutputStream()
                    .write(request.array(2).bulk("echo").bulk(END).toByteArray());
            String end = "$" + END.length() + "\r\n" + END + "\r\n";
            StringBuilder reply = new StringBuilder();
            while (reply.indexOf(end, Math.max(0, reply.length() - end.length())) < 0) {
                int next = in.read();
                if (next < 0) {
                    throw new IOException("the connection ended after " + List.of(words));
                }
                reply.append((char) next);
            }
            return reply.substring(0, reply.length() - end.length());
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
