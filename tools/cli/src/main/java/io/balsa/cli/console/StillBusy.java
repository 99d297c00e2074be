package io.balsa.cli.console;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Says on a terminal what a command is doing once it takes longer than two seconds, and from then on now and then. */
public final class StillBusy implements AutoCloseable {
    private static final Duration FIRST = Duration.ofSeconds(2);
    private static final Duration LATER = Duration.ofSeconds(10);

    private final CountDownLatch done = new CountDownLatch(1);

    /**
     * Begins now. Elsewhere than on a terminal, where programs read, it says nothing.
     *
     * @param what for example {@code asking the members}
     */
    public StillBusy(PrintWriter err, String what) {
        if (System.console() != null && System.console().isTerminal()) {
            tell(err, what, FIRST);
        }
    }

    /** For a command whose output is for people wherever it goes. */
    public static StillBusy everywhere(PrintWriter out, String what) {
        return new StillBusy(out, what, FIRST);
    }

    /** As on a terminal. */
    StillBusy(PrintWriter err, String what, Duration first) {
        tell(err, what, first);
    }

    private void tell(PrintWriter err, String what, Duration first) {
        long startNs = System.nanoTime();
        Thread.ofVirtual().name("still-busy").start(() -> {
            for (Duration pause = first; isBusyAfter(pause); pause = LATER) {
                long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
                err.println(what + ", for " + seconds + " s so far");
                err.flush();
            }
        });
    }

    private boolean isBusyAfter(Duration pause) {
        try {
            return !done.await(pause.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            return false;
        }
    }

    @Override
    public void close() {
        done.countDown();
    }
}
