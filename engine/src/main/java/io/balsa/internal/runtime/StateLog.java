package io.balsa.internal.runtime;

import io.balsa.codec.EntryType;
import io.balsa.internal.snapshot.SnapshotTaker;
import io.balsa.internal.statemachine.VersionInForce;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;
import java.lang.System.Logger.Level;
import java.time.Instant;

/** Logs the snapshots and the changes of schema and version of a replica, each with the index and the cluster time that a restore accepts. Loop thread. */
public final class StateLog implements SnapshotTaker.Listener {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");

    private final String name;
    private final Level routine;
    private boolean hasLoggedPause;

    private StateLog(String name, Level routine) {
        this.name = name;
        this.routine = routine;
    }

    /**
     * Before the loop's first turn.
     *
     * @param routine the level of snapshots and of the first schema, of which a host has thousands
     */
    public static void attach(NodeLoop loop, String name, Level routine) {
        StateLog log = new StateLog(name, routine);
        loop.parts.service.schemas().onChange(log::onSchema);
        if (loop.parts.snapshots != null) {
            loop.parts.snapshots.taker.reportTo(log);
        }
    }

    @Override
    public void onResumed(long pausedNs) {
        if (!hasLoggedPause) {
            hasLoggedPause = true;
            LOG.log(
                    Level.WARNING,
                    name + " paused commands and queries for " + pausedNs / 1_000_000 + " ms to take a snapshot of a"
                            + " large mutable state. Keep large collections in io.balsa.typed.Table, which needs no"
                            + " pause (docs/develop/typed-state.md). Further pauses are not logged");
        }
    }

    @Override
    public void onWritten(SnapshotHead head, long bytes) {
        log(routine, "took a snapshot of " + bytes + " bytes", head.index(), head.clusterTimeMs());
    }

    private void onSchema(EntryFrame entry, boolean isFirst) {
        if (entry.type() == EntryType.UPGRADE) {
            log(routine, VersionInForce.describe(entry), entry.index(), entry.clusterTimeMs());
            return;
        }
        log(
                isFirst ? routine : Level.INFO,
                isFirst ? "stored its first schema" : "changed its schema",
                entry.index(),
                entry.clusterTimeMs());
    }

    private void log(Level level, String event, long index, long stamp) {
        if (LOG.isLoggable(level)) {
            LOG.log(
                    level,
                    name + " " + event + " at index " + index + ", cluster time "
                            + Instant.ofEpochMilli(TimeStamps.millis(stamp)));
        }
    }
}
