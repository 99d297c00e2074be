package io.balsa.internal.runtime;

import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.codec.SnapshotOfferDecoder;
import io.balsa.codec.SnapshotRequestDecoder;
import io.balsa.codec.SnapshotUnavailableDecoder;
import io.balsa.codec.SnapshotWantedDecoder;
import io.balsa.codec.SnapshotWitness;
import io.balsa.internal.core.Raft;
import io.balsa.internal.divergence.Resolution;
import io.balsa.internal.divergence.Snapshots;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.feed.FeedSnapshots;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.peer.TransferWindows;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.snapshot.DivergedSnapshots;
import io.balsa.internal.snapshot.HoldRequests;
import io.balsa.internal.snapshot.LogHolds;
import io.balsa.internal.snapshot.LostState;
import io.balsa.internal.snapshot.PauseTurns;
import io.balsa.internal.snapshot.RepairSnapshots;
import io.balsa.internal.snapshot.SnapshotFetch;
import io.balsa.internal.snapshot.SnapshotOffers;
import io.balsa.internal.snapshot.SnapshotRequests;
import io.balsa.internal.snapshot.SnapshotSearch;
import io.balsa.internal.snapshot.SnapshotSetup;
import io.balsa.internal.snapshot.SnapshotSource;
import io.balsa.internal.snapshot.SnapshotTaker;
import io.balsa.internal.snapshot.TransferRate;
import io.balsa.internal.snapshot.UsableSnapshots;
import io.balsa.internal.statemachine.FeedEvents;
import io.balsa.internal.statemachine.FeedState;
import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.Decision;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.metrics.FlightEvents;
import io.balsa.node.Counter;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.Flushable;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Snapshots in the turn of a node: when one is taken, and who needs one or gives one. Loop thread. */
final class NodeSnapshots
        implements SnapshotFetch.Target, SnapshotTaker.Owner, SnapshotOffers.Permission, Snapshots, LoopPart {
    /** Election timeouts after which a member that fetches a snapshot, has the whole log and falls silent is given up. While it works on a piece, it reports once in each election timeout. */
    private static final int FETCHER_PATIENCE = 4;
    /** A leader waits for so much more log than is due. */
    private static final int LEADER_PERCENT = 130;
    /** Others that take turns. */
    private static final int TURNS = 5;

    final SnapshotRequests requests = new SnapshotRequests();

    private final LoopContext context;
    private final SnapshotStore store;
    private final Applier applier;
    private final Service service;
    private final Resolution resolution;
    private final LongSupplier ids;
    private final BackgroundTasks tasks;
    final SnapshotTaker taker;
    private final SnapshotSource source;
    private final SnapshotOffers offers;
    private final SnapshotFetch fetch;
    final LogRetention retention;
    final FeedSnapshots readers;
    final Backfills backfills;
    private final UsableSnapshots usable;
    /** Of the last snapshot that an outdated replica has stored without restoring it; 0 for none. */
    private long skippedTo;
    /** Null unless this node has no state. */
    private @Nullable LostState lost;
    /** The last search for a snapshot that covers a hole in the log; null for none. */
    private @Nullable SnapshotSearch overHole;
    /** When a snapshot may next be taken for a member that has lost its state. */
    private long helpsAtNs = Long.MIN_VALUE;

    /** Null unless this node has begun to fetch a snapshot, and has not caught up since. */
    private @Nullable HoldRequests holdRequests;

    /** Null unless a snapshot that is deferred for an upgrade was taken for fenced members. */
    private @Nullable RepairSnapshots forRepair;

    NodeSnapshots(
            LoopContext context,
            SnapshotSetup setup,
            Service service,
            Applier applier,
            LongSupplier ids,
            TransferWindows windows,
            @Nullable LongConsumer sharedAccount) {
        this.context = context;
        this.applier = applier;
        this.resolution = applier.divergence.resolution;
        this.service = service;
        this.ids = ids;
        store = setup.store();
        long heartbeatNs = context.raftConfig().heartbeatIntervalNs();
        tasks = setup.tasks();
        usable = new UsableSnapshots(store, tasks);
        taker = new SnapshotTaker(store, service, tasks, setup.config(), usable, this);
        long electionNs = context.raftConfig().electionTimeoutNs();
        LogHolds holds = new LogHolds(raft(), store, tasks, setup.config(), electionNs);
        var rate = new TransferRate(
                setup.config().transferRate(), context.raftConfig().electionTimeoutNs());
        source = new SnapshotSource(raft(), store, tasks, context.links(), usable, holds, rate, taker::want);
        offers = new SnapshotOffers(store, tasks, context.links(), source, usable, this, heartbeatNs, setup.config());
        readers = new FeedSnapshots(store, tasks, usable::onFailure);
        retention =
                new LogRetention(context, service, applier, setup, taker, holds, source::abort, readers, sharedAccount);
        backfills = new Backfills(context, applier, retention);
        fetch = new SnapshotFetch(store, service, tasks, context.links(), windows, usable, this, context.raftConfig());
        applier.divergence.repairWith(this);
        if (service.isDiscarded()) {
            onStateLost();
        }
    }

    @Override
    public void onStateLost() {
        if (lost == null) {
            long heartbeatNs = context.raftConfig().heartbeatIntervalNs();
            lost = new LostState(context.raft(), context.links(), heartbeatNs, applier.appliedIndex());
            usable.onStateLost(lost.leastIndex());
            context.counters().set(Counter.MISSING_STATE_INDEX, lost.leastIndex());
        }
    }

    @Override
    public void onUnusable() {
        if (holdRequests != null) {
            holdRequests.release();
        }
    }

    @Override
    public Raft raft() {
        return context.raft();
    }

    @Override
    public BackgroundTasks tasks() {
        return tasks;
    }

    @Override
    public void want() {
        taker.want();
    }

    /** The state is saved for good, so a snapshot that was taken for a repair stays too. */
    @Override
    public void save() {
        forRepair = null;
        taker.wantNow();
    }

    @Override
    public void saveAnew() {
        save();
        taker.wantAnother();
    }

    @Override
    public boolean areDeferred() {
        return service.schemas().defersSnapshots();
    }

    @Override
    public boolean isTaking() {
        return taker.isTaking();
    }

    @Override
    public boolean awaitsRetry() {
        return taker.awaitsRetry();
    }

    @Override
    public boolean isSupported() {
        return taker.isSupported();
    }

    @Override
    public @Nullable SnapshotHead newest() {
        return usable.newest();
    }

    @Override
    public List<SnapshotHead> stored() {
        return store.list();
    }

    @Override
    public boolean isFetching() {
        return !fetch.isIdle();
    }

    @Override
    public Decision decisionOf(SnapshotHead head) {
        return resolution.decisionOf(head);
    }

    @Override
    public void offerRepair(int member, long wantedIndex) {
        long leastIndex = resolution.leastOfferedIndex(wantedIndex);
        boolean isOffered = offers.offerRepair(context.raft(), member, leastIndex);
        boolean isDue = !isOffered && !taker.isWriting() && applier.appliedIndex() >= leastIndex;
        if (areDeferred() && resolution.hasSameStateType(member)) {
            if (isDue && forRepair == null) {
                forRepair = new RepairSnapshots(store, taker, tasks, applier.appliedIndex());
            }
            if (forRepair != null) {
                forRepair.onRequest(member, leastIndex, nowNs());
            }
        } else if (isDue && forRepair == null) {
            taker.want();
        }
    }

    /** An offer names the term (Rule 1). A disputed state goes only to a member that the log can no longer serve, and never to the other side. */
    @Override
    public boolean mayOfferTo(int member) {
        Raft raft = context.raft();
        return raft.isTermDurable()
                && (forRepair == null || forRepair.isFor(member))
                && resolution.mayOffer()
                && !applier.divergence.isOpponent(member)
                && !service.isFenced()
                && (!applier.divergence.isUndecided() || raft.needsSnapshot(member));
    }

    @Override
    public boolean isWitnessed(SnapshotHead head) {
        return applier.divergence.isWitnessed(head);
    }

    @Override
    public SnapshotWitness witnessOf(SnapshotHead head, int member) {
        return applier.divergence.witnessOf(head, member);
    }

    @Override
    public boolean mayOfferUnwitnessed(int member, SnapshotHead head, boolean hasState) {
        return applier.divergence.mayOfferUnwitnessed(member, head, hasState);
    }

    /** Only for as long as the log after that snapshot is kept. */
    @Override
    public boolean needsOlderSnapshot() {
        return applier.divergence.needsOlderSnapshot() && retention.mayKeepOlderLog();
    }

    @Override
    public void setAsideBefore(SnapshotHead installed, Runnable then) {
        DivergedSnapshots.setAside(store, installed, tasks, () -> {
            if (usable.newest() == null) {
                taker.want();
            }
            then.run();
        });
    }

    @Override
    public void releaseBuffers() {
        source.releaseBuffers();
    }

    void endTransfers(IntPredicate hasCaughtUp) {
        if (!source.isIdle()) {
            source.endTransfers(
                    hasCaughtUp,
                    nowNs(),
                    FETCHER_PATIENCE * context.raftConfig().electionTimeoutNs());
        }
    }

    /** Last index of the newest snapshot that is not known to be unreadable; 0 for none. */
    long usableIndex() {
        return usable.newestIndex();
    }

    /** After a turn's commands were applied. @return how much there was to do */
    int poll() {
        long nowNs = context.clock().nowNs();
        int work = tasks.poll();
        backfills.poll(nowNs);
        retention.count(nowNs);
        // A member that catches up from the log can decide a dispute. One that copies this state only repeats it.
        offers.keepLogFrom(applier.divergence.isUndecided() ? 0 : retention.heldFrom());

        requests.beginOrRefuse(taker, service, applier.appliedIndex(), lost != null);
        if (context.raft().isTermDurable() && backfills.isIdle() && skippedTo == 0 && !mustWait()) {
            // A snapshot may be durable before the log that it reflects, but never before the term of its last entry
            // (Rule 1).
            taker.poll(nowNs, turnPercent(), applier.appliedIndex());
        }
        requests.complete(taker);
        pollRepair(nowNs);
        context.raft().members().onPauseStalled(taker.stalledNs(nowNs));
        source.poll(nowNs);
        pollFetch(nowNs);
        if (!service.isFenced()) {
            offers.poll(context.raft(), nowNs);
        }
        if (lost != null && skippedTo == 0) {
            lost.poll(nowNs);
        }
        publishCounts();
        applier.divergence.pollWitnesses();
        retention.purge(nowNs, skippedTo);
        resumeEvents();
        return work;
    }

    private boolean mustWait() {
        return service.isUnverified() || (applier.divergence.defersSnapshots() && !taker.awaitsPause());
    }

    private void publishCounts() {
        context.counters().set(Counter.SNAPSHOTS_DAMAGED, usable.lostCount());
        context.counters().set(Counter.SNAPSHOTS_REPAIRED, usable.repairedCount());
        context.counters().set(Counter.SNAPSHOTS, taker.writtenCount());
        context.counters().set(Counter.SNAPSHOT_FAILURES, taker.failedCount());
    }

    /**
     * Whether a cursor may hold entries before a snapshot, and another member may have them. The snapshot's own cursors can be out of date, so
     * the leader decides.
     *
     * @param feed restored from that snapshot
     */
    static boolean mayNeedBackfill(SnapshotHead snapshot, FeedState feed, int nodeId) {
        return feed.cursors() != null
                && MembershipCodec.decode(new UnsafeBuffer(snapshot.configuration()), 0).all().stream()
                        .anyMatch(member -> member.id() != nodeId);
    }

    /** A source that was overruled is fenced, and would leave the transfer waiting. */
    private void pollFetch(long nowNs) {
        if (!fetch.isIdle() && (keepsState() || !resolution.admitsFetched())) {
            fetch.cancel();
        }
        fetch.poll(nowNs);
        if (holdRequests != null && !holdRequests.poll(nowNs)) {
            holdRequests = null;
        }
    }

    /** Once the schema is in force, the snapshot is one like any other. */
    private void pollRepair(long nowNs) {
        if (forRepair != null
                && !(areDeferred() && forRepair.poll(nowNs, raft().firstIndex(), applier.divergence::isFenced))) {
            forRepair = null;
        }
    }

    /** Whether no snapshot is being sent, fetched or replaced, or waits to pause. One that is being written needs no turn until it is done. */
    @Override
    public boolean isIdle() {
        return source.isIdle()
                && fetch.isIdle()
                && (lost == null || skippedTo > 0)
                && backfills.isIdle()
                && forRepair == null
                && !taker.isReplacing()
                && !taker.awaitsPause();
    }

    /** Nodes write one after the other, so that most of them are undisturbed at any time, and the leader last. */
    private int turnPercent() {
        if (context.isLeader()) {
            return LEADER_PERCENT;
        }
        int self = context.raft().envelope().nodeId();
        return 100 + self % TURNS * (LEADER_PERCENT - 100) / TURNS;
    }

    @Override
    public PauseTurns newPauseTurns(long maxWaitNs) {
        Raft raft = context.raft();
        return new PauseTurns(raft, context.links(), context.raftConfig(), maxWaitNs, ids.getAsLong());
    }

    @Override
    public long nowNs() {
        return context.clock().nowNs();
    }

    @Override
    public void afterPause(Runnable action) {
        taker.afterPause(action);
    }

    @Override
    public SnapshotHead position() {
        Raft raft = context.raft();
        long index = applier.appliedIndex();
        return raft.headAt(index, applier.clusterTimeMs(), applier.divergence.newSnapshotId(index, ids.getAsLong()));
    }

    private boolean discardEvents() {
        return applier.events.discardFrom(Math.min(applier.divergence.suspectFrom(), applier.wholeIndex() + 1));
    }

    /** After a repair that was called off, this state goes on. */
    private void resumeEvents() {
        if (!applier.events.hasTail()
                && !service.isFenced()
                && !applier.divergence.awaitsState()
                && service.isBetweenEntries()) {
            applier.events.onRestored(service.feed().events(), applier.wholeIndex());
        }
    }

    /** On a full disk, events that no cursor holds must not prevent the snapshots that free it. */
    @Override
    public @Nullable Flushable onSnapshot() {
        applier.divergence.onSnapshot(applier.appliedIndex());
        FeedEvents state = service.feed().events();
        boolean isQuietStored = state.isRequested() || service.clusterVersion() >= RuleVersions.STORED_EVENTS;
        boolean isHeld = retention.heldFrom() != Long.MAX_VALUE;
        var events = applier.events.onSnapshot(applier.appliedIndex(), isQuietStored, isHeld);
        return raft().diskSpace().isFull() && retention.heldFrom() >= state.quietFrom() ? null : events;
    }

    /**
     * The state machine or a rebuild waits at a hole that no member's log fills. Asks for a snapshot that reaches this index, unless the state is in
     * question: a dispute keeps it, and a fenced replica asks only once it has given it up (Rule 53).
     *
     * @return whether one is being fetched
     */
    boolean fetchOverHole(long index) {
        if (!service.isFenced() && !applier.divergence.isUndecided()) {
            if (overHole == null || overHole.leastIndex() != index) {
                overHole = new SnapshotSearch(
                        raft(), context.links(), context.raftConfig().heartbeatIntervalNs(), index, true);
            }
            // A node without a state asks anyway.
            if (lost == null) {
                overHole.poll(nowNs());
            }
        }
        return isFetching();
    }

    /** Such a snapshot may come from any member. Beyond the commit index, it stands for the entries that a rebuild would restore (Rule 51). */
    private boolean coversHole(SnapshotOfferDecoder offer) {
        if (overHole == null
                || applier.appliedIndex() >= overHole.leastIndex()
                || offer.index() < overHole.leastIndex()) {
            return false;
        }
        if (offer.index() <= raft().commitIndex()) {
            return raft().isTermDurable();
        }
        return raft().repair().mayRestore()
                && !HistoryId.differ(raft().envelope().history().id(), offer.history())
                && raft().reachTerm(offer.term());
    }

    /** What is fetched may end with an entry of this term, and so the term is durable first (Rule 1). */
    void onOffer(int member, SnapshotOfferDecoder offer) {
        Raft raft = context.raft();
        if (!resolution.onOffer(Decision.of(offer)) || raft.backfillTarget() != null) {
            return;
        }
        if (lost != null) {
            if (offer.index() < lost.leastIndex()) {
                return;
            }
            lost.onOffer(member);
            if (raft.holdsCommitted(offer.term(), offer.index(), offer.indexTerm())) {
                fetch(member, offer);
                return;
            }
        }
        boolean isOfLeader = offer.term() == raft.term() && raft.isTermDurable() && member == context.leaderId();
        // Rule 70: the chosen state comes from any member. It commits nothing here, so the sender's term does not
        // matter.
        boolean isChosen =
                resolution.awaitedMember() != 0 && raft.isTermDurable() && offer.index() <= raft.commitIndex();
        // The leader repeats its offers until it hears of the install.
        boolean isStale = lost == null && !applier.divergence.awaitsState() && fetch.hasJustInstalled();
        if ((isOfLeader || isChosen || coversHole(offer))
                && !isStale
                && applier.divergence.acceptsSnapshot(witnessOf(offer))
                && raft.admitsSnapshot(offer.index(), offer.indexTerm())) {
            fetch(member, offer);
        }
    }

    private void fetch(int member, SnapshotOfferDecoder offer) {
        if (applier.divergence.awaitsState() && !discardEvents()) {
            // After a crash they would pass for the events of the new state. The offer is repeated.
            return;
        }
        Decision decision = Decision.of(offer);
        SnapshotWitness witness = witnessOf(offer);
        if (fetch.onOffer(member, offer, context.clock().nowNs())) {
            applier.divergence.onFetching(decision, witness);
            holdRequests = holdRequests == null ? newHoldRequests() : holdRequests;
        }
    }

    /** A value of a later release promises nothing. */
    private static SnapshotWitness witnessOf(SnapshotOfferDecoder offer) {
        return offer.witnessRaw() > SnapshotWitness.IMPOSSIBLE.value() ? SnapshotWitness.AWAITED : offer.witness();
    }

    private HoldRequests newHoldRequests() {
        long electionNs = context.raftConfig().electionTimeoutNs();
        return new HoldRequests(raft(), context.links(), fetch, electionNs, nowNs());
    }

    /** A {@code SnapshotWanted} or a {@code SnapshotUnavailable} (Rule 52). Both are rare, and so may allocate. */
    void onLostState(ReceivedFrame received, DirectBuffer frame) {
        int body = received.bodyOffset();
        int block = received.blockLength();
        int version = received.version();
        if (HistoryId.differ(context.raft().envelope().history().id(), received.history())) {
            return;
        }
        if (received.template() == SnapshotWantedDecoder.TEMPLATE_ID) {
            SnapshotWantedDecoder wanted = new SnapshotWantedDecoder().wrap(frame, body, block, version);
            onWanted(received.sender(), wanted, SnapshotSearch.senderHasState(wanted));
        } else if (lost != null) {
            long lastIndex = new SnapshotUnavailableDecoder()
                    .wrap(frame, body, block, version)
                    .lastIndex();
            lost.onUnavailable(received.sender(), lastIndex);
        }
    }

    /** A member that still has its state may not have heard of a dispute, so its request ends none (Rule 53). */
    private void onWanted(int member, SnapshotWantedDecoder wanted, boolean hasState) {
        Raft raft = context.raft();
        long committed = wanted.committedIndex();
        if (lost != null) {
            lost.onWanted(member, wanted.leastIndex());
            return;
        }
        if (raft.holdsCommitted(wanted.term(), committed, wanted.committedTerm())) {
            raft.learnCommitted(committed);
        }
        // The snapshots of a fenced node may hold its wrong state.
        if (!raft.isTermDurable()
                || service.isFenced()
                || (hasState ? applier.divergence.isUndecided() : applier.divergence.withholdsStateFrom(member))
                || offers.offerFrom(raft, member, resolution.leastOfferedIndex(wanted.leastIndex()), hasState)) {
            return;
        }
        long nowNs = context.clock().nowNs();
        if (applier.appliedIndex() >= wanted.leastIndex()) {
            if (nowNs >= helpsAtNs && !taker.isWriting()) {
                helpsAtNs = nowNs + context.raftConfig().electionTimeoutNs();
                taker.want();
            }
        } else if (committed > raft.commitIndex()
                && (committed > raft.lastIndex() || raft.termAt(committed) != wanted.committedTerm())) {
            offers.refuse(member, Math.min(raft.lastIndex(), committed - 1));
        }
    }

    /** A fenced node's snapshots may hold its wrong state. */
    void onRequest(int member, SnapshotRequestDecoder request) {
        if (request.count() == 0) {
            source.onHoldRequest(member, request, context.clock().nowNs());
        } else if (!service.isFenced()) {
            source.onRequest(member, request, context.clock().nowNs());
        }
    }

    int mostBytesAhead() {
        return fetch.mostBytesAhead();
    }

    void onChunk(int member, SnapshotChunkDecoder chunk) {
        fetch.onChunk(member, chunk, context.clock().nowNs());
    }

    /** A state that has diverged counts as older than the right one of the same index. */
    @Override
    public long appliedIndex() {
        return Math.max(skippedTo, applier.appliedIndex() - (applier.divergence.awaitsState() ? 1 : 0));
    }

    @Override
    public boolean keepsState() {
        return applier.divergence.keepsState();
    }

    @Override
    public void skipTo(SnapshotHead head) {
        skippedTo = head.index();
        context.raft().install(head);
    }

    @Override
    public boolean isWritingSnapshot() {
        return taker.isWriting();
    }

    @Override
    public void install(SnapshotHead head, Runnable state) {
        Raft raft = context.raft();
        if (applier.divergence.awaitsState()) {
            // The fetch may have begun before the verdict.
            discardEvents();
        }
        state.run();
        if (!raft.reaches(head)
                && mayNeedBackfill(head, service.feed(), raft.envelope().nodeId())) {
            raft.backfill(head);
        } else {
            raft.install(head);
        }
        applier.install(head);
        if (lost != null) {
            lost.end(head.index());
            lost = null;
            context.counters().set(Counter.MISSING_STATE_INDEX, 0);
        }
        context.counters().add(Counter.SNAPSHOTS_INSTALLED, 1);
        new FlightEvents(context.raft().envelope().nodeId()).installed(head.index());
    }
}
