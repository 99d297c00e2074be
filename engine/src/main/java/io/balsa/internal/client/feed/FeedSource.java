package io.balsa.internal.client.feed;

import io.balsa.api.CommandFeed.FeedException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tells waiting feed readers a cluster or group that is gone from one that has no new commands. Any thread. */
public final class FeedSource {

    private volatile boolean isLeaderless;
    private volatile long leaderlessSinceNs;

    private volatile boolean isDeleted;

    /** Loop thread. */
    void onTurn(boolean hasLeader, long nowNs) {
        if (hasLeader == isLeaderless) {
            leaderlessSinceNs = nowNs;
            isLeaderless = !hasLeader;
        }
    }

    /** @return what ends the wait of a reader that has had no answer for {@code waitedNs}; null if it is to wait on */
    @Nullable
    FeedException failureAfter(long waitedNs, long timeoutNs, long nowNs) {
        if (isDeleted) {
            return new FeedException("the group of this feed has been deleted");
        }
        long leaderlessNs = isLeaderless ? Math.min(waitedNs, nowNs - leaderlessSinceNs) : 0;
        return leaderlessNs < timeoutNs
                ? null
                : new FeedException("the feed has reached no leader for " + TimeUnit.NANOSECONDS.toMillis(timeoutNs)
                        + " ms: the cluster is down, has no majority, or cannot be reached; check it with"
                        + " balsa status");
    }

    /** A host has reported that the group is deleted. */
    public void onDeleted() {
        isDeleted = true;
    }
}
