package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed;
import io.balsa.api.Outcome;
import io.balsa.cli.client.RedisClient;
import io.balsa.cli.command.TwoSites.Site;
import io.balsa.cli.process.FreePorts;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs the commands of docs/standby.md, as it reads them there, on processes at two sites and under load. */
@Tag("thorough")
@Timeout(900)
@EnabledOnOs(OS.LINUX)
class StandbyProcessesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(180);
    private static final String SETTINGS = """
        balsa.raft { election-timeout = 3s, heartbeat-interval = 300ms, learner-silence-limit = 1m }
        balsa.loop { park-max = 10ms, park-idle = 50ms }
        """;
    private static final int IN_FLIGHT = 16;
    private static final List<Integer> FIRST = List.of(1, 2, 3);
    private static final List<Integer> STANDBY = List.of(4, 5, 6);
    private static final List<Integer> RETURNED = List.of(7, 8, 9);

    private final LocalCluster cluster = LocalCluster.create("standby", 3, SETTINGS, TestNodes.FLAGS);
    private final TwoSites sites = new TwoSites();
    private final List<Integer> ports = FreePorts.udp(6);
    private final Queue<String> page = new ArrayDeque<>();
    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
    private final Queue<RaftClient.LostResults> losses = new ConcurrentLinkedQueue<>();
    private volatile boolean isLoading = true;

    /** Adds 1 to a key of its own. */
    private record Write(String key, Outcome outcome, long endedNs) {}

    /** The leader's count of the entries that the best learner lacked, and the time up to which that learner claimed to have all. */
    private record Shown(long entries, long countedNs, long completeNs) {}

    StandbyProcessesTest() throws IOException {}

    @AfterEach
    void end() {
        isLoading = false;
        cluster.close();
        sites.close();
    }

    @Test
    void theStandbySiteIsPromotedAndTheFirstSiteReturns() throws Exception {
        addStandbySite();
        try (RaftClient client = connect()) {
            RaftClient.Session session = client.session(PATIENCE).get();
            try (CommandFeed feed = client.tail("reader")) {
                feed.commit();
            }
            Thread load = Thread.ofPlatform().daemon().start(() -> load(client));
            awaitWrites();
            refuseWhileVotersAnswer();
            Shown shown = loseFirstSite();
            long lastIndex = promote();
            awaitWrites();
            long servedNs = System.nanoTime();
            rejectOldData();
            returnToFirstSite();
            awaitWrites();
            isLoading = false;
            load.join();

            assertThat(client.session(PATIENCE).get()).isEqualTo(session);
            assertThat(run(0, "cursor list --config node7.conf")).contains("reader");
            assertThat(losses)
                    .singleElement()
                    .satisfies(lost -> assertThat(lost.lastIndex()).isEqualTo(lastIndex));
            assertThat(writes)
                    .filteredOn(write -> write.endedNs - servedNs > 0)
                    .allMatch(write -> write.outcome.isApplied());
            checkLosses(shown);
        }
    }

    @Test
    void aSingleLearnerIsPromotedWithTls() throws Exception {
        try (LocalCluster secure = LocalCluster.create("standby-tls", 1, SETTINGS, TestNodes.FLAGS, true)) {
            String address = secure.addNode();
            secure.startAll();
            NodeProcess voter = secure.node(1);
            NodeProcess learner = secure.node(2);
            secure.await("both nodes", PATIENCE, () -> secure.leader() != null && learner.info() != null);
            assertThat(Operator.execute(
                            new StringWriter(),
                            "member",
                            "add",
                            "--learner",
                            "--config",
                            Operator.file(secure, 1),
                            "2=" + address))
                    .isZero();
            assertThat(call(voter, "INCR", "k")).isEqualTo("1");
            long index = Objects.requireNonNull(voter.info()).lastIndex();
            secure.await(
                    "the entry",
                    PATIENCE,
                    () -> Objects.requireNonNull(learner.info()).lastIndex() >= index);
            learner.terminate(PATIENCE);
            String promote = "recover --standby --yes --config " + Operator.file(secure, 2);

            assertThat(run(2, promote)).contains("voters still answer: 1=");
            voter.kill();
            run(0, promote);

            learner.start();
            secure.await("the new leader", PATIENCE, () -> secure.leader() != null);
            assertThat(call(learner, "INCR", "k")).isEqualTo("2");
        }
    }

    private static String call(NodeProcess node, String... words) throws IOException {
        try (RedisClient redis = node.connect(PATIENCE)) {
            return String.valueOf(redis.call(words));
        }
    }

    private void addStandbySite() throws IOException {
        Files.readAllLines(Path.of(System.getProperty("repository.root"), "docs", "standby.md")).stream()
                .map(String::strip)
                .takeWhile(line -> !line.equals("## A planned switch of sites"))
                .filter(line -> line.startsWith("./balsa "))
                .forEach(line -> page.add(line.substring("./balsa ".length())));
        for (int i = 0; i < ports.size(); i++) {
            sites.add(ports.get(i), i < FIRST.size() ? Site.FIRST : Site.STANDBY);
            cluster.addNode();
        }
        sites.start();
        prepareAndStart(FIRST, Site.FIRST, FIRST);
        awaitFollowing(FIRST);
        prepareAndStart(STANDBY, Site.STANDBY, FIRST);
        run(0, page.remove());
        awaitFollowing(STANDBY);
        assertThat(Operator.run(arguments(page.remove())))
                .containsPattern("4 +learner")
                .contains("a promotion would lose");
    }

    private void refuseWhileVotersAnswer() throws Exception {
        cluster.node(6).terminate(PATIENCE);
        String command = "recover --config node6.conf --standby";
        assertThat(run(2, command + " --force --yes")).contains("the learners [4, 5] may have more log");
        String token = find("the token of this learner is (\\S+)", run(0, command + " --force"));
        assertThat(run(2, command + " --yes --survivors " + token)).contains("voters still answer: ");
        // It stays behind the other learners, and must not be the one whose log is chosen.
        awaitWrites();
    }

    /** The link fails a moment before the site, so that results are certain to be lost. */
    private Shown loseFirstSite() throws Exception {
        cluster.await("a leader", PATIENCE, () -> cluster.leader() != null);
        int leader = Objects.requireNonNull(cluster.leader()).id();
        assertThat(metric(leader, "balsa_member_round_trip_seconds", "member=\"4\""))
                .isGreaterThan(TwoSites.DELAY_MS / 1e3);
        sites.isCut = true;
        awaitWrites();
        long countedNs = System.nanoTime();
        long entries = (long) metric(leader, "balsa_member_lag", "member=\"4\"");
        FIRST.forEach(id -> cluster.node(id).destroy());
        for (int id : FIRST) {
            cluster.node(id).kill();
        }
        sites.isCut = false;
        assertThat(run(1, page.remove()))
                .contains("0 of 3 voters answer")
                .containsPattern("\\d  +at most the last \\d");
        long askedNs = System.nanoTime();
        return new Shown(entries, countedNs, askedNs - (long) (metric(4, "balsa_standby_lag_seconds", "") * 1e9));
    }

    /** @return the index of the last entry, as printed */
    private long promote() throws Exception {
        String printToken = page.remove();
        String promote = page.remove();
        for (int id : STANDBY) {
            cluster.node(id).terminate(PATIENCE);
        }
        for (int id : STANDBY) {
            promote = promote.replace(
                    "TOKEN_" + id,
                    find("the token of this learner is (\\S+)", run(0, printToken.replace("node4", "node" + id))));
        }
        StringBuilder printed = new StringBuilder();
        for (int id : STANDBY) {
            printed.append(run(0, promote.replace("node4", "node" + id)));
        }
        assertThat(printed).contains("the last entry has the cluster time 2");
        for (int id : STANDBY) {
            cluster.node(id).start();
        }
        awaitFollowing(STANDBY);
        return Long.parseLong(find("with the log of node [45], up to index (\\d+)", printed.toString()));
    }

    private void rejectOldData() throws Exception {
        NodeProcess old = cluster.node(1);
        old.start();
        assertThat(old.awaitExit(PATIENCE)).isOne();
        assertThat(old.logTail()).contains("a recovery has replaced its history");
        old.kill();
    }

    private void returnToFirstSite() throws Exception {
        prepareAndStart(RETURNED, Site.FIRST, STANDBY);
        while (!page.isEmpty()) {
            run(0, page.remove());
        }
        assertThat(run(0, "member list --config node4.conf"))
                .containsPattern("[789] +leader")
                .contains("4     learner", "5     learner", "6     learner");
    }

    private void checkLosses(Shown shown) throws IOException {
        List<Write> lost = new ArrayList<>();
        try (RedisClient redis = cluster.node(7).connect(PATIENCE)) {
            for (Write write : writes) {
                String times = String.valueOf(redis.call("GET", write.key));
                assertThat(times).as("%s", write).isIn("1", "null");
                if (write.outcome.isApplied() && !times.equals("1")) {
                    lost.add(write);
                }
            }
        }
        assertThat(lost)
                .isNotEmpty()
                .allMatch(write -> write.endedNs - shown.completeNs > 0, "is younger than the lag")
                .allMatch(
                        write -> losses.element().includes((Outcome.Applied) write.outcome)
                                && ((Outcome.Applied) write.outcome).index()
                                        <= losses.element().seenIndex(),
                        "was reported");
        assertThat(lost.stream()
                        .filter(write -> write.endedNs - shown.countedNs < 0)
                        .count())
                .isBetween(1L, shown.entries);
    }

    private RaftClient connect() {
        return RaftClient.builder(List.of(address(1), address(4)))
                .cluster(cluster.name())
                .transport(AeronClientTransport::open)
                .submitTimeout(PATIENCE)
                .sessionTimeout(PATIENCE)
                .onLostResults(losses::add)
                .start();
    }

    private void load(RaftClient client) {
        Semaphore window = new Semaphore(IN_FLIGHT);
        for (int i = 0; isLoading; i++) {
            window.acquireUninterruptibly();
            String key = "key-" + i;
            byte[] command = new RequestEncoder()
                    .begin(Operation.ADD)
                    .putLong(1)
                    .putBlob(key.getBytes(StandardCharsets.US_ASCII))
                    .toByteArray();
            var unused = client.submit(command).thenAccept(outcome -> {
                writes.add(new Write(key, outcome, System.nanoTime()));
                window.release();
            });
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
        window.acquireUninterruptibly(IN_FLIGHT);
    }

    private void awaitWrites() throws IOException {
        int before = writes.size();
        cluster.await(
                "more writes",
                PATIENCE,
                () -> writes.stream()
                                .skip(before)
                                .filter(write -> write.outcome.isApplied())
                                .count()
                        > 2 * IN_FLIGHT);
    }

    private void awaitFollowing(List<Integer> ids) throws IOException {
        for (int id : ids) {
            cluster.await("node " + id + " to follow", PATIENCE, () -> Operator.follows(cluster.node(id)));
        }
    }

    private void prepareAndStart(List<Integer> ids, Site site, List<Integer> members) throws IOException {
        String list = members.stream()
                .map(id -> "{ id = %d, address = \"%s\" }".formatted(id, address(id)))
                .collect(Collectors.joining(", ", "balsa.cluster.members = [", "]\n"));
        for (int id : ids) {
            Path file = Path.of(Operator.file(cluster, id));
            Files.writeString(
                    file,
                    Files.readString(file) + list + site.settings() + "balsa.node.address = \"" + address(id) + "\"\n");
            cluster.node(id).start();
        }
        for (int id : ids) {
            cluster.await(
                    "node " + id + " to start", PATIENCE, () -> cluster.node(id).info() != null);
        }
    }

    /** The nodes that return have the addresses of the lost ones. */
    private String address(int id) {
        return TwoSites.HOST + ":" + ports.get((id - 1) % ports.size());
    }

    private String run(int exitCode, String command) {
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, arguments(command)))
                .as(() -> command + ": " + out
                        + cluster.nodes().stream().map(NodeProcess::logTail).collect(Collectors.joining("\n\n")))
                .isEqualTo(exitCode);
        return out.toString();
    }

    private String[] arguments(String command) {
        String local = Pattern.compile("(\\d)=\\S+")
                .matcher(command)
                .replaceAll(member -> "$1=" + address(Integer.parseInt(member.group(1))));
        return Pattern.compile(" ")
                .splitAsStream(local)
                .map(word ->
                        word.endsWith(".conf") ? cluster.folder().resolve(word).toString() : word)
                .toArray(String[]::new);
    }

    /** A loop that has no processor for a second is scraped with its earlier values. */
    private double metric(int id, String name, String label) throws IOException {
        while (true) {
            try (InputStream in = cluster.metrics(id).toURL().openStream()) {
                String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
                if (Double.parseDouble(find("(?m)^balsa_loop_stalled\\S* (\\S+)", text)) == 0) {
                    return Double.parseDouble(find("(?m)^" + name + "\\S*" + label + "\\S* (\\S+)", text));
                }
            }
        }
    }

    private static String find(String regex, String text) {
        Matcher matcher = Pattern.compile(regex).matcher(text);
        assertThat(matcher.find()).as("%s in %s", regex, text).isTrue();
        return matcher.group(1);
    }
}
