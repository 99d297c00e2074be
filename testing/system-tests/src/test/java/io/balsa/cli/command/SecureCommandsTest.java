package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.api.Identity.Role;
import io.balsa.cli.client.RedisClient;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.TestCertificates;
import io.balsa.internal.security.TestCertificates.Issued;
import io.balsa.server.host.RunningHost;
import io.balsa.server.node.RunningNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The command line against nodes and hosts with TLS. */
@Tag("thorough")
class SecureCommandsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private TestCertificates authority;
    private List<Integer> raftPorts = List.of();
    private List<Integer> redisPorts = List.of();

    @BeforeEach
    void create() {
        authority = new TestCertificates(folder, "test");
    }

    private void plan(int members) throws IOException {
        raftPorts = FreePorts.udp(members);
        redisPorts = FreePorts.tcp(members);
    }

    private Path write(String name, int id, String security) {
        String members = IntStream.range(0, raftPorts.size())
                .mapToObj(i -> "{ id = %d, address = \"127.0.0.1:%d\" }".formatted(i + 1, raftPorts.get(i)))
                .collect(Collectors.joining(","));
        Path file = folder.resolve(name);
        TestCertificates.write(
                file, """
                    balsa.cluster { name = test, members = [%s] }
                    balsa.node.id = %d
                    balsa.transport.driver.directory = "%s"
                    balsa.server.port = %d
                    """.formatted(members, id, folder.resolve("driver" + id), redisPorts.get(id - 1)) + security);
        return file;
    }

    private static String run(String command, Path file, Issued... client) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(List.of("--config", file.toString()));
        for (Issued one : client) {
            words.addAll(List.of("--cert", "" + one.certificate(), "--key", "" + one.key()));
            words.addAll(List.of("--cacert", "" + one.authorities()));
        }
        return Operator.run(words.toArray(String[]::new));
    }

    private static void awaitStatus(Path file, String... patterns) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            String status = run("status", file);
            for (String pattern : patterns) {
                assertThat(status).containsPattern(pattern);
            }
        });
    }

    @Test
    void statusListsWhoStillSpeaksPlainText() throws IOException {
        plan(2);
        Issued own = authority.member(1);
        Path first = write("node1.conf", 1, own.hocon("prefer"));
        Path second = write("node2.conf", 2, "balsa.security.reload-every = 20ms");
        try (RunningNode one = RunningNode.start(BalsaConfig.load(first));
                RunningNode two = RunningNode.start(BalsaConfig.load(second))) {
            try (RedisClient plain = new RedisClient(one.address(), PATIENCE)) {
                assertThat(plain.call("PING")).isEqualTo("PONG");
                awaitStatus(
                        first,
                        "all members are healthy",
                        "1 +prefer .* member 2, 1 Redis client\n",
                        "2 +off .* everyone");
            }
            write("node2.conf", 2, authority.member(2).hocon("prefer"));
            awaitStatus(first, "1 +prefer .* none", "2 +prefer .* none");

            own.replaceWith(authority.member(2));
            awaitStatus(second, "node 1 keeps its previous security settings: .*wrong id");
        }
    }

    @Test
    void commandsUseTheNodesCertificateOrTheOneGivenAndNameEachFailure() throws IOException {
        plan(1);
        Path file = write("node1.conf", 1, authority.member(1).hocon("require"));
        Path plain = write("plain.conf", 1, "");
        Issued reader = authority.client("reader", Role.READ);
        try (RunningNode node = RunningNode.start(BalsaConfig.load(file))) {
            awaitStatus(file, "all members are healthy", "1 +require .* none");
            assertThat(run("status", plain, reader)).contains("all members are healthy");
            assertThat(run("member list", plain, reader)).contains("127.0.0.1:" + raftPorts.getFirst());
            assertThat(run("leader transfer", plain, reader)).contains("role operate");

            assertThat(run("status", plain)).contains("plain text refused");
            assertThat(run("status", plain, authority.expiredClient("old", Role.READ)))
                    .contains("expired: ");
            TestCertificates other = new TestCertificates(folder, "test");
            assertThat(run("status", plain, other.client("a", Role.READ))).contains("unknown authority: ");
            assertThat(run("status", plain, other.client("a", Role.READ).trust(authority)))
                    .contains("unknown authority: ");
            assertThat(run("doctor", plain, other.client("a", Role.READ)))
                    .contains("unknown authority: the certificate of member 1");
            assertThat(run("doctor", plain, other.client("a", Role.READ).trust(authority)))
                    .contains("unknown authority: the peer refused");
            assertThat(run("doctor", plain, authority.member(2))).contains("wrong id");
            assertThat(run("status --key k", plain)).contains("--key needs --cert");
        }
    }

    @Test
    void commandsReachAHost() throws IOException {
        plan(1);
        Path file = write("host1.conf", 1, authority.member(1).hocon("require"));
        try (RunningHost host = RunningHost.start(BalsaConfig.load(file))) {
            assertThat(run("group create --type kv orders", file))
                    .contains("orders")
                    .doesNotContain("balsa:");
            Issued reader = authority.client("reader", Role.READ);
            assertThat(run("group list", write("plain.conf", 1, ""), reader)).contains("orders");
            assertThat(run("status", file)).containsPattern("1 +require .* none");
        }
    }

    @Test
    void everyCommandThatWaitsForAClusterHasTheOptions() {
        List<CommandLine> commands = new ArrayList<>(List.of(RootCommand.commandLine()));
        for (int i = 0; i < commands.size(); i++) {
            commands.addAll(commands.get(i).getSubcommands().values());
        }
        assertThat(commands.stream().map(CommandLine::getCommandSpec))
                .filteredOn(spec -> spec.findOption("--timeout") != null && spec.findOption("--config") != null)
                .isNotEmpty()
                .allSatisfy(spec -> assertThat(spec.findOption("--cacert"))
                        .as(spec.qualifiedName())
                        .isNotNull());
    }
}
