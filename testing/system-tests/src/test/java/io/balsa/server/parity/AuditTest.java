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
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.TestCertificates;
import io.balsa.node.StateMachineException;
import io.balsa.server.parity.EmbeddedCluster.Kind;
import io.balsa.server.parity.EmbeddedCluster.Replica;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.typed.Protocol;
import io.balsa.typed.StateType;
import io.balsa.typed.TypedOutcome;
import io.balsa.typed.TypedReplayListener;
import io.balsa.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
    private long lastAnswered;
    private long lastAudited;

    record Withdraw(long amount, String note) {}

    record Balance() {}

    private static final class Account extends TypedStateMachine<Withdraw, Balance, String, Long> {
        static final Protocol<Withdraw, Balance, String> PROTOCOL =
                Protocol.binary(Withdraw.class, Balance.class, String.class);

        transient String refusal = "refused";
        /** Changes the state at a refusal, and no result until the next withdrawal. */
        transient long fee;

        Account() {
            super(PROTOCOL, Long.class, 1000L);
        }

        @Override
        protected String apply(Withdraw withdraw, Command entry) {
            if (withdraw.amount() > state) {
                state -= fee;
                return refusal;
            }
            state -= withdraw.amount();
            return "left " + state;
        }

        @Override
        protected String query(Balance balance) {
            return "left " + state;
        }
    }

    record Funds(long cents) {}

    /** The next release, with another type of state. */
    private static final class ConvertedAccount extends TypedStateMachine<Withdraw, Balance, String, Funds> {
        ConvertedAccount() {
            super(Account.PROTOCOL, StateType.of(Long.class).convertedTo(Funds.class, Funds::new), new Funds(1000));
        }

        @Override
        protected String apply(Withdraw withdraw, Command entry) {
            if (withdraw.amount() > state.cents()) {
                return "refused";
            }
            state = new Funds(state.cents() - withdraw.amount());
            return "left " + state.cents();
        }

        @Override
        protected String query(Balance balance) {
            return "left " + state.cents();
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
        assertThatThrownBy(() -> unlisted.deleteCursor("audit", TIMEOUT).join()).hasMessageContaining("another name");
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

    @ParameterizedTest
    @EnumSource(Kind.class)
    void anAuditorWithAnotherRuleStopsAndTheRightBuildResumesBeforeTheDifference(Kind kind) throws IOException {
        try (EmbeddedCluster cluster = new EmbeddedCluster(kind, folder, 1, SETTINGS)) {
            cluster.startAll(Account::new);
            RaftClient client = cluster.client(_ -> {});
            try (CommandFeed feed = client.tail("audit")) {
                Replay.Live replay = follow(feed);
                withdraw(cluster, 2, "");
                catchUp(replay);
                replay.save();
            }
            long rightUpTo = lastAudited;
            // Several pages, so that it saves before it reaches a check. Only the first has a difference.
            withdraw(cluster, 2, "");
            for (int i = 0; i < 10; i++) {
                withdraw(cluster, 1, "x".repeat(100_000));
            }

            try (CommandFeed feed = client.tail("audit")) {
                Replay.Live wrong = follow(feed, withOtherResults());
                pollUntil(wrong, rightUpTo + 3);
                wrong.save();
            }
            assertThatOtherResultsStop(client);
            assertThatOtherResultsStop(client);

            audited.subList(2, audited.size()).clear();
            lastAudited = rightUpTo;
            try (CommandFeed feed = client.tail("audit")) {
                saveAfterEachPoll(follow(feed));
                assertThat(audited).isEqualTo(answered);
                eventually(() ->
                        assertThat(client.cursors(TIMEOUT).join().get("audit")).isGreaterThan(lastAudited));
            }
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource(Kind.class)
    void aDifferenceIsFoundAcrossAFailoverAndCompactions(Kind kind) throws IOException {
        try (EmbeddedCluster cluster = new EmbeddedCluster(kind, folder, 3, SETTINGS)) {
            cluster.startAll(Account::new);
            try (CommandFeed feed = cluster.leader().node().tail("audit")) {
                Replay.Live replay = follow(feed);
                withdraw(cluster, 1, "");
                saveAfterEachPoll(replay);
            }
            withdraw(cluster, 2, ""); // the only refusal
            for (int i = 0; i < 6; i++) {
                withdraw(cluster, 1, "");
                cluster.ids().forEach(cluster::takeSnapshots);
            }
            cluster.leader().close();
            withdraw(cluster, 1, "");

            assertThatOtherResultsStop(cluster.leader().node());
            try (CommandFeed feed = cluster.leader().node().tail("audit")) {
                saveAfterEachPoll(follow(feed));
            }
        }
    }

    @Tag("thorough")
    @Test
    void anAuditorWithAnotherStateStopsBeforeItsResultsDiffer() throws IOException {
        String settings = SETTINGS + "balsa.divergence.check-interval = 10ms";
        try (EmbeddedCluster cluster = new EmbeddedCluster(Kind.NODES, folder, 1, settings)) {
            cluster.startAll(Account::new);
            Account charging = new Account();
            charging.fee = 1;
            try (CommandFeed feed = cluster.leader().node().tail("audit")) {
                Replay.Live replay = follow(feed, charging);
                assertThatThrownBy(() -> {
                            for (int i = 0; i < 200; i++) {
                                submit(cluster.leader(), new Withdraw(5000, ""));
                                catchUp(replay);
                                replay.poll(POLL);
                            }
                        })
                        .hasMessageContaining("another state");
            }
        }
    }

    @Tag("thorough")
    @Test
    void resultsAreNotComparedIfTheClusterOrTheAuditorSaysSo() throws IOException {
        for (String off : List.of("compare-results = false", "check-interval = 0s")) {
            Files.deleteIfExists(file());
            answered.clear();
            Path members = folder.resolve(off.substring(0, 2));
            boolean isOffInCluster = off.startsWith("compare");
            String setting = "balsa.divergence." + off;
            try (var cluster =
                    new EmbeddedCluster(Kind.NODES, members, 1, SETTINGS + (isOffInCluster ? setting : ""))) {
                cluster.startAll(Account::new);
                Files.writeString(cluster.file(1), isOffInCluster ? "" : setting, APPEND);
                ReplicatedStateMachine node = cluster.leader().node();
                for (int run = 0; run < 2; run++) {
                    try (CommandFeed feed = node.tail("audit")) {
                        Replay.Live replay = Replay.of(feed)
                                .config(BalsaConfig.load(cluster.file(1)))
                                .follow(withOtherResults(), file());
                        withdraw(cluster, 2, "");
                        saveAfterEachPoll(replay);
                        eventually(() -> assertThat(node.cursors(TIMEOUT).join().get("audit"))
                                .isGreaterThan(lastAnswered));
                    }
                }
            }
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource(Kind.class)
    void aSecondAuditorThatIsRefusedLeavesTheCursorToTheFirst(Kind kind) throws IOException {
        try (EmbeddedCluster cluster = new EmbeddedCluster(kind, folder, 1, SETTINGS)) {
            cluster.startAll(Account::new);
            RaftClient client = cluster.client(_ -> {});
            try (CommandFeed feed = client.tail("audit")) {
                Replay.Live first = follow(feed);
                compact(cluster);
                saveAfterEachPoll(first);
                eventually(() ->
                        assertThat(client.cursors(TIMEOUT).join().get("audit")).isGreaterThan(lastAnswered));
                compact(cluster);
                eventually(
                        () -> assertThatThrownBy(() -> readFirst(client)).isInstanceOf(CommandFeed.GapException.class));

                try (CommandFeed second = client.tail("audit")) {
                    assertThatThrownBy(() -> Replay.of(second).follow(new Account(), folder.resolve("second.state")))
                            .hasMessageContaining("there is no saved state");
                }

                withdraw(cluster, 2, "");
                catchUp(first);
                feed.commit(feed.position()).join();
            }
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"NODES, file", "HOSTS, file", "NODES, log", "NODES, snapshot"})
    void anAuditorResumesAfterAHeldConversionIsRolledBack(Kind kind, String start) throws IOException {
        try (EmbeddedCluster cluster = new EmbeddedCluster(kind, folder, 1, SETTINGS)) {
            cluster.startAll(Account::new);
            withdraw(cluster, 2, "");
            ReplicatedStateMachine before = cluster.leader().node();
            if (start.equals("file")) {
                try (CommandFeed feed = before.tail("audit")) {
                    saveAfterEachPoll(follow(feed));
                }
            } else if (start.equals("snapshot")) {
                compact(cluster);
                eventually(
                        () -> assertThatThrownBy(() -> readFirst(before)).isInstanceOf(CommandFeed.GapException.class));
                answered.clear();
            }
            assertThat(cluster.leader().node().holdUpgrade(TIMEOUT).join()).isInstanceOf(ClusterOutcome.Done.class);

            audit(cluster, ConvertedAccount::new);
            audit(cluster, Account::new);

            assertThat(cluster.leader().node().releaseUpgrade(TIMEOUT).join()).isInstanceOf(ClusterOutcome.Done.class);
            audit(cluster, ConvertedAccount::new);
            ReplicatedStateMachine after = cluster.leader().node();
            eventually(
                    () -> assertThat(after.cursors(TIMEOUT).join().get("audit")).isGreaterThan(lastAnswered));
        }
    }

    /** Restarts the member and the auditor with a release. */
    private void audit(EmbeddedCluster cluster, Supplier<StateMachine> release) throws IOException {
        cluster.leader().close();
        cluster.start(1, release);
        try (CommandFeed feed = cluster.leader().node().tail("audit")) {
            Replay.Live replay = follow(feed, release.get());
            withdraw(cluster, 2, "");
            saveAfterEachPoll(replay);
            assertThat(audited).isEqualTo(answered);
        }
    }

    private void assertThatOtherResultsStop(ReplicatedStateMachine cluster) throws IOException {
        try (CommandFeed feed = cluster.tail("audit")) {
            Replay.Live wrong = follow(feed, withOtherResults());
            assertThatThrownBy(() -> saveAfterEachPoll(wrong))
                    .isInstanceOf(StateMachineException.class)
                    .hasMessageContainingAll("other results", "build", "docs/replay.md");
            assertThatThrownBy(wrong::save).hasMessageContaining("follow again");
        }
    }

    private static Account withOtherResults() {
        Account account = new Account();
        account.refusal = "declined";
        return account;
    }

    private static void pollUntil(Replay.Live replay, long index) {
        while (replay.index() < index && !Thread.currentThread().isInterrupted()) {
            replay.poll(POLL);
        }
    }

    /** Until it has the last command, and nothing more arrives. */
    private void saveAfterEachPoll(Replay.Live replay) throws IOException {
        long before;
        do {
            before = replay.index();
            replay.poll(POLL);
            replay.save();
        } while ((replay.index() < lastAnswered || replay.index() > before)
                && !Thread.currentThread().isInterrupted());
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
        return follow(feed, new Account());
    }

    private Replay.Live follow(CommandFeed feed, StateMachine build) throws IOException {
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
                .follow(build, file());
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
            submit(leader, new Withdraw(i % 2 == 0 ? 1 : 5000, note));
        }
    }

    private void submit(Replica to, Withdraw withdraw) {
        byte[] command = Account.PROTOCOL.encodeCommand(withdraw);
        Outcome.Applied applied = (Outcome.Applied) to.node().submitAndWait(command, TIMEOUT);
        answered.add(applied.index() + " " + Account.PROTOCOL.resultOf(applied));
        lastAnswered = applied.index();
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
