package io.balsa.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.journal.backup.Manifest;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupTextTest {
    private static final Manifest OF_HOSTS = new Manifest(
            1,
            "test",
            true,
            "cursor",
            List.of(group(1, "gone", 1000, 5), group(2, "orders", 2000, 0), group(Catalogue.GROUP_ID, "", 9000, 0)));

    private static Manifest.Group group(int id, String name, long currentAtMs, long deletedBy) {
        List<Manifest.Range> ranges = List.of(new Manifest.Range(0, 0, 9, 500));
        return new Manifest.Group(id, name, Checkpoint.of(10), ranges, 0, 0, currentAtMs, deletedBy);
    }

    @Test
    void aBackupOfHostsIsAsOldAsItsSlowestGroupThatExists() {
        assertThat(BackupText.progress(OF_HOSTS, 3, 9500, 5000))
                .isEqualTo("durable: the catalogue and 1 group; 3 entries behind; complete as of"
                        + " 1970-01-01T00:00:02Z, 7.5 s ago; furthest behind: orders");
        assertThat(BackupText.progress(OF_HOSTS, 3, 9500, 8000)).endsWith("7.5 s ago");
    }

    @Test
    void theRangesMarkDeletedGroupsAndUnknownTimes() {
        assertThat(BackupText.ranges(OF_HOSTS))
                .containsPattern("gone \\(deleted\\) +1 +- +9 +1970-01-01T00:00:00.500Z");
    }
}
