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
import java.util.Random;
import java.util.function.DoubleSupplier;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CommitCommandTest {
    private static final String ONE_NODE = """
        balsa.cluster { name = app, members = [ { id = 7, address = "127.0.0.1:1" } ] }
        balsa.node.id = 7
        balsa.journal { directory = data, durability = page-cache }
        """;

    private static final String TWO_NODES = ONE_NODE + """
        balsa.cluster.members = [ { id = 7, address = "127.0.0.1:1" }, { id = 8, address = "127.0.0.1:2" } ]
        """;

    private static final Pattern UNMARKED_P50 = Pattern.compile("B/A +1.00 \\(overlap\\) +[\\d.]+ +1.00");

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
        String two = TWO_NODES + "balsa.limits.max-pending-calls = 16\n";
        Path other = Files.writeString(
                directory.resolve("other.conf"),
                two + "balsa { limits.max-result-length = 1KiB, journal.directory = elsewhere }");
        Files.writeString(directory.resolve(Strict.RESOURCE), "");

        int exit = measure(write(two), Strict.class, Numbers.class, "--compare=" + other, "--class-path=" + directory);

        assertThat(exit).as("%s", output).isZero();
        assertThat(output.toString().lines().filter(line -> line.startsWith("balsa.")))
                .containsExactly(
                        "balsa.journal.directory differs, but the benchmark replaces it",
                        "balsa.limits.max-result-length is \"1MiB\" in A, and \"1KiB\" in B");
        assertThat(output.toString())
                .containsPattern("B: [\\d,]+ commands failed at the peak: a result that is too long")
                .doesNotContainPattern("A: .*too long")
                .containsPattern("(?m)^ +1,000 +B +0 +failed +failed +failed$")
                .containsPattern("(?m)^ +peak +A +~?[\\d,]+ +command: 2,000 bytes$");
    }

    @Test
    void eachForkPrintsItsFiguresBeforeTheNextBegins() throws IOException {
        Path file = write(ONE_NODE);

        assertThat(run("--config=" + file, "--compare=" + file, "--rough", "--rate=1000"))
                .as("%s", output)
                .isZero();

        String figures = "fork 1 of 1: .*\n +1,000: [\\d,]+ commits/s, p50 .*\n +peak: [\\d,]+ commits/s\n";
        assertThat(output.toString()).containsPattern(figures + figures);
    }

    @Test
    void callersOnAllMembersSendQueriesAndTheRepliesAreCountedByKind() throws IOException {
        int exit = measure(
                write(TWO_NODES),
                Shop.class,
                Orders.class,
                "--place=all",
                "--reads=50",
                "--queries=" + Lookups.class.getName());

        assertThat(exit).as("%s", output).isZero();
        assertThat(output.toString())
                .contains("callers on all members, 50 % queries", "calls/s")
                .containsPattern("(?m)^ +peak +~?[\\d,]+ +command: Sold$")
                .containsPattern("(?m)^ +peak +~?[\\d,]+ +command: SoldOut$")
                .containsPattern("(?m)^ +peak +~?[\\d,]+ +query: Stock$")
                .doesNotContain("rejected", "commits/s");
    }

    @ParameterizedTest
    @CsvSource({"leader, b", "follower, a", "all, abc"})
    void thePlaceChoosesTheCallers(String place, String callers) {
        assertThat(CallerPlace.of(place).among(List.of("a", "b", "c"), "b")).containsExactly(callers.split(""));
    }

    @Test
    void queriesThatAreAllRejectedAreNoResult() throws IOException {
        int exit = measure(
                write(ONE_NODE), Shop.class, Orders.class, "--reads=50", "--queries=" + Numbers.class.getName());

        assertThat(exit).as("%s", output).isEqualTo(1);
        assertThat(output.toString()).contains("rejected every query");
    }

    @Test
    void repliesThatOutgrowTheirMemoryAreCountedFromASample() {
        ReplyKinds kinds = new ReplyKinds(null);
        UnsafeBuffer result = new UnsafeBuffer(new byte[1000]);
        for (int number = 0; number < 100_000; number++) {
            kinds.add(number, result, 0, number % 4 == 0 ? 1 : 1000);
        }

        ForkResult.Kinds many = kinds.take();
        kinds.add(1, result, 0, 8);

        assertThat(many.isSampled()).isTrue();
        assertThat(many.counts().get("1 byte")).isBetween(24_000L, 26_000L);
        assertThat(many.counts().get("1,000 bytes")).isBetween(74_000L, 76_000L);
        assertThat(kinds.take()).isEqualTo(new ForkResult.Kinds(Map.of("8 bytes", 1L), false));
    }

    @Test
    void rareKindsOfRepliesShareARow() {
        Map<String, Long> counts =
                LongStream.rangeClosed(1, 10).boxed().collect(Collectors.toMap(count -> "K" + count, count -> count));
        ForkResult.Answers answers = new ForkResult.Answers("query", 55, 0, "", new ForkResult.Kinds(counts, true));
        ForkResult.Load peak = new ForkResult.Load(1, List.of(), Map.of(), 0, "", List.of(answers));
        ForkResult fork = new ForkResult(List.of(peak), true, 0);

        new CommitReport(List.of(), true, List.of(List.of(fork, fork))).print(new PrintWriter(output));

        assertThat(output.toString().replaceAll(" +", " "))
                .containsSubsequence("peak ~20 query: K10", "peak ~8 query: K4", "peak ~12 query: 3 other kinds")
                .doesNotContain("K3");
    }

    @Test
    void aKeyThatTheBenchmarkReplacesIsNamedAndTheFilesMtuApplies() throws IOException {
        Path file = write(ONE_NODE + "balsa.transport.udp.mtu = 1216");
        Path other = Files.writeString(directory.resolve("other.conf"), ONE_NODE + """
            balsa.transport.udp { mtu = 8KiB, loopback-mtu = 4KiB }
            balsa.loop { profile = low-latency, cpu = 0 }
            """);

        assertThat(Stream.of(file, other).map(ConfiguredCluster::load))
                .map(cluster -> cluster.at(List.of(2), directory).getFirst())
                .map(node -> node.section(AeronConfig.class).udp().loopbackMtu())
                .containsExactly(1216, 8192);
        assertThat(ConfiguredCluster.load(other).replacedKeys())
                .contains("balsa.transport.udp.loopback-mtu", "balsa.loop.cpu", "balsa.journal.directory")
                .doesNotContain("balsa.transport.udp.mtu", "balsa.loop.profile", "balsa.journal.durability");
        assertThat(ConfiguredCluster.load(file).differencesFrom(ConfiguredCluster.load(other)))
                .containsExactly(
                        "balsa.loop.cpu differs, but the benchmark replaces it",
                        "balsa.loop.profile is \"balanced\" in A, and \"low-latency\" in B",
                        "balsa.transport.udp.loopback-mtu differs, but the benchmark replaces it",
                        "balsa.transport.udp.mtu is 1216 in A, and \"8KiB\" in B");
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

        new CommitReport(List.of(1000L), false, List.of(first, second)).print(new PrintWriter(output));

        assertThat(output.toString().replaceAll(" +", " "))
                .contains("1,000 A 1,000 120 (100-900) 2,000 failed", "B/A 0.50 0.50 (overlap) 1.00 (overlap) -")
                .contains("1,000 p50 B 60", "B: Overloaded at 1,000 a second in 3 of 3 forks")
                .doesNotContain("A: Overloaded");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void atMostOneInTwentyRatiosOfEqualFilesLacksTheMark(int forks) {
        Random random = new Random(forks);
        DoubleSupplier normal = () -> random.nextGaussian(1000, 50);
        DoubleSupplier longTail = () -> 1000 * Math.exp(random.nextGaussian());
        DoubleSupplier twoModes = () -> random.nextGaussian(random.nextBoolean() ? 1000 : 2000, 10);

        assertThat(List.of(normal, longTail, twoModes))
                .allSatisfy(p50 -> assertThat(unmarkedShare(forks, p50, p50)).isLessThanOrEqualTo(0.05));
    }

    @Test
    void aDifferenceWellBeyondTheNoiseLacksTheMark() {
        Random random = new Random(1);

        assertThat(unmarkedShare(3, () -> random.nextGaussian(1000, 50), () -> random.nextGaussian(1500, 75)))
                .isGreaterThan(0.9);
    }

    /** Of many comparisons of the p50. */
    private static double unmarkedShare(int forks, DoubleSupplier first, DoubleSupplier second) {
        int comparisons = 500;
        int unmarked = 0;
        for (int i = 0; i < comparisons; i++) {
            List<List<ForkResult>> results = Stream.of(first, second)
                    .map(p50 -> Stream.generate(() -> fork(1000, p50.getAsDouble()))
                            .limit(forks)
                            .toList())
                    .toList();
            StringWriter text = new StringWriter();
            new CommitReport(List.of(1000L), false, results).print(new PrintWriter(text));
            unmarked += UNMARKED_P50.matcher(text.toString()).find() ? 1 : 0;
        }
        return (double) unmarked / comparisons;
    }

    private static ForkResult fork(double perSecond, double p50) {
        List<Double> us = List.of(p50, 2000.0, Double.POSITIVE_INFINITY);
        ForkResult.Load load = new ForkResult.Load(perSecond, us, Map.of("durable", us), 0, "", List.of());
        return new ForkResult(List.of(load, load), true, 0);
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
        --class @Typed --commands @Numbers --reads 10  | needs --queries
        --class @Typed --commands @Numbers --queries @Numbers | needs --reads
        --class @Shop --commands @Orders --reads 10 --queries @Unencoded | for query 0; return a byte[]
        --reads 10 --queries @Numbers            | give both --class
        --reads 101                              | --reads is 0 to 100
        --place follower                         | has only one voter
        --place remote                           | leader, follower, all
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

    sealed interface Reply {}

    record Sold(long order) implements Reply {}

    record SoldOut() implements Reply {}

    record Stock(long sold) implements Reply {}

    static final class Shop extends TypedStateMachine<Long, String, Reply, Long> {
        static final Protocol<Long, String, Reply> PROTOCOL = Protocol.binary(Long.class, String.class, Reply.class);

        Shop() {
            super(PROTOCOL, Long.class, 0L);
        }

        @Override
        protected Reply apply(Long order, Command entry) {
            if (order % 2 == 1) {
                return new SoldOut();
            }
            state++;
            return new Sold(order);
        }

        @Override
        protected Reply query(String article) {
            return new Stock(state);
        }
    }

    static final class Orders implements LongFunction<byte[]> {
        @Override
        public byte[] apply(long number) {
            return Shop.PROTOCOL.encodeCommand(number);
        }
    }

    static final class Lookups implements LongFunction<byte[]> {
        @Override
        public byte[] apply(long number) {
            return Shop.PROTOCOL.encodeQuery("article " + number);
        }
    }
}
