package io.balsa.internal.warmup;

import io.balsa.api.CommandClaim;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Makes the calls of a {@link Workload} in short bursts, each with one call form and one window. One burst at a time. */
final class Load {
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final long BURST_NS = 10_000_000;
    /** Mostly small: the code of a turn and of a batch is compiled after thousands of turns, however many commands they hold. */
    private static final int[] WINDOWS = {1, 1, 2, 4, 8, 16, 256, 4096};

    private static final int MAX_WINDOW_BYTES = 2 << 20;
    private static final int MAX_THREADS = 64;
    /** One burst in so many consists of queries, and one in so many uses a stream. */
    private static final int ONE_IN = 8;

    private enum Form {
        FUTURE,
        HANDLER,
        CLAIM,
        BATCH,
        BLOCKING
    }

    private final Workload workload;
    private final int maxWindow;
    private final AtomicInteger commandsTaken = new AtomicInteger();
    private final AtomicInteger queriesTaken = new AtomicInteger();
    private final CommandClaim claim = new CommandClaim();
    private final UnsafeBuffer buffer;
    private int bursts;

    Load(Workload workload) {
        this.workload = workload;
        buffer = new UnsafeBuffer(new byte[Integer.BYTES + workload.longestSample()]);
        maxWindow = Math.max(1, MAX_WINDOW_BYTES / buffer.capacity());
    }

    boolean hasRun() {
        return bursts > 0;
    }

    /** Returns when all its calls have ended. Their outcomes do not matter. */
    void burst(ReplicatedStateMachine target) throws InterruptedException {
        bursts++;
        long endNs = System.nanoTime() + BURST_NS;
        Consumer<? super ReplicatedStateMachine> caller = workload.caller();
        if (caller != null && (workload.commands().isEmpty() || bursts % 2 == 0)) {
            do {
                caller.accept(target);
            } while (System.nanoTime() - endNs < 0);
            return;
        }
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int window = Math.min(maxWindow, WINDOWS[random.nextInt(WINDOWS.length)]);
        Form form = Form.values()[random.nextInt(Form.values().length)];
        boolean reads = !workload.queries().isEmpty() && random.nextInt(ONE_IN) == 0;
        if (form == Form.BLOCKING) {
            block(target, reads, Math.min(window, MAX_THREADS), endNs);
        } else {
            pipeline(random.nextInt(ONE_IN) == 0 ? target.newStream() : target, form, reads, window, endNs);
        }
    }

    private void pipeline(ReplicatedStateMachine target, Form form, boolean reads, int window, long endNs)
            throws InterruptedException {
        Semaphore room = new Semaphore(window);
        OnOutcome handler = new OnOutcome(room::release);
        do {
            room.acquire();
            if (!(reads ? query(target, form, handler) : submit(target, form, handler))) {
                room.release();
                break;
            }
        } while (System.nanoTime() - endNs < 0);
        room.acquire(window);
    }

    private boolean submit(ReplicatedStateMachine target, Form form, OnOutcome handler) {
        byte[] command = nextCommand();
        return switch (form) {
            case HANDLER -> target.submit(framed(command), Integer.BYTES, command.length, 0, handler);
            case BATCH -> target.submitAll(framed(command), 0, Integer.BYTES + command.length, 0, handler);
            case CLAIM -> claim(target, command, handler);
            default -> handler.follow(target.submit(command));
        };
    }

    private boolean claim(ReplicatedStateMachine target, byte[] command, OnOutcome handler) {
        if (!target.tryClaim(command.length, 0, handler, claim)) {
            return false;
        }
        claim.buffer().putBytes(0, command);
        claim.commit();
        return true;
    }

    private boolean query(ReplicatedStateMachine target, Form form, OnOutcome handler) {
        byte[] query = nextQuery();
        return form == Form.FUTURE
                ? handler.follow(target.query(query))
                : target.query(framed(query), Integer.BYTES, query.length, 0, handler);
    }

    private void block(ReplicatedStateMachine target, boolean reads, int threads, long endNs) {
        Runnable calls = () -> {
            Outcome outcome;
            do {
                outcome = reads
                        ? target.queryAndWait(nextQuery(), TIMEOUT)
                        : target.submitAndWait(nextCommand(), TIMEOUT);
            } while (outcome.isApplied() && System.nanoTime() - endNs < 0);
        };
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 1; i < threads; i++) {
                callers.execute(calls);
            }
            calls.run();
        }
    }

    /** Submits a full window without waiting, as an application does before its link and its session are up. Any thread. */
    void flood(ReplicatedStateMachine target) {
        int count = workload.commands().isEmpty() ? 0 : Math.min(maxWindow, WINDOWS[WINDOWS.length - 1]);
        for (int i = 0; i < count; i++) {
            var _ = target.submit(nextCommand());
        }
    }

    /** Runs the action on a member's event loop, as the handler of a command. Does nothing if its queue is full. Any thread. */
    void runOnLoop(ReplicatedStateMachine member, Runnable action) {
        byte[] command = workload.commands().isEmpty() ? new byte[1] : nextCommand();
        member.submit(new UnsafeBuffer(command), 0, command.length, 0, new OnOutcome(action));
    }

    private byte[] nextCommand() {
        return next(workload.commands(), commandsTaken);
    }

    private byte[] nextQuery() {
        return next(workload.queries(), queriesTaken);
    }

    private static byte[] next(List<byte[]> samples, AtomicInteger taken) {
        return samples.get(Math.floorMod(taken.getAndIncrement(), samples.size()));
    }

    /** The sample after its length, as {@code submitAll} takes it. */
    private DirectBuffer framed(byte[] sample) {
        buffer.putInt(0, sample.length, ByteOrder.LITTLE_ENDIAN);
        buffer.putBytes(Integer.BYTES, sample);
        return buffer;
    }

    private record OnOutcome(Runnable action) implements OutcomeHandler {
        /** @return true, because a call with a future always has an outcome */
        boolean follow(CompletableFuture<Outcome> future) {
            var _ = future.thenAccept(_ -> action.run());
            return true;
        }

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            action.run();
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            action.run();
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            action.run();
        }
    }
}
