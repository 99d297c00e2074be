package io.balsa.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Outcome;
import io.balsa.api.OutcomeException;
import io.balsa.api.Reason;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class GroupChurnTest {
    private int calls;

    private CompletableFuture<String> call(int failures, Reason reason) {
        return ++calls <= failures
                ? CompletableFuture.failedFuture(new OutcomeException(new Outcome.NotAppended(reason)))
                : CompletableFuture.completedFuture("answer");
    }

    @Test
    void aReadThatMeetsTwoFaultsInTurnIsNoViolation() {
        assertThat(GroupChurn.answer(() -> call(1, Reason.NODES_STALLED))).isEqualTo("answer");
    }

    @Test
    void aReadThatStallsEveryTimeFails() {
        assertThatThrownBy(() -> GroupChurn.answer(() -> call(100, Reason.NODES_STALLED)))
                .hasMessageContaining("NODES_STALLED");
    }

    @Test
    void noOtherFailureIsRepeated() {
        assertThatThrownBy(() -> GroupChurn.answer(() -> call(1, Reason.NO_LEADER)))
                .hasMessageContaining("NO_LEADER");
    }
}
