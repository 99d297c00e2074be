package io.balsa.internal.warmup;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.config.BalsaConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Three members and a client, which go through a snapshot, a failover, a leadership transfer and a restart under load. */
final class ThrowawayCluster implements AutoCloseable {
    private static final long POLL_NS = 5_000_000;
    private static final long LONGEST_BURST_SECONDS = 15;
    /** Between bursts. With few processors the compiler is the bottleneck, and four busy loops would leave it a third of one. */
    private static final long REST_NS = Runtime.getRuntime().availableProcessors() < 4 ? 10_000_000 : 1_000_000;

    private static final int CLIENT = ThrowawayConfigs.IDS.size();

    private final List<BalsaConfig> configs;
    private final Participant.Factory factory;
    private final Load load;
    private final Deadline deadline;
    /** By the member's position, or {@link #CLIENT}. */
    private final NavigableMap<Integer, Participant> running = new TreeMap<>();
    /** Those that take calls. Shared with the load's thread. */
    private final Map<Integer, ReplicatedStateMachine> targets = new ConcurrentHashMap<>();
    /** Held during a burst, so that the embedder's caller never finds its target closed. */
    private final ReentrantLock burst = new ReentrantLock(true);

    private volatile boolean isClosed;

    ThrowawayCluster(List<BalsaConfig> configs, Participant.Factory factory, Load load, Deadline deadline) {
        this.configs = configs;
        this.factory = factory;
        this.load = load;
        this.deadline = deadline;
    }

    /** Starts the cluster and takes it through all events, unless the warm-up ends first. The load continues until {@link #close}. */
    void run(long stepNs) throws IOException, InterruptedException {
        start();
        List<Event> events = List.of(_ -> maintain(), this::pause, this::transfer, this::restart, _ -> maintain());
        for (Event event : events) {
            Integer leader = deadline.sleep(stepNs) ? await(this::findLeader) : null;
            if (leader == null) {
                return;
            }
            event.happen(leader);
        }
    }

    @FunctionalInterface
    private interface Event {
        void happen(int leader) throws IOException, InterruptedException;
    }

    private void start() throws IOException, InterruptedException {
        for (int member = 0; member < configs.size(); member++) {
            running.put(member, factory.member(configs.get(member)));
            if (deadline.hasPassed()) {
                return;
            }
        }
        Participant client = factory.client(configs.getFirst());
        if (client != null) {
            running.put(CLIENT, client);
        }
        for (int position : running.keySet()) {
            addTarget(position);
        }
        Thread.ofPlatform().daemon().name("balsa-warm-up-load").start(this::makeCalls);
    }

    private void addTarget(int position) throws InterruptedException {
        Participant participant = Objects.requireNonNull(running.get(position));
        ReplicatedStateMachine calls = await(participant::calls);
        if (calls != null) {
            load.flood(calls);
            targets.put(position, calls);
        }
    }

    /** Half of the bursts go through the client, if there is one. */
    private void makeCalls() {
        while (!isClosed && !deadline.hasPassed()) {
            burst.lock();
            try {
                int choice = ThreadLocalRandom.current().nextInt(targets.containsKey(CLIENT) ? 2 * CLIENT : CLIENT);
                ReplicatedStateMachine target = targets.get(Math.min(CLIENT, choice));
                if (target != null) {
                    load.burst(target);
                }
            } catch (Exception | Error e) {
                deadline.fail(e);
            } finally {
                burst.unlock();
            }
            deadline.sleep(REST_NS);
        }
    }

    private CompletableFuture<Integer> findLeader() {
        return target(0)
                .members(Load.TIMEOUT)
                .thenCompose(outcome ->
                        outcome instanceof ClusterOutcome.Done done && ThrowawayConfigs.IDS.contains(done.leaderId())
                                ? CompletableFuture.completedFuture(ThrowawayConfigs.IDS.indexOf(done.leaderId()))
                                : CompletableFuture.failedFuture(new TimeoutException("no leader")));
    }

    private void maintain() {
        running.values().forEach(Participant::maintain);
    }

    /** Unlike a leader that is closed, a paused one hands nothing over: the followers and the client have to time out. */
    private void pause(int leader) {
        long pauseNs = ThrowawayConfigs.ELECTION_TIMEOUT.toNanos() * 5 / 4;
        load.runOnLoop(target(leader), () -> {
            // Parking would not stop a host's shard, and would be logged as a mistake in a handler.
            long endNs = System.nanoTime() + pauseNs;
            while (System.nanoTime() - endNs < 0 && !deadline.hasPassed()) {
                Thread.onSpinWait();
            }
        });
        deadline.sleep(pauseNs);
    }

    private void transfer(int leader) throws InterruptedException {
        int successor = ThrowawayConfigs.IDS.get((leader + 1) % configs.size());
        await(() -> target(leader).transferLeadership(successor, Load.TIMEOUT));
    }

    private void restart(int leader) throws IOException, InterruptedException {
        betweenBursts(() -> targets.remove(leader));
        checkMembers();
        Objects.requireNonNull(running.remove(leader)).close();
        running.put(leader, factory.member(configs.get(leader)));
        addTarget(leader);
    }

    private ReplicatedStateMachine target(int position) {
        return Objects.requireNonNull(targets.get(position));
    }

    /** A caller that hangs must not keep this cluster running beside the real node. */
    private void betweenBursts(Runnable change) throws InterruptedException {
        while (!burst.tryLock(LONGEST_BURST_SECONDS, TimeUnit.SECONDS)) {
            if (deadline.hasPassed()) {
                deadline.fail(new TimeoutException("its caller does not return"));
                change.run();
                return;
            }
        }
        try {
            change.run();
        } finally {
            burst.unlock();
        }
    }

    /** Repeats a request until it succeeds. @return null if the warm-up has ended */
    private <T> @Nullable T await(Supplier<CompletableFuture<? extends T>> request) throws InterruptedException {
        CompletableFuture<? extends T> result = request.get();
        while (deadline.sleep(POLL_NS)) {
            checkMembers();
            if (result.state() == Future.State.SUCCESS) {
                return result.resultNow();
            }
            if (result.isCompletedExceptionally()) {
                result = request.get();
            }
        }
        return null;
    }

    private void checkMembers() throws InterruptedException {
        for (Participant participant : running.values()) {
            Throwable failure = participant.failure();
            if (failure != null) {
                deadline.fail(failure);
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            betweenBursts(targets::clear);
            checkMembers();
        } catch (InterruptedException e) {
            deadline.fail(e);
        } finally {
            running.descendingMap().values().forEach(Participant::close);
        }
    }
}
