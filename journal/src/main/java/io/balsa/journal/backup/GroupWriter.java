package io.balsa.journal.backup;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.backup.Manifest.Range;
import io.balsa.journal.snapshot.SnapshotCopies;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.Closeable;
import java.io.Flushable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the copy of one log. Nothing counts until {@link BackupWriter#sync}. Between two syncs without new entries it holds no open file and
 * no buffer. The writer's thread, except for {@link #copySnapshot}.
 */
public final class GroupWriter {
    private static final int BUFFER_LENGTH = 64 << 10;

    /** Files take whole blocks, so a smaller gain may free nothing. */
    private static final long LEAST_GAIN = 16 << 10;

    private final GroupFiles files;

    /** Makes the whole backup durable. */
    private final Flushable manifest;

    private final long segmentLength;
    private final List<Range> ranges = new ArrayList<>();
    /** The length of each segment, by its first index. */
    private final NavigableMap<Long, Long> segments = new TreeMap<>();

    private final NavigableMap<Long, Snapshot> snapshots = new TreeMap<>();
    /** Files that retention has dropped. */
    private final List<Path> obsolete = new ArrayList<>();

    private Manifest.Group durable;
    private long nextIndex;
    private long term;
    private long time;
    private long history;
    private long tailIndex;
    private long tailLength;
    private long currentAtMs;
    private long deletedBy;

    private @Nullable FileChannel tail;
    private @Nullable ByteBuffer buffer;
    private boolean hasNewFile;

    /** What is left while the end of the copy cannot be restored; else null. The manifest and the files stay until the cluster supplies the rest. */
    private Manifest.@Nullable Group remainder;

    private boolean hasLostPoints;

    private record Snapshot(Path file, SnapshotHead head, long length) {
        long time() {
            return head.clusterTimeMs();
        }
    }

    /** A snapshot that is written, but not yet part of the backup. Closing it before then discards it. */
    public record Copy(SnapshotHead head, SnapshotStore.Writing writing) implements Closeable {
        @Override
        public void close() throws IOException {
            writing.close();
        }
    }

    GroupWriter(GroupFiles files, Manifest.Group durable, long segmentLength, Flushable manifest) {
        this.manifest = manifest;
        this.files = files;
        this.durable = durable;
        this.segmentLength = segmentLength;
        continueAt(durable);
        currentAtMs = durable.currentAtMs();
        deletedBy = durable.deletedBy();
    }

    private void continueAt(Manifest.Group group) {
        ranges.clear();
        ranges.addAll(group.ranges());
        nextIndex = group.next().index();
        term = group.next().term();
        time = group.next().timeMs();
        history = group.next().history();
        tailIndex = group.tailIndex();
        tailLength = group.tailLength();
    }

    /** Cuts off what was written after the manifest, and finds out what the remaining files can restore. */
    void recover() throws IOException {
        if (Files.exists(files.segment(tailIndex)) && files.isForeign(tailIndex)) {
            throw new IOException(files.segment(tailIndex)
                    + " is damaged, or belongs to another backup; move it away, and start again");
        }
        if (Files.notExists(files.path)) {
            PrivateFiles.createDirectory(files.path);
            GroupFiles.syncDirectory(files.path.toAbsolutePath().resolveSibling(""));
        }
        files.deleteUnfinished();
        listFiles();
        Manifest.Group intact = IntactRanges.of(
                files, durable, snapshots.values().stream().map(Snapshot::head).toList());
        hasLostPoints = !intact.ranges().equals(durable.ranges());
        if (intact.next().index() == nextIndex) {
            continueAt(intact);
            trim();
        } else {
            remainder = intact;
            currentAtMs = deletedBy == 0 ? 0 : currentAtMs;
        }
    }

    /** Deletes the files beyond the manifest. Of the snapshots, only the newest is read as a whole. */
    private void listFiles() throws IOException {
        files.deleteFrom(nextIndex);
        segments.clear();
        snapshots.clear();
        for (long index : files.segments()) {
            segments.put(index, Files.size(files.segment(index)));
        }
        for (Path file : files.snapshots.files()) {
            try {
                register(file, snapshots.isEmpty() ? SnapshotCopies.verify(file) : SnapshotCopies.head(file));
            } catch (DamagedSnapshotException damage) {
                files.snapshots.reject(file);
            }
        }
    }

    private void trim() throws IOException {
        if (tailIndex != 0) {
            try (FileChannel channel = FileChannel.open(files.segment(tailIndex), StandardOpenOption.WRITE)) {
                if (channel.size() > tailLength) {
                    channel.truncate(tailLength).force(true);
                }
            }
            segments.put(tailIndex, tailLength);
        }
        dropUnused();
    }

    /** The manifest changes first, so that the next start finishes this after a crash. */
    private void switchTo(Manifest.Group group) throws IOException {
        remainder = null;
        continueAt(group);
        manifest.flush();
        listFiles();
        trim();
    }

    /** Whether files were found missing or damaged at the start, so that fewer points can be restored than the manifest listed. */
    public boolean hasLostPoints() {
        return hasLostPoints;
    }

    /** Whether the newest point is among those, and nothing has been copied since. {@link #next} then follows what is left. */
    public boolean isBroken() {
        return remainder != null;
    }

    /** What the files can restore, as of the last sync. */
    public List<Range> intactRanges() {
        return remainder == null ? List.copyOf(ranges) : remainder.ranges();
    }

    /** Before the lengths are forgotten: a start reads only the head of an older snapshot. */
    void rejectShortSnapshots() throws IOException {
        for (Snapshot snapshot : snapshots.values()) {
            if (Files.exists(snapshot.file) && Files.size(snapshot.file) < snapshot.length) {
                files.snapshots.reject(snapshot.file);
            }
        }
    }

    /** A file that is gone or has become shorter; null for none. */
    @Nullable
    Path lostFile() {
        for (Snapshot snapshot : snapshots.values()) {
            if (snapshot.file.toFile().length() < snapshot.length) {
                return snapshot.file;
            }
        }
        for (var segment : segments.entrySet()) {
            Path file = files.segment(segment.getKey());
            if (file.toFile().length() < segment.getValue()) {
                return file;
            }
        }
        return segments.isEmpty() && Files.notExists(files.path) ? files.path : null;
    }

    private void register(Path file, SnapshotHead head) throws IOException {
        snapshots.put(head.index(), new Snapshot(file, head, Files.size(file)));
    }

    /** As of the last sync. */
    public Manifest.Group durable() {
        return durable;
    }

    /** After what was appended, durable or not. */
    public Checkpoint next() {
        return remainder == null ? new Checkpoint(nextIndex, term, time, history) : remainder.next();
    }

    /** 0 if there is none. */
    public long newestSnapshotIndex() {
        return snapshots.isEmpty() ? 0 : snapshots.lastKey();
    }

    /** When the newest snapshot was copied, in milliseconds since the epoch; 0 if there is none. */
    public long newestSnapshotCopiedAtMs() throws IOException {
        return snapshots.isEmpty()
                ? 0
                : Files.getLastModifiedTime(snapshots.lastEntry().getValue().file)
                        .toMillis();
    }

    /** Names the log that the entries are from, as {@link Checkpoint#history}. */
    public void history(long value) {
        history = value;
    }

    /** As {@link Manifest.Group#currentAtMs}, for what was appended. */
    public void currentAt(long epochMs) {
        currentAtMs = remainder == null ? epochMs : 0;
    }

    /** As {@link Manifest.Group#deletedBy}. */
    public void deletedBy(long catalogueIndex) {
        deletedBy = catalogueIndex;
    }

    public boolean isDeleted() {
        return deletedBy != 0;
    }

    /** @param entry verified, and holding the next index */
    public void append(EntryFrame entry) throws IOException {
        if (remainder != null) {
            switchTo(remainder);
        }
        boolean followsSnapshot = !ranges.isEmpty() && ranges.getLast().base() == nextIndex - 1 && tailIndex == 0;
        if (entry.index() > nextIndex
                || entry.lastIndex() < nextIndex
                || (entry.index() < nextIndex && !followsSnapshot)) {
            throw new IllegalArgumentException(entry + " does not continue the backup at index " + nextIndex);
        }
        if (ranges.isEmpty()) {
            ranges.add(new Range(0, entry.clusterTimeMs(), 0, 0));
        }
        if (tailLength >= segmentLength) {
            endSegment();
        }
        ByteBuffer bytes = buffer == null ? openTail() : buffer;
        for (int done = 0; done < entry.frameLength(); ) {
            if (!bytes.hasRemaining()) {
                flush();
            }
            int count = Math.min(bytes.remaining(), entry.frameLength() - done);
            entry.buffer().getBytes(entry.frameOffset() + done, bytes.array(), bytes.position(), count);
            bytes.position(bytes.position() + count);
            done += count;
        }
        tailLength += entry.frameLength();
        nextIndex = entry.lastIndex() + 1;
        term = entry.term();
        time = entry.clusterTimeMs();
    }

    private ByteBuffer openTail() throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BUFFER_LENGTH);
        if (tailIndex == 0) {
            tail = PrivateFiles.open(files.segment(nextIndex), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            hasNewFile = true;
            tailIndex = nextIndex;
            tailLength = GroupFiles.HEADER_LENGTH;
            bytes.put(files.header(tailIndex));
        } else {
            tail = FileChannel.open(files.segment(tailIndex), StandardOpenOption.APPEND);
            if (tail.size() != tailLength) {
                throw new IOException(files.segment(tailIndex) + " was changed by another program");
            }
        }
        buffer = bytes;
        return bytes;
    }

    private void flush() throws IOException {
        if (buffer != null && tail != null) {
            for (buffer.flip(); buffer.hasRemaining(); ) {
                tail.write(buffer);
            }
            buffer.clear();
        }
    }

    private void endSegment() throws IOException {
        syncFiles();
        tailIndex = 0;
        tailLength = 0;
    }

    boolean hasUnsyncedFiles() {
        return tail != null;
    }

    void syncFiles() throws IOException {
        if (tail != null) {
            flush();
            tail.force(false);
            close();
            segments.put(tailIndex, tailLength);
            Range last = ranges.removeLast();
            ranges.add(new Range(last.base(), last.firstTime(), nextIndex - 1, time));
        }
        if (hasNewFile) {
            GroupFiles.syncDirectory(files.path);
            hasNewFile = false;
        }
    }

    /** Any thread, but one snapshot at a time. */
    public Copy copySnapshot(SnapshotHead head, SnapshotStore.Content content) throws IOException {
        return new Copy(head, files.snapshots.copy(head, content));
    }

    /** Begins a new range with a snapshot beyond the log: the first range, or one after a gap. */
    public void beginRange(Copy copy) throws IOException {
        if (remainder != null) {
            switchTo(remainder);
        }
        SnapshotHead head = copy.head();
        if (head.index() < nextIndex) {
            throw new IllegalArgumentException("the backup has index " + head.index() + " already");
        }
        keep(copy);
        ranges.add(new Range(head.index(), head.clusterTimeMs(), head.index(), head.clusterTimeMs()));
        nextIndex = head.index() + 1;
        term = head.term();
        time = head.clusterTimeMs();
    }

    /**
     * Adds a snapshot at an index that was appended, so that retention can drop the log before it.
     *
     * @return false if it is not of this log, which has an entry of another term or time there
     */
    public boolean addSnapshot(Copy copy) throws IOException {
        SnapshotHead head = copy.head();
        if (head.index() <= newestSnapshotIndex() || head.index() >= nextIndex) {
            throw new IllegalArgumentException(
                    "index " + head.index() + " is not in the log after the newest snapshot");
        }
        syncFiles();
        boolean isOfThisLog = holds(head);
        if (isOfThisLog) {
            keep(copy);
        }
        return isOfThisLog;
    }

    /** Whether the synced log has an entry with the index, term and time of a snapshot that is not older than the newest. */
    public boolean holds(SnapshotHead head) throws IOException {
        if (snapshots.get(head.index()) instanceof Snapshot own) {
            return own.head.term() == head.term() && own.time() == head.clusterTimeMs();
        }
        try (SegmentReader entries = new SegmentReader(files, ranges.getLast(), head.index())) {
            EntryFrame entry = entries.next();
            return entry != null && entry.term() == head.term() && entry.clusterTimeMs() == head.clusterTimeMs();
        }
    }

    /** Syncs the log, and reads its last range, which must exist. Valid until the next change. */
    public LogSource lastRange() throws IOException {
        syncFiles();
        return new RangeSource(files.path.toString(), files, intactRanges(), 0, () -> {});
    }

    /** As {@link BackupWriter#rebase}. */
    void rebase(SnapshotHead head, Path staging) throws IOException {
        long base = head.index();
        List<Path> added = new ArrayList<>();
        if (!snapshots.containsKey(base)) {
            added.add(new SnapshotCopies(staging).file(head));
            SnapshotCopies.verify(added.getFirst());
        }
        Manifest.Group rebased = base + 1 < nextIndex
                ? stageLogAfter(head, staging, added)
                : durable.with(
                        new Checkpoint(base + 1, head.term(), head.clusterTimeMs(), history),
                        List.of(new Range(base, head.clusterTimeMs(), base, head.clusterTimeMs())),
                        0,
                        0);
        List<Path> dropped = new ArrayList<>();
        snapshots.headMap(base).values().forEach(snapshot -> dropped.add(snapshot.file));
        segments.headMap(base, true).keySet().forEach(index -> dropped.add(files.segment(index)));
        if (lengthOf(dropped) - lengthOf(added) < LEAST_GAIN) {
            return;
        }
        long needed = lengthOf(added) + LEAST_GAIN + Files.size(files.path.resolveSibling(Manifest.NAME));
        while (files.path.toFile().getUsableSpace() < needed && !dropped.isEmpty()) {
            // From the end, so that the oldest points stay restorable for as long as possible.
            Files.delete(dropped.removeLast());
        }
        for (Path file : added) {
            files.install(file);
        }
        switchTo(rebased);
    }

    /** Splits the segment that has entries on both sides of a snapshot. */
    private Manifest.Group stageLogAfter(SnapshotHead head, Path staging, List<Path> added) throws IOException {
        long first = head.index() + 1;
        long segment = Objects.requireNonNull(segments.floorKey(first));
        if (segment < first) {
            try (SegmentReader entries = new SegmentReader(files, ranges.getLast(), first)) {
                int length = Objects.requireNonNull(entries.next()).frameLength();
                added.add(files.split(segment, entries.offset() - length, first, staging));
            }
        }
        return durable.with(next(), List.of(new Range(head.index(), head.clusterTimeMs(), nextIndex - 1, time)), 0, 0);
    }

    private static long lengthOf(List<Path> paths) {
        return paths.stream().mapToLong(file -> file.toFile().length()).sum();
    }

    /** The segment ends too, because only whole ones are deleted. */
    private void keep(Copy copy) throws IOException {
        endSegment();
        copy.writing().finish();
        register(files.snapshots.file(copy.head()), copy.head());
    }

    /** After {@link #syncFiles}. */
    Manifest.Group describe() {
        return new Manifest.Group(
                durable.id(),
                durable.name(),
                new Checkpoint(nextIndex, term, time, history),
                List.copyOf(ranges),
                tailIndex,
                tailLength,
                currentAtMs,
                deletedBy);
    }

    void onDurable(Manifest.Group group) {
        durable = group;
    }

    /** Of its files, as of the last sync. */
    public long bytes() {
        return segments.values().stream().mapToLong(Long::longValue).sum()
                + snapshots.values().stream().mapToLong(Snapshot::length).sum();
    }

    /** Index of the oldest snapshot in use; 0 if the log begins at index 1. */
    long oldestBase() {
        return ranges.isEmpty() ? 0 : ranges.getFirst().base();
    }

    /** The time stamp up to which {@link #dropOldest} gives up restorable points; negative if only the newest snapshot and its log are left. */
    long droppableUntil() {
        if (ranges.isEmpty() || remainder != null) {
            return -1;
        }
        Range oldest = ranges.getFirst();
        var successor = snapshots.higherEntry(oldest.base());
        if (successor != null && oldest.contains(successor.getKey())) {
            return successor.getValue().time();
        }
        return ranges.size() > 1 ? oldest.lastTime() : -1;
    }

    /** Moves the beginning to the next snapshot, once that is found intact. */
    void dropOldest() throws IOException {
        Range oldest = ranges.getFirst();
        var successor = snapshots.higherEntry(oldest.base());
        if (successor == null) {
            throw new IOException(files.path + " lacks a snapshot after index " + oldest.base());
        }
        try {
            SnapshotCopies.verify(successor.getValue().file);
        } catch (DamagedSnapshotException damage) {
            files.snapshots.reject(successor.getValue().file);
            throw damage;
        }
        ranges.removeFirst();
        if (oldest.contains(successor.getKey())) {
            ranges.addFirst(
                    new Range(successor.getKey(), successor.getValue().time(), oldest.lastIndex(), oldest.lastTime()));
        }
        dropUnused();
    }

    private void dropUnused() {
        if (ranges.isEmpty()) {
            return;
        }
        Range oldest = ranges.getFirst();
        var older = snapshots.headMap(oldest.base(), false);
        older.values().forEach(snapshot -> obsolete.add(snapshot.file));
        older.clear();
        Long first = segments.floorKey(oldest.base() + 1);
        if (first != null) {
            // Without a log after the base, no segment holds the index after it.
            var unused = segments.headMap(first, oldest.lastIndex() == oldest.base());
            unused.keySet().forEach(index -> obsolete.add(files.segment(index)));
            unused.clear();
        }
        if (!segments.containsKey(tailIndex)) {
            tailIndex = 0;
            tailLength = 0;
        }
    }

    /** Moves the files that retention has dropped to a list. */
    void takeObsolete(List<Path> into) {
        into.addAll(obsolete);
        obsolete.clear();
    }

    Path directory() {
        return files.path;
    }

    void close() throws IOException {
        FileChannel open = tail;
        tail = null;
        buffer = null;
        if (open != null) {
            open.close();
        }
    }
}
