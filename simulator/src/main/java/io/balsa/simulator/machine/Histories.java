package io.balsa.simulator.machine;

import java.util.HashSet;
import java.util.Set;
import org.agrona.collections.IntHashSet;
import org.agrona.collections.Long2LongHashMap;

/**
 * Which machines belong to another history than the one that the checkers follow, and when each remote client last heard that other history. After a
 * recovery these are the machines that it gave up. After a mistaken one it is the machine that was recovered.
 */
public final class Histories {
    private static final long NEVER = -1;

    private final IntHashSet apart = new IntHashSet();
    private final Long2LongHashMap heardAnyAtNs = new Long2LongHashMap(NEVER);
    private final Long2LongHashMap heardOtherAtNs = new Long2LongHashMap(NEVER);
    private final Set<Runnable> haveReachedOwn = new HashSet<>();
    private boolean hasForked;

    /** Whether there ever was another history. */
    public boolean hasForked() {
        return hasForked;
    }

    public boolean isApart(int node) {
        return hasForked && apart.contains(node);
    }

    public void setApart(int node, boolean isApart) {
        hasForked = true;
        if (isApart) {
            apart.add(node);
        } else {
            apart.remove(node);
        }
    }

    /** All that clients have heard so far came from what is now another history. */
    public void onRecovery() {
        hasForked = true;
        heardOtherAtNs.putAll(heardAnyAtNs);
        haveReachedOwn.clear();
    }

    /** @param client its negative id */
    public boolean hasHeardOtherSince(int client, long timeNs) {
        return heardOtherAtNs.get(client) >= timeNs;
    }

    /** Whether a survivor of the last recovery has answered the client's process that this wakes. A client may have several at a time. */
    public boolean hasReachedOwn(Runnable wake) {
        return haveReachedOwn.contains(wake);
    }

    void onArrivalAtClient(int from, int client, Runnable wake, long nowNs) {
        heardAnyAtNs.put(client, nowNs);
        if (isApart(from)) {
            heardOtherAtNs.put(client, nowNs);
        } else if (hasForked) {
            haveReachedOwn.add(wake);
        }
    }
}
