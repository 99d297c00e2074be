package io.balsa.internal.client.remote;

import io.balsa.codec.FeedPageDecoder;
import io.balsa.codec.FeedRequestEncoder;
import io.balsa.codec.FeedStatus;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.internal.client.feed.PagesAhead;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.FrameSink;
import io.balsa.internal.wire.ReceivedFrame;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the fetches of a client's feed readers to the node that it is connected to, leader or not, and assembles the answers. An unanswered
 * request is repeated, which makes up for losses and shows the node that its reader still waits. A node sends a window of further
 * pages unasked. The request for one that has arrived already is sent all the same, because it moves that window. Loop thread.
 */
final class RemoteFetches {
    private static final long REPEAT_NS = 200_000_000;
    /** Well within the time after which a node forgets a reader. */
    private static final long LONGEST_REPEAT_NS = 2_000_000_000;

    private final FeedCalls calls;
    private final Envelope envelope;
    private final PagesAhead.Budget budget;
    /** Null until the first fetch, because a client of hosts has very many loops. */
    private @Nullable Open open;

    private static final class Open {
        final List<Sent> sent = new ArrayList<>();
        final List<Sent> spare = new ArrayList<>();
        final List<PagesAhead> ahead = new ArrayList<>();
        final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        final FeedRequestEncoder request = new FeedRequestEncoder();
        final FeedPageDecoder part = new FeedPageDecoder();

        void add(FeedFetch fetch) {
            Sent entry = spare.isEmpty() ? new Sent(fetch) : spare.removeLast();
            entry.fetch = fetch;
            entry.nodeId = 0;
            sent.add(entry);
        }

        @Nullable
        PagesAhead aheadOf(long reader) {
            for (int i = 0; i < ahead.size(); i++) {
                if (ahead.get(i).reader == reader) {
                    return ahead.get(i);
                }
            }
            return null;
        }

        void dropAbandoned(long nowNs) {
            for (int i = ahead.size() - 1; i >= 0; i--) {
                if (ahead.get(i).isAbandoned(nowNs)) {
                    ahead.remove(i).clear();
                }
            }
        }

        void remove(int position) {
            Sent entry = sent.remove(position);
            if (spare.isEmpty()) {
                spare.add(entry);
            }
        }
    }

    private static final class Sent {
        FeedFetch fetch;
        /** That was asked last; 0 for none. */
        int nodeId;

        long atNs;

        Sent(FeedFetch fetch) {
            this.fetch = fetch;
        }
    }

    RemoteFetches(FeedCalls calls, Envelope envelope, PagesAhead.Budget budget) {
        this.budget = budget;
        this.calls = calls;
        this.envelope = envelope;
    }

    /**
     * Once a turn.
     *
     * @param nodeId at the other end; 0 for none
     * @param roundTripNs to that node. A request that is repeated sooner makes it send its window again
     * @return how much there was to do
     */
    int send(FrameSink sink, int nodeId, long roundTripNs, long nowNs) {
        long repeatNs = Math.clamp(2 * roundTripNs, REPEAT_NS, LONGEST_REPEAT_NS);
        int work = 0;
        for (FeedFetch fetch = calls.take(); fetch != null; fetch = calls.take()) {
            open = open == null ? new Open() : open;
            if (open.aheadOf(fetch.reader) instanceof PagesAhead ahead && ahead.answer(fetch, nowNs)) {
                // If this is lost, the next request makes up for it.
                var _ = nodeId != 0 && request(open, fetch, sink, nodeId);
                fetch.complete();
            } else {
                open.add(fetch);
            }
            work++;
        }
        if (open != null) {
            open.dropAbandoned(nowNs);
        }
        for (int i = open == null ? -1 : open.sent.size() - 1; open != null && i >= 0; i--) {
            Sent entry = open.sent.get(i);
            FeedFetch fetch = entry.fetch;
            if (fetch.isCancelled()) {
                open.remove(i);
            } else if (nodeId == 0) {
                entry.nodeId = 0;
            } else if ((entry.nodeId != nodeId || nowNs - entry.atNs >= repeatNs)
                    && request(open, fetch, sink, nodeId)) {
                entry.nodeId = nodeId;
                entry.atNs = nowNs;
            }
        }
        return work;
    }

    private boolean request(Open open, FeedFetch fetch, FrameSink sink, int nodeId) {
        if (!sink.hasRoom()) {
            return false;
        }
        envelope.write(open.frame, nodeId, FeedRequestEncoder.TEMPLATE_ID, FeedRequestEncoder.BLOCK_LENGTH);
        fetch.writeRequest(open.request.wrap(open.frame, Envelope.LENGTH));
        open.request.reader(fetch.reader | (budget.hasRoom() ? FeedFetch.READS_AHEAD : 0));
        return sink.send(open.frame, 0, open.request.limit());
    }

    /** A part of a page has arrived, in a frame that was found whole. */
    void onPage(ReceivedFrame received, DirectBuffer frame, long nowNs) {
        if (open == null) {
            return;
        }
        FeedPageDecoder part = open.part.wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
        long reader = part.reader() & ~FeedFetch.READS_AHEAD;
        for (int i = 0; i < open.sent.size(); i++) {
            Sent entry = open.sent.get(i);
            FeedFetch fetch = entry.fetch;
            if (fetch.reader == reader) {
                // Also for a part of another page, which the answer may be queued behind.
                entry.atNs = nowNs;
                boolean isWhole = fetch.readPart(part) && fetch.isWhole();
                if (isWhole && fetch.status == FeedStatus.BEHIND) {
                    fetch.onOwed(nowNs);
                } else if (isWhole) {
                    open.remove(i);
                    fetch.sourceId = received.sender();
                    complete(open, fetch, nowNs);
                }
                return;
            }
        }
        if (open.aheadOf(reader) instanceof PagesAhead ahead) {
            ahead.onPart(part);
        }
    }

    private void complete(Open open, FeedFetch fetch, long nowNs) {
        PagesAhead ahead = open.aheadOf(fetch.reader);
        if (ahead == null) {
            ahead = new PagesAhead(fetch, budget);
            open.ahead.add(ahead);
        }
        ahead.onAnswered(fetch, nowNs);
        fetch.complete();
    }

    /** Whether no reader waits for an answer. */
    boolean isIdle() {
        return open == null || open.sent.isEmpty();
    }

    boolean holdsPages() {
        return open != null && !open.ahead.isEmpty();
    }

    /** Between turns: gives up memory that is not in use. */
    void releaseBuffers() {
        if (open != null && !open.ahead.isEmpty()) {
            open.ahead.forEach(PagesAhead::releaseBuffers);
        } else if (isIdle()) {
            open = null;
        }
    }

    /** The loop has ended, or its group is deleted. The clients of other groups may go on using the budget. */
    void close() {
        if (open != null) {
            open.ahead.forEach(PagesAhead::clear);
            open.ahead.clear();
        }
    }
}
