package io.balsa.internal.host.journal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ExtentsTest {
    @Test
    void copiesInReverseOrderAreNeverMerged() {
        Extents extents = new Extents();
        extents.append(40, Records.location(1, 0), 4000);
        for (int index = 40; index >= 1; index--) {
            extents.relocate(index, index, Records.location(100 - index, 0), 100);
        }

        for (int index = 1; index <= 40; index++) {
            int extent = extents.find(index);
            assertThat(Records.location(100 - index, 0)).isBetween(extents.start(extent), extents.end(extent));
        }
    }
}
