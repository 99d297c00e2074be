package io.balsa.internal.client.remote;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.WARNING;

import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.Completer;
import io.balsa.internal.client.MessageThread;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.eventloop.LoopRunner;
import io.balsa.internal.eventloop.PolledLoop;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.platform.ShutdownLog;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.WarmUpAwareLogger;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;

/** A running remote client: its event loop, turned by a thread of its own or by the caller, and the threads that complete calls. */
public final class Client implements ClientHandle {
    private static final System.Logger LOG = new WarmUpAwareLogger("io.balsa.client.ThreadedClient");
    /** Close timeouts that {@link #close} waits: for calls in flight, for the transport, and one more. */
    private static final int STEPS_OF_CLOSE = 3;

    private final NanoClock clock = SystemNanoClock.INSTANCE;
    private final PendingCalls pendingCalls;
    private final Completer completer;
    private final @Nullable MessageThread messages;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final String name;
    private final long closeTimeoutNs;
    // Exactly one of the two turns the loop.
    private final @Nullable LoopRunner runner;
    private final @Nullable PolledLoop polled;

    private Client(ClientSettings settings, ClientTransport transport, boolean isPolled) {
        long session = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        name = Long.toHexString(session);
        closeTimeoutNs = settings.limits().closeTimeoutNs();
        pendingCalls = new PendingCalls(settings.limits(), clock, (int) session, CallEvents.logged());
        ClientLoop loop = new ClientLoop(settings, transport, pendingCalls, clock, session);
        loop.closeSessionAtEnd();
        completer = new Completer(
                pendingCalls.completions(), settings.limits().backlogs().maxCompleterThreads());
        ClientSettings.Messages wanted = settings.messages();
        messages = wanted == null || settings.isOrdered()
                ? null
                : new MessageThread(wanted.listener(), wanted.queueBytes(), pendingCalls.completions()::ranOutOfMemory);
        if (messages != null) {
            loop.deliverTo(messages);
        }
        runner = isPolled
                ? null
                : new LoopRunner(
                        "balsa-client-" + name,
                        loop,
                        settings.loop(),
                        clock,
                        closeTimeoutNs,
                        settings.times().keepAliveNs(),
                        this::afterLoop);
        polled = isPolled ? new PolledLoop(loop, clock, closeTimeoutNs) : null;
        pendingCalls.connect(runner != null ? runner : polled(), completer);
    }

    /** Starts a client whose loop has a thread of its own. It owns the transport from now on, and closes it. */
    public static Client start(ClientSettings settings, ClientTransport transport) {
        return start(settings, transport, false);
    }

    /** Starts a client whose loop turns only in {@link #poll}. It owns the transport from now on, and closes it. */
    public static Client polled(ClientSettings settings, ClientTransport transport) {
        return start(settings, transport, true);
    }

    private static Client start(ClientSettings settings, ClientTransport transport, boolean isPolled) {
        try {
            Client client = new Client(settings, transport, isPolled);
            client.startThreads();
            return client;
        } catch (RuntimeException e) {
            transport.close();
            throw e;
        }
    }

    private void startThreads() {
        completer.keepThread("balsa-client-completer-" + name);
        if (messages != null) {
            messages.start("balsa-client-messages-" + name);
        }
        if (runner != null) {
            runner.start();
        }
    }

    private void afterLoop() {
        endThreads();
        Throwable failure = runner == null ? null : runner.failure();
        if (failure != null) {
            LOG.log(ERROR, "balsa-client-" + name + " has stopped: " + failure.getMessage(), failure);
        }
    }

    @Override
    public PendingCalls pendingCalls() {
        return pendingCalls;
    }

    @Override
    public int poll() {
        PolledLoop loop = polled();
        try {
            return loop.poll();
        } finally {
            endIfOver(loop);
        }
    }

    @Override
    public int poll(long ns) {
        PolledLoop loop = polled();
        try {
            return loop.poll(ns);
        } finally {
            endIfOver(loop);
        }
    }

    @Override
    public @Nullable Throwable awaitStop() throws InterruptedException {
        if (!isStopped() && (runner != null ? runner.isOnLoop() : polled().isOnLoop())) {
            throw new IllegalStateException(
                    "this thread runs the client's event loop, so awaitStop would deadlock: wait on another thread");
        }
        stopped.await();
        return runner != null ? runner.failure() : polled().failure();
    }

    @Override
    public boolean isStopped() {
        return stopped.getCount() == 0;
    }

    private PolledLoop polled() {
        if (polled == null) {
            throw new IllegalStateException(
                    "this client has a thread of its own; only one built with .polled() is polled");
        }
        return polled;
    }

    @Override
    public void close() {
        if (runner != null ? stop(runner) : stop(polled())) {
            completer.awaitEnd(closeTimeoutNs);
        }
    }

    /** @return whether the loop has ended */
    private boolean stop(LoopRunner own) {
        own.stop();
        if (own.isOnLoop()) {
            return false;
        }
        boolean hasEnded = Interrupts.await(stopped, STEPS_OF_CLOSE * closeTimeoutNs);
        if (!hasEnded) {
            ShutdownLog.write(() -> LOG.log(
                    WARNING,
                    "{0} does not stop: its event loop is blocked, perhaps by an outcome handler",
                    "balsa-client-" + name));
        }
        return hasEnded;
    }

    private boolean stop(PolledLoop loop) {
        try {
            loop.stop();
        } finally {
            endIfOver(loop);
        }
        return loop.hasEnded();
    }

    private void endIfOver(PolledLoop loop) {
        if (loop.isOnLoop() && loop.hasEnded()) {
            endThreads();
        }
    }

    /** The loop has ended: the other threads deliver what is left, and end. */
    private void endThreads() {
        try {
            completer.end();
            if (messages != null) {
                messages.end();
            }
        } finally {
            stopped.countDown();
        }
    }
}
