package io.balsa.simulator.check;

import static io.balsa.simulator.check.LoadRecord.MS;
import static io.balsa.simulator.check.LoadRecord.NEVER;
import static io.balsa.simulator.check.LoadRecord.inMs;

import io.balsa.api.Command;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.machine.VirtualClock;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.TimeStamps;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Repeating timers may need more time than there is. The log then holds only a short backlog of them, they get a share of the time, a command can
 * cancel them, and the cluster time is soon current again. It reads no counter of a node.
 *
 * @hidden Internal, not part of the API.
 */
public final class TimersKeepPace implements NodeObserver {
    public static final String NAME = "TimersKeepPace";

    /** From the append of an entry to its last timer. */
    private static final long BACKLOG_NS = 750 * MS;

    /** So long after the timers have ended, the cluster time is at most so far behind. */
    private static final long CURRENT_NS = 500 * MS;

    private final Simulation simulation;
    private final int leastPercent;
    private final long fromNs;
    private final long untilNs;

    /** By index. */
    private final Long2ObjectHashMap<Appended> appended = new Long2ObjectHashMap<>();

    /** By node. */
    private final Long2LongHashMap firingNs = new Long2LongHashMap(0);

    private long cancelledAtNs = NEVER;
    private long backlogNs;
    private long laterBehindNs;
    private boolean isClosed;

    private record Appended(Node leader, long term, long atNs) {}

    /** Begins to observe. The timers are scheduled now, and cancelled after {@code ns}. */
    public TimersKeepPace(Simulation simulation, RepeatingTimers timers, int leastPercent, long ns) {
        this.simulation = simulation;
        this.leastPercent = leastPercent;
        fromNs = simulation.nowNs() + timers.periodMs() * MS;
        untilNs = simulation.nowNs() + ns;
        simulation.observe(this);
    }

    @Override
    public void onAppend(Node node, EntryFrame entry, long position) {
        if (isClosed || !node.isLeader() || entry.term() != node.term()) {
            return;
        }
        long nowNs = simulation.nowNs();
        appended.put(entry.index(), new Appended(node, entry.term(), nowNs));
        // Entries of the engine's own may repeat the last time.
        if (nowNs - CURRENT_NS > cancelledAtNs && (entry.isCommand() || entry.isOnce())) {
            long stampNs = (TimeStamps.millis(entry.clusterTimeMs()) - VirtualClock.EPOCH_MS) * MS;
            laterBehindNs = Math.max(laterBehindNs, nowNs - stampNs);
        }
    }

    @Override
    public void onTimer(Node node, long timer, long index) {
        long nowNs = simulation.nowNs();
        if (isClosed || !node.isLeader() || !RepeatingTimers.isOne(timer)) {
            return;
        }
        if (appended.get(index) instanceof Appended entry && entry.leader.equals(node) && entry.term == node.term()) {
            backlogNs = Math.max(backlogNs, nowNs - entry.atNs);
        }
        if (nowNs >= fromNs && nowNs < untilNs) {
            firingNs.put(node.id(), firingNs.get(node.id()) + RepeatingTimers.costUsOf(timer) * 1_000);
        }
    }

    @Override
    public void onApply(Node node, Command command) {
        if (cancelledAtNs == NEVER && RepeatingTimers.NONE.equals(RepeatingTimers.of(command))) {
            cancelledAtNs = simulation.nowNs();
        }
    }

    /** Observes no more. */
    public void close() {
        isClosed = true;
    }

    /** Once the deadline of the command that cancels the timers has passed. */
    public void judge() {
        long percent = 100 * firingNs.values().stream().mapToLong(ns -> ns).sum() / Math.max(1, untilNs - fromNs);
        String backlog = "an entry waited " + inMs(backlogNs) + " for its timers";
        String share = "timers got " + percent + " % of the time";
        String behind = "the cluster time was " + inMs(laterBehindNs) + " behind after their end";
        List<String> broken = new ArrayList<>();
        if (backlogNs > BACKLOG_NS) {
            broken.add(backlog);
        }
        if (percent < leastPercent && untilNs > fromNs) {
            broken.add(share);
        }
        if (cancelledAtNs == NEVER) {
            broken.add("the command that cancels the timers was not applied");
        }
        if (laterBehindNs > CURRENT_NS) {
            broken.add(behind);
        }
        simulation.judgements.of(NAME).judge();
        simulation.tell(() -> "--- " + NAME + ": " + String.join(", ", backlog, share, behind));
        if (!broken.isEmpty()) {
            throw new Violation(NAME, String.join("; ", broken), simulation.where());
        }
    }
}
