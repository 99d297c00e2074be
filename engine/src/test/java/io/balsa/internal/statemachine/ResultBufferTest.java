package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.internal.statemachine.ResultBuffer.ResultTooLongException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ResultBufferTest {
    @Test
    void resultsGrowToTheirLimitAndNoFurther() {
        ResultBuffer result = new ResultBuffer(1000);
        result.putLong(1)
                .putByte((byte) 2)
                .putBytes(new byte[900], 0, 900)
                .putBytes(new UnsafeBuffer(new byte[91]), 0, 91);

        assertThat(result.length()).isEqualTo(1000);
        assertThat(result.bytes().getByte(8)).isEqualTo((byte) 2);
        assertThatThrownBy(() -> result.putByte((byte) 0)).isInstanceOf(ResultTooLongException.class);
        assertThat(result.reset().length()).isZero();
    }
}
