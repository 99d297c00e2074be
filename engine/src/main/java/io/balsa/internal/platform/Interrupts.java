package io.balsa.internal.platform;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The interrupt status of a thread while it works for a node or a client. Aeron's agents stop for good in a thread that is
 * interrupted, and a file channel closes: so nothing below sees the status, and whoever owns the thread has it back afterwards.
 * For one thread.
 */
public final class Interrupts {
    private boolean isInterrupted;

    /** Takes the status from the present thread. */
    public void putAside() {
        if (Thread.interrupted()) {
            isInterrupted = true;
        }
    }

    /** Gives the present thread back what was taken. */
    public void giveBack() {
        if (isInterrupted) {
            isInterrupted = false;
            Thread.currentThread().interrupt();
        }
    }

    /** Does something that an interrupt must not break off: it is told afterwards. */
    public static <T> T without(Supplier<T> work) {
        Interrupts interrupts = new Interrupts();
        interrupts.putAside();
        try {
            return work.get();
        } finally {
            interrupts.giveBack();
        }
    }

    /** Waits, also in a thread that is interrupted. @return false when the time came first */
    public static boolean await(CountDownLatch latch, long timeoutNs) {
        Interrupts interrupts = new Interrupts();
        long deadlineNs = System.nanoTime() + timeoutNs;
        try {
            while (true) {
                interrupts.putAside();
                try {
                    return latch.await(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupts.isInterrupted = true;
                }
            }
        } finally {
            interrupts.giveBack();
        }
    }
}
