package io.balsa.benchmarks.load;

import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.agrona.collections.LongArrayList;
import org.agrona.collections.LongLongConsumer;
import org.jspecify.annotations.Nullable;

/** Runs a {@link Sender} on a thread of its own whatever happens to the nodes, counts failures, and notes when each answer came. */
public final class SteadyLoad implements Replies, AutoCloseable {
    private static final long PAUSE_NS = 1_000_000;
    private static final long PATIENCE_NS = 120_000_000_000L;

    private final Pace pace;
    private final Recording recording = new Recording();
    private final LongArrayList answerNs = new LongArrayList();
    private final Thread thread;
    private final LongLongConsumer onLatency;
    private volatile long firstDueNs;
    private long answered;
    private long lost;
    private volatile boolean drains;
    private volatile boolean ended;
    private volatile @Nullable Exception failure;

    /** Starts. In an open loop, {@code onLatency} gets for one answer at a time how long after the first its command was due, and its latency. */
    public SteadyLoad(Pace pace, int payload, Connector connector, LongLongConsumer onLatency) {
        // Commands that a peer drops silently must not fill the window of an open loop.
        this.pace = pace.isOpen() ? new Pace(Integer.MAX_VALUE, pace.ratePerSec(), 1) : pace;
        this.onLatency = onLatency;
        this.thread = Thread.ofPlatform().name("benchmark-load").start(() -> run(connector, payload));
    }

    /** Starts an open loop. {@code payload}: bytes of a command, 8 or more. */
    public static SteadyLoad start(long ratePerSec, int payload, Connector connector) {
        return new SteadyLoad(Pace.open(ratePerSec), payload, connector, (dueNs, latencyNs) -> {});
    }

    private void run(Connector connector, int payload) {
        try (Session session = connector.connect(this)) {
            Sender sender = new Sender(session, recording, payload);
            firstDueNs = System.nanoTime();
            sender.runUntil(() -> ended, pace, firstDueNs);
            if (drains) {
                sender.awaitAll();
            }
        } catch (Exception e) {
            failure = e;
        }
    }

    @Override
    public synchronized void onReply(long token) {
        answered++;
        long nowNs = System.nanoTime();
        answerNs.addLong(nowNs);
        if (pace.isOpen()) {
            onLatency.accept(pace.dueNs(token), nowNs - dueAtNs(token));
        }
        recording.onReply(token);
    }

    @Override
    public synchronized void onFailure(String why) {
        lost++;
        recording.onToleratedFailure(why);
    }

    @Override
    public void onWrongAnswer(String what) {
        failure = new IllegalStateException(what);
    }

    /** Time since the first command was due. Valid after the first answer. */
    public long elapsedNs() {
        return System.nanoTime() - firstDueNs;
    }

    /** When a command of an open loop was due, by {@link System#nanoTime}. */
    public long dueAtNs(long token) {
        return firstDueNs + pace.dueNs(token);
    }

    /** Commands that were answered. */
    public synchronized long answered() {
        return answered;
    }

    /** Commands of which the client said that they failed, or that it does not know. */
    public synchronized long lost() {
        return lost;
    }

    /** When answers came from {@code sinceNs} on, by {@link System#nanoTime}, with the last one before; what is older is forgotten. */
    public synchronized List<Long> answersNs(long sinceNs) {
        List<Long> found = new ArrayList<>();
        long before = 0;
        for (int at = 0; at < answerNs.size(); at++) {
            long ns = answerNs.getLong(at);
            if (ns - sinceNs >= 0) {
                found.add(ns);
            } else {
                before = ns;
            }
        }
        if (before != 0) {
            found.addFirst(before);
        }
        answerNs.clear();
        found.forEach(answerNs::addLong);
        return found;
    }

    /** Waits until so many more were answered. */
    public void awaitAnswers(long more) {
        long enough = answered() + more;
        long beganNs = System.nanoTime();
        while (answered() < enough) {
            requireAlive();
            if (System.nanoTime() - beganNs > PATIENCE_NS) {
                throw new IllegalStateException("no answers came for two minutes");
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Waits until an open loop has the outcomes of as many commands as are due by that {@link #elapsedNs}. */
    public void awaitDueBy(long elapsedNs) {
        while (answered() + lost() < pace.commandsIn(elapsedNs)) {
            awaitAnswers(1);
        }
    }

    /** Stops sending, waits for the outcome of every command, and closes. */
    public void drain() throws InterruptedException {
        drains = true;
        close();
    }

    /** @throws IllegalStateException when the client failed, or had a wrong answer */
    void requireAlive() {
        Exception cause = failure;
        if (cause != null) {
            throw new IllegalStateException("the client failed", cause);
        }
    }

    /**
     * Ends the client, whatever is under way.
     *
     * @throws IllegalStateException when it failed, or had a wrong answer
     */
    @Override
    public void close() throws InterruptedException {
        ended = true;
        thread.join();
        requireAlive();
    }
}
