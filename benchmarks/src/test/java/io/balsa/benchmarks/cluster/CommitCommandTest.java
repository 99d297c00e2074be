package io.balsa.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.Member;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.config.WarmUpConfig;
import io.balsa.journal.JournalConfig;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedStateMachine;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class CommitCommandTest {
    private static final String ONE_NODE = """
        balsa.cluster { name = app, members = [ { id = 7, address = "127.0.0.1:1" } ] }
        balsa.node.id = 7
        balsa.journal { directory = data, durability = page-cache }
        """;

    @TempDir
    private Path directory;

    private final StringWriter output = new StringWriter();

    @Test
    void printsATableAndLeavesTheConfiguredDirectoryAlone() throws IOException {
        Path file = write(ONE_NODE + "balsa.limits.max-pending-calls = 128\nbalsa.book.depth = 3");

        assertThat(run("--config", file.toString(), "--rough")).as("%s", output).isZero();

        assertThat(output.toString())
                .contains("a counter with commands of 256 bytes", "1 node in one JVM, page-cache, balanced, no TLS")
                .containsPattern("(?m)^ +1,000 +[\\d,]+( +([\\d,]+|failed)){3}$")
                .containsPattern("(?m)^ +peak +[\\d,]+$")
                .containsPattern("queued +framed +sent +durable +quorum +committed +applied +answered");
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @Test
    void eachReplicaOfAByteServiceAppliesEachCommandOnceAndOnlyTheSecondFileHasItsKey() throws IOException {
        String two = ONE_NODE + """
            balsa.cluster.members = [ { id = 7, address = "127.0.0.1:1" }, { id = 8, address = "127.0.0.1:2" } ]
            balsa.limits.max-pending-calls = 16
            """;
        Path other = Files.writeString(
                directory.resolve("other.conf"),
                two + "balsa { limits.max-result-length = 1KiB, journal.directory = elsewhere }");
        Files.writeString(directory.resolve(Strict.RESOURCE), "");

        int exit = measure(write(two), Strict.class, Numbers.class, "--compare=" + other, "--class-path=" + directory);

        assertThat(exit).as("%s", output).isZero();
        assertThat(output.toString().lines().filter(line -> line.startsWith("balsa.")))
                .containsExactly("balsa.limits.max-result-length is \"1MiB\" in A, and \"1KiB\" in B");
        assertThat(output.toString())
                .containsPattern("B: [\\d,]+ commands failed at the peak: a result that is too long")
                .doesNotContainPattern("A: .*too long")
                .containsPattern("(?m)^ +1,000 +B +0 +failed +failed +failed$");
    }

    @Test
    void aStateMachineThatThrowsEndsTheRun() throws IOException {
        assertThat(measure(write(ONE_NODE), Strict.class, Numbers.class)).isEqualTo(1);
        assertThat(output.toString()).contains("a node stopped", "no " + Strict.RESOURCE);
    }

    @Test
    void commandsThatAreAllRejectedAreNoResult() throws IOException {
        assertThat(measure(write(ONE_NODE), Typed.class, Numbers.class)).isEqualTo(1);
        assertThat(output.toString()).contains("rejected every command").doesNotContain("commits/s");
    }

    @Test
    void commandsThatWereNotAnsweredAreSlowerThanAllOthers() {
        Histogram answered = new Histogram(3);
        answered.recordValueWithCount(1000, 490);
        answered.recordValueWithCount(2000, 505);

        assertThat(ForkResult.percentilesUs(answered, 1000)).containsExactly(2.0, 2.0, Double.POSITIVE_INFINITY);
        assertThat(ForkResult.percentilesUs(new Histogram(3), 1000)).containsOnly(Double.POSITIVE_INFINITY);
    }

    @Test
    void aComparisonShowsTheRangeOfTheForksAndWhereItExplainsTheDifference() {
        List<ForkResult> first = List.of(fork(1000, 100), fork(1000, 120), fork(1000, 900));
        List<ForkResult> second = List.of(fork(500, 60), fork(500, 50), fork(500, 110));

        new CommitReport(List.of(1000L), List.of(first, second)).print(new PrintWriter(output));

        assertThat(output.toString().replaceAll(" +", " "))
                .contains("1,000 A 1,000 120 (100-900) 2,000 failed", "B/A 0.50 0.50 (overlap) 1.00 (overlap) -")
                .contains("1,000 p50 B 60", "B: Overloaded at 1,000 a second in 3 of 3 forks")
                .doesNotContain("A: Overloaded");
    }

    private static ForkResult fork(double perSecond, double p50) {
        List<Double> us = List.of(p50, 2000.0, Double.POSITIVE_INFINITY);
        ForkResult.Load load = new ForkResult.Load(perSecond, us, Map.of("durable", us), 0, "", 0);
        return new ForkResult(List.of(load, load), true, 0, "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --class @Strict                          | give both --class
        --commands @Numbers                      | give both --class
        --class Missing --commands @Numbers      | the class path has no class Missing
        --class @Numbers --commands @Numbers     | is not a io.balsa.api.StateMachine
        --class @Strict --commands @Strict       | is not a java.util.function.LongFunction
        --class @Typed --commands @Unencoded     | returned a java.lang.Long for command 0; return a byte[]
        --class @Typed --commands @Unfinished    | could not make command 0: java.lang.AssertionError: to do
        --class @Typed --commands @Numbers --payload 8 | leave out --payload
        --rate 100,0                             | --rate is 1 to
        --forks 1                                | --forks is 2 or more
        --compare missing.conf                   | missing.conf
        """)
    void whatCannotBeMeasuredIsRefusedInOneLine(String arguments, String message) throws IOException {
        String line = "--config " + write(ONE_NODE) + " "
                + arguments.replace("@", getClass().getName() + "$");

        assertThat(run(line.split(" "))).isEqualTo(2);
        assertThat(output.toString()).startsWith("balsa: ").contains(message).hasLineCount(1);
    }

    @Test
    void replacesEverythingThatPointsToTheRealCluster() throws IOException {
        ConfiguredCluster cluster = ConfiguredCluster.load(write("""
            balsa {
              cluster { name = app, members = [ { id = 4, address = "127.0.0.4:1" }, { id = 5, address = "127.0.0.5:1" } ] }
              node.id = 5
              raft.election-timeout = 3s
              warm-up { duration = 20s, directory = real }
              loop { profile = low-latency, cpu = 1 }
              transport { udp.bind-address = "127.0.0.5", driver { mode = external, directory = aeron } }
              security { mode = require, key-store = real.p12, password = secret, authorities = real.pem }
            }
            """));
        Path temporary = Files.createDirectory(directory.resolve("temporary"));

        List<BalsaConfig> nodes = cluster.at(List.of(2, 3), temporary);

        assertThat(nodes).hasSize(cluster.nodes()).allSatisfy(node -> {
            assertThat(node.cluster().initialMembers().all())
                    .extracting(Member::address)
                    .containsExactly("127.0.0.1:2", "127.0.0.1:3");
            assertThat(node.section(JournalConfig.class).directory()).startsWithRaw(temporary);
            assertThat(node.section(AeronConfig.class).udp().bindAddress()).isEmpty();
            assertThat(node.section(AeronConfig.class).driver().mode()).isEqualTo(AeronConfig.DriverMode.DEDICATED);
            assertThat(node.section(SecurityConfig.class).certificate()).startsWith(temporary);
            assertThat(node.section(SecurityConfig.class).keyStore()).isNull();
            assertThat(node.section(WarmUpConfig.class).isEnabled()).isFalse();
            assertThat(node.loop().cpu()).isEqualTo(-1);
            assertThat(node.raft().electionTimeoutNs()).isEqualTo(3_000_000_000L);
        });
    }

    @Test
    void badInputIsReportedBeforeAnythingRuns() throws IOException {
        assertThat(run("--config", directory.resolve("missing.conf").toString()))
                .isEqualTo(2);
        assertThat(run(
                        "--config",
                        write(ONE_NODE + "balsa.journal.durability = maybe").toString()))
                .isEqualTo(2);
        assertThat(run("--config", write(ONE_NODE).toString(), "--payload", "0"))
                .isEqualTo(2);

        assertThat(output.toString())
                .contains("missing.conf", "maybe", "--payload is 1 to 1048576")
                .doesNotContain("commits/s");
    }

    private int measure(Path file, Class<?> machine, Class<?> commands, String... further) {
        Stream<String> named =
                Stream.of("--config=" + file, "--class=" + machine.getName(), "--commands=" + commands.getName());
        return run(Stream.concat(Stream.concat(named, Stream.of("--rough", "--rate=1000")), Stream.of(further))
                .toArray(String[]::new));
    }

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("node.conf"), text);
    }

    private int run(String... arguments) {
        PrintWriter writer = new PrintWriter(output, true);
        return new CommandLine(new CommitCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(arguments);
    }

    /** Throws unless it gets consecutive numbers, has its static field to itself, and finds a resource of the user's class path. */
    static final class Strict implements StateMachine {
        static final String RESOURCE = "rules.txt";

        private static long next;

        @Override
        public void apply(Command command, ResultWriter result) {
            if (next == 0 && Thread.currentThread().getContextClassLoader().getResource(RESOURCE) == null) {
                throw new IllegalStateException("no " + RESOURCE);
            }
            if (command.buffer().getLong(command.offset(), ByteOrder.BIG_ENDIAN) != next++) {
                throw new IllegalStateException("a command is out of order");
            }
            result.putBytes(new byte[2000], 0, 2000);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(next);
        }
    }

    /** Ignores its argument, as a class with a random generator would. */
    static final class Numbers implements LongFunction<byte[]> {
        private long next;

        @Override
        public byte[] apply(long number) {
            return ByteBuffer.allocate(Long.BYTES).putLong(next++).array();
        }
    }

    static final class Unencoded implements LongFunction<Long> {
        @Override
        public Long apply(long number) {
            return number;
        }
    }

    static final class Unfinished implements LongFunction<byte[]> {
        @Override
        public byte[] apply(long number) {
            throw new AssertionError("to do");
        }
    }

    static final class Typed extends TypedStateMachine<Long, Long, Long, Long> {
        Typed() {
            super(Protocol.binary(Long.class, Long.class, Long.class), Long.class, 0L);
        }

        @Override
        protected Long apply(Long amount, Command entry) {
            return state += amount;
        }

        @Override
        protected Long query(Long query) {
            return state;
        }
    }
}
