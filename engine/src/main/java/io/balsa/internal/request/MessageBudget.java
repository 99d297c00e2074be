package io.balsa.internal.request;

import io.balsa.config.SessionConfig;
import io.balsa.internal.platform.FailureLog;
import io.balsa.internal.request.Mailbox.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.BitUtil;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the stored messages of a node, or of all groups of a host, within {@code balsa.sessions.max-total-message-bytes} (Rule 27). It drops the
 * oldest messages that no listener here waits for. Listeners may hold three quarters of the limit, and beyond that the one that is furthest behind
 * skips all that it has not received. So a stalled listener leaves room for the messages that others need after a failover. Loop thread.
 */
public final class MessageBudget {
    private static final FailureLog LOG = new FailureLog("io.balsa.node");

    /** Making room looks at every listener, so it frees this fraction of the limit at once. */
    private static final int STEPS = 16;

    private static final int MIN_BLOCK_BYTES = 256;
    private static final int MAX_BLOCK_BYTES = 64 * 1024;

    /** One that takes messages from this node or host. */
    abstract static class Listener {
        private int slot;

        /** Before the other methods. {@code withUnconfirmed}: whether the backlog includes the messages that are on their way. */
        abstract void measureBacklog(boolean withUnconfirmed);

        abstract long backlogBytes();

        /** As {@link Mailbox#await}. */
        abstract long markBacklog();

        abstract void unmarkBacklog();

        /** @return whether that begins a gap */
        abstract boolean skipBacklog();

        /** Whether it has refused or lost frames before, and so is likely to ask for those on their way again. */
        boolean hasGoneBack() {
            return false;
        }
    }

    private final long limit;
    private final List<Listener> listeners = new ArrayList<>(0);

    /** Freed blocks by the binary logarithm of their capacity, linked by {@link Block#older}. Null until one is freed. */
    private @Nullable Block @Nullable [] spares;

    // The blocks in use, by their last write. Those of one mailbox are in its order.
    private @Nullable Block oldest;
    private @Nullable Block newest;

    private long usedBytes;
    private long spareBytes;
    private long lastBlockId;
    private long overflows;
    private long otherGaps;

    public MessageBudget(SessionConfig.Messages config) {
        limit = config.budgetBytes();
    }

    long limit() {
        return limit;
    }

    /** The heap that holds messages, or is kept for the next ones. */
    public long bytes() {
        return usedBytes + spareBytes;
    }

    /** How often a listener has missed messages that this node or host did not have. */
    public long gaps() {
        return overflows + otherGaps;
    }

    void add(Listener listener) {
        listener.slot = listeners.size();
        listeners.add(listener);
    }

    void remove(Listener listener) {
        listeners.getLast().slot = listener.slot;
        listeners.set(listener.slot, listeners.getLast());
        listeners.removeLast();
    }

    /**
     * A block with room for a record. It may drop blocks of any mailbox.
     *
     * @param mailboxBytes blocks grow with their mailbox, so that a session with few messages takes little
     */
    Block take(int payloadLength, long mailboxBytes) {
        int usual = Math.clamp(Math.min(mailboxBytes / 4, limit / 64), MIN_BLOCK_BYTES, MAX_BLOCK_BYTES);
        int capacity = Math.max(
                Integer.highestOneBit(usual),
                BitUtil.findNextPositivePowerOfTwo(Mailbox.HEADER_LENGTH + payloadLength));
        long cost = Block.costOf(capacity);
        if (usedBytes + cost > limit) {
            shrinkTo(limit - limit / STEPS - cost);
        }
        Block block = takeSpare(Integer.numberOfTrailingZeros(capacity));
        for (int bits = 0; block == null && spareBytes > 0 && bytes() + cost > limit; ) {
            bits += takeSpare(bits) == null ? 1 : 0;
        }
        block = block == null ? new Block(capacity) : block;
        block.id = ++lastBlockId;
        usedBytes += cost;
        link(block);
        return block;
    }

    private @Nullable Block takeSpare(int bits) {
        if (spares == null || !(spares[bits] instanceof Block block)) {
            return null;
        }
        spares[bits] = block.older;
        spareBytes -= block.cost();
        return block;
    }

    void onWritten(Block block) {
        if (block.newer != null) {
            unlink(block);
            link(block);
        }
    }

    private void link(Block block) {
        block.older = newest;
        if (newest == null) {
            oldest = block;
        } else {
            newest.newer = block;
        }
        newest = block;
    }

    private void unlink(Block block) {
        if (block.older == null) {
            oldest = block.newer;
        } else {
            block.older.newer = block.newer;
        }
        if (block.newer == null) {
            newest = block.older;
        } else {
            block.newer.older = block.older;
        }
        block.newer = null;
    }

    void drop(Mailbox mailbox) {
        while (!mailbox.isEmpty()) {
            dropFirst(mailbox);
        }
    }

    private void dropFirst(Mailbox mailbox) {
        Block block = mailbox.first();
        mailbox.removeFirst();
        unlink(block);
        spares = spares == null ? new Block[Integer.SIZE] : spares;
        int bits = Integer.numberOfTrailingZeros(block.bytes.capacity());
        block.older = spares[bits];
        spares[bits] = block;
        usedBytes -= block.cost();
        spareBytes += block.cost();
    }

    private void shrinkTo(long target) {
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).measureBacklog(false);
        }
        long awaited = markAwaited();
        for (; awaited > limit - limit / 4; awaited = markAwaited()) {
            overflow(furthestBehind());
        }
        // An eighth of the limit stays for the newest messages of all others.
        long room = target - limit / 8 - awaited;
        markUnconfirmed(false, markUnconfirmed(true, room));
        for (Block block = oldest; block != null && usedBytes > target; ) {
            Block next = block.newer;
            if (!block.isAwaited()) {
                dropFirst(Objects.requireNonNull(block.owner));
            }
            block = next;
        }
        unmark();
    }

    /** @return the cost of the blocks that listeners wait for */
    private long markAwaited() {
        unmark();
        long bytes = 0;
        for (int i = 0; i < listeners.size(); i++) {
            bytes += listeners.get(i).markBacklog();
        }
        return bytes;
    }

    /**
     * A client confirms messages only now and then, so those that have left are no backlog. They stay as far as there is room, because it may ask
     * for them again.
     *
     * @return the room that is left
     */
    private long markUnconfirmed(boolean hasGoneBack, long room) {
        long left = room;
        for (int i = 0; i < listeners.size(); i++) {
            Listener listener = listeners.get(i);
            if (listener.hasGoneBack() == hasGoneBack) {
                long before = listener.backlogBytes();
                listener.measureBacklog(true);
                left -= listener.backlogBytes() - before <= left ? listener.markBacklog() : 0;
            }
        }
        return left;
    }

    private void unmark() {
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).unmarkBacklog();
        }
    }

    private Listener furthestBehind() {
        Listener furthest = listeners.getFirst();
        for (int i = 1; i < listeners.size(); i++) {
            furthest = listeners.get(i).backlogBytes() > furthest.backlogBytes() ? listeners.get(i) : furthest;
        }
        return furthest;
    }

    /** It skips its whole backlog, because it reads the state again after a gap, and then has no use for older messages. */
    private void overflow(Listener listener) {
        long bytes = listener.backlogBytes();
        if (listener.skipBacklog()) {
            LOG.warn(
                    listener + " is " + bytes + " bytes behind and misses those messages, because listeners have"
                            + " filled their share of balsa.sessions.max-total-message-bytes = " + limit
                            + " (see docs/develop/messages.md#delivery-guarantees)",
                    ++overflows);
        }
    }

    /** A listener was told of a gap for which it was not too slow on this node. */
    void onGap(Listener listener, long first, long last) {
        LOG.warn(
                listener + " misses the messages " + first + " to " + last + ", which this node does not have or"
                        + " cannot send (see docs/develop/messages.md#delivery-guarantees)",
                ++otherGaps);
    }
}
