package io.balsa.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftNode;
import io.balsa.Replay;
import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.replay.StoredLog;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Results that quote the JVM's exceptions stay the same once the second compiler has compiled the state machine. */
@Tag("thorough")
class CompiledResultsTest {
    /** Only what the state machine calls is compiled by C2, and at a fixed point. */
    private static final List<String> SECOND_COMPILER = List.of(
            "-XX:-TieredCompilation",
            "-XX:+UseSerialGC",
            "-Xbatch",
            "-XX:CompileCommand=quiet",
            "-XX:CompileCommand=compileonly,*Quoting::*",
            "-XX:CompileCommand=compileonly,java.lang.Math::*");

    private static final String EQUAL = "different results: 1";

    @TempDir
    private Path folder;

    @Test
    void withTheFlagsOfTheManual() throws IOException {
        assertThat(run(List.of(Program.JVM_ARGS), "node")).contains(EQUAL);
    }

    @Test
    void withOnlyTheFlagsThatAManifestCanCarry() throws IOException {
        List<String> flags = Files.readAllLines(Path.of(Program.JVM_ARGS.substring(1))).stream()
                .filter(line -> line.startsWith("--"))
                .toList();

        assertThat(run(flags, "node")).contains(EQUAL);
        assertThat(run(flags, "replay")).contains(EQUAL);
    }

    @Test
    void whenALaterFlagAsksForExceptionsWithoutMessages() throws IOException {
        assertThat(run(List.of(Program.JVM_ARGS, "-XX:+OmitStackTraceInFastThrow"), "node"))
                .contains(EQUAL);
    }

    private String run(List<String> flags, String what) throws IOException {
        Path file = Files.writeString(
                folder.resolve("node.conf"), """
                    balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:%d" }] }
                    balsa { node.id = 1, journal.directory = "%s" }
                    """.formatted(FreePorts.udp(1).getFirst(), folder.resolve("data")));
        return Program.plainJava(flags, SECOND_COMPILER, Quoting.class.getName(), what, file, folder.resolve("data"))
                .run(0);
    }

    /** Replies with the messages of every kind of exception that HotSpot can preallocate. */
    public static final class Quoting implements StateMachine {
        private static final int COMMANDS = 20;
        private static final int KINDS = 6;

        private final Set<String> results = new TreeSet<>();
        private final Object[] values = {null, 1, "text"};

        public static void main(String[] args) throws IOException {
            Quoting machine = new Quoting();
            if (args[0].equals("replay")) {
                try (var log = StoredLog.open(Path.of(args[2]))) {
                    Replay.of(log).committedUpTo(Long.MAX_VALUE).run(machine);
                }
            } else {
                try (RaftNode node = RaftNode.builder(BalsaConfig.load(Path.of(args[1])))
                        .journal(ChronicleJournal::open)
                        .transport(AeronTransport::open)
                        .stateMachine(machine)
                        .start()) {
                    for (int i = 0; i < COMMANDS; i++) {
                        var _ = node.submitAndWait(new byte[1], Duration.ofMinutes(1));
                    }
                }
            }
            IO.println("different results: " + machine.results.size() + " " + machine.results);
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            StringBuilder messages = new StringBuilder();
            for (int round = 0; round < 1_000; round++) {
                messages.setLength(0);
                for (int kind = 0; kind < KINDS; kind++) {
                    messages.append(messageOf(kind)).append('\n');
                }
            }
            results.add(messages.toString());
            result.putBytes(messages.toString().getBytes(UTF_8));
        }

        private String messageOf(int kind) {
            try {
                return String.valueOf(
                        switch (kind) {
                            case 0 -> values[kind].hashCode();
                            case 1 -> ((String) values[kind]).length();
                            case 2 -> Math.addExact(Long.MAX_VALUE, kind);
                            case 3 -> values[kind].hashCode();
                            case 4 -> 1 / (kind - 4);
                            default -> store(new String[1], kind);
                        });
            } catch (RuntimeException e) {
                return String.valueOf(e.getMessage());
            }
        }

        private static int store(Object[] array, int value) {
            array[0] = value;
            return array.length;
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }
}
