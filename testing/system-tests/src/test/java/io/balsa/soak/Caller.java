package io.balsa.soak;

import io.balsa.RaftClient;
import io.balsa.soak.SoakService.Append;
import io.balsa.soak.SoakService.Query;
import io.balsa.soak.SoakService.ReadList;
import io.balsa.soak.SoakService.Reply;
import io.balsa.soak.SoakService.Request;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;

/** One place in the crowd of clients: a thread that opens a client, calls with it for a while, closes it, and opens the next. */
final class Caller implements Runnable {
    /** The first clients are never closed, so that a leak inside a client shows. */
    private static final int PERMANENT = 10;

    /** The first of those call often, so that faults meet calls in flight. The others mostly sleep, which costs little. */
    private static final int BUSY = 2;

    private static final int BUSY_PAUSE_MS = 400;
    private static final int MAX_PAUSE_MS = 16_000;
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final int MAX_CALLS = 50;
    private static final int MAX_PADDING = 8000;

    /** Short, so that faults cause unknown outcomes. */
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    private final Supplier<RaftClient.Builder> settings;
    private final OutcomeChecker checker;
    private final Lock running;
    private final int number;
    private final Semaphore wakeUps = new Semaphore(0);
    private final SplittableRandom random = new SplittableRandom();
    private final long createdNs = System.nanoTime();
    private volatile long servedNs = createdNs;

    /** @param running held during each call, and while a client reads its certificate */
    Caller(Supplier<RaftClient.Builder> settings, OutcomeChecker checker, Lock running, int number) {
        this.settings = settings;
        this.checker = checker;
        this.running = running;
        this.number = number;
    }

    /** Whether a call that began after that time has succeeded. */
    boolean isServedSince(long timeNs) {
        return servedNs - timeNs > 0;
    }

    boolean isNew() {
        return !isServedSince(createdNs);
    }

    @Override
    public void run() {
        while (true) {
            RaftClient client = whileRunning(() -> settings.get().start());
            use(SoakService.PROTOCOL.client(client));
            if (random.nextInt(4) == 0) {
                client.closeKeepingSession(); // as after a crash, the session has to expire
            } else {
                client.close();
            }
        }
    }

    /** Only successes count towards a client's lifetime, so that one that is stuck is not replaced. */
    private void use(TypedClient<Request, Query, Reply> client) {
        long left = number < PERMANENT ? Long.MAX_VALUE : 1 + random.nextInt(MAX_CALLS);
        while (left > 0) {
            long startNs = System.nanoTime();
            boolean isRead = random.nextInt(4) == 0;
            // A failed call is followed by one of its kind, so that reads cannot hide that commands are stuck.
            while (!whileRunning(() -> isRead ? read(client) : append(client))) {
                Waits.pause(RETRY_PAUSE);
            }
            servedNs = startNs;
            left--;
            rest();
        }
    }

    /** Ends the present or the next pause between two calls. */
    void wakeUp() {
        wakeUps.release();
    }

    private void rest() {
        try {
            var _ = wakeUps.tryAcquire(
                    random.nextInt(number < BUSY ? BUSY_PAUSE_MS : MAX_PAUSE_MS), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean read(TypedClient<Request, Query, Reply> client) {
        OutcomeChecker.Call call = checker.begin();
        return checker.endRead(call, client.queryAndWait(new ReadList(call.list().number), CALL_TIMEOUT));
    }

    private boolean append(TypedClient<Request, Query, Reply> client) {
        OutcomeChecker.Call call = checker.begin();
        String padding = "x".repeat(random.nextInt(MAX_PADDING));
        Append append = new Append(
                call.list().number, call.list().beginAppend(), random.nextInt(SoakService.COUNTERS), padding);
        TypedOutcome<Reply> outcome = client.submit(append, CALL_TIMEOUT).join();
        if (outcome instanceof TypedOutcome.Unknown<Reply> unknown) {
            do {
                checker.onUnknown((TypedOutcome.Unknown<Reply>) outcome);
                outcome = client.whatBecameOf(unknown, Waits.LIMIT).join();
            } while (outcome instanceof TypedOutcome.Unknown<Reply>);
        }
        return checker.endAppend(call, append, outcome);
    }

    private <T> T whileRunning(Supplier<T> action) {
        running.lock();
        try {
            return action.get();
        } finally {
            running.unlock();
        }
    }
}
