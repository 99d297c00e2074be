package io.balsa.benchmarks.groups;

import io.balsa.RaftNode;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The callers in a host's process: a closed loop on each of some groups, or an open loop over all of them in turn. */
final class Load {
    private static final long SECOND_NS = 1_000_000_000;
    private static final long OPEN_TICK_NS = 1_000_000;
    /** A closed loop submits from its outcome handler. The thread only replaces commands that failed or were refused. */
    private static final long CLOSED_TICK_NS = 50_000_000;

    private final List<Caller> callers = new ArrayList<>();
    private final Map<String, Long> failures = new ConcurrentHashMap<>();
    private final Ledger ledger;
    private final UnsafeBuffer command;
    private final Thread thread;
    private volatile int window;
    private volatile boolean isStopped;

    /**
     * @param applied commands since the start
     * @param failures commands that were refused or failed, by reason
     * @param longestNs of a command of an open loop
     */
    record Totals(long applied, Map<String, Long> failures, long longestNs) {}

    /** @param window commands in flight for each group; 0 for an open loop of {@code ratePerSec} */
    Load(Map<Integer, RaftNode> groups, Ledger ledger, byte[] command, int window, long ratePerSec) {
        this.ledger = ledger;
        this.command = new UnsafeBuffer(command);
        this.window = window;
        groups.forEach((group, node) -> callers.add(new Caller(group, node)));
        thread = Thread.ofPlatform()
                .name("load")
                .daemon()
                .unstarted(window > 0 ? this::runClosed : () -> runOpen(ratePerSec));
    }

    void start() {
        thread.start();
    }

    private void runClosed() {
        while (!isStopped) {
            for (Caller caller : callers) {
                boolean isTaken = true;
                while (isTaken && caller.inFlight.get() < window) {
                    isTaken = caller.submit(0);
                }
            }
            LockSupport.parkNanos(CLOSED_TICK_NS);
        }
    }

    private void runOpen(long ratePerSec) {
        long beganNs = System.nanoTime();
        long sent = 0;
        while (!isStopped) {
            long dueNs = beganNs + sent * SECOND_NS / ratePerSec;
            if (System.nanoTime() - dueNs < 0) {
                LockSupport.parkNanos(OPEN_TICK_NS);
                continue;
            }
            Caller caller = callers.get((int) (sent++ % callers.size()));
            // A replica that has moved to another host has stopped here.
            if (!caller.node.isStopped() && !caller.submit(dueNs)) {
                failures.merge("refused", 1L, Long::sum);
            }
        }
    }

    Totals totals() {
        return new Totals(
                callers.stream().mapToLong(caller -> caller.applied).sum(),
                Map.copyOf(failures),
                callers.stream().mapToLong(caller -> caller.longestNs).max().orElse(0));
    }

    /** Waits for the outcome of every command, which comes within the submit timeout. */
    Totals stop() throws InterruptedException {
        window = 0;
        isStopped = true;
        thread.join();
        while (callers.stream().anyMatch(caller -> caller.inFlight.get() > 0)) {
            Thread.sleep(10);
        }
        return totals();
    }

    private final class Caller implements OutcomeHandler {
        final AtomicInteger inFlight = new AtomicInteger();
        // Written on the loop of the group; another thread may read them a moment late.
        long applied;
        long longestNs;

        private final int group;
        private final RaftNode node;

        Caller(int group, RaftNode node) {
            this.group = group;
            this.node = node;
        }

        /** @param dueNs 0 for a command that is not timed */
        boolean submit(long dueNs) {
            inFlight.incrementAndGet();
            return replace(dueNs);
        }

        private boolean replace(long dueNs) {
            ledger.onSent(group, 1);
            boolean isTaken = node.submit(command, 0, command.capacity(), dueNs, this);
            if (!isTaken) {
                ledger.onSent(group, -1);
                inFlight.decrementAndGet();
            }
            return isTaken;
        }

        @Override
        public void onApplied(long dueNs, long index, DirectBuffer result, int offset, int length) {
            ledger.onAcknowledged(group, result.getLong(offset));
            applied++;
            if (dueNs != 0) {
                longestNs = Math.max(longestNs, System.nanoTime() - dueNs);
            }
            if (window > 0) {
                replace(0);
            } else {
                inFlight.decrementAndGet();
            }
        }

        @Override
        public void onNotAppended(long dueNs, Reason reason) {
            ledger.onSent(group, -1);
            onFailed("not appended, " + reason);
        }

        @Override
        public void onUnknown(long dueNs, Reason reason) {
            onFailed("unknown, " + reason);
        }

        private void onFailed(String reason) {
            failures.merge(reason, 1L, Long::sum);
            inFlight.decrementAndGet();
        }
    }
}
