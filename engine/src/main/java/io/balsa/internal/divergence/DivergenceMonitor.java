package io.balsa.internal.divergence;

import io.balsa.api.NodeStatus.Divergence;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.RaftListener;
import io.balsa.codec.BooleanType;
import io.balsa.codec.CheckReportDecoder;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.divergence.Votes.Dissent;
import io.balsa.internal.divergence.Votes.Peer;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.request.MemberVersions;
import io.balsa.internal.statemachine.GuardedStateMachine;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.node.Counter;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import java.util.function.IntPredicate;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Compares this replica with the other members, and fences it when a majority agrees on something else (Rule 48).
 *
 * <p>The log itself says where replicas check: before the first entry of each interval of cluster time, and at its end once it stands
 * still. A check names the indexes that its digest covers, and only checks of the same indexes are compared. So a replica that starts in
 * the middle of an interval, or misses a report, loses a comparison but raises no alarm.
 *
 * <p>Each replica sends its checks to all others, and judges only itself. A replica that has reached a check before replies if it
 * disagrees, so no report has to be stored. Loop thread.
 */
public final class DivergenceMonitor {
    /** Name of the journal's note that keeps a node fenced across restarts. */
    public static final String NOTE = "diverged";

    private static final long NS_PER_MS = 1_000_000;
    /** An interval also ends at each multiple of so many indexes. */
    private static final long MAX_INTERVAL_INDEXES = 1 << 20;
    /** A replica that replays its log passes many checks at once, and sends them together. */
    private static final int REPORTS_PER_INTERVAL = 10;
    /** Intervals for which the other members' reports are awaited before a difference counts as undecided. */
    private static final int DISPUTE_INTERVALS = 2;

    private final CheckReportDecoder report = new CheckReportDecoder();
    private final Checks checks = new Checks();
    private final IntPredicate isFenced = this::isFenced;
    private final LoopContext context;
    private final GuardedStateMachine machine;
    private final Service service;
    private final Journal journal;
    private final RaftListener listener;
    private final MemberVersions versions;
    private final Votes votes;
    private @Nullable Snapshots snapshots;
    /** Null while checks are off. */
    private @Nullable Parts parts;

    private long appliedIndex;
    /** The index after which the present interval began. */
    private long from;
    /** A time stamp of the present interval. */
    private long stamp;

    private long endStamp = Long.MAX_VALUE;
    private long endIndex = Long.MAX_VALUE;
    /** The interval ends at a multiple of this. Less than the maximum only while the cluster time stands still. */
    private long stride = MAX_INTERVAL_INDEXES;

    private long beganAtNs;
    private boolean isRestored;
    private boolean isHashOwed;
    // The newest checks at which another member had the same digest and the same state hash.
    private long digestAgreedAt;
    private long stateAgreedAt;

    private int unsentChecks;
    private boolean hasNews;
    private boolean isAsleep;
    private boolean awaitsVotes;
    private boolean hasLoggedWithholding;
    private long appliedAtNs;
    private long sentAtNs;
    private long lookedAtNs;

    private State state = State.NONE;
    private Fence.@Nullable Range range;

    private record Parts(long intervalNs, StateHasher hasher, Reports reports, Fence fence) {}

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
        this.votes = new Votes(context.raft());
    }

    /** Without them, a fenced replica stays so until it restarts. Before the first turn. */
    public void repairWith(Snapshots given) {
        snapshots = given;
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
        if (config.checkIntervalNs() == 0) {
            Fence lifted = new Fence(journal, 0);
            if (lifted.readNote(appliedIndex) != null) {
                lifted.clearNote();
            }
            return;
        }
        machine.keepDigest(config.comparesResults());
        StateHasher hasher = new StateHasher(context, machine, config, budget, this::onHashFinished);
        Parts on = new Parts(
                config.checkIntervalNs(),
                hasher,
                new Reports(context, versions, checks, machine.codeVersion(), config.comparesResults(), hasher.format),
                new Fence(journal, config.repairBackoffNs()));
        parts = on;
        if (context.pool() == BufferPool.NONE) {
            checks.reserve();
        }
        beginInterval(on, appliedIndex, stamp);
        Fence.Range noted = on.fence.readNote(appliedIndex);
        if (noted != null && isRestored) {
            fence(on, noted);
        } else if (noted != null) {
            // The whole log is applied again.
            on.fence.clearNote();
        }
    }

    /** The state machine has the state of a snapshot, at its start or from the leader. Checks of its earlier state say nothing about it. */
    public void onRestored(SnapshotHead head) {
        appliedIndex = head.index();
        stamp = head.clusterTimeMs();
        isRestored = true;
        Parts on = parts;
        if (on != null) {
            on.hasher.cancel();
            forgetChecks();
            beginInterval(on, appliedIndex, stamp);
            if (service.isFenced()) {
                on.fence.onInstalled(head);
            }
        }
    }

    private void forgetChecks() {
        checks.clear();
        votes.forgetBefore(Long.MAX_VALUE);
        digestAgreedAt = 0;
        stateAgreedAt = 0;
    }

    /** The next entry is about to be applied, or to fire its timers. May be called again for the same entry. */
    public void beforeEntry(EntryFrame entry) {
        if (entry.clusterTimeMs() >= endStamp || entry.index() > endIndex) {
            endInterval(entry.index() - 1, Math.max(stamp, entry.clusterTimeMs()));
        }
    }

    private void endInterval(long index, long nextStamp) {
        Parts on = parts;
        if (on != null) {
            long intervalMs = on.intervalNs / NS_PER_MS;
            boolean isStalled = nextStamp < endStamp && stride < MAX_INTERVAL_INDEXES;
            check(on, index, isStalled || on.hasher.isDue(stamp / intervalMs, nextStamp / intervalMs));
            stride = isStalled ? Math.min(2 * stride, strideUpTo(on, index)) : MAX_INTERVAL_INDEXES;
            beginInterval(on, index, nextStamp);
        }
    }

    private void beginInterval(Parts on, long afterIndex, long firstStamp) {
        long intervalMs = on.intervalNs / NS_PER_MS;
        machine.resetDigest();
        from = afterIndex;
        stamp = firstStamp;
        endStamp = (firstStamp / intervalMs + 1) * intervalMs;
        endIndex = (afterIndex / stride + 1) * stride;
        beganAtNs = context.clock().nowNs();
    }

    /**
     * Cluster time stands still after a clock was ahead. Then intervals end by index: at the multiples of the power of two that this replica
     * applies in about an interval. The others see the same rate, and mostly choose the same.
     */
    private void watchClusterTime(Parts on) {
        if (appliedIndex > from && hasPassed(2 * on.intervalNs, beganAtNs)) {
            stride = strideUpTo(on, appliedIndex);
            endIndex = Math.min(endIndex, (appliedIndex / stride + 1) * stride);
        }
    }

    private long strideUpTo(Parts on, long index) {
        double intervals = Math.max(1, context.clock().nowNs() - beganAtNs) / (double) on.intervalNs;
        return Long.highestOneBit(Math.clamp((long) ((index - from) / intervals), 1, MAX_INTERVAL_INDEXES / 2));
    }

    /** The state machine is between two entries, at that index. A second call for the same index may add the state hash. */
    private void check(Parts on, long index, boolean mayHash) {
        if (!isRestored && !machine.hasApplied()) {
            // A group that was never written to has nothing to compare.
            return;
        }
        if (index > checks.newestIndex()) {
            checks.add(from, index, machine.digest());
            votes.forgetBefore(checks.oldestIndex());
            unsentChecks = Math.min(unsentChecks + 1, Checks.MAX_COUNT);
            isHashOwed = true;
        }
        if (isHashOwed && mayHash && on.hasher.isReady()) {
            isHashOwed = false;
            checks.setStateHash(on.hasher.hash(index, snapshots == null ? null : snapshots.tasks()));
            unsentChecks = Math.max(unsentChecks, 1);
        }
    }

    private void onHashFinished(long index, long hash) {
        int position = checks.find(index);
        if (parts != null && position >= 0) {
            checks.setStateHash(position, hash);
            parts.reports.sendToAll(checks.count() - position);
        }
    }

    /** The digest goes on, so the check at the end of the interval covers these entries again. */
    private void checkEndOfLog(Parts on) {
        if (!service.isFenced() && service.isBetweenEntries()) {
            check(on, appliedIndex, true);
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
            isAsleep = false;
        }
        if (service.isFenced()) {
            repair(on, nowNs);
        }
        if (hasNews || hasPassed(on.intervalNs / REPORTS_PER_INTERVAL, lookedAtNs)) {
            lookedAtNs = nowNs;
            look(on);
        }
    }

    /** The monotonic clock has any origin, so a time that was never set may seem to be ahead. */
    private boolean hasPassed(long ns, long sinceNs) {
        long passedNs = context.clock().nowNs() - sinceNs;
        return passedNs >= ns || passedNs < 0;
    }

    private void look(Parts on) {
        watchClusterTime(on);
        if (!isAsleep && hasPassed(on.intervalNs / 2, appliedAtNs)) {
            checkEndOfLog(on);
        }
        if (service.isFenced() && on.fence.mayResume() && votes.isLastOfAllFenced(on.reports.divergedAt)) {
            // No member could give its state to the others. This one was right for longest.
            forgetChecks();
            lift(on, State.DISPUTED);
        } else if (!service.isFenced()) {
            watchDisputes(on);
        }
        boolean isRepeatDue = !isAsleep && checks.count() > 0 && hasPassed(on.intervalNs, sentAtNs);
        if (hasNews || unsentChecks > 0 || isRepeatDue || service.isFenced()) {
            on.reports.sendToAll(hasNews ? Checks.MAX_COUNT : unsentChecks);
            onSent();
        }
    }

    private void onSent() {
        sentAtNs = context.clock().nowNs();
        unsentChecks = 0;
        hasNews = false;
    }

    private void watchDisputes(Parts on) {
        Dissent dissent = votes.undecided();
        boolean isDisputed = dissent != null && hasPassed(DISPUTE_INTERVALS * on.intervalNs, dissent.seenAtNs());
        awaitsVotes = dissent != null && !isDisputed;
        hasLoggedWithholding &= dissent != null;
        if (dissent != null && isDisputed && state != State.DISPUTED) {
            range = rangeOf(dissent);
            report(State.DISPUTED);
        } else if (dissent == null && state == State.DISPUTED) {
            range = null;
            report(State.NONE);
        }
    }

    /**
     * The replica of a host falls asleep, between two turns. That may happen after every command, so a follower reports only to the leader,
     * which has fallen asleep before. A difference wakes the others.
     */
    public void beforeSleep() {
        Parts on = parts;
        if (on == null || isAsleep) {
            return;
        }
        isAsleep = true;
        checkEndOfLog(on);
        if (unsentChecks > 0 && context.leaderId() != 0) {
            on.reports.send(context.leaderId(), unsentChecks, false);
        }
        onSent();
        checks.shrink();
    }

    /** Between turns: gives up memory that is not in use. */
    public void releaseBuffers() {
        if (parts != null) {
            parts.reports.releaseBuffers();
        }
    }

    /** Any frame of a member. After a restart it may send no reports, because its checks are off or it has no state. */
    public void onHeard(int member, long incarnation) {
        if (votes.hasRestarted(member, incarnation)) {
            onSender(member, incarnation, 0);
        }
    }

    private Peer onSender(int member, long incarnation, long divergedAt) {
        boolean wasFenced = votes.isFenced(member);
        Peer peer = votes.onReport(member, incarnation, divergedAt);
        if (wasFenced != votes.isFenced(member)) {
            context.raft().members().onFenced(isFenced);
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
        if (report.codeVersion() != on.reports.codeVersion || service.isFenced()) {
            return;
        }
        if (report.divergedAt() == 0) {
            compareAll(on, peer, frame);
        } else if (report.wantedIndex() > 0 && snapshots != null && context.isLeader() && !isUndecided()) {
            snapshots.offerRepair(member, report.wantedIndex());
        }
    }

    private void compareAll(Parts on, Peer peer, DirectBuffer frame) {
        int offset = report.limit() + CheckReportDecoder.checksHeaderLength();
        int end = offset + Math.min(report.checksLength(), Checks.MAX_COUNT * Checks.LENGTH);
        boolean hasSameFormat = report.digestFormat() == on.reports.digestFormat;
        int firstDiffering = checks.count();
        for (; end - offset >= Checks.LENGTH && !service.isFenced(); offset += Checks.LENGTH) {
            int own = checks.find(Checks.index(frame, offset));
            if (own >= 0 && differs(peer, own * Checks.LENGTH, frame, offset, hasSameFormat)) {
                firstDiffering = Math.min(firstDiffering, own);
            }
        }
        if (firstDiffering < checks.count() && report.isReplyRaw() != BooleanType.TRUE.value()) {
            on.reports.send(peer.id, checks.count() - firstDiffering, true);
        }
    }

    /** The state comes first: if it differs, it may have begun to before the results did. */
    private boolean differs(Peer peer, int ownAt, DirectBuffer frame, int theirsAt, boolean hasSameFormat) {
        DirectBuffer own = checks.bytes();
        long index = Checks.index(own, ownAt);
        boolean isComparable = parts != null && report.stateHashFormat() == parts.hasher.format;
        long hash = isComparable ? Checks.stateHash(frame, theirsAt) : 0;
        long digest = Checks.digest(frame, theirsAt);
        boolean haveHashes = hash != 0 && Checks.stateHash(own, ownAt) != 0;
        boolean haveDigests = hasSameFormat && Checks.from(frame, theirsAt) == Checks.from(own, ownAt);
        boolean statesDiffer = haveHashes && hash != Checks.stateHash(own, ownAt);
        boolean digestsDiffer = haveDigests && digest != Checks.digest(own, ownAt);
        long nowNs = context.clock().nowNs();
        if (statesDiffer) {
            onDissent(new Dissent(peer.id, index, true, hash, stateAgreedAt < index ? stateAgreedAt : 0, nowNs));
        } else if (haveHashes) {
            votes.onAgreement(peer.id, index, true);
            stateAgreedAt = votes.hasDissent() ? stateAgreedAt : Math.max(stateAgreedAt, index);
        }
        if (digestsDiffer) {
            long agreedAt = Math.max(Checks.from(own, ownAt), digestAgreedAt < index ? digestAgreedAt : 0);
            onDissent(new Dissent(peer.id, index, false, digest, Math.min(agreedAt, index - 1), nowNs));
        } else if (haveDigests) {
            votes.onAgreement(peer.id, index, false);
            digestAgreedAt = votes.hasDissent() ? digestAgreedAt : Math.max(digestAgreedAt, index);
        }
        if ((haveHashes || haveDigests) && !statesDiffer && !digestsDiffer) {
            peer.agreedAt = Math.max(peer.agreedAt, index);
        }
        return statesDiffer || digestsDiffer;
    }

    private void onDissent(Dissent dissent) {
        Parts on = parts;
        if (on == null || service.isFenced()) {
            return;
        }
        boolean isFirst = !votes.hasDissent();
        // The others may have had no reason to send this check here.
        hasNews |= votes.add(dissent) && (isFirst || isAsleep);
        if (votes.isOfMajority(dissent)) {
            context.counters().add(Counter.DIVERGENCES, 1);
            fence(on, rangeOf(dissent));
        }
    }

    private static Fence.Range rangeOf(Dissent dissent) {
        return new Fence.Range(dissent.agreedAt() + 1, dissent.index());
    }

    private void fence(Parts on, Fence.Range diverged) {
        range = diverged;
        on.fence.close(diverged, context.clock().nowNs());
        on.reports.divergedAt = diverged.to();
        awaitsVotes = false;
        setFenced(true);
        report(State.FENCED);
    }

    private void repair(Parts on, long nowNs) {
        if (on.fence.poll(snapshots, service.isBetweenEntries())) {
            context.counters().add(Counter.DIVERGENCE_REPAIRS, 1);
            lift(on, State.REPAIRED);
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
        context.raft().members().onFenced(isFenced);
        isAsleep = false;
        hasNews = true;
    }

    private boolean isFenced(int member) {
        return member == context.raft().envelope().nodeId() ? service.isFenced() : votes.isFenced(member);
    }

    private void report(State next) {
        state = next;
        Divergence divergence = status();
        DivergenceLog.log(context.raft().envelope(), divergence);
        listener.onDivergence(divergence);
    }

    /** Whether this replica differs from another, and no majority has sided with it. */
    public boolean isUndecided() {
        return votes.undecided() != null;
    }

    /** Whether a member that has lost its state must not get this one: the two could then outvote a replica that is right. */
    public boolean withholdsStateFrom(int member) {
        boolean isUndecided = isUndecided();
        if (isUndecided && state == State.DISPUTED && !hasLoggedWithholding) {
            hasLoggedWithholding = true;
            DivergenceLog.logWithheld(context.raft().envelope(), member);
        }
        return isUndecided;
    }

    /** Whether a snapshot may be fetched now. Not before the evidence is kept, and not while earlier snapshots are set aside. */
    public boolean acceptsSnapshots() {
        return !service.isFenced() || awaitsState();
    }

    /** Whether the state is to be replaced, even by a snapshot of the same index. */
    public boolean awaitsState() {
        return parts != null && parts.fence.awaitsState();
    }

    /** Whether it needs no turn until a report arrives or an entry is applied. */
    public boolean isIdle() {
        return !service.isFenced() && !awaitsVotes;
    }

    /** For the simulator's checker. */
    public boolean isBetweenEntries() {
        return service.isBetweenEntries();
    }

    /** Without the cost of {@link #status}. */
    public State state() {
        return state;
    }

    public Divergence status() {
        if (parts == null) {
            return Divergence.NONE;
        }
        long checkedIndex = votes.checkedIndex(checks.newestIndex());
        return new Divergence(state, range == null ? 0 : range.from(), range == null ? 0 : range.to(), checkedIndex);
    }
}
