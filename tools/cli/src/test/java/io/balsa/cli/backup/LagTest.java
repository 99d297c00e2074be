package io.balsa.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandFeed.Checkpoint;
import org.junit.jupiter.api.Test;

class LagTest {
    private static final Checkpoint STORED = new Checkpoint(12, 7, 5_000, 1);

    @Test
    void theEndOfATwinRecoveryDoesNotMakeACopyComplete() {
        assertThat(Lag.isSameEnd(STORED, new Checkpoint(12, 7, 5_000, 1))).isTrue();
        assertThat(Lag.isSameEnd(STORED, new Checkpoint(12, 7, 5_800, 1))).isFalse();
    }

    @Test
    void aCompactedEndIsComparedByWhatTheMemberStillKnows() {
        assertThat(Lag.isSameEnd(STORED, new Checkpoint(12, 7, 0, 1))).isTrue();
        assertThat(Lag.isSameEnd(STORED, new Checkpoint(12, 8, 0, 1))).isFalse();
    }
}
