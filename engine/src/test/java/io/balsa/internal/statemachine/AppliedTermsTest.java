package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.membership.Survivor.Entry;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class AppliedTermsTest {
    private final long[] terms = {2, 10, 4, 40, 5, 60};

    @Test
    void itAnswersAsTheLogWould() throws IOException {
        long[] restored = AppliedTerms.in(AppliedTerms.before(terms, new byte[0]));

        assertThat(AppliedTerms.lastAtMost(restored, new Entry(4, 51))).isEqualTo(new Entry(4, 51));
        assertThat(AppliedTerms.lastAtMost(restored, new Entry(4, 70))).isEqualTo(new Entry(4, 59));
        assertThat(AppliedTerms.lastAtMost(restored, new Entry(3, 51))).isEqualTo(new Entry(2, 39));
        assertThat(AppliedTerms.lastAtMost(restored, new Entry(5, 15))).isEqualTo(new Entry(2, 15));
        assertThat(AppliedTerms.lastAtMost(restored, new Entry(2, 9))).isNull();
        assertThat(AppliedTerms.lastAtMost(restored, new Entry(1, 51))).isNull();
    }

    @Test
    void onlyTheLastTermsAreKept() {
        long[] many = AppliedTerms.NONE;
        for (int term = 1; term <= AppliedTerms.MAX_TERMS + 1; term++) {
            many = AppliedTerms.with(many, term, 10L * term);
            many = AppliedTerms.with(many, term, 10L * term + 8);
        }

        assertThat(AppliedTerms.lastAtMost(many, new Entry(1, 15))).isNull();
        assertThat(AppliedTerms.lastAtMost(many, new Entry(2, 25))).isEqualTo(new Entry(2, 25));
    }
}
