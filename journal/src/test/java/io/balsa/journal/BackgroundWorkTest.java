package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.spi.DiskWork;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.SnapshotStoreContract;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of background work goes through the scheduler of its directory, which reports it. */
class BackgroundWorkTest {
    @TempDir
    private Path directory;

    private RecordJournal open(String name) {
        return ChronicleJournal.open(Directories.IDENTITY, Directories.config(directory.resolve(name)), false);
    }

    private static List<DiskWork> workOf(Journal journal) {
        return Arrays.stream(DiskWork.values())
                .filter(kind -> journal.diskWorkNs(kind) > 0)
                .toList();
    }

    @Test
    void snapshotsAreWrittenSentReceivedVerifiedAndDeleted() throws IOException {
        SnapshotHead head = SnapshotStoreContract.head(1);
        try (Journal sender = open("sender");
                Journal receiver = open("receiver")) {
            SnapshotStore source = Objects.requireNonNull(sender.snapshots());
            try (SnapshotStore.Writing writing = source.write(head)) {
                writing.state().write(SnapshotStoreContract.state(1, 100_000));
                writing.finish();
                assertThat(writing.waitedNs()).isPositive();
            }
            try (SnapshotStore.Sending sending = source.send(head);
                    SnapshotStore.Receiving receiving =
                            Objects.requireNonNull(receiver.snapshots()).receive(head, sending.length())) {
                byte[] bytes = new byte[(int) sending.length()];
                receiving.write(bytes, 0, sending.read(0, bytes, 0, bytes.length));
                receiving.finish();
            }
            source.delete(head);

            assertThat(workOf(sender))
                    .containsExactly(DiskWork.SNAPSHOT_WRITE, DiskWork.SNAPSHOT_SEND, DiskWork.DELETE);
            assertThat(workOf(receiver)).containsExactly(DiskWork.SNAPSHOT_VERIFY, DiskWork.SNAPSHOT_RECEIVE);
        }
    }

    @Test
    void theLogIsScrubbedAndCompactedButAReplicasReadIsNoBackgroundWork() {
        try (RecordJournal journal = open("log")) {
            Directories.Payloads read = new Directories.Payloads();
            long position = EntryBatch.from(1).commands(1, "a", "b").appendTo(journal);
            journal.flush();
            journal.read(0, 1, 1, 1000);
            await().pollInSameThread()
                    .until(() -> journal.poll(read) >= 0 && read.last == 1 && read.durable >= position);
            assertThat(workOf(journal)).isEmpty();

            journal.readToCompact(0, 2, 2, 1000, false);
            await().pollInSameThread().until(() -> journal.poll(read) >= 0 && read.last == 2);
            journal.scrub(_ -> {});

            assertThat(read.all).containsExactly("a", "b");
            assertThat(workOf(journal)).containsExactly(DiskWork.SCRUB, DiskWork.COMPACT);
        }
    }
}
