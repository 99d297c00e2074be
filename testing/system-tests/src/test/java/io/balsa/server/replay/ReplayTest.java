package io.balsa.server.replay;

import static io.balsa.server.replay.OneNode.TIMEOUT;
import static io.balsa.server.replay.OneNode.fillASegment;
import static io.balsa.server.replay.OneNode.submit;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftClient;
import io.balsa.RaftNode;
import io.balsa.Replay;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Identity;
import io.balsa.api.Outcome;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.journal.replay.StoredLog;
import io.balsa.node.StateMachineException;
import io.balsa.spi.LogSource;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class ReplayTest {
    private final OneNode one;

    ReplayTest(@TempDir Path folder) throws IOException {
        one = new OneNode(folder, "data");
    }

    @Test
    void everyInputAndOutputIsReportedFromADirectoryAndFromTheFeed() throws IOException {
        Sum live = new Sum();
        Events ofFeed = new Events();
        try (RaftNode node = one.start(live)) {
            try (RaftClient client = RaftClient.builder(List.of(one.address))
                    .cluster("sums")
                    .transport(AeronClientTransport::open)
                    .start()) {
                submit(client, "5");
                submit(client, "tell");
                submit(client, "later");
                await().atMost(TIMEOUT).until(() -> live.sum == 1005);
            }
            await().atMost(TIMEOUT).untilAsserted(() -> {
                ofFeed.lines.clear();
                try (CommandFeed feed = node.tail(1)) {
                    assertThat(Replay.of(feed).listener(ofFeed).run(new Sum()).stateHash())
                            .isEqualTo(live.stateHash());
                }
                assertThat(ofFeed.lines).contains("ends CLOSED");
            });
        }
        Map<Path, Integer> before = files();
        Events ofDirectory = new Events();

        try (LogSource log = StoredLog.open(one.directory)) {
            assertThat(whole(log).listener(ofDirectory).run(new Sum()).commands())
                    .isEqualTo(3);
        }

        assertThat(ofDirectory.lines)
                .containsSubsequence(
                        "opens", "5", "= 5", "tell", "sends tell", "= 5", "later", "timer 7", "ends CLOSED")
                .startsWith(ofFeed.lines.toArray(String[]::new));
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void itStopsAtAnIndexOrAConditionWithinABatch() throws IOException {
        long first = await().atMost(TIMEOUT).until(this::writeABatch, this::beginsALongBatch);

        try (LogSource log = StoredLog.open(one.directory)) {
            Sum byIndex = new Sum();
            Replay.Result result = whole(log).toIndex(first + 2).run(byIndex);
            Sum byCondition = new Sum();
            Replay.Result conditioned =
                    whole(log).until(() -> byCondition.sum == 3).run(byCondition);

            assertThat(List.of(byIndex.sum, byCondition.sum)).containsOnly(3L);
            assertThat(result).isEqualTo(conditioned).matches(Replay.Result::hasReachedStop);
            assertThat(result.index()).isEqualTo(first + 2);
            assertThat(whole(log).toIndex(first + 1000).run(new Sum()).hasReachedStop())
                    .isFalse();
        }
    }

    @Test
    void itPreviewsABatchUpToItsEnd() throws IOException {
        long first = await().atMost(TIMEOUT).until(this::writeABatch, this::beginsALongBatch);
        List<Long> previewed = new ArrayList<>();

        try (LogSource log = StoredLog.open(one.directory)) {
            whole(log).toIndex(first + 2).run(new Sum() {
                @Override
                public void preview(Iterator<Command> commands) {
                    commands.forEachRemaining(command -> previewed.add(command.index()));
                }
            });
        }

        assertThat(previewed).containsExactly(first, first + 1, first + 2);
    }

    /** A pause of a millisecond between two submits splits their batch. */
    private boolean beginsALongBatch(long first) {
        try (LogSource log = StoredLog.open(one.directory);
                LogSource.Entries entries = log.read(first + 1)) {
            var batch = entries.next();
            return batch != null && batch.index() == first && batch.lastIndex() > first + 4;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Ten commands that add 1 arrive while the loop is held in another. @return the index of the first */
    private long writeABatch() {
        IoUtil.delete(one.directory.toFile(), false);
        CompletableFuture<Void> isHeld = new CompletableFuture<>();
        CompletableFuture<Void> isFree = new CompletableFuture<>();
        try (RaftNode node = one.start(new Sum() {
            @Override
            void add(long number) {
                isHeld.complete(null);
                isFree.join();
            }
        })) {
            var unused = node.submit("0".getBytes(US_ASCII), TIMEOUT);
            isHeld.join();
            List<CompletableFuture<Outcome>> batch = Stream.generate(() -> node.submit("1".getBytes(US_ASCII), TIMEOUT))
                    .limit(10)
                    .toList();
            isFree.complete(null);
            batch.forEach(CompletableFuture::join);
            return ((Outcome.Applied) batch.getFirst().join()).index();
        }
    }

    @Test
    void itStopsAtATime() throws IOException {
        Sum live = new Sum();
        try (RaftNode node = one.start(live)) {
            submit(node, "later");
            await().atMost(TIMEOUT).until(() -> live.sum == 1000);
            submit(node, "1");
        }
        Events events = new Events();
        Sum replayed = new Sum();

        try (LogSource log = StoredLog.open(one.directory)) {
            whole(log).listener(events).run(new Sum());
            Replay.Result result = whole(log)
                    .toTime(Instant.ofEpochMilli(events.timesMs.getFirst()))
                    .run(replayed);

            assertThat(result.commands()).isOne();
            assertThat(result.hasReachedStop()).isTrue();
            assertThat(replayed.sum).isZero();
        }
    }

    @Test
    void aTimeStopsTheReplayOfAFeed() throws IOException {
        try (RaftNode node = one.start(new Sum());
                CommandFeed feed = node.tail(1)) {
            submit(node, "1");
            Instant first = Instant.ofEpochMilli(Replay.of(feed).run(new Sum()).clusterTimeMs());
            await().atMost(TIMEOUT).until(() -> {
                submit(node, "0");
                return Replay.of(feed).run(new Sum()).clusterTimeMs() > first.toEpochMilli();
            });
            submit(node, "2");
            Sum replayed = new Sum();

            assertThat(Replay.of(feed).toTime(first).run(replayed).hasReachedStop())
                    .isTrue();
            assertThat(replayed.sum).isOne();
        }
    }

    @Test
    void aCompactedLogIsReplayedFromAnIntactSnapshot() throws IOException {
        long newest = 0;
        try (RaftNode node = one.start(new Sum())) {
            for (int round = 0; round < 4; round++) {
                fillASegment(node);
                newest = node.takeSnapshot(TIMEOUT).join();
            }
            await().atMost(TIMEOUT).until(() -> node.status().firstIndex() > 10);
            fillASegment(node);
        }
        Sum replayed = new Sum();
        try (LogSource log = StoredLog.open(one.directory)) {
            assertThat(whole(log).run(new Sum()).snapshotIndex()).isBetween(1L, newest - 1);
            assertThat(whole(log).fromIndex(newest + 1).run(replayed).snapshotIndex())
                    .isEqualTo(newest);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> whole(log).toIndex(3).run(new Sum()))
                    .withMessageContaining("does not reach back");
        }
        assertThat(replayed.sum).isEqualTo(100);

        damageTheNewestSnapshot();

        try (LogSource log = StoredLog.open(one.directory)) {
            Replay.Result result = whole(log).fromIndex(newest + 1).run(new Sum());
            assertThat(result.snapshotIndex()).isLessThan(newest);
            assertThat(result.stateHash()).isEqualTo(replayed.stateHash());
        }
    }

    private void damageTheNewestSnapshot() throws IOException {
        Path file = files().keySet().stream()
                .filter(path -> path.toString().endsWith(".snapshot"))
                .toList()
                .getLast();
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 5] ^= 1;
        Files.write(file, bytes);
    }

    @Test
    void whatItCannotKnowOrReadIsRefused() throws IOException {
        try (RaftNode node = one.start(new Sum())) {
            submit(node, "1");
            assertThatIOException()
                    .isThrownBy(() -> StoredLog.open(one.directory))
                    .withMessageContaining("in use");
        }
        assertThatIOException().isThrownBy(() -> StoredLog.open(one.file)).withMessageContaining("data.conf");

        try (LogSource log = StoredLog.open(one.directory)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> Replay.of(log).run(new Sum()))
                    .withMessageContaining("committedUpTo");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> whole(log).group("a").run(new Sum()))
                    .withMessageContaining("single log");
        }
    }

    @Test
    void anExceptionIsBlamedOnTheCodeThatThrewIt() throws IOException {
        long unlucky;
        try (RaftNode node = one.start(new Sum())) {
            submit(node, "1");
            unlucky = submit(node, "13");
        }
        RuntimeException own = new ArithmeticException();
        Replay.Listener failing = new Replay.Listener() {
            @Override
            public void onResult(Command command, DirectBuffer result) {
                throw own;
            }
        };

        try (LogSource log = StoredLog.open(one.directory)) {
            assertThatExceptionOfType(StateMachineException.class)
                    .isThrownBy(() -> whole(log).run(new Sum.Superstitious()))
                    .matches(failure -> failure.index() == unlucky)
                    .withCause(new IllegalStateException("unlucky"));
            assertThatThrownBy(() -> whole(log).listener(failing).run(new Sum()))
                    .isSameAs(own);
        }
    }

    private static Replay whole(LogSource log) {
        return Replay.of(log).committedUpTo(Long.MAX_VALUE);
    }

    /** With a hash of each. */
    private Map<Path, Integer> files() throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(one.directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }

    private static final class Events implements Replay.Listener {
        final List<String> lines = new ArrayList<>();
        final List<Long> timesMs = new ArrayList<>();

        @Override
        public void onCommand(Command command) {
            lines.add(Sum.textOf(command));
            timesMs.add(command.clusterTimeMs());
        }

        @Override
        public void onResult(Command command, DirectBuffer result) {
            lines.add("= " + result.getStringWithoutLengthAscii(0, result.capacity()));
        }

        @Override
        public void onMessage(long session, DirectBuffer message, long index) {
            lines.add("sends " + message.getStringWithoutLengthAscii(0, message.capacity()));
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            lines.add("timer " + timer);
        }

        @Override
        public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
            lines.add("opens");
        }

        @Override
        public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
            lines.add("ends " + reason);
        }
    }
}
