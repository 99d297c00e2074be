package io.balsa.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.admin.Health;
import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A restarted node or host fails its readiness probe until it has applied its log. */
@Timeout(180)
class ReadyAfterReplayTest {
    private static final int COMMANDS = 200;

    private final AtomicInteger applied = new AtomicInteger();
    private volatile long commandNs;

    @TempDir
    private Path folder;

    private final class Counting implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {
            LockSupport.parkNanos(commandNs);
            applied.incrementAndGet();
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }

    @Test
    void aNode() throws IOException {
        BalsaConfig config = config();
        try (RaftNode node = node(config)) {
            fill(node);
        }
        slowDown();
        try (RaftNode node = node(config)) {
            assertReadyOnlyAfterReplay(Health.of(node));
        }
    }

    /** Most of its groups have nothing to replay. */
    @Test
    void aHost() throws IOException {
        BalsaConfig config = config();
        try (RaftHost host = host(config)) {
            List.of("long", "empty", "void")
                    .forEach(name -> host.createGroup(name, "counting").join());
            fill(host.node("long").join());
        }
        slowDown();
        try (RaftHost host = host(config)) {
            assertReadyOnlyAfterReplay(Health.of(host));
        }
    }

    private void fill(RaftNode node) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        IntStream.range(0, COMMANDS).forEach(_ -> calls.add(node.submit(new byte[1])));
        calls.forEach(CompletableFuture::join);
        assertThat(applied).hasValue(COMMANDS);
    }

    private void slowDown() {
        applied.set(0);
        commandNs = Duration.ofMillis(5).toNanos();
    }

    private void assertReadyOnlyAfterReplay(Health health) {
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(5))
                .until(health::isReady);
        assertThat(applied).hasValue(COMMANDS);
    }

    private RaftNode node(BalsaConfig config) {
        return RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new Counting())
                .start();
    }

    private RaftHost host(BalsaConfig config) {
        return RaftHost.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(_ -> new Counting())
                .start();
    }

    private BalsaConfig config() throws IOException {
        return BalsaConfig.load(Files.writeString(
                folder.resolve("node.conf"), """
                    balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:%d" }] }
                    balsa { node.id = 1, snapshots.min-free-space = 1KiB, limits.submit-timeout = 60s }
                    """.formatted(FreePorts.udp(1).getFirst())));
    }
}
