package io.balsa.internal.runtime;

import static io.balsa.internal.runtime.Publisher.EVEN;
import static io.balsa.internal.runtime.Publisher.ODD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.Identity;
import io.balsa.api.Outcome;
import io.balsa.config.LoopConfig;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.runtime.PublishingCluster.Reader;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.security.CertificateName;
import io.balsa.spi.EventStore.Span;
import io.balsa.spi.TransportHandler;
import io.balsa.testing.CertifiedClient;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 43: a reader gets its events or an exception, whatever its own program, other readers and its member do. */
class FeedReadersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final PublishingCluster cluster = new PublishingCluster();
    private final TurnedCluster nodes = cluster.nodes;

    @Test
    void anEventOrCommandThatOutlivesItsHandlerThrows() {
        cluster.publish(3, 1);
        List<CommandFeed.Event> events = new ArrayList<>();
        List<Command> commands = new ArrayList<>();
        Reader ofEvents = cluster.both(cluster.remote().tail(1));
        Reader ofCommands = cluster.new Reader(cluster.remote().tail(1));

        ofEvents.toEnd(() -> ofEvents.feed.pollTopics(
                event -> {
                    events.forEach(kept -> assertThatIllegalStateException().isThrownBy(kept::buffer));
                    events.add(event);
                },
                Duration.ZERO));
        ofCommands.toEnd(() -> ofCommands.feed.poll(commands::add, Duration.ZERO));

        assertThat(events)
                .hasSize(4)
                .allSatisfy(kept -> assertThatIllegalStateException()
                        .isThrownBy(kept::index)
                        .withMessageContaining("inside the handler"));
        assertThat(commands)
                .hasSize(2)
                .allSatisfy(kept -> assertThatIllegalStateException().isThrownBy(kept::buffer));
    }

    @Test
    void aPollThatWouldDropChosenEventsThrows() {
        cluster.publish(3);
        Reader reader = cluster.both(cluster.local().tail(1));

        assertThatIllegalStateException().isThrownBy(reader::commands).withMessageContaining("pollTopics");
        CommandFeed.EventHandler onlyCommands = _ -> {};
        assertThatIllegalStateException()
                .isThrownBy(() -> reader.toEnd(() -> reader.feed.pollWithEvents(onlyCommands, Duration.ZERO)))
                .withMessageContaining("onEvent");

        assertThat(reader.topics()).isEqualTo(cluster.published);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theEndLiesBeforeTheNextCallAlsoWhenTheCursorHasAnotherOwner(boolean isRemote) {
        CertifiedClient client = cluster.secured.client(null);
        CallForms calls = isRemote ? client.calls : nodes.leader().calls;
        for (int round = 0; round < 3; round++) {
            Reader reader = cluster.both(calls.feeds().tail("from-now", CommandFeed.END));
            var own = isRemote
                    ? client.call(CallForms.SUBMIT, Adder.add(1))
                    : nodes.leader().add(1);
            long index = ((Outcome.Applied) cluster.secured.await(own)).index();

            assertThat(reader.topics()).containsExactly("odd 1 at " + index);
        }
    }

    @Test
    void theEndLiesBeforeTheNextCallAlsoWhenItsRequestIsLost() {
        CertifiedClient client = cluster.secured.client(null);
        cluster.secured.add(client, 1);
        Node leader = nodes.leader();
        Reader reader = cluster.both(client.calls.feeds().tail(CommandFeed.END));
        client.turn();
        Object dropsAll = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {TransportHandler.class}, (_, _, _) -> null);
        leader.transport.poll((TransportHandler) dropsAll, 100);
        long index = ((Outcome.Applied) cluster.secured.add(client, 1)).index();

        assertThat(reader.topics()).containsExactly("odd 1 at " + index);
    }

    private Node stuckFollower() {
        cluster.publish(1);
        nodes.turns(10);
        Node stuck = nodes.follower();
        cluster.fixedLeader = nodes.leader();
        stuck.journal.holdDurability(true);
        // More than the leader sends without an acknowledgement.
        for (int i = 0; i < 100; i++) {
            cluster.publish(2);
        }
        return stuck;
    }

    @Test
    void aStuckMemberPassesItsReadersOn() {
        Node stuck = stuckFollower();
        Reader reader = cluster.both(stuck.calls.feeds().tail(1));
        assertThat(reader.topics()).isEqualTo(cluster.published);

        cluster.publish(4);
        assertThat(reader.topics()).isEqualTo(cluster.published);
        assertThat(stuck.loop.appliedIndex()).isLessThan(stuck.loop.raft().knownCommitIndex());

        stuck.journal.holdDurability(false);
        cluster.publish(5);
        assertThat(reader.topics()).isEqualTo(cluster.published);
    }

    /** Reads up to the end in a client that stays with that member. */
    private Reader readAsClientOf(Node member, @Nullable CertificateName certificate) {
        ClientSettings settings = new ClientSettings(
                "test",
                0,
                List.of(MemoryNetwork.address(member.id)),
                nodes.limits,
                LoopConfig.builder().build(),
                ClientSettings.Times.DEFAULT,
                null,
                null,
                true,
                false,
                null,
                false);
        PendingCalls calls = new PendingCalls(nodes.limits, nodes.clock::nowNs, 1, CallEvents.logged());
        MemoryClientTransport transport = nodes.network.client();
        transport.present(certificate);
        ClientLoop client = new ClientLoop(settings, transport, calls, nodes.clock::nowNs, 1);
        Reader reader = cluster.both(calls.forms().feeds().tail(1));
        reader.feed.leaderTimeout(TIMEOUT);
        reader.toEnd(() -> {
            client.turn();
            reader.feed.pollTopics(reader::onEvent, Duration.ZERO);
        });
        return reader;
    }

    @Test
    void aStuckMemberPassesOnAClientThatReadsFromFollowers() {
        Node stuck = stuckFollower();

        Reader reader = readAsClientOf(stuck, null);

        assertThat(reader.got).isEqualTo(cluster.published);
        assertThat(LogFeed.of(reader.feed).sourceId()).isEqualTo(stuck.id);
    }

    @Test
    void aStuckMemberFailsAReaderWhoseRightMayHaveEnded() {
        nodes.network.security(Mode.REQUIRE);
        nodes.nodes.values().forEach(node -> PublishingCluster.publisher(node).allows = (_, _) -> true);
        Node stuck = stuckFollower();

        assertThatThrownBy(() -> readAsClientOf(stuck, CertifiedClient.client("alice", Identity.Role.READ)))
                .hasMessageContaining("its member is stuck");
    }

    @Test
    void theEndOfAStuckMemberIsThatOfTheCluster() {
        Node stuck = stuckFollower();
        nodes.turns(50);
        Reader reader = cluster.both(stuck.calls.feeds().tail(CommandFeed.END));
        nodes.turns(5);
        long index = cluster.publish(1).getFirst();

        assertThat(reader.topics()).containsExactly("odd 1 at " + index);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReaderThatNoMemberServesFailsWithinItsTimeoutAndGoesOnLater(boolean isRemote) {
        // So much that the first entries are only in the journals.
        for (int i = 0; i < 400; i++) {
            nodes.outcome(nodes.leader().submit(new byte[4000]));
        }
        cluster.publish(1);
        nodes.nodes.values().forEach(node -> node.journal.holdReads(true));
        Reader reader = cluster.both((isRemote ? cluster.remote() : cluster.local()).tail(1));
        reader.feed.leaderTimeout(TIMEOUT);

        pollFor(reader, TIMEOUT.minusMillis(100));
        assertThatThrownBy(() -> pollFor(reader, Duration.ofMillis(500)))
                .isInstanceOf(FeedException.class)
                .hasMessageContaining("its member is stuck");

        nodes.nodes.values().forEach(node -> node.journal.holdReads(false));
        assertThat(reader.topics()).isEqualTo(cluster.published);
    }

    @Test
    void aReaderWhoseOwnNodeHangsFailsWithinItsTimeout() {
        Node hung = nodes.follower();
        Reader reader = cluster.both(hung.calls.feeds().tail(1));
        reader.feed.leaderTimeout(TIMEOUT);
        reader.topics();
        pollFor(reader, TIMEOUT.multipliedBy(2));

        nodes.nodes.remove(hung.id);

        assertThatThrownBy(() -> pollFor(reader, TIMEOUT.plusMillis(100)))
                .isInstanceOf(FeedException.class)
                .hasMessageContaining("stalled");
    }

    private void pollFor(Reader reader, Duration time) {
        for (long ms = 0; ms < time.toMillis(); ms += 10) {
            cluster.secured.pass(10);
            reader.feed.pollTopics(reader::onEvent, Duration.ZERO);
        }
    }

    @Test
    void aClientWithTooManyReadersIsRefusedAlone() {
        nodes.limits = nodes.limits.toBuilder().maxClients(20).build();
        nodes.keepNotes();
        cluster.publish(1);
        Reader running = cluster.both(cluster.remote().tail(1));
        running.topics();
        // Its handler takes a while, so it has asked for no further page.
        cluster.publish(1);
        cluster.secured.pass(10);
        FeedCalls greedy = cluster.remote();
        long end = nodes.leader().loop.appliedIndex() + 100;
        List<CommandFeed> many =
                Stream.generate(() -> greedy.tail(end)).limit(50).toList();
        cluster.secured.pass(500);

        assertThat(running.topics()).isEqualTo(cluster.published);
        cluster.publish(2);
        assertThat(running.topics()).isEqualTo(cluster.published);
        for (int i = 0; i < 3; i++) {
            assertThat(cluster.new Reader(cluster.remote().tail(1).topics(ODD, EVEN)).topics())
                    .isEqualTo(cluster.published);
        }
        assertThat(many).filteredOn(FeedReadersTest::isRefused).hasSizeBetween(30, 35);
    }

    @Test
    void theStatusReportsDamagedEventsUntilTheyAreBack() {
        cluster.hold();
        cluster.compact();
        Node node = nodes.follower();
        Span lost = nodes.store(node.id).events().list().get(2);

        damage(node, lost);
        assertThat(node.loop.statusValues())
                .containsEntry("events_damaged", "1")
                .containsEntry("missing_events_index", "0");

        nodes.nodes.keySet().stream()
                .filter(id -> id != node.id)
                .map(id -> nodes.store(id).events())
                .forEach(files -> files.list().forEach(files::damage));
        damage(node, nodes.store(node.id).events().list().getFirst());
        assertThat(node.loop.statusValues()).containsEntry("missing_events_index", "1");
    }

    private void damage(Node node, Span file) {
        nodes.store(node.id).events().damage(file);
        nodes.store(node.id).events().scrub();
        nodes.turns(200);
    }

    private static boolean isRefused(CommandFeed feed) {
        try {
            feed.poll(_ -> {}, Duration.ZERO);
            return false;
        } catch (FeedException refusal) {
            assertThat(refusal).hasMessageContaining("max-clients");
            return true;
        }
    }
}
