package io.balsa.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.internal.membership.Lineage;
import io.balsa.internal.membership.Lineage.Fork;
import io.balsa.spi.SnapshotHead;
import org.junit.jupiter.api.Test;

/** Whether a backup may continue with a snapshot after a gap. */
class ContinuationTest {
    private static final long TERM = 22_000_000_000L;
    private static final SnapshotHead HEAD = new SnapshotHead(900, TERM + 1, 5_000, 101, new byte[0], 1);
    private static final Lineage RECOVERED = Lineage.NONE
            .with(new Fork(1, 0, 0, 1))
            .with(new Fork(-1, 100, 3, TERM))
            .with(new Fork(2, 101, TERM, TERM + 1));

    private static boolean mayFollow(long lastIndex, long lastTerm, Lineage lineage) {
        return Continuation.keepsLastEntry(new Checkpoint(lastIndex + 1, lastTerm, 1_000, 0), HEAD, lineage);
    }

    @Test
    void itContinuesOnlyIfItsLastEntryHasSurvived() {
        assertThat(mayFollow(100, 3, RECOVERED)).isTrue();
        assertThat(mayFollow(101, 3, RECOVERED)).isFalse();
        assertThat(mayFollow(150, TERM - 300, RECOVERED))
                .as("of a twin recovery")
                .isFalse();
    }

    @Test
    void aSnapshotOfAnEarlierReleaseIsJudgedByItsTerm() {
        assertThat(mayFollow(100, 3, Lineage.NONE)).isFalse();
        assertThat(mayFollow(150, TERM - 300, Lineage.NONE)).isTrue();
    }
}
