package io.balsa.journal.disk;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.journal.snapshot.SnapshotFiles;
import io.balsa.journal.snapshot.SpareRoom;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.SnapshotStoreContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.awaitility.Awaitility;

/** A deleter beside a journal that always syncs. It stops in each gap between two steps, until it is told to go on. */
final class SteppedDeleter implements AutoCloseable {
    static final int LENGTH = 24 << 20;

    private final Semaphore gaps = new Semaphore(0);
    final DiskScheduler scheduler = new DiskScheduler(() -> false, () -> 0, _ -> gaps.acquireUninterruptibly());
    final GradualDeleter deleter;

    SteppedDeleter(Path directory) {
        deleter = new GradualDeleter(directory, scheduler, 128);
        scheduler.onSyncBegins();
    }

    static void assumeSupported(Path directory) throws IOException {
        String type = Files.getFileStore(directory).type();
        assumeTrue(Set.of("ext4", "xfs", "btrfs").contains(type), "files on " + type + " are deleted in one call");
    }

    void awaitGap() {
        Awaitility.await().until(gaps::hasQueuedThreads);
    }

    void endOneGap() {
        gaps.release();
    }

    void goOn() {
        gaps.release(1_000_000);
    }

    @Override
    public void close() {
        scheduler.stop();
        goOn();
        deleter.close();
    }

    /** Writes three snapshots into a directory, and stays in the middle of deleting the first until it is killed. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        SteppedDeleter stepped = new SteppedDeleter(directory);
        SnapshotStore store = SnapshotFiles.open(directory, new SpareRoom(() -> 0, () -> {}), stepped.deleter);
        for (int index = 1; index <= 3; index++) {
            try (SnapshotStore.Writing writing = store.write(SnapshotStoreContract.head(index))) {
                writing.hurry();
                writing.state().write(SnapshotStoreContract.state(index, LENGTH));
                writing.finish();
            }
        }
        stepped.awaitGap();
        System.out.println("pending " + stepped.deleter.pendingBytes() + ".");
        System.in.readAllBytes();
    }
}
