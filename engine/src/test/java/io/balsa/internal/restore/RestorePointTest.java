package io.balsa.internal.restore;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateMachineSchema;
import io.balsa.codec.EntryType;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.internal.restore.RestorePoint.Target;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.StoredSchemas;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.CommandNumber;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.TimeStamps;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemoryNetwork;
import io.balsa.testing.MemorySnapshotStore;
import io.balsa.testing.MemorySource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Which point a target means, and what is kept of the log before it. */
class RestorePointTest {
    private static final int MAX_COMMAND_LENGTH = 100;

    private final List<byte[]> frames = new ArrayList<>();
    private final MemorySnapshotStore store = new MemorySnapshotStore();
    private final List<String> warnings = new ArrayList<>();
    private long lastIndex;
    private long stamp = 1;

    private void add(EntryType type, long session, long sequence, byte[] payload) {
        UnsafeBuffer frame = new UnsafeBuffer(new byte[EntryFrame.frameLength(payload.length)]);
        new EntryFrame.Writer()
                .origin(session, sequence, stamp)
                .write(frame, 0, type, lastIndex + 1, 1, new UnsafeBuffer(payload));
        lastIndex = new EntryFrame().wrap(frame, 0).lastIndex();
        frames.add(frame.byteArray());
    }

    private void commandsAt(long... stamps) {
        for (long next : stamps) {
            stamp = next;
            add(EntryType.COMMAND, 0, 0, new byte[1]);
        }
    }

    private SnapshotHead snapshot() throws IOException {
        SnapshotHead head = new SnapshotHead(lastIndex, 1, stamp, 1, new byte[0], lastIndex);
        try (SnapshotStore.Writing writing = store.write(head)) {
            writing.state().write(new byte[64]);
            writing.finish();
        }
        return head;
    }

    private MemorySource source() {
        return new MemorySource(frames, store);
    }

    private RestorePoint atIndex(MemorySource source, long index) throws IOException {
        return RestorePoint.of(source, new Target(index, Long.MAX_VALUE), warnings::add);
    }

    private long indexAt(MemorySource source, long timeMs) throws IOException {
        return RestorePoint.of(source, new Target(Long.MAX_VALUE, timeMs), warnings::add)
                .index();
    }

    private static MemoryJournal write(RestorePoint point) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        disk.keepNotes();
        try (MemoryJournal journal = new MemoryJournal(disk, new MemorySnapshotStore())) {
            new KeptLog(point, journal, MemoryNetwork.membership(3)).write(0, MAX_COMMAND_LENGTH, () -> 0);
        }
        return new MemoryJournal(disk);
    }

    @Test
    void aTimeIncludesItsEntries() throws IOException {
        commandsAt(10, 20, 20);
        snapshot();
        commandsAt(20, 30);
        snapshot();
        commandsAt(40);

        assertThat(List.of(indexAt(source(), 19), indexAt(source(), 20), indexAt(source(), 39), indexAt(source(), 40)))
                .containsExactly(1L, 4L, 5L, 6L);
    }

    @Test
    void aTimeAfterAResetIsNotHiddenByTheWrongTimesBeforeIt() throws IOException {
        commandsAt(10, 9_000, 9_010);
        snapshot();
        long reset = TimeStamps.reset(stamp, 30, false);
        commandsAt(9_020, reset, reset + 10, reset + 20);

        assertThat(indexAt(source(), 20)).isEqualTo(1);
        assertThat(indexAt(source(), 45)).isEqualTo(6);
    }

    @Test
    void aTargetOutsideTheRangeIsRefused() throws IOException {
        commandsAt(10, 20);
        snapshot();
        frames.clear();
        commandsAt(30, 40, 50);
        MemorySource source = source();
        source.commitIndex = 4;
        String range = "has the indexes 2 to 4 (1970-01-01T00:00:00.020Z to 1970-01-01T00:00:00.040Z)";

        assertThatThrownBy(() -> atIndex(source, 1)).hasMessageContaining(range);
        assertThatThrownBy(() -> atIndex(source, 5)).hasMessageContaining(range);
        assertThatThrownBy(() -> indexAt(source, 19)).hasMessageContaining(range);
        assertThatThrownBy(() -> indexAt(source, 41)).hasMessageContaining(range);
        RestorePoint known = RestorePoint.of(source, Target.END, warnings::add);
        RestorePoint all = RestorePoint.of(source, new Target(Long.MAX_VALUE, Long.MAX_VALUE, 99), warnings::add);
        assertThat(List.of(known.index(), all.index())).containsExactly(4L, 5L);
        assertThat(List.of(known.isKnownCommitted(), all.isKnownCommitted())).containsExactly(true, false);
    }

    @Test
    void theRangeOfALogWithoutTimesNamesNone() {
        commandsAt(0, 0);

        assertThatThrownBy(() -> atIndex(source(), 3)).hasMessageContaining("has the indexes 1 to 2. Choose");
    }

    @Test
    void aTimeBeforeTheFirstCommandIsRefused() {
        commandsAt(0, 0, 20, 30);

        assertThatThrownBy(() -> indexAt(source(), 19)).hasMessageContaining("1 to 4 (1970-01-01T00:00:00.020Z to");
    }

    @Test
    void aGapIsRefusedAndTheLogBeforeItIsRestored() throws IOException {
        commandsAt(10, 20);
        MemorySource before = new MemorySource(frames, new MemorySnapshotStore());
        commandsAt(30, 40);
        snapshot();
        frames.clear();
        commandsAt(50);
        MemorySource source = source();
        source.beforeGap = before;

        assertThat(indexAt(source, 15)).isEqualTo(1);
        assertThat(atIndex(source, 2).index()).isEqualTo(2);
        assertThatThrownBy(() -> atIndex(source, 3)).hasMessageContainingAll("1 to 2 (", "and 4 to 5 (");
        assertThatThrownBy(() -> RestorePoint.atOrBefore(source, new Target(Long.MAX_VALUE, 35), warnings::add))
                .hasMessageContaining("cannot restore to");
    }

    @Test
    void aDamagedSnapshotGivesWayToAnOlderOne() throws IOException {
        commandsAt(10);
        SnapshotHead older = snapshot();
        frames.clear();
        commandsAt(20);
        store.damage(snapshot());
        commandsAt(30);

        assertThat(atIndex(source(), 3).snapshotIndex()).isEqualTo(1);
        assertThat(warnings).singleElement().asString().contains("snapshot at index 2 is not used");
        store.damage(older);
        assertThatThrownBy(() -> atIndex(source(), 3)).hasMessageContaining("no intact snapshot");
    }

    @Test
    void damageStopsOnlyARestoreThatNeedsTheEntry() throws IOException {
        commandsAt(10, 20, 30, 40);
        MemorySource source = source();
        source.damagedIndex = 3;

        assertThat(indexAt(source, 15)).isEqualTo(1);
        assertThatThrownBy(() -> atIndex(source, 4)).hasMessageContaining("only up to index 2: a file is damaged");
    }

    /** Command 3 was applied before, so the batch of 1 to 3 was skipped. Its first two commands alone would be new. */
    @Test
    void theStartOfASkippedBatchIsNotApplied() throws IOException {
        byte[] open = new byte[SessionEntryEncoder.BLOCK_LENGTH];
        new SessionEntryEncoder()
                .wrap(new UnsafeBuffer(open), 0)
                .change(SessionChange.OPEN)
                .timeoutMs(1_000);
        add(EntryType.SESSION, 0, 0, open);
        add(EntryType.ONCE, 1, CommandNumber.pack(3, 1), new byte[0]);
        byte[] batch = new byte[CommandBatch.HEADER_LENGTH + 3 * CommandBatch.PREFIX_LENGTH];
        CommandBatch.seal(new UnsafeBuffer(batch), 0, batch.length, 3, new Checksum());
        add(EntryType.ONCE_BATCH, 1, CommandNumber.pack(1, 1), batch);

        MemorySource kept = new MemorySource(write(atIndex(source(), 4)).disk().entries(), store);

        assertThat(kept.entries)
                .extracting(EntryFrame::type)
                .containsExactly(
                        EntryType.SESSION,
                        EntryType.ONCE,
                        EntryType.NO_OP,
                        EntryType.NO_OP,
                        EntryType.RESTORED,
                        EntryType.CONFIGURATION);
    }

    @Test
    void aCommandThatTheNewClusterCouldNotReplicateIsRefused() {
        add(EntryType.COMMAND, 0, 0, new byte[MAX_COMMAND_LENGTH + 1]);

        assertThatThrownBy(() -> write(atIndex(source(), 1))).hasMessageContaining("balsa.limits.max-command-length");
    }

    @Test
    void theFirstStartChecksTheSchemasOfTheKeptLog() throws IOException {
        add(EntryType.SCHEMA, 0, 0, "\3old".getBytes(US_ASCII));
        MemoryJournal journal = write(atIndex(source(), 1));

        assertThatThrownBy(() -> Service.of(new Typed()).schemas().start(journal, null, MAX_COMMAND_LENGTH))
                .isInstanceOf(StoredSchemas.IncompatibleException.class)
                .hasMessage("cannot read old");
    }

    @Test
    void theFirstStartChecksTheVersionOfTheKeptLog() throws IOException {
        add(EntryType.UPGRADE, 0, 0, new byte[] {2, 0, 0, 0});
        MemoryJournal journal = write(atIndex(source(), 1));

        assertThatThrownBy(() -> Service.of(new Typed()).schemas().start(journal, null, MAX_COMMAND_LENGTH))
                .hasMessageContaining("version 2 is in force");
    }

    /** Can read nothing that was stored. */
    private static final class Typed implements StateMachine, StateMachineSchema {
        @Override
        public void attach(Effects effects) {
            effects.declareSchema(this);
        }

        @Override
        public void apply(Command command, ResultWriter result) {}

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}

        @Override
        public String text() {
            return "new";
        }

        @Override
        public void checkLog(String stored, boolean mayBeNewer) {
            throw new IllegalStateException("cannot read " + stored);
        }

        @Override
        public void checkSnapshot(String stored, boolean mayBeNewer) {
            checkLog(stored, mayBeNewer);
        }
    }
}
