package io.balsa.journal.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecentFilesTest {
    private static final int LENGTH = 256 * 1024;

    @TempDir
    private Path directory;

    private long nowNs;
    private final RecentFiles recent = new RecentFiles(2, () -> nowNs);

    @AfterEach
    void unmap() {
        recent.clear();
    }

    private PreparedFile left(long segment) throws IOException {
        PreparedFile file = PreparedFile.create(segment, directory.resolve("file" + segment), 2 * LENGTH, true);
        file.map(LENGTH);
        file.close(-1);
        recent.add(file);
        return file;
    }

    @Test
    void aFileIsHandedOutOnceUnderItsNewName() throws IOException {
        PreparedFile file = left(1);
        Path pooled = directory.resolve("pooled");
        recent.rename(file.path(), pooled);

        assertThat(recent.take(file.path())).isNull();
        assertThat(recent.take(pooled)).isSameAs(file);
        assertThat(recent.take(pooled)).isNull();
        assertThat(file.isMapped()).isTrue();
        file.unmap();
    }

    @Test
    void anOldFileIsUnmappedAndNotHandedOut() throws IOException {
        PreparedFile file = left(1);
        nowNs += RecentFiles.MAX_AGE_NS + 1;

        assertThat(recent.take(file.path())).isNull();
        assertThat(file.isMapped()).isFalse();
    }

    @Test
    void aFileWithoutAMappingDoesNotAge() throws IOException {
        PreparedFile file = left(1);
        file.unmap();
        nowNs += RecentFiles.MAX_AGE_NS + 1;

        assertThat(recent.take(file.path())).isSameAs(file);
    }

    @Test
    void theOldestAreUnmappedWhenThereAreTooMany() throws IOException {
        PreparedFile[] files = {left(1), left(2), left(3), left(4)};
        recent.trim();

        assertThat(files).extracting(PreparedFile::isMapped).containsExactly(false, false, true, true);
    }
}
