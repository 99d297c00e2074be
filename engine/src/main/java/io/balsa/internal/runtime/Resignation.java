package io.balsa.internal.runtime;

import io.balsa.api.RoleName;
import io.balsa.internal.core.Members;
import io.balsa.internal.core.Raft;
import io.balsa.internal.request.LoopContext;

/**
 * How a leader that stops leaves office: nobody has to notice that it is gone, and to elect another one. Whoever led stays for a
 * heartbeat interval more, because members that have not heard of the next leader still ask this node, and have to be told.
 *
 * <p>That interval begins when the successor has committed an entry. Until then clients ask every member for the leader, and would wait a whole
 * timeout for one that is closing. Loop thread.
 */
final class Resignation {
    private static final int PATIENT_HEARTBEATS = 3;

    private final LoopContext context;
    private volatile boolean isLeading;
    private boolean isStopping;
    private boolean isResigning;
    private boolean hasLed;
    private long sinceNs;
    private long ledAtNs;
    private long ledUpTo;
    /** When it last led, or waited for its successor. */
    private long neededAtNs;

    Resignation(LoopContext context) {
        this.context = context;
    }

    /** The loop was told to stop. */
    void begin() {
        isStopping = true;
        context.raft().members().declineLeadership();
        if (context.raft().role() == RoleName.LEADER) {
            resign();
        }
    }

    private void resign() {
        isResigning = true;
        sinceNs = context.clock().nowNs();
        context.raft().members().transfer(Members.ANYBODY);
    }

    /** Once a turn. */
    void poll() {
        boolean leads = context.raft().role() == RoleName.LEADER;
        if (leads != isLeading) {
            isLeading = leads;
        }
        if (!leads) {
            neededAtNs = awaitsSuccessor() ? context.clock().nowNs() : neededAtNs;
            return;
        }
        hasLed = true;
        ledAtNs = context.clock().nowNs();
        ledUpTo = context.raft().lastIndex();
        neededAtNs = ledAtNs;
        if (isStopping && !isResigning) {
            // It won an election that had begun before it was told to stop.
            resign();
        } else if (isResigning && context.raft().isActiveLeader() && !isInVain()) {
            // The member that could take over had to catch up first.
            context.raft().members().transfer(Members.ANYBODY);
        }
    }

    private boolean awaitsSuccessor() {
        Raft raft = context.raft();
        return isResigning
                && context.clock().nowNs() - ledAtNs < context.raftConfig().electionTimeoutNs()
                && (raft.leaderId() == 0 || raft.commitIndex() <= ledUpTo);
    }

    /** Any thread. */
    boolean isLeading() {
        return isLeading;
    }

    /** Whether the node refuses calls. Those that come while a leader hands over wait for the next leader. */
    boolean refusesCalls() {
        Raft raft = context.raft();
        if (!isStopping || raft.role() == RoleName.LEADER) {
            return isStopping && raft.isActiveLeader();
        }
        long sinceLedNs = context.clock().nowNs() - ledAtNs;
        return !hasLed
                || raft.leaderId() != 0
                || sinceLedNs > context.raftConfig().electionTimeoutNs();
    }

    private boolean isInVain() {
        boolean isAlone = context.raft().membership().voters().size() == 1;
        return isAlone
                || context.clock().nowNs() - sinceNs > context.raftConfig().electionTimeoutNs();
    }

    /** Whether too few members answer to elect anybody. Those that were only slow have had the time to. */
    private boolean isAbandoned() {
        long patienceNs = PATIENT_HEARTBEATS * context.raftConfig().heartbeatIntervalNs();
        return context.clock().nowNs() - sinceNs > patienceNs
                && !context.raft().members().canElect();
    }

    /** Whether another node leads and all know it, or nobody takes over. */
    boolean isOver() {
        Raft raft = context.raft();
        if (raft.role() == RoleName.LEADER) {
            return isResigning ? isAbandoned() || raft.isActiveLeader() && isInVain() : raft.isActiveLeader();
        }
        return !hasLed
                || context.clock().nowNs() - neededAtNs >= context.raftConfig().heartbeatIntervalNs();
    }
}
