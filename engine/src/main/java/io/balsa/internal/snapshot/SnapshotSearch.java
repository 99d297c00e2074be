package io.balsa.internal.snapshot;

import io.balsa.api.Member;
import io.balsa.codec.SnapshotWantedEncoder;
import io.balsa.core.Raft;
import io.balsa.internal.peer.Links;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.wire.Envelope;
import org.agrona.ExpandableArrayBuffer;

/** Asks all other members for a snapshot that reaches an index (Rule 52). Loop thread. */
public final class SnapshotSearch {
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(0);
    private final SnapshotWantedEncoder wanted = new SnapshotWantedEncoder();
    private final Raft raft;
    private final Links links;
    private final long intervalNs;
    private final long leastIndex;
    private long askedAtNs;
    private boolean hasAsked;

    public SnapshotSearch(Raft raft, Links links, long intervalNs, long leastIndex) {
        this.raft = raft;
        this.links = links;
        this.intervalNs = intervalNs;
        this.leastIndex = leastIndex;
    }

    public long leastIndex() {
        return leastIndex;
    }

    /** Asks at most once in each interval. */
    public void poll(long nowNs) {
        if ((hasAsked && nowNs - askedAtNs < intervalNs) || !raft.isTermDurable()) {
            return;
        }
        hasAsked = true;
        askedAtNs = nowNs;
        for (Member member : raft.membership().all()) {
            if (member.id() != raft.envelope().nodeId()) {
                ask(links.to(member.id()));
            }
        }
    }

    private void ask(Link link) {
        long purged = raft.firstIndex() - 1;
        link.envelope(frame, SnapshotWantedEncoder.TEMPLATE_ID, SnapshotWantedEncoder.BLOCK_LENGTH);
        wanted.wrap(frame, Envelope.LENGTH)
                .term(raft.term())
                .leastIndex(leastIndex)
                .committedIndex(purged)
                .committedTerm(raft.termAt(purged));
        link.send(frame, 0, wanted.limit());
    }
}
