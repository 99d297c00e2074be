package io.balsa.examples.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.cli.command.Operator;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Database;
import io.balsa.harness.Program;
import io.balsa.harness.ProgramCluster;
import io.balsa.journal.JournalConfig;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The bank's three servers and a database as processes, with TLS. The table must equal what the callers were told over HTTP. */
@Tag("thorough")
@Timeout(15 * 60)
class BankExportTest {
    private static final Path TABLE =
            Path.of(System.getProperty("repository.root"), "examples/services/src/main/resources/postings.sql");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final List<String> ACCOUNTS = List.of("ann", "bob", "o'neil');--");

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final ProgramCluster cluster = new ProgramCluster("app", 3, "", true);
    private final List<Integer> ports = FreePorts.tcp(3);
    private final AtomicInteger requests = new AtomicInteger();
    /** The rows that the successful responses describe. */
    private final Set<String> results = ConcurrentHashMap.newKeySet();

    private final Path directory;

    private interface Step {
        void run() throws Exception;
    }

    BankExportTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        CleanUp.later(http::shutdownNow);
    }

    @Test
    void onPostgres() throws Exception {
        theTableEqualsTheCallersResults(Database.Kind.POSTGRES);
    }

    @Test
    void onH2() throws Exception {
        theTableEqualsTheCallersResults(Database.Kind.H2);
    }

    private void theTableEqualsTheCallersResults(Database.Kind kind) throws Exception {
        Database database = Database.start(kind, directory);
        Database.rows(database.url(), Files.readString(TABLE));
        IDS.forEach(id -> cluster.start(id, List.of(), BankServer.class, ports.get(id - 1), database.url()));

        underLoad(() -> {
            awaitMore(() -> rows(database).size());
            killLeader();
        });
        assertExported(database, "a killed leader");

        underLoad(() -> {
            database.stop();
            killLeader();
            database.start();
        });
        assertExported(database, "a stopped database and another killed leader");

        database.stop();
        underLoad(() -> {});
        restore(backUp("behind"));
        database.start();
        assertExported(database, "a restore with the table behind");

        restore(backUp("level"));
        underLoad(() -> {});
        assertExported(database, "a restore with the table level");

        Path backup = backUp("ahead");
        Set<String> inBackup = Set.copyOf(results);
        underLoad(() -> {});
        assertExported(database, "the backup");
        restore(backup);
        results.retainAll(inBackup);
        underLoad(() -> {});
        assertExported(database, "a restore with the table ahead");
    }

    private void killLeader() throws Exception {
        Program leader = cluster.node(leader());
        leader.kill();
        awaitMore(results::size);
        leader.started();
    }

    private int leader() {
        try (RaftClient client = cluster.client().start()) {
            return ((ClusterOutcome.Done) await().until(() -> client.members().join(), ClusterOutcome::isDone))
                    .leaderId();
        }
    }

    private Path backUp(String name) {
        Path backup = directory.resolve(name);
        balsa("backup", data(leader()), backup);
        return backup;
    }

    private void restore(Path backup) throws Exception {
        for (int id : IDS) {
            cluster.node(id).kill();
        }
        for (int id : IDS) {
            Files.move(
                    data(id),
                    Files.createTempDirectory(cluster.file(id).getParent(), "old")
                            .resolve("data"));
            balsa("restore", backup, "--config", cluster.file(id));
        }
        IDS.forEach(id -> cluster.node(id).started());
    }

    private Path data(int id) {
        return BalsaConfig.load(cluster.file(id)).section(JournalConfig.class).directory();
    }

    private static void balsa(Object... arguments) {
        StringWriter out = new StringWriter();
        String[] words = List.of(arguments).stream().map(Object::toString).toArray(String[]::new);
        assertThat(Operator.execute(out, words)).as(out::toString).isZero();
    }

    /** Calls succeed before and after the step. */
    private void underLoad(Step step) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        List<Future<?>> callers = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                AutoCloseable _ = () -> isOver.set(true)) {
            for (int i = 0; i < 6; i++) {
                callers.add(threads.submit(() -> {
                    while (!isOver.get()) {
                        call(requests.incrementAndGet());
                    }
                }));
            }
            awaitMore(results::size);
            step.run();
            awaitMore(results::size);
        }
        for (Future<?> caller : callers) {
            caller.get();
        }
    }

    /** Repeats the request at one server after the other, until it has an answer. */
    private void call(int number) {
        String account = ACCOUNTS.get(number % ACCOUNTS.size());
        int cents = number % 2 == 0 ? 1 + number % 7 : -1 - number % 11;
        String path = "/accounts/" + account + (cents > 0 ? "/deposits" : "/withdrawals") + "?cents=" + Math.abs(cents);
        AtomicInteger attempts = new AtomicInteger(number / 2);
        HttpResponse<String> response = await().ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> post(ports.get(attempts.incrementAndGet() % 3), path, "k" + number),
                        answer -> answer.statusCode() != 503 && answer.statusCode() != 504);
        assertThat(response.statusCode()).as(response.body()).isIn(200, 409);
        if (response.statusCode() == 200) {
            results.add("k" + number + " " + account + " " + cents + " "
                    + response.body().strip());
        }
    }

    private HttpResponse<String> post(int port, String path, String key) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Idempotency-Key", key)
                .timeout(Duration.ofSeconds(20))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static void awaitMore(Callable<Integer> count) throws Exception {
        int before = count.call();
        await().until(() -> count.call() > before + 50);
    }

    private void assertExported(Database database, String after) {
        List<String> expected = results.stream().sorted().toList();
        await().alias(after)
                .untilAsserted(() ->
                        assertThat(rows(database).stream().sorted().toList()).isEqualTo(expected));
        IDS.forEach(id -> assertThat(cluster.node(id).hasDied()).isFalse());
        System.out.println(expected.size() + " postings are equal after " + after);
    }

    private static List<String> rows(Database database) throws Exception {
        return Database.rows(database.url(), "select request_key, account, cents, balance from postings");
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ofMillis(10))
                .pollInterval(Duration.ofMillis(200))
                .atMost(TIMEOUT);
    }
}
