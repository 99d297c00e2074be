package io.balsa.internal.snapshot;

import io.balsa.api.Member;
import io.balsa.codec.SnapshotRequestEncoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.peer.Links;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.SnapshotHead;
import java.lang.System.Logger.Level;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Asks the other members to {@linkplain LogHolds keep the log} that this one needs, for as long as it makes progress with a snapshot and the log
 * after it. All are asked, because any may lead by the time the snapshot is installed. This object exists only until the member has caught up.
 * Loop thread.
 */
public final class HoldRequests {
    /** In place of an index: nothing needs to be kept any more. */
    public static final long RELEASE = 0;

    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.HoldRequests");
    /** A hold outlasts several lost requests. */
    private static final long MAX_INTERVAL_NS = LogHolds.IDLE_NS / 6;

    private final UnsafeBuffer frame =
            new UnsafeBuffer(new byte[Envelope.LENGTH + SnapshotRequestEncoder.BLOCK_LENGTH]);
    private final SnapshotRequestEncoder request = new SnapshotRequestEncoder();
    private final Raft raft;
    private final Links links;
    private final SnapshotFetch fetch;
    private final long intervalNs;
    private final long installedBefore;
    private long checkedAtNs;
    private long checkedCommitIndex;
    private boolean hasAsked;

    public HoldRequests(Raft raft, Links links, SnapshotFetch fetch, long electionTimeoutNs, long nowNs) {
        this.raft = raft;
        this.links = links;
        this.fetch = fetch;
        this.intervalNs = Math.min(electionTimeoutNs, MAX_INTERVAL_NS);
        this.installedBefore = fetch.installedIndex();
        this.checkedAtNs = nowNs;
        this.checkedCommitIndex = raft.commitIndex();
    }

    /** Once a turn. @return false once this member has caught up */
    public boolean poll(long nowNs) {
        long commitIndex = raft.commitIndex();
        if (fetch.isIdle() && raft.leaderId() != 0 && commitIndex >= raft.knownCommitIndex()) {
            release();
            if (fetch.installedIndex() > installedBefore) {
                LOG.log(Level.INFO, Warnings.nameOf(raft) + " has caught up with the log, at index " + commitIndex);
            }
            return false;
        }
        if (nowNs - checkedAtNs >= intervalNs) {
            if (fetch.takeProgress() || commitIndex != checkedCommitIndex) {
                ask(Math.max(commitIndex, fetch.installedIndex()));
            } else {
                fetch.onStalled(nowNs);
            }
            checkedAtNs = nowNs;
            checkedCommitIndex = commitIndex;
        }
        return true;
    }

    private void ask(long ownIndex) {
        hasAsked = true;
        SnapshotHead head = fetch.head();
        if (head == null) {
            sendToAll(0, ownIndex);
        } else {
            sendToAll(head.id(), Math.max(head.index(), ownIndex));
        }
    }

    /** If this is lost, the holds expire. */
    public void release() {
        if (hasAsked) {
            hasAsked = false;
            sendToAll(0, RELEASE);
        }
    }

    private void sendToAll(long snapshotId, long index) {
        for (Member member : raft.membership().all()) {
            send(member.id(), snapshotId, index);
        }
        // The log of a new member does not name the others yet.
        int leader = raft.leaderId();
        if (leader != 0 && raft.membership().find(leader) == null) {
            send(leader, snapshotId, index);
        }
    }

    private void send(int member, long snapshotId, long index) {
        if (member == raft.envelope().nodeId()) {
            return;
        }
        Link link = links.to(member);
        link.envelope(frame, SnapshotRequestEncoder.TEMPLATE_ID, SnapshotRequestEncoder.BLOCK_LENGTH);
        request.wrap(frame, Envelope.LENGTH)
                .snapshotId(snapshotId)
                .index(index)
                .position(0)
                .count(0);
        link.send(frame, 0, frame.capacity());
    }
}
