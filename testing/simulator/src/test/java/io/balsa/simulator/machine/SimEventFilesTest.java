package io.balsa.simulator.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.EventStore.Span;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimEventFilesTest {
    private static final Span FIRST = new Span(1, 4, 2);
    private static final Span SECOND = new Span(5, 9, 2);
    private static final byte[] EVENTS = {1, 2, 3};

    private final Hardware hardware = new Hardware(new EventQueue(), new Chance(1), 8_192);
    private final SimEventFiles files = hardware.snapshots.eventFiles();

    @Test
    void aPowerCutUndoesWhatWasNotSynced() throws IOException {
        files.write(FIRST, EVENTS);
        files.sync();
        files.delete(FIRST);
        files.write(SECOND, EVENTS);

        hardware.loseProcess();
        assertThat(files.list()).containsExactly(SECOND);
        assertThat(files.safe()).isEmpty();

        hardware.losePower(PageCache.LOST);
        assertThat(files.list()).containsExactly(FIRST);
        assertThat(files.read(FIRST)).containsExactly(1, 2);
    }

    @Test
    void aFullDiskTakesNoFile() throws IOException {
        hardware.store.reserve().fill(0);
        assertThatIOException().isThrownBy(() -> files.write(FIRST, EVENTS));

        hardware.store.reserve().free();
        files.write(FIRST, EVENTS);
        assertThat(files.list()).containsExactly(FIRST);
    }

    @Test
    void aFailedSyncLastsUntilTheNextStart() throws IOException {
        files.write(FIRST, EVENTS);
        hardware.faults.fail(DiskFaults.Operation.SNAPSHOT, 0);
        assertThatIOException().isThrownBy(files::sync);
        assertThatIOException().isThrownBy(files::sync);

        hardware.snapshots.open();
        files.sync();
        assertThat(files.safe()).containsExactly(FIRST);
    }

    @Test
    void aReadAndTheScrubFindEachHarm() throws IOException {
        for (SimEventFiles.Harm harm : SimEventFiles.Harm.values()) {
            List<Span> found = new ArrayList<>();
            files.onDamage((span, _) -> found.add(span));
            files.write(FIRST, EVENTS);
            files.harm(harm);

            assertThatExceptionOfType(DamagedSnapshotException.class).isThrownBy(() -> files.read(FIRST));
            hardware.snapshots.scrub(_ -> {});
            assertThat(found).containsExactly(FIRST);
        }
    }
}
