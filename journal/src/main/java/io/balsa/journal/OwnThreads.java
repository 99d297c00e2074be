package io.balsa.journal;

import io.balsa.spi.HelperThreads;
import io.balsa.spi.ReplicationThreads;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Syncs, reads and deletes on platform threads. They block in the kernel, and the application may keep all carriers of virtual threads busy. */
final class OwnThreads implements JournalThreads {
    private static final String TASK_THREAD = "balsa-journal-read";
    private static final long IDLE_SECONDS = 1;

    private final Thread thread;
    private final ThreadPoolExecutor pool = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            body -> newThread(ReplicationThreads.named(TASK_THREAD), body));
    private final Set<Thread> tasks = ConcurrentHashMap.newKeySet();
    private volatile Sync sync = Idle.INSTANCE;
    private volatile boolean parked;
    private volatile boolean stopping;

    OwnThreads(int nodeId) {
        this.thread = ReplicationThreads.named("balsa-journal-sync-" + nodeId).newThread(supervised(this::run));
    }

    @Override
    public void start(Sync work) {
        sync = work;
        thread.start();
    }

    @Override
    public void wake() {
        if (parked) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void execute(Runnable work) {
        Runnable task = supervised(work);
        try {
            pool.execute(task);
        } catch (OutOfMemoryError | RejectedExecutionException noThread) {
            // The process is at its limit of threads, or the journal is closing. A late task is better than none.
            tasks.removeIf(failed -> failed.getState() == Thread.State.NEW);
            newThread(Thread.ofVirtual().name(TASK_THREAD).factory(), task).start();
        }
    }

    private Runnable supervised(Runnable work) {
        return HelperThreads.reportingTo(failure -> sync.onThreadFailure(failure), work);
    }

    private Thread newThread(ThreadFactory factory, Runnable task) {
        Thread created = factory.newThread(() -> {
            try {
                task.run();
            } finally {
                tasks.remove(Thread.currentThread());
            }
        });
        tasks.add(created);
        return created;
    }

    private void run() {
        while (!stopping || sync.hasWork()) {
            if (sync.hasWork()) {
                sync.syncOnce();
            } else {
                parkUnlessThereIsWork();
            }
        }
    }

    private void parkUnlessThereIsWork() {
        parked = true;
        if (!sync.hasWork() && !stopping) {
            LockSupport.park(this);
        }
        parked = false;
    }

    @Override
    public boolean stop(long timeoutNs) {
        stopping = true;
        LockSupport.unpark(thread);
        long deadline = System.nanoTime() + timeoutNs;
        boolean ended = Joining.within(thread, timeoutNs);
        HelperThreads.shutDown(pool);
        // Whoever opens the directory next must not find files that are still deleted.
        for (Thread task : tasks) {
            ended &= Joining.within(task, deadline - System.nanoTime());
        }
        return ended;
    }

    private enum Idle implements Sync {
        INSTANCE;

        @Override
        public boolean hasWork() {
            return false;
        }

        @Override
        public void begin() {}

        @Override
        public void complete() {}
    }
}
