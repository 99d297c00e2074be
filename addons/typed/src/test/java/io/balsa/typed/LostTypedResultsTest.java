package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient.LostResults;
import io.balsa.api.Outcome;
import io.balsa.api.ResultNotice;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A typed result knows its term, so that a notice of lost results can judge it. */
class LostTypedResultsTest {
    private static final long RECOVERED_TERM = 22_000_000_000L;
    private static final Protocol<Long, String, Long> PROTOCOL = Protocol.binary(Long.class, String.class, Long.class);

    private static TypedOutcome.Applied<Long> result(long index, long term) {
        byte[] value = PROTOCOL.encodeCommand(7L);
        byte[] reply =
                ByteBuffer.allocate(1 + value.length).put((byte) '+').put(value).array();
        return (TypedOutcome.Applied<Long>) PROTOCOL.decode(new Outcome.Applied(index, term, reply));
    }

    @Test
    void onlyResultsThatTheSurvivorLacksAreIncluded() {
        LostResults lost = new LostResults(20, 3, 10, 2);

        assertThat(lost.includes(result(10, 2))).isFalse();
        assertThat(lost.includes(result(11, 3))).isTrue();
        assertThat(lost.includes(result(9, 3)))
                .as("the survivor has another entry there")
                .isTrue();
        assertThat(lost.includes(result(11, RECOVERED_TERM))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "5, 1", "70368744177663, 65535", "70368744177664, 1", "5, 65536", "5, 22000000000"})
    void theTermChangesNothingElseOfTheRecord(long index, long term) {
        TypedOutcome<Long> outcome = result(index, term);
        var plain = new TypedOutcome.Applied<>(index, 7L);

        assertThat(result(index, term).term()).isEqualTo(term);
        assertThat(outcome instanceof TypedOutcome.Applied(long at, Long value) && at == index && value == 7)
                .isTrue();
        assertThat(outcome).isEqualTo(plain).hasSameHashCodeAs(plain).hasToString("Applied[index=%d, result=7]", index);

        var tooLong = (TypedOutcome.Applied<Long>)
                PROTOCOL.decode(new Outcome.Applied(index, term, ResultNotice.of(index, 1 << 20)));
        assertThat(tooLong.isResultTooLong()).isTrue();
        assertThat(tooLong.term()).isEqualTo(term);
    }
}
