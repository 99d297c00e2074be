package io.balsa.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.runtime.StorageMetrics;
import io.balsa.metrics.Metric;
import io.balsa.node.Counter;
import io.balsa.node.Counters;
import io.balsa.server.host.RunningHost;
import io.balsa.server.node.RunningNode;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The metrics that running nodes and hosts export, as lines of the list: {@code metric node balsa_member_lag gauge} for each, and
 * {@code metric node balsa_member_lag{member}} for each of its labels.
 */
final class ExportedMetrics {
    static final String PREFIX = "metric ";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern FAMILY = Pattern.compile("(?m)^# TYPE (balsa_\\w+ \\w+)$");
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(balsa_\\w+)\\{(.*)}");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

    private final Path folder;
    private final Set<String> released;
    private final Set<String> lines = new TreeSet<>();

    private ExportedMetrics(Path folder, Set<String> released) {
        this.released = released;
        this.folder = folder;
    }

    /** Some metrics exist only on the leader of several members, or while there is a cursor. So each cluster has two members and a cursor. */
    static Set<String> read(Path folder, Set<String> released) throws IOException {
        ExportedMetrics metrics = new ExportedMetrics(folder, released);
        metrics.addOfHeldLog();
        metrics.addOfNodes();
        metrics.addOfHosts();
        return metrics.lines;
    }

    private void addOfNodes() throws IOException {
        List<String> addresses = addresses();
        try (RunningNode first = RunningNode.start(config("node", 1, addresses));
                RunningNode second = RunningNode.start(config("node", 2, addresses));
                RaftClient client = RaftClient.builder(addresses)
                        .cluster("node")
                        .submitTimeout(TIMEOUT)
                        .transport(AeronClientTransport::open)
                        .start();
                CommandFeed feed = client.tail("reader", 1)) {
            feed.commit(1).join();
            scrapeUntilComplete("node", first.adminAddress(), second.adminAddress());
        }
    }

    private void addOfHosts() throws IOException {
        List<String> addresses = addresses();
        try (RunningHost first = RunningHost.start(config("host", 1, addresses));
                RunningHost second = RunningHost.start(config("host", 2, addresses))) {
            first.host().createGroup("group", "kv", List.of(1, 2)).join();
            try (CommandFeed feed = first.host().node("group").join().tail("reader", 1)) {
                feed.commit(1).join();
                scrapeUntilComplete("host", first.adminAddress(), second.adminAddress());
            }
        }
    }

    /** The gauges that exist only while a cursor or a member delays a purge. Nodes and hosts get them from the same class. */
    private void addOfHeldLog() {
        Counters holding = new Counters() {
            @Override
            public long get(Counter counter) {
                return 1;
            }

            @Override
            public String holdingCursor() {
                return "reader";
            }
        };
        List<String> usual =
                StorageMetrics.of(new Counters()).stream().map(Metric::name).toList();
        for (Metric metric : StorageMetrics.of(holding)) {
            if (!usual.contains(metric.name())) {
                String name = metric.name().replace('.', '_') + (metric.unit().isEmpty() ? "" : "_" + metric.unit());
                for (String kind : List.of("node", "host")) {
                    add(kind, name + " " + metric.kind().name().toLowerCase(Locale.ROOT));
                    metric.tags().keySet().forEach(label -> add(kind, name + "{" + label + "}"));
                }
            }
        }
    }

    /** A leader may not have measured a round trip yet, or a replica not have applied the cursor. */
    private void scrapeUntilComplete(
            String kind, @Nullable InetSocketAddress first, @Nullable InetSocketAddress second) {
        List<String> expected =
                released.stream().filter(line -> line.startsWith(PREFIX + kind)).toList();
        try {
            Awaitility.await().pollInSameThread().atMost(TIMEOUT).until(() -> {
                scrape(kind, first);
                scrape(kind, second);
                return lines.containsAll(expected);
            });
        } catch (ConditionTimeoutException _) {
            // The test reports the metrics that are missing.
        }
    }

    private void scrape(String kind, @Nullable InetSocketAddress admin) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + Objects.requireNonNull(admin).getPort() + "/metrics");
        try (InputStream in = uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            String page = new String(in.readAllBytes(), UTF_8);
            FAMILY.matcher(page).results().forEach(family -> add(kind, family.group(1)));
            SAMPLE.matcher(page)
                    .results()
                    .forEach(sample -> LABEL.matcher(sample.group(2))
                            .results()
                            .forEach(label -> add(kind, sample.group(1) + "{" + label.group(1) + "}")));
        }
    }

    private void add(String kind, String name) {
        lines.add(PREFIX + kind + " " + name);
    }

    private static List<String> addresses() throws IOException {
        return FreePorts.udp(2).stream().map(port -> "127.0.0.1:" + port).toList();
    }

    private BalsaConfig config(String kind, int id, List<String> addresses) {
        Path own = folder.resolve(kind + id);
        return BalsaConfig.parse(
                """
                balsa.cluster { name = %s, members = [{ id = 1, address = "%s" }, { id = 2, address = "%s" }] }
                balsa.node.id = %d
                balsa.journal { directory = "%s", reserve-size = 4MiB }
                balsa.transport.driver.directory = "%s"
                balsa.limits.submit-timeout = 60s
                balsa.server.port = 0
                """.formatted(kind, addresses.get(0), addresses.get(1), id, own.resolve("data"), own.resolve("driver")),
                "test");
    }
}
