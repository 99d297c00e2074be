package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.codec.FeedPageDecoder;
import io.balsa.codec.FeedRequestDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import io.balsa.testing.ForwardingTransport;
import io.balsa.testing.MemoryNetwork;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.function.IntSupplier;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fenced node relays a feed from a distant member, with a window of pages in flight. A turn is a millisecond of simulated time. */
class RelayWindowTest {
    private static final long MS = 1_000_000;
    private static final int MIB = 1 << 20;
    private static final int ROUND_TRIP_MS = 40;
    private static final int COMMANDS = 4_000;
    /** The log has about 16 MiB, which are 60 pages. */
    private static final int COMMAND_LENGTH = 4_000;

    private static final int WINDOW = 4 * MIB;
    private static final int LIMIT = 24 * MIB;

    private final List<Long> read = new ArrayList<>();
    private final List<DistantTransport> links = new ArrayList<>();
    private final LimitsConfig limits = TestConfigs.limitsBuilder()
            .feedWindowBytes(WINDOW)
            .maxClientBufferBytes(LIMIT)
            .build();
    private final TurnedCluster cluster = new TurnedCluster(3, TestConfigs.raft(), limits);
    private final Node relay;
    private Runnable clientTurn = () -> {};
    /** How often the next part of a page arrives. */
    private IntSupplier copies = () -> 1;

    private boolean losesWindowBit;
    private long room = Long.MAX_VALUE;
    private long sentBytes;

    private final class Watched extends ForwardingTransport {
        Watched(Transport inner) {
            super(inner);
        }

        @Override
        public int poll(TransportHandler handler, int limit) {
            return inner.poll(handler, limit);
        }

        @Override
        public long bulkRoomTo(int nodeId) {
            return room;
        }

        @Override
        public boolean send(int nodeId, DirectBuffer frame, int offset, int length) {
            int template = new MessageHeaderDecoder().wrap(frame, offset).templateId();
            if (template == FeedRequestDecoder.TEMPLATE_ID && losesWindowBit) {
                UnsafeBuffer request = new UnsafeBuffer(frame, offset, length);
                int at = Envelope.LENGTH + FeedRequestDecoder.readerEncodingOffset();
                request.putLong(at, request.getLong(at) & ~FeedFetch.READS_AHEAD);
            }
            if (template != FeedPageDecoder.TEMPLATE_ID) {
                return inner.send(nodeId, frame, offset, length);
            }
            sentBytes += length;
            for (int left = copies.getAsInt(); left > 0; left--) {
                inner.send(nodeId, frame, offset, length);
            }
            return true;
        }
    }

    RelayWindowTest() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        cluster.aroundTransports = inner -> {
            links.add(new DistantTransport(inner, () -> cluster.clock.nowNs() / MS));
            return new Watched(links.getLast());
        };
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        relay = cluster.follower();
    }

    private void writeLongLog() {
        Node leader = cluster.leader();
        relay.loop.service().setFenced(true);
        for (long number = 1; number <= COMMANDS; number++) {
            var outcome = leader.submit(Arrays.copyOf(Adder.add(number), COMMAND_LENGTH));
            if (number % 8 == 0) {
                assertThat(cluster.outcome(outcome).isApplied()).isTrue();
            }
        }
        cluster.turns(50);
        moveApart();
    }

    private void moveApart() {
        links.forEach(link -> link.delayMs = ROUND_TRIP_MS / 2);
    }

    private CommandFeed localFeed() {
        return relay.calls.feeds().tail(1);
    }

    /** A client reads from the leader, which relays what it has purged. */
    private CommandFeed distantClientsFeed() {
        Node leader = cluster.leader();
        long last = leader.loop.raft().lastIndex();
        for (int snapshots = 0; snapshots < 3; snapshots++) {
            cluster.outcome(leader.add(0));
            leader.loop.wantSnapshot();
            cluster.turns(100);
        }
        assertThat(leader.loop.raft().firstIndex()).isGreaterThan(last);
        PendingCalls calls = new PendingCalls(limits, cluster.clock::nowNs, -5, CallEvents.logged());
        ClientSettings settings = new ClientSettings(
                "test",
                0,
                List.of(MemoryNetwork.address(leader.id)),
                limits,
                LoopConfig.builder().build(),
                new ClientSettings.Times(500 * MS, 100 * MS, 2_000 * MS));
        var transport = cluster.network.client().delayed(ROUND_TRIP_MS * MS, cluster.clock::nowNs);
        ClientLoop client = new ClientLoop(settings, transport, calls, cluster.clock::nowNs, 4711);
        clientTurn = () -> {
            client.turn();
            calls.completions().drain();
        };
        return calls.forms().feeds().tail(1);
    }

    /** @return the round trips until it has read so many commands in all */
    private int read(CommandFeed feed, int count) {
        int ms = 0;
        for (; read.size() < count && ms < 60_000; ms++) {
            feed.poll(this::note, Duration.ZERO);
            clientTurn.run();
            cluster.turn();
        }
        return ms / ROUND_TRIP_MS;
    }

    private void note(Command command) {
        if (command.length() == COMMAND_LENGTH) {
            read.add(command.buffer().getLong(command.offset()));
        }
    }

    private void assertAllRead() {
        assertThat(read).isEqualTo(LongStream.rangeClosed(1, COMMANDS).boxed().toList());
    }

    private long heldBytes() {
        return relay.loop.parts.context.clientMemory().held();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLongLogTakesFewRoundTripsAndIsSentOnce(boolean isRemote) {
        writeLongLog();

        assertThat(read(isRemote ? distantClientsFeed() : localFeed(), COMMANDS))
                .isLessThan(20);

        assertAllRead();
        assertThat(sentBytes).isBetween(15L * MIB, 17L * MIB);
    }

    @Test
    void aMemberThatSendsNothingAheadIsAskedForEachPage() {
        writeLongLog();
        losesWindowBit = true;

        assertThat(read(localFeed(), COMMANDS)).isBetween(55, 80);

        assertAllRead();
    }

    @Test
    void aSnapshotHasAWindowInFlight() throws Exception {
        cluster.nodes.values().forEach(node -> node.adder.padding = 16 * MIB);
        Node leader = cluster.leader();
        cluster.outcome(leader.add(7));
        leader.loop.wantSnapshot();
        cluster.until("a snapshot", () -> leader.loop.snapshotIndex() > 0);
        relay.loop.service().setFenced(true);
        moveApart();
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        CommandFeed feed = localFeed();
        FutureTask<Long> restore =
                new FutureTask<>(() -> feed.restore(in -> in.transferTo(state), Duration.ofHours(1)));
        long ahead = 0;

        Thread reader = Thread.ofPlatform().daemon().start(restore);
        while (reader.isAlive()) {
            if (reader.getState() == Thread.State.TIMED_WAITING) {
                cluster.turn();
                ahead = Math.max(ahead, sentBytes - state.size());
            }
            Thread.yield();
        }

        assertThat(restore.get()).isEqualTo(leader.loop.snapshotIndex());
        var store = cluster.store(leader.id);
        assertThat(Arrays.equals(
                        state.toByteArray(), store.read(store.list().getFirst()).readAllBytes()))
                .isTrue();
        assertThat(ahead).isBetween(WINDOW / 2L, WINDOW + 2L * MIB);
    }

    @Test
    void aReaderThatStallsHoldsOneWindowUntilItIsForgotten() {
        writeLongLog();
        CommandFeed feed = localFeed();
        read(feed, COMMANDS / 2);

        cluster.turns(1_000);
        assertThat(heldBytes()).isBetween(WINDOW / 2L, WINDOW + 2L * MIB);
        cluster.turns(6_000);
        assertThat(heldBytes()).isLessThan(MIB);

        read(feed, COMMANDS);
        assertAllRead();
    }

    @Test
    void readersTogetherStayWithinTheNodesLimit() {
        writeLongLog();

        for (int readers = 0; readers < 12; readers++) {
            read.clear();
            read(localFeed(), COMMANDS / 2);
            cluster.turns(2 * ROUND_TRIP_MS);
            assertThat(heldBytes()).isLessThan(LIMIT);
        }

        read.clear();
        read(localFeed(), COMMANDS);
        assertAllRead();
    }

    @Test
    void pagesThatWereDroppedForMemoryAreSentAgainAtOnce() {
        writeLongLog();
        CommandFeed feed = localFeed();
        read(feed, COMMANDS - 500);
        cluster.turns(2 * ROUND_TRIP_MS);
        relay.loop.parts.context.clientMemory().add(LIMIT);
        cluster.turn();
        relay.loop.parts.context.clientMemory().add(-LIMIT);
        assertThat(heldBytes()).isLessThan(MIB);

        long timeoutMs = TestConfigs.raft().electionTimeoutNs() / MS;
        assertThat((long) read(feed, read.size() + 140) * ROUND_TRIP_MS).isLessThan(timeoutMs);

        read(feed, COMMANDS);
        assertAllRead();
    }

    @Test
    void aReaderThatWaitsBehindTheRelayedPagesLeavesItsNodeIdle() {
        Node leader = cluster.leader();
        for (int snapshots = 0; snapshots < 3; snapshots++) {
            cluster.outcome(leader.submit(Arrays.copyOf(Adder.add(1), COMMAND_LENGTH)));
            leader.loop.wantSnapshot();
            cluster.turns(100);
        }
        assertThat(leader.loop.raft().firstIndex()).isGreaterThan(1);
        CommandFeed feed = leader.calls.feeds().tail(1);
        read(feed, 3);

        feed.poll(this::note, Duration.ZERO);
        cluster.turns(10);

        assertThat(read).hasSize(3);
        assertThat(leader.loop.parts.feed.isIdle()).isTrue();
    }

    @Test
    void aSeekDiscardsThePagesThatCameAhead() {
        writeLongLog();
        CommandFeed feed = localFeed();
        read(feed, COMMANDS / 2);
        cluster.turns(ROUND_TRIP_MS / 2);

        feed.seek(1);
        read.clear();

        read(feed, COMMANDS);
        assertAllRead();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void lostAndRepeatedPartsChangeNothing(int seed) {
        writeLongLog();
        Random random = new Random(seed);
        copies = () -> random.nextInt(50) == 0 ? 2 * random.nextInt(2) : 1;

        read(localFeed(), COMMANDS);

        assertAllRead();
    }

    @Test
    void anotherMemberContinuesForOneThatDies() {
        writeLongLog();
        CommandFeed feed = localFeed();
        read(feed, COMMANDS / 2);

        // Members are first asked in the order of their ids.
        cluster.kill(Objects.requireNonNull(cluster.nodes.get(relay.id == 1 ? 2 : 1)));

        read(feed, COMMANDS);
        assertAllRead();
    }

    @Test
    void aFullLinkCarriesOnlyThePagesThatWereAskedFor() {
        writeLongLog();
        room = 0;
        CommandFeed feed = localFeed();

        read(feed, COMMANDS / 2);
        cluster.turns(10 * ROUND_TRIP_MS);

        assertThat(read).hasSizeGreaterThanOrEqualTo(COMMANDS / 2);
        assertThat(sentBytes - (long) read.size() * COMMAND_LENGTH).isLessThan(MIB);
    }
}
