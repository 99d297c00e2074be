package io.balsa.internal.eventloop;

import io.balsa.internal.platform.WaitingThreads;
import io.balsa.spi.HelperThreads;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.agrona.LangUtil;

/** Runs blocking work off the loop, and hands each result back to the loop. Loop thread. */
public final class BackgroundTasks {
    private final ConcurrentLinkedQueue<Runnable> results = new ConcurrentLinkedQueue<>();
    private final Executor executor;
    private volatile Runnable wakeup = () -> {};

    /** @param executor runs each task on a thread that may block; the simulator runs it at a time of its choice */
    public BackgroundTasks(Executor executor) {
        this.executor = executor;
    }

    /** Sets what wakes a sleeping loop when a result is ready. Before the loop starts. */
    public void onResult(Runnable wake) {
        wakeup = wake;
    }

    /**
     * Starts a task.
     *
     * @param then   takes the result, in a later turn
     * @param failed takes what the work threw instead
     */
    public <T> void submit(Callable<T> work, Consumer<T> then, Consumer<Throwable> failed) {
        executor.execute(HelperThreads.reportingTo(this::failLoop, () -> post(outcome(work, then, failed))));
    }

    /** A result was lost, and the loop would wait for it forever. */
    private void failLoop(Throwable cause) {
        post(() -> LangUtil.rethrowUnchecked(cause));
    }

    /** Runs an action in a later turn. Any thread. */
    public void post(Runnable action) {
        results.add(action);
        wakeup.run();
    }

    /** Whether a task would have to wait for a thread. */
    public boolean isSaturated() {
        return WaitingThreads.isSaturated(executor);
    }

    private static <T> Runnable outcome(Callable<T> work, Consumer<T> then, Consumer<Throwable> failed) {
        try {
            T result = work.call();
            return () -> then.accept(result);
        } catch (Throwable e) {
            return () -> failed.accept(e);
        }
    }

    /** Takes the results that are there. @return how many */
    public int poll() {
        int count = 0;
        for (Runnable result = results.poll(); result != null; result = results.poll()) {
            result.run();
            count++;
        }
        return count;
    }
}
