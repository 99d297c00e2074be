package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Outcome;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import org.agrona.concurrent.UnsafeBuffer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** A call that throws before it is placed leaves nothing behind that others would wait for. */
class ClaimsTest {
    private static final int MORE_THAN_THERE_ARE_SLOTS = 2000;
    private static final UnsafeBuffer FOUR = new UnsafeBuffer(new byte[4]);

    private final TurnedCluster cluster = new TurnedCluster(1);
    private final Node node = cluster.leader();
    private final Recorder recorder = new Recorder();

    /** Throws when its bytes are to be copied. */
    private static final class Unreadable extends UnsafeBuffer {
        Unreadable() {
            super(new byte[8]);
        }

        @Override
        public long addressOffset() {
            throw new IllegalStateException("unreadable");
        }
    }

    @Test
    void aWrongRangeThrowsAndHarmsNobody() {
        for (int kind : new int[] {CallForms.SUBMIT, CallForms.QUERY}) {
            requireHarmless(IndexOutOfBoundsException.class, () -> node.calls.call(kind, FOUR, 2, 8));
            requireHarmless(IndexOutOfBoundsException.class, () -> node.calls.call(kind, FOUR, -1, 2));
            requireHarmless(IndexOutOfBoundsException.class, () -> node.calls.call(kind, FOUR, 1, -1));
            requireHarmless(IndexOutOfBoundsException.class, () -> node.calls.call(kind, FOUR, 2, 8, 1, recorder));
            requireHarmless(IndexOutOfBoundsException.class, () -> node.calls.callAndWait(kind, FOUR, 2, 8, 1));
        }
        assertThat(recorder.said).isEmpty();
    }

    @Test
    void aPayloadThatCannotBeReadHarmsNobody() {
        UnsafeBuffer unreadable = new Unreadable();
        requireHarmless(IllegalStateException.class, () -> node.calls.call(CallForms.SUBMIT, unreadable, 0, 8));
        requireHarmless(
                IllegalStateException.class, () -> node.calls.call(CallForms.SUBMIT, unreadable, 0, 8, 1, recorder));
        requireHarmless(
                IllegalStateException.class, () -> node.calls.callAndWait(CallForms.SUBMIT, unreadable, 0, 8, 1));
        assertThat(recorder.said).isEmpty();
    }

    @Test
    void aMissingHandlerHarmsNobody() {
        requireHarmless(NullPointerException.class, () -> node.calls.call(CallForms.SUBMIT, FOUR, 0, 4, 1, null));
    }

    private void requireHarmless(Class<? extends Exception> thrown, ThrowingCallable call) {
        for (int i = 0; i < MORE_THAN_THERE_ARE_SLOTS; i++) {
            assertThatThrownBy(call).isInstanceOf(thrown);
        }
        assertThat(cluster.outcome(node.add(1))).isInstanceOf(Outcome.Applied.class);
    }
}
