package io.balsa.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.membership.Lineage.Fork;
import io.balsa.internal.membership.Survivor.Entry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rule 83: what the forks say about an entry. The distance of terms plays no part. */
class LineageTest {
    private static final Lineage ROOT = Lineage.NONE.with(new Fork(7, 10, 0, 2));
    private static final Lineage RECOVERED = ROOT.with(new Fork(-1, 100, 4, 20));
    private static final Lineage CHILD = RECOVERED.with(new Fork(8, 101, 20, 30));
    private static final Entry SNAPSHOT = new Entry(5_000_000, 900);

    @ParameterizedTest
    @CsvSource(textBlock = """
        # seen index, term, committed by, kept index, term
        100,  4,  9, 100,  4
         90,  4,  9,  90,  4
         50,  3,  4,  50,  3
        101, 20, 30, 101, 20
        500, 31, 31, 500, 31
        101,  4,  4, 100,  4
        120,  5,  5, 100,  4
        # The survivor has other entries there.
         90,  5,  5,   0,  0
        120,  3,  5,   0,  0
        # Of a separate recovery from a shorter log.
         95, 31, 31,   0,  0
        """)
    void theLastKeptEntry(long index, long term, long committedBy, long keptIndex, long keptTerm) {
        assertThat(CHILD.lastKept(new Entry(term, index), committedBy, SNAPSHOT))
                .isEqualTo(new Entry(keptTerm, keptIndex));
    }

    @Test
    void anEntryThatWasCommittedAfterTheSurvivorsLastTermIsUnknown() {
        assertThat(CHILD.lastKept(new Entry(3, 50), 5, SNAPSHOT)).isNull();
        assertThat(CHILD.keeps(50, 3, SNAPSHOT)).isFalse();
        assertThat(CHILD.lacks(50, 3, SNAPSHOT)).isFalse();
    }

    @Test
    void beforeTheRootTheTermsDecide() {
        assertThat(ROOT.keeps(5, 1, new Entry(900, 900))).isTrue();
        assertThat(ROOT.keeps(5, 1, SNAPSHOT)).isFalse();
        assertThat(ROOT.lacks(5, 1, SNAPSHOT)).isFalse();
        assertThat(ROOT.keeps(50, 2, SNAPSHOT)).isTrue();
        assertThat(ROOT.hasForkBetween(0, SNAPSHOT.term())).isFalse();
        assertThat(Lineage.NONE.hasForkBetween(0, SNAPSHOT.term())).isTrue();
        assertThat(CHILD.hasForkBetween(4, 20)).isTrue();
    }

    @Test
    void twoRunsOfOneRecoveryShareOnlyItsEntry() {
        Lineage twin = RECOVERED.with(new Fork(9, 101, 20, 30));

        assertThat(CHILD.lastSharedWith(twin)).isEqualTo(new Entry(20, 101));
        assertThat(ROOT.lastSharedWith(twin)).isNull();
        assertThat(RECOVERED.isNamed()).isFalse();
    }

    @Test
    void aSharedForkProvesTheLogBeforeIt() {
        Lineage twin = ROOT.with(new Fork(-2, 100, 4, 20)).with(new Fork(9, 101, 20, 30));

        assertThat(CHILD.provenSharedIndex(CHILD.with(new Fork(-3, 200, 30, 40))))
                .isEqualTo(101);
        assertThat(CHILD.provenSharedIndex(twin)).isEqualTo(10);
        assertThat(CHILD.provenSharedIndex(Lineage.NONE)).isZero();
    }

    @Test
    void itIsReadAsItWasWrittenOrNotAtAll() {
        byte[] bytes = CHILD.encode();
        assertThat(Lineage.decode(bytes)).isEqualTo(CHILD);
        assertThat(Lineage.decode(new byte[0])).isNull();
        for (int at = 0; at < bytes.length; at++) {
            byte[] damaged = bytes.clone();
            damaged[at] ^= 1;
            assertThat(Lineage.decode(damaged)).isNull();
        }
    }
}
