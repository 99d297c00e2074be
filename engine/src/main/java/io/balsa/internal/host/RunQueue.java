package io.balsa.internal.host;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The order in which a shard turns its groups. One with work goes to the end of the ready queue, so a busy group cannot starve another. One
 * that waits for a timer is in a heap, and one that sleeps is nowhere. Wake-ups that concern thousands of groups at once, such as a dead
 * host, are paced, and groups with callers overtake them. Only a few paced groups are ready at a time, so the pace falls as the wait for a
 * turn grows: if that wait reached the election timeout, no election could succeed and no group would fall asleep again. Nothing is
 * allocated in steady state. Shard thread, except {@link #signal}.
 */
public final class RunQueue<T extends RunQueue.Item> {
    private static final long SECOND_NS = 1_000_000_000;
    /** Most paced wake-ups that are saved up, as a time. */
    private static final long BURST_NS = 20_000_000;
    /** Most paced groups that are ready at a time. It is one while the shard is overloaded. */
    private static final int PACED_WINDOW = 16;

    private final ArrayDeque<T> ready = new ArrayDeque<>();
    private final PacedLane woken = new PacedLane(1);
    /** Paced timers have their own lane, so that an election that has begun does not wait behind all that have not. */
    private final PacedLane timed = new PacedLane(2);

    /** Newest first. */
    private final AtomicReference<@Nullable Item> signalled = new AtomicReference<>();

    private final long paceNs;
    private final long overloadNs;
    private @Nullable Item[] heap = new Item[16];
    private int timers;
    private long pacedUntilNs;
    private long roundNs;
    private long waitNs;
    /** A long wait counts for as long again, because the answers to that work are still to come. */
    private long overloadedUntilNs;

    private int pacedReady;
    private boolean isTimedNext;

    /** The links of a group in these structures. */
    public static class Item {
        private final AtomicBoolean isSignalled = new AtomicBoolean();
        private @Nullable Item nextSignalled;
        private boolean isReady;
        private boolean wasPaced;
        private boolean isPacedTurn;
        /** The bits of the lanes that it is in, and of those where it has not had a turn since. */
        private int inLanes;

        private int waitsInLanes;
        private int heapIndex = -1;
        private long dueNs;
        private boolean isTimerPaced;
        private long readyAtNs;
    }

    /** Groups in the order in which they were added. One that has had a turn meanwhile is skipped. */
    private final class PacedLane {
        private final ArrayDeque<T> groups = new ArrayDeque<>();
        private final int bit;

        PacedLane(int bit) {
            this.bit = bit;
        }

        void add(T group) {
            Item item = group;
            item.waitsInLanes |= bit;
            if ((item.inLanes & bit) == 0) {
                item.inLanes |= bit;
                groups.addLast(group);
            }
        }

        /** @return false when no group waits */
        boolean admit() {
            for (T group = groups.pollFirst(); group != null; group = groups.pollFirst()) {
                Item item = group;
                item.inLanes &= ~bit;
                if ((item.waitsInLanes & bit) != 0 && !item.wasPaced) {
                    RunQueue.this.add(group);
                    item.wasPaced = true;
                    pacedReady++;
                    return true;
                }
            }
            return false;
        }
    }

    /** A queue that never counts as overloaded. */
    public RunQueue(int wakeRate, long nowNs) {
        this(wakeRate, Long.MAX_VALUE, nowNs);
    }

    /**
     * @param wakeRate most paced wake-ups a second
     * @param overloadNs the wait for a turn from which the shard counts as overloaded
     */
    public RunQueue(int wakeRate, long overloadNs, long nowNs) {
        this.overloadNs = overloadNs;
        overloadedUntilNs = nowNs;
        paceNs = SECOND_NS / wakeRate;
        pacedUntilNs = nowNs;
        roundNs = nowNs;
    }

    /** As {@link #add}, from any thread. @return false when an earlier signal still waits */
    public boolean signal(T group) {
        Item item = group;
        if (item.isSignalled.get() || !item.isSignalled.compareAndSet(false, true)) {
            return false;
        }
        Item seen;
        do {
            seen = signalled.get();
            item.nextSignalled = seen;
        } while (!signalled.compareAndSet(seen, item));
        return true;
    }

    /** The group gets a turn after those that are ready already. */
    public void add(T group) {
        Item item = group;
        if (!item.isReady) {
            item.isReady = true;
            item.readyAtNs = roundNs;
            ready.addLast(group);
        }
    }

    /** If the group is ready, it is the next. Takes time in proportion to the groups behind it, so it is for one that was added lately. */
    public boolean moveToFront(T group) {
        Item item = group;
        if (item.isReady && ready.removeLastOccurrence(group)) {
            ready.addFirst(group);
        }
        return item.isReady;
    }

    /** The group gets a turn when the shard has time for it. */
    public void addPaced(T group) {
        woken.add(group);
    }

    /** The group gets a turn at that time at the latest. Replaces its earlier timer. */
    public void addAt(T group, long dueNs) {
        cancelTimer(group);
        Item item = group;
        item.dueNs = dueNs;
        item.isTimerPaced = false;
        if (timers == heap.length) {
            heap = Arrays.copyOf(heap, 2 * timers);
        }
        siftUp(item, timers++);
    }

    /** As {@link #addPaced}, at that time. Replaces its earlier timer. */
    public void addPacedAt(T group, long dueNs) {
        addAt(group, dueNs);
        ((Item) group).isTimerPaced = true;
    }

    public void cancelTimer(Item item) {
        int index = item.heapIndex;
        if (index >= 0) {
            item.heapIndex = -1;
            Item last = at(--timers);
            heap[timers] = null;
            if (last != item) {
                siftDown(last, index);
                siftUp(last, last.heapIndex);
            }
        }
    }

    /** A round begins: groups that were signalled or are due become ready, and so do paced ones. */
    @SuppressWarnings("unchecked") // only a T is ever added
    public void collect(long nowNs) {
        if (nowNs - pacedUntilNs > BURST_NS) {
            pacedUntilNs = nowNs - BURST_NS;
        }
        waitNs = ready.isEmpty() ? 0 : nowNs - ((Item) ready.getFirst()).readyAtNs;
        if (waitNs >= overloadNs && nowNs + waitNs - overloadedUntilNs > 0) {
            overloadedUntilNs = nowNs + waitNs;
        }
        roundNs = nowNs;
        for (Item item = signalled.get() == null ? null : signalled.getAndSet(null); item != null; ) {
            Item next = item.nextSignalled;
            item.nextSignalled = null;
            item.isSignalled.set(false);
            add((T) item);
            item = next;
        }
        while (timers > 0 && nowNs - at(0).dueNs >= 0) {
            Item first = at(0);
            cancelTimer(first);
            if (first.isTimerPaced) {
                timed.add((T) first);
            } else {
                add((T) first);
            }
        }
        int window = nowNs - overloadedUntilNs < 0 ? 1 : PACED_WINDOW;
        while (pacedReady < window && nowNs - pacedUntilNs >= 0 && admitPaced()) {
            pacedUntilNs += paceNs;
        }
    }

    private boolean admitPaced() {
        isTimedNext = !isTimedNext;
        return isTimedNext ? timed.admit() || woken.admit() : woken.admit() || timed.admit();
    }

    /** How long the first group had been ready when this round began. */
    public long waitNs() {
        return waitNs;
    }

    /** From the beginning of this round until a group is due, unless one is signalled. */
    public long idleNs() {
        if (!ready.isEmpty() || hasPaced()) {
            return 0;
        }
        return timers == 0 ? Long.MAX_VALUE : Math.max(0, at(0).dueNs - roundNs);
    }

    /** Whether the group waits for a turn. */
    public boolean isReady(Item item) {
        return item.isReady;
    }

    /** How many groups are ready. */
    public int size() {
        return ready.size();
    }

    /** Whether the present turn of a group overtakes paced ones. */
    public boolean overtakes(Item item) {
        return !item.isPacedTurn && hasPaced();
    }

    public boolean hasPaced() {
        return !woken.groups.isEmpty() || !timed.groups.isEmpty();
    }

    /** The next group that is ready, of which there is one. */
    public T next() {
        T group = ready.removeFirst();
        Item item = group;
        item.isReady = false;
        item.waitsInLanes = 0;
        item.isPacedTurn = item.wasPaced;
        pacedReady -= item.wasPaced ? 1 : 0;
        item.wasPaced = false;
        return group;
    }

    private void siftUp(Item item, int from) {
        int index = from;
        for (; index > 0 && item.dueNs - at((index - 1) / 2).dueNs < 0; index = (index - 1) / 2) {
            put(at((index - 1) / 2), index);
        }
        put(item, index);
    }

    private void siftDown(Item item, int from) {
        int index = from;
        for (int child = 2 * index + 1; child < timers; child = 2 * index + 1) {
            if (child + 1 < timers && at(child + 1).dueNs - at(child).dueNs < 0) {
                child++;
            }
            if (at(child).dueNs - item.dueNs >= 0) {
                break;
            }
            put(at(child), index);
            index = child;
        }
        put(item, index);
    }

    private void put(Item item, int index) {
        heap[index] = item;
        item.heapIndex = index;
    }

    private Item at(int index) {
        return Objects.requireNonNull(heap[index]);
    }
}
