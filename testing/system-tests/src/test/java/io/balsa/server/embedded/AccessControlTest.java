package io.balsa.server.embedded;

import static io.balsa.api.Identity.Role.OPERATE;
import static io.balsa.api.Identity.Role.READ;
import static io.balsa.api.Identity.Role.WRITE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Command;
import io.balsa.api.Identity;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.TestCertificates;
import io.balsa.internal.security.TestCertificates.Issued;
import io.balsa.journal.ChronicleJournal;
import io.balsa.metrics.Metric;
import io.balsa.metrics.NodeMetrics;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and hosts that require TLS, over real UDP and real journals, and peers with wrong certificates or too small a role. */
@Timeout(300)
@Tag("thorough")
class AccessControlTest {
    private static final String CLUSTER = "guarded";
    private static final String GROUP = "names";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final byte[] ANYTHING = {1};
    private static final ClusterOutcome NEEDS_OPERATE = new ClusterOutcome.Refused(ClusterRefusal.OPERATE_ROLE_NEEDED);

    @TempDir
    Path directory;

    private final List<AutoCloseable> running = new ArrayList<>();
    /** The callers of all commands that member 1 applied. */
    private final List<String> callers = new CopyOnWriteArrayList<>();
    /** Answered by any member. */
    private final AtomicInteger queries = new AtomicInteger();

    private TestCertificates authority;
    private List<String> addresses;
    private int directories;

    /** @param sign what a member counts when it refuses this peer: the cause of a failed handshake, or dropped plain text */
    private record Stranger(String security, String sign) {}

    /** Answers with the names of all who wrote. */
    private final class Names implements StateMachine {
        private final List<String> names;

        Names(List<String> names) {
            this.names = names;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            Identity caller = command.caller();
            names.add(caller == null ? "nobody" : caller.name());
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            queries.incrementAndGet();
            byte[] all = String.join(" ", names).getBytes(UTF_8);
            result.putBytes(all, 0, all.length);
        }
    }

    @BeforeEach
    void createAuthority() throws IOException {
        authority = new TestCertificates(directory, CLUSTER);
        addresses = FreePorts.udp(3).stream().map(port -> "127.0.0.1:" + port).toList();
    }

    @AfterEach
    void close() {
        running.parallelStream().forEach(CloseHelper::close);
    }

    @Test
    void aNodeServesEachRoleAndNoRemovedMember() {
        startNodes();
        RaftClient writer = client(authority.client("walter", WRITE));
        RaftClient operator = client(authority.member(3));
        assertRoles(client(authority.client("rita", READ)), writer);
        MembershipChange removal = removalOfThree(writer.members(PATIENCE));
        assertThat(writer.changeMembers(removal, PATIENCE).join()).isEqualTo(NEEDS_OPERATE);

        assertThat(operator.changeMembers(removal, PATIENCE).join().isDone()).isTrue();

        assertRemoved(operator);
        assertHoldNeedsOperator(writer, client(authority.member(1)));
    }

    @Test
    void aHostServesEachRoleAndNoRemovedHost() {
        assertThat(startHosts().status().security().mode()).isEqualTo("require");
        RaftHostClient reader = hostClient(authority.client("rita", READ));
        RaftHostClient writer = hostClient(authority.client("walter", WRITE));
        RaftHostClient operator = hostClient(authority.member(3));
        RaftClient operatorsGroup = operator.group(GROUP).join();
        assertThat(reader.groups().join()).hasSize(1);
        assertRoles(reader.group(GROUP).join(), writer.group(GROUP).join());
        assertThatThrownBy(() -> writer.deleteGroup(GROUP).join()).hasMessageContaining("OPERATE_ROLE_NEEDED");
        MembershipChange removal = removalOfThree(writer.hosts(PATIENCE));
        assertThat(writer.changeHosts(removal, PATIENCE).join()).isEqualTo(NEEDS_OPERATE);

        assertThat(operator.changeHosts(removal, PATIENCE).join().isDone()).isTrue();

        assertRemoved(operatorsGroup);
        assertThatThrownBy(() -> operator.groups().join()).hasMessageContaining("REMOVED_MEMBER");
        assertThat(reader.report(addresses.getFirst(), PATIENCE).join().id()).isEqualTo(1);
        assertThatThrownBy(() -> operator.report(addresses.getFirst(), Duration.ofMillis(200))
                        .join())
                .hasCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void onlyAnOperatorHoldsTheUpgradeOfAGroup() {
        startHosts().createGroup("pair", "names", List.of(1, 2)).join();

        assertHoldNeedsOperator(
                hostClient(authority.client("walter", WRITE)).group("pair").join(),
                hostClient(authority.member(3)).group("pair").join());
    }

    private static void assertHoldNeedsOperator(RaftClient writer, RaftClient operator) {
        assertThat(writer.holdUpgrade(PATIENCE).join()).isEqualTo(NEEDS_OPERATE);
        assertThat(operator.holdUpgrade(PATIENCE).join()).isInstanceOf(ClusterOutcome.Done.class);
        assertThat(writer.releaseUpgrade(PATIENCE).join()).isEqualTo(NEEDS_OPERATE);
        assertThat(operator.releaseUpgrade(PATIENCE).join()).isInstanceOf(ClusterOutcome.Done.class);
    }

    private void assertRoles(RaftClient reader, RaftClient writer) {
        assertThat(writer.submit(ANYTHING).join().isApplied()).isTrue();
        assertThat(reader.submit(ANYTHING).join()).isEqualTo(new Outcome.NotAppended(Reason.WRITE_ROLE_NEEDED));
        assertThat(writer.transferLeadership(0, PATIENCE).join()).isEqualTo(NEEDS_OPERATE);
        assertThat(reader.query(ANYTHING).join().asBytes()).asString(UTF_8).isEqualTo("walter");
    }

    /** Both running members are a majority of the new configuration, so both have the removal. */
    private static void assertRemoved(RaftClient client) {
        Outcome refused = new Outcome.NotAppended(Reason.REMOVED_MEMBER);
        assertThat(client.query(ANYTHING).join()).isEqualTo(refused);
        assertThat(client.submit(ANYTHING).join()).isEqualTo(refused);
    }

    private static MembershipChange removalOfThree(CompletableFuture<ClusterOutcome> members) {
        return MembershipChange.from(((ClusterOutcome.Done) members.join()).index())
                .remove(3);
    }

    @Test
    void strangersChangeAndReadNothingOnANode() {
        RaftNode first = startNodes();
        assertThat(first.submit(ANYTHING).join().isApplied()).isTrue();

        refuseClients(first::metrics);
        for (Stranger stranger : strangers(authority::expiredMember, other -> other.member(3))) {
            double before = refusals(first.metrics(), stranger);
            try (RaftNode third = node(3, stranger.security())) {
                third.submit(ANYTHING);
                awaitRefusal(first::metrics, stranger, before);
                assertThat(third.status().lastIndex()).isZero();
            }
        }
        assertThatThrownBy(() -> node(3, require(authority.member(2)))).hasMessageContaining("member 2");
        assertUntouched();

        RaftNode third = node(3, require(authority.member(3)));
        running.add(third);
        assertThat(third.query(ANYTHING).join().asBytes()).asString(UTF_8).isEqualTo("member-1");
    }

    @Test
    void strangersChangeAndReadNothingOnAHost() {
        RaftHost first = startHosts();
        assertThat(first.node(GROUP).join().submit(ANYTHING).join().isApplied()).isTrue();

        refuseClients(first::metrics);
        for (Stranger stranger : strangers(authority::expiredMember, other -> other.member(3))) {
            double before = refusals(first.metrics(), stranger);
            try (RaftHost third = host(3, stranger.security())) {
                third.deleteGroup(GROUP);
                awaitRefusal(first::metrics, stranger, before);
                assertThat(third.status().replicas()).isZero();
            }
        }
        assertThatThrownBy(() -> host(3, require(authority.member(2)))).hasMessageContaining("member 2");
        assertUntouched();

        RaftHost third = host(3, require(authority.member(3)));
        running.add(third);
        assertThat(third.node(GROUP).join().query(ANYTHING).join().asBytes())
                .asString(UTF_8)
                .isEqualTo("member-1");
    }

    /** The first group of a host has the id 1. */
    private void refuseClients(Supplier<NodeMetrics> first) {
        int group = running.getFirst() instanceof RaftHost ? 1 : 0;
        for (Stranger stranger : strangers(
                id -> authority.expiredClient("mallory", OPERATE), other -> other.client("mallory", OPERATE))) {
            double before = refusals(first.get(), stranger);
            List<CompletableFuture<Outcome>> calls;
            try (RaftClient client = settings(stranger.security())
                    .group(group)
                    .closeTimeout(Duration.ofMillis(100))
                    .start()) {
                calls = List.of(client.submit(ANYTHING), client.query(ANYTHING));
                awaitRefusal(first, stranger, before);
            }
            assertThat(calls).extracting(CompletableFuture::join).hasOnlyElementsOfType(Outcome.NotAppended.class);
        }
    }

    private List<Stranger> strangers(Function<Integer, Issued> expired, Function<TestCertificates, Issued> ofOther) {
        return List.of(
                new Stranger("", "plain_text"),
                new Stranger(require(expired.apply(3)), "expired"),
                new Stranger(
                        require(ofOther.apply(new TestCertificates(directory, CLUSTER))
                                .trust(authority)),
                        "unknown_authority"));
    }

    private static void awaitRefusal(Supplier<NodeMetrics> member, Stranger stranger, double before) {
        Awaitility.await(stranger.sign()).atMost(PATIENCE).until(() -> refusals(member.get(), stranger) > before);
    }

    private static double refusals(NodeMetrics metrics, Stranger stranger) {
        return metrics.values().stream()
                .filter(metric ->
                        metric.name().startsWith("balsa.tls.") && metric.tags().containsValue(stranger.sign()))
                .mapToDouble(Metric::value)
                .sum();
    }

    private void assertUntouched() {
        Awaitility.await().atMost(PATIENCE).until(() -> !callers.isEmpty());
        assertThat(callers).containsExactly("member-1");
        assertThat(queries).hasValue(0);
    }

    /** Two of the three members. @return the first */
    private RaftNode startNodes() {
        RaftNode first = node(1, require(authority.member(1)));
        running.add(first);
        running.add(node(2, require(authority.member(2))));
        return first;
    }

    /** Two of the three hosts, with a group on all three. @return the first */
    private RaftHost startHosts() {
        RaftHost first = host(1, require(authority.member(1)));
        running.add(first);
        running.add(host(2, require(authority.member(2))));
        first.createGroup(GROUP, "names", List.of(1, 2, 3)).join();
        return first;
    }

    private RaftNode node(int id, String security) {
        return RaftNode.builder(config(id, security))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new Names(id == 1 ? callers : new ArrayList<>()))
                .start();
    }

    private RaftHost host(int id, String security) {
        return RaftHost.builder(config(id, security))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(group -> new Names(id == 1 ? callers : new ArrayList<>()))
                .start();
    }

    private BalsaConfig config(int id, String security) {
        StringBuilder members = new StringBuilder();
        for (int member = 1; member <= addresses.size(); member++) {
            members.append("{ id = %d, address = \"%s\" }%n".formatted(member, addresses.get(member - 1)));
        }
        String text = """
            balsa.cluster { name = %s, members = [ %s ] }
            balsa.node.id = %d
            balsa.journal.directory = "%s"
            balsa.raft.bootstrap-wait = 0s
            balsa.limits { submit-timeout = 60s, close-timeout = 1s }
            """.formatted(CLUSTER, members, id, directory.resolve("data-" + directories++));
        return BalsaConfig.parse(text + security, "test");
    }

    private RaftClient client(Issued keys) {
        RaftClient client = settings(require(keys)).start();
        running.add(client);
        return client;
    }

    private RaftHostClient hostClient(Issued keys) {
        RaftHostClient client = RaftHostClient.start(settings(require(keys)));
        running.add(client);
        return client;
    }

    private RaftClient.Builder settings(String security) {
        return RaftClient.builder(addresses.subList(0, 2))
                .cluster(CLUSTER)
                .submitTimeout(PATIENCE)
                .transport(() -> AeronClientTransport.open(AeronConfig.of(security)));
    }

    private static String require(Issued keys) {
        return keys.hocon("require");
    }
}
