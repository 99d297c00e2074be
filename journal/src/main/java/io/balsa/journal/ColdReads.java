package io.balsa.journal;

import io.balsa.spi.DiskWork;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads of entries that left memory, each a task of its own, handed back to the loop. */
final class ColdReads {
    private final RecordStore store;
    private final JournalThreads threads;
    private final Repairs repairs;
    private final Queue<ColdRead> done = new ConcurrentLinkedQueue<>();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private volatile Runnable listener = () -> {};
    /** Started and not delivered; a few. */
    private final List<ColdRead> underWay = new ArrayList<>();
    /** Their memory serves the next reads: to make it anew costs more than to read. One for the state machine and one for a member. */
    private final Queue<ColdRead> delivered = new ArrayBlockingQueue<>(2);

    /** Only compaction is background work: a replica waits for its reads. */
    enum Purpose {
        REPLICA,
        COMPACTION,
        URGENT_COMPACTION
    }

    ColdReads(RecordStore store, JournalThreads threads, Repairs repairs) {
        this.repairs = repairs;
        this.store = store;
        this.threads = threads;
    }

    /** Run after each read, by the thread that read. */
    void onProgress(Runnable newListener) {
        listener = newListener;
    }

    /** Starts a read. Loop thread. */
    void start(ColdRead read, Purpose purpose) {
        if (repairs.takes(read)) {
            return;
        }
        underWay.add(read);
        ColdRead earlier = delivered.poll();
        if (earlier != null) {
            read.reuse(earlier);
        }
        threads.execute(() -> run(read, purpose));
    }

    private void run(ColdRead read, Purpose purpose) {
        try (SegmentBytes bytes = store.read(read.segment())) {
            switch (purpose) {
                case REPLICA -> read.run(bytes);
                case COMPACTION -> store.scheduler().run(DiskWork.COMPACT, () -> read.run(bytes));
                case URGENT_COMPACTION -> store.scheduler().runNow(DiskWork.COMPACT, () -> read.run(bytes));
            }
        } catch (IOException | RuntimeException | Error cause) {
            read.fail(unreadable(read, cause));
        } finally {
            done.add(read);
            listener.run();
        }
    }

    private JournalException unreadable(ColdRead read, Throwable cause) {
        String file = store.nameOf(read.segment());
        String why = String.valueOf(cause.getMessage());
        return new JournalException(
                "entries from index " + read.fromIndex() + " could not be read: "
                        + (why.contains(file) ? why : file + ": " + why),
                cause);
    }

    /** Delivers what is done, but nothing that is asked for meanwhile; throws the failure of a read. Loop thread. */
    int poll(JournalEvents events) {
        int most = underWay.size();
        int count = 0;
        while (count < most) {
            ColdRead read = done.poll();
            if (read == null) {
                break;
            }
            underWay.remove(read);
            count++;
            String damage = read.damage();
            if (damage == null || !repairs.onDamage(read, damage)) {
                read.deliver(events, view);
            }
            delivered.offer(read);
        }
        return count;
    }

    /** Lowest segment that is being read; {@link Long#MAX_VALUE} for none. Loop thread. */
    long lowestSegment() {
        long lowest = Long.MAX_VALUE;
        for (int i = 0; i < underWay.size(); i++) {
            lowest = Math.min(lowest, underWay.get(i).segment());
        }
        return lowest;
    }
}
