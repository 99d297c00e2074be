package io.balsa.internal.client;

import io.balsa.api.Reason;
import org.agrona.collections.IntArrayList;

/** The voters of a group whose hosts have reported that the replica has stopped. They explain why a group has no leader. Loop thread. */
public final class StoppedReplicas {
    private final IntArrayList hosts = new IntArrayList();
    private int voters;

    /** @param votersOfGroup how many voters the group has */
    public void add(int host, int votersOfGroup) {
        voters = votersOfGroup;
        if (!hosts.containsInt(host)) {
            hosts.addInt(host);
        }
    }

    public void remove(int host) {
        hosts.removeInt(host);
    }

    public void clear() {
        hosts.clear();
    }

    /** The reason for a call that expires while the group has no leader. */
    public Reason reason() {
        return !hosts.isEmpty() && 2 * hosts.size() >= voters ? Reason.GROUP_STOPPED : Reason.NO_LEADER;
    }
}
