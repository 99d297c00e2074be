package io.balsa.internal.request;

import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.LoopClock;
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
 * lie between the rounds. Every member measures the rounds, so that a new leader knows their cost. Loop thread.
 */
public final class TimerPace implements LongSupplier {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node.TimerPace");
    private static final long NS_PER_MS = 1_000_000;
    private static final long SECOND_NS = 1_000 * NS_PER_MS;

    /** A round may take so many queue delays. Callers that fill their queue then keep a quarter of the time. */
    private static final int DELAYS_PER_ROUND = 3;

    /** A round is followed by a rest of this part of its length, for reads and for members that catch up. */
    private static final int REST_DIVISOR = 8;

    /** Timers of one deadline cannot be divided. What they take beyond two rounds is followed by so much rest, so that most calls do not meet them. */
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
        if (isReplaying() && mayHoldBack()) {
            stampMs = logMs();
        } else if (service.nextTimerMs() <= nowMs && mayHoldBack()) {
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

    /** Not while a reset is about to move the deadlines, and not in a log without a stored version, whose sessions may expire by its time. */
    private boolean mayHoldBack() {
        return TimeStamps.era(service.reachedStamp())
                        == TimeStamps.era(context.raft().lastTimeStamp())
                && (service.clusterVersion() > 0 || (service.reachedIndex() == 0 && service.reachedStamp() == 0));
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
        return service.nextTimerMs() != Long.MAX_VALUE && service.nextTimerMs() <= getAsLong();
    }

    /** Once a turn. */
    void poll() {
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
     * divided may outlast the command's timeout, and after an outage the command would get the time of before.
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
        return rounds != null && (rounds.isCatchingUp() || rounds.isTooLongFor(timeoutNs));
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
            if (isResting() || awaitsFollowers()) {
                return Math.max(logMs, firstMs - 1);
            }
            if (firstMs <= logMs) {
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
            return service.timerMsAfter(Math.max(window, service.timersDueBy(firstMs))) - 1;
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
            return predictNs(logMs()) > Math.max(roundNs(), timeoutNs / 2);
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
