package io.balsa.journal.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SyncSizeTest {
    private final SyncSize size = new SyncSize(64 * 1024);
    private int end;

    private int folioAfterSyncsOf(int bytes) {
        for (int sync = 0; sync < 1500; sync++) {
            end += bytes;
            size.syncs(end);
        }
        return size.folio();
    }

    @Test
    void oneLargeSyncAfterAStallChangesNothing() {
        folioAfterSyncsOf(6000);
        size.syncs(end + (1 << 20));

        assertThat(size.folio()).isEqualTo(4096);
    }

    @Test
    void foliosFollowTheSyncsWithinLimits() {
        assertThat(folioAfterSyncsOf(360)).isEqualTo(4 * 1024);
        assertThat(folioAfterSyncsOf(70_000)).isEqualTo(16 * 1024);
        assertThat(folioAfterSyncsOf(130_000)).isEqualTo(32 * 1024);
        assertThat(folioAfterSyncsOf(1 << 20)).isEqualTo(64 * 1024);
        assertThat(folioAfterSyncsOf(360)).isEqualTo(4 * 1024);
    }
}
