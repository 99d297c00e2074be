package io.balsa.internal.request;

import io.balsa.codec.EntryType;
import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.LoopClock;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.statemachine.LostTimers;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.TimeStamps;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admission for timers (Rule 92). An entry's time stamp fires all timers that are due by then, so a leader admits timers by choosing its stamps. It
 * releases them in rounds of limited work, one round at a time, and the cluster time falls behind the clocks while others wait. Callers' commands
 * lie between the rounds. No stamp can divide the timers of one deadline, so a round that takes only a part of them is a {@code TIMERS} entry. Every
 * member measures the rounds, so that a new leader knows their cost. Loop thread.
 */
public final class TimerPace implements LongSupplier {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node.TimerPace");
    private static final long NS_PER_MS = 1_000_000;
    private static final long SECOND_NS = 1_000 * NS_PER_MS;

    /** A round may take so many queue delays. Callers that fill their queue then keep a quarter of the time. */
    private static final int DELAYS_PER_ROUND = 3;

    /** A round is followed by a rest of this part of its length, for reads and for members that catch up. */
    private static final int REST_DIVISOR = 8;

    /** A timer may be longer than a round, or than those before it. What a round takes beyond two is followed by so much rest, so that most calls do not meet it. */
    private static final double LONG_REST_FACTOR = 1.5;

    /** Timers that have been quiet may skip so much rest. */
    private static final long CREDIT_NS = 2 * SECOND_NS;

    /** Of a rest, and of the wait for followers. */
    private static final long LONGEST_WAIT_NS = 4 * SECOND_NS;

    /** A cluster time that falls so far behind at once shows an outage. */
    private static final long OUTAGE_MS = 1_000;

    /** After an outage, commands wait so long for a current time, or behind so much work of timers. */
    private static final long CATCH_UP_NS = 2 * SECOND_NS;

    private static final long WARN_BEHIND_MS = 2_000;
    private static final long WARN_EVERY_NS = TimeUnit.MINUTES.toNanos(10);

    private final LoopContext context;
    private final Service service;
    private final CommitDelay commits;
    private final long delayNs;

    private long totalNs;
    private long behindMs;

    /** Null until a timer is due, because a host has very many loops. */
    private @Nullable Rounds rounds;

    TimerPace(LoopContext context, Service service, CommitDelay commits, long delayNs) {
        this.context = context;
        this.service = service;
        this.commits = commits;
        this.delayNs = delayNs;
        context.clock().stampBy(this);
    }

    /** The time for the leader's next entry. The log ignores one that is earlier than its own. */
    @Override
    public long getAsLong() {
        long nowMs = context.clock().nowMs();
        long stampMs = nowMs;
        if (rounds != null) {
            rounds.isPartDue = false;
        }
        if (isReplaying() && mayHoldBack()) {
            stampMs = logMs();
        } else if ((service.nextTimerMs() <= nowMs || service.hasTimersLeft()) && mayHoldBack()) {
            stampMs = rounds().limitMs(nowMs);
        } else if (rounds != null) {
            rounds.onLag(0);
        }
        behindMs = Math.max(0, nowMs - stampMs);
        return nowMs - behindMs;
    }

    /** Whether a new leader has yet to learn which timers wait. */
    private boolean isReplaying() {
        return service.reachedTerm() != context.raft().term()
                && context.raft().lastTimeStamp() - service.reachedStamp() > OUTAGE_MS
                && LostTimers.isHandledBy(service.stateMachine());
    }

    /** Not while a reset is about to move the deadlines. */
    private boolean mayHoldBack() {
        return TimeStamps.era(service.reachedStamp())
                == TimeStamps.era(context.raft().lastTimeStamp());
    }

    private long logMs() {
        return TimeStamps.millis(context.raft().lastTimeStamp());
    }

    private Rounds rounds() {
        rounds = rounds == null ? new Rounds() : rounds;
        return rounds;
    }

    /** Whether a leader needs an entry for timers that are due. */
    public boolean isRoundDue() {
        long firstMs = service.nextTimerMs();
        return firstMs != Long.MAX_VALUE && firstMs + (service.hasTimersLeft() ? 1 : 0) <= getAsLong();
    }

    /** Once a turn. No other entry can stand in for this one, so it does not wait for those in flight. */
    public void appendPartIfDue() {
        if (service.nextTimerMs() != Long.MAX_VALUE && context.raft().takesCommands()) {
            getAsLong();
            if (rounds != null && rounds.isPartDue) {
                rounds.appendPart();
            }
        }
    }

    /** Once a turn. */
    void poll() {
        service.setHoldsReads(rounds != null && rounds.holdsCallers());
        if (context.isLeader() && (behindMs > 0 || service.nextTimerMs() != Long.MAX_VALUE)) {
            getAsLong();
        } else {
            behindMs = 0;
            if (rounds != null
                    && rounds.lagMs > 0
                    && service.nextTimerMs() > context.clock().wallMs()) {
                rounds.onLag(0);
            }
        }
        if (rounds != null && behindMs >= WARN_BEHIND_MS) {
            rounds.warn();
        }
    }

    /**
     * Leader: whether a command must wait at its caller. Timers do not count in the callers' queue, because a round is short. But one that cannot be
     * divided may outlast the command's timeout, and after an outage the command would get the time of before. Nor does a command come between
     * the parts of a deadline whose timers are cheap.
     */
    boolean holdsBack(Requester from) {
        if (behindMs == 0 && service.nextTimerMs() == Long.MAX_VALUE && !isReplaying()) {
            return false;
        }
        getAsLong();
        if (isReplaying()) {
            return behindMs > OUTAGE_MS;
        }
        long timeoutNs = from.timeoutNs > 0 ? from.timeoutNs : context.limits().submitTimeoutNs();
        return rounds != null && (rounds.isCatchingUp() || rounds.holdsCallers() || rounds.isTooLongFor(timeoutNs));
    }

    /** Timers of the next entry are about to fire, for at most one slice. */
    public void beginFiring() {
        rounds().begin();
    }

    /**
     * @param index of that entry
     * @return how long they took
     */
    public long endFiring(long index) {
        long tookNs = rounds().end(index);
        totalNs += tookNs;
        service.setHoldsReads(rounds().holdsCallers());
        return tookNs;
    }

    /** The time in timers since the start. */
    public long totalNs() {
        return totalNs;
    }

    /** How far a leader keeps the cluster time behind its clock, as of the last turn; 0 on other members. */
    public long behindMs() {
        return behindMs;
    }

    /** What the last rounds took, and so when the next may begin and how many timers it may have. */
    private final class Rounds {
        private final LoopClock clock = context.clock();
        private final Raft raft = context.raft();

        /** Timers in a round. It doubles while they are cheap, as in TCP's slow start. */
        private int window = 1;

        /** Of a timer in the present or last round; 0 before the first. */
        private long timerNs;

        /** Whether the last round took at least half of what one may, so that the slow start is over. */
        private boolean wasFull;

        /** As {@link #wasFull}, but it outlasts a round that was short only because its deadline had no more timers. */
        private boolean areCostly;

        /** What the parts of a deadline have taken so far. None need be full on a member that is faster than its leader. */
        private long partsNs;

        /** As of the last {@link #limitMs}. */
        private boolean isPartDue;

        // Of the last TIMERS entry that this node has appended.
        private long partIndex;
        private long partTerm;
        private int partCount;
        private long partAppendedNs;

        // Of the round that is being fired.
        private long index;
        private int count;
        private long ownNs;
        private long beganNs;
        private long sliceBeganNs;
        private int firedBefore;

        private long endedNs = clock.nowNs() - LONGEST_WAIT_NS;
        private long restUntilNs = endedNs;

        // A majority must have applied the first of these. They are at least half a round's work apart.
        private long awaitedIndex;
        private long markedIndex;
        private long sinceMarkNs;

        /** Of the cluster time while timers are due. A follower keeps it too, because the lag that it inherits is no outage. */
        private long lagMs;

        private boolean followsOutage;
        private long outageEndedNs;
        private long quietUntilNs = clock.nowNs();

        /** The state machine is idle while the next round is replicated, so distant members get longer ones. */
        private long roundNs() {
            return DELAYS_PER_ROUND * delayNs
                    + Math.min(commits.queue.roundNs(), context.raftConfig().electionTimeoutNs());
        }

        private long predictNs(long untilMs) {
            return (long) ((double) service.timersDueBy(untilMs) * timerNs);
        }

        /** The latest stamp that may be used while timers are due. */
        long limitMs(long nowMs) {
            long firstMs = service.nextTimerMs();
            long logMs = logMs();
            onLag(nowMs - Math.max(logMs, firstMs));
            long standingMs = Math.max(logMs, firstMs - 1);
            if ((isResting() || awaitsFollowers()) && !holdsCallers()) {
                return standingMs;
            }
            if (firstMs <= logMs && !isBetweenParts()) {
                // A round is in the log, and each later stamp may fire its timers again. Only cheap ones can afford
                // that.
                boolean isCheap = timerNs > 0
                        && service.timersDueBy(nowMs) <= window
                        && predictNs(nowMs) <= (nowMs - logMs) * (NS_PER_MS / REST_DIVISOR);
                return isCheap ? nowMs : logMs;
            }
            if (wasFull && isCatchingUp()) {
                // Round by round, repeating timers would fire for every period of the outage.
                return nowMs;
            }
            int together = service.timersDueBy(firstMs);
            isPartDue = service.hasTimersLeft() || together > window;
            return isPartDue ? standingMs : service.timerMsAfter(Math.max(window, together)) - 1;
        }

        void appendPart() {
            raft.origin(0, window, service.nextTimerMs());
            long appended = raft.append(EntryType.TIMERS, BufferPool.emptyBuffer(), 0, 0);
            if (appended > 0) {
                partIndex = appended;
                partTerm = raft.term();
                partCount = window;
                partAppendedNs = clock.nowNs();
            }
        }

        private boolean isPartInLog() {
            return partTerm == raft.term() && partIndex > service.reachedIndex();
        }

        /** Whether the log has no entry for the timers that are left. One of an earlier term may be such an entry. */
        private boolean isBetweenParts() {
            return service.hasTimersLeft()
                    && service.nextTimerMs() == logMs()
                    && service.reachedTerm() == raft.term()
                    && !isPartInLog();
        }

        /**
         * Whether commands and reads wait for the rest of a deadline. The slow start divides cheap timers too, and nobody is to see that. The wait
         * has an end, because the next part needs a leader, and room in its log.
         */
        boolean holdsCallers() {
            long patienceNs = context.raftConfig().electionTimeoutNs();
            return !areCostly
                    && (isPartInLog()
                            ? clock.nowNs() - partAppendedNs < patienceNs
                            : service.hasTimersLeft() && clock.nowNs() - endedNs < patienceNs);
        }

        void onLag(long ms) {
            if (ms - lagMs > OUTAGE_MS && lagMs <= OUTAGE_MS) {
                followsOutage = true;
                outageEndedNs = clock.nowNs();
                wasFull = false;
            }
            followsOutage &= ms > OUTAGE_MS && clock.nowNs() - outageEndedNs < CATCH_UP_NS;
            lagMs = ms;
        }

        /** The rest ends early once most of the round's timers are gone, because the others cannot make such a round again. */
        private boolean isResting() {
            return clock.nowNs() - restUntilNs < 0 && 2L * service.pendingTimers() >= count;
        }

        /** A sleeping follower reports nothing, so the wait has an end. */
        private boolean awaitsFollowers() {
            return clock.nowNs() - endedNs < LONGEST_WAIT_NS
                    && context.isLeader()
                    && raft.members().replication().majorityAppliedIndex() < awaitedIndex;
        }

        /** Whether the timers of an outage will soon have fired, as far as their cost is known. */
        boolean isCatchingUp() {
            return followsOutage && (!wasFull || predictNs(clock.nowMs()) <= CATCH_UP_NS);
        }

        boolean isTooLongFor(long timeoutNs) {
            long inLogNs = predictNs(logMs());
            if (service.nextTimerMs() == logMs() && (isPartInLog() || service.hasTimersLeft())) {
                inLogNs = isPartInLog() ? Math.min(inLogNs, partCount * timerNs) : 0;
            }
            return inLogNs > Math.max(roundNs(), timeoutNs / 2);
        }

        void begin() {
            sliceBeganNs = clock.nowNs() + clock.elapsedNs();
            firedBefore = service.firedTimers();
        }

        long end(long entryIndex) {
            long nowNs = clock.nowNs() + clock.elapsedNs();
            if (entryIndex != index) {
                index = entryIndex;
                count = 0;
                ownNs = 0;
                beganNs = sliceBeganNs;
            }
            count += service.firedTimers() - firedBefore;
            ownNs += nowNs - sliceBeganNs;
            // A long timer is no outage either.
            lagMs += (nowNs - sliceBeganNs) / NS_PER_MS;
            timerNs = Math.max(1, ownNs / count);
            if (!service.isFiring()) {
                endedNs = nowNs;
                endRound();
            }
            return nowNs - sliceBeganNs;
        }

        /** The window goes by the time with the gaps between slices, which other groups of a host can make long. */
        private void endRound() {
            long roundNs = roundNs();
            long tookNs = Math.max(1, endedNs - beganNs);
            long affordable = (long) ((double) count * roundNs / tookNs);
            window = Math.clamp(Math.min(window - window / 16L + count, affordable), 1, Integer.MAX_VALUE);
            wasFull = 2 * tookNs >= roundNs;
            partsNs += tookNs;
            areCostly = wasFull || partsNs >= roundNs || (areCostly && 2L * window >= affordable);
            partsNs = service.hasTimersLeft() ? partsNs : 0;
            if (!context.isLeader() || isReplaying()) {
                boolean isFollowing = raft.leaderId() != 0 && !isReplaying();
                lagMs = isFollowing ? Math.max(0, clock.wallMs() - Math.max(logMs(), service.nextTimerMs())) : 0;
                return;
            }
            long restNs = ownNs / REST_DIVISOR + (long) (LONG_REST_FACTOR * Math.max(0, ownNs - 2 * roundNs));
            long owedNs = Math.max(restUntilNs - (endedNs - ownNs), -CREDIT_NS);
            restUntilNs = endedNs + Math.min(owedNs + restNs, LONGEST_WAIT_NS);
            sinceMarkNs += ownNs;
            if (2 * sinceMarkNs >= roundNs) {
                sinceMarkNs = 0;
                awaitedIndex = markedIndex;
                markedIndex = index;
            }
        }

        void warn() {
            long nowNs = clock.nowNs();
            if (!followsOutage && wasFull && !isReplaying() && nowNs - quietUntilNs >= 0) {
                quietUntilNs = nowNs + WARN_EVERY_NS;
                Envelope own = raft.envelope();
                LOG.log(
                        Level.WARNING,
                        "node " + own.nodeId() + (own.groupId() == 0 ? "" : " of group " + own.groupId())
                                + ": timers need more time than they can get, so they fire late, and the cluster time"
                                + " is "
                                + behindMs + " ms behind. " + service.timersDueBy(clock.nowMs())
                                + " are due, and one takes "
                                + timerNs / 1_000
                                + " microseconds; see docs/develop/state-machine.md#timers-under-load");
            }
        }
    }
}
