package io.balsa.simulator.machine;

import java.util.List;
import org.agrona.collections.Int2ObjectHashMap;

/** The history of each machine. The run follows one of them: new machines join it, and it must be healthy in the end. All other machines are apart. */
public final class Histories {
    private final Int2ObjectHashMap<SimHistory> apart = new Int2ObjectHashMap<>();
    private SimHistory followed = new SimHistory(1, 0, true, false);
    private int count = 1;

    /** Whether there ever was another history. */
    public boolean hasForked() {
        return count > 1;
    }

    public SimHistory followed() {
        return followed;
    }

    public SimHistory of(int node) {
        return hasForked() ? apart.getOrDefault(node, followed) : followed;
    }

    public boolean isApart(int node) {
        return hasForked() && apart.containsKey(node);
    }

    /** The run follows a new history. These machines stay in the ones that they have. */
    public SimHistory replace(List<Integer> givenUp, long nowNs) {
        givenUp.forEach(node -> apart.putIfAbsent(node, followed));
        followed.followedUntilNs = nowNs;
        followed = new SimHistory(++count, nowNs, true, false);
        return followed;
    }

    /** One machine begins a history that the run does not follow. */
    public SimHistory addRival(int node, boolean isDrill, long nowNs) {
        SimHistory rival = new SimHistory(++count, nowNs, false, isDrill);
        apart.put(node, rival);
        return rival;
    }

    /** A machine is wiped, and returns to the followed history. */
    public void rejoin(int node) {
        apart.remove(node);
    }
}
