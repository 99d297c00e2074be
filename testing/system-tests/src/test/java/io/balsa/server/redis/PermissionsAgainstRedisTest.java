package io.balsa.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cli.process.FreePorts;
import io.balsa.harness.Program;
import io.balsa.redis.Conversation;
import io.balsa.redis.Served;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** For every command that both know, a real Redis and this server must agree on its categories and on what it needs of its keys. */
@Tag("thorough")
class PermissionsAgainstRedisTest {
    /** The user may read the key 1 and write the key 2. A key that is a number can also be the count of the keys that follow. */
    private static final String RULES = "on nopass allcommands allchannels %R~1 %W~2 ~3";

    /** Commands that would end or disturb the transaction. */
    private static final Set<String> NOT_QUEUED = Set.of("multi", "exec", "discard", "quit", "reset");

    @TempDir
    Path directory;

    @Test
    void categoriesAndKeyPermissionsAreEqual() throws Exception {
        int port = FreePorts.tcp(1).getFirst();
        Program.optional("redis-server", "--bind", "127.0.0.1", "--port", port, "--save", "")
                .in(directory)
                .start();
        try (Served served = new Served();
                Conversation redis = await().atMost(Duration.ofSeconds(60))
                        .ignoreExceptions()
                        .until(() -> new Conversation(port), Objects::nonNull);
                Conversation balsa = new Conversation(served.port())) {
            assumeTrue(redis.ask("info server").contains("redis_version:7."), "redis-server is not version 7");
            Set<String> common = commands(balsa, "fast", "slow");
            common.retainAll(commands(redis, "fast", "slow"));
            assertThat(common).hasSizeGreaterThan(170);
            for (String category : list(balsa.ask("acl cat"))) {
                assertThat(commands(balsa, category).stream().filter(common::contains))
                        .as(category)
                        .containsExactlyElementsOf(commands(redis, category).stream()
                                .filter(common::contains)
                                .toList());
            }
            common.removeAll(NOT_QUEUED);
            common.removeIf(name -> name.contains("|"));
            Map<String, Boolean> expected = refusals(redis, common);
            Map<String, Boolean> actual = refusals(balsa, common);
            // Some commands have gained arguments since Redis 7.0.
            actual.keySet().retainAll(expected.keySet());
            assertThat(actual).hasSizeGreaterThan(3000).containsValues(true, false);
            assertThat(actual.entrySet()).allMatch(expected.entrySet()::contains);
        }
    }

    private static Set<String> commands(Conversation server, String... categories) throws IOException {
        Set<String> names = new TreeSet<>();
        for (String category : categories) {
            names.addAll(list(server.ask("acl cat " + category)));
        }
        return names;
    }

    private static List<String> list(String reply) {
        return reply.equals("[]")
                ? List.of()
                : List.of(reply.substring(1, reply.length() - 1).split(", "));
    }

    /** Whether each request of a valid length is refused. Inside a transaction, permissions are checked and nothing runs. */
    private static Map<String, Boolean> refusals(Conversation server, Set<String> commands) throws IOException {
        assertThat(server.askAll("acl setuser u " + RULES, "auth u x")).isEqualTo("+OK");
        Map<String, Boolean> refused = new TreeMap<>();
        for (String command : commands) {
            List<String> lines = requests(command);
            server.ask("multi");
            server.send(String.join("\r\n", lines));
            for (String line : lines) {
                String reply = server.receive();
                if (!reply.startsWith("-ERR wrong number")) {
                    refused.put(line, reply.startsWith("-NOPERM"));
                }
            }
            server.ask("discard");
        }
        return refused;
    }

    /** Each kind of key in each of the first four places. */
    private static List<String> requests(String command) {
        List<String> lines = new ArrayList<>();
        for (String key : List.of("1", "2", "3", "4")) {
            for (String words :
                    List.of("K", "K 3", "3 K", "K 3 3", "3 K 3", "3 3 K", "1 K", "2 3 K", "3 1 K", "K 1 3")) {
                lines.add(command + " " + words.replace("K", key));
            }
            for (String words : List.of("K 3 3 3", "3 K 3 3", "3 3 K 3", "3 2 3 K", "K 3 get", "K 3 3 3 3")) {
                lines.add(command + " " + words.replace("K", key));
            }
        }
        return lines;
    }
}
