package io.balsa.internal.host;

import io.balsa.internal.client.Completer;
import io.balsa.internal.client.Completions;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** Completes the futures of one group, on a thread that exists only while there are any. */
public final class OnDemandCompleter implements Completions.Consumer {
    /** Turns that resolved calls since the thread began; 0 while there is none. */
    private final AtomicInteger unseenTurns = new AtomicInteger();

    private final AtomicInteger spares = new AtomicInteger();
    private final Completions completions;
    private final Executor threads;
    private final int maxSpares;
    private final boolean mayWait;

    /**
     * @param maxSpares further threads while chains of futures block the first
     * @param mayWait whether {@code threads} are real ones, and not the simulator's
     */
    public OnDemandCompleter(Completions completions, Executor threads, int maxSpares, boolean mayWait) {
        this.completions = completions;
        this.threads = threads;
        this.maxSpares = maxSpares;
        this.mayWait = mayWait;
    }

    @Override
    public void onReady() {
        if (unseenTurns.getAndIncrement() == 0) {
            threads.execute(this::complete);
        }
    }

    private void complete() {
        int seen;
        do {
            seen = unseenTurns.get();
            completions.drain();
        } while (!unseenTurns.compareAndSet(seen, 0));
    }

    @Override
    public void onStuck() {
        if (spares.incrementAndGet() > maxSpares) {
            spares.decrementAndGet();
            return;
        }
        threads.execute(() -> {
            try {
                completions.drain();
            } finally {
                spares.decrementAndGet();
            }
        });
    }

    /** No turn notices a chain that blocks from now on. This starts a thread that does, and that may wait. */
    @Override
    public void end() {
        onReady();
        if (mayWait && !completions.isEmpty()) {
            new Completer(completions, threads, maxSpares).end();
        }
    }
}
