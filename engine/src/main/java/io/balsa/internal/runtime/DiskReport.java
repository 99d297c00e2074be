package io.balsa.internal.runtime;

import io.balsa.internal.request.LoopContext;
import io.balsa.internal.statemachine.Cursors;
import io.balsa.internal.statemachine.FeedState;
import io.balsa.node.Counter;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.SnapshotStore;

/** Reports what a full disk lacks and which cursor keeps the log from being purged, in the counters and the log. Loop thread. */
final class DiskReport {
    private static final System.Logger LOG = new CarrierSafeLogger(DiskReport.class.getName());

    /** Active readers may take turns at being the furthest behind. */
    private static final long WARNING_INTERVAL_NS = 10_000_000_000L;

    private final LoopContext context;
    private final SnapshotStore store;
    private final boolean isOfHost;
    private String warnedOf = "";
    private long warnedAtNs;

    DiskReport(LoopContext context, SnapshotStore store, boolean isOfHost) {
        this.context = context;
        this.store = store;
        this.isOfHost = isOfHost;
    }

    /**
     * Once a turn.
     *
     * @param purgeableBefore the index before which the log could be purged if there were no cursors
     */
    void update(FeedState feed, long purgeableBefore, long nowNs) {
        Cursors cursors = feed.cursors();
        long firstIndex = context.raft().firstIndex();
        // Only whole segments are purged, so a cursor holds the entries before it in its segment too.
        long held = feed.neededFrom() < purgeableBefore ? Math.max(0, purgeableBefore - firstIndex) : 0;
        String cursor = cursors == null || held == 0 ? "" : cursors.lowestName();
        boolean isFull = context.raft().diskSpace().isFull();
        context.counters().set(Counter.CURSOR_HELD_ENTRIES, held);
        context.counters().setDiskCauses(isFull ? store.shortage() : "", cursor);
        if (!isFull) {
            warnedOf = "";
        } else if (!cursor.isEmpty()
                && !cursor.equals(warnedOf)
                && (warnedOf.isEmpty() || nowNs - warnedAtNs >= WARNING_INTERVAL_NS)) {
            warnedOf = cursor;
            warnedAtNs = nowNs;
            warn(cursor, held);
        }
    }

    private void warn(String cursor, long held) {
        String message = "the disk is full, and "
                + (isOfHost
                        ? "in the group with the id "
                                + context.raft().envelope().groupId() + " "
                        : "")
                + StatusValues.describeCursor(cursor, held)
                + (isOfHost ? " --group NAME" : "");
        LOG.log(System.Logger.Level.WARNING, message);
    }
}
