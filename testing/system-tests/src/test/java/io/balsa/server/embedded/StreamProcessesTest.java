package io.balsa.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.CommandStream;
import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.server.cluster.UdpRelay;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** One thread pipelines a million numbered commands to three node processes, each behind a relay that drops datagrams. */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class StreamProcessesTest {
    private static final int COMMANDS = 1_000_000;
    private static final int WINDOW = 4096;
    private static final int FILLER_LENGTH = 2048;
    private static final int FILLER_WINDOW = 256;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private final List<Program> nodes = new ArrayList<>();
    private final List<AtomicLong> dropped = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private final AtomicLong busyReplies = new AtomicLong();

    @Test
    void everyReplicaSeesAMillionCommandsInOrderWithoutAGap() throws Exception {
        startCluster();
        try (RaftClient client = client(addresses)
                        .transport(() -> new BusyCountingTransport(busyReplies))
                        .start();
                RaftClient other = client(addresses).start()) {
            assertEveryReplicaIsAt(0, 1);
            Pipeline pipeline = new Pipeline(client.newStream());

            pipeline.sendUpTo(200_000);
            int killed = killLeader(pipeline, other);
            pipeline.sendUpTo(400_000);
            transferLeadership(pipeline, other, killed);
            nodes.get(killed - 1).start();
            saturateLeader(pipeline, other.withoutSession(), 800_000);
            pipeline.sendUpTo(COMMANDS);
            pipeline.awaitRoom(WINDOW);

            assertThat(pipeline.applied.get()).isEqualTo(COMMANDS);
            assertThat(pipeline.stream.isBroken()).isFalse();
            assertEveryReplicaIsAt(COMMANDS, pipeline.lastIndex);
            assertThat(dropped).allMatch(count -> count.get() > 0, "dropped datagrams");
        }
    }

    /** The leader is paused first, so that it certainly dies with commands unanswered. */
    private int killLeader(Pipeline pipeline, RaftClient admin) throws IOException, InterruptedException {
        int leader = leaderIn(admin.members(TIMEOUT));
        pipeline.sendUpTo(pipeline.sent + 10 * WINDOW);
        pipeline.awaitRoom(1);
        nodes.get(leader - 1).stop();
        pipeline.sendUpTo(pipeline.applied.get() + WINDOW);
        nodes.get(leader - 1).kill();

        assertThat(pipeline.applied.get()).as("applied when the leader died").isLessThan(pipeline.sent);
        return leader;
    }

    private void transferLeadership(Pipeline pipeline, RaftClient admin, int killed) throws InterruptedException {
        int leader = leaderIn(admin.members(TIMEOUT));
        assertThat(leader).isNotEqualTo(killed);
        int target = 1 + 2 + 3 - leader - killed;
        pipeline.sendUpTo(pipeline.sent + WINDOW);

        CompletableFuture<ClusterOutcome> transfer = admin.transferLeadership(target, TIMEOUT);
        pipeline.sendUpTo(pipeline.sent + 200_000);

        assertThat(leaderIn(transfer)).as("leader after the transfer").isEqualTo(target);
    }

    /** Another client offers several times as many bytes as the leader may have uncommitted. */
    private void saturateLeader(Pipeline pipeline, ReplicatedStateMachine other, long last)
            throws InterruptedException {
        long busyBefore = busyReplies.get();
        Semaphore room = new Semaphore(FILLER_WINDOW);
        while (pipeline.sent < last) {
            for (int free = room.drainPermits(); free > 0; free--) {
                var unused = other.submit(new byte[FILLER_LENGTH]).thenRun(room::release);
            }
            pipeline.sendUpTo(pipeline.sent + WINDOW / 4);
        }
        assertThat(busyReplies.get()).as("BUSY replies to the stream").isGreaterThan(busyBefore);
    }

    private void assertEveryReplicaIsAt(long number, long index) {
        for (int id : List.of(1, 2, 3)) {
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(read(id, index))
                            .as(nodes.get(id - 1)::logTail)
                            .isEqualTo("node " + id + " is at " + number));
        }
    }

    /** Another node may answer while this one catches up. */
    private String read(int id, long index) {
        try (RaftClient reader =
                client(List.of(addresses.get(id - 1))).readFromFollowers().start()) {
            Outcome read = reader.queryAndWait(new byte[0], Freshness.since(index), TIMEOUT.dividedBy(4));
            return read.isApplied() ? new String(read.asBytes(), UTF_8) : read.toString();
        }
    }

    private static int leaderIn(CompletableFuture<ClusterOutcome> outcome) {
        assertThat(outcome.join()).isInstanceOf(ClusterOutcome.Done.class);
        return ((ClusterOutcome.Done) outcome.join()).leaderId();
    }

    private static RaftClient.Builder client(List<String> addresses) {
        return RaftClient.builder(addresses)
                .cluster("stream")
                .submitTimeout(TIMEOUT)
                .transport(AeronClientTransport::open);
    }

    private UdpRelay.Filter dropOneInAHundred() {
        SplittableRandom random = new SplittableRandom(1);
        AtomicLong count = new AtomicLong();
        dropped.add(count);
        return (datagram, route) -> {
            if (random.nextInt(100) == 0) {
                count.incrementAndGet();
            } else {
                route.send(datagram);
            }
        };
    }

    private void startCluster() throws IOException {
        List<String> members = new ArrayList<>();
        UdpRelay relay = CleanUp.later(new UdpRelay());
        for (int port : FreePorts.udp(3)) {
            UdpRelay.Filter lossy = dropOneInAHundred();
            // A second loopback address, which Linux has without configuration.
            relay.add(new InetSocketAddress("127.0.0.2", port), port, _ -> lossy);
            addresses.add("127.0.0.2:" + port);
            members.add("{ id = %d, address = \"%s\" }".formatted(addresses.size(), addresses.getLast()));
        }
        relay.start();
        for (int id = 1; id <= members.size(); id++) {
            String config = """
                balsa.cluster { name = stream, members = %s }
                balsa.node.id = %d
                balsa.journal.directory = "%s"
                balsa.transport.udp.bind-address = "127.0.0.1"
                balsa.raft { election-timeout = 3s, max-uncommitted-bytes = 64KiB }
                balsa.limits.max-command-length = 4KiB
                """.formatted(members, id, directory.resolve("node-" + id));
            nodes.add(
                    Program.java(List.of("-Xmx1g"), SequenceNode.class, config).started());
        }
    }

    /** Sends on the test's thread, and never resumes or resubmits: any outcome but the next number fails the test. */
    private final class Pipeline implements OutcomeHandler {
        final CommandStream stream;
        final AtomicLong applied = new AtomicLong();
        long sent;
        volatile long lastIndex;

        private final Semaphore room = new Semaphore(WINDOW);
        private final UnsafeBuffer command = new UnsafeBuffer(new byte[Long.BYTES]);
        private volatile @Nullable String failure;

        Pipeline(CommandStream stream) {
            this.stream = stream;
        }

        void sendUpTo(long last) throws InterruptedException {
            while (sent < last) {
                acquire(1);
                command.putLong(0, ++sent);
                assertThat(stream.submit(command, 0, Long.BYTES, sent, this)).isTrue();
            }
        }

        void awaitRoom(int commands) throws InterruptedException {
            acquire(commands);
            room.release(commands);
        }

        private void acquire(int commands) throws InterruptedException {
            room.acquire(commands);
            if (failure != null) {
                throw new AssertionError(
                        failure + "\n" + nodes.stream().map(Program::logTail).toList());
            }
        }

        @Override
        public void onApplied(long number, long index, DirectBuffer result, int offset, int length) {
            lastIndex = index;
            if (number == applied.incrementAndGet() && number == result.getLong(offset)) {
                room.release();
            } else {
                fail(number, "was outcome " + applied + " with the result " + result.getLong(offset));
            }
        }

        @Override
        public void onNotAppended(long number, Reason reason) {
            fail(number, "was not appended: " + reason);
        }

        @Override
        public void onUnknown(long number, Reason reason) {
            fail(number, "has an unknown outcome: " + reason);
        }

        private void fail(long number, String what) {
            if (failure == null) {
                failure = "command " + number + " " + what;
            }
            room.release();
        }
    }
}
