package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.node.Counter;
import io.balsa.testing.LiveDirectory;
import io.balsa.transport.aeron.AeronTransport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real nodes that scrub all the time, and whose files are damaged. No operator steps in. */
@Tag("thorough")
class ScrubbedNodesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final byte[] COMMAND = new byte[20_000];
    private static final int COMMANDS_PER_ROUND = 20;
    private static final int STATE_BYTES = 200_000;
    private static final int VICTIM = 3;

    private final Map<Integer, RaftNode> nodes = new TreeMap<>();
    private List<Integer> ports = List.of();
    private long acknowledged;

    @TempDir
    Path directory;

    /** Counts commands. Its snapshots have several blocks. */
    private static final class Count implements StateMachine {
        private long value;

        @Override
        public void apply(Command command, ResultWriter result) {
            result.putLong(++value);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(value);
        }

        @Override
        public StateSnapshot snapshot() {
            long then = value;
            return out -> {
                new DataOutputStream(out).writeLong(then);
                out.write(new byte[STATE_BYTES]);
            };
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            long then = new DataInputStream(state).readLong();
            return () -> value = then;
        }
    }

    private void start(int id) {
        String members = IntStream.range(0, ports.size())
                .mapToObj(at -> "{ id = %d, address = \"127.0.0.1:%d\" }".formatted(at + 1, ports.get(at)))
                .collect(Collectors.joining(", "));
        BalsaConfig config = BalsaConfig.parse("""
            balsa.cluster { name = scrubbed, members = [ %s ] }
            balsa.node.id = %d
            balsa.journal { directory = "%s", segment-size = 256 KiB, max-record-length = 64 KiB }
            balsa.limits.max-command-length = 32 KiB
            balsa.scrub { rate = 64 MiB, interval = 100 ms }
            """.formatted(members, id, home(id)), "scrubbed nodes");
        nodes.put(
                id,
                RaftNode.builder(config)
                        .journal(ChronicleJournal::open)
                        .transport(AeronTransport::open)
                        .stateMachine(new Count())
                        .start());
    }

    private Path home(int id) {
        return directory.resolve("node-" + id);
    }

    private RaftNode node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private long count(Counter counter) {
        return node(VICTIM).counters().get(counter);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(PATIENCE).until(condition);
    }

    /** Only the victim takes snapshots, so another member has to take one for it. */
    @BeforeEach
    void writeAndPurge() throws Exception {
        ports = FreePorts.udp(3);
        List.of(1, 2, 3).forEach(this::start);
        for (int round = 0; round < 2; round++) {
            write();
            long applied = node(VICTIM).status().appliedIndex();
            node(VICTIM).takeSnapshot();
            await(() -> node(VICTIM).snapshotIndex() >= applied);
        }
        await(() -> node(VICTIM).status().firstIndex() > 1);
    }

    private void write() throws Exception {
        for (int i = 0; i < COMMANDS_PER_ROUND; i++) {
            assertThat(node(VICTIM).submitAndWait(COMMAND, PATIENCE).asLong()).isEqualTo(++acknowledged);
        }
        assertThat(node(VICTIM).queryAndWait(new byte[0], PATIENCE).asLong()).isEqualTo(acknowledged);
    }

    @AfterEach
    void close() {
        nodes.values().forEach(RaftNode::close);
    }

    private List<Path> files(String ending) {
        return LiveDirectory.filesEndingIn(home(VICTIM), ending);
    }

    private static void flip(Path file, long offset) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            int before = bytes.read();
            bytes.seek(offset);
            bytes.write(before ^ 1);
        }
    }

    @Test
    void aStoppedNodeWithBothSnapshotsDamagedStartsAndServesEveryWrite() throws Exception {
        close();
        List<Path> snapshots = files(".snapshot");
        assertThat(snapshots).hasSize(2);
        for (Path snapshot : snapshots) {
            flip(snapshot, STATE_BYTES / 2);
        }

        List.of(VICTIM, 1, 2).forEach(this::start);

        for (RaftNode node : nodes.values()) {
            assertThat(node.queryAndWait(new byte[0], PATIENCE).asLong()).isEqualTo(acknowledged);
        }
        assertThat(count(Counter.SNAPSHOTS_INSTALLED)).isEqualTo(1);
        assertThat(count(Counter.SNAPSHOTS_DAMAGED)).isEqualTo(2);
        await(() -> count(Counter.SNAPSHOTS_REPAIRED) == 2);
        write();
    }

    @Test
    void aRunningNodeFindsDamageInItsJournalAndRepairsIt() throws Exception {
        // A start completes the purge, so the oldest file is part of the log.
        node(VICTIM).close();
        start(VICTIM);
        write();
        assertThat(count(Counter.JOURNAL_DAMAGE_FOUND)).isZero();

        flip(files(".cq4").getFirst(), 1_000);

        await(() -> count(Counter.JOURNAL_DAMAGE_REPAIRED) == 1);
        write();
    }

    @Test
    void aRunningNodeFindsDamageAndRestartsByItself() throws Exception {
        assertThat(count(Counter.SNAPSHOTS_DAMAGED)).isZero();
        List<Path> snapshots = files(".snapshot");
        flip(snapshots.getFirst(), STATE_BYTES / 2);
        Files.delete(snapshots.getLast());

        await(() -> count(Counter.SNAPSHOTS_REPAIRED) == 2);

        node(VICTIM).close();
        start(VICTIM);
        write();
        assertThat(count(Counter.SNAPSHOTS_INSTALLED)).isZero();
    }
}
