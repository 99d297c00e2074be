package io.balsa.internal.core;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.config.RaftConfig;
import io.balsa.internal.membership.Configurations;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.KnownIncarnations;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.membership.OwnIncarnation;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.wire.AppendBatch;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.Outbox;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows in every role: the state of Raft Figure 2 that outlives a change of role, and the parts that act on it.
 * It knows no role. Owned by the loop thread.
 */
final class RaftState {
    /** The first may be on its way to an earlier life of this node. */
    private static final int HEARTBEATS_OF_GRACE = 2;

    final int nodeId;
    final RaftConfig config;
    final RaftLog log;
    final HardState hardState;
    final Configurations configurations;
    final TakenIds takenIds;
    final ElectionTimer timer;
    final Pledge pledge;
    final OwnIncarnation own;
    final KnownIncarnations lives;
    final History history;
    final Bootstrap bootstrap = new Bootstrap(this);
    final CommittedLogGuard committedLog = new CommittedLogGuard(this);
    final Outbox outbox;
    final AppendBatch incoming;
    final RaftObserver observer;
    final Surroundings surroundings;
    /** Null on a node. */
    final Condition.@Nullable Hosts hosts;

    final Contacts contacts;
    final Readiness readiness = new Readiness(this);
    final MemberLimits limits = new MemberLimits();
    final SyncTime syncs;
    /** For the leaderships that this node has lost by its condition. It reports that to every later leader. */
    final Penalty penalty;

    private final Setup setup;
    /** See {@link LogRepair}. */
    private @Nullable LogEnd floor;

    /** See {@link Raft#backfill}. */
    @Nullable
    SnapshotHead backfillTarget;

    private long nowNs;
    private long commitIndex;
    private int leaderId;
    private long leaderTerm;
    /** Who led last as far as this node knows; 0 for nobody in this life. */
    private int latestLeaderId;

    private long latestLeaderSinceNs;
    /** Whether that leader has told this node to take over. */
    boolean isHandedOver;
    /** A bit for each member that has led since this node last began to lead, by its id modulo 64. A collision only ends a penalty early. */
    long haveLed;

    /** The node shuts down, and does not campaign any more. */
    boolean isStopping;
    /** Its state machine has diverged (Rule 49). It leads only if no other can, and only until another has its log. */
    boolean isFenced;

    /** The state machine waits for another member's snapshot (Rule 52). */
    boolean isStateLost;

    /** Applying waits for a snapshot whose disk hangs. The journal need not show that, and as leader it would answer nobody. */
    boolean isPauseStalled;

    /** As of the last turn; 0 while the state machine is lost, fenced or ahead of the log. */
    long usableIndex;

    /** Version of the schema that a new member must speak to read this log; 0 for any. */
    int leastVersion;

    /**
     * Index of the committed configuration in which a leader last offered batches to this node, or -1. It carries the agreement over an election
     * in a group that has had no entry to record it (Rule 37).
     */
    long batchesAgreedIn = -1;

    final FoundingBatches foundingBatches;

    /** See {@link Raft#limitBatches}. */
    int batchLimit;

    /** See {@link Members#reachAlso}. */
    List<Member> outsiders = List.of();

    private int priority;
    /** Whether a voter that could succeed the leader has a lower priority. */
    private boolean hasPrecedence;

    private int stepsBelowHighestPriority;
    private List<Member> learners = List.of();
    private Membership membership;

    RaftState(Setup setup) {
        Recovered recovered = setup.journal().recovered();
        this.setup = setup;
        nodeId = setup.identity().nodeId();
        config = setup.config();
        observer = setup.observer();
        surroundings = setup.surroundings();
        hosts = surroundings.host() instanceof Surroundings.Host host ? host.conditions() : null;
        history = new History(setup.journal(), setup.restored() != null);
        log = new RaftLog(setup.journal(), config, history, setup.pool());
        hardState = new HardState(log, recovered.term(), recovered.votedFor());
        configurations = new Configurations(setup.initialMembers(), recovered);
        takenIds = new TakenIds(setup.journal());
        membership = configurations.membership();
        contacts = new Contacts(this);
        timer = new ElectionTimer(config.electionTimeoutNs(), setup.random());
        pledge = Pledge.of(setup.journal(), config);
        lives = new KnownIncarnations(setup.journal());
        foundingBatches = new FoundingBatches(setup.journal(), config, lives, surroundings.host());
        own = OwnIncarnation.of(nodeId, setup.journal(), setup.names());
        outbox = new Outbox(setup.transport(), new Envelope(setup.identity(), own, lives, history));
        syncs = new SyncTime(config.heartbeatIntervalNs(), config.electionTimeoutNs());
        penalty = new Penalty(config, Penalty.LOST_LEAD_DELAYS);
        reportSelf();
        incoming = new AppendBatch(log.tail().buffer());
        commitIndex = log.firstIndex() - 1;
        floor = recovered.floor();
        SnapshotHead restored = setup.restored();
        if (restored != null && setup.backfills() && !log.reaches(restored)) {
            backfill(restored);
        } else if (restored != null) {
            goOnAfter(restored);
        }
        configurations.detectRelocation(nodeId);
        onMembershipChanged();
        if (backfillTarget != null) {
            contacts.onSnapshotAhead(backfillTarget);
        }
    }

    private void reportSelf() {
        if (hosts != null) {
            syncs.shareDiskWith(hosts.syncs());
        }
        outbox.reportHealth(readiness::report, syncs::expectedNs, () -> penalty.leftNs(nowNs));
        outbox.reportClock(surroundings::wallMs);
        outbox.reportElectionTimeout(config.electionTimeoutNs());
        if (log.storesBatches()) {
            outbox.reportBatches();
        }
        outbox.reportSpace(log::spareBytes);
    }

    /** The state machine has the state of a snapshot, which was committed. @return whether the log begins anew behind it */
    boolean goOnAfter(SnapshotHead head) {
        boolean beginsAnew = !log.reaches(head);
        if (beginsAnew) {
            Check.that(
                    head.index() > commitIndex,
                    "a snapshot never moves a node back (Rule 17)",
                    head.index(),
                    commitIndex);
            observer.onTruncated(log.firstIndex());
            history.onLogReplaced();
            log.beginAfter(head);
            configurations.beginAfter(head);
        }
        commitTo(head.index());
        return beginsAnew;
    }

    /** The snapshot is a floor, so that this node votes as it would with its log restarted there. */
    void backfill(SnapshotHead head) {
        Check.that(head.index() > commitIndex, "a snapshot agrees with the committed log", head.index(), commitIndex);
        backfillTarget = head;
        LogEnd end = new LogEnd(head.term(), head.index());
        floor = floor == null ? end : floor.max(end);
    }

    long nowNs() {
        return nowNs;
    }

    void nowNs(long now) {
        nowNs = now;
    }

    long term() {
        return hardState.term();
    }

    long commitIndex() {
        return commitIndex;
    }

    /** Raises the commit index; it never falls. */
    void commitTo(long index) {
        Check.that(index <= log.lastIndex(), "commit stays within the log", index, log.lastIndex());
        if (commitIndex == 0 && index > 0) {
            if (!history.isStored()) {
                // No state, and so no snapshot, before a restart knows whose it is.
                return;
            }
            history.commit();
        }
        SnapshotHead target = backfillTarget;
        if (target != null && index >= target.index()) {
            Check.that(log.reaches(target), "the committed log agrees with the snapshot", index, target.index());
            backfillTarget = null;
        }
        commitIndex = Math.max(commitIndex, index);
    }

    /** Where the log ended before its journal was damaged; null once it has reached that again (Rule 50). */
    @Nullable
    LogEnd floor() {
        if (floor != null && floor.isReachedBy(log.lastTerm(), log.lastIndex())) {
            floor = null;
        }
        return floor;
    }

    void floor(LogEnd lower) {
        floor = lower;
    }

    /** Any 64 bits, for the name of something new. */
    long drawName() {
        return setup.names().getAsLong();
    }

    int leaderId() {
        return leaderId;
    }

    /** The last leader that this node knew, unless that handed over to it; else 0. */
    int lostLeaderId() {
        return isHandedOver ? 0 : latestLeaderId;
    }

    /** How long ago the last leader that this node knew began to lead. */
    long latestLeadershipNs() {
        return nowNs - latestLeaderSinceNs;
    }

    void leaderId(int id) {
        if (leaderId != id || id != 0 && leaderTerm != term()) {
            leaderId = id;
            leaderTerm = term();
            isHandedOver &= id == 0;
            if (id != 0 && id != latestLeaderId) {
                latestLeaderId = id;
                latestLeaderSinceNs = nowNs;
                haveLed |= 1L << id;
                stepsBelowHighestPriority = stepsBelowHighestPriority();
            }
            observer.onLeader(id, term());
        }
    }

    /** The configuration in force, and who learns the log from this leader to become a member. */
    Membership membership() {
        return membership;
    }

    /** These learn the log from this node from now on, and nobody else whom no configuration names. */
    void learners(List<Member> present) {
        if (!present.equals(learners)) {
            learners = present;
            onMembershipChanged();
        }
    }

    /** The configuration that is appended next has those who learn, and tells everybody. */
    void promoteLearners() {
        learners = List.of();
    }

    Quorum quorum() {
        return configurations.quorum();
    }

    /**
     * Whether this node may try to become leader. Every voter may that did not lose its data, and whose journal
     * leaves room for the entry that opens a leadership: it can be the only one left that has what was committed.
     */
    boolean mayCampaign() {
        int openingLength = MembershipCodec.encode(membership()).length;
        return !isStopping
                && own.mayVote()
                && floor() == null
                && bootstrap.isAllowed()
                && !isStateLost
                && !isPauseStalled
                && isNeeded()
                && log.takes(EntryFrame.frameLength(openingLength));
    }

    /**
     * Also a node that its latest configuration removes or demotes, until that is committed (dissertation §4.2.2): it may be the only one that has
     * the entry, and the others give no vote to a shorter log.
     */
    private boolean isNeeded() {
        return quorum().isVoter(nodeId) || configurations.index() > commitIndex && configurations.leaves(nodeId);
    }

    /** Of becoming leader, of this node. */
    int priority() {
        return priority;
    }

    /** Rule 75: a member that replays its log, or has a penalty and a higher priority, lets the others campaign first. */
    private int stepsBehind() {
        int steps = hasPrecedence && penalty.leftNs(nowNs) > 0 ? 2 : readiness.isReplaying() ? 1 : 0;
        return (int) Math.min((long) stepsBelowHighestPriority + steps, ElectionTimer.LAST_RESORT);
    }

    void resetElectionTimer() {
        timer.reset(nowNs, stepsBehind());
    }

    /** As if the leader had been heard at that time. */
    void resetElectionTimerFrom(long heardAtNs) {
        timer.reset(heardAtNs, stepsBehind());
    }

    void suspectLeader(boolean isSpread) {
        timer.suspectLeader(nowNs, stepsBehind(), isSpread);
    }

    void hastenElectionTimer() {
        timer.hasten(nowNs, stepsBelowHighestPriority, HEARTBEATS_OF_GRACE * config.heartbeatIntervalNs());
    }

    /** On a busy host, the turns that a campaign needs must not use up its time: it would always be given up just before its votes arrive. */
    void resetCampaignTimer() {
        timer.resetForNextCampaign(nowNs + exchangeNs(), stepsBelowHighestPriority);
    }

    /** As {@link Condition.Hosts#exchangeNs}; 0 on a node. */
    long exchangeNs() {
        return hosts == null ? 0 : hosts.exchangeNs();
    }

    /** Elections do not wait for members that are silent, fenced or outdated. */
    void onConditionsChanged() {
        isFenced = isFenced(nodeId);
        stepsBelowHighestPriority = stepsBelowHighestPriority();
    }

    boolean isSilent(int id) {
        return surroundings.isSilent(id);
    }

    /** Rule 66; false where an id is used only once. */
    boolean allowsReturns() {
        return surroundings.host() instanceof Surroundings.Host host && host.allowsReturns();
    }

    /** An outdated member applies nothing more, so its tail keeps nothing for that. */
    long passedIndex(long appliedIndex) {
        return isFenced && isOutdated(nodeId) ? commitIndex() : appliedIndex;
    }

    boolean isOutdated(int id) {
        return surroundings.isOutdated(id);
    }

    /** Whether a member is known to be fenced or outdated, and so should not lead. */
    boolean isFenced(int id) {
        return surroundings.isFenced(id) || isOutdated(id);
    }

    /** A configuration was appended or came back by truncation, or learners came or went. */
    void onMembershipChanged() {
        Membership inForce = configurations.membership();
        membership = learners.isEmpty() ? inForce : withNewcomers(inForce);
        stepsBelowHighestPriority = stepsBelowHighestPriority();
        lives.retireBefore(configurations.generations());
        own.retireBefore(configurations.generationOf(nodeId));
        contacts.onConfiguration();
        connect();
        observer.onMembership(membership);
    }

    private Membership withNewcomers(Membership inForce) {
        List<Member> all = new ArrayList<>(inForce.learners());
        all.addAll(learners);
        return new Membership(inForce.voters(), inForce.outgoing(), all);
    }

    /** Links lead to members, and to those beyond them who are spoken to for a while. */
    void connect() {
        setup.transport().connect(contacts.reached(), outsiders);
        observer.onContacts(contacts.heard(), contacts.reached());
    }

    /** Rule 41: whether that node was removed, and TLS proves which frames come from it. */
    boolean isShutOut(int id) {
        return !allowsReturns()
                && configurations.isRemoved(id)
                && setup.transport().offersTls();
    }

    /**
     * Of those who may lead: each append restarts the timer, so this is worked out only when the configuration, the leader or who is silent
     * changes. That leader does not count, because the timer only expires when it is gone. Who is silent here may still be heard by others, so
     * a member of priority 0 stays the last resort.
     */
    private int stepsBelowHighestPriority() {
        Member self = membership().find(nodeId);
        priority = self == null ? 0 : self.priority();
        int highest = priority;
        hasPrecedence = false;
        boolean isLastResort = self == null || isFenced || configurations.leaves(nodeId);
        for (Member voter : membership().voters()) {
            if (voter.id() != latestLeaderId && !isFenced(voter.id())) {
                hasPrecedence |= voter.priority() < priority;
                isLastResort |= priority == 0 && voter.priority() > 0;
                highest = isSilent(voter.id()) ? highest : Math.max(highest, voter.priority());
            }
        }
        return isLastResort ? ElectionTimer.LAST_RESORT : highest - priority;
    }
}
