package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftNode.LeaderTask;
import io.balsa.RaftNodeTest.CountingService;
import io.balsa.internal.runtime.RingNetwork;
import io.balsa.testing.MemoryJournal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LeaderTaskTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ThreadedCluster cluster = new ThreadedCluster("balsa.raft.bootstrap-wait = 0s");
    /** By node: the term of its running task. */
    private final Map<Integer, Long> running = new ConcurrentHashMap<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    private LeaderTask sleeper(int id) {
        return term -> {
            running.put(id, Thread.currentThread().isVirtual() ? term : -1);
            try {
                new CompletableFuture<Void>().get();
            } finally {
                running.remove(id);
            }
        };
    }

    private void awaitOnlyOn(RaftNode node, int id) {
        await().atMost(TIMEOUT)
                .until(() -> running.equals(Map.of(id, node.status().term())));
    }

    private void transferTo(int id) {
        await().atMost(TIMEOUT)
                .until(() ->
                        cluster.leader().transferLeadership(id, TIMEOUT).join().isDone());
    }

    @Tag("thorough")
    @Test
    void itFollowsTheLeadAndStopsOnALeaderThatIsLeftAlone() {
        cluster.start(3);
        cluster.nodes.forEach(node -> node.whileLeader("sleeper", sleeper(cluster.idOf(node))));
        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            for (int id : List.of(1, 2, 3, 1)) {
                transferTo(id);
                awaitOnlyOn(cluster.nodes.get(id - 1), id);
            }
            cluster.nodes.subList(1, 3).forEach(RaftNode::close);

            await().atMost(TIMEOUT).until(running::isEmpty);
            assertThat(log.containing("sleeper")).isEmpty();
        }
    }

    @Tag("thorough")
    @Test
    void aRunWaitsForThePreviousOneAndATaskThatReturnsRunsOnceInATerm() {
        cluster.start(2);
        transferTo(1);
        RaftNode node = cluster.nodes.getFirst();
        CompletableFuture<Void> released = new CompletableFuture<>();
        List<Long> stubborn = new CopyOnWriteArrayList<>();
        List<Long> brief = new CopyOnWriteArrayList<>();
        node.whileLeader("brief", brief::add);
        node.whileLeader("stubborn", term -> {
            stubborn.add(term);
            released.join();
        });
        await().atMost(TIMEOUT).until(() -> !stubborn.isEmpty() && !brief.isEmpty());

        transferTo(2);
        transferTo(1);
        await().atMost(TIMEOUT).until(() -> brief.getLast() == node.status().term());
        assertThat(stubborn).hasSize(1);

        released.complete(null);
        await().atMost(TIMEOUT).until(() -> stubborn.getLast() == node.status().term());
        assertThat(brief).doesNotHaveDuplicates().isSorted();
    }

    @Test
    void itStartsAgainAfterAnyFailureUntilItOrItsNodeIsClosed() throws Exception {
        cluster.start(1);
        RaftNode node = cluster.nodes.getFirst();
        AtomicInteger runs = new AtomicInteger();
        try (CapturedLog log = new CapturedLog("io.balsa.node");
                AutoCloseable _ = node.whileLeader("mailer", term -> {
                    switch (runs.incrementAndGet()) {
                        case 1 -> throw new InterruptedException("by nobody\nforged");
                        case 2 -> throw new AssertionError("a bug");
                        default -> sleeper(1).run(term);
                    }
                })) {
            awaitOnlyOn(node, 1);
            await().atMost(TIMEOUT)
                    .until(() -> log.containing("the task mailer has failed").size() == 2);
            assertThat(log.containing("\nforged")).isEmpty();
        }
        assertThat(running).isEmpty();

        node.whileLeader("later", sleeper(2));
        awaitOnlyOn(node, 2);
        node.close();
        assertThat(running).isEmpty();

        node.whileLeader("too late", _ -> runs.incrementAndGet()).close();
        assertThat(runs).hasValue(3);
    }

    @Test
    void eachGroupOfAHostHasItsOwnTasks() {
        RingNetwork network = new RingNetwork();
        try (RaftHost host = RaftHost.builder(cluster.config(1, 1))
                .journal((_, _) -> new MemoryJournal())
                .transport((_, _) -> network.open(1))
                .stateMachines(_ -> new CountingService())
                .start()) {
            for (int id : List.of(1, 2)) {
                host.createGroup("g" + id, "count").join();
                host.node("g" + id).join().whileLeader("sleeper", sleeper(id));
            }
            await().atMost(TIMEOUT).until(() -> running.size() == 2);

            host.deleteGroup("g1").join();
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(running).containsOnlyKeys(2));
        }
        await().atMost(TIMEOUT).until(running::isEmpty);
    }
}
