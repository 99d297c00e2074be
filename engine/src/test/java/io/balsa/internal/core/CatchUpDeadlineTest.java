package io.balsa.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CatchUpDeadlineTest {
    private final CatchUpDeadline deadline = new CatchUpDeadline(100, 0);

    @Test
    void onlyNewBytesMoveIt() {
        deadline.onSnapshotProgress(7, 0, 90);
        deadline.onSnapshotProgress(7, 500, 180);
        deadline.onSnapshotProgress(7, 0, 200);
        deadline.onSnapshotProgress(7, 500, 250);

        assertThat(deadline.hasPassed(280)).isFalse();
        assertThat(deadline.hasPassed(281)).isTrue();
    }

    @Test
    void oneSnapshotAfterAnotherDoesNotPostponeItForEver() {
        for (int index = 1; index <= 4; index++) {
            deadline.onSnapshotProgress(index, 500, 50L * index);
        }
        assertThat(deadline.hasPassed(200)).isFalse();
        assertThat(deadline.hasPassed(201)).isTrue();
    }
}
