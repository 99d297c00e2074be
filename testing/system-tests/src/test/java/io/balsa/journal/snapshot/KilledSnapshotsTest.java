package io.balsa.journal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.SnapshotStoreContract;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real process is killed while it writes snapshots, and while it receives one. */
@Tag("thorough")
class KilledSnapshotsTest {
    private static final int KILLS = 5;

    @TempDir
    private Path directory;

    private Path data;
    private Path acknowledged;

    @BeforeEach
    void begin() throws IOException {
        data = directory.resolve("data");
        acknowledged = Files.write(directory.resolve("acknowledged"), new byte[Long.BYTES]);
    }

    private long acknowledged() throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(acknowledged)).getLong();
    }

    private Program start(Object... more) {
        return Program.java(CrashingSnapshots.class, data, acknowledged, more).started();
    }

    private void killOnce(long reached, Object... more) throws IOException, InterruptedException {
        Program program = start(more);
        program.await("more progress", () -> acknowledged() >= reached);
        assertThat(program.isRunning()).isTrue();
        program.kill();
    }

    @Test
    void everyFinishedSnapshotOutlivesItsWriter() throws IOException, InterruptedException {
        Random random = new Random(5);
        for (int kill = 0; kill < KILLS; kill++) {
            killOnce(acknowledged() + 2 + random.nextInt(10));
            SnapshotFiles store = SnapshotFiles.open(data);
            assertThat(store.list()).hasSize(KeptSnapshots.KEPT);
            assertThat(store.list().getFirst().index()).isBetween(acknowledged(), acknowledged() + 1);
            for (SnapshotHead head : store.list()) {
                assertRight(store, head, CrashingSnapshots.stateLength(head.index()));
            }
            assertThat(data.resolve("snapshots")).isDirectoryNotContaining("glob:**" + SnapshotName.WRITTEN);
        }
    }

    private static void assertRight(SnapshotStore store, SnapshotHead head, int length) throws IOException {
        try (InputStream state = store.read(head)) {
            assertThat(state.readAllBytes()).isEqualTo(SnapshotStoreContract.state(head.index(), length));
        }
    }

    @Test
    void receivingGoesOnWhereItsProcessEnded() throws IOException, InterruptedException {
        int length = 64 << 20;
        Path sender = directory.resolve("sender");
        SnapshotHead head = SnapshotStoreContract.head(10);
        SnapshotFiles source = SnapshotFiles.open(sender);
        try (SnapshotStore.Writing writing = source.write(head)) {
            writing.state().write(SnapshotStoreContract.state(10, length));
            writing.finish();
        }
        for (int kill = 1; kill <= KILLS; kill++) {
            killOnce((long) length * kill / (KILLS + 3), sender);
            assertNothingIsLostBeyondABlock(source, head);
        }
        start(sender).assertExit(0);
        SnapshotFiles store = SnapshotFiles.open(data);
        assertThat(store.list()).hasSize(1);
        assertRight(store, head, length);
    }

    private void assertNothingIsLostBeyondABlock(SnapshotFiles source, SnapshotHead head) throws IOException {
        try (SnapshotStore.Sending sending = source.send(head);
                SnapshotFiles store = SnapshotFiles.open(data);
                SnapshotStore.Receiving receiving = store.receive(head, sending.length())) {
            assertThat(receiving.position())
                    .isGreaterThan(acknowledged() - SnapshotFormat.BLOCK_HEADER - SnapshotFormat.MAX_CONTENT);
        }
    }
}
