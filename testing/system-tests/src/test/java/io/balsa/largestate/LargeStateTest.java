package io.balsa.largestate;

import static io.balsa.largestate.LedgerNode.PAGE;
import static io.balsa.largestate.LedgerNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.harness.ProgramCluster;
import io.balsa.largestate.LedgerNode.Buy;
import io.balsa.largestate.LedgerNode.Change;
import io.balsa.largestate.LedgerNode.Open;
import io.balsa.largestate.LedgerNode.Transfer;
import io.balsa.typed.TypedClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Small by default. System properties raise the sizes; with {@code ledger.heap} it also prints how long each step takes. */
@Tag("thorough")
class LargeStateTest {
    private static final int TABLE_ROWS = Integer.getInteger("ledger.table", 100_000);
    private static final int MAP_ROWS = Integer.getInteger("ledger.map", 100_000);
    private static final int SNAPSHOTS = Integer.getInteger("ledger.snapshots", 3);
    private static final int RATE = Integer.getInteger("ledger.rate", 2_000);
    private static final int BURSTS_PER_SECOND = 100;

    /** Long by default, so that a busy machine causes no election. */
    private static final String ELECTION_TIMEOUT = System.getProperty("ledger.election", "3s");

    /** With a given heap, the nodes also have the collector and compiler of production. */
    private static final List<String> FLAGS = System.getProperty("ledger.heap") instanceof String heap
            ? List.of(
                    "-Xms" + heap,
                    "-Xmx" + heap,
                    "-XX:-UseSerialGC",
                    "-XX:+UseG1GC",
                    "-XX:MaxGCPauseMillis=50",
                    "-XX:TieredStopAtLevel=4")
            : List.of();

    private final List<Integer> members = new ArrayList<>(List.of(1, 2, 3));
    private final AtomicLong longestNs = new AtomicLong();
    private volatile boolean isLoaded = true;
    private int requests;

    @SuppressWarnings("NullAway.Init")
    private ProgramCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private TypedClient<Change, Long, Long> client;

    @Test
    void aTableGoesThroughSnapshotsAnAlteredRowARestartAndTheReplacementOfItsLeader() throws Exception {
        start(3, FLAGS, "table");
        fillOneSegment();
        CompletableFuture<Long> load = fillAndLoad(TABLE_ROWS);
        takeSnapshotsWithoutElection();
        assertThat(members).noneMatch(id -> cluster.node(id).output().contains("paused commands"));

        int leader = Integer.parseInt(ask(1, "leader"));
        members.remove((Integer) leader);
        String address = cluster.addNode();
        cluster.start(4, FLAGS, LedgerNode.class, "table");
        ask(4, "term");
        cluster.node(leader).kill();
        timed(
                "failover and catch-up of a new member",
                () -> Program.balsa(
                                "member",
                                "replace",
                                "--config",
                                cluster.file(members.getFirst()),
                                leader,
                                "4=" + address)
                        .run(0));
        members.add(4);
        assertThat(ask(4, "installs")).isNotEqualTo("0");

        cluster.node(4).kill();
        cluster.start(4, FLAGS, LedgerNode.class, "table");
        timed("restart", () -> ask(4, "term"));
        timed("replay", () -> ask(4, "" + PAGE));
        assertThat(askAll("divergences")).containsOnly("0");

        ask(4, "alter");
        timed("detection of an altered row", () -> awaitOne(4, "divergences"));
        timed("repair", () -> awaitOne(4, "repairs"));
        assertBalances(load, TABLE_ROWS);
    }

    @Test
    void aPlainMapPausesWithoutAnElectionAndTheLogSaysSoOnce() throws IOException {
        start(3, FLAGS, "map");
        CompletableFuture<Long> load = fillAndLoad(MAP_ROWS);

        takeSnapshotsWithoutElection();

        assertBalances(load, MAP_ROWS);
        for (int id : members) {
            assertThat(cluster.node(id).output().lines().filter(line -> line.contains("paused commands")))
                    .singleElement()
                    .asString()
                    .contains("Table");
        }
    }

    @Test
    void aSnapshotWhoseSharedRecordsWouldNotFitTheHeapIsRefusedAndTheLogKept() throws IOException {
        List<String> flags = List.of("-Xmx96m");
        start(1, flags, "map");
        submit(new Buy(10_000));
        assertThat(ask(1, "snapshot")).containsOnlyDigits();
        submit(new Buy(90_000));

        assertThat(ask(1, "snapshot")).contains("InMap.orders", "-Xmx");

        cluster.start(1, flags, LedgerNode.class, "map");
        assertThat(submit(new Buy(0))).isEqualTo(100_000);
    }

    private void start(int size, List<String> flags, String collection) throws IOException {
        String settings = "balsa.raft.election-timeout = " + ELECTION_TIMEOUT
                + "\nbalsa.journal { segment-size = 8MiB, max-record-length = 2MiB }";
        cluster = new ProgramCluster("ledger", size, settings).startAll(flags, LedgerNode.class, collection);
        ask(members.subList(0, size), "term");
        client = LedgerNode.PROTOCOL.client(CleanUp.later(cluster.client().start()));
    }

    /** Lets snapshots purge the log, so that a new member needs one. */
    private void fillOneSegment() {
        for (int i = 0; i < 40; i++) {
            submit(new LedgerNode.Padding("x".repeat(256 << 10)));
        }
    }

    private long submit(Change change) {
        return client.submitAndWait(change, TIMEOUT).result();
    }

    /** The future has the sum that an audit must find, or fails with the first command that does. */
    private CompletableFuture<Long> fillAndLoad(int accounts) {
        for (int opened = 0; opened < accounts; opened += PAGE) {
            submit(new Open());
        }
        return CompletableFuture.supplyAsync(
                () -> transfer(accounts), task -> Thread.ofPlatform().daemon().start(task));
    }

    private long transfer(int accounts) {
        Random random = new Random(1);
        long sum = 0;
        while (isLoaded) {
            long beganNs = System.nanoTime();
            List<Transfer> burst = Stream.generate(
                            () -> new Transfer(random.nextLong(accounts), random.nextLong(accounts)))
                    .limit(Math.ceilDiv(RATE, BURSTS_PER_SECOND))
                    .toList();
            burst.stream()
                    .map(each -> client.submit(each, TIMEOUT))
                    .toList()
                    .forEach(call -> call.join().result());
            sum += burst.stream().mapToLong(each -> each.to() - each.from()).sum();
            long tookNs = System.nanoTime() - beganNs;
            longestNs.accumulateAndGet(tookNs, Math::max);
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos() / BURSTS_PER_SECOND - tookNs);
        }
        return sum;
    }

    private void takeSnapshotsWithoutElection() {
        askAll("" + PAGE);
        List<String> terms = askAll("term");
        for (int i = 0; i < SNAPSHOTS; i++) {
            timed(
                    "a snapshot on all members",
                    () -> assertThat(askAll("snapshot")).allMatch(index -> index.matches("\\d+")));
        }
        assertThat(askAll("term")).isEqualTo(terms);
    }

    private void assertBalances(CompletableFuture<Long> load, int accounts) {
        isLoaded = false;
        long expected = load.join();
        assertThat(askAll("" + accounts)).containsOnly("" + expected);
    }

    private void timed(String what, Runnable step) {
        long beganNs = System.nanoTime();
        longestNs.set(0);
        step.run();
        if (!FLAGS.isEmpty()) {
            IO.println("%s: %d ms, slowest command %d ms"
                    .formatted(what, (System.nanoTime() - beganNs) / 1_000_000, longestNs.get() / 1_000_000));
        }
    }

    private void awaitOne(int id, String counter) {
        cluster.node(id).await(counter, () -> ask(id, counter).equals("1"));
    }

    private String ask(int id, String request) {
        return ask(List.of(id), request).getFirst();
    }

    private List<String> ask(List<Integer> ids, String request) {
        requests++;
        ids.forEach(id -> cluster.node(id).writeLine(requests + " " + request));
        return ids.stream().map(id -> answerOf(cluster.node(id))).toList();
    }

    private List<String> askAll(String request) {
        return ask(members, request);
    }

    private String answerOf(Program node) {
        node.awaitOutput("</" + requests + ">");
        return node.output().split("</?" + requests + ">", -1)[1];
    }
}
