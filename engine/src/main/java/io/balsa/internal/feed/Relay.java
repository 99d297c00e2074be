package io.balsa.internal.feed;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.FeedPageDecoder;
import io.balsa.codec.FeedRequestEncoder;
import io.balsa.codec.FeedStatus;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.internal.client.feed.PagesAhead;
import io.balsa.internal.core.Raft;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayDeque;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a page that this node cannot serve from the other members, one after the other. A member that caught up from a snapshot never had
 * the log that a cursor holds, and members purge at different times, so one member's gap need not be the cluster's. A fenced node also
 * fetches the parts of a snapshot in this way. The member that answers sends the following pages unasked, as to a client, and they wait here
 * for the reader. Loop thread.
 */
final class Relay {
    /** Election timeouts for which a member that does not answer is asked again, before the reader is told of a gap. */
    private static final int PATIENCE = 20;

    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final FeedRequestEncoder request = new FeedRequestEncoder();
    private final ArrayDeque<Integer> unasked = new ArrayDeque<>();
    private final LoopContext context;
    private final long id;
    private final PagesAhead.Budget budget;

    /** From the preferred member. */
    private @Nullable PagesAhead ahead;

    private boolean hasReadAhead;

    /** The member that answered last with commands is asked first. */
    private int preferred;
    /** 0 for none. */
    private int asked;

    private long beganNs;
    private long roundNs;
    private long heardNs;
    private boolean isAnySilent;
    private long firstIndex;

    /** @param id names this reader to other members */
    Relay(LoopContext context, long id) {
        this.context = context;
        this.id = id;
        this.budget = new PagesAhead.Budget(
                context.limits().maxFeedAheadBytes(), context.limits().clientBufferShare());
    }

    /** @return whether the fetch has its answer already */
    boolean begin(FeedFetch fetch) {
        beganNs = context.clock().nowNs();
        beginRound();
        if (!hasReadAhead || !unasked.remove(preferred)) {
            dropPages();
            return false;
        }
        // For a page that has come ahead, the request is the acknowledgement.
        ask(preferred, fetch);
        if (ahead == null || !ahead.foresees(fetch)) {
            // The member may have sent a page that was dropped here, and sends it again only for a second request.
            dropPages();
            ask(preferred, fetch);
            return false;
        }
        boolean isAnswered = ahead.answer(fetch, beganNs);
        asked = isAnswered ? 0 : asked;
        return isAnswered;
    }

    private void beginRound() {
        Raft raft = context.raft();
        roundNs = context.clock().nowNs();
        asked = 0;
        isAnySilent = false;
        firstIndex = Long.MAX_VALUE;
        unasked.clear();
        // A new member's log has no configuration until it is backfilled, which waits for the events.
        Membership members = raft.backfillTarget() instanceof SnapshotHead target
                ? MembershipCodec.decode(new UnsafeBuffer(target.configuration()), 0)
                : raft.membership();
        for (Member member : members.all()) {
            if (member.id() == raft.envelope().nodeId()) {
                continue;
            }
            if (member.id() == preferred) {
                unasked.addFirst(member.id());
            } else {
                unasked.addLast(member.id());
            }
        }
    }

    /** @return false once it is known that no member will answer with commands */
    boolean poll(FeedFetch fetch) {
        long nowNs = context.clock().nowNs();
        long timeoutNs = context.raftConfig().electionTimeoutNs();
        if (asked != 0 && nowNs - heardNs >= timeoutNs) {
            asked = 0;
            isAnySilent = true;
        }
        while (asked == 0 && !unasked.isEmpty()) {
            ask(unasked.removeFirst(), fetch);
        }
        if (asked != 0) {
            return true;
        }
        if (!isAnySilent || nowNs - beganNs >= PATIENCE * timeoutNs) {
            return false;
        }
        if (nowNs - roundNs >= timeoutNs / 2) {
            beginRound();
        }
        return true;
    }

    /** After {@link #poll} has given up: another round follows after the usual pause. */
    void keepAsking() {
        beganNs = context.clock().nowNs();
        isAnySilent = true;
    }

    /** After {@link #poll} has given up: whether all members have answered, and the commands are gone. */
    boolean isGapCertain() {
        return !isAnySilent && firstIndex != Long.MAX_VALUE;
    }

    private void ask(int member, FeedFetch fetch) {
        Link link = context.links().to(member);
        link.envelope(frame, FeedRequestEncoder.TEMPLATE_ID, FeedRequestEncoder.BLOCK_LENGTH);
        fetch.clear();
        fetch.writeRequest(request.wrap(frame, Envelope.LENGTH));
        boolean readsAhead = readsAhead();
        hasReadAhead |= readsAhead;
        request.reader(readsAhead ? id | FeedFetch.READS_AHEAD : id)
                .historyId(context.raft().envelope().history().id());
        if (link.send(frame, 0, request.limit())) {
            asked = member;
            heardNs = context.clock().nowNs();
        } else {
            isAnySilent = true;
        }
    }

    private boolean readsAhead() {
        return budget.hasRoom() && !context.clientMemory().isScarce();
    }

    /**
     * @param fetch null while the reader does not wait for this relay
     * @return whether the fetch has its answer now
     */
    boolean onPart(int member, FeedPageDecoder part, @Nullable FeedFetch fetch) {
        if ((part.reader() & ~FeedFetch.READS_AHEAD) != id) {
            return false;
        }
        if (fetch == null || member != asked || !fetch.readPart(part)) {
            if (member == preferred && ahead != null) {
                ahead.onPart(part);
            }
            return false;
        }
        heardNs = context.clock().nowNs();
        if (!fetch.isWhole()) {
            return false;
        }
        asked = 0;
        if (fetch.status == FeedStatus.COMMANDS || fetch.status == FeedStatus.SNAPSHOT) {
            preferred = member;
            ahead = ahead == null ? new PagesAhead(fetch, budget) : ahead;
            ahead.onAnswered(fetch, heardNs);
            return true;
        }
        if (fetch.status == FeedStatus.OTHER_LOG || fetch.status == FeedStatus.CURSOR_LOST) {
            // A member of another history says nothing about this reader.
            return !HistoryId.differ(
                    fetch.history, context.raft().envelope().history().id());
        }
        if (fetch.status == FeedStatus.GAP) {
            firstIndex = Math.min(firstIndex, fetch.next);
        }
        isAnySilent |= fetch.status == FeedStatus.BEHIND || fetch.status == FeedStatus.BUSY;
        return false;
    }

    /** The heap that is held for pages which the reader has not asked for yet. */
    long heldBytes() {
        return ahead == null ? 0 : ahead.heldBytes();
    }

    /** Whether forgetting it would cost pages or round trips. */
    boolean isInUse() {
        return ahead != null && ahead.isInUse();
    }

    void dropPages() {
        if (ahead != null) {
            ahead.clear();
            ahead = null;
        }
    }

    /** The lowest index that any other member has offered; {@link Long#MAX_VALUE} for none. */
    long firstIndex() {
        return firstIndex;
    }
}
