package io.balsa.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.api.Outcome;
import io.balsa.cli.client.RedisClient;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import io.balsa.server.host.KvRequests;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.agrona.IoUtil;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes lose their data directories under load, and come back from a continuous backup with all that it last reported. The backup is
 * a process too. It is killed once on the way, and again with the site, so it never makes a last sync.
 */
@Tag("thorough")
@Timeout(600)
class SiteLossTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration CALL = Duration.ofSeconds(2);
    private static final Pattern REPORT = Pattern.compile("durable(?: to index (\\d+))?.* complete as of (\\S+),");

    private final Queue<Write> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isLoading = new AtomicBoolean(true);

    @TempDir
    private Path folder;

    /** @param index at least that of its entry */
    private record Write(String group, String key, long index, Instant at) {}

    @AfterEach
    void end() {
        isLoading.set(false);
    }

    @Test
    void nodesComeBackWithEverythingThatTheBackupReported() throws Exception {
        LocalCluster cluster = start(LocalCluster.create("site", 3, "", TestNodes.FLAGS));
        NodeProcess leader = cluster.awaitLeader(PATIENCE);
        NodeProcess called = cluster.node(leader.id() % 3 + 1);
        Thread load = load(key -> setOnNode(called, key));
        Program backup = follow(cluster);
        awaitNewWrites(backup);
        expect("snapshot", "--address", String.join(",", cluster.peerAddresses()));
        leader.kill();
        awaitNewWrites(backup);
        leader.start();
        backup.kill();
        backup.start();
        awaitNewWrites(backup);

        MatchResult report = loseTheSite(cluster, backup, load);
        long reportedIndex = Long.parseLong(report.group(1));
        for (String printed : restore(cluster)) {
            MatchResult restored = Pattern.compile("up to index (\\d+)")
                    .matcher(printed)
                    .results()
                    .findFirst()
                    .orElseThrow();
            assertThat(Long.parseLong(restored.group(1))).isGreaterThanOrEqualTo(reportedIndex);
        }

        try (RedisClient client = cluster.awaitLeader(PATIENCE).connect(PATIENCE)) {
            for (Write write : promisedBy(report)) {
                assertThat(String.valueOf(client.call("EXISTS", write.key())))
                        .as("%s", write)
                        .isEqualTo("1");
            }
        }
        cluster.awaitEqualState(PATIENCE);
    }

    @Test
    void hostsComeBackWithEverythingThatTheBackupReported() throws Exception {
        LocalCluster cluster = start(LocalCluster.ofHosts("site", 3, "", TestNodes.FLAGS));
        RaftHostClient hosts = connect(cluster);
        Map<String, RaftClient> groups = new ConcurrentHashMap<>();
        List.of("first", "deleted", "deleted-while-away", "reused").forEach(name -> create(hosts, name, groups));
        Thread load = load(key -> putInAnyGroup(groups, key));
        Program backup = follow(cluster);
        awaitNewWrites(backup);
        expect("snapshot", "--address", cluster.peerAddresses().getFirst());
        create(hosts, "later", groups);
        groups.remove("deleted");
        hosts.deleteGroup("deleted").join();
        cluster.node(1).kill();
        awaitNewWrites(backup);
        cluster.node(1).start();
        backup.kill();
        for (String name : List.of("deleted-while-away", "reused")) {
            groups.remove(name);
            hosts.deleteGroup(name).join();
        }
        Instant reusedAt = Instant.now();
        create(hosts, "reused", groups);
        create(hosts, "while-away", groups);
        backup.start();
        awaitNewWrites(backup);

        MatchResult report = loseTheSite(cluster, backup, load);
        hosts.close();
        assertThat(expect("backup", "--verify", backup()))
                .contains("deleted (deleted)", "deleted-while-away (deleted)", "reused (deleted)");
        restore(cluster);

        assertHas(connect(cluster), groups.keySet(), promisedBy(report), reusedAt);
    }

    /** @param reusedAt when the name "reused" passed to a new group, which must not have the writes of the old one */
    private static void assertHas(RaftHostClient restored, Set<String> names, List<Write> promised, Instant reusedAt) {
        assertThat(restored.groups().join())
                .extracting(RaftHost.Group::name)
                .containsExactlyInAnyOrderElementsOf(names);
        for (String name : names) {
            RaftClient group = restored.group(name).join();
            assertThat(promised)
                    .filteredOn(write -> write.group().equals(name))
                    .isNotEmpty()
                    .allSatisfy(write -> assertThat(
                                    KvRequests.value(group.queryAndWait(KvRequests.get(write.key()), PATIENCE)) != null)
                            .as("%s", write)
                            .isEqualTo(!name.equals("reused") || write.at().isAfter(reusedAt)));
        }
    }

    private LocalCluster start(LocalCluster cluster) throws IOException {
        CleanUp.later(cluster);
        cluster.startAll();
        return cluster;
    }

    private RaftHostClient connect(LocalCluster cluster) {
        RaftHostClient client = RaftHostClient.start(RaftClient.builder(cluster.peerAddresses())
                .cluster(cluster.name())
                .submitTimeout(PATIENCE)
                .transport(AeronClientTransport::open));
        CleanUp.later(client);
        return client;
    }

    private static void create(RaftHostClient hosts, String name, Map<String, RaftClient> groups) {
        hosts.createGroup(name, "kv").join();
        groups.put(name, hosts.group(name).join());
    }

    /** @param writer returns the writes of that key that were acknowledged */
    private Thread load(Function<String, List<Write>> writer) {
        return Thread.ofPlatform().start(() -> {
            for (long key = 0; isLoading.get(); key++) {
                acknowledged.addAll(writer.apply("key-" + key));
            }
        });
    }

    private static List<Write> setOnNode(NodeProcess node, String key) {
        try (RedisClient client = node.connect(CALL)) {
            boolean isSet = String.valueOf(client.call("SET", key, "v")).equals("OK");
            Instant at = Instant.now();
            // A read through this node makes it apply the write.
            boolean isRead = isSet && String.valueOf(client.call("EXISTS", key)).equals("1");
            NodeInfo info = isRead ? node.info() : null;
            return isSet
                    ? List.of(new Write("", key, info == null ? Long.MAX_VALUE : info.commitIndex(), at))
                    : List.of();
        } catch (IOException lost) {
            return List.of();
        }
    }

    /** Leaves out a write to a group that is being deleted, whose name another may take. */
    private static List<Write> putInAnyGroup(Map<String, RaftClient> groups, String key) {
        List<Write> writes = new ArrayList<>();
        groups.forEach((name, group) -> {
            Outcome outcome = group.submitAndWait(KvRequests.put(key, "v".getBytes(UTF_8)), CALL);
            Instant at = Instant.now();
            if (outcome instanceof Outcome.Applied applied && Objects.equals(groups.get(name), group)) {
                writes.add(new Write(name, key, applied.index(), at));
            }
        });
        return writes;
    }

    private String backup() {
        return folder.resolve("backup").toString();
    }

    private Program follow(LocalCluster cluster) {
        List<String> intervals =
                List.of("--sync-interval=100ms", "--report-interval=100ms", "--snapshot-interval=500ms");
        String addresses = String.join(",", cluster.peerAddresses());
        return Program.balsa("backup", "--follow", backup(), "--address", addresses, intervals)
                .started();
    }

    private @Nullable MatchResult lastReport(Program backup) {
        return REPORT.matcher(backup.output())
                .results()
                .reduce((earlier, later) -> later)
                .orElse(null);
    }

    /** Until the backup reports many writes that were acknowledged after this call began. */
    private void awaitNewWrites(Program backup) {
        Instant began = Instant.now();
        Awaitility.await().atMost(PATIENCE).failFast(backup::hasDied).untilAsserted(() -> {
            MatchResult report = lastReport(backup);
            List<Write> promised = report == null ? List.of() : promisedBy(report);
            assertThat(promised.stream()
                            .filter(write -> write.at().isAfter(began))
                            .count())
                    .as(backup.logTail())
                    .isGreaterThan(50);
        });
    }

    private List<Write> promisedBy(MatchResult report) {
        long index = report.group(1) == null ? 0 : Long.parseLong(report.group(1));
        Instant time = Instant.parse(report.group(2));
        return acknowledged.stream()
                .filter(write -> write.index() <= index || write.at().isBefore(time))
                .toList();
    }

    /** @return the backup's last report */
    private MatchResult loseTheSite(LocalCluster cluster, Program backup, Thread load) throws Exception {
        backup.destroy();
        cluster.nodes().forEach(NodeProcess::destroy);
        backup.kill();
        for (NodeProcess node : cluster.nodes()) {
            node.kill();
            IoUtil.delete(cluster.directory(node).toFile(), false);
            assertThat(cluster.directory(node)).doesNotExist();
        }
        isLoading.set(false);
        load.join();
        return Objects.requireNonNull(lastReport(backup));
    }

    /** @return what {@code restore} printed for each member */
    private List<String> restore(LocalCluster cluster) throws IOException {
        expect("backup", "--verify", backup());
        List<String> printed = cluster.nodes().stream()
                .map(node -> expect("restore", backup(), "--config", Operator.file(cluster, node.id())))
                .toList();
        cluster.startAll();
        return printed;
    }

    private static String expect(String... arguments) {
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, arguments)).as("%s", out).isZero();
        return out.toString();
    }
}
