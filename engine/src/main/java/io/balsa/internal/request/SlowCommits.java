package io.balsa.internal.request;

import io.balsa.config.BalsaConfig;
import io.balsa.config.SlowCommitConfig;
import io.balsa.internal.platform.GcPauses;
import io.balsa.metrics.FlightEvents;
import io.balsa.spi.DiskWork;
import io.balsa.spi.Journal;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.agrona.concurrent.NanoClock;

/**
 * Finds what overlapped a slow commit on a node or host. Whether a commit is slow is known only at its end, so the recent past is kept as a ring
 * of slices, each an eighth of the threshold long. A slice has the totals of garbage collection and background disk work at its start, and the
 * longest sync, turn and wait for the followers that ended in it. Allocates only for a report. Loop thread, except {@link #onSync}.
 */
public final class SlowCommits {
    private static final DiskWork[] DISK_WORK = DiskWork.values();
    private static final int SLICES = 256;
    private static final int SLICES_PER_THRESHOLD = 8;
    private static final long SHORTEST_SLICE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * The process that is observed.
     *
     * @param gcNs and {@code diskWorkNs}: totals that never decrease
     */
    public record Source(
            boolean isHost, int id, NanoClock clock, LongSupplier gcNs, ToLongFunction<DiskWork> diskWorkNs) {}

    private final Source source;
    private final long thresholdNs;
    private final long stallNs;
    private final long sliceNs;
    private final long logIntervalNs;
    private final Consumer<SlowCommit> reports;
    private final Slice[] slices = new Slice[SLICES];
    private final Reported[] reported = new Reported[SlowCommit.Kind.values().length];

    /** The longest sync that is in no slice yet. */
    private final AtomicLong syncNs = new AtomicLong();

    private volatile long syncEndedNs;
    private long sliceCount;
    private Slice current;
    private long turnBeganNs;

    /** @param sleepNs the longest that a busy loop sleeps on purpose */
    public SlowCommits(SlowCommitConfig config, long sleepNs, Source source, Consumer<SlowCommit> reports) {
        this.source = source;
        this.reports = reports;
        thresholdNs = config.thresholdNs();
        stallNs = thresholdNs + sleepNs;
        sliceNs = Math.max(SHORTEST_SLICE_NS, thresholdNs / SLICES_PER_THRESHOLD);
        logIntervalNs = config.logIntervalNs();
        Arrays.setAll(slices, _ -> new Slice());
        Arrays.setAll(reported, _ -> new Reported());
        turnBeganNs = source.clock().nanoTime();
        current = beginSlice(turnBeganNs);
    }

    /** Observes this JVM and that journal, and reports to the log and the flight recorder. */
    static SlowCommits of(BalsaConfig config, Journal journal, NanoClock clock, boolean isHost) {
        return new SlowCommits(
                config.section(SlowCommitConfig.class),
                config.loop().parkMaxNs(),
                new Source(isHost, config.cluster().nodeId(), clock, GcPauses.totalNs(), journal::diskWorkNs),
                Thread::startVirtualThread);
    }

    /** A sync has just ended. The thread that synced. */
    public void onSync(long tookNs) {
        if (tookNs > syncNs.get()) {
            syncEndedNs = source.clock().nanoTime();
            syncNs.set(tookNs);
        }
    }

    /** A turn of a node, or a round of a host, begins. @param wasBusy whether commands moved shortly before the previous one */
    void beforeTurn(long nowNs, boolean wasBusy) {
        long previousNs = turnBeganNs;
        turnBeganNs = nowNs;
        if (wasBusy && nowNs - previousNs >= stallNs) {
            report(SlowCommit.Kind.STALL, 0, previousNs, nowNs, nowNs);
        }
        if (nowNs - current.beganNs >= sliceNs) {
            collectSync();
            current = beginSlice(nowNs);
        }
    }

    void afterTurn(long beganNs, long endedNs) {
        current.turn.add(endedNs - beganNs, endedNs);
    }

    /** Enough followers have acknowledged a command. */
    void onQuorum(long calledNs, long nowNs) {
        current.followers.add(nowNs - calledNs, nowNs);
    }

    /** A wait has ended, in a turn that began at {@code ownTurnNs}. A blocked group's turn outlasts the rounds of its host. */
    void onWait(SlowCommit.Kind kind, int groupId, long beganNs, long nowNs, long ownTurnNs) {
        if (nowNs - beganNs >= thresholdNs) {
            report(kind, groupId, beganNs, nowNs, ownTurnNs - turnBeganNs < 0 ? ownTurnNs : turnBeganNs);
        }
    }

    private void report(SlowCommit.Kind kind, int groupId, long beganNs, long nowNs, long openTurnNs) {
        long tookNs = nowNs - beganNs;
        Reported last = reported[kind.ordinal()];
        // One stall delays many commands. The oldest of them ends first, and stands for the rest.
        if (last.tookNs > 0 && beganNs - last.atNs < 0 && tookNs < 2 * last.tookNs) {
            return;
        }
        last.atNs = nowNs;
        last.tookNs = tookNs;
        // A rare long stall must not be hidden by a shorter one just before it.
        boolean isLogged =
                last.loggedTookNs == 0 || nowNs - last.loggedAtNs >= logIntervalNs || tookNs >= 2 * last.loggedTookNs;
        if (isLogged || FlightEvents.isRecorded()) {
            try {
                SlowCommit slow = new SlowCommit(source.isHost(), source.id(), kind, groupId, tookNs);
                slow.isLogged = isLogged;
                slow.unlogged = isLogged ? last.unlogged : 0;
                slow.turnNs = Math.min(nowNs - openTurnNs, tookNs);
                addOverlaps(slow, beganNs, nowNs);
                reports.accept(slow);
            } catch (OutOfMemoryError e) {
                // A full heap makes commits slow, and a report must not be what stops the loop.
            }
        }
        if (isLogged) {
            last.loggedAtNs = nowNs;
            last.loggedTookNs = tookNs;
        }
        last.unlogged = isLogged ? 0 : last.unlogged + 1;
    }

    private void addOverlaps(SlowCommit slow, long beganNs, long nowNs) {
        collectSync();
        Slice first = current;
        for (long number = sliceCount - 1; number >= Math.max(0, sliceCount - SLICES); number--) {
            first = slices[(int) (number % SLICES)];
            slow.syncNs = Math.max(slow.syncNs, first.sync.since(beganNs));
            slow.turnNs = Math.max(slow.turnNs, first.turn.since(beganNs));
            if (slow.kind == SlowCommit.Kind.COMMIT) {
                slow.followersNs = Math.max(slow.followersNs, first.followers.since(beganNs));
            }
            if (first.beganNs - beganNs <= 0) {
                break;
            }
        }
        slow.observedNs = Math.min(slow.tookNs, nowNs - first.beganNs);
        slow.gcNs = source.gcNs().getAsLong() - first.gcNs;
        for (DiskWork work : DISK_WORK) {
            slow.diskWorkNs[work.ordinal()] = source.diskWorkNs().applyAsLong(work) - first.diskWorkNs[work.ordinal()];
        }
    }

    private void collectSync() {
        current.sync.add(syncNs.getAndSet(0), syncEndedNs);
    }

    private Slice beginSlice(long nowNs) {
        Slice slice = slices[(int) (sliceCount++ % SLICES)];
        slice.beganNs = nowNs;
        slice.gcNs = source.gcNs().getAsLong();
        for (DiskWork work : DISK_WORK) {
            slice.diskWorkNs[work.ordinal()] = source.diskWorkNs().applyAsLong(work);
        }
        slice.sync.lengthNs = 0;
        slice.turn.lengthNs = 0;
        slice.followers.lengthNs = 0;
        return slice;
    }

    private static final class Slice {
        final long[] diskWorkNs = new long[DISK_WORK.length];
        final Longest sync = new Longest();
        final Longest turn = new Longest();
        final Longest followers = new Longest();
        long beganNs;
        long gcNs;
    }

    /** The longest of some intervals. */
    private static final class Longest {
        long lengthNs;
        long endedNs;

        void add(long length, long end) {
            if (length > lengthNs) {
                lengthNs = length;
                endedNs = end;
            }
        }

        /** How much of it lies after that time. */
        long since(long fromNs) {
            return Math.clamp(endedNs - fromNs, 0, lengthNs);
        }
    }

    /** The last report of one kind, and the last that was logged. */
    private static final class Reported {
        long atNs;
        long tookNs;
        long loggedAtNs;
        long loggedTookNs;
        long unlogged;
    }
}
