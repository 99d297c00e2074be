package io.balsa.internal.runtime;

import io.balsa.config.SnapshotConfig;
import io.balsa.internal.core.Raft;
import io.balsa.internal.feed.EventLog;
import io.balsa.internal.feed.FeedSnapshots;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.snapshot.FullDiskSnapshots;
import io.balsa.internal.snapshot.LogHolds;
import io.balsa.internal.snapshot.SnapshotSetup;
import io.balsa.internal.snapshot.SnapshotTaker;
import io.balsa.internal.statemachine.Cursors;
import io.balsa.internal.statemachine.FeedState;
import io.balsa.internal.statemachine.Service;
import io.balsa.node.Counter;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which entries and events a member keeps, from its snapshots, the members that catch up, the cursors and the free space. Both are one
 * account: the bytes of events count as bytes of log toward the next snapshot and toward every limit. Loop thread.
 */
final class LogRetention {
    /** The log is purged in whole segments. The events of the entries that this leaves may take this part of {@code min-log-bytes}. */
    private static final int SURPLUS_DIVISOR = 4;

    /** A full disk leaves this part of it for readers without a cursor. */
    private static final int FULL_DIVISOR = 16;

    private final LoopContext context;
    private final Raft raft;
    private final Service service;
    private final Applier applier;
    private final EventLog events;
    private final SnapshotStore store;
    private final SnapshotConfig config;
    private final SnapshotTaker taker;
    private final LogHolds holds;
    private final IntConsumer onHoldReleased;
    private final FeedSnapshots readers;
    private final DiskReport disk;
    /** Null on a node. */
    private final @Nullable LongConsumer sharedAccount;

    /** Of the entries and events that were applied since the start. */
    private long appliedBytes;

    private long countedEventBytes;
    private long purgedBefore = 1;
    /** At most {@link #purgedBefore}. The events from here on stay for as long as their entries. */
    private long surplusFrom;

    /** The end of the log at the start, until it is applied; 0 from then on. */
    private long replayEnd;

    /** The {@code storedSince} of the feed's state for which a snapshot was last asked for. */
    private long askedForSnapshotAt;

    /** Null while the disk has room. */
    private @Nullable FullDiskSnapshots whileFull;

    /**
     * @param onHoldReleased gets each member for which the log is no longer kept
     * @param sharedAccount of a host, which gets the bytes of the stored events
     */
    LogRetention(
            LoopContext context,
            Service service,
            Applier applier,
            SnapshotSetup setup,
            SnapshotTaker taker,
            LogHolds holds,
            IntConsumer onHoldReleased,
            FeedSnapshots readers,
            @Nullable LongConsumer sharedAccount) {
        this.context = context;
        this.raft = context.raft();
        this.service = service;
        this.applier = applier;
        this.events = applier.events;
        this.store = setup.store();
        this.config = setup.config();
        this.taker = taker;
        this.holds = holds;
        this.onHoldReleased = onHoldReleased;
        this.readers = readers;
        this.sharedAccount = sharedAccount;
        disk = new DiskReport(context, store, sharedAccount != null);
        replayEnd = feed().cursors() == null ? 0 : raft.lastIndex();
        events.holdFrom(this::heldFrom);
    }

    private FeedState feed() {
        return service.feed();
    }

    /** Once a turn, before the taker is polled: counts what was applied, and asks for the snapshots that this calls for. */
    void count(long nowNs) {
        long bytes = applier.takeAppliedBytes() + events.addedBytes() - countedEventBytes;
        long index = applier.wholeIndex();
        countedEventBytes = events.addedBytes();
        appliedBytes += bytes;
        taker.onApplied(bytes);
        events.onDisk(raft.diskSpace().isFull());
        compactIfFull(nowNs);
        feed().onApplied(index, bytes, config.maxCursorLagBytes());
        holds.onApplied(index, bytes);
        replayEnd = index >= Math.min(replayEnd, raft.lastIndex()) ? 0 : replayEnd;
        askForSnapshotWithFeed();
    }

    /**
     * A snapshot from before the cluster's first cursor does not say what was applied, so after a restart from it the log that a cursor holds
     * would be of no use. Likewise one from before the request for events.
     */
    private void askForSnapshotWithFeed() {
        Cursors cursors = feed().cursors();
        long since = feed().storedSince();
        if (cursors != null
                && since != askedForSnapshotAt
                && cursors.lowest() <= newestIndex()
                && newestIndex() < since) {
            askedForSnapshotAt = since;
            taker.want();
        }
    }

    /** Last index that the newest snapshot reflects; 0 for none. Any thread. */
    long newestIndex() {
        List<SnapshotHead> kept = store.list();
        return kept.isEmpty() ? 0 : kept.getFirst().index();
    }

    /** Makes a snapshot due, or on a full disk takes as many as free the whole log. */
    void compact(boolean mayShare) {
        if (!raft.diskSpace().isFull()) {
            taker.makeDue(mayShare);
        } else if (whileFull == null) {
            whileFull = new FullDiskSnapshots(store, taker);
        }
    }

    /** A group waits until its host calls {@link #compact}: thousands of small snapshots would need more room than they free. */
    private void compactIfFull(long nowNs) {
        if (!raft.diskSpace().isFull() || (sharedAccount != null && whileFull == null)) {
            whileFull = null;
            return;
        }
        whileFull = whileFull == null ? new FullDiskSnapshots(store, taker) : whileFull;
        whileFull.poll(nowNs, applier.appliedIndex());
    }

    /** The lowest index that a cursor holds; {@link Long#MAX_VALUE} for none. */
    long heldFrom() {
        // The log that is still to be replayed may open a cursor that held the log before the restart.
        return replayEnd > 0 ? raft.firstIndex() : feed().neededFrom();
    }

    /** Whether the log after the older snapshot is still within what a cursor could hold. */
    boolean mayKeepOlderLog() {
        return limitSinceStart(0) <= taker.neededFrom();
    }

    /** The lowest index to keep for a reader that needs the log from that one on. It gets no more than a cursor would. */
    private long limit(long neededFrom) {
        return Math.max(neededFrom, feed().holdableFrom());
    }

    /** As {@link #limit}, but a restart gives up none of the log. The size of what was kept before is unknown, so the count begins again. */
    private long limitSinceStart(long neededFrom) {
        return appliedBytes < config.maxCursorLagBytes() ? neededFrom : limit(neededFrom);
    }

    /**
     * Once a turn: deletes what nobody needs.
     *
     * @param skippedTo the last snapshot that an outdated replica has stored without restoring it; 0 for none
     */
    void purge(long nowNs, long skippedTo) {
        long neededFrom = taker.neededFrom();
        neededFrom = Math.min(neededFrom, Math.min(heldFrom(), limit(readers.neededFrom())));
        neededFrom = Math.min(neededFrom, keptForMembers(nowNs, neededFrom));
        boolean isRepeated = whileFull != null
                && neededFrom == purgedBefore
                && neededFrom > raft.firstIndex()
                && whileFull.repeatsPurge(nowNs);
        neededFrom = Math.min(neededFrom, limitSinceStart(applier.divergence.neededFrom()));
        if (skippedTo > 0) {
            // Its cursors and checks are those of a state that the log has left behind.
            // It applies nothing, so it could not limit a hold, and keeps no log for other members.
            neededFrom = Math.min(taker.neededFrom(), skippedTo + 1);
        }
        // Snapshots that were fetched, and that the state machine does not have yet, may reach further than the log.
        if ((neededFrom > purgedBefore || isRepeated) && neededFrom <= raft.commitIndex() + 1) {
            purgedBefore = neededFrom;
            surplusFrom = events.firstIndexWithin(
                    neededFrom, taker.isShortOfRoom() ? 0 : config.minLogBytes() / SURPLUS_DIVISOR);
            purgeBefore(neededFrom);
        }
        if (raft.backfillTarget() == null) {
            events.purgeBefore(Math.max(raft.firstIndex(), Math.min(eventsKeptFrom(), heldFrom())));
        }
        if (sharedAccount != null) {
            sharedAccount.accept(events.storedBytes());
        }
        boolean freesAll = whileFull != null && taker.isSupported();
        disk.update(feed(), freesAll ? applier.appliedIndex() + 1 : taker.neededFrom(), nowNs);
    }

    private long keptForMembers(long nowNs, long purgeableBefore) {
        if (!holds.isEmpty()) {
            holds.poll(nowNs, newestIndex());
        }
        holds.limit(nowNs, purgeableBefore, taker.newestBytes(), onHoldReleased);
        context.counters().set(Counter.HOLDING_MEMBER, holds.holdingMember());
        context.counters().set(Counter.MEMBER_HELD_ENTRIES, holds.heldEntries());
        return holds.neededFrom();
    }

    /** Without cursors. No replay needs events, so on a full disk they do not wait for a snapshot. */
    private long eventsKeptFrom() {
        return raft.diskSpace().isFull()
                ? Math.max(purgedBefore, events.firstIndexWithin(Long.MAX_VALUE, config.minLogBytes() / FULL_DIVISOR))
                : Math.max(surplusFrom, Math.min(purgedBefore, limitSinceStart(0)));
    }

    void purgeBefore(long index) {
        raft.purgeBefore(index);
        feed().onPurged(raft.firstIndex());
    }
}
