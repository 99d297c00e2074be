package io.balsa.simulator.machine;

import org.agrona.collections.Long2LongHashMap;

/** The hints that a node's port is closed (Rule 87). There are none until a plan asks for them. Link faults add false ones. */
public final class SimPorts {
    private static final long OPEN = -1;

    private final EventQueue time;
    private final Chance deaths;
    private final Chance mistakes;
    /** By node. */
    private final Long2LongHashMap closedAtNs = new Long2LongHashMap(OPEN);

    private double share;
    private long maxDelayNs;

    SimPorts(EventQueue time, Chance chance) {
        this.time = time;
        deaths = chance.branch("deaths");
        mistakes = chance.branch("mistakes");
    }

    /** From now on, each peer learns of the end of a process with that probability, and up to so long after it. */
    public void report(double probability, long mostNs) {
        share = probability;
        maxDelayNs = mostNs;
    }

    boolean areReported() {
        return share > 0;
    }

    void onOpened(int node) {
        closedAtNs.remove(node);
    }

    void onClosed(int node) {
        closedAtNs.put(node, time.nowNs());
    }

    /** The answer to a probe that takes the link {@code out}. */
    boolean isClosed(Link out, Link back) {
        if (out.hintsFalsely(mistakes)) {
            return true;
        }
        long sinceNs = closedAtNs.get(out.to());
        if (!areReported() || sinceNs == OPEN || out.isCut() || back.isCut()) {
            return false;
        }
        // The same for every probe of one peer after one death.
        Chance fate = deaths.branch(sinceNs).branch(out.from());
        return fate.happens(share) && time.nowNs() - sinceNs >= fate.between(0, maxDelayNs);
    }
}
