package io.balsa.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.internal.host.LogEnds;
import io.balsa.internal.membership.HistoryId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The copy ends with index 9 of term 2. */
class VoterLogsTest {
    private static final long HISTORY = HistoryId.committed(7);
    private static final Checkpoint COPY = new Checkpoint(10, 2, 0, HISTORY);

    private final VoterLogs logs = new VoterLogs();

    @Test
    void aCopyIsCompleteAsOfTheOldestAnswerOfTheNewestMajority() {
        for (long askedAtMs : new long[] {100, 400, 200, 300}) {
            logs.add(new LogEnds.Log(9, 2, HISTORY, 0, 4, false), askedAtMs);
        }

        assertThat(logs.completeAtMs(COPY)).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"10, 2, 7", "8, 2, 7", "9, 3, 7", "9, 2, 8"})
    void oneVoterSuchAsADeposedLeaderProvesNothing(long index, long term, long history) {
        logs.add(new LogEnds.Log(9, 2, HISTORY, 0, 3, false), 100);
        logs.add(new LogEnds.Log(index, term, HistoryId.committed(history), 0, 3, false), 100);

        assertThat(logs.completeAtMs(COPY)).isZero();
    }
}
