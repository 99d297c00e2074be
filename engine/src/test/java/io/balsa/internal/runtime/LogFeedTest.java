package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.CommandFeed;
import io.balsa.api.Outcome;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.statemachine.Service;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** Rule 43: a feed of the whole log delivers what a replica reads. */
class LogFeedTest {
    private final SessionCluster cluster = new SessionCluster();

    private static String bytesOf(EntryFrame entry) {
        byte[] bytes = new byte[entry.frameLength()];
        entry.buffer().getBytes(entry.frameOffset(), bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private List<String> logOfLeader() {
        Node leader = cluster.nodes.leader();
        List<String> log = new ArrayList<>();
        EntryFrame entry = new EntryFrame();
        for (long index = 1; index <= leader.loop.appliedIndex(); index = entry.lastIndex() + 1) {
            assertThat(leader.loop.raft().entryAt(index, entry)).isTrue();
            log.add(bytesOf(entry));
        }
        return log;
    }

    private List<String> read(CommandFeed feed, int count) {
        List<String> read = new ArrayList<>();
        cluster.until(count + " entries", () -> {
            LogFeed.of(feed).pollEntries(entry -> read.add(bytesOf(entry)), Duration.ZERO);
            return read.size() >= count;
        });
        return read;
    }

    @Test
    void everyEntryArrivesWithItsBytesAlsoFromBeforeTheRecordOfAppliedCommands() {
        cluster.client().submit(Adder.add(1));
        cluster.client().submit(Adder.addLater(2, 10));
        cluster.pass(50);
        List<String> log = logOfLeader();
        assertThat(read(cluster.client().calls.feeds().tail(1), log.size())).startsWith(log.toArray(String[]::new));

        cluster.snapshotAll();
        cluster.restartAll();

        Node follower = cluster.nodes.follower();
        assertThat(follower.loop.snapshotIndex()).isPositive();
        assertThat(read(follower.calls.feeds().tail(1), log.size())).startsWith(log.toArray(String[]::new));
    }

    @Test
    void aReaderAlternatesBetweenModesAndRepeatsAnEntryThatItsHandlerRefused() {
        SessionCluster.Remote client = cluster.client();
        long first = ((Outcome.Applied) client.submit(Adder.add(1))).index();
        CommandFeed feed = client.calls.feeds().tail("copy", first);
        List<Long> indexes = new ArrayList<>();
        assertThatThrownBy(() -> cluster.until(
                        "an entry",
                        () -> 0
                                < LogFeed.of(feed)
                                        .pollEntries(
                                                entry -> {
                                                    assertThat(feed.checkpoint().index())
                                                            .isEqualTo(first + 1);
                                                    throw new ArithmeticException();
                                                },
                                                Duration.ZERO)))
                .isInstanceOf(ArithmeticException.class);
        assertThat(feed.position()).isEqualTo(first);

        cluster.until("a command", () -> feed.poll(command -> indexes.add(command.index()), Duration.ZERO) > 0);
        long position = feed.position();
        cluster.await(feed.commit());
        read(feed, 1);
        long lastIndex = cluster.nodes.leader().loop.raft().lastIndex();
        cluster.await(feed.commit());

        assertThat(indexes).containsExactly(first);
        assertThat(feed.position()).isGreaterThan(position);
        assertThat(cluster.nodes.leader().loop.raft().lastIndex())
                .as("a commit is no reason for another")
                .isEqualTo(lastIndex);
    }

    @Test
    void aWholeSnapshotRestoresAServiceWithItsSessionsAndTimers() throws Exception {
        cluster.nodes.leader();
        cluster.nodes.nodes.values().forEach(node -> node.adder.padding = 600_000);
        SessionCluster.Remote client = cluster.client();
        client.submit(Adder.add(7));
        client.submit(Adder.addLater(2, 3_600_000));
        cluster.snapshotAll();
        SnapshotStore store = cluster.nodes.store(cluster.nodes.leader().id);
        CommandFeed feed = client.calls.feeds().tail(1);
        Adder adder = new Adder();
        Service service = Service.of(adder);

        FutureTask<SnapshotHead> restore = new FutureTask<>(() -> LogFeed.of(feed)
                .restoreWhole((head, content) -> service.restore(content).run(), Duration.ofHours(1)));
        Thread reader = Thread.ofPlatform().daemon().start(restore);
        while (reader.isAlive()) {
            if (reader.getState() == Thread.State.TIMED_WAITING) {
                cluster.pass(1);
            }
            Thread.yield();
        }

        assertThat(restore.get())
                .usingRecursiveComparison()
                .isEqualTo(store.list().getFirst());
        assertThat(feed.position()).isEqualTo(restore.get().index() + 1);
        assertThat(adder.sum()).isEqualTo(7);
        assertThat(service.sessions()).isEqualTo(1);
        assertThat(service.nextTimerMs()).isLessThan(Long.MAX_VALUE);
    }
}
