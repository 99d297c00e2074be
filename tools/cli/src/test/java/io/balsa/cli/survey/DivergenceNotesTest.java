package io.balsa.cli.survey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** What {@code status} says of divergence. */
class DivergenceNotesTest {
    @Test
    void aFencedMemberIsNotedWithItsRangeAndARepairedOneIsWell() {
        assertThat(DivergenceNotes.of(member("fenced"))).contains("between index 7 and 9", "answers no reads");
        assertThat(DivergenceNotes.of(member("disputed"))).contains("no majority", "balsa dispute resolve");
        assertThat(DivergenceNotes.of(new NodeInfo(Map.of("divergence", "fenced", "awaits_state_of", "2"))))
                .contains("state of member 2");
        assertThat(DivergenceNotes.of(member("repaired"))).isEmpty();
        assertThat(DivergenceNotes.of(new NodeInfo(Map.of()))).isEmpty();
    }

    private static NodeInfo member(String state) {
        return new NodeInfo(Map.of("divergence", state, "diverged_from", "7", "diverged_to", "9"));
    }
}
