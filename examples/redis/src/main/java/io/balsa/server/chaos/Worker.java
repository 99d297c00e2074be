package io.balsa.server.chaos;

import io.balsa.server.chaos.KeyClient.NotApplied;
import io.balsa.server.chaos.KeyClient.OutcomeUnknown;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes one key after the other, each many times, by SET and by INCR, and reads it in between through another node, which
 * need not have heard of the last write: a linearizable read must give exactly what was acknowledged last. Half of its
 * operations go to the {@link SharedLists} instead. One virtual thread; its histories may be read once it has ended.
 */
final class Worker {

    private static final int NONE = -1;
    private static final long ELSEWHERE_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final String FILLER = "x".repeat(16 * 1024);

    private final int number;
    private final int nodes;
    private final int writesPerKey;
    private final Link writes;
    private final Link reads;
    private final Findings findings;
    private final SharedLists lists;
    private final SharedLists.Caller caller;
    private final SplittableRandom random;
    private final List<KeyHistory> histories = new ArrayList<>();
    private final AtomicInteger awakened = new AtomicInteger(NONE);
    private KeyHistory current;
    private volatile boolean fillsLog;
    private volatile boolean stopped;

    Worker(int number, Workload workload, long seed) {
        List<InetSocketAddress> nodes = workload.nodes;
        KeyClient.Connector connector = workload.connector;
        this.number = number;
        this.nodes = nodes.size();
        this.writesPerKey = connector.writesPerKey();
        this.findings = workload.findings;
        this.lists = workload.lists;
        this.caller = lists.newCaller();
        this.random = new SplittableRandom(seed);
        this.writes = new Link(nodes, connector, number % nodes.size());
        this.reads = new Link(nodes, connector, otherNode());
        this.current = nextKey();
    }

    List<KeyHistory> histories() {
        return histories;
    }

    /** Ends after the present command. Any thread. */
    void stop() {
        stopped = true;
    }

    /** The next read goes to that node, which stood still meanwhile. Any thread. */
    void readFrom(int node) {
        awakened.set(node);
    }

    /** Whether it also writes long values, so that segments fill quickly. Any thread. */
    void fillLog(boolean isOn) {
        fillsLog = isOn;
    }

    void run() {
        try {
            while (!stopped) {
                attempt();
            }
        } catch (RuntimeException e) {
            // A worker that ends early checks nothing: that must not look like success.
            findings.violation("worker " + number + " ended: " + e);
        } finally {
            writes.close();
            reads.close();
        }
    }

    private void attempt() {
        try {
            step();
        } catch (NotApplied e) {
            findings.refusals.increment();
            goElsewhere();
        } catch (OutcomeUnknown e) {
            goElsewhere();
        }
    }

    private void step() throws NotApplied, OutcomeUnknown {
        int node = awakened.getAndSet(NONE);
        if (node != NONE) {
            reads.moveTo(node);
            read();
            findings.awakenedReads.increment();
        } else if (fillsLog && random.nextInt(4) == 0) {
            writes.client().set("filler:" + number, FILLER);
        } else if (random.nextBoolean()) {
            useList(lists.active(random.nextInt(SharedLists.ACTIVE)));
        } else if (random.nextInt(4) == 0) {
            read();
        } else {
            write();
        }
        if (current.acknowledged() >= writesPerKey) {
            current = nextKey();
            reads.moveTo(otherNode());
        }
    }

    private void useList(ListHistory list) throws NotApplied, OutcomeUnknown {
        if (random.nextInt(4) == 0) {
            caller.read(reads.client(), list, "read: ");
            findings.reads.increment();
        } else {
            caller.append(writes.client(), list);
        }
    }

    private void read() throws NotApplied, OutcomeUnknown {
        String problem = current.problemWith(reads.client().get(current.key));
        findings.reads.increment();
        if (problem != null) {
            findings.violation("read: " + problem);
            current = nextKey();
        }
    }

    private void write() throws NotApplied, OutcomeUnknown {
        KeyClient connected = writes.client();
        long next = current.next();
        try {
            if (random.nextBoolean()) {
                connected.set(current.key, Long.toString(next));
            } else {
                long sum = connected.increment(current.key);
                if (sum != next) {
                    findings.violation("increment: " + current.key + " became " + sum + " instead of " + next);
                    histories.remove(current);
                    current = nextKey();
                    return;
                }
            }
            current.onAcknowledged();
            findings.acknowledged.increment();
        } catch (OutcomeUnknown e) {
            findings.doubts.increment();
            current.onDoubt();
            current = nextKey();
            throw e;
        }
    }

    private KeyHistory nextKey() {
        KeyHistory history = new KeyHistory("chaos:" + number + ":" + histories.size());
        histories.add(history);
        return history;
    }

    private void goElsewhere() {
        writes.moveTo(random.nextInt(nodes));
        reads.moveTo(otherNode());
        LockSupport.parkNanos(ELSEWHERE_NS);
    }

    /** Any but the one that is written to, unless there is no other. */
    private int otherNode() {
        return nodes == 1 ? 0 : (writes.node() + 1 + random.nextInt(nodes - 1)) % nodes;
    }
}
