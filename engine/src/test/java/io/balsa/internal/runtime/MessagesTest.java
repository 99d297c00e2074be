package io.balsa.internal.runtime;

import static io.balsa.internal.client.Heard.MISSED;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.codec.MessagesEncoder;
import io.balsa.codec.MessagesEncoder.MessageEncoder;
import io.balsa.config.LoopConfig;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Heard;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.Envelope;
import io.balsa.node.Counter;
import io.balsa.spi.TransportHandler;
import io.balsa.testing.ForwardingTransport;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Messages of the state machine reach the client or node whose session they are for, and whoever missed some is told. */
class MessagesTest {
    private static final int LONG_ENOUGH = 20_000;

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final MemoryClientTransport transport = cluster.network.client();
    private final Heard heard = new Heard();
    private final PendingCalls pendingCalls;
    private final ClientLoop client;

    MessagesTest() {
        ClientSettings settings = new ClientSettings(
                "test",
                0,
                List.of(MemoryNetwork.address(1), MemoryNetwork.address(2), MemoryNetwork.address(3)),
                TestConfigs.limits(),
                LoopConfig.builder().build(),
                new ClientSettings.Times(100_000_000, 50_000_000, 200_000_000));
        pendingCalls = new PendingCalls(settings.limits(), cluster.clock::nowNs, -5, CallEvents.logged());
        client = new ClientLoop(settings, transport, pendingCalls, cluster.clock::nowNs, 4711);
        client.deliverTo(heard);
    }

    private void until(String what, BooleanSupplier condition) {
        for (int i = 0; i < LONG_ENOUGH && !condition.getAsBoolean(); i++) {
            client.turn();
            pendingCalls.completions().drain();
            cluster.turn();
        }
        assertThat(condition.getAsBoolean()).as(what).isTrue();
    }

    private Outcome.Applied outcome(CompletableFuture<Outcome> call) {
        until("an outcome", call::isDone);
        assertThat(call.join()).isInstanceOf(Outcome.Applied.class);
        return (Outcome.Applied) call.join();
    }

    /** The client submits a command that sends it messages. @return its entry */
    private long addAndHear(long number, long messages) {
        byte[] command = Adder.addAndTell(number, 0, messages);
        return outcome(pendingCalls.forms().call(CallForms.SUBMIT, new UnsafeBuffer(command), 0, command.length))
                .index();
    }

    /** The session of a client is the index of the entry that opened it: the one before its first command. */
    private long openSession() {
        long index = addAndHear(0, 0);
        return index - 1;
    }

    @Test
    void aClientHearsEachMessageInOrderWithItsIndex() {
        long first = addAndHear(5, 2);
        long second = addAndHear(6, 1);
        until("three messages", () -> heard.numbers.size() == 3);
        assertThat(heard.numbers).containsExactly(5L, 5L, 11L);
        assertThat(heard.indexes).containsExactly(first, first, second);
    }

    @Test
    void aNodeHearsThoseToItsOwnSessionWhoeverLeads() {
        Node follower = cluster.follower();
        Heard byFollower = new Heard();
        follower.loop.deliverTo(byFollower);
        outcome(follower.submit(Adder.addAndTell(3, 0, 2)));
        until("two messages", () -> byFollower.numbers.size() == 2);
        assertThat(byFollower.numbers).containsExactly(3L, 3L);
        assertThat(heard.numbers).isEmpty();
    }

    @Test
    void aMessageArrivesIfItsFrameHasNoRoomForTheTerm() {
        AtomicInteger limit = new AtomicInteger(Integer.MAX_VALUE);
        cluster.aroundTransports = links -> new ForwardingTransport(links) {
            @Override
            public int poll(TransportHandler handler, int most) {
                return inner.poll(handler, most);
            }

            @Override
            public int maxFrameLength() {
                return Math.min(limit.get(), inner.maxFrameLength());
            }
        };
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        long session = openSession();
        outcome(cluster.leader().add(0));
        int message = MessageEncoder.sbeBlockLength() + MessageEncoder.payloadHeaderLength() + Long.BYTES;
        int exact = Envelope.LENGTH + MessagesEncoder.lastTermEncodingOffset() + MessageEncoder.HEADER_SIZE + message;
        Node leader = cluster.leader();

        for (int length : new int[] {exact, exact - 1}) {
            int before = heard.numbers.size();
            long last = leader.loop.raft().lastIndex();
            leader.submit(Adder.addAndTell(5, session, 1));
            // The entry itself needs a longer frame.
            until("the entry", () -> leader.loop.raft().lastIndex() > last);
            limit.set(length);
            until("the message or its gap", () -> heard.numbers.size() > before);
            limit.set(Integer.MAX_VALUE);
        }

        assertThat(heard.numbers).containsExactly(5L, MISSED);
    }

    @Test
    void aMessageOverTheLimitIsAGapEvenIfNoneFollows() {
        SessionConfig usual = SessionConfig.DEFAULT;
        cluster.sessionConfig = new SessionConfig(
                usual.timeoutNs(),
                usual.maxOpen(),
                usual.maxCommands(),
                usual.maxResultBytes(),
                new SessionConfig.Messages(Long.BYTES - 1, usual.messages().queueBytes(), 0),
                0);
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        Node follower = cluster.follower();
        Heard byFollower = new Heard();
        follower.loop.deliverTo(byFollower);

        addAndHear(5, 1);
        assertThat(outcome(follower.submit(Adder.addAndTell(3, 0, 1))).asLong()).isEqualTo(8);

        until("word of both gaps", () -> !heard.numbers.isEmpty() && !byFollower.numbers.isEmpty());
        assertThat(heard.numbers).containsExactly(MISSED);
        assertThat(byFollower.numbers).containsExactly(MISSED);
    }

    @Test
    void aClientThatWasAwayGetsTheLastMessagesFromTheNextNode() {
        long session = openSession();
        Node leader = cluster.leader();
        addAndHear(1, 1);
        until("a message", () -> heard.numbers.size() == 1);
        cluster.kill(leader);
        Node other = cluster.leader();
        // Without a turn of the client.
        assertThat(cluster.outcome(other.submit(Adder.addAndTell(1, session, 2)))
                        .isApplied())
                .isTrue();
        until("the last messages", () -> heard.numbers.size() == 3);
        assertThat(heard.numbers).containsExactly(1L, 2L, 2L);
    }

    @Test
    void aNodeThatIsGivenASnapshotIsToldThatItMissedMessages() {
        cluster.keepSnapshots(TestConfigs.snapshots(2048));
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
            cluster.leader();
        }
        Node follower = cluster.follower();
        Heard byFollower = new Heard();
        follower.loop.deliverTo(byFollower);
        long session = outcome(follower.submit(Adder.addAndTell(1, 0, 1))).index() - 1;
        until("a message", () -> byFollower.numbers.size() == 1);
        cluster.network.isolate(follower.id);
        for (int i = 0; i < 200; i++) {
            Node leader = cluster.nodes.values().stream()
                    .filter(node -> node != follower && node.isLeader())
                    .findFirst()
                    .orElse(follower);
            assertThat(cluster.outcome(leader.submit(Adder.addAndTell(0, session, 1)))
                            .isApplied())
                    .isTrue();
        }
        cluster.network.heal();
        until("a snapshot", () -> follower.count(Counter.SNAPSHOTS_INSTALLED) > 0);
        until("word of the gap", () -> byFollower.numbers.contains(MISSED));
        assertThat(byFollower.numbers).startsWith(1L, MISSED);
    }

    @Test
    void theEndOfASessionIsToldWithoutACommand() {
        addAndHear(1, 1);
        until("a message", () -> heard.numbers.size() == 1);
        cluster.ageSessions(Duration.ofHours(2));
        cluster.outcome(cluster.leader().add(0));
        until("word of the end", () -> heard.numbers.size() == 2);
        addAndHear(1, 1);
        until("a message to the next session", () -> heard.numbers.size() == 3);
        assertThat(heard.numbers).containsExactly(1L, MISSED, 2L);
    }

    /** The client stands still, while so much is sent to it that its link holds only a small part. */
    @Test
    void whatFindsNoRoomOnTheWayArrivesLater() {
        long session = openSession();
        transport.limitTo(2);
        for (int i = 0; i < 20; i++) {
            assertThat(cluster.outcome(cluster.leader().submit(Adder.addAndTell(1, session, 5_000)))
                            .isApplied())
                    .isTrue();
        }
        transport.limitTo(LONG_ENOUGH);
        addAndHear(1, 1);
        until("the last message", () -> heard.numbers.getLast() == 21);
        assertThat(heard.numbers).hasSize(100_001).doesNotContain(MISSED);
    }
}
