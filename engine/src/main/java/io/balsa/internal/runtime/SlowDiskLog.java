package io.balsa.internal.runtime;

import io.balsa.config.RaftConfig;
import io.balsa.spi.CarrierSafeLogger;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Names the nodes or hosts whose syncs are slow in the log, each at most once a minute. Loop thread. */
public final class SlowDiskLog {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");
    private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final Map<Integer, Long> warnedAtNs = new TreeMap<>();
    private final String kind;
    private final RaftConfig config;

    /** @param kind {@code node} or {@code host} */
    public SlowDiskLog(String kind, RaftConfig config) {
        this.kind = kind;
        this.config = config;
    }

    /** Whether a sync of that length is worth an operator's attention. */
    static boolean isSlow(long syncNs, RaftConfig config) {
        long transferDelayNs = config.changes().slowDiskNs();
        return syncNs >= (transferDelayNs > 0 ? transferDelayNs : config.electionTimeoutNs());
    }

    /** The latest measurement of this process, or the latest report of another. */
    public void onSyncTime(int id, long syncNs, long nowNs) {
        if (isSlow(syncNs, config) && nowNs - warnedAtNs.getOrDefault(id, nowNs - INTERVAL_NS) >= INTERVAL_NS) {
            warnedAtNs.put(id, nowNs);
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the disk of " + kind + " " + id + " is slow: a sync has taken at least "
                            + TimeUnit.NANOSECONDS.toMillis(syncNs) + " ms. Commands wait for the syncs of a majority;"
                            + " check the device, and what else writes to it (docs/troubleshooting.md)");
        }
    }
}
