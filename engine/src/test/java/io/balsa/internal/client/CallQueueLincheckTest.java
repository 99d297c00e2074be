package io.balsa.internal.client;

import static io.balsa.internal.client.CallForms.SUBMIT;
import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;

import io.balsa.api.CommandClaim;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.wire.ResultBlock;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Callers submit and claim while the loop takes, recycles and ends, in every order that matters: each call has one outcome, its own. */
@Tag("lincheck")
@Tag("thorough")
public final class CallQueueLincheckTest {
    private static final int EFFORT = Integer.getInteger("test.effort", 1);
    private static final int CALLS = 16;
    private static final LimitsConfig LIMITS = CallsFixture.limits().build();
    private static final CallEvents EVENTS = CallEvents.logged();

    private final PendingCalls calls = new PendingCalls(LIMITS, () -> 0, 0, EVENTS);
    private final AtomicInteger ids = new AtomicInteger();
    private final AtomicIntegerArray outcomes = new AtomicIntegerArray(CALLS);
    private final OutcomeHandler handler = new Counting();

    /** A request is in the pool. */
    public CallQueueLincheckTest() {
        submit();
        calls.take(0, this::echo);
    }

    // Each operation has a group, and so a thread, of its own.
    @Operation(nonParallelGroup = "submitter")
    public void submit() {
        int id = ids.getAndIncrement();
        calls.forms().call(SUBMIT, new UnsafeBuffer(new byte[] {(byte) (id + 1)}), 0, 1, id, handler);
    }

    @Operation(nonParallelGroup = "claimer")
    public void claim() {
        int id = ids.getAndIncrement();
        CommandClaim claim = new CommandClaim();
        calls.forms().commands(SUBMIT).tryClaim(1, calls.forms().defaultTimeoutNs(), id, handler, claim);
        claim.buffer().putByte(0, (byte) (id + 1));
        claim.commit();
    }

    @Operation(nonParallelGroup = "loop")
    public void turnAndEnd() {
        calls.take(0, this::echo);
        calls.releaseBuffers();
        CallsFixture.end(calls, 0);
    }

    private void echo(Request request) {
        int offset = request.length() + request.offset() - request.size();
        ResultBlock block = new ResultBlock().prefixed(request.buffer(), offset, request.size(), request.count());
        calls.applied(request, block.at(1, 1, false));
    }

    @Validate
    public void eachCallHasOneOutcome() {
        for (int id = 0; id < ids.get(); id++) {
            if (outcomes.get(id) != 1) {
                throw new AssertionError("call " + id + " has " + outcomes.get(id) + " right outcomes");
            }
        }
    }

    @Test
    void noCallIsLeftInTheQueue() {
        new ModelCheckingOptions()
                .threads(3)
                .actorsPerThread(1)
                .actorsBefore(0)
                .actorsAfter(0)
                .iterations(1)
                .minimizeFailedScenario(false)
                .invocationsPerIteration(300 * EFFORT)
                // Agrona's buffers are not ours to check, and they access memory in ways that Lincheck does not watch.
                .addGuarantee(forClasses(name -> name.startsWith("org.agrona."))
                        .allMethods()
                        .ignore())
                .check(CallQueueLincheckTest.class);
    }

    /** Counts the outcomes that can be right. */
    private final class Counting implements OutcomeHandler {
        @Override
        public void onApplied(long id, long index, DirectBuffer result, int offset, int length) {
            outcomes.addAndGet((int) id, length == 1 && result.getByte(offset) == id + 1 ? 1 : 0);
        }

        @Override
        public void onNotAppended(long id, Reason reason) {
            outcomes.addAndGet((int) id, reason == Reason.CLOSED ? 1 : 0);
        }

        @Override
        public void onUnknown(long id, Reason reason) {}
    }
}
