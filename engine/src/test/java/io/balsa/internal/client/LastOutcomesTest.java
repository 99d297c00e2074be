package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.internal.eventloop.Wakeup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What callers are told once no loop turns any more, or none can answer. */
@Timeout(60)
class LastOutcomesTest {
    private static final UnsafeBuffer COMMAND = new UnsafeBuffer(new byte[] {1});
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(1);
    private static final LimitsConfig LIMITS = LimitsConfig.builder()
            .maxCommandLength(64)
            .maxResultLength(64)
            .submitRingBytes(4096)
            .maxPendingCalls(1024)
            .backlogs(LimitsConfig.Backlogs.behind(4096))
            .build();
    private static final Wakeup ON_THE_LOOP = new Wakeup() {
        @Override
        public void wake() {}

        @Override
        public void checkMayWait() {
            throw new IllegalStateException("on the loop");
        }
    };

    private final PendingCalls pendingCalls = new PendingCalls(LIMITS, System::nanoTime, 0, CallEvents.logged());

    private CompletableFuture<Outcome> submit() {
        return pendingCalls.forms().call(CallForms.SUBMIT, COMMAND, 0, 1, PATIENCE_NS);
    }

    private void endLoop() {
        pendingCalls.flush(System.nanoTime());
        ClosingSteps ending = new ClosingSteps();
        pendingCalls.end(ending, System.nanoTime());
        ending.done();
    }

    @Test
    void callsEndWhetherTheyAreQueuedTakenOrAnswered() {
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (int i = 0; i < 250; i++) {
            outcomes.add(submit());
        }
        pendingCalls.take(System.nanoTime(), request -> pendingCalls.notAppended(request, Reason.BUSY));
        for (int i = 0; i < 40; i++) {
            outcomes.add(submit());
            if (i == 20) {
                pendingCalls.take(System.nanoTime(), request -> {});
            }
        }

        endLoop();
        pendingCalls.completions().drain();

        assertThat(outcomes.stream().filter(outcome -> !outcome.isDone())).isEmpty();
    }

    private Completer connectCompleter(boolean keepsThread) {
        Completer completer = new Completer(pendingCalls.completions(), 4);
        pendingCalls.connect(() -> {}, completer);
        if (keepsThread) {
            completer.keepThread("completer");
        }
        return completer;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closingWaitsForDependentStagesExceptInsideOne(boolean keepsThread) {
        Completer completer = connectCompleter(keepsThread);
        CompletableFuture<Void> closing = submit().thenRun(() -> completer.awaitEnd(2 * PATIENCE_NS));
        CompletableFuture<Outcome> later = submit();

        endLoop();
        completer.end();
        completer.awaitEnd(PATIENCE_NS / 2);

        assertThat(closing).isCompleted();
        assertThat(later).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChainMayWaitForAnotherCallAlsoAfterTheEndOfTheLoop(boolean keepsThread) throws Exception {
        Completer completer = connectCompleter(keepsThread);
        CompletableFuture<Outcome> first = submit();
        CompletableFuture<Outcome> second = submit();
        CompletableFuture<Outcome> chained = first.thenApply(outcome -> second.join());

        endLoop();
        completer.end();

        assertThat(chained.get(10, TimeUnit.SECONDS)).isEqualTo(new Outcome.NotAppended(Reason.CLOSED));
    }

    @Test
    void moreChainsThanSpareThreadsMayWaitAfterTheEndOfTheLoop() {
        Completer completer = connectCompleter(true);
        List<CompletableFuture<Outcome>> calls =
                Stream.generate(this::submit).limit(50).toList();
        CompletableFuture<?>[] chained = calls.stream()
                .limit(calls.size() - 1)
                .map(call -> call.thenApply(_ -> calls.getLast().join()))
                .toArray(CompletableFuture<?>[]::new);

        endLoop();
        completer.end();

        assertThat(CompletableFuture.allOf(chained)).succeedsWithin(30, TimeUnit.SECONDS);
    }

    @Test
    void theLimitOfSpareThreadsHoldsUntilNoStageHasReturnedForASecond() {
        List<Runnable> started = new ArrayList<>();
        Completer completer = new Completer(pendingCalls.completions(), started::add, 0, false);

        completer.onStuck(TimeUnit.MILLISECONDS.toNanos(999));
        assertThat(started).isEmpty();

        completer.onStuck(TimeUnit.SECONDS.toNanos(1));
        completer.onStuck(TimeUnit.SECONDS.toNanos(2));
        assertThat(started)
                .as("no further thread while one waits for a processor")
                .hasSize(1);
    }

    @Test
    void whoAsksOnTheLoopWhatBecameOfACommandMustNotWait() {
        pendingCalls.connect(ON_THE_LOOP, new Completions.Consumer() {});
        Outcome.Unknown unknown =
                pendingCalls.unknownOutcomes().begin(new CommandId(2, 1, 3)).tell(Reason.DEADLINE);

        CompletableFuture<Outcome> answer = pendingCalls.forms().whatBecameOf(unknown, PATIENCE_NS);

        assertThatThrownBy(answer::join).hasMessage("on the loop");
    }

    @Test
    void whatIsChainedToAnAnswerThatNobodyGivesRunsOnAVirtualThread() throws Exception {
        Outcome.Unknown unknown =
                pendingCalls.unknownOutcomes().begin(new CommandId(2, 1, 3)).tell(Reason.DEADLINE);

        CompletableFuture<Boolean> isVirtual = pendingCalls
                .forms()
                .whatBecameOf(unknown, TimeUnit.MILLISECONDS.toNanos(50))
                .thenApply(outcome -> Thread.currentThread().isVirtual());

        assertThat(isVirtual.get(10, TimeUnit.SECONDS)).isTrue();
    }
}
