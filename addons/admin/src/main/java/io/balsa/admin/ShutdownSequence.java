package io.balsa.admin;

import io.balsa.internal.cli.StopOnSignal;
import io.balsa.internal.platform.ShutdownLog;
import io.balsa.spi.Loggers;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;

/** Closes each resource of a process once, and halts the JVM if that takes too long. A signal and a failure may both ask for it. */
final class ShutdownSequence implements AutoCloseable {
    private static final System.Logger LOG = Loggers.getLogger("io.balsa.admin");

    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();
    private final AtomicLong limitNs = new AtomicLong();
    private volatile boolean hasBegun;
    private volatile boolean hasEnded;

    void installHook() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "balsa-stop"));
    }

    /** @param limit what closing it adds to the time that the shutdown may take */
    void addFirst(AutoCloseable resource, Duration limit) {
        limitNs.addAndGet(limit.toNanos());
        resources.addFirst(resource);
        closeIfEnded();
    }

    /** For the admin port, whose probes answer during the shutdown. */
    void addLast(AutoCloseable resource) {
        resources.addLast(resource);
        closeIfEnded();
    }

    /** Does not wait for a shutdown in progress, which may itself wait for the caller. */
    private void closeIfEnded() {
        if (hasEnded) {
            closeEach();
        }
    }

    boolean hasBegun() {
        return hasBegun;
    }

    /** A second caller waits for the first, because the JVM ends when its hook returns. */
    @Override
    public synchronized void close() {
        hasBegun = true;
        closeInTime();
        hasEnded = true;
        // What another thread has added just before that.
        closeInTime();
    }

    private void closeInTime() {
        if (!resources.isEmpty()) {
            StopOnSignal.close(this::closeEach, Duration.ofNanos(limitNs.get()));
        }
    }

    private void closeEach() {
        while (resources.poll() instanceof AutoCloseable resource) {
            try {
                resource.close();
            } catch (Throwable e) {
                String name = resource.getClass().getName();
                ShutdownLog.write(() -> LOG.log(System.Logger.Level.ERROR, "closing " + name + " failed", e));
            }
        }
    }
}
