package io.balsa.internal.client;

import io.balsa.internal.eventloop.PolledLoop;

/** A client whose loop is turned by whoever polls it, one thread for all its life. */
final class PolledClient implements Client {
    private final PendingCalls desk;
    private final PolledLoop loop;
    private final Parts parts;
    private final long closeTimeoutNs;

    PolledClient(ClientSettings settings, Parts parts) {
        desk = parts.desk;
        this.parts = parts;
        closeTimeoutNs = settings.limits().closeTimeoutNs();
        loop = new PolledLoop(parts.loop, parts.clock, closeTimeoutNs);
        parts.start(loop);
    }

    @Override
    public PendingCalls desk() {
        return desk;
    }

    /** @throws RuntimeException what ended the loop: every call was told what is known of it */
    @Override
    public int poll() {
        try {
            return loop.poll();
        } finally {
            endIfOver();
        }
    }

    @Override
    public int poll(long ns) {
        try {
            return loop.poll(ns);
        } finally {
            endIfOver();
        }
    }

    @Override
    public void close() {
        try {
            loop.stop();
        } finally {
            endIfOver();
        }
        if (loop.hasEnded()) {
            parts.awaitTold(closeTimeoutNs);
        }
    }

    private void endIfOver() {
        if (loop.isOnLoop() && loop.hasEnded()) {
            parts.end();
        }
    }
}
