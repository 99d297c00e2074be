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
 * host, are paced, and groups with callers overtake them. The pace falls as the wait in the ready queue grows: if that wait reached the
 * election timeout, no election could succeed and no group would fall asleep again. Nothing is allocated in steady state. Shard thread,
 * except {@link #signal}.
 */
final class RunQueue<T extends RunQueue.Item> {
    private static final long SECOND_NS = 1_000_000_000;
    /** Most paced wake-ups that are saved up, as a time. */
    private static final long BURST_NS = 20_000_000;
    /** Beyond this wait for a turn, the pace falls in proportion to the wait, down to one group in {@link #BURST_NS}. */
    private static final long SHORT_WAIT_NS = 4_000_000;

    private final ArrayDeque<T> ready = new ArrayDeque<>();
    private final ArrayDeque<T> paced = new ArrayDeque<>();
    /** Newest first. */
    private final AtomicReference<@Nullable Item> signalled = new AtomicReference<>();

    private final long paceNs;
    private @Nullable Item[] heap = new Item[16];
    private int timers;
    private long pacedUntilNs;
    private long roundNs;

    /** The links of a group in these structures. */
    static class Item {
        private final AtomicBoolean isSignalled = new AtomicBoolean();
        private @Nullable Item nextSignalled;
        private boolean isReady;
        private boolean isPaced;
        private int heapIndex = -1;
        private long dueNs;
        private boolean isTimerPaced;
        private long readyAtNs;
    }

    /** @param wakeRate paced wake-ups a second */
    RunQueue(int wakeRate, long nowNs) {
        paceNs = SECOND_NS / wakeRate;
        pacedUntilNs = nowNs;
        roundNs = nowNs;
    }

    /** As {@link #add}, from any thread. @return false when an earlier signal still waits */
    boolean signal(T group) {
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
    void add(T group) {
        Item item = group;
        if (!item.isReady) {
            item.isReady = true;
            item.readyAtNs = roundNs;
            ready.addLast(group);
        }
    }

    /** If the group is ready, it is the next. Takes time in proportion to the groups behind it, so it is for one that was added lately. */
    void moveToFront(T group) {
        Item item = group;
        if (item.isReady && ready.removeLastOccurrence(group)) {
            ready.addFirst(group);
        }
    }

    /** The group gets a turn when the shard has time for it. */
    void addPaced(T group) {
        Item item = group;
        if (!item.isPaced) {
            item.isPaced = true;
            paced.addLast(group);
        }
    }

    /** The group gets a turn at that time at the latest. Replaces its earlier timer. */
    void addAt(T group, long dueNs) {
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
    void addPacedAt(T group, long dueNs) {
        addAt(group, dueNs);
        ((Item) group).isTimerPaced = true;
    }

    void cancelTimer(Item item) {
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
    void collect(long nowNs) {
        if (nowNs - pacedUntilNs > BURST_NS) {
            pacedUntilNs = nowNs - BURST_NS;
        }
        long waitNs = ready.isEmpty() ? 0 : nowNs - ((Item) ready.getFirst()).readyAtNs;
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
                addPaced((T) first);
            } else {
                add((T) first);
            }
        }
        long stepNs = Math.max(paceNs, Math.min(paceNs * Math.min(waitNs, SECOND_NS) / SHORT_WAIT_NS, BURST_NS));
        for (; !paced.isEmpty() && nowNs - pacedUntilNs >= stepNs - paceNs; pacedUntilNs += stepNs) {
            takePaced();
        }
    }

    private void takePaced() {
        T group = paced.removeFirst();
        ((Item) group).isPaced = false;
        add(group);
    }

    /** How many groups are ready. */
    int size() {
        return ready.size();
    }

    boolean hasPaced() {
        return !paced.isEmpty();
    }

    /** The next group that is ready, of which there is one. */
    T next() {
        T group = ready.removeFirst();
        ((Item) group).isReady = false;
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
