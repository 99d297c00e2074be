package io.balsa.internal.request;

import io.balsa.metrics.FlightEvents;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.DiskWork;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One long wait, and for how long other things overlapped it. {@link SlowCommits} fills it in on the loop. It is worded and written on another
 * thread, because the first message loads classes, which would stall the loop once more.
 */
public final class SlowCommit implements Runnable {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");
    private static final DiskWork[] DISK_WORK = DiskWork.values();
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Syncs, turns and round trips overlap every commit, so they are named only from this part of the wait on. */
    private static final int NOTABLE_DIVISOR = 10;

    /** What was slow. */
    enum Kind {
        /** On a leader, from the arrival of a command until its answer. */
        COMMIT("a commit took "),
        /** On any other member, from the arrival of an entry until it is durable. */
        APPEND("storing an entry took "),
        /** From one turn of a busy loop to the next. Commands that wait in a socket meanwhile are not timed as commits. */
        STALL("the event loop stalled for ");

        private final String words;

        Kind(String words) {
            this.words = words;
        }
    }

    private final boolean isHost;
    private final int id;
    final Kind kind;
    final int groupId;
    final long tookNs;
    final long[] diskWorkNs = new long[DISK_WORK.length];

    /** The end of the wait that the other times refer to; usually all of it. */
    long observedNs;

    long syncNs;
    long gcNs;
    long turnNs;
    long followersNs;
    boolean isLogged;

    /** Waits of this kind that were left out of the log since its last line. */
    long unlogged;

    SlowCommit(boolean isHost, int id, Kind kind, int groupId, long tookNs) {
        this.isHost = isHost;
        this.id = id;
        this.kind = kind;
        this.groupId = groupId;
        this.tookNs = tookNs;
    }

    @Override
    public void run() {
        String message = message();
        new FlightEvents(id).slowCommit(kind.name(), tookNs, message);
        if (isLogged) {
            LOG.log(System.Logger.Level.INFO, message);
        }
    }

    public String message() {
        long notableNs = Math.max(MS, tookNs / NOTABLE_DIVISOR);
        List<String> overlaps = new ArrayList<>();
        add(overlaps, "a sync", syncNs, notableNs);
        for (DiskWork work : DISK_WORK) {
            add(overlaps, work.label(), diskWorkNs[work.ordinal()], MS);
        }
        add(overlaps, "garbage collection", gcNs, MS);
        add(overlaps, "a long turn", turnNs, notableNs);
        return (isHost ? "host " : "node ") + id
                + (isHost && kind != Kind.STALL ? ", group " + groupId : "")
                + ": " + kind.words + ms(tookNs)
                + (followersNs >= notableNs ? ", and waited " + ms(followersNs) + " for the followers" : "")
                + (observedNs < tookNs ? ". In its last " + ms(observedNs) + " it" : ". It")
                + " overlapped "
                + (overlaps.isEmpty()
                        ? "no slow sync, background work on the disk, garbage collection or long turn here"
                        : String.join(", ", overlaps))
                + (unlogged > 0 ? ". Not logged since the last such line: " + unlogged : "")
                + " (docs/troubleshooting.md#slow-commits)";
    }

    private void add(List<String> overlaps, String what, long ns, long leastNs) {
        if (ns >= leastNs) {
            overlaps.add(what + " for " + ms(Math.min(ns, tookNs)));
        }
    }

    private static String ms(long ns) {
        return ns / MS + " ms";
    }
}
