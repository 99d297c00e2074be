package io.balsa.internal.request;

import io.balsa.internal.core.Raft;
import org.agrona.collections.Long2LongHashMap;

/**
 * For how long an upgrade still waits for members that are silent (Rule 73). Only a leader counts, and each term begins anew, because a
 * follower may have slept through a member's return. Loop thread.
 */
final class Absences {
    private static final long NOT_SILENT = Long.MIN_VALUE;

    private final Long2LongHashMap silentSinceNs = new Long2LongHashMap(NOT_SILENT);
    private final LoopContext context;
    private final Raft raft;
    private long term;

    Absences(LoopContext context) {
        this.context = context;
        this.raft = context.raft();
    }

    /** Once a turn, while this node's release is not in force. */
    void watch(int[] members) {
        if (term != raft.term()) {
            term = raft.term();
            silentSinceNs.clear();
        }
        for (int member : members) {
            if (!context.isLeader() || !raft.members().isSilent(member)) {
                silentSinceNs.remove(member);
            } else if (!silentSinceNs.containsKey(member)) {
                silentSinceNs.put(member, context.clock().nowNs());
            }
        }
    }

    /** Whether a member runs, or may only be restarting. */
    boolean isAwaited(int member) {
        return !raft.members().isSilent(member) || remainingNs(member) > 0;
    }

    /** The whole wait for a member that runs. */
    long remainingNs(int member) {
        long sinceNs = term == raft.term() ? silentSinceNs.get(member) : NOT_SILENT;
        return waitNs() - (sinceNs == NOT_SILENT ? 0 : context.clock().nowNs() - sinceNs);
    }

    long waitNs() {
        return context.raftConfig().changes().upgradeWaitNs();
    }
}
