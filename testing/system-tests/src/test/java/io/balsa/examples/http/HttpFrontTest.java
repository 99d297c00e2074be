package io.balsa.examples.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.cli.process.FreePorts;
import io.balsa.harness.Program;
import io.balsa.internal.security.TestCertificates;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three servers in processes of their own, with TLS. Each key deposits a cent into an account of the same name. */
@Tag("thorough")
@Timeout(300)
class HttpFrontTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern LEADER = Pattern.compile("is LEADER\\D*(\\d+)");
    private static final int NO_ANSWER = 0;

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final List<Program> nodes = new ArrayList<>();
    private final List<Integer> ports = FreePorts.tcp(3);
    /** The servers that take first and repeated requests. */
    private final int[] fronts = {0, 1};

    private final Map<String, Response> firstResponses = new ConcurrentHashMap<>();

    /** A new deposit into a slow account takes 20 ms, so a hundred of them fill the front's timeout. */
    static final class SlowBank extends Bank {
        public static void main(String[] args) {
            BankServer.run(args, new SlowBank());
        }

        @Override
        protected Reply apply(Request request, Command entry) {
            if (request.key().startsWith("slow") && !state.balances().containsKey(request.key())) {
                long endNs = System.nanoTime() + 20_000_000;
                while (System.nanoTime() - endNs < 0) {
                    LockSupport.parkNanos(1_000_000);
                }
            }
            return super.apply(request, entry);
        }
    }

    HttpFrontTest(@TempDir Path folder) throws IOException {
        TestCertificates authority = new TestCertificates(folder, "app");
        List<String> addresses =
                FreePorts.udp(3).stream().map(port -> "127.0.0.1:" + port).toList();
        List<String> members = IntStream.range(0, 3)
                .mapToObj(i -> "{ id = %d, address = \"%s\" }".formatted(i + 1, addresses.get(i)))
                .toList();
        for (int id = 1; id <= 3; id++) {
            String settings = """
                balsa.cluster { name = app, members = %s }
                balsa.node.id = %d
                balsa.journal.directory = "%s"
                balsa.snapshots.min-free-space = 0
                """.formatted(members, id, folder.resolve("node-" + id));
            Path file = Files.writeString(
                    folder.resolve(id + ".conf"),
                    settings + authority.member(id).hocon("require"));
            nodes.add(Program.java(SlowBank.class, file, ports.get(id - 1)).env("BALSA_LOG_LEVEL", "INFO"));
        }
    }

    @AfterEach
    void stop() {
        http.shutdownNow();
        nodes.forEach(Program::close);
    }

    @Test
    void everyRequestIsAppliedOnceThroughAnOverloadAKilledLeaderAndAKilledFront() throws Exception {
        nodes.forEach(Program::started);
        nodes.forEach(node -> node.awaitOutput("listening"));
        assertThat(retried(() -> deposit(0, "first"))).isEqualTo(new Response(200, "1"));
        assertStatusesOfWrongRequests();

        depositAll(0, "slow-overload-", 400).forEach(CompletableFuture::join);
        assertThat(Set.copyOf(firstResponses.values()))
                .contains(new Response(503, "not applied: BUSY"))
                .allMatch(response -> Set.of(200, 503, 504).contains(response.status()));

        fronts[0] = (nodes.indexOf(leader()) + 1) % 3;
        killDuringDeposits("slow-leader-", this::leader).started();
        fronts[1] = (fronts[0] + 1) % 3;
        killDuringDeposits("slow-front-", () -> nodes.get(fronts[0]));

        Map<String, Response> balances = forEachKey(this::balance);
        firstResponses.forEach((key, first) -> assertThat(balances.get(key))
                .as("%s after %s", key, first)
                .isIn(
                        switch (first.status()) {
                            case 200 -> List.of(new Response(200, "1"));
                            case 503 -> List.of(new Response(200, "0"));
                            default -> List.of(new Response(200, "0"), new Response(200, "1"));
                        }));
        assertThat(forEachKey(key -> deposit(1, key)).values()).containsOnly(new Response(200, "1"));
        assertThat(forEachKey(this::balance).values()).hasSize(520).containsOnly(new Response(200, "1"));
    }

    private void assertStatusesOfWrongRequests() {
        Map.of(
                        "first/deposits?cents=2", new Response(422, "another request"),
                        "first/deposits?cents=0", new Response(400, "must be positive"),
                        "first/deposits?cents=x", new Response(400, "nine digits"),
                        "first/loans?cents=1", new Response(404, "use GET"))
                .forEach((path, expected) -> {
                    Response response = retried(() -> post(1, path, "first"));
                    assertThat(response.status()).as(path).isEqualTo(expected.status());
                    assertThat(response.text()).contains(expected.text());
                });
        assertThat(retried(() -> post(1, "first/withdrawals?cents=3", "w")))
                .isEqualTo(new Response(409, "2 cents are missing"));
        assertThat(send(request(1, "first/deposits?cents=1").POST(HttpRequest.BodyPublishers.noBody()))
                        .join()
                        .status())
                .isEqualTo(400);
    }

    /** Kills the process after the first success, while other requests are in flight. */
    private Program killDuringDeposits(String prefix, Supplier<Program> choice) throws InterruptedException {
        assertThat(retried(() -> deposit(0, "before-" + prefix))).isEqualTo(new Response(200, "1"));
        Program victim = choice.get();
        List<CompletableFuture<?>> requests = depositAll(0, prefix, 60);
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> requests.stream().allMatch(CompletableFuture::isDone)
                        || firstResponses.entrySet().stream()
                                .anyMatch(first -> first.getKey().startsWith(prefix)
                                        && first.getValue().status() == 200));
        victim.kill();
        requests.forEach(CompletableFuture::join);
        return victim;
    }

    private Program leader() {
        return nodes.stream()
                .filter(node -> termLedBy(node) > 0)
                .max(Comparator.comparingLong(HttpFrontTest::termLedBy))
                .orElseThrow();
    }

    private static long termLedBy(Program node) {
        return LEADER.matcher(node.output())
                .results()
                .mapToLong(line -> Long.parseLong(line.group(1)))
                .max()
                .orElse(0);
    }

    private List<CompletableFuture<?>> depositAll(int front, String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> prefix + i)
                .<CompletableFuture<?>>map(
                        key -> deposit(front, key).thenAccept(response -> firstResponses.put(key, response)))
                .toList();
    }

    private Map<String, Response> forEachKey(Function<String, CompletableFuture<Response>> request) {
        Map<String, Response> responses = new ConcurrentHashMap<>();
        Awaitility.await().atMost(TIMEOUT).until(() -> {
            firstResponses.keySet().stream()
                    .filter(key -> !responses.containsKey(key))
                    .limit(100)
                    .map(key -> request.apply(key).thenAccept(response -> {
                        if (isFinal(response)) {
                            responses.put(key, response);
                        }
                    }))
                    .toList()
                    .forEach(CompletableFuture::join);
            return responses.size() == firstResponses.size();
        });
        return responses;
    }

    private static Response retried(Supplier<CompletableFuture<Response>> request) {
        return Awaitility.await().atMost(TIMEOUT).until(() -> request.get().join(), HttpFrontTest::isFinal);
    }

    private static boolean isFinal(Response response) {
        return !List.of(NO_ANSWER, 503, 504).contains(response.status());
    }

    private CompletableFuture<Response> deposit(int front, String key) {
        return post(front, key + "/deposits?cents=1", key);
    }

    private CompletableFuture<Response> balance(String account) {
        return send(request(1, account + "/balance"));
    }

    private CompletableFuture<Response> post(int front, String path, String key) {
        return send(request(front, path).header("Idempotency-Key", key).POST(HttpRequest.BodyPublishers.noBody()));
    }

    private HttpRequest.Builder request(int front, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(fronts[front]) + "/accounts/" + path))
                .timeout(TIMEOUT);
    }

    private CompletableFuture<Response> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response ->
                        new Response(response.statusCode(), response.body().strip()))
                .exceptionally(failure -> new Response(NO_ANSWER, failure.toString()));
    }
}
