package io.balsa.internal.feed;

import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.statemachine.GuardedStateMachine;
import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.spi.EventStore.Place;
import io.balsa.spi.Journal;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** A node's entrance to its feed. It has a {@link FeedServer} only while there are readers, because a host has very many loops. Loop thread. */
public final class Feed implements LoopPart {
    /** Token of the feed's reads from the journal. */
    public static final long READ_TOKEN = -1;

    final LoopContext context;
    final Service service;
    final Journal journal;
    final EventLog events;
    final GuardedStateMachine machine;
    final @Nullable FeedSnapshots snapshots;
    final BooleanSupplier isDisputed;
    private final BooleanSupplier isInDisputeWithLeader;
    private final FeedCalls calls;
    private @Nullable FeedServer server;
    /** Null unless events that a cursor holds are missing. */
    private @Nullable EventCopier copier;

    /** Null until there is a cursor. */
    private @Nullable CursorLagLog lags;

    private boolean isCopyingEvents;
    private long lastRelay;
    /** Of entries and events, up to the last turn. */
    private long seenBytes;

    public Feed(
            LoopContext context,
            GuardedStateMachine machine,
            Journal journal,
            EventLog events,
            CallForms calls,
            @Nullable FeedSnapshots snapshots,
            BooleanSupplier isDisputed,
            BooleanSupplier isInDisputeWithLeader) {
        this.isInDisputeWithLeader = isInDisputeWithLeader;
        this.context = context;
        this.machine = machine;
        this.service = machine.service();
        this.events = events;
        this.journal = journal;
        this.calls = calls.feeds();
        this.snapshots = snapshots;
        this.isDisputed = isDisputed;
    }

    /** Whether readers get events and snapshots from other members, because this state is not the leader's (Rules 49 and 53). */
    boolean withholdsState() {
        return service.isHalted() || isInDisputeWithLeader.getAsBoolean();
    }

    private FeedServer server() {
        server = server == null ? new FeedServer(this) : server;
        return server;
    }

    Relay newRelay() {
        return new Relay(context, ++lastRelay);
    }

    /** A request of a client that has said hello. */
    public void onClientRequest(long link, ReceivedFrame received, DirectBuffer frame) {
        server().onClientRequest(link, received, frame);
    }

    /** That client's readers no longer count towards the limit. */
    public void onClientGone(long link) {
        if (server != null) {
            server.onClientGone(link);
        }
    }

    /** A request or a part of a page from a member. */
    public void onMemberFrame(ReceivedFrame received, DirectBuffer frame) {
        server().onMemberFrame(received, frame);
    }

    /** Entries that the journal was asked for with {@link #READ_TOKEN}. */
    public void onRead(DirectBuffer frames, int offset, int length) {
        server().onRead(frames, offset, length);
    }

    /**
     * Once a turn, after the replies have left.
     *
     * @param appliedIndex the last index of the last entry that is applied whole
     * @param appliedBytes of all entries that were ever applied whole
     * @return how much there was to do
     */
    public int poll(long appliedIndex, long appliedBytes) {
        long newBytes = appliedBytes + events.addedBytes() - seenBytes;
        seenBytes += newBytes;
        calls.onTurn(context.leaderId() != 0, context.clock().nowNs());
        for (FeedFetch fetch = calls.take(); fetch != null; fetch = calls.take()) {
            server().onLocalRequest(fetch);
        }
        copyEvents();
        if (service.feed().cursors() != null) {
            lags = lags == null ? new CursorLagLog() : lags;
            lags.update(service.feed(), context.raft().envelope().groupId());
        }
        int work = server == null ? 0 : server.poll(appliedIndex, newBytes);
        return work == 0 ? 0 : work + context.transport().flush();
    }

    private void copyEvents() {
        long from = service.feed().neededFrom();
        if (from == Long.MAX_VALUE && copier == null) {
            return;
        }
        boolean mayCopy = events.hasStore()
                && service.clusterVersion() >= RuleVersions.STORED_EVENTS
                && !service.isDiscarded()
                && !withholdsState()
                && !context.raft().diskSpace().isFull();
        from = context.raft().backfillTarget() == null
                ? Math.max(from, context.raft().firstIndex())
                : from;
        from = mayCopy ? from : Long.MAX_VALUE;
        boolean isAnyMissing = events.missingFrom(from) != null;
        if (copier == null && isAnyMissing) {
            copier = new EventCopier(
                    events, context.raftConfig().electionTimeoutNs(), fetch -> server().onLocalRequest(fetch));
        }
        isCopyingEvents = copier != null && copier.poll(from, context.clock().nowNs());
        copier = isCopyingEvents || isAnyMissing ? copier : null;
    }

    /** Whether it is fetching events that a cursor holds. */
    public boolean isCopyingEvents() {
        return isCopyingEvents;
    }

    /** How many files of events it has found damaged or missing since the start. */
    public long damagedEventFiles() {
        return events.damagedFiles();
    }

    /** After damage: the first index whose events a cursor holds, and this member has not fetched again; 0 for none. */
    public long missingEventsIndex() {
        long from = Math.max(service.feed().neededFrom(), context.raft().firstIndex());
        return copier != null && events.damagedFiles() > 0 && events.missingFrom(from) instanceof Place missing
                ? missing.index()
                : 0;
    }

    /** Whether a reader may be waiting for commands. */
    public boolean isInUse() {
        return server != null;
    }

    /** Whether only a request, new commands, the journal or a background task can give it work. */
    @Override
    public boolean isIdle() {
        return !isCopyingEvents && (server == null || server.isIdle());
    }

    /** Between turns: gives up memory that is not in use. */
    @Override
    public void releaseBuffers() {
        if (server != null && server.releaseBuffers()) {
            server = null;
        }
    }

    /** The loop has ended. */
    public void close() {
        events.close();
        if (snapshots != null) {
            snapshots.close();
        }
    }
}
