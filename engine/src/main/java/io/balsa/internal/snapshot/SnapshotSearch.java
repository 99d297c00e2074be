package io.balsa.internal.snapshot;

import io.balsa.api.Member;
import io.balsa.codec.BooleanType;
import io.balsa.codec.SnapshotWantedDecoder;
import io.balsa.codec.SnapshotWantedEncoder;
import io.balsa.internal.core.Raft;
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
    private final boolean hasState;
    private long askedAtNs;
    private boolean hasAsked;

    /** @param hasState whether this node still has its state, which may be one side of a dispute (Rule 53) */
    public SnapshotSearch(Raft raft, Links links, long intervalNs, long leastIndex, boolean hasState) {
        this.hasState = hasState;
        this.raft = raft;
        this.links = links;
        this.intervalNs = intervalNs;
        this.leastIndex = leastIndex;
    }

    /** Whether the sender still has its state. */
    public static boolean senderHasState(SnapshotWantedDecoder wanted) {
        return wanted.encodedLength() >= SnapshotWantedDecoder.BLOCK_LENGTH
                && wanted.hasStateRaw() == BooleanType.TRUE.value();
    }

    public long leastIndex() {
        return leastIndex;
    }

    /** Asks at most once in each interval. A log that is being rebuilt may not name all members yet. */
    public void poll(long nowNs) {
        if ((hasAsked && nowNs - askedAtNs < intervalNs) || !raft.isTermDurable()) {
            return;
        }
        hasAsked = true;
        askedAtNs = nowNs;
        for (Member member : raft.repair().heard().all()) {
            if (member.id() != raft.envelope().nodeId()) {
                ask(links.to(member.id()));
            }
        }
    }

    private void ask(Link link) {
        long purged = raft.firstIndex() - 1;
        int blockLength =
                hasState ? SnapshotWantedEncoder.BLOCK_LENGTH : SnapshotWantedEncoder.hasStateEncodingOffset();
        link.envelope(frame, SnapshotWantedEncoder.TEMPLATE_ID, blockLength);
        wanted.wrap(frame, Envelope.LENGTH)
                .term(raft.term())
                .leastIndex(leastIndex)
                .committedIndex(purged)
                .committedTerm(raft.termAt(purged))
                .hasState(hasState ? BooleanType.TRUE : BooleanType.FALSE);
        link.send(frame, 0, Envelope.LENGTH + blockLength);
    }
}
