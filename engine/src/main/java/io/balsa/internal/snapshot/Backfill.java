package io.balsa.internal.snapshot;

import io.balsa.codec.BackfillReplyDecoder;
import io.balsa.codec.BackfillReplyEncoder;
import io.balsa.codec.BackfillRequestEncoder;
import io.balsa.config.RaftConfig;
import io.balsa.internal.core.Raft;
import io.balsa.internal.peer.Links;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.SnapshotHead;
import java.lang.System.Logger.Level;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Rule 56: a member whose snapshot is ahead of its log also gets the entries before that snapshot that feed cursors hold. Its log restarts where
 * the leader's begins instead of after the snapshot, and ordinary replication fills it. The snapshot is durable and restored before that, so the
 * member can skip the rest at any time. This object exists only during a backfill. Loop thread.
 */
public final class Backfill {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.Backfill");

    /**
     * Election timeouts to wait for a leader while a majority is reachable. After damage to several journals, an election may need this log to
     * reach its snapshot. Longer than the failure detector takes.
     */
    private static final int ELECTION_TIMEOUTS = 8;

    /** The same without a reachable majority. It is finite because the snapshot may name members that were replaced long ago. */
    private static final int ISOLATED_TIMEOUTS = 3600;

    private final UnsafeBuffer frame =
            new UnsafeBuffer(new byte[Envelope.LENGTH + BackfillRequestEncoder.BLOCK_LENGTH]);
    private final BackfillRequestEncoder request = new BackfillRequestEncoder();
    private final Raft raft;
    private final Links links;
    private final RaftConfig config;
    private final SnapshotHead snapshot;

    private boolean isStarted;
    private boolean isAnnounced;
    private long checkedAtNs;
    private long progressAtNs;
    private long isolatedAtNs;
    private long lastIndex;

    /** @param snapshot the core's {@link Raft#backfillTarget} */
    public Backfill(Raft raft, Links links, RaftConfig config, SnapshotHead snapshot) {
        this.raft = raft;
        this.links = links;
        this.config = config;
        this.snapshot = snapshot;
    }

    /** A leader tells a member where its log begins, and from which index cursors hold it. */
    public static void reply(Raft raft, Link member, long snapshotIndex, long heldFrom) {
        SnapshotHead start = raft.headAt(raft.firstIndex() - 1, 0, 0);
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        member.envelope(frame, BackfillReplyEncoder.TEMPLATE_ID, BackfillReplyEncoder.BLOCK_LENGTH);
        BackfillReplyEncoder reply = new BackfillReplyEncoder()
                .wrap(frame, Envelope.LENGTH)
                .term(raft.term())
                .snapshotIndex(snapshotIndex)
                .heldFrom(heldFrom)
                .prevLogIndex(start.index())
                .prevLogTerm(start.term())
                .configurationIndex(start.configurationIndex())
                .putConfiguration(start.configuration(), 0, start.configuration().length);
        member.send(frame, 0, reply.limit());
    }

    /**
     * Once a turn.
     *
     * @return whether the backfill goes on
     */
    public boolean poll(long nowNs) {
        if (raft.backfillTarget() == null || (raft.reaches(snapshot) && raft.writtenIndex() >= snapshot.index())) {
            raft.install(snapshot);
            if (isAnnounced && raft.firstIndex() <= snapshot.index()) {
                LOG.log(Level.INFO, name() + " has copied the log that cursors hold, from index " + raft.firstIndex());
            }
            return raft.backfillTarget() != null;
        }
        if (isStarted && nowNs - checkedAtNs < config.heartbeatIntervalNs()) {
            return true;
        }
        watchProgress(nowNs);
        if (raft.diskSpace().isFull()) {
            abandon("its disk is full");
        } else if (raft.leaderId() != 0) {
            // Repeated to the end, because cursors move, logs are purged and leaders change.
            ask(links.to(raft.leaderId()));
        } else if (hasPassed(ISOLATED_TIMEOUTS, progressAtNs)
                || (hasPassed(ELECTION_TIMEOUTS, progressAtNs) && hasPassed(ELECTION_TIMEOUTS, isolatedAtNs))) {
            abandon("the cluster has no leader");
        }
        return raft.backfillTarget() != null;
    }

    private void watchProgress(long nowNs) {
        // A process that was paused has not listened for a leader meanwhile.
        boolean isFresh = !isStarted || nowNs - checkedAtNs >= ELECTION_TIMEOUTS / 2 * config.electionTimeoutNs();
        if (isFresh || raft.leaderId() != 0 || raft.lastIndex() != lastIndex) {
            progressAtNs = nowNs;
        }
        if (isFresh || !raft.candidacy().isMajorityReachable()) {
            isolatedAtNs = nowNs;
        }
        isStarted = true;
        checkedAtNs = nowNs;
        lastIndex = raft.lastIndex();
    }

    private boolean hasPassed(int electionTimeouts, long sinceNs) {
        return checkedAtNs - sinceNs >= electionTimeouts * config.electionTimeoutNs();
    }

    private void ask(Link leader) {
        leader.envelope(frame, BackfillRequestEncoder.TEMPLATE_ID, BackfillRequestEncoder.BLOCK_LENGTH);
        request.wrap(frame, Envelope.LENGTH).snapshotIndex(snapshot.index());
        leader.send(frame, 0, frame.capacity());
    }

    public void onReply(int member, BackfillReplyDecoder reply) {
        long prevIndex = reply.prevLogIndex();
        boolean isCurrent = raft.backfillTarget() != null
                && reply.snapshotIndex() == snapshot.index()
                && member == raft.leaderId()
                && reply.term() == raft.term()
                && raft.isTermDurable();
        if (!isCurrent || raft.reaches(snapshot) || !raft.admitsSnapshot(prevIndex, reply.prevLogTerm())) {
            return;
        }
        if (reply.heldFrom() > snapshot.index()) {
            raft.install(snapshot);
        } else if (prevIndex >= snapshot.index()) {
            abandon("the leader's log begins at index " + (prevIndex + 1));
        } else {
            continueFrom(reply);
        }
    }

    private void continueFrom(BackfillReplyDecoder reply) {
        byte[] configuration = new byte[reply.configurationLength()];
        reply.getConfiguration(configuration, 0, configuration.length);
        // A log needs only an upper bound of its time.
        SnapshotHead start = new SnapshotHead(
                reply.prevLogIndex(),
                reply.prevLogTerm(),
                snapshot.clusterTimeMs(),
                reply.configurationIndex(),
                configuration,
                snapshot.id());
        if (start.index() > raft.commitIndex() && !raft.reaches(start)) {
            raft.install(start);
            if (reply.heldFrom() <= start.index()) {
                warnOfGap(start.index(), "the leader's log begins at index " + (start.index() + 1));
            }
        }
        if (!isAnnounced) {
            isAnnounced = true;
            LOG.log(
                    Level.INFO,
                    name() + " copies the log that cursors hold, up to its snapshot at index " + snapshot.index()
                            + ", before it catches up");
        }
    }

    private void abandon(String reason) {
        raft.install(snapshot);
        warnOfGap(snapshot.index(), reason);
    }

    private void warnOfGap(long upTo, String reason) {
        LOG.log(
                Level.WARNING,
                name() + " continues without the log up to index " + upTo + ", because " + reason
                        + ". If balsa cursor list shows a cursor at or before that index, let its reader catch up"
                        + " before you replace other members");
    }

    private String name() {
        return Warnings.nameOf(raft);
    }
}
