package io.balsa.internal.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.divergence.ReplayRecord.Point;
import io.balsa.internal.divergence.ReplayRecord.StateHash;
import io.balsa.spi.Journal;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Damage may shorten the comparison of a replay, and must never falsify it. */
class ReplayRecordTest {
    private static final long CODE = 7;

    private final byte[] bytes = new byte[Journal.REPLAY_RECORD_LENGTH];
    private final ReplayRecord record = open(bytes);

    @BeforeEach
    void write() {
        record.reset(CODE, 1);
        record.setSuspect(false);
        record.putBase(0, 10, 20);
        record.putLast(1, 11, 21);
        record.putLast(2, 12, 22);
        record.putLast(3, 13, 23);
        record.putStateHash(2, 5, 99);
    }

    @Test
    void anyDamagedByteLosesAtMostItsPart() {
        List<Point> written = List.of(new Point(0, 10, 20), new Point(2, 12, 22), new Point(3, 13, 23));
        assertThat(open(bytes).points()).containsExactlyInAnyOrderElementsOf(written);

        for (int offset = 0; offset < bytes.length; offset++) {
            byte[] damaged = bytes.clone();
            damaged[offset] ^= 1;
            ReplayRecord read = open(damaged);
            if (offset < 3 * Long.BYTES) {
                assertThat(read.isOf(CODE)).isFalse();
            } else {
                assertThat(read.points()).hasSizeGreaterThanOrEqualTo(2).isSubsetOf(written);
                assertThat(read.stateHash()).isIn(null, new StateHash(2, 5, 99));
            }
        }
    }

    @Test
    void theHeaderOfAnAcceptanceVoidsSlotsThatAPowerCutBringsBack() {
        byte[] mixed = bytes.clone();
        record.reset(CODE, 2);
        System.arraycopy(bytes, 0, mixed, 0, 3 * Long.BYTES);

        assertThat(open(mixed).acceptance()).isEqualTo(2);
        assertThat(open(mixed).points()).isEmpty();
    }

    @Test
    void aSuspectStateCountsAgainOnceItIsCleared() {
        record.setSuspect(true);
        assertThat(open(bytes).isOf(CODE)).isFalse();

        record.setSuspect(false);
        assertThat(open(bytes).isOf(CODE)).isTrue();
        assertThat(open(bytes).points()).hasSize(3);
    }

    @Test
    void theFourNewestBasesAreKept() {
        for (long index = 4; index <= 8; index++) {
            record.putBase(index, 0, 0);
            record.putBase(index, 0, 0);
        }

        assertThat(record.points().map(Point::index)).containsExactlyInAnyOrder(2L, 3L, 5L, 6L, 7L, 8L);
    }

    private static ReplayRecord open(byte[] content) {
        return new ReplayRecord(new UnsafeBuffer(content));
    }
}
