package io.balsa.journal.chronicle;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplayFileTest {
    private static final int GROUPS = 1000;

    @TempDir
    Path directory;

    @Test
    void eachGroupFindsItsRecordAgainAndADeletedOneLeavesItsRoom() throws IOException {
        try (ReplayFile file = new ReplayFile(directory)) {
            for (int group = 0; group < GROUPS; group++) {
                requireNonNull(file.record(group)).putLong(0, group + 1L);
            }
        }
        long length = Files.size(directory.resolve(ReplayFile.NAME));

        try (ReplayFile file = new ReplayFile(directory)) {
            for (int group = GROUPS - 1; group >= 0; group--) {
                assertThat(requireNonNull(file.record(group)).getLong(0)).isEqualTo(group + 1L);
                file.drop(group);
                assertThat(requireNonNull(file.record(GROUPS + group)).getLong(0))
                        .isZero();
            }
        }
        assertThat(directory.resolve(ReplayFile.NAME)).hasSize(length);
    }

    @Test
    void aFileThatCannotBeWrittenGivesNoRecord() throws IOException {
        Files.createDirectory(directory.resolve(ReplayFile.NAME));

        try (ReplayFile file = new ReplayFile(directory)) {
            assertThat(file.record(1)).isNull();
        }
    }
}
