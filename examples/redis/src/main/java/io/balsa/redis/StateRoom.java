package io.balsa.redis;

import io.balsa.api.Membership;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.redis.store.HeapCost;
import io.balsa.redis.store.Occupancy;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.redis.store.Rooms;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps writes out for which the node with the least room would have none. What decides stands before the log: whatever entered
 * it is applied on every node alike.
 *
 * <p>A node tells the others through the log how much it can hold, when it starts. A write that is under way counts as often as
 * there are members, for each of them may let in as much at the same time. Any thread.
 */
final class StateRoom {
    /** Entries that this node may lag behind its own clients before it asks the leader how much is in use. */
    private static final long FAR_BEHIND = 4096;

    /** The same for the bytes of its own writes that it lacks, as a fraction of its room. */
    private static final int FAR_BEHIND_SHARE = 64;

    private static final long PAUSE_NS = 1_000_000;

    private final Occupancy store;
    private final long ownBytes;
    private final long patienceNs;
    private final AtomicLong underWay = new AtomicLong();
    private final Lag lag = new Lag();
    private volatile boolean mustTell;
    private volatile long leaderUsedBytes;
    private volatile long leaderIndex;
    /** As of the last look; null before it. */
    private volatile @Nullable Membership members;

    private volatile Limit limit;

    /**
     * What counts of the rooms that nodes told.
     *
     * @param bytes of the member with the least
     * @param nodes that are members and told, at least 1
     */
    private record Limit(Rooms told, long bytes, int nodes) {}

    /**
     * @param ownBytes   that this node can hold
     * @param patienceNs how long a write waits for others that are under way
     */
    StateRoom(Occupancy store, long ownBytes, long patienceNs) {
        this.store = store;
        this.ownBytes = ownBytes;
        this.patienceNs = patienceNs;
        this.mustTell = ownBytes != Occupancy.UNTOLD;
        this.limit = limitOf(store.rooms(), null);
    }

    /** What a request may add at most. */
    static int growthOf(DirectBuffer request, int length, int words) {
        byte operation = request.getByte(0);
        if (!Operation.mayGrow(operation)) {
            return 0;
        }
        int collection = Operation.changesCollection(operation) ? HeapCost.COLLECTION : 0;
        return HeapCost.ofArray(length) + HeapCost.ENTRY * Math.max(1, words / 2) + collection;
    }

    /**
     * Lets a write in that may add so much; false when there is no room. Else {@link #applied} or {@link #release} must follow. What is
     * under way mostly adds less than it may, so a write waits that has room but for that.
     *
     * @param isAbandoned whether nobody waits for it any more
     */
    boolean letsIn(int growth, BooleanSupplier isAbandoned) {
        if (letsInNow(growth)) {
            return true;
        }
        long deadlineNs = System.nanoTime() + patienceNs;
        while (fitsAlone(growth) && System.nanoTime() - deadlineNs < 0 && !isAbandoned.getAsBoolean()) {
            LockSupport.parkNanos(PAUSE_NS);
            if (letsInNow(growth)) {
                return true;
            }
        }
        return false;
    }

    private boolean fitsAlone(int growth) {
        return usedBytes() + (long) growth * limit().nodes <= room();
    }

    /** What a client is told whose write was not let in. */
    String refusal(int growth) {
        return fitsAlone(growth) ? ErrorText.WRITES_TAKE_ALL : ErrorText.outOfMemory(room());
    }

    private boolean letsInNow(int growth) {
        long all = underWay.addAndGet(growth);
        boolean fits = usedBytes() + (all + lag.bytes(Math.max(store.index(), leaderIndex))) * limit().nodes <= room();
        if (!fits) {
            underWay.addAndGet(-growth);
        }
        return fits;
    }

    /** A write that was let in was applied by the leader, at that index. It counts until it is part of this node's state too. */
    void applied(int growth, long index) {
        long present = store.index();
        lag.add(growth, index, present);
        underWay.addAndGet(-growth);
        // A node with a full disk stays behind for any time, so a few long writes count too.
        if (index - present > FAR_BEHIND || lag.bytes > ownBytes / FAR_BEHIND_SHARE) {
            mustTell = ownBytes != Occupancy.UNTOLD;
        }
    }

    /** A write that was let in was not applied, or nobody knows. */
    void release(int growth) {
        underWay.addAndGet(-growth);
    }

    /** Bytes in use here, or as the leader said while this node has not come as far. */
    long usedBytes() {
        long used = store.usedBytes();
        return store.index() < leaderIndex ? Math.max(used, leaderUsedBytes) : used;
    }

    /** Bytes that may be in use. */
    long room() {
        return Math.min(ownBytes, limit().bytes);
    }

    private Limit limit() {
        Limit known = limit;
        Rooms told = store.rooms();
        if (known.told != told) {
            known = limitOf(told, members);
            limit = known;
        }
        return known;
    }

    /** A member that was removed told its room too, and nobody takes that back. */
    private static Limit limitOf(Rooms told, @Nullable Membership members) {
        Rooms present = members == null ? told : told.of(members);
        return new Limit(told, present.smallest(), Math.max(1, present.count()));
    }

    /**
     * Tells the others how much this node can hold, if they do not know, and learns how much is in use, and who is a member. Called
     * now and then.
     */
    void tell(Replicated node) {
        Membership present = node.status().membership();
        members = present;
        limit = limitOf(store.rooms(), present);
        if (mustTell) {
            mustTell = false;
            RequestEncoder request = new RequestEncoder()
                    .begin(Operation.ROOM)
                    .putVarint(node.status().nodeId())
                    .putLong(ownBytes);
            if (!node.submit(request.buffer(), 0, request.length(), 0, new Told())) {
                mustTell = true;
            }
        }
    }

    /** The leader's answer; one of an earlier version has none. */
    private final class Told implements OutcomeHandler {
        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            if (length == 1 + Long.BYTES) {
                leaderUsedBytes = result.getLong(offset + 1, ByteOrder.LITTLE_ENDIAN);
                leaderIndex = index;
            }
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            mustTell = true;
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            mustTell = true;
        }
    }

    /**
     * Writes that the leader has applied and this node has not: those of the past until an index, and those since. Two sums
     * suffice, and count nothing too early.
     */
    private static final class Lag {
        private long olderBytes;
        private long olderIndex;
        private long newerBytes;
        private long newerIndex;
        private volatile long bytes;

        long bytes(long present) {
            if (bytes != 0) {
                catchUp(present);
            }
            return bytes;
        }

        void add(int growth, long index, long present) {
            if (index > present) {
                synchronized (this) {
                    newerBytes += growth;
                    newerIndex = Math.max(newerIndex, index);
                    bytes = olderBytes + newerBytes;
                }
            }
        }

        private synchronized void catchUp(long present) {
            if (present >= newerIndex) {
                newerBytes = 0;
            }
            if (present >= olderIndex) {
                olderBytes = newerBytes;
                olderIndex = newerIndex;
                newerBytes = 0;
            }
            bytes = olderBytes + newerBytes;
        }
    }
}
