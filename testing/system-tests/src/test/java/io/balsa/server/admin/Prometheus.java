package io.balsa.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.cli.process.FreePorts;
import io.balsa.harness.Program;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A real Prometheus on loopback, and its tool. Tests that need what is not installed are skipped. */
final class Prometheus implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final HttpClient client = HttpClient.newHttpClient();
    private final Program process;
    private final String address;

    /** How a program ended, and what it printed. */
    record Answer(int exitCode, String output) {}

    private Prometheus(Program process, String address) {
        this.process = process;
        this.address = address;
    }

    /** Runs promtool. @param input null for none */
    static Answer tool(@Nullable File input, String... arguments) {
        Program tool = Program.optional("promtool", List.of(arguments));
        if (input != null) {
            tool.with(builder -> builder.redirectInput(input));
        }
        return new Answer(tool.started().awaitExit(), tool.output());
    }

    /**
     * Starts to ask, twice a second.
     *
     * @param folder  for its files
     * @param rules   that it watches
     * @param targets host and port of each node
     */
    static Prometheus start(Path folder, Path rules, List<String> targets) throws IOException {
        Path config = Files.writeString(folder.resolve("prometheus.yml"), """
            global: { scrape_interval: 500ms, scrape_timeout: 500ms, evaluation_interval: 1s }
            rule_files: ["%s"]
            scrape_configs: [{ job_name: balsa, static_configs: [{ targets: [%s] }] }]
            """.formatted(
                rules, targets.stream().map(target -> '"' + target + '"').collect(Collectors.joining(", "))));
        String address = "127.0.0.1:" + FreePorts.tcp(1).getFirst();
        Program process = Program.optional(
                        "prometheus",
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + folder.resolve("series"),
                        "--web.listen-address=" + address)
                .started();
        return new Prometheus(process, address);
    }

    /** Whether an expression has a value that is a number. */
    boolean hasData(String expression) {
        for (JsonNode series :
                get("query?query=" + URLEncoder.encode(expression, UTF_8)).findValues("value")) {
            if (!series.get(1).asString().equals("NaN")) {
                return true;
            }
        }
        return false;
    }

    /** What its API answers, or nothing while it starts. */
    JsonNode get(String path) {
        URI uri = URI.create("http://" + address + "/api/v1/" + path);
        try {
            HttpRequest request = HttpRequest.newBuilder(uri).timeout(PATIENCE).build();
            HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
            return answer.statusCode() == 200
                    ? new JsonMapper().readTree(answer.body())
                    : new JsonMapper().createObjectNode();
        } catch (IOException e) {
            return new JsonMapper().createObjectNode();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        client.close();
        process.close();
    }
}
