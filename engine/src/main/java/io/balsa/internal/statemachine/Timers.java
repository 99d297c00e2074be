package io.balsa.internal.statemachine;

import io.balsa.api.TimeReset;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Objects;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Timers that wait, the earliest first; of the same time in the order in which they were scheduled.
 *
 * <p>They form a treap whose nodes know the size of their subtrees. A snapshot only keeps the root: the nodes that exist by then are copied
 * before they change. Loop thread.
 */
final class Timers {
    /** Instead of a time, where no timer waits. */
    static final long NEVER = Long.MAX_VALUE;

    private static final int LENGTH = 3 * Long.BYTES;

    /** So many timers are written or read at a time. */
    private static final int CHUNK = 256;

    /** The numbers that {@link #save} keeps of a timer. */
    private static final int SAVED = 3;

    private @Nullable Timer root;

    /** Allocated with the first timer, because many groups of a host never have one. */
    private @Nullable Long2ObjectHashMap<Timer> byId;

    /** Nodes of an earlier generation may belong to a snapshot. */
    private int generation;

    private long lastNumber;
    private long nextAtMs = NEVER;
    private boolean hasEra;
    private long setBackMs;
    private long hash;

    /** For each change of the open transaction: the timer's id, and the deadline and number that it had, or 0. Null until there is one. */
    private @Nullable LongArrayList replaced;

    private static final class Timer {
        final long id;
        final long atMs;
        final long number;
        final int generation;
        int size = 1;

        @Nullable
        Timer left;

        @Nullable
        Timer right;

        Timer(long id, long atMs, long number, int generation) {
            this.id = id;
            this.atMs = atMs;
            this.number = number;
            this.generation = generation;
        }

        long hash() {
            return Digest.mix(Digest.mix(0, id), atMs);
        }

        boolean isBefore(Timer other) {
            return atMs != other.atMs
                    ? atMs < other.atMs
                    : number != other.number ? number < other.number : id < other.id;
        }

        /** The priority is a hash, which keeps the tree shallow in whatever order timers come. */
        boolean isAbove(Timer other) {
            return Digest.mix(Digest.mix(0, number), id) > Digest.mix(Digest.mix(0, other.number), other.id);
        }

        Timer link(@Nullable Timer before, @Nullable Timer after) {
            left = before;
            right = after;
            size = sizeOf(before) + 1 + sizeOf(after);
            return this;
        }
    }

    private static int sizeOf(@Nullable Timer tree) {
        return tree == null ? 0 : tree.size;
    }

    int size() {
        return sizeOf(root);
    }

    void schedule(long id, long atMs) {
        add(id, atMs, ++lastNumber);
    }

    private void add(long id, long atMs, long number) {
        cancel(id);
        Timer timer = new Timer(id, atMs, number, generation);
        index(timer);
        root = insert(root, timer);
        hash += timer.hash();
        nextAtMs = Math.min(nextAtMs, atMs);
    }

    /** Before a change of that timer which {@link #rollBack} may undo. */
    void save(long id) {
        Timer timer = byId == null ? null : byId.get(id);
        replaced = replaced == null ? new LongArrayList() : replaced;
        replaced.addLong(id);
        replaced.addLong(timer == null ? 0 : timer.atMs);
        replaced.addLong(timer == null ? 0 : timer.number);
    }

    /** Restores the saved timers with their numbers, and so in their order. Only that matters of the numbers, so none is used again. */
    void rollBack() {
        for (int at = replaced == null ? -1 : replaced.size() - SAVED; replaced != null && at >= 0; at -= SAVED) {
            if (replaced.getLong(at + 1) == 0) {
                cancel(replaced.getLong(at));
            } else {
                add(replaced.getLong(at), replaced.getLong(at + 1), replaced.getLong(at + 2));
            }
        }
    }

    void forgetSaved() {
        if (replaced != null && replaced.size() > SAVED * CHUNK) {
            replaced = null;
        } else if (replaced != null) {
            replaced.clear();
        }
    }

    private void index(Timer timer) {
        byId = byId == null ? new Long2ObjectHashMap<>() : byId;
        byId.put(timer.id, timer);
    }

    /** That node, or a copy if a snapshot may read it. */
    private Timer changeable(Timer timer) {
        if (timer.generation == generation) {
            return timer;
        }
        Timer copy = new Timer(timer.id, timer.atMs, timer.number, generation).link(timer.left, timer.right);
        index(copy);
        return copy;
    }

    /** @return the new root of that tree, which is changeable */
    private Timer insert(@Nullable Timer tree, Timer timer) {
        if (tree == null) {
            return timer;
        }
        Timer top = changeable(tree);
        top.size++;
        if (timer.isBefore(top)) {
            Timer left = insert(top.left, timer);
            top.left = left;
            return left.isAbove(top) ? left.link(left.left, top.link(left.right, top.right)) : top;
        }
        Timer right = insert(top.right, timer);
        top.right = right;
        return right.isAbove(top) ? right.link(top.link(top.left, right.left), right.right) : top;
    }

    /** The timer is in that tree. */
    private @Nullable Timer remove(@Nullable Timer tree, Timer timer) {
        if (tree == null || tree.id == timer.id) {
            return join(timer.left, timer.right);
        }
        Timer top = changeable(tree);
        top.size--;
        if (timer.isBefore(top)) {
            top.left = remove(top.left, timer);
        } else {
            top.right = remove(top.right, timer);
        }
        return top;
    }

    private @Nullable Timer join(@Nullable Timer before, @Nullable Timer after) {
        if (before == null || after == null) {
            return before == null ? after : before;
        }
        return before.isAbove(after)
                ? changeable(before).link(before.left, join(before.right, after))
                : changeable(after).link(join(before, after.left), after.right);
    }

    /** 0 if that timer does not wait. */
    long deadlineMs(long id) {
        Timer timer = byId == null ? null : byId.get(id);
        return timer == null ? 0 : timer.atMs;
    }

    boolean cancel(long id) {
        Timer timer = byId == null ? null : byId.remove(id);
        if (timer == null) {
            return false;
        }
        root = remove(root, timer);
        hash -= timer.hash();
        nextAtMs = timer.atMs == nextAtMs ? atMsAfter(0) : nextAtMs;
        return true;
    }

    /** Depends on which timers wait until when, and not on the calls that led there. */
    long hash() {
        return hash;
    }

    /** When the first one is due, or {@link #NEVER}. */
    long nextAtMs() {
        return nextAtMs;
    }

    /** When the timer is due that has so many before it, or {@link #NEVER}. */
    long atMsAfter(int others) {
        Timer timer = after(others);
        return timer == null ? NEVER : timer.atMs;
    }

    private @Nullable Timer after(int others) {
        Timer tree = root;
        int rank = others;
        while (tree != null && rank != sizeOf(tree.left)) {
            boolean isLeft = rank < sizeOf(tree.left);
            rank -= isLeft ? 0 : sizeOf(tree.left) + 1;
            tree = isLeft ? tree.left : tree.right;
        }
        return tree;
    }

    /** How many are due at that time or earlier. */
    int countUntil(long timeMs) {
        int count = 0;
        for (Timer tree = root; tree != null; tree = tree.atMs <= timeMs ? tree.right : tree.left) {
            count += tree.atMs <= timeMs ? sizeOf(tree.left) + 1 : 0;
        }
        return count;
    }

    /** Takes out the first, which there is. @return its id */
    long takeFirst() {
        long id = Objects.requireNonNull(after(0)).id;
        cancel(id);
        return id;
    }

    /** Moves every timer as that reset says. Their order stays. */
    void onReset(TimeReset reset) {
        setBackMs += reset.fromMs() - reset.toMs();
        Walk before = new Walk(root);
        clear();
        for (Timer timer = before.next(); timer != null; timer = before.next()) {
            add(timer.id, reset.deadlineMs(timer.atMs), timer.number);
        }
    }

    void clear() {
        root = null;
        byId = null;
        hash = 0;
        nextAtMs = NEVER;
    }

    /** The time has an era above 0 from now on. */
    void onEra() {
        hasEra = true;
    }

    /** The clocks were stepped: from now on the time of sessions is so far ahead of the cluster time. Snapshots store that as in a later era. */
    void onClockStep(long aheadMs) {
        hasEra = true;
        setBackMs = aheadMs;
    }

    /** By how much resets and steps of the clocks have set the cluster time back from the time of sessions. Negative after a step forward. */
    long setBackMs() {
        return setBackMs;
    }

    /** The timers as they are now, in constant time. */
    Frozen freeze() {
        generation++;
        return new Frozen(this);
    }

    /** The timers of one moment. Any one thread. */
    static final class Frozen {
        private final Walk walk;
        private final int size;
        private final boolean hasEra;
        private final long setBackMs;

        private Frozen(Timers timers) {
            walk = new Walk(timers.root);
            size = timers.size();
            hasEra = timers.hasEra;
            setBackMs = timers.setBackMs;
        }

        /** Of what {@link #writeTo} writes, in bytes. */
        long length() {
            return (long) size * LENGTH + (hasEra ? Long.BYTES : 0);
        }

        /** Once. In a later era {@link #setBackMs} follows the timers, which also makes earlier releases refuse the snapshot. */
        void writeTo(OutputStream out) throws IOException {
            ByteBuffer chunk = newChunk();
            for (Timer timer = walk.next(); timer != null; timer = walk.next()) {
                chunk.putLong(timer.id).putLong(timer.atMs).putLong(timer.number);
                if (!chunk.hasRemaining()) {
                    out.write(chunk.array());
                    chunk.clear();
                }
            }
            if (hasEra) {
                chunk.putLong(setBackMs);
            }
            out.write(chunk.array(), 0, chunk.position());
        }
    }

    /** Goes through a tree in order. */
    private static final class Walk {
        private final ArrayDeque<Timer> path = new ArrayDeque<>();

        Walk(@Nullable Timer tree) {
            descend(tree);
        }

        private void descend(@Nullable Timer tree) {
            for (Timer timer = tree; timer != null; timer = timer.left) {
                path.push(timer);
            }
        }

        @Nullable
        Timer next() {
            Timer timer = path.poll();
            descend(timer == null ? null : timer.right);
            return timer;
        }
    }

    /** @return null when these bytes are no timers */
    static @Nullable Timers read(InputStream content) throws IOException {
        Timers timers = new Timers();
        ByteBuffer chunk = newChunk();
        do {
            chunk.clear().limit(content.readNBytes(chunk.array(), 0, chunk.capacity()));
            while (chunk.remaining() >= LENGTH) {
                long id = chunk.getLong();
                long atMs = chunk.getLong();
                long number = chunk.getLong();
                timers.lastNumber = Math.max(timers.lastNumber, number);
                timers.add(id, atMs, number);
            }
        } while (chunk.limit() == chunk.capacity());
        timers.hasEra = chunk.remaining() == Long.BYTES;
        timers.setBackMs = timers.hasEra ? chunk.getLong() : 0;
        return chunk.hasRemaining() ? null : timers;
    }

    private static ByteBuffer newChunk() {
        return ByteBuffer.allocate(CHUNK * LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    }
}
