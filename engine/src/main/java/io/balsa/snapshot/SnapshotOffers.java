package io.balsa.snapshot;

import io.balsa.api.Member;
import io.balsa.codec.SnapshotOfferEncoder;
import io.balsa.core.Raft;
import io.balsa.frame.Envelope;
import io.balsa.loop.Errands;
import io.balsa.presence.Links;
import io.balsa.presence.NodeLink;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2LongHashMap;

/**
 * A leader names a snapshot to members whose log ended before its own begins, again and again until they have it: its newest, or the one that
 * a member has in part. Loop thread.
 */
public final class SnapshotOffers {
    private static final System.Logger LOG = System.getLogger(SnapshotOffers.class.getName());
    private static final long UNKNOWN = -1;

    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(512);
    private final SnapshotOfferEncoder offer = new SnapshotOfferEncoder();
    private final SnapshotStore store;
    private final Errands errands;
    private final Links links;
    private final SnapshotSource source;
    private final UsableSnapshots usable;
    private final long intervalNs;
    /** Of snapshots that were offered, by their ids. */
    private final Long2LongHashMap lengths = new Long2LongHashMap(UNKNOWN);

    private boolean isMeasuring;
    private long nextAtNs;
    private boolean isStarted;

    public SnapshotOffers(
            SnapshotStore store,
            Errands errands,
            Links links,
            SnapshotSource source,
            UsableSnapshots usable,
            long intervalNs) {
        this.store = store;
        this.errands = errands;
        this.links = links;
        this.source = source;
        this.usable = usable;
        this.intervalNs = intervalNs;
    }

    /** Once a turn. */
    public void poll(Raft raft, long nowNs) {
        if (isStarted && nowNs - nextAtNs < 0) {
            return;
        }
        isStarted = true;
        nextAtNs = nowNs + intervalNs;
        SnapshotHead newest = usable.newest();
        if (newest == null) {
            return;
        }
        List<Member> members = raft.membership().all();
        for (int i = 0; i < members.size(); i++) {
            int member = members.get(i).id();
            if (raft.needsSnapshot(member)) {
                SnapshotHead begun = source.fetchedBy(member);
                offer(begun == null ? newest : begun, links.to(member), raft.term());
            }
        }
    }

    private void offer(SnapshotHead head, NodeLink link, long term) {
        long length = lengths.get(head.id());
        if (length == UNKNOWN) {
            measure(head);
            return;
        }
        link.envelope(frame, SnapshotOfferEncoder.TEMPLATE_ID, SnapshotOfferEncoder.BLOCK_LENGTH);
        offer.wrap(frame, Envelope.LENGTH)
                .term(term)
                .index(head.index())
                .indexTerm(head.term())
                .snapshotId(head.id())
                .clusterTimeMs(head.clusterTimeMs())
                .configurationIndex(head.configurationIndex())
                .length(length)
                .putConfiguration(head.configuration(), 0, head.configuration().length);
        link.send(frame, 0, offer.limit());
    }

    private void measure(SnapshotHead head) {
        if (isMeasuring) {
            return;
        }
        isMeasuring = true;
        errands.send(
                () -> lengthOf(head),
                length -> {
                    isMeasuring = false;
                    lengths.put(head.id(), (long) length);
                },
                e -> {
                    isMeasuring = false;
                    if (!(e instanceof IOException)) {
                        Warnings.warn(LOG, "the snapshot at index " + head.index() + " cannot be offered: " + e, e);
                    }
                });
    }

    private long lengthOf(SnapshotHead head) throws IOException {
        try (SnapshotStore.Sending file = store.send(head)) {
            if (file.length() == 0) {
                // No member would ask for a byte of it, so nothing else would show the damage.
                throw new DamagedSnapshotException("its file is empty");
            }
            return file.length();
        } catch (IOException failure) {
            usable.onFailure(head, failure);
            throw failure;
        }
    }
}
