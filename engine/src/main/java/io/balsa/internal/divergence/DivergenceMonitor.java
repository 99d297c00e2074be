package io.balsa.internal.divergence;

import io.balsa.api.NodeStatus.Divergence;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.RaftListener;
import io.balsa.codec.BooleanType;
import io.balsa.codec.CheckReportDecoder;
import io.balsa.codec.SnapshotWitness;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.divergence.Votes.Dissent;
import io.balsa.internal.divergence.Votes.Peer;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.request.MemberVersions;
import io.balsa.internal.statemachine.GuardedStateMachine;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.Decision;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.node.Counter;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import java.util.List;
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
    public static final String NOTE = Fence.NOTE;
    /** That of a dispute, which {@link #isFenceNote} reads too. */
    public static final String DISPUTE_NOTE = Dispute.NOTE;

    /** A replica that replays its log passes many checks at once, and sends them together. */
    private static final int REPORTS_PER_INTERVAL = 10;
    /** Intervals for which the other members' reports are awaited before a difference counts as undecided. */
    private static final int DISPUTE_INTERVALS = 2;

    public final Resolution resolution;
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
    /** A member that is a copy, is in a dispute or awaits a witness needs the next check, even if this replica falls asleep. */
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

    /** What the offer of the snapshot that was last fetched said. */
    private SnapshotWitness fetched = SnapshotWitness.NULL_VAL;
    /** Whether a snapshot of this state was requested, because another is about to replace it. */
    private boolean hasRequestedEvidence;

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
        this.resolution = new Resolution(context, machine, lineage, votes, decisions, new ResolvedReplica());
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
        Witnesses witnesses = newWitnesses(config, hasher);
        Reports reports =
                new Reports(context, versions, checks, lineage, decisions, witnesses, config.comparesResults(), hasher);
        Parts on = new Parts(
                config.checkIntervalNs(),
                reports,
                new Comparison(checks, votes, hasher, reports.digestFormat),
                new Fence(journal, config.repairBackoffNs()),
                witnesses);
        parts = on;
        if (!context.pool().isElastic()) {
            checks.reserve();
        }
        taker.start(on.intervalNs, hasher, appliedIndex);
        resume(on);
    }

    private Witnesses newWitnesses(DivergenceConfig config, StateHasher hasher) {
        SecondHash secondHash = new SecondHash(checks, hasher);
        return new Witnesses(
                context,
                journal,
                votes,
                lineage,
                decisions,
                secondHash,
                machine.codeVersion(),
                config.checkIntervalNs());
    }

    /** Goes on with the fence or the dispute of the last run. */
    private void resume(Parts on) {
        on.witnesses.readNote();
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
            on.witnesses.onInstalled(head, fetched == SnapshotWitness.PRESENT);
            if (service.isFenced()) {
                on.fence.onInstalled(head);
            } else if (dispute != null && snapshots != null) {
                DivergenceLog.logReplaced(context.raft().envelope(), head.index());
                snapshots.setAsideBefore(head, () -> {});
                closeDispute();
            } else if (hasRequestedEvidence && fetched == SnapshotWitness.IMPOSSIBLE && snapshots != null) {
                DivergenceLog.logReplacedWithoutWitness(context.raft().envelope(), head.index());
                snapshots.setAsideBefore(head, () -> {});
            }
            hasRequestedEvidence = false;
        }
    }

    /** The id for a snapshot of the present state, which is at that index. It names the snapshot's author. */
    public long newSnapshotId(long index, long random) {
        replay.onSnapshot();
        return lineage.newSnapshotId(index, random, parts == null ? lineage.origin() : parts.witnesses.origin());
    }

    /** A snapshot of the present state, which is at that index, begins. */
    public void onSnapshot(long index) {
        if (parts != null && taker.hasHashed(index)) {
            parts.witnesses.secondHash.onSnapshot(index);
        }
    }

    /** The next entry is about to be applied, or to fire its timers. May be called again for the same entry. */
    public void beforeEntry(EntryFrame entry) {
        taker.beforeEntry(entry);
    }

    private void onHashFinished(long index, long hash) {
        if (parts != null && parts.witnesses.secondHash.onHash(index, hash)) {
            return;
        }
        replay.onStateHash(index, hash);
        taker.onHashFinished(index, hash);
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
            hasRequestedEvidence &= dispute != null;
            isAsleep = false;
        }
        if (hasState() && service.isBetweenEntries()) {
            on.witnesses.secondHash.poll(applied, taker.tasks);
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

    /** Once a turn, before the log is purged. A sleeping replica gets no checks, so it asks for them when it has a new snapshot. */
    public void pollWitnesses() {
        Parts on = parts;
        if (on == null || snapshots == null) {
            return;
        }
        boolean awaited = on.reports.awaitsWitness;
        on.reports.awaitsWitness = !service.isFenced() && on.witnesses.poll(snapshots.stored(), snapshots.isTaking());
        if (isAsleep && on.reports.awaitsWitness && !awaited) {
            on.reports.sendToAll(0);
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
                && (isAsleep ? resolution.isUnannounced() || withholdsSnapshots() : checks.count() > 0);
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
            hasRequestedEvidence = false;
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
     * which has fallen asleep before. A difference wakes the others. To confirm a copy, to find a witness or to end a dispute takes the checks of all members.
     */
    public void beforeSleep() {
        Parts on = parts;
        if (on == null || isAsleep) {
            return;
        }
        isAsleep = true;
        checkEndOfLog();
        if (checks.count() > 0
                && (owesChecks || dispute != null || !lineage.isIndependent() || on.reports.awaitsWitness)) {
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
        if (!resolution.onReport(peer, report, on.reports)
                || report.codeVersion() != on.witnesses.codeVersion
                || service.isFenced()) {
            Comparison.skip(peer, report);
            return;
        }
        if (report.divergedAt() == 0) {
            compare(on, peer);
            return;
        }
        countVotes(on);
        if (report.wantedIndex() > 0 && snapshots != null && context.isLeader() && !isUndecided()) {
            snapshots.offerRepair(member, report.wantedIndex());
        }
    }

    private void compare(Parts on, Peer peer) {
        peer.source = report.source();
        peer.isDisputed = report.isDisputedRaw() == BooleanType.TRUE.value();
        votes.onStateReplaced(peer.id, report.restoredIndex());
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
        countWitness(on, peer);
        if (report.isReplyRaw() != BooleanType.TRUE.value()) {
            reply(on, peer);
            witnessIfUnverified(on, peer);
        }
    }

    private void countWitness(Parts on, Peer peer) {
        boolean agrees = on.comparison.hasEqual && on.comparison.firstDiffering == Checks.NONE;
        if (!agrees || isUndecided() || peer.isDisputed) {
            return;
        }
        if (on.reports.isOfWitness(report, peer.id)) {
            on.witnesses.onAgreement(on.comparison.equalStateAt);
        } else {
            // Wherever this state is from, two other members may have computed it.
            on.witnesses.onAgreement(Math.min(on.comparison.equalStateAt, votes.matchedApartFrom(peer)));
        }
    }

    private void reply(Parts on, Peer peer) {
        boolean needsChecks = peer.source != peer.id || peer.isDisputed || Reports.awaitsWitness(report);
        owesChecks |= needsChecks && !isAsleep;
        if (on.comparison.firstDiffering != Checks.NONE) {
            on.reports.send(peer.id, checks.count() - on.comparison.firstDiffering, true);
        } else if ((needsChecks || on.reports.isDisputed) && isAsleep) {
            // A sleeping replica repeats no report, and a member that it has no check in common with may not know of
            // its dispute.
            on.reports.send(peer.id, 0, true);
        }
    }

    /**
     * An unverified replica reports no checks, and stays unverified until more is committed. That may take a member which waits for a witness. So it
     * tells a member that asks if it has the same state. A check that differs never leaves it.
     */
    private void witnessIfUnverified(Parts on, Peer peer) {
        boolean isAsked = Reports.awaitsWitness(report) && !peer.isDisputed && peer.hasLastCheckAt(appliedIndex);
        if (isAsked && service.isUnverified() && service.isBetweenEntries() && on.reports.hasSameFormats(report)) {
            Checks check = taker.checkUnverified(appliedIndex);
            if (peer.agreesWith(check.bytes())) {
                on.reports.replyWith(peer.id, check);
            }
        }
    }

    private static Fence.Range rangeOf(Dissent dissent) {
        return new Fence.Range(dissent.agreedAt() + 1, dissent.index());
    }

    /** A replica without a state only waits for the right snapshot, so a new member raises no alarm. */
    private void fenceIfOverruled(Parts on) {
        if (decisions.isOverruled() && !service.isFenced() && hasState()) {
            fence(on, dispute == null ? new Fence.Range(1, appliedIndex) : dispute.range);
            on.fence.skipBackoff();
        }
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

    /** Rule 53: whether a second member has computed the state in that snapshot, or the checks are off. */
    public boolean isWitnessed(SnapshotHead head) {
        return parts == null || parts.witnesses.covers(head);
    }

    /** What an offer of that snapshot tells a member. */
    public SnapshotWitness witnessOf(SnapshotHead head, int member) {
        if (parts == null || parts.witnesses.covers(head)) {
            return SnapshotWitness.PRESENT;
        }
        return parts.witnesses.isPossibleWithout(member) ? SnapshotWitness.AWAITED : SnapshotWitness.IMPOSSIBLE;
    }

    /**
     * Whether a member that has no other way to catch up may get a snapshot without a witness. Asked again until it may.
     *
     * @param hasState false if the member is known to have none
     */
    public boolean mayOfferUnwitnessed(int member, SnapshotHead head, boolean hasState) {
        if (hasOpponent()) {
            logWithheld(member, "is behind the log");
            return false;
        }
        return parts == null || parts.witnesses.endsWaitFor(member, head, hasState && !votes.isFenced(member));
    }

    /** Whether a member with a state of its own cannot catch up, because no snapshot has a witness. */
    public boolean withholdsSnapshots() {
        return !awaitingWitness().isEmpty();
    }

    /** Rule 53: whether such a member waits because the newest checks cannot be compared. The next entry begins an interval that all have in common. */
    public boolean needsEntryForWitness() {
        return parts != null && parts.comparison.unalignedAt == appliedIndex && withholdsSnapshots();
    }

    /** The members that cannot catch up for want of a witness. */
    public List<Integer> awaitingWitness() {
        return parts == null ? List.of() : parts.witnesses.waiting();
    }

    private boolean hasOpponent() {
        return isUndecided() && context.raft().membership().all().stream().anyMatch(other -> isOpponent(other.id()));
    }

    /** Whether a member waits for the witness of a snapshot. Newer ones would displace it, and might never be older than the last check. */
    public boolean defersSnapshots() {
        return parts != null && parts.witnesses.isAwaited() && !service.isFenced() && !hasOpponent();
    }

    /** Whether a snapshot that is merely due should wait, because it would displace the last one that has a witness. */
    public boolean needsOlderSnapshot() {
        return parts != null
                && snapshots != null
                && !service.isFenced()
                && parts.witnesses.needsOlderOf(snapshots.stored());
    }

    /** The lowest index to keep, so that no member needs a snapshot that it would not get; {@link Long#MAX_VALUE} for none. */
    public long neededFrom() {
        // A fenced replica needs room to save its state and to fetch the chosen one.
        if (resolution.awaitedMember() != 0 && !context.raft().diskSpace().isFull()) {
            return context.raft().firstIndex();
        }
        if (dispute != null) {
            return dispute.neededFrom(votes);
        }
        return parts == null || service.isFenced() || context.raft().diskSpace().isFull()
                ? Long.MAX_VALUE
                : parts.witnesses.neededFrom();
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
     * Whether a snapshot may be fetched now. Not during a dispute, unless a majority agrees without this replica, and not in place of its own state
     * while a witness may yet come. Not before the state is kept as evidence, which this call may begin, and not while earlier snapshots are set aside.
     *
     * @param witness as in the offer
     */
    public boolean acceptsSnapshot(SnapshotWitness witness) {
        if (dispute != null && keepsState()) {
            dispute.isSuperseded = votes.doOthersAgreeAfter(appliedIndex);
            if (!dispute.isSuperseded && !dispute.hasLoggedRefusal) {
                dispute.hasLoggedRefusal = true;
                DivergenceLog.logRefused(context.raft().envelope(), appliedIndex);
            }
        }
        if (keepsState() || (witness == SnapshotWitness.AWAITED && hasOwnState())) {
            return false;
        }
        // An outdated state machine takes no snapshots.
        boolean needsEvidence =
                dispute != null || (witness == SnapshotWitness.IMPOSSIBLE && hasOwnState() && !service.isOutdated());
        if (!needsEvidence || snapshots == null || service.isDiscarded()) {
            return !service.isFenced() || awaitsState();
        }
        if (!hasRequestedEvidence || (snapshots.awaitsRetry() && snapshots.areDeferred())) {
            hasRequestedEvidence = true;
            snapshots.save();
        }
        return !snapshots.isTaking() && !snapshots.awaitsRetry();
    }

    /** A fenced state is given up, and a copy that has applied nothing since has computed nothing. */
    private boolean hasOwnState() {
        return parts != null
                && hasState()
                && !service.isFenced()
                && (lineage.isIndependent() || appliedIndex > lineage.restoredIndex());
    }

    /** The offer of a snapshot was taken. */
    public void onFetching(Decision decision, SnapshotWitness witness) {
        decisions.onFetching(decision);
        fetched = witness;
    }

    /** Whether the state is to be replaced, even by a snapshot of the same index. */
    public boolean awaitsState() {
        return parts != null && parts.fence.awaitsState();
    }

    /** The first index whose outputs may differ from those of the other members. */
    public long suspectFrom() {
        return range == null ? 1 : range.from();
    }

    /** Whether it needs no turn until a report arrives or an entry is applied. */
    @Override
    public boolean isIdle() {
        boolean owesHash = parts != null && hasState() && parts.witnesses.secondHash.isOwedAt(appliedIndex);
        return !service.isFenced() && !awaitsVotes && !decisions.isStoring() && !defersSnapshots() && !owesHash;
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

    private final class ResolvedReplica implements Resolution.Replica {
        @Override
        public boolean areChecksOn() {
            return parts != null;
        }

        @Override
        public @Nullable Snapshots snapshots() {
            return snapshots;
        }

        @Override
        public long appliedIndex() {
            return appliedIndex;
        }

        @Override
        public boolean hasState() {
            return DivergenceMonitor.this.hasState();
        }

        @Override
        public boolean isUndecided() {
            return DivergenceMonitor.this.isUndecided();
        }

        @Override
        public boolean needsDecision() {
            return state == State.DISPUTED || withholdsSnapshots();
        }

        @Override
        public boolean hasRefusedSnapshot() {
            return dispute != null && dispute.hasLoggedRefusal;
        }

        @Override
        public boolean awaitsState() {
            return DivergenceMonitor.this.awaitsState();
        }

        @Override
        public void reportToAll() {
            hasNews = true;
        }

        @Override
        public void onChosen() {
            Parts on = Objects.requireNonNull(parts);
            closeDispute();
            votes.forgetAll();
            if (service.isFenced()) {
                range = null;
                lift(on, State.NONE);
            }
            countVotes(on);
        }

        @Override
        public void onDecision(Decision decision) {
            Parts on = parts;
            if (on != null && decisions.learn(decision)) {
                fenceIfOverruled(on);
                on.fence.skipBackoff();
            }
        }
    }
}
