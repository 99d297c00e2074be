package io.balsa.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.membership.KnownIncarnations.Verdict;
import org.junit.jupiter.api.Test;

/** How a node is told from who claims to be it. */
class IncarnationTest {
    private static final int DIRECTORY = 0xfffff << Incarnation.START_BITS;
    private static final int OTHER = 7 << Incarnation.START_BITS;

    private final Incarnation known = new Incarnation(5, DIRECTORY | 9);

    @Test
    void livesOfOneDirectoryAreOrdered() {
        assertThat(known.compare(5, DIRECTORY | 9)).isEqualTo(Verdict.KNOWN);
        assertThat(known.compare(6, DIRECTORY | 8)).isEqualTo(Verdict.NEWER);
        assertThat(known.compare(4, DIRECTORY | 8)).isEqualTo(Verdict.OLDER);
    }

    @Test
    void anotherDirectoryIsNeverNewer() {
        assertThat(known.compare(1, OTHER | 9)).isEqualTo(Verdict.OTHER_DIRECTORY);
        assertThat(known.compare(99, OTHER | 9)).isEqualTo(Verdict.OTHER_DIRECTORY);
    }

    @Test
    void twoProcessesFromCopiesOfOneDirectoryDiffer() {
        assertThat(known.compare(5, DIRECTORY | 8)).isEqualTo(Verdict.TWICE);
    }

    @Test
    void whoTellsNoDirectoryIsKnownByItsLife() {
        assertThat(known.compare(5, 0)).isEqualTo(Verdict.KNOWN);
        assertThat(known.compare(4, 0)).isEqualTo(Verdict.OLDER);
        assertThat(new Incarnation(5, 0).compare(5, OTHER)).isEqualTo(Verdict.KNOWN);
        assertThat(Incarnation.NONE.compare(1, OTHER)).isEqualTo(Verdict.NEWER);
    }

    @Test
    void anAddressTellsTheWholeLife() {
        assertThat(known.address()).isNegative();
        assertThat(Incarnation.of(known.address())).isEqualTo(known);
        assertThat(Incarnation.of(new Incarnation(5, 0).address())).isEqualTo(new Incarnation(5, 0));
    }
}
