package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.CommandStream;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.internal.runtime.RingNetwork;
import io.balsa.node.Counter;
import io.balsa.testing.MemoryJournal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Hosts on their own threads. */
@Timeout(120)
class RaftHostTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final byte[] ADD = {1};
    private static final byte[] BLOCK = {2};
    private static final byte[] TAKE_LOCK = {3};
    private static final byte[] INITIALIZE = {4};
    private static final ReentrantLock LOCK = new ReentrantLock();
    private static final CompletableFuture<Thread> INITIALIZING = new CompletableFuture<>();

    private final RingNetwork network = new RingNetwork();
    private final List<RaftHost> hosts = new ArrayList<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private Function<RaftHost.Group, StateMachine> stateMachines = group -> {
        if (!group.type().equals("count")) {
            throw new IllegalArgumentException("no such type");
        }
        return new Count();
    };

    /** A virtual thread keeps its carrier while it waits in a class initializer. */
    private static final class Locking {
        static final int READY;

        static {
            INITIALIZING.complete(Thread.currentThread());
            try {
                LOCK.lockInterruptibly();
                LOCK.unlock();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            READY = 1;
        }
    }

    private final class Count implements StateMachine {
        private long value;

        @Override
        public void apply(Command command, ResultWriter result) {
            byte operation = command.buffer().getByte(command.offset());
            if (operation == BLOCK[0]) {
                released.join();
            } else if (operation == TAKE_LOCK[0]) {
                LOCK.lock();
                LOCK.unlock();
            } else if (operation == INITIALIZE[0]) {
                value += Locking.READY;
            }
            result.putLong(Thread.currentThread().isVirtual() ? ++value : -1);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(value);
        }
    }

    @AfterEach
    void close() {
        released.complete(null);
        hosts.forEach(RaftHost::close);
    }

    private void start(int size, String settings) {
        for (int id = 1; id <= size; id++) {
            String patient = "balsa.limits.submit-timeout = 60s, balsa.limits.max-result-length = 256KiB\n";
            hosts.add(RaftHost.builder(new ThreadedCluster(patient + settings).config(id, size))
                    .journal((identity, config) -> new MemoryJournal())
                    .transport((identity, config) -> network.open(identity.nodeId()))
                    .stateMachines(group -> stateMachines.apply(group))
                    .start());
        }
    }

    private RaftNode create(String name) {
        hosts.getFirst().createGroup(name, "count").join();
        return hosts.getLast().node(name).join();
    }

    @Test
    void everyGroupHasItsOwnStateOnAVirtualThread() {
        start(3, "");
        List<RaftNode> nodes =
                IntStream.range(0, 20).mapToObj(i -> create("g" + i)).toList();
        for (int round = 1; round <= 2; round++) {
            assertThat(nodes.stream().map(node -> node.submit(ADD)).toList())
                    .extracting(call -> call.join().asLong())
                    .containsOnly((long) round);
        }
        assertThat(hosts.get(1).groups().join()).hasSize(20);
        assertThat(nodes.getFirst().status().membership().voters()).hasSize(3);
        assertThat(nodes.getFirst().metrics().values()).isNotEmpty();

        assertThat(hosts.get(1).deleteGroup("g0").join()).isTrue();
        Awaitility.await().atMost(PATIENCE).until(nodes.getFirst()::isStopped);
        assertThat(nodes.getFirst().submit(ADD).join()).isInstanceOf(Outcome.NotAppended.class);
        assertThatThrownBy(() -> hosts.getLast().node("g0").join()).hasMessageContaining("create it first");
    }

    @Test
    void aGroupHasStreams() {
        start(3, "");
        CommandStream stream = create("g").newStream();
        var outcomes = IntStream.range(0, 200)
                .mapToObj(i -> stream.submit(ADD, PATIENCE))
                .toList();
        stream.fail();

        assertThat(stream.submit(ADD).join()).isEqualTo(new Outcome.NotAppended(Reason.STREAM_BROKEN));
        assertThat(outcomes)
                .extracting(outcome -> outcome.resultNow().asLong())
                .isEqualTo(LongStream.rangeClosed(1, 200).boxed().toList());
        stream.resume();
        assertThat(stream.submitAndWait(ADD, PATIENCE).asLong()).isEqualTo(201);
    }

    @Test
    void aBlockedStateMachineHoldsUpOnlyItsGroupAndIsNamed() {
        start(3, "");
        RaftNode slow = create("slow");
        RaftNode other = create("other");
        CompletableFuture<Outcome> blocked = slow.submit(BLOCK);
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() ->
                        hosts.stream().anyMatch(host -> host.status().blocked().equals(List.of("slow"))));

        for (int i = 1; i <= 100; i++) {
            assertThat(other.submitAndWait(ADD, PATIENCE).asLong()).isEqualTo(i);
        }
        assertThat(blocked).isNotDone();
        released.complete(null);
        assertThat(blocked.join().asLong()).isEqualTo(1);
    }

    @Test
    void aHostClosesAlthoughAGroupIsBlockedWhoseCallerIsToldLater() throws InterruptedException {
        start(1, "balsa.limits.close-timeout = 200ms");
        RaftNode slow = create("slow");
        CompletableFuture<Outcome> blocked = slow.submit(BLOCK);
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> !hosts.getFirst().status().blocked().isEmpty());

        hosts.getFirst().close();
        assertThat(hosts.getFirst().awaitStop()).isNull();
        released.complete(null);
        assertThat(blocked.join()).isNotInstanceOf(Outcome.NotAppended.class);
        slow.awaitStop();
    }

    @Test
    void aHostThatClosesHandsItsLeadershipsOver() {
        start(
                3,
                "balsa.raft.election-timeout = 20s, balsa.raft.journal-stall-limit = 60s, balsa.limits.close-timeout ="
                        + " 60s");
        hosts.getFirst().createGroup("a", "count", List.of(1, 2, 3)).join();
        RaftNode node = hosts.getLast().node("a").join();
        assertThat(node.submit(ADD).join().asLong()).isEqualTo(1);
        RaftNode leader = hosts.getFirst().node("a").join();
        Awaitility.await().atMost(PATIENCE).until(() -> leader.status().leaderId() == 1);
        long term = leader.status().term();

        hosts.getFirst().close();

        // A host closes once it sees the term of its successor, which the others may not show yet.
        assertThat(leader.status().term()).isEqualTo(term + 1);
        assertThat(node.submit(ADD).join().asLong()).isEqualTo(2);
        assertThat(node.counters().get(Counter.APPLIED)).isPositive();
    }

    @Test
    void aGroupWhoseStateMachineCannotBeMadeIsStoppedAndTheHostGoesOn() {
        start(1, "");
        hosts.getFirst().createGroup("odd", "unknown").join();
        assertThatThrownBy(() -> hosts.getFirst().node("odd").join()).hasRootCauseMessage("no such type");
        assertThat(hosts.getFirst().status().stopped()).containsExactly("odd");
        assertThat(create("fine").submit(ADD).join().asLong()).isEqualTo(1);
        assertThatThrownBy(() -> hosts.getFirst().drain(7, true)).hasMessageContaining("the hosts are [1]");
    }

    @Test
    void aSlowCommitIsLoggedWithItsGroup() {
        start(1, "balsa.slow-commits { threshold = 1ns, log-interval = 0s }");
        RaftNode node = create("a");
        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> node.submit(ADD).join().isApplied()
                            && !log.containing("host 1, group 1: a commit took").isEmpty());
        }
    }

    @Test
    void oneInstanceIsRefusedForASecondGroupEvenAfterTheFirstIsDeleted() {
        Count shared = new Count();
        stateMachines = group -> shared;
        start(1, "");
        RaftNode first = create("first");

        assertThatThrownBy(() -> create("second")).hasMessageContainingAll("group first", "a new instance");

        assertThat(hosts.getFirst().status().stopped()).containsExactly("second");
        assertThat(first.submit(ADD).join().asLong()).isOne();
        hosts.getFirst().deleteGroup("first").join();
        assertThatThrownBy(() -> create("first")).hasMessageContaining("a new instance");
    }

    @Test
    void aLockInAClassInitializerIsReportedWithItsStack() {
        start(1, "");
        RaftHost host = hosts.getFirst();
        List<LogRecord> lines = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("io.balsa.host");
        logger.setFilter(line -> !lines.add(line));
        CompletableFuture<Outcome> waiting = deadlock(create("a"), create("b"));
        try {
            Awaitility.await()
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(lines).anySatisfy(line -> {
                        assertThat(line.getMessage()).contains("is stalled in group b");
                        assertThat(line.getThrown().getStackTrace())
                                .extracting(StackTraceElement::getMethodName)
                                .contains("<clinit>");
                    }));
            assertThat(host.isStalled()).isTrue();
            assertThat(host.status().blocked()).contains("b");
            assertThat(host.metrics().value("balsa.host.stalled")).isOne();
        } finally {
            logger.setFilter(null);
            INITIALIZING.join().interrupt();
        }
        assertThat(waiting.join().isApplied()).isTrue();
        Awaitility.await().atMost(PATIENCE).until(() -> !host.isStalled());
    }

    /** The lock is free, but the group that is next in its queue needs the carrier that the other one keeps. */
    private static CompletableFuture<Outcome> deadlock(RaftNode first, RaftNode second) {
        LOCK.lock();
        try {
            CompletableFuture<Outcome> waiting = first.submit(TAKE_LOCK);
            Awaitility.await().atMost(PATIENCE).until(() -> LOCK.getQueueLength() == 1);
            var unused = second.submit(INITIALIZE);
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() ->
                            LOCK.getQueueLength() == 2 && INITIALIZING.join().getState() == Thread.State.WAITING);
            return waiting;
        } finally {
            LOCK.unlock();
        }
    }
}
