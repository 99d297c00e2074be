package io.balsa.benchmarks.node;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import io.balsa.internal.wire.ResultBlock;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * The callers' queue of a node or client: commands of 256 bytes are written into the open batch, and the loop takes and completes them. One
 * thread does both, so this is what the queue costs in itself; {@code commands} is the time for each command.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class SubmitRingBenchmark implements OutcomeHandler {
    private static final int PAYLOAD_LENGTH = 256;

    /** Commands between two turns of the loop. */
    @Param({"1", "16", "256"})
    private int batch;

    private final PendingCalls calls =
            new PendingCalls(LimitsConfig.builder().build(), SystemNanoClock.INSTANCE, 0, CallEvents.logged());
    private final UnsafeBuffer emptyResults = new UnsafeBuffer(new byte[PAYLOAD_LENGTH * ResultBlock.PREFIX_LENGTH]);
    private final ResultBlock results = new ResultBlock();
    private final Consumer<Request> completer = this::complete;
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[PAYLOAD_LENGTH]);
    private long sum;

    /** What JMH relates the time to beside batches. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.OPERATIONS)
    public static class Drained {
        /** Commands drained. */
        public long commands;
    }

    @Benchmark
    public long placeAndDrain(Drained drained) {
        for (int i = 0; i < batch; i++) {
            calls.forms().call(CallForms.SUBMIT, command, 0, PAYLOAD_LENGTH, i, this);
        }
        drained.commands += calls.take(System.nanoTime(), completer);
        return sum;
    }

    private void complete(Request request) {
        calls.applied(
                request,
                results.prefixed(emptyResults, 0, request.count() * ResultBlock.PREFIX_LENGTH, request.count()));
    }

    @Override
    public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
        sum += correlationId;
    }

    @Override
    public void onNotAppended(long correlationId, Reason reason) {}

    @Override
    public void onUnknown(long correlationId, Reason reason) {}
}
