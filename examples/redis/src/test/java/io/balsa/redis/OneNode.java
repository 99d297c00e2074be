package io.balsa.redis;

import io.balsa.api.Command;
import io.balsa.api.Member;
import io.balsa.api.MemberStatus;
import io.balsa.api.Membership;
import io.balsa.api.NodeStatus;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.RoleName;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.internal.statemachine.Service;
import io.balsa.redis.store.Draft;
import io.balsa.redis.store.KeyValueStore;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.Subscribers;
import io.balsa.redis.store.Users;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A node of a cluster of one without journal or network: a queue and a loop. Queries are answered ahead of commands that wait,
 * as linearizability allows, so that a server that relies on luck for its order fails here.
 */
final class OneNode implements Replicated, AutoCloseable {
    private static final int QUEUE_LENGTH = 4096;

    final KeyValueStore store = new KeyValueStore(1 << 20, 1 << 14);
    private final ArrayBlockingQueue<Submitted> commands = new ArrayBlockingQueue<>(QUEUE_LENGTH);
    private final ArrayBlockingQueue<Submitted> queries = new ArrayBlockingQueue<>(QUEUE_LENGTH);
    private final Thread loop = Thread.ofPlatform().daemon().name("one-node").unstarted(this::run);
    private final ResultBuffer result = new ResultBuffer(Integer.MAX_VALUE);
    private final Service service = Service.of(store);
    private long index;

    /** What happens to a command instead of being applied; null for nothing. */
    volatile Function<byte[], @Nullable Fate> fate = request -> null;

    /** The cluster's time; timers that are due fire at once, and before the next command or read. */
    volatile long timeMs = 1_700_000_000_123L;

    /** Of the operations that the node says it knows. */
    volatile int version = Operation.VERSION;

    /** How many of the next queries are taken, and refused by the loop. */
    final AtomicInteger congested = new AtomicInteger();

    /** What the node reports as its users until it has answered a query, as if it lagged; null for the store's. */
    volatile @Nullable Users staleUsers;

    volatile @Nullable Credentials credentials;
    volatile List<Member> members = List.of(new Member(1, "localhost:1", 1));
    volatile boolean paused;
    volatile boolean full;

    /** Results of commands beyond this length are missing, as after a retry at a leader that has dropped them. */
    volatile int longestResult = Integer.MAX_VALUE;

    private volatile boolean closed;
    private final AtomicLong rounds = new AtomicLong();

    /** An outcome other than applied. */
    record Fate(boolean unknown, Reason reason) {}

    private record Submitted(byte[] request, long correlationId, OutcomeHandler handler) {}

    OneNode() {
        loop.start();
    }

    @Override
    public boolean submit(DirectBuffer request, int offset, int length, long correlationId, OutcomeHandler handler) {
        return !full && commands.offer(copy(request, offset, length, correlationId, handler));
    }

    @Override
    public boolean query(DirectBuffer request, int offset, int length, long correlationId, OutcomeHandler handler) {
        return !full && queries.offer(copy(request, offset, length, correlationId, handler));
    }

    @Override
    public Users users() {
        Users stale = staleUsers;
        return stale == null ? store.users() : stale;
    }

    @Override
    public @Nullable Credentials credentials() {
        return credentials;
    }

    int waitingQueries() {
        return queries.size();
    }

    /** Returns when the loop takes nothing more. A round that has begun may have read {@link #paused} already. */
    void pause() {
        paused = true;
        long round = rounds.get();
        while (rounds.get() == round && loop.isAlive()) {
            Thread.yield();
        }
    }

    /** Whether a command with this operation waits for the loop. */
    boolean isWaiting(byte operation) {
        return commands.stream().anyMatch(command -> command.request[0] == operation);
    }

    @Override
    public void tell(Subscribers subscribers) {
        store.tell(subscribers);
    }

    @Override
    public void copy(Iterable<byte[]> keys, Draft into) {
        store.copyTo(into, keys);
    }

    @Override
    public NodeStatus status() {
        Membership membership = Membership.of(members);
        return new NodeStatus(
                1,
                RoleName.LEADER,
                1,
                1,
                1,
                1,
                index,
                index,
                index,
                index,
                "memory",
                membership,
                List.of(),
                List.of(
                        new MemberStatus(1, true, 0, 0, MemberStatus.UNKNOWN, false),
                        new MemberStatus(2, false, MemberStatus.UNKNOWN, 7, MemberStatus.UNKNOWN, false)),
                NodeStatus.Security.OFF,
                NodeStatus.Divergence.NONE,
                false);
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        loop.join();
    }

    private static Submitted copy(
            DirectBuffer request, int offset, int length, long correlationId, OutcomeHandler handler) {
        byte[] bytes = new byte[length];
        request.getBytes(offset, bytes);
        return new Submitted(bytes, correlationId, handler);
    }

    private void run() {
        while (!closed) {
            rounds.incrementAndGet();
            Submitted query = paused ? null : queries.poll();
            Submitted command = paused || query != null ? null : commands.poll();
            if (query != null && congested.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                query.handler.onNotAppended(query.correlationId, Reason.BUSY);
            } else if (query != null) {
                staleUsers = null;
                fireDueTimers();
                result.reset();
                store.query(new UnsafeBuffer(query.request), 0, query.request.length, result);
                query.handler.onApplied(query.correlationId, index, result.bytes(), 0, result.length());
            } else if (command != null) {
                apply(command);
            } else if (paused || !fireDueTimers()) {
                Thread.onSpinWait();
            }
        }
    }

    private boolean fireDueTimers() {
        boolean due = service.nextTimerMs() <= timeMs;
        if (due) {
            service.reach(++index, timeMs);
        }
        return due;
    }

    private void apply(Submitted command) {
        Fate instead = fate.apply(command.request);
        if (instead == null) {
            if (command.request[0] == Operation.INTRODUCE) {
                // Behind the operation and the node's id, which are a byte each.
                command.request[2] = (byte) version;
            }
            result.reset();
            Entry entry = new Entry(++index, timeMs, new UnsafeBuffer(command.request));
            service.reach(index, entry.clusterTimeMs);
            service.apply(entry, result);
            if (result.length() > longestResult) {
                command.handler.onResultTooLong(command.correlationId, index, result.length());
            } else {
                command.handler.onApplied(command.correlationId, index, result.bytes(), 0, result.length());
            }
        } else if (instead.unknown) {
            command.handler.onUnknown(command.correlationId, instead.reason);
        } else {
            command.handler.onNotAppended(command.correlationId, instead.reason);
        }
    }

    private record Entry(long index, long clusterTimeMs, DirectBuffer buffer) implements Command {
        @Override
        public long term() {
            return 1;
        }

        @Override
        public long session() {
            return 0;
        }

        @Override
        public long sequence() {
            return 0;
        }

        @Override
        public int offset() {
            return 0;
        }

        @Override
        public int length() {
            return buffer.capacity();
        }
    }
}
