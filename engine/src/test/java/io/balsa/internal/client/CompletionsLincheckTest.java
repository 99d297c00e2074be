package io.balsa.internal.client;

import io.balsa.api.Outcome;
import io.balsa.config.LimitsConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The loop hands calls over while others drain them, in every order that matters: each is taken and completed once. */
@Tag("lincheck")
@Tag("thorough")
public final class CompletionsLincheckTest {
    private static final int EFFORT = Integer.getInteger("test.effort", 1);
    private static final LimitsConfig LIMITS = CallsFixture.limits().build();

    private final Completions completions = new Completions(new CallQueue(LIMITS, () -> 0));
    private final List<CompletableFuture<Outcome>> futures = new ArrayList<>();

    /** Something is there for all who drain. */
    public CompletionsLincheckTest() {
        add();
        add();
    }

    @Operation(nonParallelGroup = "loop")
    public void add() {
        CompletableFuture<Outcome> future = new CompletableFuture<>();
        futures.add(future);
        completions.add(new Waiter(future));
    }

    @Operation
    public void drain() {
        completions.drain();
    }

    @Validate
    public void everyCallIsTakenOnceAndCompleted() {
        completions.drain();
        for (CompletableFuture<Outcome> future : futures) {
            if (!future.isDone()) {
                throw new AssertionError("not completed");
            }
        }
        if (completions.taken() != futures.size()) {
            throw new AssertionError(completions.taken() + " of " + futures.size() + " calls were taken");
        }
    }

    @Test
    void everyCallIsCompletedOnce() {
        new ModelCheckingOptions()
                .threads(2)
                .actorsPerThread(1)
                .actorsBefore(0)
                .actorsAfter(0)
                .iterations(2)
                .invocationsPerIteration(300 * EFFORT)
                .check(CompletionsLincheckTest.class);
    }
}
