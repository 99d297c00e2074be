package io.balsa.benchmarks.load;

import io.balsa.benchmarks.peer.Session;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The load generator of all benchmarks: sends commands through one session, in a closed or an open loop. It shares the processors with
 * what it measures, so it yields or sleeps while it has nothing to do. {@link LoadClient} measures it, and {@link SteadyLoad} runs it in
 * the background. One thread.
 */
public final class Sender {
    private static final long PATIENCE_NS = 30_000_000_000L;
    /** Longest sleep: where a peer takes nothing although there is room, no answer has to come. */
    private static final long REST_NS = 1_000_000;
    /** Of the time of an open loop: who is later than that at its end has not kept the rate. */
    private static final long HOPELESS_SHARE = 4;

    /** The longest sleep of an open loop whose answers have to be polled. */
    private static final long POLL_NS = 50_000;

    private final Session session;
    private final Recording recording;
    private final UnsafeBuffer command;
    private final int payload;
    private long stretchNs = Long.MAX_VALUE;
    private Consumer<Histogram> onStretch = latencies -> {};
    private long sent;
    // Of the next command of a closed loop: refused at first, it was due all the same.
    private boolean wasRefused;

    Sender(Session session, Recording recording, int payload) {
        this.session = session;
        this.recording = recording;
        this.payload = payload;
        this.command = new UnsafeBuffer(ByteBuffer.allocateDirect(Math.max(payload, Long.BYTES)));
    }

    /** From now on the latencies of every stretch of that length are told while an open loop goes on. */
    void tellEvery(long ns, Consumer<Histogram> listener) {
        stretchNs = ns;
        onStretch = listener;
    }

    /**
     * Sends for that long, and waits for the last answer.
     *
     * @throws CommandsLostException when a command was lost or refused
     */
    public void run(Pace pace, long ns) {
        wasRefused = false;
        long beginNs = System.nanoTime();
        if (pace.isOpen()) {
            sendAllDue(pace, ns);
        } else {
            while (System.nanoTime() - beginNs < ns) {
                sendWindow(pace.window());
            }
        }
        awaitAll();
    }

    /** Sends until it is stopped, however late it is. */
    void runUntil(BooleanSupplier isStopped, Pace pace, long beginNs) {
        long firstToken = sent;
        while (!isStopped.getAsBoolean()) {
            if (!pace.isOpen()) {
                sendWindow(pace.window());
            } else if (!sendDue(pace, firstToken, beginNs, Long.MAX_VALUE, System.nanoTime() + REST_NS) & !take()) {
                awaitDue(beginNs + pace.dueNs(sent - firstToken));
            }
        }
    }

    /** Waits until fewer commands than {@code window} are in flight, and sends one that is not timed. */
    public void sendOne(int window) {
        awaitAnswers(sent - window + 1);
        while (!send()) {
            take();
            session.rest();
        }
    }

    private void sendWindow(int window) {
        long answered = recording.answered();
        boolean worked = false;
        for (long room = window - (sent - answered); room > 0 && sendNext(); room--) {
            worked = true;
        }
        if (!take() && !worked) {
            rest(answered);
        }
    }

    private boolean sendNext() {
        if (!wasRefused && recording.isTimed(sent)) {
            recording.due(sent, System.nanoTime());
        }
        wasRefused = !send();
        return !wasRefused;
    }

    /**
     * Sends every command that is due within that time, those too that are late by then: to leave them out would leave out
     * the longest latencies. Gives up where so many are late that the rate was not achieved anyway.
     */
    private void sendAllDue(Pace pace, long ns) {
        long beginNs = System.nanoTime();
        long hopelessNs = ns + ns / HOPELESS_SHARE;
        long commands = pace.commandsIn(ns);
        long firstToken = sent;
        long toldNs = beginNs;
        for (long nowNs = beginNs;
                sent - firstToken < commands && nowNs - beginNs < hopelessNs;
                nowNs = System.nanoTime()) {
            if (!sendDue(pace, firstToken, beginNs, commands, beginNs + hopelessNs) & !take()) {
                awaitDue(beginNs + pace.dueNs(sent - firstToken));
            }
            if (nowNs - toldNs >= stretchNs) {
                onStretch.accept(recording.latencies());
                toldNs += stretchNs;
            }
        }
    }

    /** Sleeps, to leave the processors to the nodes. It wakes some 50 µs late, which counts toward the latency of every peer. */
    private void awaitDue(long dueNs) {
        long leftNs = Math.max(1, dueNs - System.nanoTime());
        LockSupport.parkNanos(this, session.bringsAnswers() ? leftNs : Math.min(leftNs, POLL_NS));
    }

    private boolean sendDue(Pace pace, long firstToken, long beginNs, long commands, long endNs) {
        boolean worked = false;
        for (long n = sent - firstToken; n < commands && sent - recording.answered() < pace.window(); n++) {
            long dueNs = beginNs + pace.dueNs(n);
            long nowNs = System.nanoTime();
            recording.due(sent, dueNs);
            if (dueNs - nowNs > 0 || nowNs - endNs >= 0 || !send()) {
                break;
            }
            worked = true;
        }
        return worked;
    }

    private boolean send() {
        command.putLong(0, sent, ByteOrder.LITTLE_ENDIAN);
        if (!session.offer(command, payload)) {
            return false;
        }
        sent++;
        return true;
    }

    /** @return whether answers came */
    private boolean take() {
        long before = recording.answered();
        session.poll();
        recording.requireSound();
        return recording.answered() != before;
    }

    /** Nothing to do but to wait for more answers than so many. */
    private void rest(long answered) {
        if (session.bringsAnswers() && !session.staysAwake()) {
            recording.sleepUntilMoreThan(answered, REST_NS);
        } else {
            session.rest();
        }
    }

    /** Waits until no command is in flight. */
    public void awaitAll() {
        awaitAnswers(sent);
        recording.requireSound();
    }

    private void awaitAnswers(long count) {
        if (recording.answered() >= count) {
            return;
        }
        long beginNs = System.nanoTime();
        for (long answered = recording.answered(); answered < count; answered = recording.answered()) {
            if (!take()) {
                rest(answered);
            }
            if (System.nanoTime() - beginNs > PATIENCE_NS) {
                throw new CommandsLostException(
                        (sent - recording.answered()) + " of " + sent + " commands were never answered");
            }
        }
    }

    /** Commands sent, ever. */
    long sent() {
        return sent;
    }
}
