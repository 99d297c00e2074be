package io.balsa.internal.request;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

/** The rehearsal ends in silence at a class that is not there, so a class that was renamed has to be noticed here. */
class LeaderRehearsalTest {
    @Test
    void everyClassThatItNamesIsThere() {
        for (String name : LeaderRehearsal.CLASSES) {
            assertThatNoException().as(name).isThrownBy(() -> Class.forName(name));
        }
    }
}
