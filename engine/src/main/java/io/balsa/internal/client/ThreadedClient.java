package io.balsa.internal.client;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.WARNING;

import io.balsa.internal.eventloop.LoopRunner;
import io.balsa.internal.platform.Interrupts;
import java.util.concurrent.CountDownLatch;

/** A client whose loop has a thread of its own. */
final class ThreadedClient implements Client {
    private static final System.Logger LOG = System.getLogger("io.balsa.client.ThreadedClient");
    /** Calls under way, the transport, and one more. */
    private static final int STEPS_OF_CLOSE = 3;

    private final PendingCalls desk;
    private final LoopRunner runner;
    private final Parts parts;
    private final Thread loopThread;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final long closeTimeoutNs;

    ThreadedClient(ClientSettings settings, Parts parts) {
        closeTimeoutNs = settings.limits().closeTimeoutNs();
        desk = parts.desk;
        this.parts = parts;
        runner = new LoopRunner(parts.loop, settings.loop(), parts.clock, closeTimeoutNs);
        loopThread = LoopRunner.thread(settings.loop())
                .name("balsa-client-" + parts.name)
                .unstarted(this::runLoop);
        parts.start(runner);
        loopThread.start();
    }

    @Override
    public PendingCalls desk() {
        return desk;
    }

    @Override
    public int poll() {
        throw new IllegalStateException("this client has a thread of its own; only one built with .polled() is polled");
    }

    @Override
    public int poll(long ns) {
        return poll();
    }

    @Override
    public void close() {
        runner.stop();
        if (Thread.currentThread() == loopThread) {
            return;
        }
        if (!Interrupts.await(stopped, STEPS_OF_CLOSE * closeTimeoutNs)) {
            LOG.log(
                    WARNING,
                    "{0} does not stop: its loop is held up, perhaps by an outcome handler",
                    loopThread.getName());
            return;
        }
        parts.awaitTold(closeTimeoutNs);
    }

    private void runLoop() {
        try {
            runner.run();
        } finally {
            parts.end();
            stopped.countDown();
            Throwable failure = runner.failure();
            if (failure != null) {
                LOG.log(ERROR, loopThread.getName() + " has stopped: " + failure.getMessage(), failure);
            }
        }
    }
}
