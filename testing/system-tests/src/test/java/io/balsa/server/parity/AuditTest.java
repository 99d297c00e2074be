package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.EmbeddedCluster.eventually;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.Replay;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Identity.Role;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.internal.security.TestCertificates;
import io.balsa.server.parity.EmbeddedCluster.Kind;
import io.balsa.server.parity.EmbeddedCluster.Replica;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedOutcome;
import io.balsa.typed.TypedReplayListener;
import io.balsa.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A {@link Replay} that follows a cluster. */
@Timeout(180)
class AuditTest {
    private static final Duration POLL = Duration.ofMillis(20);
    private static final String SETTINGS = """
        balsa.journal { segment-size = 1MiB, max-record-length = 256KiB }
        balsa.limits { max-command-length = 128KiB, close-timeout = 1s }
        balsa.security.feed-readers = [audit, backup]
        """;

    @TempDir
    private Path folder;

    private final List<AutoCloseable> clients = new ArrayList<>();
    /** Index and result of each command, as its caller got them. */
    private final List<String> answered = new ArrayList<>();

    private final List<String> audited = new ArrayList<>();
    private long lastAudited;

    record Withdraw(long amount, String note) {}

    record Balance() {}

    private static final class Account extends TypedStateMachine<Withdraw, Balance, String, Long> {
        static final Protocol<Withdraw, Balance, String> PROTOCOL =
                Protocol.binary(Withdraw.class, Balance.class, String.class);

        Account() {
            super(PROTOCOL, Long.class, 1000L);
        }

        @Override
        protected String apply(Withdraw withdraw, Command entry) {
            if (withdraw.amount() > state) {
                return "refused";
            }
            state -= withdraw.amount();
            return "left " + state;
        }

        @Override
        protected String query(Balance balance) {
            return "left " + state;
        }
    }

    @AfterEach
    void closeClients() {
        CloseHelper.closeAll(clients);
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource(Kind.class)
    void anAuditorWithTheRoleReadSeesEachResultOnce(Kind kind) throws IOException {
        TestCertificates authority = new TestCertificates(folder, "parity");
        try (EmbeddedCluster cluster = new EmbeddedCluster(kind, folder, 3, SETTINGS)) {
            for (int id : cluster.ids()) {
                Files.writeString(cluster.file(id), authority.member(id).hocon("require"), APPEND);
            }
            cluster.startAll(Account::new);
            RaftClient first = connect(cluster, authority, "audit");
            try (CommandFeed feed = first.tail("audit")) {
                Replay.Live replay = follow(feed);
                withdraw(cluster, 4, "");
                catchUp(replay);
                compact(cluster);
                catchUp(replay);
                replay.save();
                eventually(() -> assertThat(first.cursors(TIMEOUT).join()).containsEntry("audit", replay.index() + 1));
                cluster.leader().close();
                withdraw(cluster, 4, "");
                catchUp(replay); // not saved, as before a crash
            }
            compact(cluster);
            RaftClient auditor = connect(cluster, authority, "audit");
            eventually(() -> assertThatThrownBy(() -> readFirst(auditor)).isInstanceOf(CommandFeed.GapException.class));

            try (CommandFeed feed = auditor.tail("audit")) {
                catchUp(follow(feed));
            }

            assertThat(audited).isEqualTo(answered).anyMatch(line -> line.endsWith("refused"));
            assertOnlyTheFeedIsOpen(auditor, connect(cluster, authority, "rita"));
            assertTheCursorIsClosedTo(connect(cluster, authority, "backup"));
            auditor.deleteCursor("audit", TIMEOUT).join();
        }
    }

    private static void assertTheCursorIsClosedTo(RaftClient reader) {
        assertThatThrownBy(() -> reader.deleteCursor("audit", TIMEOUT).join()).hasMessageContaining("another name");
        try (CommandFeed feed = reader.tail("audit")) {
            assertThatThrownBy(() -> feed.poll(_ -> {}, TIMEOUT)).hasMessageContaining("another name");
        }
        assertThat(reader.cursors(TIMEOUT).join()).containsKey("audit");
    }

    private static void assertOnlyTheFeedIsOpen(RaftClient auditor, RaftClient unlisted) {
        long membership = ((ClusterOutcome.Done) auditor.members(TIMEOUT).join()).index();
        assertThat(auditor.changeMembers(MembershipChange.from(membership).remove(1), TIMEOUT)
                        .join())
                .isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.OPERATE_ROLE_NEEDED));
        assertThatThrownBy(() -> readFirst(unlisted)).hasMessageContaining("feed-readers");
        assertThatThrownBy(() -> unlisted.deleteCursor("audit", TIMEOUT).join()).hasMessageContaining("feed-readers");
    }

    @Test
    void aLostOrDamagedFileSkipsNoResultInSilence() throws IOException {
        try (EmbeddedCluster cluster = new EmbeddedCluster(Kind.NODES, folder, 1, SETTINGS)) {
            cluster.startAll(Account::new);
            ReplicatedStateMachine node = cluster.leader().node();
            try (CommandFeed feed = node.tail("audit")) {
                Replay.Live replay = follow(feed);
                compact(cluster);
                catchUp(replay);
                replay.save();
                eventually(() -> assertThat(node.cursors(TIMEOUT).join()).containsEntry("audit", replay.index() + 1));
            }
            compact(cluster);
            eventually(() -> assertThatThrownBy(() -> readFirst(node)).isInstanceOf(CommandFeed.GapException.class));
            byte[] bytes = Files.readAllBytes(file());
            bytes[bytes.length / 2] ^= 1;
            Files.write(file(), bytes);
            try (CommandFeed feed = node.tail("audit")) {
                assertThatThrownBy(() -> follow(feed)).hasMessageContaining("cannot resume from " + file());
                Files.delete(file());
                assertThatThrownBy(() -> follow(feed)).hasMessageContaining("delete the cursor");
            }

            node.deleteCursor("audit", TIMEOUT).join();
            answered.clear();
            audited.clear();
            for (int start = 0; start < 2; start++) {
                try (CommandFeed feed = node.tail("audit")) {
                    Replay.Live replay = follow(feed);
                    withdraw(cluster, 2, "");
                    catchUp(replay);
                }
            }
        }
    }

    @Test
    void aStateThatIsUnknownOrFromAnotherLogIsNotContinued() throws IOException {
        Replay.Listener failing = new Replay.Listener() {
            @Override
            public void onResult(Command command, DirectBuffer result) {
                throw new ArithmeticException();
            }
        };
        try (EmbeddedCluster cluster = new EmbeddedCluster(Kind.NODES, folder.resolve("a"), 1, SETTINGS)) {
            cluster.startAll(Account::new);
            try (CommandFeed feed = cluster.leader().node().tail("audit");
                    CommandFeed withoutCursor = cluster.leader().node().tail(1)) {
                assertThatThrownBy(() -> follow(withoutCursor)).hasMessageContaining("no cursor");
                assertThatThrownBy(() -> Replay.of(feed).toIndex(9).follow(new Account(), file()))
                        .hasMessageContaining("has no end");
                Replay.Live broken = Replay.of(feed).listener(failing).follow(new Account(), file());
                withdraw(cluster, 2, "");
                assertThatThrownBy(() -> catchUp(broken)).isInstanceOf(ArithmeticException.class);
                assertThatThrownBy(broken::save).hasMessageContaining("follow again");

                Replay.Live replay = follow(feed);
                catchUp(replay);
                replay.save();
            }
        }
        try (EmbeddedCluster other = new EmbeddedCluster(Kind.NODES, folder.resolve("b"), 1, SETTINGS)) {
            other.startAll(Account::new);
            withdraw(other, 20, "");
            try (CommandFeed feed = other.leader().node().tail("audit")) {
                Replay.Live replay = follow(feed);
                assertThatThrownBy(() -> replay.poll(TIMEOUT)).isInstanceOf(CommandFeed.LogChangedException.class);
            }
        }
    }

    @Test
    void aReaderIsListedByItsName() {
        assertThatThrownBy(() -> AeronConfig.of("balsa.security.feed-readers = [\"balsa://parity/client/audit/read\"]"))
                .hasMessageContainingAll("feed-readers", "write only the NAME");
    }

    private Path file() {
        return folder.resolve("audit.state");
    }

    private Replay.Live follow(CommandFeed feed) throws IOException {
        return Replay.of(feed)
                .listener(new TypedReplayListener<>(Account.PROTOCOL) {
                    @Override
                    protected void onOutcome(TypedOutcome<String> outcome, Command entry) {
                        if (entry.index() > lastAudited) {
                            lastAudited = entry.index();
                            audited.add(entry.index() + " " + ((TypedOutcome.Applied<String>) outcome).result());
                        }
                    }
                })
                .follow(new Account(), file());
    }

    private void catchUp(Replay.Live replay) {
        while (audited.size() < answered.size() && !Thread.currentThread().isInterrupted()) {
            replay.poll(POLL);
        }
        assertThat(audited).isEqualTo(answered);
    }

    /** Every second one is refused. */
    private void withdraw(EmbeddedCluster cluster, int count, String note) {
        Replica leader = cluster.leader();
        for (int i = 0; i < count; i++) {
            byte[] command = Account.PROTOCOL.encodeCommand(new Withdraw(i % 2 == 0 ? 1 : 5000, note));
            Outcome.Applied applied = (Outcome.Applied) leader.node().submitAndWait(command, TIMEOUT);
            answered.add(applied.index() + " " + Account.PROTOCOL.resultOf(applied));
        }
    }

    /** A member keeps the log after its older snapshots. */
    private void compact(EmbeddedCluster cluster) {
        for (int i = 0; i < 3; i++) {
            withdraw(cluster, 10, "x".repeat(100_000));
            cluster.replicas().stream()
                    .filter(replica -> !replica.node().isStopped())
                    .forEach(replica -> cluster.takeSnapshots(replica.id));
        }
    }

    private static void readFirst(ReplicatedStateMachine cluster) {
        try (CommandFeed feed = cluster.tail(1)) {
            feed.poll(_ -> {}, TIMEOUT);
        }
    }

    private RaftClient connect(EmbeddedCluster cluster, TestCertificates authority, String name) {
        AeronConfig tls = AeronConfig.of(authority.client(name, Role.READ).hocon("require"));
        RaftClient.Builder builder = RaftClient.builder(
                        cluster.ids().stream().map(cluster::address).toList())
                .cluster("parity")
                .submitTimeout(TIMEOUT)
                .transport(() -> AeronClientTransport.open(tls));
        if (cluster.kind == Kind.HOSTS) {
            RaftHostClient hosts = RaftHostClient.start(builder);
            clients.add(hosts);
            return hosts.group("tally").join();
        }
        RaftClient client = builder.start();
        clients.add(client);
        return client;
    }
}
