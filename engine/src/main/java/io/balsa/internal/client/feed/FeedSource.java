package io.balsa.internal.client.feed;

import io.balsa.api.CommandFeed.FeedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tells waiting feed readers a cluster or group that is gone from one that has no new commands. Any thread. */
public final class FeedSource {
    private static final long DELETION_CHECK_INTERVAL_NS = 1_000_000_000;

    private volatile boolean isLeaderless;
    private volatile long leaderlessSinceNs;

    private volatile @Nullable Supplier<CompletableFuture<Boolean>> deletionCheck;
    private volatile long checkedAtNs;
    private volatile boolean isDeleted;

    FeedSource(long nowNs) {
        checkedAtNs = nowNs;
    }

    /** Loop thread. */
    void onTurn(boolean hasLeader, long nowNs) {
        if (hasLeader == isLeaderless) {
            leaderlessSinceNs = nowNs;
            isLeaderless = !hasLeader;
        }
    }

    /** For the client of a group. Hosts of earlier releases do not answer for a group that they lack, so the check asks the catalogue. */
    public void detectDeletionWith(Supplier<CompletableFuture<Boolean>> check) {
        deletionCheck = check;
    }

    /** @return what ends the wait of a reader that has had no answer for {@code waitedNs}; null if it is to wait on */
    @Nullable
    FeedException failureAfter(long waitedNs, long timeoutNs, long nowNs) {
        if (isDeleted) {
            return new FeedException("the group of this feed has been deleted");
        }
        long leaderlessNs = isLeaderless ? Math.min(waitedNs, nowNs - leaderlessSinceNs) : 0;
        Supplier<CompletableFuture<Boolean>> check = deletionCheck;
        if (check != null && Math.min(leaderlessNs, nowNs - checkedAtNs) >= DELETION_CHECK_INTERVAL_NS) {
            checkedAtNs = nowNs;
            var unused = check.get().thenAccept(this::onChecked);
        }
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

    private void onChecked(boolean isGone) {
        if (isGone) {
            isDeleted = true;
        }
    }
}
