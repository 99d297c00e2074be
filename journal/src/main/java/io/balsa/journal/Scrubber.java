package io.balsa.journal;

import io.balsa.codec.RecordType;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.scrub.ScrubConfig;
import io.balsa.journal.scrub.ScrubThread;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.JournalException;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One pass of the scrub: verifies the records of every segment of the log, and then the snapshots. The loop reports which segments there are.
 * One other thread at a time runs passes, and never holds the loop or a purge up.
 */
final class Scrubber {
    private static final System.Logger LOG = new CarrierSafeLogger(Scrubber.class.getName());

    private final RecordStore store;
    private final @Nullable SnapshotStore snapshots;
    private final Listener listener;
    /** A purged segment leaves this before its file is deleted or reused. */
    private final ConcurrentSkipListMap<Long, Extent> segments = new ConcurrentSkipListMap<>();

    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong passes = new AtomicLong();
    private final AtomicLong durable = new AtomicLong();
    private volatile @Nullable ScrubThread thread;

    /** Takes the damage that a pass finds, again in each pass while the segment is in the log. On the scrubbing thread. */
    interface Listener {
        void onDamage(long segment, String what);
    }

    /** The positions of a segment's records. Bytes after them may be anything, such as a torn record or the file's former contents. */
    private record Extent(long start, long end) {}

    Scrubber(RecordStore store, @Nullable SnapshotStore snapshots, Listener listener) {
        this.store = store;
        this.snapshots = snapshots;
        this.listener = listener;
    }

    /** Runs passes on a thread of its own, until {@link #stop}. */
    void start(int nodeId, ScrubConfig config) {
        ScrubThread started = new ScrubThread("balsa-scrub-" + nodeId, config, durable::get, this::run);
        thread = started;
        started.start();
    }

    /** Waits for a read in progress, as long as the disk takes. */
    void stop() {
        ScrubThread running = thread;
        if (running != null) {
            Joining.within(running.stop(), Long.MAX_VALUE);
        }
    }

    void onDurable(long position) {
        durable.setRelease(position);
    }

    /** The segments that recovery has replayed. */
    void onRecovered(List<StreamWalk.Part> parts, long lowestSegment) {
        long start = 0;
        for (StreamWalk.Part part : parts) {
            segments.put(part.segment(), new Extent(start, part.end()));
            start = part.end();
        }
        purgeBelow(lowestSegment);
    }

    /** A segment begins at that position, where the one before ends. */
    void segmentBegins(long segment, long position) {
        Map.Entry<Long, Extent> last = segments.lastEntry();
        if (last != null && last.getValue().end() > position) {
            segments.put(last.getKey(), new Extent(last.getValue().start(), position));
        }
        segments.put(segment, new Extent(position, Long.MAX_VALUE));
    }

    void purgeBelow(long segment) {
        segments.headMap(segment).clear();
    }

    /** @param position the end of the records to verify, which were written before the call */
    void run(long position, IntConsumer pace) {
        IntConsumer counting = length -> {
            pace.accept(length);
            bytes.addAndGet(length);
        };
        for (Map.Entry<Long, Extent> entry : segments.entrySet()) {
            if (entry.getValue().start() < position) {
                scrub(entry.getKey(), Math.min(position, entry.getValue().end()), counting);
            }
        }
        if (snapshots != null) {
            snapshots.scrub(counting);
        }
        passes.incrementAndGet();
    }

    private void scrub(long segment, long end, IntConsumer pace) {
        String damage;
        try (SegmentBytes read = store.readDirect(segment, pace)) {
            damage = verify(segment, read, end);
        } catch (NoSuchFileException missing) {
            damage = store.nameOf(segment) + " is missing";
        } catch (JournalException unreadable) {
            damage = unreadable.getMessage();
        } catch (IOException notOpened) {
            // Too many open files, for instance: that says nothing about the data.
            if (segments.containsKey(segment)) {
                LOG.log(System.Logger.Level.WARNING, "a segment was not scrubbed: " + FileErrors.describe(notOpened));
            }
            return;
        }
        if (damage != null && segments.containsKey(segment)) {
            listener.onDamage(segment, "scrubbing has found damage: " + damage);
        }
    }

    /** @return what is wrong; null if nothing is */
    private @Nullable String verify(long segment, SegmentBytes read, long end) {
        RecordView record = new RecordView();
        boolean begins = record.wrapFirst(read)
                && record.type() == RecordType.SEGMENT
                && SegmentStart.read(record).segment() == segment;
        if (!begins) {
            return store.nameOf(segment) + " does not begin with its first record";
        }
        while (record.endPosition() < end && segments.containsKey(segment)) {
            long position = record.endPosition();
            int chain = record.checksum();
            int after = record.end();
            int offset = read.recordAt(after);
            if (offset == SegmentBytes.NONE
                    || !record.wrap(read, offset)
                    || record.position() != position
                    || record.previous() != chain) {
                return store.nameOf(segment) + " has no intact record at offset " + Math.max(offset, after);
            }
        }
        return null;
    }

    long bytes() {
        return bytes.get();
    }

    long passes() {
        return passes.get();
    }
}
