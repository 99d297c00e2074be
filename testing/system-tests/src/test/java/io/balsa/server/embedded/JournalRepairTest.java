package io.balsa.server.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.JournalDump;
import io.balsa.node.Counter;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with real journals and real UDP, whose files are damaged. */
@Tag("thorough")
class JournalRepairTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int COMMANDS = 12;

    @TempDir
    Path directory;

    private final List<RaftNode> nodes = new ArrayList<>();
    private List<Integer> ports = List.of();

    /** Answers a query with the names of all commands. */
    private static final class Names implements StateMachine {
        private final StringBuilder names = new StringBuilder();

        @Override
        public void apply(Command command, ResultWriter result) {
            names.append(command.buffer().getStringWithoutLengthAscii(command.offset(), name(0).length()));
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putBytes(names.toString().getBytes(ISO_8859_1), 0, names.length());
        }
    }

    private static String name(int command) {
        return "<command " + (char) ('a' + command) + ">";
    }

    private Path data(int id) {
        return directory.resolve("node-" + id);
    }

    private void startAll() {
        start("", IntStream.rangeClosed(1, ports.size()).toArray());
    }

    private void start(String settings, int... ids) {
        StringBuilder members = new StringBuilder();
        for (int id = 1; id <= ports.size(); id++) {
            members.append("{ id = %d, address = \"127.0.0.1:%d\" }%n".formatted(id, ports.get(id - 1)));
        }
        for (int id : ids) {
            String config = """
                balsa.cluster { name = repair, members = [ %s ] }
                balsa.node.id = %d
                balsa.journal { directory = "%s", segment-size = 1MiB, max-record-length = 256KiB }
                balsa.limits.max-command-length = 200KiB
                """.formatted(members, id, data(id));
            nodes.add(RaftNode.builder(BalsaConfig.parse(config + settings, "repair"))
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(new Names())
                    .start());
        }
    }

    @AfterEach
    void stopAll() {
        nodes.forEach(RaftNode::close);
        nodes.clear();
    }

    /** Fills several segments of each node. */
    private void writeAndStop(int members) throws IOException {
        write(members);
        stopAll();
    }

    private void write(int members) throws IOException {
        ports = FreePorts.udp(members);
        startAll();
        for (int command = 0; command < COMMANDS; command++) {
            byte[] bytes = (name(command) + "x".repeat(190_000)).getBytes(ISO_8859_1);
            assertThat(nodes.getFirst().submit(bytes, PATIENCE).join()).isInstanceOf(Outcome.Applied.class);
        }
        assertAllServeEveryWrite();
    }

    private void assertAllServeEveryWrite() {
        String all = String.join(
                "",
                IntStream.range(0, COMMANDS).mapToObj(JournalRepairTest::name).toList());
        for (RaftNode node : nodes) {
            assertThat(node.query(new byte[1], PATIENCE).join())
                    .isInstanceOfSatisfying(
                            Outcome.Applied.class,
                            read -> assertThat(read.result())
                                    .asString(ISO_8859_1)
                                    .isEqualTo(all));
        }
    }

    /** The newest one. */
    private Path segmentWith(int id, int command) throws IOException {
        try (Stream<Path> files = Files.walk(data(id))) {
            for (Path file : files.filter(one -> one.toString().endsWith(".cq4"))
                    .sorted(Comparator.reverseOrder())
                    .toList()) {
                if (Files.readString(file, ISO_8859_1).contains(name(command))) {
                    return file;
                }
            }
        }
        throw new AssertionError("node " + id + " has no " + name(command));
    }

    private void damage(int id, int command) throws IOException {
        Path file = segmentWith(id, command);
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(Files.readString(file, ISO_8859_1).indexOf(name(command)));
            out.write('?');
        }
    }

    private String verify(int id) {
        StringBuilder out = new StringBuilder();
        JournalDump.print(data(id), false, out);
        return out.toString();
    }

    @Test
    void allNodesHealDifferentDamageAndADeletedSegment() throws IOException {
        writeAndStop(3);
        damage(1, 0);
        damage(1, COMMANDS - 1);
        damage(2, 1);
        damage(2, COMMANDS - 1);
        damage(3, 2);
        Files.delete(segmentWith(2, 7));
        assertThat(verify(1)).contains("DAMAGED", "Start it");

        startAll();

        assertAllServeEveryWrite();
        await().atMost(PATIENCE)
                .until(() -> nodes.stream().allMatch(node -> node.counters().get(Counter.JOURNAL_DAMAGE_REPAIRED) > 0));
        await().atMost(PATIENCE)
                .until(() ->
                        IntStream.rangeClosed(1, 3).noneMatch(id -> Files.exists(data(id).resolve("life-0000000001"))));
        stopAll();
        assertThat(List.of(verify(1), verify(2), verify(3)))
                .allMatch(out -> out.contains("sound: entries 1 to") && !out.contains("INCOMPLETE"));
    }

    @Test
    void damageToTheRebuiltLogIsRepairedToo() throws IOException {
        writeAndStop(3);
        Path old = segmentWith(3, COMMANDS - 2);
        damage(3, COMMANDS - 1);
        start("balsa { raft.tail-bytes = 1MiB, scrub { rate = 64MiB, interval = 100ms } }", 3);
        RaftNode node = nodes.getFirst();
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> !segmentWith(3, COMMANDS - 2).equals(old));
        damage(3, 1);
        await().atMost(PATIENCE).until(() -> node.counters().get(Counter.JOURNAL_DAMAGE_FOUND) == 2);

        start("", 1, 2);

        assertAllServeEveryWrite();
        await().atMost(PATIENCE).until(() -> node.counters().get(Counter.JOURNAL_DAMAGE_REPAIRED) == 2);
        await().atMost(PATIENCE).until(() -> !Files.exists(old));
        stopAll();
        // Only the patch lets it rebuild the whole log without the others.
        start("", 3);
        await().atMost(PATIENCE).until(() -> nodes.getFirst().counters().get(Counter.JOURNAL_DAMAGE_REPAIRED) > 0);
    }

    @Test
    void theOnlyMemberNamesWhatIsGoneAndHealsWhenTheFileIsPutBack() throws Exception {
        writeAndStop(1);
        Path file = segmentWith(1, 5);
        byte[] intact = Files.readAllBytes(file);
        damage(1, 5);

        startAll();

        assertThat(nodes.getFirst().awaitStop()).hasMessageFindingMatch("entries (\\d+) to \\1 are gone");
        stopAll();
        assertThat(verify(1)).contains("INCOMPLETE");
        Files.write(file, intact);
        startAll();
        assertAllServeEveryWrite();
    }

    @Test
    void theOnlyMemberHealsWhenTheEndThatItLostAfterACrashIsPutBack() throws Exception {
        write(1);
        // Only the mark tells a shutdown from a crash.
        Path mark = data(1).resolve("mark");
        byte[] whileRunning = Files.readAllBytes(mark);
        stopAll();
        Files.write(mark, whileRunning);
        Path file = segmentWith(1, COMMANDS - 1);
        Path away = Files.move(file, directory.resolve("away"));

        startAll();

        assertThat(nodes.getFirst().awaitStop()).hasMessageContaining("the end of its log is lost");
        stopAll();
        Files.move(away, file);
        startAll();
        assertAllServeEveryWrite();
    }
}
