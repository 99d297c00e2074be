package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.Identity.Role;
import io.balsa.api.ResultWriter;
import io.balsa.api.RoleName;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.TestCertificates;
import io.balsa.internal.security.TestCertificates.Issued;
import io.balsa.journal.ChronicleJournal;
import io.balsa.server.host.RunningHost;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator's commands against nodes that are embedded in this process, and so have only their Raft ports. */
@Tag("thorough")
class EmbeddedCommandsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private final List<RaftNode> nodes = new ArrayList<>();
    private List<String> addresses = List.of();

    private static final class Nothing implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {}

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }

    @AfterEach
    void close() {
        nodes.parallelStream().forEach(RaftNode::close);
    }

    @Test
    void aClusterIsWatchedAndLedByItsOwnFileOrOneAddressUntilItLosesItsMajority() throws IOException {
        plan(2);
        Path file = start(1, "balsa.cluster.group-id = 7");
        start(2, "balsa.cluster.group-id = 7");
        String second = " --address " + addresses.get(1);
        assertThat(eventually(0, "status --config " + file, "all members are healthy"))
                .containsPattern("id +role +address +applied +lag +heard +note")
                .contains(addresses);
        eventually(0, "top --count 1 --output json" + second, "\"isWell\":true", "entriesPerSecond");

        eventually(0, "leader transfer 1" + second, addresses.getFirst());
        assertThat(nodes.getFirst().status().role()).isEqualTo(RoleName.LEADER);

        nodes.getLast().close();
        eventually(
                1,
                "status --address " + addresses.getFirst(),
                "there is no leader: 1 of 2 members answer",
                "waits for a leader",
                "does not answer");
    }

    @Test
    void rolesAndTheStateOfTlsApplyOnTheRaftPort() throws IOException {
        plan(1);
        TestCertificates authority = new TestCertificates(folder, "app");
        Path file = start(1, authority.member(1).hocon("require"));
        assertThat(eventually(0, "status --config " + file, "all members are healthy"))
                .containsPattern("1 +require +\\d{4}-\\S+ +1 +none");

        String reader = " --address " + addresses.getFirst() + options(authority.client("reader", Role.READ));
        eventually(0, "status" + reader, "all members are healthy");
        eventually(1, "leader transfer" + reader, "role operate");
    }

    @Test
    void eachAddressThatDoesNotAnswerGetsItsReason() throws IOException {
        plan(2);
        TestCertificates authority = new TestCertificates(folder, "app");
        start(1, authority.member(1).hocon("require"));
        String both = " --address " + String.join(",", addresses);
        eventually(
                1,
                "member list" + both,
                addresses.getFirst() + ": plain text refused",
                addresses.getLast() + ": no answer");
        eventually(1, "status" + both + options(authority.expiredClient("old", Role.READ)), "expired: ");
        Issued stranger = new TestCertificates(folder, "app").client("a", Role.READ);
        eventually(1, "status" + both + options(stranger), "unknown authority: ");
        Path other = Files.writeString(
                folder.resolve("other.conf"),
                settings(2).replace("name = app", "name = other") + "balsa.server.port = 0");
        eventually(
                1,
                "status --config " + other + options(authority.client("reader", Role.READ)),
                "node 1 of the cluster app answers at " + addresses.getFirst());
    }

    @Test
    void aHostIsRecognizedByItsAddress() throws IOException {
        plan(1);
        try (RunningHost host = RunningHost.start(BalsaConfig.parse(
                settings(1) + "balsa.journal.directory = \"" + folder.resolve("data") + "\"", "host"))) {
            eventually(0, "status --address " + addresses.getFirst(), "on 1 host");
            eventually(2, "member remove 1 --address " + addresses.getFirst(), "this is a cluster of hosts");
            eventually(0, "group create --type kv more --address " + addresses.getFirst(), "more");
        }
    }

    @Test
    void theClusterMustBeNamedByAFileOrAnAddress() {
        eventually(2, "status", "give --config FILE or --address HOST:PORT");
        eventually(2, "member list", "give --config FILE or --address HOST:PORT");
        eventually(2, "top --address somewhere", "--address: ", "has no port");
    }

    private void plan(int members) throws IOException {
        addresses =
                FreePorts.udp(members).stream().map(port -> "127.0.0.1:" + port).toList();
    }

    private String settings(int id) {
        String members = IntStream.range(0, addresses.size())
                .mapToObj(i -> "{ id = %d, address = \"%s\" }".formatted(i + 1, addresses.get(i)))
                .collect(Collectors.joining(","));
        return "balsa { cluster { name = app, members = [%s] }, node.id = %d }\n".formatted(members, id);
    }

    /** @return its file, which also has a section of the embedder's */
    private Path start(int id, String more) throws IOException {
        Path file = Files.writeString(folder.resolve("node" + id + ".conf"), settings(id) + """
            balsa.journal.directory = data%d
            balsa.snapshots.min-free-space = 0
            balsa.limits.close-timeout = 200ms
            balsa.book.depth = 10
            """.formatted(id) + more);
        nodes.add(RaftNode.builder(BalsaConfig.loadSkippingUnknownSections(file, section -> {}))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new Nothing())
                .start());
        return file;
    }

    private static String options(Issued client) {
        return " --cert " + client.certificate() + " --key " + client.key() + " --cacert " + client.authorities();
    }

    /** @return what the command printed the last time */
    private static String eventually(int exitCode, String command, String... parts) {
        StringWriter out = new StringWriter();
        Awaitility.await().atMost(PATIENCE).pollDelay(Duration.ZERO).untilAsserted(() -> {
            out.getBuffer().setLength(0);
            PrintWriter writer = new PrintWriter(out, true);
            int actual = RootCommand.commandLine().setOut(writer).setErr(writer).execute(command.split(" ", -1));
            assertThat(out.toString()).contains(parts).doesNotContain("\tat ");
            assertThat(actual).as(out.toString()).isEqualTo(exitCode);
        });
        return out.toString();
    }
}
