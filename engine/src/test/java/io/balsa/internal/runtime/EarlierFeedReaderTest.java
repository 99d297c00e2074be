package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandFeed;
import io.balsa.api.StateInspector;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.Features;
import io.balsa.spi.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A feed reader gets the pages of tables only if its release can decode them. */
@Timeout(60)
class EarlierFeedReaderTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final SessionCluster cluster = new SessionCluster();

    /** Converts a state by putting a byte before it. */
    private record Prefixing(long hashFormat, byte prefix) implements StateInspector {
        @Override
        public PendingHash beginHash(BooleanSupplier isOutOfTime) {
            throw new UnsupportedOperationException();
        }

        @Override
        public InputStream withoutPages(InputStream stored) throws IOException {
            return new SequenceInputStream(
                    new ByteArrayInputStream(new byte[] {prefix}), new ByteArrayInputStream(stored.readAllBytes()));
        }

        @Override
        public void enableTestChecks() {}
    }

    @ParameterizedTest
    @CsvSource({"15, false", "15, true", "16, false", "16, true"})
    void onlyAnEarlierReaderGetsAConvertedState(int version, boolean isRelayed) throws Exception {
        Node asked = cluster.nodes.leader();
        for (Node node : cluster.nodes.nodes.values()) {
            node.adder.padding = 600_000;
            ((SessionRecorder) node.loop.service().stateMachine()).inspector = prefixing(node.id != asked.id);
        }
        cluster.clientVersion = version;
        SessionCluster.Remote client = cluster.client();
        client.submit(Adder.add(7));
        client.submit(Adder.addLater(2, 3_600_000));
        cluster.snapshotAll();
        asked.loop.service().setFenced(isRelayed);
        CommandFeed feed = client.calls.feeds().tail(1);

        SnapshotStore store = cluster.nodes.store(asked.id);
        try (SnapshotStore.Content stored = store.open(store.list().getFirst())) {
            byte[] expected = (version < Features.STORED_PAGES
                            ? prefixing(isRelayed).withoutPages(stored.state())
                            : stored.state())
                    .readAllBytes();
            await(new FutureTask<>(() -> feed.restore(state -> assertThat(state).hasBinaryContent(expected), LONG)));
            LogFeed.ContentReader whole = (_, content) -> {
                assertThat(content.state()).hasBinaryContent(expected);
                assertThat(content.sessions()).isNotEmpty().isEqualTo(stored.sessions());
                assertThat(content.timers()).isNotEmpty().isEqualTo(stored.timers());
            };
            await(new FutureTask<>(() -> LogFeed.of(feed).restoreWhole(whole, LONG)));
        }
    }

    private static StateInspector prefixing(boolean isOtherMember) {
        return new Prefixing(0, (byte) (isOtherMember ? 2 : 1));
    }

    private void await(FutureTask<?> restore) throws Exception {
        Thread reader = Thread.ofPlatform().daemon().start(restore);
        while (reader.isAlive()) {
            if (reader.getState() == Thread.State.TIMED_WAITING) {
                cluster.pass(1);
            }
            Thread.yield();
        }
        restore.get();
    }
}
