package io.balsa.internal.snapshot;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.BooleanType;
import io.balsa.codec.PauseReplyDecoder;
import io.balsa.codec.PauseReplyEncoder;
import io.balsa.codec.PauseRequestDecoder;
import io.balsa.codec.PauseRequestEncoder;
import io.balsa.config.RaftConfig;
import io.balsa.internal.core.Raft;
import io.balsa.internal.peer.Links;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Lets one member at a time pause for a snapshot (Rule 74). A member pauses once all others have agreed within one round, and starts a
 * new round whenever it agrees to another's pause, so no two hold each other's consent. That needs no leader and no stored state. An
 * overlap costs only latency, while a missing snapshot fills the disk, so no wait is unbounded. Loop thread.
 */
public final class PauseTurns {
    /** Election timeouts for which a silent member is asked. */
    private static final int SILENT_TIMEOUTS = 4;

    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final IntHashSet agreed = new IntHashSet();
    /** Counted rather than timed, so that a stall of this process does not make the others seem silent. */
    private final Int2IntCounterMap unanswered = new Int2IntCounterMap(0);

    private final Raft raft;
    private final Links links;
    private final RaftConfig config;
    private final long maxWaitNs;
    private @Nullable Membership membership;
    private List<Member> members = List.of();
    private boolean isWaiting;
    private long waitingSinceNs;
    private long askedAtNs;
    private long round;
    private long snapshotIndex;

    /** @param firstRound random, so that a reply to an earlier run does not count */
    public PauseTurns(Raft raft, Links links, RaftConfig config, long maxWaitNs, long firstRound) {
        this.round = firstRound;
        this.raft = raft;
        this.links = links;
        this.config = config;
        this.maxWaitNs = maxWaitNs;
    }

    /** @param newestIndex of this member's snapshots. The member with the oldest goes first, so none starves */
    void beginWait(long nowNs, long newestIndex) {
        isWaiting = true;
        waitingSinceNs = nowNs;
        askedAtNs = nowNs - config.heartbeatIntervalNs();
        snapshotIndex = newestIndex;
        unanswered.clear();
        beginRound();
    }

    boolean isOverdue(long nowNs) {
        return nowNs - waitingSinceNs >= maxWaitNs;
    }

    /** Asks the others, and returns whether all that answer have agreed. Once a turn while this member waits. */
    boolean poll(long nowNs) {
        boolean asks = nowNs - askedAtNs >= config.heartbeatIntervalNs();
        askedAtNs = asks ? nowNs : askedAtNs;
        boolean awaitsAny = false;
        List<Member> all = members();
        for (int i = 0; i < all.size(); i++) {
            int member = all.get(i).id();
            if (isAwaited(member)) {
                awaitsAny = true;
                if (asks) {
                    ask(member);
                }
            }
        }
        return !awaitsAny;
    }

    /** Cached, so that a turn allocates nothing. */
    private List<Member> members() {
        if (!raft.membership().equals(membership)) {
            membership = raft.membership();
            members = membership.all();
        }
        return members;
    }

    private void beginRound() {
        round++;
        agreed.clear();
    }

    private boolean isAwaited(int member) {
        // The last request has had no time for its reply yet.
        long silentNs = (unanswered.get(member) - 1L) * config.heartbeatIntervalNs();
        return member != raft.envelope().nodeId()
                && !agreed.contains(member)
                && silentNs < SILENT_TIMEOUTS * config.electionTimeoutNs();
    }

    private void ask(int member) {
        Link link = links.to(member);
        link.envelope(frame, PauseRequestEncoder.TEMPLATE_ID, PauseRequestEncoder.BLOCK_LENGTH);
        PauseRequestEncoder request = new PauseRequestEncoder().wrap(frame, Envelope.LENGTH);
        link.send(frame, 0, request.round(round).snapshotIndex(snapshotIndex).limit());
        unanswered.incrementAndGet(member);
    }

    boolean isWaiting() {
        return isWaiting;
    }

    /** This member pauses now, or no longer needs to. */
    void endWait() {
        isWaiting = false;
    }

    /** A {@code PauseRequest} or a {@code PauseReply}. Both are rare, and so may allocate. */
    void onFrame(ReceivedFrame received, DirectBuffer bytes, boolean isPaused, long nowNs) {
        int member = received.sender();
        int body = received.bodyOffset();
        if (received.template() == PauseRequestDecoder.TEMPLATE_ID) {
            var request = new PauseRequestDecoder().wrap(bytes, body, received.blockLength(), received.version());
            boolean agrees = !isPaused && !goesBefore(member, request.snapshotIndex(), nowNs);
            reply(member, request.round(), agrees);
            return;
        }
        var reply = new PauseReplyDecoder().wrap(bytes, body, received.blockLength(), received.version());
        unanswered.remove(member);
        if (reply.round() == round && reply.agreesRaw() == BooleanType.TRUE.value()) {
            agreed.add(member);
        }
    }

    /** A member that has stopped asking, for example to install a snapshot, holds up nobody. */
    private boolean goesBefore(int member, long itsIndex, long nowNs) {
        return isWaiting
                && nowNs - askedAtNs < config.electionTimeoutNs()
                && (snapshotIndex == itsIndex ? raft.envelope().nodeId() < member : snapshotIndex < itsIndex);
    }

    private void reply(int member, long itsRound, boolean agrees) {
        if (agrees) {
            beginRound();
        }
        Link link = links.to(member);
        link.envelope(frame, PauseReplyEncoder.TEMPLATE_ID, PauseReplyEncoder.BLOCK_LENGTH);
        PauseReplyEncoder reply = new PauseReplyEncoder().wrap(frame, Envelope.LENGTH);
        reply.round(itsRound).agrees(agrees ? BooleanType.TRUE : BooleanType.FALSE);
        link.send(frame, 0, reply.limit());
    }
}
