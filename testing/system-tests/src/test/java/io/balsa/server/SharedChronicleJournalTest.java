package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.JournalDump;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalException;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal of a host on real files. */
class SharedChronicleJournalTest implements SharedJournal.Events, JournalEvents {
    private static final NodeIdentity HOST = new NodeIdentity("shared", Integer.MAX_VALUE, 1);
    private static final SharedJournal.Settings SETTINGS =
            new SharedJournal.Settings(64 << 10, 256 << 10, 64 << 10, 512 << 10, 64 << 10);
    private static final SnapshotHead HEAD = new SnapshotHead(2, 1, 0, 0, new byte[0], 5);

    @TempDir
    private Path directory;

    private final List<String> read = new ArrayList<>();

    private Journal openUnderlying(NodeIdentity identity) {
        return ChronicleJournal.open(
                identity, JournalConfig.of(directory).withSizes(JournalConfig.MIN_SEGMENT_SIZE, 64 << 10, 64 << 10));
    }

    @Test
    void groupsAndSnapshotsSurviveCompactionAndARestart() throws IOException {
        writeGroups();
        StringBuilder dump = new StringBuilder();
        assertThat(JournalDump.print(directory, true, dump)).as("%s", dump).isTrue();
        assertThat(dump).contains(directory.resolve("groups/1").toString());
        assertThatThrownBy(() -> openUnderlying(new NodeIdentity("shared", 0, 1)))
                .isInstanceOf(JournalException.class);

        try (SharedJournal shared = SharedJournal.open(openUnderlying(HOST), SETTINGS)) {
            assertThat(shared.groups()).containsExactly(1, 4);
            assertThat(directory.resolve("groups").toFile().list()).containsExactly("1");
            Journal idle = shared.open(1);
            assertThat(idle.recovered().incarnation()).isEqualTo(2);
            assertThat(idle.recovered().votedFor()).isEqualTo(3);
            assertThat(idle.note("name")).containsExactly(9);
            assertThat(snapshots(idle).list()).singleElement().matches(HEAD::isSame);
            try (InputStream state = snapshots(idle).read(HEAD)) {
                assertThat(state.readAllBytes()).containsExactly(7);
            }
            idle.read(0, 1, 2, 1000);
            runUntil(shared, () -> idle.poll(this) > 0);
            assertThat(read).containsExactly("a", "b");
        }
    }

    private void writeGroups() throws IOException {
        Journal underlying = openUnderlying(HOST);
        try (SharedJournal shared = SharedJournal.open(underlying, SETTINGS)) {
            for (int groupId = 1; groupId <= 3; groupId++) {
                Journal group = shared.open(groupId);
                EntryBatch.from(1).batch(1, "a", "b").appendTo(group);
                group.storeVote(2, 3);
                group.keepNote("name", new byte[] {9});
                try (SnapshotStore.Writing writing = snapshots(group).write(HEAD)) {
                    writing.state().write(7);
                    writing.finish();
                }
            }
            shared.delete(2);
            shared.delete(3);
            Journal busy = shared.open(4);
            for (int index = 1; index <= 100; index++) {
                EntryBatch.from(index).commands(1, "x".repeat(20_000)).appendTo(busy);
                busy.purgeBefore(index);
                runUntil(shared, () -> !shared.isSyncing());
            }
            runUntil(shared, () -> underlying.firstIndex() > 1);
            // Those of group 3 are left to the next start.
            shared.deleteSnapshots(2);
            shared.deleteSnapshots(2);
            assertThat(directory.resolve("groups").toFile().list()).containsExactlyInAnyOrder("1", "3");
        }
    }

    private void runUntil(SharedJournal shared, BooleanSupplier condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    shared.flush();
                    shared.poll(this);
                    return condition.getAsBoolean();
                });
    }

    private static SnapshotStore snapshots(Journal group) {
        return Objects.requireNonNull(group.snapshots());
    }

    @Override
    public void onProgress(int groupId) {}

    @Override
    public void onSnapshotWanted(int groupId) {}

    @Override
    public void onDurable(long position) {}

    @Override
    public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
        read.addAll(EntryBatch.commandsOf(new EntryFrame().wrap(frames, offset)));
    }
}
