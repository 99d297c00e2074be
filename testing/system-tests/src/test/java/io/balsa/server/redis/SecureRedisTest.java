package io.balsa.server.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.api.Identity.Role;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import io.balsa.internal.security.TestCertificates;
import io.balsa.internal.security.TestCertificates.Issued;
import io.balsa.redis.Conversation;
import io.balsa.redis.Trust;
import io.balsa.server.node.RunningNode;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.api.StatefulRedisConnection;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.exceptions.JedisAccessControlException;

/** Real clients against a real cluster of three nodes that requires TLS. */
@Tag("thorough")
class SecureRedisTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String PASSWORD = "correct-horse";

    private static final List<BalsaConfig> CONFIGS = new ArrayList<>();
    private static final List<RunningNode> NODES = new ArrayList<>();

    @TempDir
    static Path folder;

    private static Issued operator;

    @BeforeAll
    static void startCluster() throws IOException {
        TestCertificates authority = new TestCertificates(folder, "test");
        operator = authority.client("admin", Role.OPERATE);
        List<Integer> ports = FreePorts.udp(3);
        for (int id = 1; id <= 3; id++) {
            String text = """
                balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:%d" },
                  { id = 2, address = "127.0.0.1:%d" }, { id = 3, address = "127.0.0.1:%d" }] }
                balsa.node.id = %d
                balsa.journal.directory = "%s"
                balsa.transport.driver.directory = "%s"
                balsa.server { port = 0, farewell = 0s, password-iterations = 1000 }
                balsa.admin.enabled = false
                """.formatted(
                            ports.get(0), ports.get(1), ports.get(2), id, data(id), folder.resolve("driver" + id));
            CONFIGS.add(BalsaConfig.parse(text + authority.member(id).hocon("require"), "test"));
            NODES.add(RunningNode.start(CONFIGS.getLast()));
        }
        try (Conversation admin = operate(1)) {
            String rules = "acl setuser app on >" + PASSWORD + " ~app:* +@all -@admin";
            await().atMost(PATIENCE).until(() -> admin.ask(rules).equals("+OK"));
        }
    }

    @AfterAll
    static void stopCluster() {
        NODES.parallelStream().forEach(RunningNode::close);
    }

    private static Path data(int id) {
        return folder.resolve("data" + id);
    }

    private static int port(int id) {
        return NODES.get(id - 1).address().getPort();
    }

    private static Conversation operate(int id) throws IOException {
        return new Conversation(port(id), operator.context());
    }

    private static Conversation connect(int id) throws IOException {
        return new Conversation(port(id), Trust.only(operator.authorities()));
    }

    @Test
    void redisCliConnectsWithAPasswordOrACertificate() throws Exception {
        String tls = "--tls --cacert " + operator.authorities();
        String user = tls + " --user app --pass " + PASSWORD;
        assertThat(redisCli(user + " set app:cli v")).isEqualTo("OK");
        assertThat(redisCli(user + " -3 get app:cli")).isEqualTo("v");
        assertThat(redisCli(user + " get other")).startsWith("NOPERM");
        assertThat(redisCli(tls + " --cert " + operator.certificate() + " --key " + operator.key() + " acl whoami"))
                .isEqualTo("admin");
        assertThat(redisCli(tls + " get app:cli")).startsWith("NOAUTH");
        assertThat(redisCli("get app:cli")).startsWith("ERR plain text refused");
    }

    private static String redisCli(String arguments) {
        return Program.optional("redis-cli", "--no-auth-warning", "-p", port(2), arguments.split(" "))
                .run()
                .strip();
    }

    @Test
    void jedisConnectsInBothProtocols() throws Exception {
        Path trustStore = folder.resolve("trust.p12");
        char[] storePassword = "changeit".toCharArray();
        try (OutputStream out = Files.newOutputStream(trustStore)) {
            Trust.store(operator.authorities()).store(out, storePassword);
        }
        for (RedisProtocol protocol : RedisProtocol.values()) {
            DefaultJedisClientConfig config = DefaultJedisClientConfig.builder()
                    .sslOptions(redis.clients.jedis.SslOptions.builder()
                            .truststore(trustStore.toFile(), storePassword)
                            .build())
                    .user("app")
                    .password(PASSWORD)
                    .protocol(protocol)
                    .timeoutMillis((int) PATIENCE.toMillis())
                    .build();
            try (Jedis jedis = new Jedis(new HostAndPort("localhost", port(3)), config)) {
                assertThat(jedis.set("app:jedis", protocol.name())).isEqualTo("OK");
                assertThat(jedis.get("app:jedis")).isEqualTo(protocol.name());
                assertThat(jedis.aclWhoAmI()).isEqualTo("app");
                assertThatThrownBy(() -> jedis.get("other")).isInstanceOf(JedisAccessControlException.class);
            }
        }
    }

    @Test
    void lettuceConnectsByItsUri() {
        RedisURI uri = RedisURI.create("rediss://app:" + PASSWORD + "@localhost:" + port(1));
        SslOptions ssl = SslOptions.builder()
                .trustManager(operator.authorities().toFile())
                .build();
        RedisClient client = RedisClient.create(uri);
        client.setOptions(ClientOptions.builder().sslOptions(ssl).build());
        try (StatefulRedisConnection<String, String> connection = client.connect()) {
            assertThat(connection.sync().set("app:lettuce", "v")).isEqualTo("OK");
            assertThat(connection.sync().get("app:lettuce")).isEqualTo("v");
            assertThatThrownBy(() -> connection.sync().get("other")).hasMessageStartingWith("NOPERM");
        } finally {
            client.shutdown(Duration.ZERO, PATIENCE);
        }
    }

    @Test
    void aChangeOnOneNodeReachesConnectionsOnTheOthers() throws IOException {
        try (Conversation admin = operate(1);
                Conversation second = connect(2);
                Conversation third = connect(3)) {
            assertThat(admin.ask("acl setuser temp on >one +get ~k")).isEqualTo("+OK");
            assertThat(second.askAll("auth temp one", "get k")).isEqualTo("nil");
            assertThat(admin.ask("acl setuser temp >two <one resetkeys")).isEqualTo("+OK");
            assertThat(third.ask("auth temp one")).startsWith("-WRONGPASS");
            assertThat(third.ask("auth temp two")).isEqualTo("+OK");
            await().atMost(PATIENCE).until(() -> second.ask("get k").startsWith("-NOPERM"));

            assertThat(admin.ask("acl deluser temp")).isEqualTo(":1");
            assertThat(second.receive()).isEqualTo(Conversation.CLOSED);
            assertThat(third.receive()).isEqualTo(Conversation.CLOSED);
        }
    }

    @Test
    void usersSurviveARestartAndNoFileHoldsAPassword() throws IOException {
        int id;
        try (Conversation first = operate(1)) {
            // A follower, so that the restart needs no election.
            id = first.ask("info raft").contains("leader_id:3") ? 2 : 3;
        }
        try (Conversation admin = operate(id)) {
            assertThat(admin.askAll(
                            "multi", "acl setuser early on >battery-staple", "set app:mark visible-value", "exec"))
                    .isEqualTo("[+OK, +OK]");
            admin.askAll("acl users", "bgsave");
            await().atMost(PATIENCE).until(() -> !admin.ask("info raft").contains("snapshot_index:0"));
            assertThat(admin.ask("acl setuser late on >tr0ub4dor-x >tr0ub4dor-y <tr0ub4dor-x"))
                    .isEqualTo("+OK");
        }
        NODES.get(id - 1).close();
        assertOnlyHashesIn(data(id));

        NODES.set(id - 1, RunningNode.start(CONFIGS.get(id - 1)));
        try (Conversation client = connect(id)) {
            await().atMost(PATIENCE)
                    .until(() -> client.ask("auth late tr0ub4dor-x"), reply -> reply.startsWith("-WRONGPASS"));
            assertThat(client.ask("auth late tr0ub4dor-y")).isEqualTo("+OK");
            assertThat(client.ask("auth early battery-staple")).isEqualTo("+OK");
        }
    }

    private static void assertOnlyHashesIn(Path directory) throws IOException {
        List<Path> withHashes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String content = new String(Files.readAllBytes(file), ISO_8859_1);
                for (String password : List.of(PASSWORD, "battery-staple", "tr0ub4dor")) {
                    assertThat(content.contains(password))
                            .as("%s in %s", password, file)
                            .isFalse();
                }
                if (content.contains("pbkdf2-sha256$") && content.contains("visible-value")) {
                    withHashes.add(file);
                }
            }
        }
        assertThat(withHashes).as("the journal and a snapshot").hasSizeGreaterThanOrEqualTo(2);
    }
}
