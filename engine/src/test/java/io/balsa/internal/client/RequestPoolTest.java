package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.LimitsConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A steady load reuses the buffers of its requests, whatever came before it. */
class RequestPoolTest {
    private static final int RING_BYTES = 1 << 20;
    private static final int BATCH_BYTES = 20_000;

    @ParameterizedTest
    @CsvSource({"false, 20000", "false, 100000", "true, 20000"})
    void afterABurstBeyondTheLimitOfThePool(boolean areReads, int length) {
        CallQueue queue = queue(RING_BYTES);
        round(queue, areReads ? CallForms.QUERY : CallForms.SUBMIT, length, 100);
        assertSteady(queue, 1);
    }

    /** A caller that loses its processor for a millisecond begins a new batch. */
    @Test
    void withSeveralBatchesInFlightBehindTheSmallestQueue() {
        assertSteady(queue(64 << 10), 4);
    }

    @Test
    void aBurstLeavesNoMoreThanTheLimit() {
        CallQueue queue = queue(RING_BYTES);
        Set<byte[]> kept = round(queue, CallForms.SUBMIT, BATCH_BYTES, 100);
        kept.retainAll(round(queue, CallForms.SUBMIT, BATCH_BYTES, 100));
        assertThat(kept.stream().mapToInt(bytes -> bytes.length).sum()).isBetween(RING_BYTES / 2, RING_BYTES);
    }

    @Test
    void trimmingGivesUpWhatABurstHasLeftAndKeepsWhatIsUsed() {
        CallQueue queue = queue(RING_BYTES);
        Set<byte[]> burst = round(queue, CallForms.SUBMIT, BATCH_BYTES, 20);
        queue.trimBuffers();
        assertThat(burst.containsAll(round(queue, CallForms.SUBMIT, BATCH_BYTES, 2)))
                .isTrue();

        queue.trimBuffers();
        Set<byte[]> steady = round(queue, CallForms.SUBMIT, BATCH_BYTES, 2);
        assertThat(steady.stream().noneMatch(burst::contains)).isTrue();

        for (int period = 0; period < 3; period++) {
            queue.trimBuffers();
            assertThat(steady.containsAll(round(queue, CallForms.SUBMIT, BATCH_BYTES, 2)))
                    .isTrue();
        }
    }

    private static void assertSteady(CallQueue queue, int inFlight) {
        Set<byte[]> buffers = round(queue, CallForms.SUBMIT, BATCH_BYTES, inFlight);
        for (int i = 0; i < 10; i++) {
            buffers.addAll(round(queue, CallForms.SUBMIT, BATCH_BYTES, inFlight));
        }
        assertThat(buffers.size()).as("buffers that were used").isEqualTo(inFlight);
    }

    /** Fills so many requests, and then ends them. @return their buffers */
    private static Set<byte[]> round(CallQueue queue, int kind, int length, int count) {
        Set<byte[]> buffers = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Request> requests = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Request request = queue.requestFor(null, kind, length, 0, 0);
            request.reserve(length);
            buffers.add(request.bytes().byteArray());
            requests.add(request);
        }
        requests.forEach(queue::recycle);
        return buffers;
    }

    private static CallQueue queue(int ringBytes) {
        LimitsConfig limits = LimitsConfig.builder()
                .maxCommandLength(ringBytes / 10)
                .submitRingBytes(ringBytes)
                .build();
        return new CallQueue(limits, () -> 0);
    }
}
