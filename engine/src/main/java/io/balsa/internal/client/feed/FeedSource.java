package io.balsa.internal.client.feed;

import io.balsa.api.CommandFeed.FeedException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Tells waiting feed readers a cluster, group or member that is gone or stuck from one that has no new commands. Any thread. */
public final class FeedSource {
    /** A shorter silence of the loop may be a pause of the JVM. */
    private static final long SHORTEST_STALL_NS = 2_000_000_000L;

    final EndSearches ends = new EndSearches();

    private final AtomicLong turns = new AtomicLong();

    private volatile boolean isLeaderless;
    private volatile long leaderlessSinceNs;

    private volatile boolean isDeleted;

    /** Loop thread. */
    private boolean hasChanged;

    /** Loop thread. */
    void onTurn(boolean hasLeader, long nowNs) {
        turns.setRelease(turns.getPlain() + 1);
        if (hasLeader == isLeaderless) {
            leaderlessSinceNs = nowNs;
            isLeaderless = !hasLeader;
            hasChanged = true;
        }
        ends.removeEnded(this, nowNs);
    }

    /** For how long there has been a leader without a break, since that time. */
    long withLeaderNs(long sinceNs, long nowNs) {
        return isLeaderless ? 0 : Math.min(nowNs - sinceNs, hasChanged ? nowNs - leaderlessSinceNs : Long.MAX_VALUE);
    }

    /** A host has reported that the group is deleted. */
    public void onDeleted() {
        isDeleted = true;
    }

    /** Decides when one reader has waited too long. The reader's thread. */
    final class Wait {
        long timeoutNs;

        private final Runnable wakeLoop;
        private long sinceNs;
        private long seenTurns;
        private long turnedNs;
        private boolean hasWoken;

        Wait(long timeoutNs, Runnable wakeLoop) {
            this.timeoutNs = timeoutNs;
            this.wakeLoop = wakeLoop;
        }

        void begin(long nowNs) {
            sinceNs = nowNs;
            turnedNs = nowNs;
            hasWoken = false;
        }

        /**
         * @param awaited null unless the reader waits for a page
         * @return what ends the wait; null if it goes on
         */
        @Nullable
        FeedException failure(@Nullable FeedFetch awaited, long nowNs) {
            if (isDeleted) {
                return new FeedException("the group of this feed has been deleted");
            }
            if (isLeaderless && hasLasted(leaderlessSinceNs, nowNs)) {
                return timedOut("has reached no leader", "the cluster is down, has no majority, or cannot be reached");
            }
            if (awaited != null && awaited.isOwed && hasLasted(awaited.owedSinceNs, nowNs)) {
                return timedOut(
                        "has waited for committed entries", "its member is stuck, and no other member serves them");
            }
            return isLoopStalled(nowNs)
                    ? timedOut("has had no answer", "the event loop of its own process is stalled")
                    : null;
        }

        private boolean hasLasted(long beganNs, long nowNs) {
            return Math.min(nowNs - sinceNs, nowNs - beganNs) >= timeoutNs;
        }

        /** A group that sleeps has no turns either, so it is woken when half the time is over. */
        private boolean isLoopStalled(long nowNs) {
            long count = turns.getAcquire();
            boolean isDue = nowNs - turnedNs >= Math.max(timeoutNs, SHORTEST_STALL_NS) / 2;
            if (count != seenTurns) {
                seenTurns = count;
                turnedNs = nowNs;
                hasWoken = false;
            } else if (isDue && !hasWoken) {
                turnedNs = nowNs;
                hasWoken = true;
                wakeLoop.run();
            } else {
                return isDue;
            }
            return false;
        }

        private FeedException timedOut(String what, String why) {
            return new FeedException("the feed " + what + " for " + TimeUnit.NANOSECONDS.toMillis(timeoutNs) + " ms: "
                    + why + "; check it with balsa status");
        }
    }
}
