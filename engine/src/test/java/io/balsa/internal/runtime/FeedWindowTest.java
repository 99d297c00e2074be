package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandFeed;
import io.balsa.api.Outcome;
import io.balsa.codec.FeedPageDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TransportHandler;
import io.balsa.testing.ForwardingTransport;
import io.balsa.testing.MemoryNetwork;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client's feed keeps a window of pages in flight. A turn is a millisecond of simulated time. */
class FeedWindowTest {
    private static final long MS = 1_000_000;
    private static final int MIB = 1 << 20;
    private static final int COMMANDS = 4_000;
    /** The log has about 16 MiB, which are over 30 pages. */
    private static final int COMMAND_LENGTH = 4_000;

    private static final int WINDOW = 4 * MIB;
    private static final LimitsConfig LIMITS =
            TestConfigs.limitsBuilder().feedWindowBytes(WINDOW).build();

    private final TurnedCluster cluster = new TurnedCluster(1, TestConfigs.raft(), LIMITS).withoutSlowStart();
    private final PendingCalls calls = new PendingCalls(LIMITS, cluster.clock::nowNs, -5, CallEvents.logged());
    private final List<Long> read = new ArrayList<>();
    private final Node node;
    /** How often the next part of a page arrives. */
    private IntSupplier copies = () -> 1;

    private long room = Long.MAX_VALUE;
    private long sentBytes;

    FeedWindowTest() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        cluster.aroundMachines = Publisher::new;
        cluster.aroundTransports = inner -> new ForwardingTransport(inner) {
            @Override
            public int poll(TransportHandler handler, int limit) {
                return inner.poll(handler, limit);
            }

            @Override
            public long bulkRoom(long link) {
                return room;
            }

            @Override
            public boolean reply(long link, DirectBuffer frame, int offset, int length) {
                boolean isPage =
                        new MessageHeaderDecoder().wrap(frame, offset).templateId() == FeedPageDecoder.TEMPLATE_ID;
                sentBytes += isPage ? length : 0;
                for (int left = isPage ? copies.getAsInt() : 1; left > 0; left--) {
                    inner.reply(link, frame, offset, length);
                }
                return true;
            }
        };
        cluster.kill(cluster.leader());
        cluster.start(1);
        node = cluster.leader();
    }

    private ClientLoop client(long roundTripMs) {
        return client(roundTripMs, LIMITS);
    }

    private ClientLoop client(long roundTripMs, LimitsConfig limits) {
        ClientSettings settings = new ClientSettings(
                "test",
                0,
                List.of(MemoryNetwork.address(1)),
                limits,
                LoopConfig.builder().build(),
                new ClientSettings.Times(500 * MS, 100 * MS, 2_000 * MS));
        var transport = cluster.network.client().delayed(roundTripMs * MS, cluster.clock::nowNs);
        return new ClientLoop(settings, transport, calls, cluster.clock::nowNs, 4711);
    }

    private void turn(ClientLoop client) {
        client.turn();
        calls.completions().drain();
        cluster.turn();
    }

    private void pass(ClientLoop client, int ms) {
        for (int i = 0; i < ms; i++) {
            turn(client);
        }
    }

    private CommandFeed feedOfLongLog() {
        for (long number = 1; number <= COMMANDS; number++) {
            CompletableFuture<Outcome> outcome = node.submit(Arrays.copyOf(Adder.add(number), COMMAND_LENGTH));
            if (number % 8 == 0) {
                assertThat(cluster.outcome(outcome).isApplied()).isTrue();
            }
        }
        return calls.forms().feeds().tail(1);
    }

    /** @return the milliseconds until it has read so many commands in all */
    private int read(ClientLoop client, CommandFeed feed, int count) {
        int ms = 0;
        for (; read.size() < count && ms < 60_000; ms++) {
            feed.poll(command -> read.add(command.buffer().getLong(command.offset())), Duration.ZERO);
            turn(client);
        }
        return ms;
    }

    private void assertAllRead() {
        assertThat(read).isEqualTo(LongStream.rangeClosed(1, COMMANDS).boxed().toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 300})
    void aLongLogTakesFewRoundTripsAndIsSentOnce(int roundTripMs) {
        CommandFeed feed = feedOfLongLog();

        assertThat(read(client(roundTripMs), feed, COMMANDS)).isLessThan(12 * roundTripMs);

        assertAllRead();
        assertThat(sentBytes).isLessThan(17L * MIB);
    }

    @Test
    void aReaderKeepsUpWithLongTurns() {
        ClientLoop client = client(0);
        CommandFeed feed = calls.forms().feeds().tail(1).topics(Publisher.ODD, Publisher.EVEN);
        int turns = 30;
        int commandsPerTurn = 10;
        int eventsPerCommand = 1_000;
        long events = 0;
        for (int turn = 0; turn < turns; turn++) {
            for (int i = 0; i < commandsPerTurn; i++) {
                var _ = node.add(eventsPerCommand);
            }
            cluster.turn();
            // The reader is faster than the node.
            for (int i = 0; i < 10; i++) {
                client.turn();
                events += feed.pollTopics(_ -> {}, Duration.ZERO);
            }
        }

        assertThat(events).isGreaterThan((turns - 8L) * commandsPerTurn * eventsPerCommand);
    }

    @Test
    void aReaderInTheNodesProcessKeepsUpWithLongTurns() {
        CommandFeed feed = node.loop.pendingCalls().forms().feeds().tail(1).topics(Publisher.ODD, Publisher.EVEN);
        int turns = 30;
        int commandsPerTurn = 8;
        int eventsPerCommand = 1_000;
        long events = 0;
        for (int turn = 0; turn < turns; turn++) {
            for (int i = 0; i < commandsPerTurn; i++) {
                var _ = node.add(eventsPerCommand);
            }
            cluster.turn();
            for (int i = 0; i < 10; i++) {
                events += feed.pollTopics(_ -> {}, Duration.ZERO);
            }
        }

        assertThat(events).isGreaterThan((turns - 8L) * commandsPerTurn * eventsPerCommand);
    }

    @Test
    void aReaderAtTheEndIsSentACommandBeforeItAsksForIt() {
        ClientLoop client = client(100);
        CommandFeed feed = calls.forms().feeds().tail(1);
        for (int number = 1; number <= 3; number++) {
            cluster.outcome(node.add(number));
            read(client, feed, number);
            pass(client, 1);
        }

        cluster.outcome(node.add(4));
        pass(client, 10);
        cluster.outcome(node.add(5));

        assertThat(read(client, feed, 5)).isLessThan(110);
    }

    @Test
    void aSnapshotHasAWindowInFlight() throws Exception {
        node.adder.padding = 16 * MIB;
        takeSnapshot();
        ClientLoop client = client(100);
        CommandFeed feed = calls.forms().feeds().tail(CommandFeed.END);
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        long ahead = 0;
        FutureTask<Long> restore =
                new FutureTask<>(() -> feed.restore(in -> in.transferTo(state), Duration.ofHours(1)));

        Thread reader = Thread.ofPlatform().daemon().start(restore);
        while (reader.isAlive()) {
            if (reader.getState() == Thread.State.TIMED_WAITING) {
                turn(client);
                ahead = Math.max(ahead, sentBytes - state.size());
            }
            Thread.yield();
        }

        assertThat(restore.get()).isEqualTo(node.loop.snapshotIndex());
        try (InputStream stored = cluster.store(1).read(cluster.store(1).list().getFirst())) {
            assertThat(Arrays.equals(state.toByteArray(), stored.readAllBytes()))
                    .isTrue();
        }
        assertThat(ahead).isBetween(WINDOW / 2L, WINDOW + 2L * MIB);
    }

    private void takeSnapshot() {
        long before = node.loop.snapshotIndex();
        cluster.outcome(node.add(7));
        node.loop.wantSnapshot();
        cluster.until("a snapshot", () -> node.loop.snapshotIndex() > before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotThatWasReplacedSurvivesALostPage(boolean isWhole) throws Exception {
        node.adder.padding = 6 * MIB;
        takeSnapshot();
        SnapshotHead head = cluster.store(1).list().getFirst();
        byte[] stored = cluster.store(1).read(head).readAllBytes();
        ClientLoop client = client(20);
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        FutureTask<?> restore = new FutureTask<>(() -> restore(isWhole, state));

        Thread reader = Thread.ofPlatform().daemon().start(restore);
        turnWhile(client, reader, () -> sentBytes < 2L * MIB);
        takeSnapshot();
        takeSnapshot();
        assertThat(cluster.store(1).list()).noneMatch(head::isSame);
        AtomicInteger parts = new AtomicInteger();
        copies = () -> parts.incrementAndGet() == 2 ? 0 : 1;
        turnWhile(client, reader, () -> true);

        restore.get();
        assertThat(parts).hasValueGreaterThan(2);
        assertThat(Arrays.equals(state.toByteArray(), stored)).isTrue();
    }

    private Object restore(boolean isWhole, OutputStream state) throws Exception {
        CommandFeed feed = calls.forms().feeds().tail(CommandFeed.END);
        Duration timeout = Duration.ofHours(1);
        return isWhole
                ? LogFeed.of(feed).restoreWhole((_, content) -> content.state().transferTo(state), timeout)
                : feed.restore(in -> in.transferTo(state), timeout);
    }

    private void turnWhile(ClientLoop client, Thread reader, BooleanSupplier goesOn) {
        while (reader.isAlive() && goesOn.getAsBoolean()) {
            if (reader.getState() == Thread.State.TIMED_WAITING) {
                turn(client);
            }
            Thread.yield();
        }
    }

    @Test
    void aClientWithoutMemoryForPagesIsSentNoneAhead() {
        CommandFeed feed = feedOfLongLog();
        ClientLoop client = client(20, LIMITS.toBuilder().maxFeedAheadBytes(0).build());
        read(client, feed, COMMANDS / 2);

        pass(client, 150);

        assertThat(sentBytes - (long) read.size() * COMMAND_LENGTH).isLessThan(3L * MIB / 2);
        read(client, feed, COMMANDS);
        assertAllRead();
    }

    @Test
    void aReaderThatStallsIsSentOneWindowAndContinuesAfterTheNodeHasForgottenIt() {
        CommandFeed feed = feedOfLongLog();
        ClientLoop client = client(100);
        read(client, feed, COMMANDS / 2);

        pass(client, 6_000);

        assertThat(sentBytes - (long) read.size() * COMMAND_LENGTH).isBetween(2L * MIB, WINDOW + 2L * MIB);
        read(client, feed, COMMANDS);
        assertAllRead();
    }

    @Test
    void aSeekDiscardsThePagesThatCameAhead() {
        CommandFeed feed = feedOfLongLog();
        ClientLoop client = client(100);
        read(client, feed, COMMANDS / 2);
        pass(client, 150);

        feed.seek(1);
        read.clear();

        read(client, feed, COMMANDS);
        assertAllRead();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void lostAndRepeatedPartsChangeNothing(int seed) {
        Random random = new Random(seed);
        copies = () -> random.nextInt(50) == 0 ? 2 * random.nextInt(2) : 1;
        CommandFeed feed = feedOfLongLog();

        read(client(20), feed, COMMANDS);

        assertAllRead();
    }

    @Test
    void pagesWaitForAFullLinkAndRepliesDoNot() {
        CommandFeed feed = feedOfLongLog();
        ClientLoop client = client(100);
        read(client, feed, COMMANDS / 4);
        room = 0;
        long before = sentBytes;

        var sum = calls.forms().call(CallForms.QUERY, new UnsafeBuffer(new byte[0]), 0, 0);
        pass(client, 150);

        assertThat(sum).isCompletedWithValueMatching(Outcome::isApplied);
        assertThat(sentBytes).isEqualTo(before);
        room = 5_000;
        read(client, feed, COMMANDS);
        assertAllRead();
    }
}
