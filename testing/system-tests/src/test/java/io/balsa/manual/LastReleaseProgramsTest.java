package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.cli.process.FreePorts;
import io.balsa.harness.Program;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each {@code main} of the last release's manual as its page says, with that release's configuration and flags, on the classes of this
 * build. Only addresses and directories differ. {@link TwoReleasesTest} runs those of releasing.md.
 */
@Tag("thorough")
class LastReleaseProgramsTest {
    private static final String EXAMPLES = "io.balsa.examples.";
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    /** The ticker has no node of its own. */
    private static final String TICKER_NODE = """
        package io.balsa.examples.ticker;
        final class TickerNode {
            public static void main(String[] args) {
                io.balsa.admin.ServiceProcess.run(args, process -> process.start(io.balsa.RaftNode.builder(process.config())
                        .journal(io.balsa.journal.ChronicleJournal::open)
                        .transport(io.balsa.transport.aeron.AeronTransport::open)
                        .stateMachine(new Ticker())));
            }
        }
        """;

    private static final String RUN_TESTS = """
        import org.junit.platform.engine.discovery.DiscoverySelectors;
        import org.junit.platform.launcher.core.*;
        import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
        final class RunTests {
            public static void main(String[] args) {
                var roots = DiscoverySelectors.selectClasspathRoots(java.util.Set.of(java.nio.file.Path.of(args[0])));
                var listener = new SummaryGeneratingListener();
                LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().selectors(roots).build(), listener);
                var summary = listener.getSummary();
                summary.printFailuresTo(new java.io.PrintWriter(System.out, true), 30);
                System.out.println(summary.getTestsSucceededCount() + " of " + summary.getTestsFoundCount() + " tests passed");
                System.exit(summary.getTotalFailureCount() == 0 ? 0 : 1);
            }
        }
        """;

    private static Manual manual;
    private static Path classes;

    private final Path folder;
    private final List<String> addresses;
    private final List<Program> programs = new ArrayList<>();

    LastReleaseProgramsTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        addresses = FreePorts.udp(3).stream().map(port -> "127.0.0.1:" + port).toList();
    }

    @BeforeAll
    static void compile(@TempDir Path shared) throws IOException {
        manual = Manual.ofLastRelease(shared);
        List<String> sources = new ArrayList<>(LastRelease.sources(manual));
        sources.addAll(List.of(TICKER_NODE, RUN_TESTS));
        classes = Javac.compile(shared.resolve("classes"), sources);
        List<String> resources = manual.files("examples/services/src", "").stream()
                .filter(file -> file.contains("/resources/"))
                .toList();
        for (String resource : resources) {
            Files.copy(
                    shared.resolve(resource), classes.resolve(Path.of(resource).getFileName()));
        }
    }

    @AfterEach
    void stop() {
        programs.reversed().forEach(Program::close);
    }

    @Test
    void theTestsOfTheExamplesPass() {
        Program tests = start("-ea", "-Drepository.root=" + manual.root(), "RunTests", classes);
        assertThat(tests.assertExit(0, PATIENCE)).containsPattern("(?m)^([1-9]\\d+) of \\1 tests passed");
    }

    @Test
    void theCounterOfTheReadme() throws IOException {
        startNodes("CounterNode");
        assertThat(start("CounterClient", addresses).assertExit(0))
                .contains("added, which makes 5", "the counter is 5");
    }

    @Test
    void theShopOfADeploymentWithTls() throws IOException {
        String page = "docs/deploying.md";
        String config = onLoopback(manual.blocks(page, "hocon").getFirst())
                .replace("\"/var/lib/balsa/data\"", "\"data-\"${balsa.node.id}")
                .replace("address = \"0.0.0.0\", port = 9187", "address = \"127.0.0.1\", port = 0");
        for (int id = 1; id <= addresses.size(); id++) {
            Files.writeString(folder.resolve("machine" + id + ".conf"), "balsa.node.id = " + id);
            Files.writeString(file(id), config.replace("machine.conf", "machine" + id + ".conf"));
        }
        Program.balsa("cert", "--config", file(1), "--client", "shop:write")
                .in(folder)
                .run(0);
        Path shop = Javac.compile(
                folder.resolve("shop"),
                List.of(onLoopback(manual.example(page, "Shop")), manual.example("README.md", "Counter")));

        startWithTheirFiles("CounterNode");
        assertThat(manual.java(shop, "Shop", 5).in(folder).run(0)).contains("the counter is 5");
    }

    @Test
    void theOrderBookAndItsLog() throws IOException {
        startNodes(EXAMPLES + "orderbook.OrderBookNode");
        String nodes = String.join(",", addresses);
        String[] orders = "sell 100 5 then buy 101 3 then show".split(" ");
        assertThat(start(EXAMPLES + "orderbook.OrderBookClient", nodes, orders).assertExit(0))
                .contains("filled=3, value=300, open=0", "price=100, quantity=2");
        start(EXAMPLES + "orderbook.OrderLog", nodes).awaitOutput("price=101");
    }

    @Test
    void theShardedStore() throws IOException {
        startNodes(EXAMPLES + "sharded.StoreHost");
        programs.getFirst().awaitOutput("the store is ready");
        Program client = start(EXAMPLES + "sharded.StoreClient", addresses);
        client.writeLine("put city Lisbon");
        client.writeLine("get city");
        client.awaitOutput("added\nLisbon\n");
    }

    @Test
    void theHttpFront() throws Exception {
        startNodes(EXAMPLES + "http.BankNode");
        int port = FreePorts.tcp(1).getFirst();
        Program front = start(EXAMPLES + "http.HttpFront", port, String.join(",", addresses));
        front.awaitOutput("listening on port");
        var deposit = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port + "/accounts/ann/deposits?cents=500"))
                .header("Idempotency-Key", "a1")
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        try (var http =
                HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
            for (int repeat = 0; repeat < 2; repeat++) {
                front.await(
                        "a balance of 500",
                        () -> http.send(deposit, HttpResponse.BodyHandlers.ofString())
                                .body()
                                .equals("500\n"));
            }
        }
    }

    @Test
    void theGateway() throws IOException {
        startNodes(EXAMPLES + "gateway.StockNode");
        start(EXAMPLES + "gateway.Gateway", addresses).awaitOutput("0 items");
    }

    @Test
    void theTicker() throws IOException {
        startNodes(EXAMPLES + "ticker.TickerNode");
        Program listener = start(EXAMPLES + "ticker.PriceClient", addresses);
        listener.awaitOutput("current price: 0");
        try (RaftClient client = RaftClient.builder(addresses)
                .cluster("app")
                .transport(AeronClientTransport::open)
                .start()) {
            assertThat(client.submitAndWait(new byte[] {7, 0, 0, 0, 0, 0, 0, 0}, PATIENCE)
                            .asLong())
                    .isEqualTo(7);
        }
        listener.awaitOutput("price: 7");
    }

    /** With the README's configuration. */
    private void startNodes(String main) throws IOException {
        String config = onLoopback(manual.blocks("README.md", "hocon").getFirst());
        for (int id = 1; id <= addresses.size(); id++) {
            Files.writeString(file(id), config.replace("node.id = 1", "node.id = " + id));
        }
        startWithTheirFiles(main);
    }

    private void startWithTheirFiles(String main) {
        for (int id = 1; id <= addresses.size(); id++) {
            start(main, file(id));
        }
        programs.forEach(node -> node.awaitOutput("metrics on http"));
        programs.getFirst()
                .await(
                        "a leader",
                        () -> programs.stream().anyMatch(node -> node.output().contains("is LEADER")));
    }

    private Path file(int id) {
        return folder.resolve("node" + id + ".conf");
    }

    private String onLoopback(String text) {
        return Pattern.compile("(?:127\\.0\\.0\\.1:910|10\\.0\\.0\\.)([123])(?::9001)?")
                .matcher(text)
                .replaceAll(address -> addresses.get(Integer.parseInt(address.group(1)) - 1));
    }

    private Program start(Object... arguments) {
        programs.add(manual.java(classes, arguments).in(folder).env("BALSA_LOG_LEVEL", "INFO"));
        return programs.getLast().started();
    }
}
