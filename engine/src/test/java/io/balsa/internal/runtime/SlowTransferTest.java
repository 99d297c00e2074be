package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import io.balsa.codec.SnapshotRequestDecoder;
import io.balsa.config.SnapshotConfig;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.node.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Under steady writes, a member that is behind gets one snapshot and then the log, however long that takes. A turn is a millisecond. */
@Timeout(60)
class SlowTransferTest {
    private static final int RATE = 64 * 1024;
    private static final int TURNS_PER_WRITE = 20;
    /** Longer than a member keeps the log for one that is silent. */
    private static final int LONG_TURNS = 40_000;

    /** Turns that a member takes for an entry. */
    private static final int GAINING = TURNS_PER_WRITE - 1;

    private static final int LOSING = 4 * TURNS_PER_WRITE;

    private static final long MIN_FREE_BYTES = 1 << 30;

    private final List<Runnable> heldTasks = new ArrayList<>();
    private TurnedCluster cluster = new TurnedCluster(3);
    private SnapshotConfig config = TestConfigs.snapshotsBuilder(2048)
            .transferRate(RATE)
            .minFreeBytes(MIN_FREE_BYTES)
            .build();
    private boolean holdsTasks;
    private int turns;

    /** Returns a follower that needs a snapshot which takes so many seconds to send. */
    private Node returning(int seconds) {
        return cluster.start(stopFollowers(1, seconds).getFirst());
    }

    private List<Integer> stopFollowers(int count, int seconds) {
        cluster.keepSnapshots(config);
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id).adder.padding = seconds * RATE;
        }
        List<Integer> stopped = new ArrayList<>();
        while (stopped.size() < count) {
            stopped.add(cluster.follower().id);
            cluster.kill(cluster.follower());
        }
        writeUntil("a purge", () -> leader().loop.raft().firstIndex() > 50);
        cluster.background = task -> {
            if (holdsTasks) {
                heldTasks.add(task);
            } else {
                task.run();
            }
        };
        return stopped;
    }

    private Node leader() {
        return cluster.nodes.values().stream()
                .filter(Node::isLeader)
                .findFirst()
                .orElse(cluster.nodes.values().iterator().next());
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            if (turns++ % TURNS_PER_WRITE == 0) {
                leader().add(1);
            }
            cluster.turn();
        }
    }

    private void writeUntil(String what, BooleanSupplier condition) {
        for (int i = 0; i < 2 * LONG_TURNS && !condition.getAsBoolean(); i++) {
            write(1);
        }
        assertThat(condition.getAsBoolean()).as(what).isTrue();
    }

    private void awaitCatchUp(Node node) {
        writeUntil("the catch-up", () -> node.adder.sum() == leader().adder.sum());
    }

    private void assertCatchesUpWith(Node node, int snapshots) {
        awaitCatchUp(node);
        write(2000);
        assertThat(node.count(Counter.SNAPSHOTS_INSTALLED)).isEqualTo(snapshots);
        assertLogsAreCompacted();
    }

    private void assertLogsAreCompacted() {
        cluster.nodes.values().stream().filter(node -> node.adder.padding > 0).forEach(node -> {
            assertThat(heldEntries(node)).as("node %d", node.id).isNotPositive();
        });
    }

    private long heldEntries(Node node) {
        return cluster.store(node.id).list().getLast().index()
                + 1
                - node.loop.raft().firstIndex();
    }

    /** Appends carry one entry, and the next waits for the reply. */
    private void useNarrowWindow() {
        cluster = new TurnedCluster(
                3,
                TestConfigs.raft().toBuilder()
                        .tailEntries(16)
                        .maxAppendBytes(1)
                        .windowMessages(1)
                        .build(),
                TestConfigs.limits());
    }

    private void runHeldTasks() {
        holdsTasks = false;
        heldTasks.forEach(Runnable::run);
        heldTasks.clear();
    }

    /** The member has written a short snapshot, and its restore then stands still. A write that hangs would not keep the log. */
    private Node stalledAfterTransfer() {
        Node back = returning(0);
        cluster.network.link(back.id, leader().id).dropWhere(frame -> {
            ReceivedFrame received = new ReceivedFrame();
            holdsTasks |= received.wrap(frame, 0, frame.capacity())
                    && received.template() == SnapshotRequestDecoder.TEMPLATE_ID;
            return false;
        });
        writeUntil("the write of the only piece", () -> !heldTasks.isEmpty());
        cluster.network.heal();
        heldTasks.removeFirst().run();
        return back;
    }

    @Test
    void oneSnapshotSufficesWhileTheLeaderTakesSeveral() {
        Node back = returning(5);
        long taken = leader().count(Counter.SNAPSHOTS);

        assertCatchesUpWith(back, 1);
        assertThat(leader().count(Counter.SNAPSHOTS)).isGreaterThan(taken + 3);
    }

    @Test
    void theLogIsKeptDuringASlowRestore() {
        Node back = stalledAfterTransfer();
        back.adder.restoring = _ -> write(LONG_TURNS);
        runHeldTasks();

        assertCatchesUpWith(back, 1);
    }

    @Test
    void theLogIsKeptWhileTheMemberGainsSlowly() {
        useNarrowWindow();
        Node back = returning(5);
        writeUntil("a snapshot", () -> back.count(Counter.SNAPSHOTS_INSTALLED) == 1);
        crawl(back, LONG_TURNS, GAINING);

        assertThat(back.adder.sum()).isLessThan(leader().adder.sum() - 100);
        assertCatchesUpWith(back, 1);
    }

    /** The member acknowledges one entry in so many turns. */
    private void crawl(Node node, int count, int turnsPerEntry) {
        for (int i = 0; i < count; i += turnsPerEntry) {
            node.journal.holdDurability(true);
            write(turnsPerEntry - 1);
            node.journal.holdDurability(false);
            write(1);
        }
    }

    private Node behindAfterSnapshot(int seconds) {
        useNarrowWindow();
        Node back = returning(seconds);
        writeUntil("a snapshot", () -> back.count(Counter.SNAPSHOTS_INSTALLED) == 1);
        return back;
    }

    private Node third(Node follower) {
        return cluster.nodes.values().stream()
                .filter(node -> node != follower && !node.isLeader())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theLogIsReleasedWhenTheMemberFallsFurtherBehind() {
        try (CapturedLog log = new CapturedLog("io.balsa.snapshot")) {
            Node back = behindAfterSnapshot(2);
            for (int second = 0; second < 40; second++) {
                crawl(back, 1000, LOSING);
                assertThat(List.of(heldEntries(leader()), heldEntries(third(back))))
                        .allMatch(held -> held < 600);
            }

            awaitLine(log, "that node " + back.id + " needs to catch up, because that node is not gaining");
            awaitCatchUp(back);
        }
    }

    @Test
    void aLongTransferEarnsALongerWindow() {
        Node back = behindAfterSnapshot(20);
        crawl(back, 14_000, LOSING);

        assertCatchesUpWith(back, 1);
    }

    @Test
    void aSlowMemberThatTheMajorityNeedsKeepsItsLog() {
        Node back = behindAfterSnapshot(2);
        crawl(back, 8000, LOSING);
        Node source = leader();
        cluster.kill(third(back));
        long end = source.loop.raft().lastIndex();
        crawl(back, LONG_TURNS, LOSING);

        assertThat(source.loop.raft().commitIndex()).isGreaterThan(end);
        assertThat(back.count(Counter.SNAPSHOTS_INSTALLED)).isEqualTo(1);
        assertThat(heldEntries(source)).isNotPositive();
    }

    @Test
    void theLogForATransferHasALimit() {
        config = config.toBuilder().maxCatchUpLogBytes(8192).build();
        try (CapturedLog log = new CapturedLog("io.balsa.snapshot")) {
            Node back = returning(12);
            assertHeldUpToTheLimit(back);
            awaitLine(log, "that node " + back.id + " needs to catch up, because it exceeds");

            // Nothing commits without the member now, so the limit cannot end its transfer.
            Node source = leader();
            cluster.kill(third(back));
            long end = source.loop.raft().lastIndex();
            writeUntil("a commit", () -> source.loop.raft().commitIndex() > end);
        }
    }

    @Test
    void theLogForARestoreThatHangsHasALimit() {
        config = config.toBuilder().maxCatchUpLogBytes(8192).build();
        Node back = stalledAfterTransfer();
        assertHeldUpToTheLimit(back);
        runHeldTasks();

        awaitCatchUp(back);
    }

    /** An entry has at least 64 bytes. The log between two snapshots comes on top. */
    private void assertHeldUpToTheLimit(Node back) {
        long most = 0;
        for (int i = 0; i < 100; i++) {
            write(100);
            most = Math.max(most, Math.max(heldEntries(leader()), heldEntries(third(back))));
        }
        long limit = config.maxCatchUpLogBytes() / 64;
        assertThat(most).isBetween(limit / 2, limit + 50);
    }

    @Test
    void aWarningAMetricAndTheStatusNameTheMember() {
        try (CapturedLog log = new CapturedLog("io.balsa.snapshot")) {
            Node back = returning(16);
            write(14_000);

            for (Node node : List.of(leader(), third(back))) {
                assertThat(statusOf(node))
                        .containsEntry("holding_member", (long) back.id)
                        .containsEntry("member_held_entries", heldEntries(node));
                assertThat(StorageMetrics.of(node.loop.counters()))
                        .anyMatch(metric -> metric.name().equals("balsa.log.held.entries")
                                && metric.tags().equals(Map.of("member", "" + back.id))
                                && metric.value() > 500);
                awaitLine(log, "node " + node.id + " keeps its log for node " + back.id);
            }
            assertCatchesUpWith(back, 1);
            assertThat(statusOf(leader())).doesNotContainKey("holding_member");
        }
    }

    private static Map<String, Object> statusOf(Node node) {
        Map<String, Object> values = new HashMap<>();
        StatusValues.addStorage(values, node.loop.counters());
        return values;
    }

    @Test
    void aMemberThatRestartsAfterItsSnapshotNeedsNoOther() {
        useNarrowWindow();
        Node back = returning(5);
        writeUntil("a snapshot", () -> back.count(Counter.SNAPSHOTS_INSTALLED) == 1);
        cluster.kill(back);
        write(3000);
        Node again = cluster.start(back.id);
        // It makes up for its absence, and then gains only slowly.
        crawl(again, 5000, TURNS_PER_WRITE / 2);
        crawl(again, LONG_TURNS, GAINING);

        assertCatchesUpWith(again, 0);
    }

    @Test
    void aNewLeaderHasTheLogToo() {
        Node back = returning(8);
        write(4000);
        Node first = leader();
        first.cluster.transfer(6 - first.id - back.id, Duration.ofSeconds(5));
        writeUntil("another leader", () -> leader().isLeader() && leader() != first);

        assertCatchesUpWith(back, 1);
    }

    @Test
    void twoMembersShareTheRate() {
        cluster = new TurnedCluster(5);
        List<Node> back = stopFollowers(2, 8).stream().map(cluster::start).toList();
        AtomicInteger[] frames = {new AtomicInteger(), new AtomicInteger()};
        for (int i = 0; i < 2; i++) {
            AtomicInteger chunks = frames[i];
            cluster.network.link(leader().id, back.get(i).id).dropWhere(frame -> {
                chunks.addAndGet(frame.capacity() > 1024 ? 1 : 0);
                return false;
            });
        }
        write(3500);

        assertThat(frames).allMatch(chunks -> chunks.get() >= 3);
        awaitCatchUp(back.getLast());
        back.forEach(node -> assertCatchesUpWith(node, 1));
    }

    @Test
    void theLogIsReleasedWhenTheMemberIsGone() {
        Node back = returning(8);
        write(5000);
        assertThat(heldEntries(leader())).isPositive();
        cluster.kill(back);
        write(LONG_TURNS);

        assertLogsAreCompacted();
    }

    @Test
    void aFullDiskReleasesTheLog() {
        Node back = returning(8);
        write(4000);
        Node source = leader();
        assertThat(heldEntries(source)).isPositive();
        source.journal.spareBytes(1 << 20);
        write(100);

        assertThat(heldEntries(source)).isNotPositive();
        source.journal.spareBytes(Long.MAX_VALUE);
        awaitCatchUp(back);
    }

    @Test
    void theLogIsReleasedBeforeItFillsTheDisk() {
        Node back = returning(12);
        Node source = leader();
        cluster.store(source.id).leaveFree(MIN_FREE_BYTES / 2);
        write(5000);
        assertThat(heldEntries(source)).as("a small disk still has room").isPositive();

        cluster.store(source.id).leaveFree(MIN_FREE_BYTES / 5);
        write(1100);
        assertThat(heldEntries(source)).isNotPositive();
        assertCatchesUpWith(back, 1);
    }

    @Test
    void bothSidesLogTheTransfer() {
        try (CapturedLog log = new CapturedLog("io.balsa.snapshot")) {
            Node back = returning(2);
            awaitCatchUp(back);
            write(1000);

            String member = "node " + back.id;
            String source = "node " + leader().id;
            for (String text : List.of(
                    member + " begins to fetch the snapshot at index",
                    member + " has installed the snapshot at index",
                    member + " has caught up",
                    source + " begins to send the snapshot at index",
                    source + " has sent the snapshot at index")) {
                awaitLine(log, text);
            }
        }
    }

    /** Other threads write the lines. */
    private static void awaitLine(CapturedLog log, String text) {
        while (log.containing(text).isEmpty() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(1_000_000);
        }
        assertThat(log.containing(text)).as(text).isNotEmpty();
    }
}
