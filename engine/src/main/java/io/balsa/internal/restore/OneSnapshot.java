package io.balsa.internal.restore;

import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.util.List;

/** A snapshot of a backup file, as a source whose log is empty. */
public record OneSnapshot(String name, SnapshotHead head, Opener opener) implements LogSource {
    /** Is called any number of times. */
    @FunctionalInterface
    public interface Opener {
        SnapshotStore.Content open() throws IOException;
    }

    @Override
    public List<SnapshotHead> snapshots() {
        return List.of(head);
    }

    @Override
    public SnapshotStore.Content open(SnapshotHead same) throws IOException {
        return opener.open();
    }

    @Override
    public long firstIndex() {
        return head.index() + 1;
    }

    @Override
    public long commitIndex() {
        return head.index();
    }

    @Override
    public long lastIndex() {
        return head.index();
    }

    @Override
    public Entries read(long fromIndex) throws IOException {
        throw new IOException(name + " has no log");
    }

    @Override
    public void close() {}
}
