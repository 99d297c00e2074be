package io.balsa.internal.divergence;

import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.spi.SnapshotHead;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the repair of a diverged replica needs of a node's snapshots. Loop thread. */
public interface Snapshots {
    /** Runs work off the loop. */
    BackgroundTasks tasks();

    /** The next turn takes a snapshot. */
    void want();

    /** As {@link #want}, also while snapshots are deferred for an upgrade: the state may be the right one, and must be saved. */
    void save();

    /** As {@link #save}, also if the newest snapshot is of the same index. */
    void saveAnew();

    /** Whether snapshots are deferred, because the earlier release could not restore them. */
    boolean areDeferred();

    /** Whether one that was wanted is still to be written. False after a failure. */
    boolean isTaking();

    /** Whether the last one failed, and waits for its retry. */
    boolean awaitsRetry();

    /** False once the state machine is known to have no snapshots. */
    boolean isSupported();

    /** The newest one that is not known to be unreadable. */
    @Nullable
    SnapshotHead newest();

    /** All that are in the store, the newest first. */
    List<SnapshotHead> stored();

    /** Whether another member's is being fetched or installed. */
    boolean isFetching();

    /** Offers a member a snapshot that reaches at least that index, or takes one for its next request. */
    void offerRepair(int member, long leastIndex);

    /** Moves the snapshots from before a repair out of use, in the background. {@code then} runs in a later turn. */
    void setAsideBefore(SnapshotHead installed, Runnable then);
}
