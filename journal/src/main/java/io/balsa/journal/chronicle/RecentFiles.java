package io.balsa.journal.chronicle;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The mapped files that were filled last, in the log or in the pool. Their space is known to be allocated, and their pages are most
 * likely in memory, so they can be written again as they are. Any thread.
 */
final class RecentFiles {
    /** After this time Linux has written the pages back, and a mapping that was kept takes more page faults than a new one. */
    static final long MAX_AGE_NS = 30_000_000_000L;

    private final long most;
    private final LongSupplier clockNs;
    /** Oldest first. */
    private final Deque<Entry> entries = new ArrayDeque<>();

    private static final class Entry {
        final PreparedFile file;
        final long leftNs;
        Path path;

        Entry(PreparedFile file, long leftNs) {
            this.file = file;
            this.leftNs = leftNs;
            this.path = file.path();
        }
    }

    /** @param most files that stay after {@link #trim} */
    RecentFiles(long most, LongSupplier clockNs) {
        this.most = most;
        this.clockNs = clockNs;
    }

    /** The loop has left that file. */
    synchronized void add(PreparedFile file) {
        entries.add(new Entry(file, clockNs.getAsLong()));
    }

    synchronized void rename(Path from, Path to) {
        for (Entry entry : entries) {
            if (entry.path.equals(from)) {
                entry.path = to;
            }
        }
    }

    /** Hands out what is known of a file, with its mapping; null if nothing is. */
    @Nullable
    PreparedFile take(Path path) {
        trim();
        List<PreparedFile> found = remove(entry -> entry.path.equals(path));
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Unmaps a file. Returns whether it was here. */
    boolean forget(Path path) {
        List<PreparedFile> found = remove(entry -> entry.path.equals(path));
        found.forEach(PreparedFile::unmap);
        return !found.isEmpty();
    }

    /** Forgets the files that are too many, or whose mapping is too old. With fsync no mapping is kept, so age does not count. */
    void trim() {
        long nowNs = clockNs.getAsLong();
        remove(entry -> entries.size() > most || (entry.file.isMapped() && nowNs - entry.leftNs > MAX_AGE_NS))
                .forEach(PreparedFile::unmap);
    }

    void clear() {
        remove(_ -> true).forEach(PreparedFile::unmap);
    }

    /** The caller unmaps outside the lock, which the loop takes at each roll. */
    private synchronized List<PreparedFile> remove(Predicate<Entry> which) {
        List<PreparedFile> removed = new ArrayList<>();
        for (var each = entries.iterator(); each.hasNext(); ) {
            Entry entry = each.next();
            if (which.test(entry)) {
                each.remove();
                removed.add(entry.file);
            }
        }
        return removed;
    }
}
