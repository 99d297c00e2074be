package io.balsa.internal.host.server;

import io.balsa.config.RaftConfig;
import io.balsa.internal.core.Participation;
import io.balsa.internal.core.RaftView;
import io.balsa.internal.core.SyncTime;
import org.jspecify.annotations.Nullable;

/** Why a group could lose its majority if another host stopped, for the readiness probe. Shard thread. */
final class HostObstacles {
    /** The hosts begin their syncs at different times, so another disk must be much faster to count. */
    private static final int FASTER_FACTOR = 4;

    private HostObstacles() {}

    /** Also holds while all groups sleep, because the host then writes probes to its journal. */
    static @Nullable String ofHost(SyncTime syncs, HostLinks hosts, RaftConfig config) {
        if (Participation.isHung(syncs, config)) {
            return "a sync of the host's disk hangs";
        }
        long syncNs = syncs.expectedNs();
        boolean hasPeers = hosts.ids().size() - hosts.down().size() > 1;
        if (syncNs > config.journalStallNs() && hasPeers && !hosts.areOthersSlow(syncNs / FASTER_FACTOR)) {
            return "the host's disk is much slower than those of the other hosts";
        }
        return null;
    }

    /** One voter is enough here: its group commits without it, so that group is not broken on every host. */
    static @Nullable String ofReplica(String group, RaftView raft, int self) {
        if (!raft.members().quorum().isVoter(self)) {
            return null;
        }
        return switch (raft.obstacle()) {
            case DISK_FULL -> "the host's disk is full";
            case LAGGING ->
                "the replica of " + group
                        + " has not acknowledged what the others committed; it is catching up, or the disk or network"
                        + " is slow";
            case UNHEARD ->
                "the leader of " + group + " does not hear this host; check the network to the leader's host";
            case ENTRY_TOO_LONG ->
                "the replica of " + group + " cannot store the next entry; the log names the limits to raise";
            case STREAM_STUCK ->
                "the replica of " + group
                        + " gets its leader's heartbeats, but not the next entry; check the logs of both hosts, and"
                        + " the network";
            case NONE, STOPPING, DISK_HUNG, NO_VOTE, CUT_OFF, NOT_CAUGHT_UP -> null;
        };
    }
}
