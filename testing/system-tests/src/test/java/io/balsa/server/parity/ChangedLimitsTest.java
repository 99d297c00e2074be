package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.EmbeddedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.admin.Health;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.TestCertificates;
import io.balsa.server.parity.EmbeddedCluster.Kind;
import io.balsa.server.parity.EmbeddedCluster.Replica;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The limits of commands are rolled out and back, member by member. */
@Tag("thorough")
@Timeout(180)
class ChangedLimitsTest {
    private static final byte[] LONG = new byte[3_000_000];
    private static final Outcome TOO_LARGE = new Outcome.NotAppended(Reason.TOO_LARGE);
    private static final String LONG_TIMEOUTS =
            "balsa { raft.election-timeout = 3s, transport.links.liveness-timeout = 20s }";
    private static final String DEFAULTS = "";
    private static final String RAISED = """
        balsa.limits { max-command-length = 4MiB, submit-ring-bytes = 64MiB }
        balsa.transport.links.max-frame-length = 5MiB
        """;
    private static final String SHORT_RECORDS = "balsa.journal { max-record-length = 2MiB, segment-size = 8MiB }";

    @TempDir
    Path folder;

    private final Map<Integer, String> files = new HashMap<>();

    @SuppressWarnings("NullAway.Init")
    private EmbeddedCluster cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"NODES, off", "HOSTS, require"})
    void aRaisedLimitHoldsOnceAllMembersHaveIt(Kind kind, String tls) throws IOException {
        start(kind, tls, DEFAULTS);
        Replica raised = restart(1, RAISED);
        for (int leader : List.of(1, 2)) {
            eventually(() -> {
                raised.node().transferLeadership(leader, TIMEOUT).join();
                assertThat(raised.node().status().leaderId()).isEqualTo(leader);
            });
            assertOnlyLongCommandFails(raised.node());
        }

        restart(2, RAISED);
        restart(3, RAISED);
        awaitCount(2);
        eventually(() -> assertThat(raised.node().submitAndWait(LONG, TIMEOUT)).isNotEqualTo(TOO_LARGE));
        awaitCount(3);
    }

    @ParameterizedTest
    @EnumSource
    void aClientWithAHigherLimitIsRefused(Kind kind) throws IOException {
        start(kind, "off", DEFAULTS);
        configure(1, RAISED);
        AeronConfig transport = BalsaConfig.load(cluster.file(1)).section(AeronConfig.class);
        RaftClient.Builder builder = RaftClient.builder(List.of(cluster.address(1)))
                .cluster("parity")
                .maxCommandLength(LONG.length)
                .queueBytes(1 << 25)
                .transport(() -> AeronClientTransport.open(transport));
        withClient(builder, this::assertOnlyLongCommandFails);
        awaitCount(1);
    }

    @ParameterizedTest
    @CsvSource({"NODES, require", "HOSTS, off"})
    void aFollowerCatchesUpAfterTheLimitWasLowered(Kind kind, String tls) throws IOException {
        commitLongCommandWithoutMember3(kind, tls);
        for (int id : cluster.ids()) {
            restart(id, DEFAULTS);
        }

        awaitCount(2);
    }

    @ParameterizedTest
    @EnumSource
    void aFollowerWithShortRecordsWaitsUntilTheyAreRaised(Kind kind) throws IOException {
        commitLongCommandWithoutMember3(kind, "off");
        Replica small = restart(3, SHORT_RECORDS);
        Health health = kind == Kind.NODES ? Health.of(small.node()) : Health.of(small.host());
        eventually(() -> {
            requireAllRunning();
            assertThat(health.whyNotReady()).contains("cannot store the next entry");
        });
        assertOnlyLongCommandFails(cluster.replica(1).node());

        restart(3, DEFAULTS);
        awaitCount(3);
        if (kind == Kind.NODES) {
            restart(3, SHORT_RECORDS);
        } else {
            assertThatThrownBy(() -> restart(3, SHORT_RECORDS))
                    .hasMessageContaining("raise balsa.journal.max-record-length");
            restart(3, DEFAULTS);
        }
        awaitCount(3);
    }

    @ParameterizedTest
    @CsvSource({"NODES, require", "HOSTS, off"})
    void aClientWithShorterFramesGetsALongResult(Kind kind, String tls) throws IOException {
        start(kind, tls, RAISED + "balsa.limits { max-result-length = 3MiB, max-reply-backlog-bytes = 8MiB }");
        configure(1, DEFAULTS);
        AeronConfig transport = BalsaConfig.load(cluster.file(1)).section(AeronConfig.class);
        assertThat(transport.links().maxFrameLength()).isLessThan(Tally.LONG_RESULT_LENGTH);
        RaftClient.Builder builder = RaftClient.builder(List.of(cluster.address(1)))
                .cluster("parity")
                .transport(() -> AeronClientTransport.open(transport));
        withClient(builder, client -> {
            assertThat(client.submitAndWait(Tally.LONG_RESULT, TIMEOUT).asBytes())
                    .hasSize(Tally.LONG_RESULT_LENGTH);
            assertThat(client.queryAndWait(Tally.LONG_RESULT, TIMEOUT).asBytes())
                    .hasSize(Tally.LONG_RESULT_LENGTH);
        });
    }

    private void withClient(RaftClient.Builder builder, Consumer<RaftClient> calls) {
        if (cluster.kind == Kind.NODES) {
            try (RaftClient client = builder.start()) {
                calls.accept(client);
            }
        } else {
            try (RaftHostClient hosts = RaftHostClient.start(builder)) {
                calls.accept(hosts.group("tally").join());
            }
        }
    }

    private void commitLongCommandWithoutMember3(Kind kind, String tls) throws IOException {
        start(kind, tls, RAISED);
        assertThat(cluster.replica(3).node().submitAndWait(Tally.ADD, TIMEOUT).isApplied())
                .isTrue();
        cluster.replica(3).close();
        assertThat(cluster.replica(1).node().submitAndWait(LONG, TIMEOUT).isApplied())
                .isTrue();
    }

    private void assertOnlyLongCommandFails(ReplicatedStateMachine caller) {
        // An election or a lost link can take the refusal with it. The count would show an attempt that was applied.
        Outcome outcome;
        do {
            outcome = caller.submitAndWait(LONG, TIMEOUT);
        } while (outcome instanceof Outcome.Unknown unknown && unknown.reason() == Reason.LEADER_LOST);
        assertThat(outcome).as(() -> "after " + cluster.replica(1).events).isEqualTo(TOO_LARGE);
        assertThat(caller.submitAndWait(Tally.ADD, TIMEOUT).isApplied()).isTrue();
    }

    private void awaitCount(long count) {
        eventually(() -> {
            requireAllRunning();
            assertThat(cluster.replicas()).allMatch(replica -> replica.tally.count == count);
        });
    }

    /** Not an assertion, which would be retried. */
    private void requireAllRunning() {
        for (Replica replica : cluster.replicas()) {
            if (replica.stopped.isDone()) {
                throw new IllegalStateException("member " + replica.id + " has stopped: " + replica.stopped.join());
            }
        }
    }

    private void start(Kind kind, String tls, String limits) throws IOException {
        // On a busy machine a cold cipher can stall a loop for seconds, and no long frame would outlive its link.
        cluster = new EmbeddedCluster(kind, folder, 3, LONG_TIMEOUTS);
        TestCertificates authority = new TestCertificates(folder, "parity");
        for (int id : cluster.ids()) {
            files.put(
                    id,
                    Files.readString(cluster.file(id)) + authority.member(id).hocon(tls) + "\n");
            configure(id, limits);
        }
        cluster.startAll();
    }

    private void configure(int id, String limits) throws IOException {
        Files.writeString(cluster.file(id), files.get(id) + limits);
    }

    private Replica restart(int id, String limits) throws IOException {
        cluster.replica(id).close();
        configure(id, limits);
        return cluster.start(id);
    }
}
