package io.balsa.transport.aeron;

import static io.aeron.driver.status.SystemCounterDescriptor.HEARTBEATS_SENT;
import static io.aeron.driver.status.SystemCounterDescriptor.STATUS_MESSAGES_SENT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Identity;
import io.balsa.api.Membership;
import io.balsa.internal.security.TestCertificates;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.RecordedFrames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts what links without traffic cost. Time is that of the node's driver, which excludes pauses. */
@Tag("thorough")
@Timeout(60)
class IdleLinksTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final int IDLE = 24;
    private static final int TURNS = 2_000;

    private final Membership members = new AeronFixture(Configs.fast()).membership();
    private final List<ClientTransport> clients = new ArrayList<>();
    private final RecordedFrames heard = new RecordedFrames();

    @AfterEach
    void close() {
        CloseHelper.closeAll(clients);
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "require"})
    void theWorkOfATurnDoesNotGrowWithIdleLinks(String mode, @TempDir Path directory) {
        TestCertificates authority = new TestCertificates(directory, TlsNetwork.CLUSTER);
        String settings = "balsa.transport { links.liveness-timeout = 4s, handshakes.timeout = 1m }\n";
        try (AeronTransport node = node(settings + authority.member(1).hocon(mode))) {
            connect(
                    node,
                    1 + IDLE,
                    settings + authority.client("test", Identity.Role.WRITE).hocon(mode));
            LinkScheduler scheduler = requireNonNull(node.media().scheduler());
            until(node, () -> scheduler.visitsPerAgentTurn() == 0);
            pass(node, SECOND_NS / 2);
            long before = scheduler.visits() + node.clients.visits();
            long beganNs = node.media().nowNs();

            for (int i = 0; i < TURNS; i++) {
                Turns.send(clients.getFirst());
                turn(node);
            }

            long seconds = 1 + (node.media().nowNs() - beganNs) / SECOND_NS;
            assertThat(heard.fromClients).hasSizeGreaterThan(TURNS / 2);
            assertThat(scheduler.visitsPerAgentTurn()).isZero();
            assertThat(scheduler.visits() + node.clients.visits() - before)
                    .as("three visits per turn for the active link, and the timers of the others")
                    .isLessThan(3 * TURNS + 10 * IDLE * seconds);
        }
    }

    @Test
    void anIdleLinkSendsOnlyItsKeepAlivesAndEndsWhenTheyStop() {
        try (AeronTransport node = node("")) {
            connect(node, 1, "");
            Media client = ((AeronClientTransport) clients.getFirst()).media();
            pass(node, SECOND_NS);
            long before = keepAlives(node.media()) + keepAlives(client);

            pass(node, 3 * SECOND_NS);

            assertThat(keepAlives(node.media()) + keepAlives(client) - before)
                    .as("Aeron alone sends 90")
                    .isBetween(8L, 30L);
            assertThat(node.clients.find(1)).isNotNull();
            Turns.until(() -> Turns.turn(node, heard) && node.clients.find(1) == null);
        }
    }

    /** A dedicated driver has Aeron's own timers, as earlier releases do. */
    @ParameterizedTest
    @CsvSource({"1m, 1s, embedded", "1s, 1m, embedded", "1m, 1s, dedicated"})
    void aLinkRunsAtThePaceOfTheEndThatNeedsMore(String ofNode, String ofClient, String driver) {
        try (AeronTransport node = node("balsa.transport.links.liveness-timeout = " + ofNode)) {
            connect(
                    node,
                    1,
                    "balsa.transport { links.liveness-timeout = " + ofClient + ", driver.mode = " + driver + " }");
            long link = linkOf(node, clients.getFirst());

            pass(node, 3 * SECOND_NS);

            assertThat(linkOf(node, clients.getFirst())).isEqualTo(link);
        }
    }

    @Test
    void aClientThatSleepsNoticesADeadNode() {
        try (AeronTransport node = node("")) {
            connect(node, 1, "");
            pass(node, SECOND_NS);
            ClientTransport client = clients.getFirst();

            int wakeUps = 0;
            for (; client.isConnected(); wakeUps++) {
                client.await(60 * SECOND_NS);
                Turns.turn(client, heard);
            }

            assertThat(wakeUps).isLessThan(40);
        }
    }

    @Test
    void oneWaitServesSeveralLinks() {
        try (AeronTransport node = node(TlsNetwork.PATIENT)) {
            connect(node, 2, TlsNetwork.PATIENT);
            long link = linkOf(node, clients.getLast());
            pass(node, SECOND_NS);
            assertThat(clients.getFirst().awaitAny(clients, 1)).isTrue();

            node.reply(link, new UnsafeBuffer(new byte[8]), 0, 8);
            node.flush();

            requireNonNull(((AeronClientTransport) clients.getFirst()).media().socketsToAwait())
                    .await(Long.MAX_VALUE);
            Turns.turn(clients.getLast(), heard);
            assertThat(heard.fromNode).hasSize(1);
        }
    }

    private long linkOf(AeronTransport node, ClientTransport client) {
        heard.fromClients.clear();
        // A driver with threads raises the limit of a publication a moment after it is connected.
        until(node, client::hasRoom);
        assertThat(Turns.send(client)).isTrue();
        until(node, () -> !heard.fromClients.isEmpty());
        return heard.fromClients.getFirst().link();
    }

    private static long keepAlives(Media media) {
        CountersReader counters = requireNonNull(media.aeron()).countersReader();
        return counters.getCounterValue(HEARTBEATS_SENT.id()) + counters.getCounterValue(STATUS_MESSAGES_SENT.id());
    }

    private AeronTransport node(String settings) {
        return AeronTransport.open(
                new NodeIdentity(TlsNetwork.CLUSTER, 0, 1), members, 2 * IDLE, AeronConfig.of(settings));
    }

    private void connect(AeronTransport node, int count, String settings) {
        while (clients.size() < count) {
            clients.add(AeronClientTransport.open(AeronConfig.of(settings)));
            clients.getLast().connect(members.all().getFirst().address());
        }
        until(node, () -> clients.stream().allMatch(ClientTransport::isConnected));
    }

    private void pass(AeronTransport node, long ns) {
        long endNs = node.media().nowNs() + ns;
        until(node, () -> node.media().nowNs() - endNs >= 0);
    }

    private void until(AeronTransport node, BooleanSupplier condition) {
        Turns.until(() -> {
            LockSupport.parkNanos(1_000_000);
            turn(node);
            return condition.getAsBoolean();
        });
    }

    private void turn(AeronTransport node) {
        clients.forEach(client -> Turns.turn(client, heard));
        Turns.turn(node, heard);
    }
}
