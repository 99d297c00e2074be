package io.balsa.examples.orderbook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.CommandFeed;
import io.balsa.api.Identity;
import io.balsa.cli.cert.CertificateFiles;
import io.balsa.cli.command.Operator;
import io.balsa.examples.orderbook.MarketEvent.Trade;
import io.balsa.examples.orderbook.Reply.Placed;
import io.balsa.examples.orderbook.Request.Place;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Database;
import io.balsa.harness.Program;
import io.balsa.internal.security.CertificateName;
import io.balsa.manual.Javac;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.TestNodes;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.typed.TypedOutcome;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The order book's nodes, its exporter and PostgreSQL as processes, with TLS. The table must equal the trades of the callers' results. */
@Tag("thorough")
class TradeExportTest {
    private static final Path SOURCES = Path.of(System.getProperty("repository.root"), "examples/services/src/main");
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final int SWEEP = 100_000;
    private static final int ROUND = 2_000;
    private static final String SETTINGS = """
        balsa.journal { segment-size = 1MiB, max-record-length = 256KiB }
        balsa.limits.max-command-length = 64KiB
        """;

    private final Path directory;
    private final String url;
    private final Connection database;
    private final LocalCluster files;
    private final List<String> addresses;
    private final RaftClient client;
    private final List<Object> exporterArguments;
    private Program exporter;
    private final Map<Integer, Program> nodes = new TreeMap<>();
    private final List<Call> inFlight = new ArrayList<>();
    private final ExpectedTrades expected = new ExpectedTrades();
    private final Random random = new Random(1);

    private record Call(Place order, CompletableFuture<TypedOutcome<Reply>> outcome) {
        Placed result() {
            return (Placed) outcome.join().result();
        }
    }

    TradeExportTest(@TempDir Path directory) throws IOException, SQLException {
        this.directory = directory;
        url = Database.start(Database.Kind.POSTGRES, directory).url();
        database = CleanUp.later(DriverManager.getConnection(url));
        files = CleanUp.later(LocalCluster.create("app", 3, SETTINGS, List.of(), true));
        addresses = new ArrayList<>(files.peerAddresses());
        addresses.add(files.addNode());
        AeronConfig operator = AeronConfig.of(tls("operator", Identity.Role.OPERATE));
        client = CleanUp.later(RaftClient.builder(addresses)
                .cluster("app")
                .transport(() -> AeronClientTransport.open(operator))
                .start());
        exporterArguments = List.of(String.join(",", addresses), url, tls("export", Identity.Role.READ));
        exporter = newExporter(CLASS_PATH);
    }

    @Test
    @Timeout(20 * 60)
    void theTableEqualsTheTradesOfTheResults() throws Exception {
        try (Statement sql = database.createStatement()) {
            sql.execute(Files.readString(SOURCES.resolve("resources/trades.sql")));
        }
        List.of(1, 2, 3).forEach(id -> startNode(id, CLASS_PATH));
        exporter.started();
        trade();
        assertExported("the start");

        killLeadersAndExporters();
        assertExported("killed leaders and exporters");

        sweep();
        assertExported("the sweep");

        long resumedAt = compactAndReplaceWithoutExporter();
        assertExported("three compactions and a replaced member");

        releaseNodeByNode();
        assertExported("the rolling release");

        // So only the cursor has kept those trades.
        await().untilAsserted(() -> {
            compact();
            try (CommandFeed feed = client.tail(resumedAt).topics(OrderBook.TRADES)) {
                assertThatThrownBy(() -> feed.pollTopics(_ -> {}, PATIENCE))
                        .isInstanceOf(CommandFeed.GapException.class);
            }
        });
        await().untilAsserted(() -> balsa("status", 4));
    }

    private void killLeadersAndExporters() throws Exception {
        for (int round = 0; round < 3; round++) {
            long before = storedTrades();
            int leader = leader();
            trade();
            awaitMoreThan(before);
            trade();
            if (round > 0) {
                exporter.kill();
                exporter.started();
            }
            node(leader).kill();
            trade();
            node(leader).started();
            collectResults();
        }
    }

    /** The exporter and the leader are killed as soon as the table has trades of that one command. */
    private void sweep() throws Exception {
        for (int offered = 1; offered <= SWEEP; offered++) {
            submit(Place.of(Side.SELL, 1_000 + offered % 100, 1));
            if (offered % ROUND == 0) {
                collectResults();
            }
        }
        long before = expected.trades.size();
        submit(Place.of(Side.BUY, 2_000, expected.offeredQuantity()));
        awaitMoreThan(before);
        exporter.kill();
        System.out.println("killed the exporter after " + (storedTrades() - before) + " trades of the sweep");
        int leader = leader();
        node(leader).kill();
        exporter.started();
        collectResults();
        node(leader).started();
        assertThat(expected.trades.size() - before).isGreaterThanOrEqualTo(SWEEP);
    }

    /** @return the index at which the exporter resumes */
    private long compactAndReplaceWithoutExporter() throws Exception {
        exporter.kill();
        long index = CommandFeed.Checkpoint.parse(select("select resume_at from balsa_exports"))
                .index();
        for (int round = 0; round < 3; round++) {
            trade();
            collectResults();
            compact();
        }
        node(1).kill();
        nodes.remove(1);
        startNode(4, CLASS_PATH);
        trade();
        balsa("member replace 1 4=" + addresses.getLast(), 2);
        await().until(() -> client.transferLeadership(4, PATIENCE).join().isDone());
        // With one other member away, the new one serves the exporter.
        node(2).kill();
        exporter.started();
        assertExported("a new leader that has copied the events");
        node(2).started();
        return index;
    }

    private void releaseNodeByNode() throws Exception {
        String next = compileNextRelease() + File.pathSeparator + CLASS_PATH;
        for (int id : List.copyOf(nodes.keySet())) {
            await().untilAsserted(() -> balsa("status", 4));
            trade();
            node(id).close();
            trade();
            startNode(id, next);
            trade();
            collectResults();
        }
        await().untilAsserted(() -> {
            trade();
            collectResults();
            long last = expected.trades.get(expected.trades.size() - 10).buyOrder();
            assertThat(balsa("tail --no-follow --topic trades --topic prices --from " + last, 4))
                    .contains("\"fee\":", "topic=\"prices\" {\"LastPrice\":");
        });
        // The old exporter stops before the first trade with a fee, and the new one goes on there.
        exporter.awaitOutput("upgrade this reader");
        exporter.close();
        exporter = newExporter(next).started();
    }

    private Program newExporter(String classPath) {
        return Program.plainJava(
                Program.JVM_ARGS, TestNodes.FLAGS, "-cp", classPath, TradeExporter.class.getName(), exporterArguments);
    }

    /** It has another component in a trade and another kind of event, both of which the old commands publish. */
    private Path compileNextRelease() throws IOException {
        String events = source("MarketEvent")
                .replace(
                        "int quantity) implements MarketEvent {}",
                        "int quantity, @io.balsa.typed.annotation.Default(\"0\") int fee) implements MarketEvent {}"
                                + " record LastPrice(int price) implements MarketEvent {}");
        String book = source("OrderBook")
                .replace(
                        "resting.price(), quantity));",
                        "resting.price(), quantity, 2));"
                                + " publish(EVENTS, \"prices\", new MarketEvent.LastPrice(resting.price()));");
        return Javac.compile(directory.resolve("next"), List.of(events, book));
    }

    private static String source(String name) throws IOException {
        return Files.readString(SOURCES.resolve("java/io/balsa/examples/orderbook/" + name + ".java"));
    }

    /** Fills more than a segment of the log with commands that are rejected, and has every member take a snapshot. */
    private void compact() {
        for (int i = 0; i < 24; i++) {
            client.submitAndWait(new byte[60_000], PATIENCE).asBytes();
        }
        nodes.keySet().forEach(id -> await().untilAsserted(() -> balsa("snapshot", id)));
    }

    /** Leaves the orders in flight. */
    private void trade() {
        for (int i = 0; i < ROUND; i++) {
            submit(Place.of(
                    random.nextBoolean() ? Side.BUY : Side.SELL, random.nextInt(95, 106), random.nextInt(1, 9)));
        }
    }

    private void submit(Place order) {
        inFlight.add(new Call(order, OrderBook.PROTOCOL.client(client).submit(order, PATIENCE)));
    }

    private void collectResults() {
        inFlight.sort(Comparator.comparingLong(call -> call.result().orderId()));
        inFlight.forEach(call -> expected.add(call.order, call.result()));
        inFlight.clear();
    }

    private void assertExported(String after) throws SQLException {
        collectResults();
        awaitMoreThan(expected.trades.size() - 1);
        Set<Trade> missing = new HashSet<>(expected.trades);
        List<Trade> unexpected = new ArrayList<>();
        try (Statement sql = database.createStatement();
                ResultSet row = sql.executeQuery("select * from trades")) {
            while (row.next()) {
                Trade trade = new Trade(row.getLong(1), row.getLong(2), row.getInt(3), row.getInt(4));
                if (!missing.remove(trade)) {
                    unexpected.add(trade);
                }
            }
        }
        assertThat(unexpected).as("unexpected after " + after).isEmpty();
        assertThat(missing).as("missing after " + after).isEmpty();
        System.out.println(expected.trades.size() + " trades are equal after " + after);
    }

    private void awaitMoreThan(long trades) {
        await().until(() -> {
            assertThat(exporter.hasDied()).as(exporter::logTail).isFalse();
            return storedTrades() > trades;
        });
    }

    private long storedTrades() throws SQLException {
        return Long.parseLong(select("select count(*) from trades"));
    }

    private String select(String query) throws SQLException {
        try (Statement sql = database.createStatement();
                ResultSet row = sql.executeQuery(query)) {
            assertThat(row.next()).isTrue();
            return row.getString(1);
        }
    }

    private int leader() {
        return ((ClusterOutcome.Done) client.members(PATIENCE).join()).leaderId();
    }

    private void startNode(int id, String classPath) {
        Program node = Program.plainJava(
                Program.JVM_ARGS, TestNodes.FLAGS, "-cp", classPath, OrderBookNode.class.getName(), file(id));
        nodes.put(id, node.env("BALSA_LOG_LEVEL", "INFO").started());
    }

    private Program node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private String file(int id) {
        return Operator.file(files, id);
    }

    private String balsa(String command, int id) {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of("--config", file(id)));
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, words.toArray(String[]::new)))
                .as(out::toString)
                .isZero();
        return out.toString();
    }

    private String tls(String name, Identity.Role role) throws IOException {
        Path folder = files.folder().resolve("certs");
        CertificateFiles certificates = new CertificateFiles(folder, folder);
        CertificateName holder = new CertificateName.Client("app", new Identity(name, role));
        Duration day = Duration.ofDays(1);
        certificates.issue(List.of(new CertificateFiles.Request(holder, List.of())), day, day);
        return certificates.settings(holder, "require");
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(50))
                .atMost(PATIENCE);
    }
}
