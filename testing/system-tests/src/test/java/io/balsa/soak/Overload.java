package io.balsa.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.soak.SoakService.Query;
import io.balsa.soak.SoakService.Reply;
import io.balsa.soak.SoakService.Request;
import io.balsa.soak.SoakService.SlowCommand;
import io.balsa.soak.SoakService.SlowRead;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The clients that overload the cluster. They call at a fixed rate, whatever becomes of earlier calls. They stay for the whole run and keep nothing
 * for each call, so that what an overload leaves behind in a client shows as a leak.
 */
final class Overload {
    /** Longer than the timeouts of the calls and of the sessions. */
    static final Duration MIN_DURATION = Duration.ofSeconds(15);

    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

    /** Close to the latency under overload, so that some outcomes are unknown. */
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(150);

    private final OutcomeChecker checker;
    private final List<Sender> senders;
    private final AtomicLong lastId = new AtomicLong();
    private final AtomicInteger pending = new AtomicInteger();
    private List<RaftClient.Session> sessions = List.of();
    private volatile boolean isOffering;

    private record Sender(RaftClient client, TypedClient<Request, Query, Reply> calls, Duration timeout) {}

    Overload(Supplier<RaftClient.Builder> settings, OutcomeChecker checker) {
        this.checker = checker;
        senders = List.of(Caller.CALL_TIMEOUT, Caller.CALL_TIMEOUT, Caller.CALL_TIMEOUT, SHORT_TIMEOUT).stream()
                .map(timeout -> {
                    RaftClient client =
                            settings.get().sessionTimeout(SESSION_TIMEOUT).start();
                    return new Sender(client, SoakService.PROTOCOL.client(client), timeout);
                })
                .toList();
    }

    void start() {
        sessions = awaitServed();
        checker.beginOverload();
        isOffering = true;
        pending.incrementAndGet();
        Thread.ofPlatform().name("overload").start(this::offer);
    }

    /** Returns when every call has its final outcome. */
    void stop() {
        isOffering = false;
        Waits.until("the final outcome of every call of the overload", () -> pending.get() == 0);
    }

    /** For when the overload is over, and excuses no refusal any more. */
    void checkRecovery() {
        assertThat(awaitServed()).as("the sessions after the overload").isEqualTo(sessions);
    }

    /**
     * Each round takes as long as the state machine needs for one call. So the commands are three times the capacity, and the reads four times.
     * The first client only reads, so its session depends on keep-alives.
     */
    private void offer() {
        long startNs = System.nanoTime();
        for (long round = 1; isOffering; round++) {
            for (Sender sender : senders) {
                track(read(sender, sender.timeout()));
                if (!sender.equals(senders.getFirst())) {
                    track(submit(sender, sender.timeout()));
                }
            }
            Waits.pause(SoakService.SLOW_CALL.multipliedBy(round).minus(Waits.since(startNs)));
        }
        pending.decrementAndGet();
    }

    private void track(CompletableFuture<Boolean> call) {
        pending.incrementAndGet();
        var _ = call.whenComplete((_, failure) -> {
            if (failure != null) {
                Thread.getDefaultUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure);
            }
            pending.decrementAndGet();
        });
    }

    /** Returns the sessions. A command comes first, because it shows a client that its session has ended. */
    private List<RaftClient.Session> awaitServed() {
        for (Sender sender : senders) {
            Waits.until(
                    "a command and a read of an overloading client",
                    () -> submit(sender, Caller.CALL_TIMEOUT).join()
                            && read(sender, Caller.CALL_TIMEOUT).join());
        }
        return senders.stream()
                .map(sender -> sender.client().session(Waits.LIMIT).join())
                .toList();
    }

    private CompletableFuture<Boolean> read(Sender sender, Duration timeout) {
        SlowRead read = new SlowRead(lastId.incrementAndGet());
        return sender.calls().query(read, timeout).thenApply(outcome -> checker.endSlowRead(read, outcome));
    }

    private CompletableFuture<Boolean> submit(Sender sender, Duration timeout) {
        SlowCommand command = new SlowCommand(lastId.incrementAndGet());
        return sender.calls()
                .submit(command, timeout)
                .thenCompose(outcome -> {
                    checker.onFirstOutcome(outcome);
                    return resolve(sender, outcome, outcome);
                })
                .thenApply(outcome -> checker.endSlowCommand(command, outcome));
    }

    private CompletableFuture<TypedOutcome<Reply>> resolve(
            Sender sender, TypedOutcome<Reply> first, TypedOutcome<Reply> latest) {
        if (!(first instanceof TypedOutcome.Unknown<Reply> asked
                && latest instanceof TypedOutcome.Unknown<Reply> unknown)) {
            return CompletableFuture.completedFuture(latest);
        }
        checker.onUnknown(unknown);
        return sender.calls().whatBecameOf(asked, Waits.LIMIT).thenCompose(next -> resolve(sender, first, next));
    }
}
