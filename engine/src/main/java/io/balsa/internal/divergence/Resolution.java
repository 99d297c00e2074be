package io.balsa.internal.divergence;

import io.balsa.codec.CheckReportDecoder;
import io.balsa.internal.divergence.ResolveReply.Step;
import io.balsa.internal.divergence.Votes.Peer;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.statemachine.GuardedStateMachine;
import io.balsa.internal.wire.Decision;
import io.balsa.spi.SnapshotHead;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Ends a dispute by an operator's decision (Rule 70).
 *
 * <p>The chosen member catches up, takes a snapshot and stores the decision. Each step needs a repeated request, so a command that was given
 * up decides nothing later. The decision then spreads with reports and snapshot offers. It is no entry of the log, because a fenced replica
 * applies none, and must still hear of a second decision if the chosen member is lost.
 */
public final class Resolution {
    /** A request that is not repeated for so long starts over. */
    private static final long REPEAT_WITHIN_NS = 5_000_000_000L;

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final LoopContext context;
    private final GuardedStateMachine machine;
    private final Lineage lineage;
    private final Votes votes;
    private final Decisions decisions;
    private final Replica replica;

    private @Nullable Attempt attempt;
    /** Of the request that made the last decision here. */
    private long decidedToken;

    private long ignoredId;

    private static final class Attempt {
        long token;
        long requestedAtNs;
        /** The newest check that a member had reported at the first request. */
        long catchUpIndex;
        /** The least index of the snapshot; 0 until it is requested. */
        long snapshotIndex;
        /** The newest snapshot when it was requested. The state may have changed since, although no entry was applied. */
        @Nullable
        SnapshotHead earlier;

        boolean isSettingAside;
    }

    /** The replica whose dispute it ends. */
    interface Replica {
        boolean areChecksOn();

        @Nullable
        Snapshots snapshots();

        long appliedIndex();

        boolean hasState();

        /** Whether it differs from another member, and no majority has sided with it. */
        boolean isUndecided();

        /** Whether it is in a dispute, or has a member that waits for a witness in vain. */
        boolean needsDecision();

        /** Whether it has refused a snapshot, because its state is disputed. */
        boolean hasRefusedSnapshot();

        /** Whether it is fenced, has saved its state, and waits for another. */
        boolean awaitsState();

        /** The next turn reports to all members. */
        void reportToAll();

        /** An operator has chosen its state. */
        void onChosen();

        /** Another member has a state that follows that decision. */
        void onDecision(Decision decision);
    }

    Resolution(
            LoopContext context,
            GuardedStateMachine machine,
            Lineage lineage,
            Votes votes,
            Decisions decisions,
            Replica replica) {
        this.context = context;
        this.machine = machine;
        this.lineage = lineage;
        this.votes = votes;
        this.decisions = decisions;
        this.replica = replica;
    }

    /** An operator names this member, or asks with {@link ResolveReply#QUERY}. Requests are rare, so they allocate. */
    public ResolveReply onRequest(long token) {
        if (!replica.areChecksOn()) {
            return refuse("its divergence checks are off; set balsa.divergence.check-interval and restart it");
        }
        if (token == ResolveReply.QUERY) {
            // A sleeping group does not repeat a lost report.
            replica.reportToAll();
            return reply(Step.DONE, "");
        }
        if (isChosen() && (token == decidedToken || (token == token() && !hasDispute()))) {
            return decided();
        }
        if (token != token()) {
            return refuse(
                    "it has restarted, installed a snapshot or learned of another decision since the command began;"
                            + " check that its state is still right, and run the command again");
        }
        Snapshots snapshots = replica.snapshots();
        if (snapshots == null || !snapshots.isSupported()) {
            return refuse("it takes no snapshots, so no member can fetch its state;"
                    + " restart the members that are wrong, which then apply their logs again");
        }
        String refusal = refusal();
        return refusal == null ? prepare(attemptOf(token), snapshots) : refuse(refusal);
    }

    /** Changes with everything that makes a request stale. */
    private long token() {
        long hash = context.raft().envelope().incarnation() * MULTIPLIER + lineage.restoredId();
        return (hash * MULTIPLIER + decisions.newest().id()) << 1 | 1;
    }

    private boolean isChosen() {
        return decisions.followed().member() == self() && !decisions.isOverruled() && !isFenced();
    }

    /** A member that waits for a state which this one cannot give counts too, so that a decision for a lost member can be replaced. */
    private boolean hasDispute() {
        return replica.needsDecision()
                || replica.isUndecided()
                || decisions.isOverruled()
                || votes.members()
                        .anyMatch(peer ->
                                peer.newestDecisionId > decisions.followed().id()
                                        || (peer.isDisputed && !votes.isFenced(peer.id) && !isBehind(peer)));
    }

    private boolean isBehind(Peer peer) {
        return decisions.followed().isAfter(peer.decision);
    }

    private @Nullable String refusal() {
        if (!replica.hasState()) {
            return "it has no state; name another member";
        }
        if (isFenced() && !decisions.isOverruled()) {
            // A chosen member can crash after it has stored the decision, and before it has lifted its fence.
            if (decisions.followed().member() != self() || !votes.members().allMatch(this::isBehind)) {
                return "a majority has outvoted it, and it is fenced; name another member";
            }
        } else if (!hasDispute()) {
            return "it knows of no dispute; balsa status shows the members that are in one";
        }
        return votes.members()
                .map(this::incompatibility)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private @Nullable String incompatibility(Peer peer) {
        if (peer.codeVersion != machine.codeVersion()) {
            return "member " + peer.id + " has another codeVersion(); finish the upgrade first";
        }
        Snapshots snapshots = replica.snapshots();
        if (snapshots != null && snapshots.areDeferred() && !peer.hasSameStateType) {
            return "member " + peer.id + " has another type of state, and could not restore this one; upgrade it first";
        }
        return null;
    }

    /** Whether a member's last report showed the type of state that this replica has. */
    public boolean hasSameStateType(int member) {
        return votes.members().anyMatch(peer -> peer.id == member && peer.hasSameStateType);
    }

    private Attempt attemptOf(long token) {
        Attempt present = attempt;
        if (present == null || present.token != token || !isPreparing()) {
            present = new Attempt();
            present.token = token;
            present.catchUpIndex =
                    votes.members().mapToLong(peer -> peer.reportedIndex).max().orElse(0);
        }
        present.requestedAtNs = context.clock().nowNs();
        attempt = present;
        return present;
    }

    private boolean isPreparing() {
        return attempt != null && !context.clock().hasPassed(REPEAT_WITHIN_NS, attempt.requestedAtNs);
    }

    /** The snapshot comes before the decision, because a replay after a restart may give another state than the one that was chosen. */
    private ResolveReply prepare(Attempt present, Snapshots snapshots) {
        if (context.leaderId() == 0) {
            return reply(Step.WAITING, "it knows of no leader; a majority of the voters must run and reach it");
        }
        if (context.raft().commitIndex() < present.catchUpIndex) {
            return reply(
                    Step.WAITING,
                    replica.hasRefusedSnapshot()
                            ? "its log is behind the other members', and the leader no longer has the entries that"
                                    + " it lacks; see \"Snapshots during a dispute\" in docs/divergence.md"
                            : "its log is behind the other members'");
        }
        if (snapshots.isFetching() || (isFenced() && !replica.awaitsState())) {
            return reply(Step.WAITING, "it is saving its state or installing a snapshot");
        }
        SnapshotHead head = snapshots.newest();
        if (present.snapshotIndex == 0) {
            present.snapshotIndex = replica.appliedIndex();
            present.earlier = head;
            snapshots.saveAnew();
        } else if (head != null && !head.equals(present.earlier) && holdsOwnState(head, present.snapshotIndex)) {
            return isOnlyOneAt(head, present, snapshots)
                    ? decide(present.token, head)
                    : reply(Step.WAITING, "it is setting an earlier snapshot aside");
        } else if (snapshots.awaitsRetry()) {
            return refuse("it could not write a snapshot; its log says why");
        } else if (!snapshots.isTaking()) {
            snapshots.saveAnew();
        }
        return reply(Step.WAITING, "it is writing a snapshot");
    }

    /** A restart or an offer could take either of two snapshots of one index, so the earlier is set aside first. */
    private static boolean isOnlyOneAt(SnapshotHead head, Attempt present, Snapshots snapshots) {
        if (present.earlier == null || present.earlier.index() < head.index()) {
            return true;
        }
        if (!present.isSettingAside) {
            present.isSettingAside = true;
            snapshots.setAsideBefore(head, () -> present.earlier = null);
        }
        return false;
    }

    /** The store also lists a snapshot that was fetched and never installed. */
    private boolean holdsOwnState(SnapshotHead head, long leastIndex) {
        return head.index() >= leastIndex && head.index() <= replica.appliedIndex() && lineage.mayBeOwn(head);
    }

    /** The clock orders this decision after one whose member stopped before any other heard of it. */
    private ResolveReply decide(long token, SnapshotHead head) {
        long known = votes.members()
                .mapToLong(peer -> peer.newestDecisionId)
                .reduce(decisions.newest().id(), Math::max);
        replica.onChosen();
        decisions.make(new Decision(Math.max(known + 1, context.clock().nowMs()), self()), head.index());
        DivergenceLog.logChosen(context.raft().envelope(), head.index());
        decidedToken = token;
        attempt = null;
        return decided();
    }

    private ResolveReply decided() {
        return decisions.isStoring() ? reply(Step.WAITING, "it is storing the decision") : reply(Step.DONE, "");
    }

    private ResolveReply refuse(String reason) {
        attempt = null;
        return reply(Step.REFUSED, reason);
    }

    private ResolveReply reply(Step step, String reason) {
        return new ResolveReply(self(), step, reason, token(), decisions.followed());
    }

    /** Returns whether the member's state follows the same decision as this one. Only then are their checks compared. */
    boolean onReport(Peer peer, CheckReportDecoder report, Reports reports) {
        peer.hasSameStateType = report.stateHashFormat() == reports.hasher.format;
        if (peer.decision.isAfter(decisions.followed())) {
            onLaterDecision(peer, report);
        } else if (isBehind(peer)) {
            onEarlierDecision(peer, report, reports);
        } else {
            return true;
        }
        votes.forget(peer);
        return false;
    }

    /** A member that the log can no longer serve cannot bring its state up to date. To wait for it would stop the cluster. */
    private void onLaterDecision(Peer peer, CheckReportDecoder report) {
        if (votes.isFenced(peer.id) || !votes.isMember(peer.id)) {
            return;
        }
        if (report.commitIndex() + 1 >= context.raft().firstIndex()) {
            replica.onDecision(peer.decision);
        } else if (ignoredId != peer.decision.id() && peer.decision.isAfter(decisions.newest())) {
            ignoredId = peer.decision.id();
            DivergenceLog.logIgnored(context.raft().envelope(), peer.id);
        }
    }

    /** Any member with the chosen state offers it, because the chosen member may be unable to lead. */
    private void onEarlierDecision(Peer peer, CheckReportDecoder report, Reports reports) {
        if (isFenced() || peer.newestDecisionId > decisions.followed().id()) {
            return;
        }
        if (peer.newestDecisionId < decisions.followed().id() || !votes.isFenced(peer.id)) {
            reports.send(peer.id, 0, true);
        }
        Snapshots snapshots = replica.snapshots();
        if (report.wantedIndex() > 0 && snapshots != null && !replica.isUndecided()) {
            snapshots.offerRepair(peer.id, report.wantedIndex());
        }
    }

    /** Whether a member may not have heard of the decision that this state follows. */
    boolean isUnannounced() {
        return decisions.followed().exists() && !votes.doAllFollow(decisions.followed());
    }

    /** A member offers a snapshot that follows that decision. Returns whether it may replace this state. */
    public boolean onOffer(Decision offered) {
        replica.onDecision(offered);
        return admits(offered);
    }

    private boolean admits(Decision ofSnapshot) {
        return !replica.areChecksOn() || (!decisions.newest().isAfter(ofSnapshot) && !isPreparing());
    }

    /** Whether the snapshot that is being fetched may still replace this state. */
    public boolean admitsFetched() {
        return admits(decisions.fetched());
    }

    /** Whether this replica's snapshots may be offered. */
    public boolean mayOffer() {
        return !decisions.isStoring();
    }

    /** The decision that a snapshot of this replica follows. */
    public Decision decisionOf(SnapshotHead own) {
        return decisions.of(own);
    }

    /** The least index of a snapshot for a member that asks for one from {@code wantedIndex} on. */
    public long leastOfferedIndex(long wantedIndex) {
        return Math.max(wantedIndex, decisions.fromIndex());
    }

    /** The member whose state this replica waits for; 0 unless it is overruled. */
    public int awaitedMember() {
        return replica.areChecksOn() && decisions.isOverruled()
                ? decisions.newest().member()
                : 0;
    }

    /** The decision that this replica's state follows. */
    public Decision followed() {
        return decisions.followed();
    }

    /** The latest decision that this replica knows of. */
    public Decision newest() {
        return decisions.newest();
    }

    private boolean isFenced() {
        return machine.service().isFenced();
    }

    private int self() {
        return context.raft().envelope().nodeId();
    }
}
