package io.balsa.internal.client;

import static io.balsa.internal.client.CallForms.SUBMIT;
import static io.balsa.internal.client.CallsFixture.TIMEOUT_NS;
import static io.balsa.internal.client.CallsFixture.limits;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIndexOutOfBoundsException;

import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Many commands in one call: all are queued, or none. */
class SubmitAllTest {
    private final CallsFixture queue = new CallsFixture(limits().maxPendingCalls(40));

    private boolean submitAll(DirectBuffer commands, int offset, int length) {
        return queue.calls.forms().commands(SUBMIT).submitAll(commands, offset, length, TIMEOUT_NS, 1, queue.outcomes);
    }

    private void assertNothingHappened() {
        assertThat(queue.take()).isEmpty();
        assertThat(queue.outcomes.told).isEmpty();
        assertThat(queue.fill("")).isEqualTo(40);
    }

    @Test
    void commandsJoinTheOpenBatchInOrderWithConsecutiveCorrelationIds() {
        queue.submit(7, "a");
        assertThat(queue.submitAll(SUBMIT, -1, List.of("b", "", "d"))).isTrue();
        queue.submit(8, "e");

        assertThat(queue.echo()).containsExactly(List.of("a", "b", "", "d", "e"));
        assertThat(queue.outcomes.told)
                .containsExactly("7 applied a", "-1 applied b", "0 applied ", "1 applied d", "8 applied e");
    }

    @Test
    void onlyTheGivenRangeIsReadAndItIsCopied() {
        UnsafeBuffer commands = LengthPrefixed.of(List.of("no", "a", "b", "no"));
        submitAll(commands, 6, 10);
        commands.setMemory(0, commands.capacity(), (byte) -1);

        assertThat(queue.echo()).containsExactly(List.of("a", "b"));
    }

    @Test
    void noCommandsAreNoCall() {
        assertThat(queue.submitAll(SUBMIT, 1, List.of())).isTrue();
        assertNothingHappened();
    }

    @Test
    void withoutRoomForAllCallsNoneIsQueued() {
        queue.submitAll(SUBMIT, 0, nCopies(38, "a"));

        assertThat(queue.submitAll(SUBMIT, 0, nCopies(3, "b"))).isFalse();
        assertThat(queue.outcomes.told).isEmpty();
        assertThat(queue.submitAll(SUBMIT, 0, nCopies(2, "c"))).isTrue();
        assertThat(queue.echo().getFirst()).hasSize(40).doesNotContain("b");
    }

    @Test
    void withoutRoomForAllBytesNoneIsQueued() {
        String command = "x".repeat(252);
        queue.submitAll(SUBMIT, 0, nCopies(15, command));

        assertThat(queue.submitAll(SUBMIT, 0, List.of("", command))).isFalse();
        assertThat(queue.submitAll(SUBMIT, 0, List.of(command))).isTrue();
        assertThat(queue.echo()).hasSize(16).containsOnly(List.of(command));
    }

    @Test
    void moreThanAnEmptyQueueTakesIsAnErrorThatNamesTheLimits() {
        for (List<String> commands : List.of(nCopies(41, "a"), nCopies(17, "x".repeat(252)))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> queue.submitAll(SUBMIT, 0, commands))
                    .withMessageContainingAll("max-pending-calls", "submit-ring-bytes", "submit fewer");
        }
        assertNothingHappened();
    }

    @Test
    void oneCommandThatIsTooLongRefusesAll() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> queue.submitAll(SUBMIT, 0, List.of("a", "x".repeat(257))))
                .withMessageContaining("max-command-length = 256");
        assertNothingHappened();
    }

    @Test
    void lengthsThatDoNotAddUpAreAnErrorThatNamesTheOffset() {
        UnsafeBuffer commands = LengthPrefixed.of(List.of("a", "bb"));
        for (int length = 6; length < commands.capacity(); length++) {
            int cut = length;
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> submitAll(commands, 0, cut))
                    .withMessageContainingAll("offset 5", "little-endian");
        }
        for (int wrong : new int[] {-1, 3, Integer.MAX_VALUE, Integer.MIN_VALUE}) {
            commands.putInt(5, wrong, LITTLE_ENDIAN);
            assertThatIllegalArgumentException().isThrownBy(() -> submitAll(commands, 0, commands.capacity()));
        }
        assertNothingHappened();
    }

    @Test
    void aRangeOutsideTheBufferIsAnError() {
        UnsafeBuffer commands = LengthPrefixed.of(List.of("a"));
        for (int[] range : new int[][] {{-1, 5}, {0, 6}, {1, 5}, {0, -1}, {1, Integer.MAX_VALUE}}) {
            assertThatIndexOutOfBoundsException().isThrownBy(() -> submitAll(commands, range[0], range[1]));
        }
        assertNothingHappened();
    }

    @Test
    void afterCloseEachCommandIsRefusedAtOnce() {
        queue.calls.close();

        assertThat(queue.submitAll(SUBMIT, 4, List.of("a", "b"))).isTrue();
        assertThat(queue.outcomes.told).containsExactly("4 not CLOSED", "5 not CLOSED");
    }
}
