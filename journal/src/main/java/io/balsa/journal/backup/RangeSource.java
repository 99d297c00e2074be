package io.balsa.journal.backup;

import io.balsa.journal.snapshot.SnapshotCopies;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The last of some ranges of one group in a backup directory. */
final class RangeSource implements LogSource {
    private final String name;
    private final GroupFiles files;
    private final List<Manifest.Range> ranges;
    private final Manifest.Range range;
    private final long completeAtMs;
    private final Closeable lock;

    RangeSource(String name, GroupFiles files, List<Manifest.Range> ranges, long completeAtMs, Closeable lock) {
        this.name = name;
        this.files = files;
        this.ranges = ranges;
        this.range = ranges.getLast();
        this.completeAtMs = completeAtMs;
        this.lock = lock;
    }

    @Override
    public String name() {
        return name;
    }

    /** One with a damaged head is left out if an older one or the log can take its place. */
    @Override
    public List<SnapshotHead> snapshots() throws IOException {
        List<SnapshotHead> heads = new ArrayList<>();
        IOException damage = null;
        for (Path file : files.snapshots.files()) {
            try {
                if (range.contains(SnapshotCopies.index(file))) {
                    heads.add(SnapshotCopies.head(file));
                }
            } catch (IOException failure) {
                damage = failure;
            }
        }
        if (heads.isEmpty() && range.base() > 0) {
            throw damage == null ? missingBase(files, range) : damage;
        }
        return heads;
    }

    static IOException missingBase(GroupFiles files, Manifest.Range range) {
        return new IOException(files.path + " lacks the snapshot at index " + range.base()
                + ", which its log continues; use a later snapshot, or another copy of the backup");
    }

    @Override
    public SnapshotStore.Content open(SnapshotHead head) throws IOException {
        return files.snapshots.open(head);
    }

    @Override
    public long firstIndex() {
        return range.base() + 1;
    }

    @Override
    public long commitIndex() {
        return range.lastIndex();
    }

    @Override
    public long lastIndex() {
        return range.lastIndex();
    }

    @Override
    public Entries read(long fromIndex) throws IOException {
        if (fromIndex < firstIndex()) {
            throw new IOException(name + " has the log from index " + firstIndex() + ", not from " + fromIndex);
        }
        return new SegmentReader(files, range, fromIndex);
    }

    @Override
    public @Nullable LogSource beforeGap() {
        return ranges.size() == 1
                ? null
                : new RangeSource(name, files, ranges.subList(0, ranges.size() - 1), 0, () -> {});
    }

    @Override
    public long completeAtMs() {
        return completeAtMs;
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
