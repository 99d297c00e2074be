package io.balsa.internal.eventloop;

import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Work that may wait, done elsewhere, and what the loop does with its result. Loop thread. */
public final class Errands {
    private final ConcurrentLinkedQueue<Runnable> results = new ConcurrentLinkedQueue<>();
    private final Executor elsewhere;
    private volatile Runnable wakeup = () -> {};

    /** @param elsewhere runs each errand on a thread that may wait; a simulator at a time of its choice */
    public Errands(Executor elsewhere) {
        this.elsewhere = elsewhere;
    }

    /** How a loop that sleeps hears of a result. Before the loop starts. */
    public void onResult(Runnable wake) {
        wakeup = wake;
    }

    /**
     * Has something done.
     *
     * @param then   takes the result, in a later turn
     * @param failed takes what the work threw instead
     */
    public <T> void send(Callable<T> work, Consumer<T> then, Consumer<Throwable> failed) {
        elsewhere.execute(() -> {
            results.add(outcome(work, then, failed));
            wakeup.run();
        });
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
