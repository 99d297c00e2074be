package io.balsa.testing;

import java.lang.reflect.Method;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;

/** Occupies every carrier of the JDK's scheduler and the common pool, as threads that compute would, without using a processor. */
public final class BusyScheduler implements AutoCloseable {
    private final CountDownLatch released = new CountDownLatch(1);

    public BusyScheduler() throws ReflectiveOperationException {
        Method scheduler = Class.forName("java.lang.VirtualThread").getDeclaredMethod("defaultScheduler");
        scheduler.setAccessible(true);
        occupy((ForkJoinPool) scheduler.invoke(null));
        occupy(ForkJoinPool.commonPool());
    }

    private BusyScheduler(ForkJoinPool pool) {
        occupy(pool);
    }

    /** Leaves the carriers free. */
    public static BusyScheduler ofCommonPool() {
        return new BusyScheduler(ForkJoinPool.commonPool());
    }

    private void occupy(ForkJoinPool pool) {
        CountDownLatch occupied = new CountDownLatch(pool.getParallelism());
        for (int i = Math.max(pool.getParallelism(), pool.getPoolSize()); i > 0; i--) {
            pool.execute(() -> {
                occupied.countDown();
                await(released);
            });
        }
        await(occupied);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        released.countDown();
    }
}
