package io.balsa.internal.snapshot;

import io.balsa.api.Member;
import io.balsa.codec.SnapshotOfferEncoder;
import io.balsa.codec.SnapshotUnavailableEncoder;
import io.balsa.codec.SnapshotWitness;
import io.balsa.config.SnapshotConfig;
import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.peer.Links;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.wire.Decision;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A leader names a snapshot to members whose log ended before its own begins, again and again until they have it: its newest that a second
 * member has computed too, or the one that a member has begun. That member gets no newer one until it has caught up, for as long as the log after its own is {@linkplain LogHolds held}.
 *
 * <p>It also offers one that is much shorter than the log that it would spare a member. That member is sent the log all the same, and goes on from
 * whichever arrives first. So nothing depends on whether it can use the snapshot. Loop thread.
 */
public final class SnapshotOffers {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.SnapshotOffers");
    private static final long UNKNOWN = -1;
    /** So many times longer than a snapshot the log has to be that it replaces. Also the share of min-log-bytes that is worth a restore. */
    private static final int SHORTER_BY = 4;

    private final SnapshotStore store;
    private final BackgroundTasks tasks;
    private final Links links;
    private final SnapshotSource source;
    private final UsableSnapshots usable;
    private final Permission permission;
    private final long intervalNs;
    private final long minSparedBytes;
    /** Of snapshots that were offered, by their ids. Null until one is, because a host has very many loops. */
    private @Nullable Long2LongHashMap lengths;

    private long keptFrom = Long.MAX_VALUE;
    private boolean isMeasuring;
    /** Whether no offer has followed the last measurement for a member that needs a snapshot. */
    private boolean isOfferOverdue;

    private long nextAtNs;
    private boolean isStarted;

    /** Asked just before each offer, because an offer can wait for its snapshot to be measured. */
    public interface Permission {
        boolean mayOfferTo(int member);

        /** Whether a second member has computed the state in a snapshot (Rule 53). */
        boolean isWitnessed(SnapshotHead head);

        /** What an offer tells that member about it. */
        SnapshotWitness witnessOf(SnapshotHead head, int member);

        /** Whether a member that needs a snapshot may get one that is not witnessed. {@code hasState} is false if it is known to have none. */
        boolean mayOfferUnwitnessed(int member, SnapshotHead head, boolean hasState);

        /** The operator's decision that a snapshot follows. */
        Decision decisionOf(SnapshotHead head);
    }

    public SnapshotOffers(
            SnapshotStore store,
            BackgroundTasks tasks,
            Links links,
            SnapshotSource source,
            UsableSnapshots usable,
            Permission permission,
            long intervalNs,
            SnapshotConfig config) {
        this.store = store;
        this.tasks = tasks;
        this.links = links;
        this.source = source;
        this.usable = usable;
        this.permission = permission;
        this.intervalNs = intervalNs;
        this.minSparedBytes = Math.max(1, config.minLogBytes() / SHORTER_BY);
    }

    /** A member that can catch up from the log must not skip it from this index on, because a cursor holds it, for instance. */
    public void keepLogFrom(long index) {
        keptFrom = index;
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
            if (raft.diskSpace().isPaused(member)) {
                continue;
            }
            SnapshotHead begun = source.fetchedBy(member);
            if (raft.needsSnapshot(member)) {
                if (begun != null) {
                    offer(raft, member, begun);
                } else if (!raft.members().isSilent(member) || permission.isWitnessed(newest)) {
                    offerNeeded(raft, member, newest, raft.firstIndex() - 1, !raft.hasEmptyLog(member));
                }
                continue;
            }
            SnapshotHead optional = source.holdsLogFor(member) ? begun : newest;
            if (newest.index() < keptFrom && raft.members().isOutdated(member)) {
                offerToOutdated(raft, member, newest);
            } else if (optional != null && optional.index() < keptFrom && permission.isWitnessed(optional)) {
                offerIfShorter(raft, member, optional);
            }
        }
    }

    /** Prefers an older snapshot with a witness: the member computes the rest from the log, and so becomes a witness itself. */
    private boolean offerWitnessed(Raft raft, int member, SnapshotHead newest, long leastIndex) {
        SnapshotHead witnessed = usable.newest(permission::isWitnessed);
        if (witnessed == null || (!witnessed.isSame(newest) && witnessed.index() < leastIndex)) {
            return false;
        }
        offer(raft, member, witnessed);
        return true;
    }

    /** For a member that the log cannot serve. */
    private void offerNeeded(Raft raft, int member, SnapshotHead newest, long leastIndex, boolean hasState) {
        if (!offerWitnessed(raft, member, newest, leastIndex)
                && permission.mayOfferUnwitnessed(member, newest, hasState)) {
            // A third member may have computed the previous snapshot before it went down, or before this node
            // restarted.
            SnapshotHead previous = raft.membership().all().size() > 2
                    ? usable.newest(head -> head.index() < newest.index() && head.index() >= leastIndex)
                    : null;
            offer(raft, member, previous == null ? newest : previous);
        }
    }

    /**
     * Answers a member that asks for a snapshot.
     *
     * @param hasState false if it has lost its state
     * @return false when the newest snapshot does not reach that index
     */
    public boolean offerFrom(Raft raft, int member, long leastIndex, boolean hasState) {
        SnapshotHead newest = usable.newest();
        if (newest == null || newest.index() < leastIndex) {
            return false;
        }
        offerNeeded(raft, member, newest, Math.max(leastIndex, raft.firstIndex() - 1), hasState);
        return true;
    }

    /** As {@link #offerFrom} for a fenced member. Its state is outvoted or overruled, and saved, so the snapshot needs no witness. */
    public boolean offerRepair(Raft raft, int member, long leastIndex) {
        SnapshotHead newest = usable.newest();
        if (newest == null || newest.index() < leastIndex) {
            return false;
        }
        offer(raft, member, newest);
        return true;
    }

    /** Tells a member that has lost its state where the log ends from which this node could make one. */
    public void refuse(int member, long lastIndex) {
        Link link = links.to(member);
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        link.envelope(frame, SnapshotUnavailableEncoder.TEMPLATE_ID, SnapshotUnavailableEncoder.BLOCK_LENGTH);
        SnapshotUnavailableEncoder reply = new SnapshotUnavailableEncoder().wrap(frame, Envelope.LENGTH);
        link.send(frame, 0, reply.lastIndex(lastIndex).limit());
    }

    /** Rule 73: it takes no snapshots of its own, so it compacts its log with the leader's. It ignores one that it has. */
    private void offerToOutdated(Raft raft, int member, SnapshotHead newest) {
        if (raft.leaderId() == raft.envelope().nodeId() && !raft.members().isSilent(member)) {
            offerWitnessed(raft, member, newest, raft.firstIndex() - 1);
        }
    }

    private void offerIfShorter(Raft raft, int member, SnapshotHead newest) {
        long sparedBytes = raft.members().replication().bytesSparedBySnapshot(member, newest.index());
        if (sparedBytes < minSparedBytes) {
            return;
        }
        long length = lengths().get(newest.id());
        if (length == UNKNOWN) {
            measure(raft, member, newest, true);
        } else if (length <= sparedBytes / SHORTER_BY) {
            offer(raft, member, newest);
        }
    }

    private void offer(Raft raft, int member, SnapshotHead head) {
        if (!permission.mayOfferTo(member)) {
            return;
        }
        long length = lengths().get(head.id());
        if (length == UNKNOWN) {
            measure(raft, member, head, false);
            return;
        }
        isOfferOverdue = false;
        Link link = links.to(member);
        Decision decision = permission.decisionOf(head);
        // Offers are rare, and a host has very many loops, so none keeps a buffer for them.
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        SnapshotOfferEncoder offer = new SnapshotOfferEncoder();
        link.envelope(frame, SnapshotOfferEncoder.TEMPLATE_ID, SnapshotOfferEncoder.BLOCK_LENGTH);
        offer.wrap(frame, Envelope.LENGTH)
                .term(raft.term())
                .index(head.index())
                .indexTerm(head.term())
                .snapshotId(head.id())
                .clusterTimeMs(head.clusterTimeMs())
                .configurationIndex(head.configurationIndex())
                .length(length)
                .decisionId(decision.id())
                .chosenMember(decision.member())
                .witness(permission.witnessOf(head, member));
        offer.putConfiguration(head.configuration(), 0, head.configuration().length);
        link.send(frame, 0, offer.limit());
    }

    /** @param isRacingLog whether the offer should follow in the next turn, and not after the interval */
    private void measure(Raft raft, int member, SnapshotHead head, boolean isRacingLog) {
        if (isMeasuring) {
            return;
        }
        isMeasuring = true;
        raft.onSnapshotRead(member, true);
        tasks.submit(
                () -> lengthOf(head),
                length -> {
                    isMeasuring = false;
                    raft.onSnapshotRead(member, false);
                    lengths().put(head.id(), (long) length);
                    // If snapshots are more frequent than offers, the next interval would only measure a newer one.
                    nextAtNs -= isRacingLog || isOfferOverdue ? intervalNs : 0;
                    if (!isRacingLog && isOfferOverdue) {
                        offer(raft, member, head);
                    } else {
                        isOfferOverdue |= !isRacingLog;
                    }
                },
                e -> {
                    isMeasuring = false;
                    raft.onSnapshotRead(member, false);
                    if (!(e instanceof IOException)) {
                        LOG.log(Level.WARNING, "the snapshot at index " + head.index() + " cannot be offered: " + e, e);
                    }
                });
    }

    private Long2LongHashMap lengths() {
        lengths = lengths == null ? new Long2LongHashMap(UNKNOWN) : lengths;
        return lengths;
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
