package io.balsa.internal.runtime;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.RaftListener;
import io.balsa.api.Refusal;
import io.balsa.api.RoleName;
import io.balsa.internal.core.Raft;
import io.balsa.internal.core.RaftObserver;
import io.balsa.internal.peer.FailureDetector;
import io.balsa.internal.peer.Introductions;
import io.balsa.internal.peer.Refusals;
import io.balsa.internal.request.PendingEntries;
import io.balsa.internal.request.ReadGrants;
import io.balsa.internal.request.Requester;
import io.balsa.internal.wire.Envelope;
import io.balsa.node.Counter;
import io.balsa.node.DropReason;
import io.balsa.node.LoopCounters;
import io.balsa.spi.CarrierSafeLogger;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the core reports, counted and passed on. Loop thread. */
final class CoreEvents implements RaftObserver, Admission.Events {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");

    private final LoopCounters counters;
    private final RaftListener listener;
    private final Introductions introductions;
    private final FailureDetector failureDetector;
    private final Refusals refusals;
    private final LeaderTasks tasks;
    private @Nullable Admission admission;
    private @Nullable PendingEntries pending;
    private @Nullable ReadGrants grants;
    private @Nullable Raft raft;
    private @Nullable Membership heard;
    private LongConsumer truncation = index -> {};
    private long removedAt;

    CoreEvents(
            LoopCounters counters,
            RaftListener listener,
            Introductions introductions,
            FailureDetector failureDetector,
            LeaderTasks tasks) {
        this.tasks = tasks;
        this.counters = counters;
        this.listener = listener;
        this.introductions = introductions;
        this.failureDetector = failureDetector;
        this.refusals = new Refusals(listener, failureDetector, introductions);
    }

    /** The core reports its configuration while it is made, before these can be. */
    void connect(Raft core, Admission gate, PendingEntries waiting, ReadGrants reading) {
        raft = core;
        admission = gate;
        pending = waiting;
        grants = reading;
        gate.tellEarlierRefusal();
        if (heard != null) {
            gate.onMembership(heard);
        }
    }

    Refusals refusals() {
        return refusals;
    }

    /** Who looks at entries before they are removed. */
    void onTruncation(LongConsumer before) {
        truncation = before;
    }

    @Override
    public void onRole(RoleName role, long term) {
        if (role == RoleName.CANDIDATE) {
            counters.add(Counter.ELECTIONS, 1);
        } else if (role == RoleName.LEADER) {
            counters.add(Counter.LEADERSHIPS, 1);
        }
        tasks.lead(role == RoleName.LEADER ? term : 0);
        listener.onRole(role, term);
    }

    @Override
    public void onLeader(int leaderId, long term) {
        refusals.onLeader(leaderId);
        listener.onLeader(leaderId, term);
    }

    @Override
    public void onMembership(Membership present) {
        failureDetector.onMembership(present);
        listener.onMembership(present);
    }

    @Override
    public void onContacts(Membership present, Membership reached) {
        heard = present;
        introductions.onContacts(reached);
        if (admission != null) {
            admission.onMembership(present);
        }
    }

    @Override
    public void onRemoved(long configurationIndex) {
        removedAt = configurationIndex;
    }

    @Override
    public void onReadmitted() {
        refusals.onReadmitted();
    }

    @Override
    public void onAwaitingFounders(List<Member> founders) {
        if (raft != null) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "node " + raft.envelope().nodeId() + " has no data, and waits for "
                            + founders.stream()
                                    .map(founder -> "node " + founder.id() + " at " + founder.address())
                                    .collect(Collectors.joining(", "))
                            + ": a new cluster begins only when all its voters have answered, because one of them may"
                            + " hold the data of an existing one (see docs/operating.md#the-first-start)");
        }
    }

    @Override
    public void onContactedByCluster(int nodeId) {
        log(
                System.Logger.Level.WARNING,
                "has no data, and founds no cluster, because node " + nodeId + " of an existing one has contacted it."
                        + " If it has lost its data, list that cluster in balsa.cluster.members, and readmit it. For a"
                        + " new cluster, use another name or address (see docs/operating.md#the-first-start)");
    }

    @Override
    public void onHandover(int successor, String why) {
        String what = successor == 0 ? "gives up the lead" : "hands the lead to node " + successor;
        log(System.Logger.Level.INFO, what + ", because " + why);
    }

    @Override
    public void onWarning(String what) {
        log(System.Logger.Level.WARNING, what + " (see docs/configuration.md#changing-a-setting)");
    }

    private void log(System.Logger.Level level, String what) {
        if (raft != null) {
            Envelope own = raft.envelope();
            String group = own.groupId() == 0 ? "" : " of group " + own.groupId();
            LOG.log(level, "node " + own.nodeId() + group + " " + what);
        }
    }

    /** Index of the configuration that removed this node; 0 while it is a member. */
    long removedAt() {
        return removedAt;
    }

    @Override
    public void onTruncated(long fromIndex) {
        truncation.accept(fromIndex);
    }

    @Override
    public void onDropped(String why) {
        counters.dropped(DropReason.CONTENT);
    }

    @Override
    public void onReborn(int nodeId) {
        refusals.onAccepted(nodeId);
        if (raft != null) {
            raft.repair().onRestarted(nodeId);
        }
        if (pending != null && grants != null) {
            pending.removeSource(Requester.MEMBER, nodeId);
            grants.onReborn(nodeId);
        }
    }

    @Override
    public void onMistaken(int nodeId) {
        introductions.introduceAgain(nodeId);
    }

    @Override
    public void onHeard(int nodeId) {
        failureDetector.onHeard(nodeId);
        refusals.onHeard(nodeId);
    }

    @Override
    public void onRefused(int nodeId, Refusal why) {
        if (why == Refusal.NO_MEMBER && raft != null) {
            raft.members().onStranger(nodeId);
        }
        refusals.onRefused(nodeId, why);
    }

    @Override
    public void onHistory(int nodeId, long history) {
        if (raft != null) {
            raft.members().onHistory(nodeId, history);
        }
    }

    @Override
    public void onOtherHistory(int nodeId) {
        if (raft != null) {
            // So that a node which is no member here hears of this history, and reports it too.
            raft.members().onStranger(nodeId);
        }
        refusals.onOtherHistory(nodeId);
    }

    @Override
    public void onRecovered(int nodeId, long firstTerm) {
        if (raft != null && raft.lastIndex() > 0 && raft.term() < firstTerm) {
            refusals.onNewerHistory(nodeId);
        }
    }

    @Override
    public void onNotListed(int memberId) {
        refusals.onNotListed(memberId);
    }

    @Override
    public void onRefusedBy(int nodeId, Refusal why) {
        refusals.onRefusedBy(nodeId, why);
    }
}
