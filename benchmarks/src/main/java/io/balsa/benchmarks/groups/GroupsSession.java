package io.balsa.benchmarks.groups;

import io.balsa.RaftNode;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Spreads the commands of a load over the groups of a host, in turn. In a closed loop, each command is repeated from its outcome handler
 * until it fails or the load stops, because one sending thread would be the bottleneck of a thousand groups.
 */
final class GroupsSession implements Session {
    private static final long REST_NS = 50_000_000;

    private final List<Group> groups = new ArrayList<>();
    private final Map<String, Long> failures = new ConcurrentHashMap<>();
    private final AtomicLong longestNs = new AtomicLong();
    private final Ledger ledger;
    private final UnsafeBuffer command;
    private final int window;
    private volatile boolean repeats;
    private int next;

    /**
     * @param applied commands since the start
     * @param failures commands that were refused or failed, by reason
     * @param longestNs of a command of an open loop
     */
    record Totals(long applied, Map<String, Long> failures, long longestNs) {}

    /** @param window commands in flight for each group; 0 for an open loop */
    GroupsSession(Ledger ledger, byte[] command, int window) {
        this.ledger = ledger;
        this.command = new UnsafeBuffer(command);
        this.window = window;
        this.repeats = window > 0;
    }

    synchronized Session connect(Map<Integer, RaftNode> nodes, Replies replies) {
        nodes.forEach((group, node) -> groups.add(new Group(group, node, replies)));
        return this;
    }

    @Override
    public boolean offer(DirectBuffer numbered, int length) {
        for (int tried = 0; tried < groups.size(); tried++) {
            next = (next + 1) % groups.size();
            if (groups.get(next).offer(numbered.getLong(0, ByteOrder.LITTLE_ENDIAN))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean bringsAnswers() {
        return window == 0;
    }

    @Override
    public void rest() {
        LockSupport.parkNanos(REST_NS);
    }

    @Override
    public void poll() {}

    /** Ends the repetition of commands. */
    @Override
    public void close() {
        repeats = false;
    }

    void onLatency(long dueNs, long latencyNs) {
        longestNs.accumulateAndGet(latencyNs, Math::max);
    }

    synchronized Totals totals() {
        return new Totals(
                groups.stream().mapToLong(group -> group.applied).sum(), Map.copyOf(failures), longestNs.get());
    }

    private final class Group implements OutcomeHandler {
        private final AtomicInteger inFlight = new AtomicInteger();
        private final int number;
        private final RaftNode node;
        private final Replies replies;
        // Written on the loop of the group; another thread may read it a moment late.
        private long applied;

        Group(int number, RaftNode node, Replies replies) {
            this.number = number;
            this.node = node;
            this.replies = replies;
        }

        boolean offer(long token) {
            // A replica that has moved to another host has stopped here.
            if (node.isStopped() || window > 0 && inFlight.get() >= window) {
                return false;
            }
            boolean isTaken = submit(token);
            if (!isTaken && window > 0) {
                return false;
            }
            inFlight.incrementAndGet();
            if (!isTaken) {
                onFailed("refused");
            }
            return true;
        }

        private boolean submit(long token) {
            ledger.onSent(number, 1);
            boolean isTaken = node.submit(command, 0, command.capacity(), token, this);
            if (!isTaken) {
                ledger.onSent(number, -1);
            }
            return isTaken;
        }

        @Override
        public void onApplied(long token, long index, DirectBuffer result, int offset, int length) {
            ledger.onAcknowledged(number, result.getLong(offset));
            applied++;
            if (!repeats || !submit(token)) {
                inFlight.decrementAndGet();
                replies.onReply(token);
            }
        }

        @Override
        public void onNotAppended(long token, Reason reason) {
            ledger.onSent(number, -1);
            onFailed("not appended, " + reason);
        }

        @Override
        public void onUnknown(long token, Reason reason) {
            onFailed("unknown, " + reason);
        }

        private void onFailed(String reason) {
            failures.merge(reason, 1L, Long::sum);
            inFlight.decrementAndGet();
            replies.onFailure(reason);
        }
    }
}
