package io.balsa.internal.runtime;

import io.balsa.internal.platform.FailureLog;
import io.balsa.internal.platform.Interrupts;
import io.balsa.spi.Backoff;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs an application's tasks while a replica leads. The loop only publishes its term. Each task has a supervising thread that starts and
 * interrupts it, because an interrupt can close a channel, which may block. Any thread.
 */
public final class LeaderTasks {
    private static final FailureLog LOG = new FailureLog("io.balsa.node");
    private static final long FIRST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LONGEST_PAUSE_NS = TimeUnit.SECONDS.toNanos(5);

    private final List<Supervisor> supervisors = new CopyOnWriteArrayList<>();
    private volatile long ledTerm;
    private volatile boolean isEnded;

    /** As {@code RaftNode.LeaderTask}. */
    public interface Task {
        void run(long term) throws Exception;
    }

    /** @param term that the replica leads; 0 if it does not */
    public void lead(long term) {
        ledTerm = term;
        supervisors.forEach(Supervisor::wake);
    }

    /** @param closeTimeoutNs how long closing the result waits for the task */
    public Supervisor start(String name, Task task, long closeTimeoutNs) {
        Supervisor supervisor = new Supervisor(name, task, closeTimeoutNs);
        supervisors.add(supervisor);
        supervisor.thread.start();
        return supervisor;
    }

    /** Stops all tasks for good, also later ones. Does not wait. */
    void end() {
        isEnded = true;
        lead(0);
    }

    void awaitEnd(long timeoutNs) {
        long deadlineNs = System.nanoTime() + timeoutNs;
        supervisors.forEach(supervisor -> supervisor.awaitEnd(deadlineNs - System.nanoTime()));
    }

    /** Runs one task, at most once at a time. */
    public final class Supervisor implements AutoCloseable {
        private final String name;
        private final Task task;
        private final long closeTimeoutNs;
        private final Thread thread;
        private final CountDownLatch ended = new CountDownLatch(1);
        private final Backoff pause = new Backoff(FIRST_PAUSE_NS, LONGEST_PAUSE_NS);
        private String lastFailure = "";
        private long repeats;
        private volatile long finishedTerm;
        private volatile @Nullable Throwable failure;
        private volatile @Nullable Thread worker;
        private volatile boolean isClosed;

        private Supervisor(String name, Task task, long closeTimeoutNs) {
            this.name = name;
            this.task = task;
            this.closeTimeoutNs = closeTimeoutNs;
            thread = Thread.ofVirtual().name("balsa-supervisor-" + name).unstarted(this::supervise);
        }

        private void supervise() {
            while (!isClosed && !isEnded) {
                long term = ledTerm;
                if (term == 0 || term == finishedTerm) {
                    LockSupport.park();
                } else if (!pause.isDue(System.nanoTime())) {
                    LockSupport.parkNanos(pause.leftNs(System.nanoTime()));
                } else {
                    try {
                        runIn(term);
                    } catch (OutOfMemoryError e) {
                        pause.failed(System.nanoTime());
                    }
                }
            }
            supervisors.remove(this);
            ended.countDown();
        }

        private void runIn(long term) {
            CountDownLatch done = new CountDownLatch(1);
            failure = null;
            Thread running = Thread.ofVirtual().name("balsa-task-" + name).unstarted(() -> work(term, done));
            worker = running;
            running.start();
            while (done.getCount() > 0 && isWanted(term)) {
                LockSupport.park();
            }
            for (long interrupts = 1; done.getCount() > 0; interrupts++) {
                running.interrupt();
                if (!Interrupts.await(done, LONGEST_PAUSE_NS)) {
                    LOG.warn("the task " + name + " should have stopped, but ignores its interrupt", interrupts);
                }
            }
            if (failure instanceof Throwable thrown && isWanted(term)) {
                onFailed(thrown);
            }
        }

        private void work(long term, CountDownLatch done) {
            try {
                task.run(term);
                finishedTerm = term;
            } catch (Throwable e) {
                failure = e;
            } finally {
                done.countDown();
                wake();
            }
        }

        private void onFailed(Throwable thrown) {
            pause.resetIfQuiet(System.nanoTime());
            String text = thrown.toString();
            repeats = pause.pauseNs() > 0 && text.equals(lastFailure) ? repeats + 1 : 1;
            lastFailure = text;
            pause.failed(System.nanoTime());
            LOG.failed("the task " + name + " has failed, and starts again", repeats, thrown);
        }

        /** Whether the replica still leads that term, and the task is not closed. */
        public boolean isWanted(long term) {
            return ledTerm == term && !isClosed && !isEnded;
        }

        private void wake() {
            LockSupport.unpark(thread);
        }

        private void awaitEnd(long timeoutNs) {
            if (!Thread.currentThread().equals(worker)) {
                Interrupts.await(ended, timeoutNs);
            }
        }

        @Override
        public void close() {
            isClosed = true;
            wake();
            awaitEnd(closeTimeoutNs);
        }
    }
}
