package io.balsa.internal.divergence;

import io.balsa.api.Member;
import io.balsa.api.NodeStatus.Divergence;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.RaftListener;
import io.balsa.codec.BooleanType;
import io.balsa.codec.CheckReportDecoder;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.divergence.ResolveReply.Step;
import io.balsa.internal.divergence.Votes.Dissent;
import io.balsa.internal.divergence.Votes.Peer;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.request.MemberVersions;
import io.balsa.internal.statemachine.GuardedStateMachine;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.Decision;
import io.balsa.internal.wire.Features;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.node.Counter;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Compares this replica with the other members, and fences it when a majority agrees on something else (Rules 48 and 53).
 *
 * <p>Each replica sends its checks to all others, and judges only itself. A replica that has reached a check before replies if it
 * disagrees, so no report has to be stored. Loop thread.
 */
public final class DivergenceMonitor implements LoopPart {
    /** Name of the journal's note that keeps a node fenced across restarts. */
    public static final String NOTE = "diverged";
    /** That of a dispute, which {@link #isFenceNote} reads too. */
    public static final String DISPUTE_NOTE = Dispute.NOTE;

    /** A replica that replays its log passes many checks at once, and sends them together. */
    private static final int REPORTS_PER_INTERVAL = 10;
    /** Intervals for which the other members' reports are awaited before a difference counts as undecided. */
    private static final int DISPUTE_INTERVALS = 2;

    public final Resolution resolution = new Resolution();
    public final ReplayGuard replay;

    private final CheckReportDecoder report = new CheckReportDecoder();
    private final Checks checks = new Checks();
    private final LoopContext context;
    private final GuardedStateMachine machine;
    private final Service service;
    private final Journal journal;
    private final RaftListener listener;
    private final MemberVersions versions;
    private final Note disputeNote;
    private final Lineage lineage;
    private final Votes votes;
    private final CheckTaker taker;
    private final Decisions decisions;

    private @Nullable Snapshots snapshots;
    /** Null while checks are off. */
    private @Nullable Parts parts;

    private long appliedIndex;
    private boolean isRestored;

    /** The next turn reports to all members. */
    private boolean hasNews;

    private boolean isAsleep;
    private boolean awaitsVotes;
    /** A member that is a copy or in a dispute needs the next check, even if this replica falls asleep. */
    private boolean owesChecks;

    private long appliedAtNs;
    private long sentAtNs;
    private long lookedAtNs;

    private State state = State.NONE;
    private Fence.@Nullable Range range;
    private @Nullable Dispute dispute;
    /** The check at which the undecided difference showed. */
    private long differsAt;
    /** The last leader that was known during such a difference. An election changes no side. */
    private int lastLeader;

    private record Parts(long intervalNs, Reports reports, Comparison comparison, Fence fence, Witnesses witnesses) {}

    public DivergenceMonitor(
            LoopContext context,
            GuardedStateMachine machine,
            Journal journal,
            RaftListener listener,
            MemberVersions versions) {
        this.context = context;
        this.machine = machine;
        this.service = machine.service();
        this.journal = journal;
        this.listener = listener;
        this.versions = versions;
        this.disputeNote = new Note(journal, Dispute.NOTE);
        this.lineage = new Lineage(journal, context.raft().envelope().nodeId());
        this.votes = new Votes(context.raft(), lineage);
        this.replay = new ReplayGuard(context, machine, journal);
        this.taker = new CheckTaker(context, machine, checks, votes, replay);
        this.decisions = new Decisions(journal);
    }

    /** Without them, a fenced replica stays so until it restarts. Before the first turn. */
    public void repairWith(Snapshots given) {
        snapshots = given;
        taker.tasks = given.tasks();
        replay.hashWith(given.tasks());
    }

    /** Whether the content of the {@link #NOTE} says that the node is fenced. */
    public static boolean isFenceNote(byte[] note) {
        return Fence.parseNote(note, 0) != null;
    }

    /** Switches the checks on, unless their interval is 0. Before the first entry is applied, and off the loop: it reads a note. */
    public void start(DivergenceConfig config) {
        start(config, null);
    }

    /** As {@link #start(DivergenceConfig)}, with the budget that the groups of a host share. */
    public void start(DivergenceConfig config, @Nullable HashBudget budget) {
        lineage.readNote();
        decisions.readNote(lineage.restoredIndex());
        dispute = Dispute.read(disputeNote, appliedIndex, votes.otherVoters());
        if (!isRestored || config.checkIntervalNs() == 0) {
            closeDispute();
        }
        if (config.checkIntervalNs() == 0) {
            Fence lifted = new Fence(journal, 0);
            if (lifted.readNote(appliedIndex) != null) {
                lifted.clearNote();
            }
            return;
        }
        machine.keepDigest(config.comparesResults());
        StateHasher hasher = new StateHasher(context, machine, config, budget, this::onHashFinished);
        Reports reports = new Reports(
                context,
                versions,
                checks,
                lineage,
                decisions,
                machine.codeVersion(),
                config.comparesResults(),
                hasher.format);
        Parts on = new Parts(
                config.checkIntervalNs(),
                reports,
                new Comparison(checks, votes, hasher, reports.digestFormat),
                new Fence(journal, config.repairBackoffNs()),
                new Witnesses(context, votes, lineage, decisions, machine.codeVersion(), config.checkIntervalNs()));
        parts = on;
        if (!context.pool().isElastic()) {
            checks.reserve();
        }
        taker.start(on.intervalNs, hasher, appliedIndex);
        resume(on);
    }

    /** Goes on with the fence or the dispute of the last run. */
    private void resume(Parts on) {
        Fence.Range noted = on.fence.readNote(appliedIndex);
        if (noted != null && isRestored) {
            fence(on, noted);
        } else if (noted != null) {
            // The whole log is applied again.
            on.fence.clearNote();
        } else if (dispute != null) {
            on.reports.isDisputed = true;
            differsAt = dispute.range.to();
            reportDispute(dispute);
        }
        fenceIfOverruled(on);
        if (service.isFenced() && decisions.isOverruled() && !lineage.isIndependent() && snapshots != null) {
            on.fence.resumeInstall(snapshots);
        }
    }

    /** The state machine has the state of a snapshot, at its start or from the leader. Checks of its earlier state say nothing about it. */
    public void onRestored(SnapshotHead head) {
        appliedIndex = head.index();
        taker.onRestored(head);
        replay.onInstalled(head.index());
        isRestored = true;
        lineage.onRestored(head);
        if (!service.isFenced()) {
            decisions.onInstalled(head.index());
        }
        Parts on = parts;
        if (on != null) {
            hasNews |= on.reports.isDisputed;
            on.comparison.reset();
            on.witnesses.reset();
            if (service.isFenced()) {
                on.fence.onInstalled(head);
            } else if (dispute != null && snapshots != null) {
                DivergenceLog.logReplaced(context.raft().envelope(), head.index());
                snapshots.setAsideBefore(head, () -> {});
                closeDispute();
            }
        }
    }

    /** The id for a snapshot of the present state, which is at that index. It names the snapshot's author. */
    public long newSnapshotId(long index, long random) {
        replay.onSnapshot();
        return lineage.newSnapshotId(index, random);
    }

    /** The next entry is about to be applied, or to fire its timers. May be called again for the same entry. */
    public void beforeEntry(EntryFrame entry) {
        taker.beforeEntry(entry);
    }

    private void onHashFinished(long index, long hash) {
        replay.onStateHash(index, hash);
        int position = checks.find(index);
        if (parts != null && position >= 0) {
            checks.setStateHash(position, hash);
            parts.reports.sendToAll(checks.count() - position);
        }
    }

    /** The digest goes on, so the check at the end of the interval covers these entries again. */
    private void checkEndOfLog() {
        if (!service.isFenced() && service.isBetweenEntries()) {
            taker.check(appliedIndex, true);
        }
    }

    /** After the last turn of a clean stop. The next start compares its state with this one. */
    public void beforeClose() {
        if (replay.isRecording()) {
            checkEndOfLog();
        }
    }

    /** Once a turn, after entries were applied. */
    public void poll(long applied) {
        Parts on = parts;
        if (on == null) {
            return;
        }
        long nowNs = context.clock().nowNs();
        if (applied != appliedIndex) {
            appliedIndex = applied;
            appliedAtNs = nowNs;
            sentAtNs = isAsleep ? nowNs : sentAtNs;
            if (isOnlyReporting()) {
                on.witnesses.onAgreement(0);
            }
            isAsleep = false;
        }
        hasNews |= decisions.pollStored();
        fenceIfOverruled(on);
        replay.poll(service.isFenced() || isUndecided());
        if (service.isFenced()) {
            repair(on, nowNs);
        }
        if (hasNews || context.clock().hasPassed(on.intervalNs / REPORTS_PER_INTERVAL, lookedAtNs)) {
            lookedAtNs = nowNs;
            look(on);
        }
    }

    private void look(Parts on) {
        taker.watchClusterTime(appliedIndex);
        if (!isAsleep && context.clock().hasPassed(on.intervalNs / 2, appliedAtNs)) {
            checkEndOfLog();
        }
        boolean mayResume = service.isFenced() && on.fence.mayResume() && !decisions.isOverruled();
        if (mayResume && votes.isLastOfAllFenced(on.reports.divergedAt, decisions.followed())) {
            // No member could give its state to the others. This one was right for longest.
            on.comparison.reset();
            lift(on, State.DISPUTED);
        } else if (!service.isFenced()) {
            countVotes(on);
        }
        boolean isRepeatDue = context.clock().hasPassed(on.intervalNs, sentAtNs)
                && (isAsleep ? resolution.isUnannounced() : checks.count() > 0);
        if (hasNews || taker.unsent > 0 || isRepeatDue || service.isFenced() || decisions.isOverruled()) {
            on.reports.sendToAll(hasNews ? Checks.MAX_COUNT : taker.unsent);
            onSent();
        }
    }

    private void onSent() {
        sentAtNs = context.clock().nowNs();
        taker.unsent = 0;
        hasNews = false;
    }

    /** Confirms a copied state, and opens or ends a dispute. */
    private void countVotes(Parts on) {
        if (!lineage.isIndependent() && votes.confirmsCopy()) {
            lineage.confirm();
            hasNews |= votes.hasDissent();
        }
        Dissent dissent = votes.undecided();
        if (dispute == null
                && dissent != null
                && context.clock().hasPassed(DISPUTE_INTERVALS * on.intervalNs, dissent.seenAtNs())) {
            dispute = new Dispute(disputeNote, rangeOf(dissent));
        }
        if (dispute != null) {
            dispute.update(votes);
            dispute = dispute.isOpen() ? dispute : null;
        }
        awaitsVotes = dissent != null && dispute == null;
        differsAt = dispute != null ? dispute.range.to() : dissent != null ? dissent.index() : 0;
        on.reports.isDisputed = dissent != null || dispute != null;
        if (dispute != null && state != State.DISPUTED) {
            reportDispute(dispute);
        } else if (!on.reports.isDisputed && state == State.DISPUTED) {
            range = null;
            report(State.NONE);
        }
    }

    private void reportDispute(Dispute open) {
        range = open.range;
        report(State.DISPUTED);
    }

    private void closeDispute() {
        if (dispute != null) {
            dispute.close();
            dispute = null;
        }
    }

    /**
     * The replica of a host falls asleep, between two turns. That may happen after every command, so a follower reports only to the leader,
     * which has fallen asleep before. A difference wakes the others. To confirm a copy or to end a dispute takes the checks of all members.
     */
    public void beforeSleep() {
        Parts on = parts;
        if (on == null || isAsleep) {
            return;
        }
        isAsleep = true;
        checkEndOfLog();
        if (checks.count() > 0 && (owesChecks || dispute != null || !lineage.isIndependent())) {
            owesChecks = false;
            on.reports.sendToAll(taker.unsent);
        } else if (taker.unsent > 0 && context.leaderId() != 0) {
            on.reports.send(context.leaderId(), taker.unsent, false);
        }
        onSent();
        checks.shrink();
    }

    /** Between turns: gives up memory that is not in use. */
    @Override
    public void releaseBuffers() {
        if (parts != null) {
            parts.reports.releaseBuffers();
        }
    }

    /** Any frame of a member. After a restart it may send no reports, because its checks are off or it has no state. */
    public void onHeard(int member, long incarnation) {
        if (votes.hasRestarted(member, incarnation)) {
            onSender(member, incarnation, 0);
            hasNews |= decisions.followed().exists();
        }
    }

    private Peer onSender(int member, long incarnation, long divergedAt) {
        boolean wasFenced = votes.isFenced(member);
        Peer peer = votes.onReport(member, incarnation, divergedAt);
        if (wasFenced != votes.isFenced(member)) {
            context.raft().members().onConditionsChanged();
        }
        return peer;
    }

    /** A whole {@code CheckReport} of a member. */
    public void onReport(ReceivedFrame received, DirectBuffer frame) {
        Parts on = parts;
        if (on == null) {
            return;
        }
        report.wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
        int member = received.sender();
        Peer peer = onSender(member, received.senderIncarnation(), report.divergedAt());
        peer.onReport(report);
        // A decision holds across code versions, whose checks cannot be compared.
        if (!resolution.onReport(peer, on.reports)
                || report.codeVersion() != on.reports.codeVersion
                || service.isFenced()) {
            return;
        }
        if (report.divergedAt() == 0) {
            compare(on, peer, received.version() >= CheckReportDecoder.sourceSinceVersion());
            return;
        }
        countVotes(on);
        if (report.wantedIndex() > 0 && snapshots != null && context.isLeader() && !isUndecided()) {
            snapshots.offerRepair(member, report.wantedIndex());
        }
    }

    /** A member of release 0.2.0 does not know of sources. Its state may be a copy, so it counts as no member. */
    private void compare(Parts on, Peer peer, boolean knowsSources) {
        peer.source = knowsSources ? report.source() : Lineage.UNKNOWN;
        peer.isDisputed = knowsSources && report.isDisputedRaw() == BooleanType.TRUE.value();
        votes.onStateReplaced(peer.id, knowsSources ? report.restoredIndex() : 0);
        boolean isFirst = !votes.hasDissent();
        Dissent ofMajority = on.comparison.compare(peer, report, context.clock().nowNs());
        // The others may have had no reason to send this check here.
        hasNews |= on.comparison.hasNewDissent && (isFirst || isAsleep);
        if (ofMajority != null) {
            context.counters().add(Counter.DIVERGENCES, 1);
            fence(on, rangeOf(ofMajority));
            return;
        }
        countVotes(on);
        countWitness(on, peer, knowsSources ? report.restoredIndex() : Long.MAX_VALUE);
        if (report.isReplyRaw() == BooleanType.TRUE.value()) {
            return;
        }
        if (knowsSources) {
            reply(on, peer);
        } else if (!on.reports.isDisputed) {
            // That member would count copies as votes, so it sees a differing check only once a majority backs it.
            on.reports.replyWith(peer.id, on.comparison.firstDiffering);
            on.reports.replyWith(peer.id, on.comparison.lastEqual);
        }
    }

    private void countWitness(Parts on, Peer peer, long restoredIndex) {
        boolean agrees = on.comparison.hasEqual && on.comparison.firstDiffering == Comparison.NONE;
        if (agrees && !isUndecided() && !peer.isDisputed && on.witnesses.isWitness(peer, restoredIndex)) {
            on.witnesses.onAgreement(on.comparison.equalStateAt);
        }
    }

    private void reply(Parts on, Peer peer) {
        boolean needsChecks = peer.source != peer.id || peer.isDisputed;
        owesChecks |= needsChecks && !isAsleep;
        if (on.comparison.firstDiffering != Comparison.NONE) {
            on.reports.send(peer.id, checks.count() - on.comparison.firstDiffering, true);
        } else if ((needsChecks || on.reports.isDisputed) && isAsleep) {
            // A sleeping replica repeats no report, and a member that it has no check in common with may not know of
            // its dispute.
            on.reports.send(peer.id, 0, true);
        }
    }

    private static Fence.Range rangeOf(Dissent dissent) {
        return new Fence.Range(dissent.agreedAt() + 1, dissent.index());
    }

    /** Another member has a state that follows that decision. */
    private void onDecision(Decision decision) {
        Parts on = parts;
        if (on != null && decisions.learn(decision)) {
            fenceIfOverruled(on);
            on.fence.skipBackoff();
        }
    }

    /** A replica without a state only waits for the right snapshot, so a new member raises no alarm. */
    private void fenceIfOverruled(Parts on) {
        if (decisions.isOverruled() && !service.isFenced() && hasState()) {
            fence(on, dispute == null ? new Fence.Range(1, appliedIndex) : dispute.range);
            on.fence.skipBackoff();
        }
    }

    /** An operator has chosen this state. */
    private void onChosen() {
        Parts on = Objects.requireNonNull(parts);
        closeDispute();
        votes.forgetAll();
        if (service.isFenced()) {
            range = null;
            lift(on, State.NONE);
        }
        countVotes(on);
    }

    private void fence(Parts on, Fence.Range diverged) {
        range = diverged;
        on.fence.close(diverged, context.clock().nowNs());
        closeDispute();
        on.reports.divergedAt = diverged.to();
        awaitsVotes = false;
        setFenced(true);
        report(State.FENCED);
    }

    private void repair(Parts on, long nowNs) {
        if (on.fence.poll(snapshots, service.isBetweenEntries(), decisions.isOverruled())) {
            decisions.onInstalled(appliedIndex);
            if (decisions.isOverruled()) {
                on.fence.fetchAgain();
            } else {
                context.counters().add(Counter.DIVERGENCE_REPAIRS, 1);
                lift(on, State.REPAIRED);
            }
        }
        long wantedIndex = on.fence.asksForState(nowNs) ? appliedIndex : 0;
        hasNews |= wantedIndex != on.reports.wantedIndex;
        on.reports.wantedIndex = wantedIndex;
    }

    private void lift(Parts on, State next) {
        on.fence.open(context.clock().nowNs());
        on.reports.divergedAt = 0;
        on.reports.wantedIndex = 0;
        setFenced(false);
        report(next);
    }

    private void setFenced(boolean fenced) {
        service.setFenced(fenced);
        context.raft().members().onConditionsChanged();
        isAsleep = false;
        hasNews = true;
    }

    public boolean isFenced(int member) {
        return member == context.raft().envelope().nodeId() ? service.isFenced() : votes.isFenced(member);
    }

    private void report(State next) {
        state = next;
        Divergence divergence = status();
        if (next == State.FENCED && decisions.isOverruled()) {
            DivergenceLog.logOverruled(
                    context.raft().envelope(), decisions.newest().member());
        } else {
            DivergenceLog.log(context.raft().envelope(), divergence, dispute, lineage);
        }
        listener.onDivergence(divergence);
    }

    /** Whether this replica differs from another, and no majority has sided with it. */
    public boolean isUndecided() {
        return parts != null && parts.reports.isDisputed;
    }

    /** Rule 53: whether this replica has an undecided difference, and is not known to have its leader's state. It then answers no call. */
    public boolean opposesLeader() {
        if (!isUndecided() || service.isFenced()) {
            return false;
        }
        lastLeader = context.leaderId() == 0 ? lastLeader : context.leaderId();
        return lastLeader != context.raft().envelope().nodeId()
                && (isOpponent(lastLeader) || votes.agreedAt(lastLeader, 0) < differsAt);
    }

    /** As {@link #opposesLeader}, once the difference has lasted. For messages, which a right replica must not drop while votes arrive. */
    public boolean isInDisputeWithLeader() {
        return state == State.DISPUTED && opposesLeader();
    }

    /** Rule 53: whether a second member has computed the state in that snapshot, or none can because states are not compared. */
    public boolean isWitnessed(SnapshotHead head) {
        return parts == null
                || parts.witnesses.covers(head)
                || (!isUndecided() && !parts.witnesses.isPossibleWithout(0));
    }

    /** Whether a member that has no other way to catch up may get a snapshot without a witness. Asked again until it may. */
    public boolean mayOfferUnwitnessed(int member, SnapshotHead head) {
        if (hasOpponent()) {
            logWithheld(member, "is behind the log");
            return false;
        }
        return parts == null || parts.witnesses.endsWaitFor(member, head);
    }

    private boolean hasOpponent() {
        return isUndecided() && context.raft().membership().all().stream().anyMatch(other -> isOpponent(other.id()));
    }

    /** Whether a member waits for the witness of a snapshot. Newer ones would displace it, and might never be older than the last check. */
    public boolean defersSnapshots() {
        return parts != null && parts.witnesses.isAwaited() && !service.isFenced() && !hasOpponent();
    }

    /** A sleeping follower gets no checks, so it cannot tell whether it has a witness. Its leader can. */
    private boolean isOnlyReporting() {
        return isAsleep && !context.isLeader() && lineage.isIndependent();
    }

    /** The lowest index to keep, so that the other side of a dispute or an absent witness needs no snapshot; {@link Long#MAX_VALUE} for none. */
    public long neededFrom() {
        // A fenced replica needs room to save its state and to fetch the chosen one.
        if (resolution.awaitedMember() != 0 && !context.raft().diskSpace().isFull()) {
            return context.raft().firstIndex();
        }
        if (dispute != null) {
            return dispute.neededFrom(votes);
        }
        return parts == null
                        || service.isFenced()
                        || isOnlyReporting()
                        || context.raft().diskSpace().isFull()
                ? Long.MAX_VALUE
                : parts.witnesses.neededFrom(appliedAtNs);
    }

    /** Whether that member's state differs from this one, undecided. The member itself may not have heard of it. */
    public boolean isOpponent(int member) {
        return !votes.isFenced(member)
                && !context.raft().hasEmptyLog(member)
                && ((dispute != null && dispute.isWith(member))
                        || votes.undecidedMembers().anyMatch(opponent -> opponent == member));
    }

    /** Rule 53: whether this state may be the only right one, so that no snapshot may replace it. */
    public boolean keepsState() {
        return isUndecided() && !service.isFenced() && hasState() && (dispute == null || !dispute.isSuperseded);
    }

    /** A member has lost its state, and any difference with it. Returns whether it must not get this state, which may be the wrong one. */
    public boolean withholdsStateFrom(int member) {
        votes.onStateReplaced(member, Long.MAX_VALUE);
        if (dispute != null) {
            dispute.remove(member);
        }
        if (parts != null) {
            countVotes(parts);
        }
        logWithheld(member, "has lost its state");
        return isUndecided();
    }

    private void logWithheld(int member, String need) {
        if (dispute != null && !dispute.hasLoggedWithholding) {
            dispute.hasLoggedWithholding = true;
            DivergenceLog.logWithheld(context.raft().envelope(), member, need);
        }
    }

    /**
     * Whether a snapshot may be fetched now. Not during a dispute, unless a majority agrees without this replica. Not before the state is
     * kept as evidence, which this call may begin, and not while earlier snapshots are set aside.
     */
    public boolean acceptsSnapshots() {
        if (dispute != null && keepsState()) {
            dispute.isSuperseded = votes.doOthersAgreeAfter(appliedIndex);
            if (!dispute.isSuperseded && !dispute.hasLoggedRefusal) {
                dispute.hasLoggedRefusal = true;
                DivergenceLog.logRefused(context.raft().envelope(), appliedIndex);
            }
        }
        if (keepsState()) {
            return false;
        }
        if (dispute == null || snapshots == null || service.isDiscarded()) {
            return !service.isFenced() || awaitsState();
        }
        if (!dispute.hasRequestedEvidence || (snapshots.awaitsRetry() && snapshots.areDeferred())) {
            dispute.hasRequestedEvidence = true;
            snapshots.save();
        }
        return !snapshots.isTaking() && !snapshots.awaitsRetry();
    }

    /** Whether the state is to be replaced, even by a snapshot of the same index. */
    public boolean awaitsState() {
        return parts != null && parts.fence.awaitsState();
    }

    /** Whether it needs no turn until a report arrives or an entry is applied. */
    @Override
    public boolean isIdle() {
        return !service.isFenced() && !awaitsVotes && !decisions.isStoring() && !defersSnapshots();
    }

    private boolean hasState() {
        return appliedIndex > 0 && !service.isDiscarded();
    }

    /** For the simulator's checker. */
    public boolean isBetweenEntries() {
        return service.isBetweenEntries();
    }

    /** Whether this replica has a vote of its own: its state is no copy, or is confirmed. */
    public boolean isIndependent() {
        return lineage.isIndependent();
    }

    /** Without the cost of {@link #status}. */
    public State state() {
        return state;
    }

    public Divergence status() {
        if (parts == null) {
            return Divergence.NONE;
        }
        long checkedIndex = votes.checkedIndex(checks.newestIndex(), dispute == null);
        return new Divergence(state, range == null ? 0 : range.from(), range == null ? 0 : range.to(), checkedIndex);
    }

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

        private Resolution() {}

        /** An operator names this member, or asks with {@link ResolveReply#QUERY}. Requests are rare, so they allocate. */
        public ResolveReply onRequest(long token) {
            if (parts == null) {
                return refuse("its divergence checks are off; set balsa.divergence.check-interval and restart it");
            }
            if (token == ResolveReply.QUERY) {
                // A sleeping group does not repeat a lost report.
                hasNews = true;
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
            return decisions.followed().member() == self() && !decisions.isOverruled() && !service.isFenced();
        }

        /** A member that waits for a state which this one cannot give counts too, so that a decision for a lost member can be replaced. */
        private boolean hasDispute() {
            return state == State.DISPUTED
                    || isUndecided()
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
            if (!hasState()) {
                return "it has no state; name another member";
            }
            if (service.isFenced() && !decisions.isOverruled()) {
                // A chosen member can crash after it has stored the decision, and before it has lifted its fence.
                if (decisions.followed().member() != self() || !votes.members().allMatch(this::isBehind)) {
                    return "a majority has outvoted it, and it is fenced; name another member";
                }
            } else if (!hasDispute()) {
                return "it knows of no dispute; balsa status shows the members that are in one";
            }
            for (Member member : context.raft().membership().all()) {
                int version = versions.of(member.id(), context.raft());
                if (version != 0 && version < Features.DECISIONS) {
                    return "member " + member.id() + " runs a release before 0.4.0; upgrade it first";
                }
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
            if (snapshots != null && snapshots.areDeferred() && !peer.hasSameStateType) {
                return "member " + peer.id
                        + " has another type of state, and could not restore this one; upgrade it first";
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
                present.catchUpIndex = votes.members()
                        .mapToLong(peer -> peer.reportedIndex)
                        .max()
                        .orElse(0);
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
                        dispute != null && dispute.hasLoggedRefusal
                                ? "its log is behind the other members', and the leader no longer has the entries that"
                                        + " it lacks; see \"Snapshots during a dispute\" in docs/divergence.md"
                                : "its log is behind the other members'");
            }
            if (snapshots.isFetching() || (service.isFenced() && !awaitsState())) {
                return reply(Step.WAITING, "it is saving its state or installing a snapshot");
            }
            SnapshotHead head = snapshots.newest();
            if (present.snapshotIndex == 0) {
                present.snapshotIndex = appliedIndex;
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
            return head.index() >= leastIndex && head.index() <= appliedIndex && lineage.mayBeOwn(head);
        }

        /** The clock orders this decision after one whose member stopped before any other heard of it. */
        private ResolveReply decide(long token, SnapshotHead head) {
            long known = votes.members()
                    .mapToLong(peer -> peer.newestDecisionId)
                    .reduce(decisions.newest().id(), Math::max);
            onChosen();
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
        private boolean onReport(Peer peer, Reports reports) {
            peer.hasSameStateType = report.stateHashFormat() == reports.stateHashFormat;
            if (peer.decision.isAfter(decisions.followed())) {
                onLaterDecision(peer);
            } else if (isBehind(peer)) {
                onEarlierDecision(peer, reports);
            } else {
                return true;
            }
            votes.forget(peer);
            return false;
        }

        /** A member that the log can no longer serve cannot bring its state up to date. To wait for it would stop the cluster. */
        private void onLaterDecision(Peer peer) {
            if (votes.isFenced(peer.id) || !votes.isMember(peer.id)) {
                return;
            }
            if (report.commitIndex() + 1 >= context.raft().firstIndex()) {
                onDecision(peer.decision);
            } else if (ignoredId != peer.decision.id() && peer.decision.isAfter(decisions.newest())) {
                ignoredId = peer.decision.id();
                DivergenceLog.logIgnored(context.raft().envelope(), peer.id);
            }
        }

        /** Any member with the chosen state offers it, because the chosen member may be unable to lead. */
        private void onEarlierDecision(Peer peer, Reports reports) {
            if (service.isFenced()
                    || peer.newestDecisionId > decisions.followed().id()) {
                return;
            }
            if (peer.newestDecisionId < decisions.followed().id() || !votes.isFenced(peer.id)) {
                reports.send(peer.id, 0, true);
            }
            if (report.wantedIndex() > 0 && snapshots != null && !isUndecided()) {
                snapshots.offerRepair(peer.id, report.wantedIndex());
            }
        }

        /** Whether a member may not have heard of the decision that this state follows. */
        private boolean isUnannounced() {
            return decisions.followed().exists() && !votes.doAllFollow(decisions.followed());
        }

        /** A member offers a snapshot that follows that decision. Returns whether it may replace this state. */
        public boolean onOffer(Decision offered) {
            onDecision(offered);
            return admits(offered);
        }

        private boolean admits(Decision ofSnapshot) {
            return parts == null || (!decisions.newest().isAfter(ofSnapshot) && !isPreparing());
        }

        public void onFetching(Decision ofSnapshot) {
            decisions.onFetching(ofSnapshot);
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
            return parts != null && decisions.isOverruled() ? decisions.newest().member() : 0;
        }

        /** The decision that this replica's state follows. */
        public Decision followed() {
            return decisions.followed();
        }

        /** The latest decision that this replica knows of. */
        public Decision newest() {
            return decisions.newest();
        }

        private int self() {
            return context.raft().envelope().nodeId();
        }
    }
}
