package io.balsa.journal.backup;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.journal.backup.Manifest.Range;
import io.balsa.spi.Checksum;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Finds what the files of a group can still restore. It reads all of the segment that is being written, but only the end of the others, so it
 * notices files that are missing or cut off. {@link BackupDirectory#verify} reads every byte.
 */
final class IntactRanges {
    private static final int FIRST_WINDOW = 4 << 10;
    private static final int LAST_WINDOW = 1 << 20;
    private static final int WINDOW_GROWTH = 16;

    private final GroupFiles files;
    private final Manifest.Group listed;
    private final NavigableSet<Long> segments;

    /** After each intact snapshot, by its index, and before the log. */
    private final NavigableMap<Long, Checkpoint> starts = new TreeMap<>();

    private final List<Range> ranges = new ArrayList<>();

    private IntactRanges(GroupFiles files, Manifest.Group listed) throws IOException {
        this.files = files;
        this.listed = listed;
        segments = files.segments();
    }

    /** The group as the manifest lists it, without the indexes that cannot be restored. */
    static Manifest.Group of(GroupFiles files, Manifest.Group listed, List<SnapshotHead> snapshots) throws IOException {
        IntactRanges found = new IntactRanges(files, listed);
        found.starts.put(0L, found.after(0, 0, 0));
        snapshots.forEach(
                head -> found.starts.put(head.index(), found.after(head.index(), head.term(), head.clusterTimeMs())));
        for (Range range : listed.ranges()) {
            found.addPartsOf(range);
        }
        return found.describe();
    }

    private Checkpoint after(long index, long term, long time) {
        return new Checkpoint(index + 1, term, time, listed.next().history());
    }

    private Checkpoint start(long base) {
        return Objects.requireNonNull(starts.get(base));
    }

    private void addPartsOf(Range range) throws IOException {
        for (Long base = starts.ceilingKey(range.base()); base != null && range.contains(base); ) {
            long last = reach(range, base);
            long firstTime =
                    base == range.base() ? range.firstTime() : start(base).timeMs();
            if (last == range.lastIndex()) {
                ranges.add(new Range(base, firstTime, last, range.lastTime()));
            } else if (last > 0) {
                ranges.add(new Range(base, firstTime, last, last == base ? firstTime : timeAt(range, last)));
            }
            base = starts.higherKey(last);
        }
    }

    private long timeAt(Range range, long index) throws IOException {
        try (SegmentReader entries = new SegmentReader(files, range, index)) {
            return Objects.requireNonNull(entries.next()).clusterTimeMs();
        }
    }

    /** The last index to which the log leads from a base. */
    private long reach(Range range, long base) throws IOException {
        long last = base;
        while (last < range.lastIndex() && segments.floor(last + 1) instanceof Long segment) {
            Long following = segments.higher(segment);
            long expected = following == null ? range.lastIndex() : Math.min(following - 1, range.lastIndex());
            last = segment != listed.tailIndex() && endsWith(segment, expected)
                    ? expected
                    : scan(range, last, expected);
            if (last < expected) {
                break;
            }
        }
        return last;
    }

    /** False also if the last entry is too long to tell. */
    private boolean endsWith(long segment, long lastIndex) throws IOException {
        EntryFrame entry = new EntryFrame();
        Checksum checksum = new Checksum();
        try (RandomAccessFile file = new RandomAccessFile(files.segment(segment).toFile(), "r")) {
            for (int window = FIRST_WINDOW; window <= LAST_WINDOW; window *= WINDOW_GROWTH) {
                UnsafeBuffer end = new UnsafeBuffer(new byte[(int) Math.min(window, file.length())]);
                file.seek(file.length() - end.capacity());
                file.readFully(end.byteArray());
                for (int length = EntryFrame.frameLength(0); length <= end.capacity(); length += EntryFrame.ALIGNMENT) {
                    if (entry.wrap(end, end.capacity() - length).frameLength() == length
                            && entry.isValid(length, checksum)) {
                        return entry.lastIndex() == lastIndex;
                    }
                }
            }
            return false;
        }
    }

    private long scan(Range range, long afterIndex, long toIndex) throws IOException {
        long last = afterIndex;
        try (SegmentReader entries = new SegmentReader(files, range, afterIndex + 1)) {
            while (last < toIndex) {
                last = Objects.requireNonNull(entries.next()).lastIndex();
            }
            return last;
        } catch (SegmentReader.Damage there) {
            return last;
        }
    }

    private Manifest.Group describe() throws IOException {
        Range newest = ranges.isEmpty() ? new Range(0, 0, 0, 0) : ranges.getLast();
        long last = newest.lastIndex();
        if (last + 1 == listed.next().index() && listed.tailIndex() == 0) {
            return listed.with(listed.next(), ranges, 0, 0);
        }
        if (last == newest.base()) {
            return listed.with(start(last), ranges, 0, 0);
        }
        try (SegmentReader entries = new SegmentReader(files, newest, last)) {
            EntryFrame entry = Objects.requireNonNull(entries.next());
            return listed.with(
                    after(last, entry.term(), entry.clusterTimeMs()),
                    ranges,
                    Objects.requireNonNull(segments.floor(last)),
                    entries.offset());
        }
    }
}
