package io.balsa.server.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.cli.command.Operator;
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
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Hosts with real journals and real UDP, whose files are damaged. */
@Timeout(180)
@Tag("thorough")
class HostRepairTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> GROUPS = List.of("group-a", "group-b", "group-c");
    private static final int COMMANDS = 8;

    @TempDir
    Path directory;

    private final List<RaftHost> hosts = new ArrayList<>();
    private List<Integer> ports = List.of();

    /** Answers a query with the names of all commands. */
    private static final class Names implements StateMachine {
        private final StringBuilder names = new StringBuilder();

        @Override
        public void apply(Command command, ResultWriter result) {
            names.append(command.buffer()
                    .getStringWithoutLengthAscii(
                            command.offset(), name("group-a", 0).length()));
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putBytes(names.toString().getBytes(ISO_8859_1), 0, names.length());
        }
    }

    @Test
    void threeStoppedHostsHealDifferentDamage() throws IOException {
        write(3, "");
        stopAll();
        for (int id = 1; id <= 3; id++) {
            damage(id, name("group-a", id));
        }
        // The first mention of a group is the catalogue's command that creates it.
        damage(1, "group-b");
        damage(2, "group-c");
        damage(3, name("group-c", COMMANDS - 1));
        Files.delete(segmentWith(2, name("group-b", 6)));
        assertThat(verify(1)).contains("DAMAGED", "Start the host");

        startAll("");

        GROUPS.forEach(this::assertAllServeEveryWrite);
        await().atMost(TIMEOUT)
                .until(() ->
                        IntStream.rangeClosed(1, 3).noneMatch(id -> Files.exists(data(id).resolve("life-0000000001"))));
        for (RaftHost host : hosts) {
            assertThat(host.groups().join()).extracting(group -> group.name()).isEqualTo(GROUPS);
        }
        stopAll();
        assertThat(List.of(verify(1), verify(2), verify(3))).allMatch(out -> out.contains("sound: entries"));
    }

    @Test
    void theScrubWakesASleepingGroupToPatchItsHole() throws IOException {
        write(3, "balsa.scrub { rate = 64MiB, interval = 200ms }");
        RaftHost host = hosts.getFirst();
        RaftNode replica = host.node("group-b").join();
        await().atMost(TIMEOUT).until(() -> host.status().asleep() == GROUPS.size());

        Path file = damage(1, name("group-b", 4));

        await().atMost(TIMEOUT).until(() -> !Files.exists(file) && host.status().asleep() == GROUPS.size());
        assertThat(replica.counters().get(Counter.JOURNAL_DAMAGE_REPAIRED)).isOne();
        stopAll();
        assertThat(verify(1)).contains("sound: entries");
        startAll("");
        GROUPS.forEach(this::assertAllServeEveryWrite);
    }

    @Test
    void theOnlyHostStopsJustTheGroupThatLostAnEntryUntilTheFileIsPutBack() throws Exception {
        write(1, "");
        stopAll();
        byte[] intact = Files.readAllBytes(segmentWith(1, name("group-b", 4)));
        Path file = damage(1, name("group-b", 4));

        startAll("");

        assertThat(hosts.getFirst().node("group-b").join().awaitStop())
                .hasMessageFindingMatch("entries (\\d+) to \\1 are gone");
        assertAllServeEveryWrite("group-a");
        assertAllServeEveryWrite("group-c");
        stopAll();
        Files.write(file, intact);
        startAll("");
        GROUPS.forEach(this::assertAllServeEveryWrite);
    }

    @Test
    void aDamagedSurvivorIsSalvagedAndRecovered() throws IOException {
        write(3, "");
        stopAll();
        damage(1, name("group-b", 4));
        String file =
                Files.writeString(directory.resolve("host.conf"), config(1)).toString();
        assertThat(Operator.run("recover", "--config", file, "--yes")).contains("DAMAGED", "--salvage");

        assertThat(Operator.run("recover", "--config", file, "--salvage")).contains("the journal is salvaged");
        assertThat(Operator.run("recover", "--config", file, "--salvage")).contains("is not damaged");
        assertThat(Operator.run("recover", "--config", file, "--yes"))
                .contains("still to repair in group-b\n", "is a cluster of its own");
        start(config(1));

        assertAllServeEveryWrite("group-a");
        assertAllServe("group-b", 4);
        assertAllServeEveryWrite("group-c");
    }

    private static String name(String group, int command) {
        return "<" + group + " " + command + ">";
    }

    private Path data(int id) {
        return directory.resolve("host-" + id);
    }

    private void startAll(String settings) {
        IntStream.rangeClosed(1, ports.size()).forEach(id -> start(config(id) + settings));
    }

    private String config(int host) {
        String members = IntStream.rangeClosed(1, ports.size())
                .mapToObj(id -> "{ id = %d, address = \"127.0.0.1:%d\" }".formatted(id, ports.get(id - 1)))
                .collect(Collectors.joining(", "));
        return """
            balsa.cluster { name = repair, members = [ %s ] }
            balsa.node.id = %d
            balsa.journal { directory = "%s", segment-size = 1MiB, max-record-length = 256KiB }
            balsa.limits { max-command-length = 200KiB, submit-timeout = 60s }
            """.formatted(members, host, data(host));
    }

    private void start(String config) {
        hosts.add(RaftHost.builder(BalsaConfig.parse(config, "repair"))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(group -> new Names())
                .start());
    }

    @AfterEach
    void stopAll() {
        hosts.parallelStream().forEach(RaftHost::close);
        hosts.clear();
    }

    /** Fills several segments of each host. No block can hold two of these commands. */
    private void write(int count, String settings) throws IOException {
        ports = FreePorts.udp(count);
        startAll(settings);
        RaftHost first = hosts.getFirst();
        first.createGroup("deleted", "names").join();
        first.deleteGroup("deleted").join();
        for (String group : GROUPS) {
            first.createGroup(group, "names").join();
            for (int command = 0; command < COMMANDS; command++) {
                byte[] bytes = (name(group, command) + "x".repeat(140_000)).getBytes(ISO_8859_1);
                assertThat(first.node(group).join().submit(bytes, TIMEOUT).join())
                        .isInstanceOf(Outcome.Applied.class);
            }
            assertAllServeEveryWrite(group);
        }
    }

    private void assertAllServeEveryWrite(String group) {
        assertAllServe(group, COMMANDS);
    }

    private void assertAllServe(String group, int commands) {
        String all = IntStream.range(0, commands)
                .mapToObj(command -> name(group, command))
                .collect(Collectors.joining());
        for (RaftHost host : hosts) {
            assertThat(host.node(group).join().query(new byte[1], TIMEOUT).join())
                    .isInstanceOfSatisfying(
                            Outcome.Applied.class,
                            read -> assertThat(read.result())
                                    .asString(ISO_8859_1)
                                    .isEqualTo(all));
        }
    }

    /** The oldest one. */
    private Path segmentWith(int id, String text) throws IOException {
        try (Stream<Path> files = Files.walk(data(id))) {
            for (Path file : files.filter(one -> one.toString().endsWith(".cq4"))
                    .sorted()
                    .toList()) {
                if (Files.readString(file, ISO_8859_1).contains(text)) {
                    return file;
                }
            }
        }
        throw new AssertionError("host " + id + " has no " + text);
    }

    private Path damage(int id, String text) throws IOException {
        Path file = segmentWith(id, text);
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(Files.readString(file, ISO_8859_1).indexOf(text));
            out.write('?');
        }
        return file;
    }

    private String verify(int id) {
        StringBuilder out = new StringBuilder();
        JournalDump.print(data(id), false, out);
        return out.toString();
    }
}
