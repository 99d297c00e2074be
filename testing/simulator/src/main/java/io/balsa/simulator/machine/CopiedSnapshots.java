package io.balsa.simulator.machine;

import io.balsa.internal.restore.HeldFeed;
import io.balsa.internal.statemachine.FeedState;
import io.balsa.spi.EventStore;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/** The snapshots of a simulated disk, copied so that they outlive it. A source without a log. */
final class CopiedSnapshots implements LogSource {
    private final List<SnapshotHead> heads;
    private final List<Copy> copies = new ArrayList<>();
    private final EventStore events;

    private record Copy(byte[] bytes, byte[] sessions, byte[] timers, byte[] held) implements SnapshotStore.Content {
        @Override
        public InputStream readHeld() {
            return new ByteArrayInputStream(held);
        }

        @Override
        public InputStream state() {
            return new ByteArrayInputStream(bytes);
        }

        @Override
        public void close() {}
    }

    CopiedSnapshots(SimSnapshots snapshots) throws IOException {
        heads = List.copyOf(snapshots.list());
        for (SnapshotHead head : heads) {
            try (SnapshotStore.Content content = snapshots.open(head)) {
                copies.add(new Copy(content.state().readAllBytes(), content.sessions(), content.timers(), new byte[0]));
            }
        }
        events = snapshots.eventFiles().copy();
    }

    /** The newest snapshot as a backup file has it. @param directory has these snapshots */
    SnapshotStore.Content toBackupFile(LogSource directory) throws IOException {
        Copy newest = copies.getFirst();
        SnapshotHead head = heads.getFirst();
        ByteArrayOutputStream held = new ByteArrayOutputStream();
        long from = HeldFeed.neededFrom(FeedState.cursorsOf(newest));
        if (from <= head.index()) {
            HeldFeed.read(directory, head, from, HeldFeed.writingTo(held, head.index()));
        }
        return new Copy(newest.bytes(), newest.sessions(), newest.timers(), held.toByteArray());
    }

    @Override
    public EventStore events() {
        return events;
    }

    @Override
    public String name() {
        return "the copy of a simulated disk";
    }

    @Override
    public List<SnapshotHead> snapshots() {
        return heads;
    }

    @Override
    public SnapshotStore.Content open(SnapshotHead head) {
        return copies.get(heads.indexOf(head));
    }

    @Override
    public long firstIndex() {
        return lastIndex() + 1;
    }

    @Override
    public long commitIndex() {
        return lastIndex();
    }

    @Override
    public long lastIndex() {
        return heads.isEmpty() ? 0 : heads.getFirst().index();
    }

    @Override
    public Entries read(long fromIndex) {
        throw new IllegalStateException("snapshots have no log");
    }

    @Override
    public void close() {}
}
