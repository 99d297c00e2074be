package io.balsa.internal.request;

import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.QueueDelay;
import org.jspecify.annotations.Nullable;

/**
 * Times a leader's rounds of replication, to predict how long entries queue for disks and links (Rule 89). The groups of a host share those, so a
 * group answers only for its share of a round. Loop thread.
 */
final class CommitDelay {
    /** So many uncommitted bytes are no queue, and neither is one command. */
    private static final int FEW_BYTES = 1024;

    /** Disks and links are taken to carry half a megabyte a second until rounds show more or less. */
    private static final int HOPED_NS_PER_BYTE = 2_000;

    /** Its units are bytes. */
    final QueueDelay queue;

    private final Raft raft;
    private final @Nullable SharedQueue host;

    /** With a smaller share, a group is still held back once the whole queue is as long as its host allows. */
    private final double leastShare;

    private long timedIndex;

    /** Since the last round ended, or nothing was uncommitted. */
    private long forwardedBytes;

    // Of the bytes in flight on its host, in the round that is timed and in the one before.
    private double timedShare = 1;
    private double lastShare = 1;

    /** No uncommitted entry of this term is older. */
    private long uncommittedSinceNs;

    // As of the last turn.
    private long term;
    private long lastIndex;
    private long commitIndex;

    CommitDelay(Raft raft, long delayNs, @Nullable SharedQueue host) {
        this.raft = raft;
        this.host = host;
        this.leastShare = host == null ? 1 : Math.min(1, (double) delayNs / host.longestQueueNs());
        this.queue = new QueueDelay(delayNs, HOPED_NS_PER_BYTE);
    }

    /** On a leader, once a turn, after the commit index has advanced. */
    void poll(long nowNs) {
        boolean isFirst = term != raft.term();
        if (queue.isTiming()) {
            timedShare = Math.min(timedShare, shareOf(queue.timedUnits()));
        }
        if (isFirst) {
            queue.cancel();
        } else if (queue.isTiming() && raft.commitIndex() >= timedIndex) {
            queue.countAtLeast(forwardedBytes);
            forwardedBytes = 0;
            queue.end(nowNs);
            uncommittedSinceNs = queue.timedAtNs();
        }
        uncommittedSinceNs = isFirst || commitIndex == lastIndex ? nowNs : uncommittedSinceNs;
        if (isFirst || commitIndex != raft.commitIndex() || commitIndex == lastIndex) {
            queue.onProgress(nowNs);
        }
        if (!queue.isTiming() && (isFirst || lastIndex != raft.lastIndex()) && raft.commitIndex() < raft.lastIndex()) {
            timedIndex = raft.lastIndex();
            // The followers may already have what an earlier leader has left uncommitted.
            long bytes = isFirst ? Math.min(FEW_BYTES, uncommittedBytes()) : uncommittedBytes();
            queue.begin(nowNs, bytes, areFew(bytes, 2));
            lastShare = timedShare;
            timedShare = shareOf(bytes);
        }
        term = raft.term();
        lastIndex = raft.lastIndex();
        commitIndex = raft.commitIndex();
        forwardedBytes = isFirst || commitIndex == lastIndex ? 0 : forwardedBytes;
    }

    /** A follower's acknowledgements wait behind the requests that it forwards. A round that has carried these too must not make a byte seem costly. */
    void onForwarded(int length) {
        forwardedBytes += length;
    }

    private double shareOf(long bytes) {
        long others = host == null ? 0 : host.uncommittedBytesOfOthers();
        return others == 0 ? 1 : (double) bytes / (bytes + others);
    }

    private double share() {
        return Math.min(timedShare, lastShare);
    }

    private boolean areFew(long bytes, int times) {
        return bytes <= (long) times * FEW_BYTES || raft.lastIndex() - raft.commitIndex() <= times;
    }

    /** By how much the uncommitted entries make a round longer than one without a queue. */
    long excessNs(long nowNs) {
        long bytes = uncommittedBytes();
        return areFew(bytes, 1) ? 0 : (long) (Math.max(share(), leastShare) * queue.excessNs(bytes, nowNs));
    }

    /** For how long at most the oldest uncommitted entry has waited. */
    long waitedNs(long nowNs) {
        return term != raft.term() || commitIndex == lastIndex ? 0 : nowNs - uncommittedSinceNs;
    }

    /** What so many bytes add to the queue; 0 unless a round has shown one. */
    long predictNs(long bytes, long nowNs) {
        return queue.hasQueue() ? (long) (share() * queue.predictNs(bytes, nowNs)) : 0;
    }

    private long uncommittedBytes() {
        return raft.members().replication().uncommittedBytes();
    }
}
