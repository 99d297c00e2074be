package io.balsa.server.replay;

import static io.balsa.server.replay.OneNode.TIMEOUT;
import static io.balsa.server.replay.OneNode.submit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftNode;
import io.balsa.Replay;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.cli.command.Operator;
import io.balsa.codec.EntryType;
import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.journal.backup.BackupWriter;
import io.balsa.journal.backup.GroupWriter;
import io.balsa.journal.replay.StoredLog;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.TimeStamps;
import io.balsa.typed.EventType;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedStateMachine;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.function.LongSupplier;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.tools.ToolProvider;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code balsa replay}. The parity suite runs it on clusters of nodes and of hosts. */
@Tag("thorough")
class ReplayCommandTest {
    private static final String SUM = " --class " + Sum.class.getName();

    /** By the number that the command adds, from 1 to 15. */
    private static final long[] INDEXES = new long[16];

    @TempDir
    private static Path shared;

    record Deposit(long amount) {}

    record Balance(long amount) {}

    static final class Account extends TypedStateMachine<Deposit, String, Balance, Long> {
        static final Protocol<Deposit, String, Balance> PROTOCOL =
                Protocol.binary(Deposit.class, String.class, Balance.class);

        Account() {
            super(PROTOCOL, Long.class, 0L);
        }

        @Override
        protected Balance apply(Deposit deposit, Command entry) {
            state += deposit.amount();
            return new Balance(state);
        }

        @Override
        protected Balance query(String query) {
            return new Balance(state);
        }
    }

    static class Shop extends TypedStateMachine<Deposit, String, Balance, Long> {
        static final Protocol<Deposit, String, Balance> PROTOCOL = Account.PROTOCOL.withEvents(Deposit.class);
        static final EventType<Deposit> DEPOSITS = PROTOCOL.events(Deposit.class);

        Shop() {
            super(PROTOCOL, Long.class, 0L);
        }

        String topic() {
            return "deposits";
        }

        @Override
        protected Balance apply(Deposit deposit, Command entry) {
            publish(DEPOSITS, topic(), deposit);
            effects().schedule(1, entry.clusterTimeMs());
            return new Balance(state);
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            publish(DEPOSITS, "interest", new Deposit(1));
        }

        @Override
        protected Balance query(String query) {
            return new Balance(state);
        }
    }

    static final class OtherTopic extends Shop {
        @Override
        String topic() {
            return "two\nlines";
        }
    }

    static final class FailingTimer extends Sum {
        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            throw new IllegalStateException("too late");
        }
    }

    /** Charges the fee of a plug-in twice: as its constructor found it, and as each command does. */
    static final class WithFee extends Sum {
        private final long firstFee = fee();

        private static long fee() {
            return ServiceLoader.load(LongSupplier.class)
                    .findFirst()
                    .map(LongSupplier::getAsLong)
                    .orElse(0L);
        }

        @Override
        void add(long number) {
            super.add(number - firstFee - fee());
        }
    }

    public static final class Fee implements LongSupplier {
        @Override
        public long getAsLong() {
            return 1;
        }
    }

    public static final class TenfoldFee implements LongSupplier {
        @Override
        public long getAsLong() {
            return 10;
        }
    }

    static final class Singleton {
        private static final Sum INSTANCE = new Sum.OtherResult();

        private Singleton() {}

        static Sum instance() {
            return INSTANCE;
        }
    }

    @BeforeAll
    static void writeALog() throws IOException {
        try (RaftNode node = new OneNode(shared, "data").start(new Sum())) {
            for (int number = 1; number <= 15; number++) {
                INDEXES[number] = submit(node, Integer.toString(number));
            }
        }
    }

    @Test
    void itNamesTheCommandThatThrowsAndBacksUpTheStateBeforeIt(@TempDir Path folder) throws IOException {
        long index = INDEXES[13];
        String replay = whole() + SUM + "$Superstitious";

        assertThat(expect(1, replay))
                .contains("the command at index " + index + " throws", "unlucky", "at " + Sum.class.getName())
                .contains("--to-index " + (index - 1));

        Path backup = folder.resolve("before");
        expect(0, replay + " --to-index " + (index - 1) + " --write-backup " + backup);
        assertThat(expect(0, "replay " + backup + SUM)).contains("the state hash is " + Long.toHexString(78 + 1));
        OneNode restored = new OneNode(folder, "restored");
        expect(0, "restore " + backup + " --config " + restored.file);
        try (RaftNode node = restored.start(new Sum.Superstitious())) {
            submit(node, "2");
            assertThat(node.queryAndWait(new byte[0], TIMEOUT).asLong()).isEqualTo(80);
        }
    }

    @Test
    void aRestoreIsNotAdvisedForATimerThatThrows(@TempDir Path folder) throws IOException {
        OneNode timed = new OneNode(folder, "timed");
        Sum live = new Sum();
        try (RaftNode node = timed.start(live)) {
            submit(node, "later");
            await().atMost(TIMEOUT).until(() -> live.sum > 0);
        }

        assertThat(expect(1, "replay " + timed.directory + " --committed all --class " + FailingTimer.class.getName()))
                .contains("throws on timer 7", "may get that input again")
                .doesNotContain("--write-backup");
    }

    @Test
    void aReplayDoesNotEndSilentlyAtTheGapOfABackup(@TempDir Path folder) throws IOException {
        OneNode one = new OneNode(folder, "data");
        long beforeGap;
        try (RaftNode node = one.start(new Sum())) {
            beforeGap = submit(node, "1");
            submit(node, "2");
            submit(node, "4");
            node.takeSnapshot(TIMEOUT).join();
        }
        Path backup = folder.resolve("backup");
        copyWithGap(one.directory, beforeGap, backup);
        String replay = "replay " + backup + SUM;
        Path file = folder.resolve("state");

        assertThat(expect(0, replay)).contains("the state hash is 8");
        assertThat(expect(0, replay + " --to-index " + beforeGap)).contains("the state hash is 2");
        for (String bounds : new String[] {" --from-index 1", " --to-index " + (beforeGap + 1)}) {
            assertThat(expect(1, replay + bounds + " --write-backup " + file))
                    .contains("has a gap after index " + beforeGap)
                    .doesNotContain("\tat ");
            assertThat(file).doesNotExist();
        }
    }

    /** The log up to an index, and then the newest snapshot. */
    private static void copyWithGap(Path directory, long beforeGap, Path backup) throws IOException {
        try (LogSource log = StoredLog.open(directory);
                LogSource.Entries entries = log.read(1);
                BackupWriter writer = BackupWriter.open(backup, "sums", false, null, BackupWriter.SEGMENT_LENGTH)) {
            GroupWriter copy = writer.group(0, "");
            while (copy.next().index() <= beforeGap) {
                copy.append(Objects.requireNonNull(entries.next()));
            }
            SnapshotHead head = log.snapshots().getFirst();
            try (SnapshotStore.Content content = log.open(head);
                    GroupWriter.Copy snapshot = copy.copySnapshot(head, content)) {
                copy.beginRange(snapshot);
            }
            writer.sync();
        }
    }

    @Test
    void aLogThatLacksCommittedEntriesGetsAWarning() {
        String replay = "replay " + shared.resolve("data") + SUM + " --committed ";

        assertThat(expect(0, replay + 9999)).contains("warning", "lacks committed entries");
        assertThat(expect(0, replay + INDEXES[15])).doesNotContain("warning");
    }

    @Test
    void theDirectoryOfAFencedNodeGetsAWarning(@TempDir Path folder) throws IOException {
        OneNode fenced = new OneNode(folder, "fenced");
        try (RaftNode node = fenced.start(new Sum())) {
            submit(node, "1");
        }
        // A note that cannot be read fences too.
        Files.writeString(fenced.directory.resolve(DivergenceMonitor.NOTE), "?");

        assertThat(expect(0, "replay " + fenced.directory + " --committed all" + SUM))
                .contains("warning", "has diverged");
    }

    @ParameterizedTest
    @CsvSource({"OtherResult, 5, returns -15", "OtherState, 5, has the state hash", "Superstitious, 13, unlucky"})
    void itFindsTheFirstIndexAtWhichTwoVersionsDiffer(String version, int number, String what) {
        for (String interval : new String[] {"1", "3", "10000"}) {
            assertThat(expect(
                            1,
                            whole() + SUM + " --compare-interval " + interval + " --compare-class "
                                    + Sum.class.getName() + "$" + version))
                    .contains("first differ at index " + INDEXES[number] + "\n", what);
        }
    }

    @Test
    void twoBuildsOfOneClassRunSideBySide(@TempDir Path folder) throws IOException {
        String first = compile(folder.resolve("first"), "0");
        String second = compile(folder.resolve("second"), "command.length()");
        String replay = whole() + " --class Build --class-path " + first + " --compare ";

        assertThat(expect(0, replay + first)).contains("the versions agree", "no comparable hashes");
        assertThat(expect(1, replay + second)).contains("first differ at index " + INDEXES[1] + "\n");
    }

    @Test
    void eachVersionFindsItsOwnPlugIn(@TempDir Path folder) throws IOException {
        String replay = whole() + " --class " + WithFee.class.getName() + " --class-path " + plugIn(folder, Fee.class);
        Path backup = folder.resolve("state");

        expect(0, replay + " --write-backup " + backup);

        assertThat(expect(0, "replay " + backup + SUM))
                .contains("the state hash is " + Long.toHexString(120 - 2 * 15 + 1));
        assertThat(expect(1, replay + " --compare " + plugIn(folder, TenfoldFee.class)))
                .contains("first differ at index " + INDEXES[1] + "\n", "returns -1\n", "returns -19\n");
    }

    @Test
    void anExecutableJarOfSpringBootGetsTheCommandThatExtractsIt(@TempDir Path folder) throws IOException {
        Path jar = folder.resolve("app.jar");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new ZipEntry("BOOT-INF/classes/shop/Bank.class"));
        }

        assertThat(expect(2, whole() + " --class shop.Bank --class-path " + jar))
                .contains("java -Djarmode=tools -jar " + jar + " extract", "--class-path extracted/app.jar");
        assertThat(expect(2, whole() + " --class shop.Other --class-path " + jar))
                .contains("give its full name");
    }

    private static Path plugIn(Path folder, Class<?> rule) throws IOException {
        Path root = folder.resolve(rule.getSimpleName());
        Path services = Files.createDirectories(root.resolve("META-INF/services"));
        Files.writeString(services.resolve(LongSupplier.class.getName()), rule.getName());
        return root;
    }

    @Test
    void eachPassOfAComparisonStartsWithFreshStaticFields() {
        assertThat(expect(1, whole() + SUM + " --compare-class " + Singleton.class.getName() + "#instance"))
                .contains("first differ at index " + INDEXES[5] + "\n");
    }

    @Test
    void aTimeBeforeTheFirstCommandWritesNoEmptyBackup(@TempDir Path folder) {
        assertThat(expect(2, whole() + SUM + " --to-time 2020-01-01T00:00Z --write-backup " + folder.resolve("state")))
                .contains("has nothing as early as");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aTimeAfterAResetIsTheSamePointAsInARestore(@TempDir Path folder) throws IOException {
        long reset = TimeStamps.reset(9000, 2000, false);
        Path backup = folder.resolve("backup");
        try (BackupWriter writer = BackupWriter.open(backup, "sums", false, null, BackupWriter.SEGMENT_LENGTH)) {
            GroupWriter log = writer.group(0, "");
            UnsafeBuffer frame = new UnsafeBuffer(new byte[EntryFrame.frameLength(1)]);
            for (long stamp : new long[] {1000, 9000, reset, reset + 1000, reset + 2000}) {
                new EntryFrame.Writer()
                        .origin(0, 0, stamp)
                        .write(frame, 0, EntryType.COMMAND, log.next().index(), 1, new UnsafeBuffer(new byte[] {'1'}));
                log.append(new EntryFrame().wrap(frame, 0));
            }
            writer.sync();
        }
        String point = backup + " --to-time 1970-01-01T00:00:03Z";

        assertThat(expect(0, "restore " + point + " --config " + new OneNode(folder, "new").file))
                .contains("up to index 4");
        assertThat(expect(0, "replay " + point + SUM)).contains("up to index 4");
    }

    private static String compile(Path folder, String result) throws IOException {
        Path source = Files.writeString(Files.createDirectory(folder).resolve("Build.java"), """
            import io.balsa.api.*;

            class Build implements StateMachine {
                public void apply(Command command, ResultWriter result) { result.putLong(%s); }
                public void query(org.agrona.DirectBuffer query, int offset, int length, ResultWriter result) {}
            }
            """.formatted(result));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()))
                .isZero();
        return folder.toString();
    }

    @Test
    void typedCommandsAndResultsArePrintedAsJson(@TempDir Path folder) throws IOException {
        OneNode bank = new OneNode(folder, "bank");
        try (RaftNode node = bank.start(new Account())) {
            for (long amount : new long[] {5, 7}) {
                Account.PROTOCOL
                        .client(node)
                        .submitAndWait(new Deposit(amount), TIMEOUT)
                        .result();
            }
        }

        assertThat(expect(
                        0, "replay " + bank.directory + " --committed all --print --class " + Account.class.getName()))
                .contains(" {\"amount\":7}\n  returns {\"amount\":12}\n", "replayed 2 commands", "the state hash is");
    }

    @Test
    void eventsArePrintedComparedAndGivenToAListenerAsTheFeedHasThem(@TempDir Path folder) throws IOException {
        OneNode shop = new OneNode(folder, "shop");
        List<String> ofFeed = new ArrayList<>();
        List<String> ofReplay = new ArrayList<>();
        try (RaftNode node = shop.start(new Shop());
                CommandFeed feed = node.tail(1).topics("deposits", "interest");
                CommandFeed audit = node.tail("audit")) {
            Shop.PROTOCOL.client(node).submitAndWait(new Deposit(7), TIMEOUT).result();
            while (ofFeed.size() < 2) {
                assertThat(feed.pollTopics(event -> ofFeed.add(describe(event)), TIMEOUT))
                        .isPositive();
            }
            Replay.of(audit)
                    .listener(new Replay.Listener() {
                        @Override
                        public void onEvent(CommandFeed.Event event) {
                            ofReplay.add(describe(event));
                        }
                    })
                    .run(new Shop());

            Replay.Live auditor = Replay.of(audit).follow(new OtherTopic(), folder.resolve("audit.state"));
            assertThatThrownBy(() -> {
                        while (auditor.index() < node.status().commitIndex()) {
                            auditor.poll(TIMEOUT);
                        }
                    })
                    .hasMessageContaining("other results, messages, events");
        }
        String replay = "replay " + shop.directory + " --committed all --class " + Shop.class.getName();

        assertThat(ofReplay).isEqualTo(ofFeed);
        assertThat(expect(0, replay + " --print"))
                .contains(
                        "  publishes to deposits {\"amount\":7}\n", "fires\n  publishes to interest {\"amount\":1}\n");
        assertThat(expect(1, replay + " --compare-class " + OtherTopic.class.getName()))
                .contains("publishes to deposits {\"amount\":7}", "publishes to two\\");
    }

    private static String describe(CommandFeed.Event event) {
        return event.index() + " " + event.clusterTimeMs() + " " + event.topic() + " " + Shop.DEPOSITS.decode(event);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        DATA SUM                                         | --committed all
        DATA SUM --committed some                        | all, known or an index
        DATA --committed all --class Missing             | no class Missing
        DATA --committed all --class java.lang.Object    | is not a io.balsa.api.StateMachine
        DATA --committed all SUM#nothing                 | Class#method
        DATA --committed all SUM --class-path DATA/no    | does not exist
        DATA --committed all SUM --group a               | single log
        DATA --committed all SUM --write-backup DATA.conf | data.conf
        DATA --committed all SUM --from-index 0          | at least 1
        DATA --committed all SUM --print --compare DATA  | neither prints
        DATA/no SUM                                      | no data directory or backup
        SUM                                              | give a data directory
        """)
    void badInputGetsAdvice(String arguments, String advice) {
        String line = arguments
                .replace("SUM", SUM.strip())
                .replace("DATA", shared.resolve("data").toString());

        assertThat(expect(2, "replay " + line)).contains(advice).doesNotContain("\tat ");
    }

    private static String whole() {
        return "replay " + shared.resolve("data") + " --committed all";
    }

    private static String expect(int exitCode, String command) {
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, command.split(" ", -1)))
                .as("%s%n%s", command, out)
                .isEqualTo(exitCode);
        return out.toString();
    }
}
