package io.balsa.internal.client.feed;

import io.balsa.codec.FeedPageDecoder;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The pages that a node has sent before their reader asked for them. Each continues the one before, and is handed over only for the very
 * request that the node has assumed. Any may be dropped, because the reader's request is repeated until it is answered. Loop thread.
 */
public final class PagesAhead {
    /** After so long the node has forgotten the reader, which may never come back. */
    public static final long KEEP_NS = 30_000_000_000L;

    /** The memory for such pages that all readers of a client share. */
    public static final class Budget {
        private final long limit;
        private long used;

        /** @param heapBytes that buffers may take at most */
        public Budget(long maxBytes, long heapBytes) {
            limit = Math.min(maxBytes, heapBytes);
        }

        /** Whether to ask for more. The other half is for the pages that are in flight by then. */
        public boolean hasRoom() {
            return used < limit / 2;
        }
    }

    public final long reader;

    private final Budget budget;
    private final ArrayDeque<FeedFetch> whole = new ArrayDeque<>(0);
    /** Receives the page after the last whole one, if {@link #isExpecting}. */
    private FeedFetch next = new FeedFetch(() -> {});

    private @Nullable FeedFetch spare;
    private boolean isExpecting;
    private long history;
    /** The reader's latest, which it cancels when it seeks or closes. */
    private FeedFetch latest;

    private long usedAtNs;

    public PagesAhead(FeedFetch first, Budget budget) {
        this.reader = first.reader;
        this.latest = first;
        this.budget = budget;
    }

    /** A fetch has its whole answer, which did not come from here. Before it is completed. */
    public void onAnswered(FeedFetch fetch, long nowNs) {
        clear();
        latest = fetch;
        usedAtNs = nowNs;
        history = fetch.history;
        expectAfter(fetch);
    }

    private void expectAfter(FeedFetch page) {
        isExpecting = page.hasSuccessor();
        if (isExpecting) {
            next.follow(page);
        }
    }

    /** A part that no waiting fetch has taken. */
    public void onPart(FeedPageDecoder part) {
        if (!isExpecting || !next.readPart(part) || !next.isWhole()) {
            return;
        }
        FeedFetch page = next;
        // A refusal may be out of date by the time that the reader comes to it.
        if (!page.hasContent() || page.history != history || budget.used + page.length() > budget.limit) {
            isExpecting = false;
            return;
        }
        whole.add(page);
        budget.used += page.length();
        next = spare == null ? new FeedFetch(() -> {}) : spare;
        spare = null;
        expectAfter(page);
    }

    /** Whether the answer to that request has arrived, or is the next to come. */
    public boolean foresees(FeedFetch fetch) {
        return whole.isEmpty()
                ? isExpecting && next.isSameRequest(fetch)
                : whole.getFirst().isSameRequest(fetch);
    }

    /** Gives a new fetch what has arrived of its answer. @return whether that is all */
    public boolean answer(FeedFetch fetch, long nowNs) {
        latest = fetch;
        usedAtNs = nowNs;
        if (!whole.isEmpty() && whole.getFirst().isSameRequest(fetch)) {
            spare = whole.removeFirst();
            budget.used -= spare.length();
            fetch.takeAnswer(spare);
            return true;
        }
        if (whole.isEmpty() && isExpecting && next.length() > 0 && next.isSameRequest(fetch)) {
            fetch.takeAnswer(next);
        }
        clear();
        return false;
    }

    /** The heap that it holds, if no other reader shares its budget. */
    public long heldBytes() {
        return budget.used
                + next.page().capacity()
                + (spare == null ? 0 : spare.page().capacity());
    }

    /** Whether the reader is in the middle of a transfer. */
    public boolean isInUse() {
        return isExpecting || !whole.isEmpty();
    }

    public boolean isAbandoned(long nowNs) {
        return latest.isCancelled() || nowNs - usedAtNs >= KEEP_NS;
    }

    public void clear() {
        while (!whole.isEmpty()) {
            budget.used -= whole.removeFirst().length();
        }
        isExpecting = false;
    }

    /** Gives up memory that is not in use. */
    public void releaseBuffers() {
        spare = null;
        next.releaseBuffers();
    }
}
