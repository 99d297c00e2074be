package io.balsa.internal.host.server;

import io.balsa.api.Member;
import io.balsa.api.RoleName;
import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.CheckReportDecoder;
import io.balsa.codec.ClockNoticeDecoder;
import io.balsa.codec.ReadIndexReplyDecoder;
import io.balsa.codec.VoteRequestDecoder;
import io.balsa.config.RaftConfig;
import io.balsa.internal.core.Quiescence;
import io.balsa.internal.core.Raft;
import io.balsa.internal.runtime.HostedLoop;
import io.balsa.internal.runtime.NodeLoop;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/**
 * Decides when a replica needs no turns (Rule 39), and when load excuses the silence of the others (Rule 64).
 *
 * <p>A leader with nothing to replicate tells its followers, and the group is <em>quiescent</em>: it has no heartbeats, and those between the
 * hosts move its timers instead. A quiescent replica may still be turned, say for a stale read, without waking the others. The leader's next
 * append ends that for all. Every doubt ends it too, and then Raft's own timers decide.
 */
final class GroupSleep {
    /** Election timeouts between a sleeping leader's probes of a voter that is behind. */
    private static final int PROBE_TIMEOUTS = 10;

    /** A follower with a call in flight wakes its leader after this part of an election timeout. */
    private static final int WAKES_PER_TIMEOUT = 4;

    final HostedLoop hosted;

    private final Raft raft;
    private final Quiescence core;
    private final HostLinks hosts;
    private final long sleepAfterNs;
    private final long probeIntervalNs;
    private final long wakeIntervalNs;
    private final IntPredicate hasCaughtUp = this::hasCaughtUp;

    private boolean isQuiescent;
    /** Leader: a member or a host needs to hear from it. */
    private boolean isCalled;

    private boolean wasLeading;
    /** Follower: its leader, if that has stopped or stepped down since its last append; else 0. */
    private int formerLeader;
    /** The last member that its host reported as stopped, until it is heard again; else 0. */
    private int stoppedMember;
    /** Leader: whether it has probed a voter since it went to sleep. */
    private boolean hasProbed;

    private long probeAtNs;
    private long wakeAtNs;
    private long busyAtNs;
    private long awaitedUntilNs;
    // Follower: what the leader said when it went to sleep. 0 for no leader.
    private int leader;
    private long leaderIncarnation;
    private long term;
    private long index;

    GroupSleep(NodeLoop loop, HostLinks hosts, RaftConfig config, long sleepAfterNs, long nowNs) {
        this.hosted = new HostedLoop(loop);
        this.raft = loop.raft();
        this.core = raft.quiescence(hosts);
        this.hosts = hosts;
        this.sleepAfterNs = sleepAfterNs;
        this.probeIntervalNs = PROBE_TIMEOUTS * config.electionTimeoutNs();
        this.wakeIntervalNs = config.electionTimeoutNs() / WAKES_PER_TIMEOUT;
        this.wakeAtNs = nowNs;
        this.busyAtNs = nowNs;
        this.awaitedUntilNs = nowNs;
        hosted.watchHosts(hosts::isUp);
    }

    /** A frame from a member is put into the inbox. */
    void onFrame(int template, int sender) {
        if (sender == stoppedMember) {
            stoppedMember = 0;
        }
        if (template == VoteRequestDecoder.TEMPLATE_ID && sender == raft.leaderId()) {
            formerLeader = sender;
        } else if (template == AppendEntriesDecoder.TEMPLATE_ID && sender == formerLeader) {
            formerLeader = 0;
        } else if (template == VoteRequestDecoder.TEMPLATE_ID && leader != 0) {
            // The candidate may not reach the leader. If that slept on, this follower would time out too.
            hosted.probe(leader);
        }
        switch (template) {
            case AppendEntriesDecoder.TEMPLATE_ID, VoteRequestDecoder.TEMPLATE_ID -> {
                leader = 0;
                isCalled = true;
            }
            case ReadIndexReplyDecoder.TEMPLATE_ID -> isCalled |= hasProbed && isLeftBehind(sender);
            case AppendReplyDecoder.TEMPLATE_ID, ClockNoticeDecoder.TEMPLATE_ID, CheckReportDecoder.TEMPLATE_ID -> {}
            default -> isCalled = true;
        }
    }

    /** A remote client, or a candidate that cannot win, may be waiting for this replica's campaign. */
    void onAwaited(long electionTimeoutNs) {
        // Its timer may have begun just now, and have jitter and a lower priority on top.
        awaitedUntilNs = hosts.nowNs() + 2 * electionTimeoutNs;
    }

    /** Whether a campaign at that time overtakes the paced ones. */
    boolean isAwaited(long atNs) {
        return atNs - awaitedUntilNs < 0;
    }

    /** A leader says that it sleeps. Frames that it sent before may still be in the inbox. */
    void onLeaderAsleep(int host, long incarnation, long itsTerm, long lastIndex) {
        // What stood in for heartbeats so far counts for the leader that was named so far.
        resumeFollower();
        isQuiescent &= raft.role() == RoleName.LEADER;
        leader = host;
        leaderIncarnation = incarnation;
        term = itsTerm;
        index = lastIndex;
    }

    /** A host has no running replica of this group any more. @return whether that was the sleeping leader */
    boolean onGivenUp(int host) {
        stoppedMember = host;
        if (host == raft.leaderId()) {
            formerLeader = host;
        }
        boolean wasLeader = leader == host;
        if (wasLeader) {
            leader = 0;
            leaderIncarnation = 0;
        }
        return wasLeader;
    }

    /** The host of a member has changed. @return whether this replica needs a turn for that */
    boolean onHostChanged(int host) {
        if (!isQuiescent) {
            return true;
        }
        if (raft.role() != RoleName.LEADER) {
            // A former leader may have replies for that host.
            return host == raft.leaderId() || !hosted.loop().isIdle();
        }
        // A member that is back may have missed appends, or the leader's sleep.
        isCalled |= hosts.isUp(host) && !core.isLeaderSettledFor(host);
        return true;
    }

    /** @param isHeld whether it only answers in this turn: it neither campaigns nor asks silent members whether they are there */
    void beforeTurn(long nowNs, boolean isHeld, boolean isBusy) {
        hosts.beforeTurn(nowNs);
        hosted.onResumed(nowNs, hosts.leapsNs(), isQuiescent);
        core.holdCampaigns(isHeld);
        if (isQuiescent && raft.role() == RoleName.LEADER) {
            core.resumeLeader(nowNs, !isCalled);
            probeVotersLeftBehind(nowNs);
        }
        resumeFollower();
        excuse(nowNs);
        wakeLeaderForCall(nowNs);
        // Only the answer to a probe tells a new replica that it may vote.
        if ((isQuiescent && !core.awaitsAcceptance()) || isHeld || isBusy) {
            hosted.onHostsHeard(hosts);
        }
        isCalled = false;
    }

    /** The timer of a follower with a call in flight runs. Its leader may not know of the call, and must not be given up for sleeping. */
    private void wakeLeaderForCall(long nowNs) {
        if (leader != 0
                && leader == raft.leaderId()
                && !isQuiescent
                && nowNs - wakeAtNs >= 0
                && !hosted.loop().pendingCalls().isQuiet()
                && !core.hasHeardLeaderWithin(nowNs, wakeIntervalNs)) {
            wakeAtNs = nowNs + wakeIntervalNs;
            hosted.probe(leader);
        }
    }

    /** A voter that has missed its own promotion never campaigns, so only its answer to a probe wakes the leader. */
    private void probeVotersLeftBehind(long nowNs) {
        if (nowNs - probeAtNs < 0) {
            return;
        }
        probeAtNs = nowNs + probeIntervalNs;
        List<Member> voters = raft.membership().voters();
        for (int i = 0; i < voters.size(); i++) {
            if (isLeftBehind(voters.get(i).id())) {
                hosted.probe(voters.get(i).id());
                hasProbed = true;
            }
        }
    }

    /** Whether this replica leads and sleeps, while a member that should be running lacks entries. */
    private boolean isLeftBehind(int member) {
        return isQuiescent
                && raft.role() == RoleName.LEADER
                && member != stoppedMember
                && !core.isLeaderSettledFor(member)
                && hosts.isFit(member);
    }

    /** Until a sleeping replica needs a turn for a timer, a probe or the end of a penalty; {@link Long#MAX_VALUE} for never. */
    long msUntilTurn(long nowNs) {
        long waitNs = raft.role() == RoleName.LEADER ? core.nextPenaltyEndNs() : Long.MAX_VALUE;
        List<Member> voters = raft.membership().voters();
        for (int i = 0; i < voters.size(); i++) {
            waitNs = isLeftBehind(voters.get(i).id()) ? Math.min(waitNs, probeAtNs - nowNs) : waitNs;
        }
        long timerMs = hosted.loop().msUntilTimer();
        return waitNs == Long.MAX_VALUE ? timerMs : Math.min(timerMs, TimeUnit.NANOSECONDS.toMillis(waitNs) + 1);
    }

    /** Rule 64, before a turn. */
    void excuse(long nowNs) {
        hosts.beforeTurn(nowNs);
        if (raft.role() == RoleName.LEADER) {
            core.excuseMembers(!isCalled);
        } else if (raft.leaderId() != formerLeader) {
            core.excuseLeader();
        }
    }

    private void resumeFollower() {
        if (isQuiescent
                && raft.role() == RoleName.FOLLOWER
                && hosts.incarnationOf(raft.leaderId()) == leaderIncarnation) {
            core.resumeFollower();
        }
    }

    /**
     * @param hasSentAppend in this turn
     * @param isWanted whether the host has a reason of its own to keep a leader awake
     * @return whether the replica needs no turn until something happens
     */
    boolean afterTurn(long nowNs, boolean hasSentAppend, boolean isWanted) {
        hosted.endSnapshotTransfers(hasCaughtUp);
        if (raft.role() == RoleName.LEADER) {
            return afterLeaderTurn(nowNs, hosted.loop().isIdle() && !isWanted, hasSentAppend);
        }
        busyAtNs = nowNs;
        // A follower with a call in flight needs its own timer: it is the one that notices a leader that does not
        // answer.
        isQuiescent = leader != 0
                && hosts.isUp(leader)
                && hosts.incarnationOf(leader) == leaderIncarnation
                && core.isFollowerSettled(leader, term, index)
                && hosted.loop().pendingCalls().isQuiet();
        return (isQuiescent || (raft.leaderId() == 0 && (!core.isQuorumUp() || core.isPassive())))
                && !core.awaitsEarlyCampaign()
                && hosted.loop().isIdle();
    }

    /** After every turn: notifies the followers of a leader that has stepped down without a successor. */
    void watchLeadership() {
        if (wasLeading && raft.leaderId() == 0) {
            for (Member member : raft.membership().all()) {
                hosts.sendSteppedDown(member.id(), raft.envelope().groupId());
            }
        }
        wasLeading = raft.role() == RoleName.LEADER;
    }

    /** How long a leader needs no turn, because it only waits for acknowledgements; else 0 or less. */
    long commitWaitNs(long nowNs, long longestNs) {
        return core.isLeaderAwaitingCommit() && hosted.isIdleButForCommands()
                ? core.nextHeartbeatNs(nowNs + longestNs) - nowNs
                : 0;
    }

    /** In place of a turn of a replica that only waits: handles a sync. @return false if it needs a turn all the same */
    boolean acknowledge() {
        return !core.isCommitDue() && hosted.acknowledge();
    }

    /** As {@link Quiescence#isContinuedBy}, for an append with entries. */
    boolean isContinuedBy(int sender, AppendEntriesDecoder append) {
        return append.entryCount() > 0 && core.isContinuedBy(sender, append.term(), append.prevLogIndex());
    }

    /** How long a leader that is awake needs no turn, because it only waits for a heartbeat or for its sleep; else 0 or less. */
    long leaderRestNs(long nowNs) {
        return hosted.loop().isIdle() && core.isLeaderSettled()
                ? core.nextHeartbeatNs(busyAtNs + sleepAfterNs) - nowNs
                : 0;
    }

    /** A former leader knows it from the sleep of its successor. */
    private boolean hasCaughtUp(int member) {
        return raft.role() == RoleName.LEADER ? core.isLeaderSettledFor(member) : isQuiescent;
    }

    private boolean afterLeaderTurn(long nowNs, boolean isIdle, boolean hasSentAppend) {
        // A successor that sleeps no longer sends anything, so this leader stays awake until it has stepped down.
        boolean isDeposed = term > raft.term();
        boolean isSettled = isIdle && !isDeposed && core.isLeaderSettled();
        if (!isSettled
                || (isQuiescent && hasSentAppend)
                || (!isQuiescent && hosted.loop().isLively())) {
            busyAtNs = nowNs;
            isQuiescent = false;
        } else if (!isQuiescent && nowNs - busyAtNs >= sleepAfterNs) {
            isQuiescent = true;
            hasProbed = false;
            probeAtNs = nowNs + probeIntervalNs;
            core.pauseSilentMembers();
            for (Member member : raft.membership().all()) {
                if (member.id() != hosts.self()) {
                    hosts.sendSleep(member.id(), raft.envelope().groupId(), raft.term(), raft.lastIndex());
                }
            }
        }
        return isQuiescent;
    }
}
