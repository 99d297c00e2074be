package io.balsa.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader of a typed service's feed tells rejected commands from applied ones, also those that a snapshot covers. */
class RejectedInFeedTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Protocol<Long, String, Long> PROTOCOL = Protocol.binary(Long.class, String.class, Long.class);
    private static final int COMMANDS = 200;

    private static final class NoThirds extends TypedStateMachine<Long, String, Long, Long> {
        NoThirds() {
            super(PROTOCOL, Long.class, 0L);
        }

        @Override
        protected @Nullable String reasonToReject(Long number, Command entry) {
            return number % 3 == 0 ? "a third" : null;
        }

        @Override
        protected Long apply(Long number, Command entry) {
            return state += number;
        }

        @Override
        protected Long query(String query) {
            return state;
        }
    }

    @Test
    void byDefaultItGetsOnlyTheAppliedOnes(@TempDir Path directory) throws IOException {
        BalsaConfig config = BalsaConfig.parse("""
            balsa.cluster { name = app, members = [{ id = 1, address = "127.0.0.1:%d" }] }
            balsa.node.id = 1
            balsa.journal.directory = "%s"
            """.formatted(FreePorts.udp(1).getFirst(), directory), "test");
        try (RaftNode node = start(config);
                CommandFeed holds = node.tail("holds")) {
            LongStream.rangeClosed(1, COMMANDS)
                    .mapToObj(number -> PROTOCOL.client(node).submit(number))
                    .toList()
                    .forEach(CompletableFuture::join);
            read(holds, _ -> {}, node.status().appliedIndex());
            node.takeSnapshot(TIMEOUT).join();
        }
        List<Long> byDefault = new ArrayList<>();
        List<Long> applied = new ArrayList<>();
        List<Long> rejected = new ArrayList<>();

        try (RaftNode node = start(config);
                CommandFeed first = node.tail(1);
                CommandFeed second = node.tail(1)) {
            long last = node.snapshotIndex();
            read(first, PROTOCOL.feedHandler((number, _) -> byDefault.add(number), (_, _) -> {}), last);
            read(
                    second,
                    PROTOCOL.feedHandler(
                            (number, _) -> applied.add(number), (number, _) -> rejected.add(number), (_, _) -> {}),
                    last);
        }

        List<Long> all = LongStream.rangeClosed(1, COMMANDS).boxed().toList();
        assertThat(byDefault)
                .isEqualTo(all.stream().filter(number -> number % 3 != 0).toList())
                .isEqualTo(applied);
        assertThat(rejected)
                .isEqualTo(all.stream().filter(number -> number % 3 == 0).toList());
    }

    private static RaftNode start(BalsaConfig config) {
        return RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new NoThirds())
                .start();
    }

    private static void read(CommandFeed feed, CommandFeed.Handler handler, long lastIndex) {
        Awaitility.await().atMost(TIMEOUT).pollInSameThread().until(() -> {
            feed.poll(handler, Duration.ofMillis(100));
            return feed.position() > lastIndex;
        });
    }
}
