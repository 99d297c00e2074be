package io.balsa.internal.statemachine;

import io.balsa.api.TimeReset;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** Timers that wait, the earliest first; of the same time in the order in which they were scheduled. Loop thread. */
final class Timers {
    /** Instead of a time, where no timer waits. */
    static final long NEVER = Long.MAX_VALUE;

    private static final int LENGTH = 3 * Long.BYTES;

    // Allocated with the first timer, because many groups of a host never have one.
    private NavigableSet<Timer> waiting = Collections.emptyNavigableSet();
    private @Nullable Long2ObjectHashMap<Timer> byId;

    private long lastNumber;
    private long nextAtMs = NEVER;
    private boolean hasEra;
    private long setBackMs;
    private long hash;

    private record Timer(long id, long atMs, long number) implements Comparable<Timer> {
        long hash() {
            return Digest.mix(Digest.mix(0, id), atMs);
        }

        @Override
        public int compareTo(Timer other) {
            int byTime = Long.compare(atMs, other.atMs);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    int size() {
        return waiting.size();
    }

    void schedule(long id, long atMs) {
        add(new Timer(id, atMs, ++lastNumber));
    }

    private void add(Timer timer) {
        if (byId == null) {
            byId = new Long2ObjectHashMap<>();
            waiting = new TreeSet<>();
        }
        Timer before = byId.put(timer.id(), timer);
        if (before != null) {
            waiting.remove(before);
            hash -= before.hash();
        }
        waiting.add(timer);
        hash += timer.hash();
        nextAtMs = waiting.first().atMs();
    }

    /** 0 if that timer does not wait. */
    long deadlineMs(long id) {
        Timer timer = byId == null ? null : byId.get(id);
        return timer == null ? 0 : timer.atMs();
    }

    boolean cancel(long id) {
        Timer timer = byId == null ? null : byId.remove(id);
        return timer != null && remove(timer);
    }

    private boolean remove(Timer timer) {
        waiting.remove(timer);
        hash -= timer.hash();
        nextAtMs = waiting.isEmpty() ? NEVER : waiting.first().atMs();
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

    /** Takes out the first, which there is. @return its id */
    long takeFirst() {
        long id = waiting.first().id();
        cancel(id);
        return id;
    }

    /** Moves every timer as that reset says. Their order stays. */
    void onReset(TimeReset reset) {
        setBackMs += reset.fromMs() - reset.toMs();
        List<Timer> before = List.copyOf(waiting);
        waiting = Collections.emptyNavigableSet();
        byId = null;
        hash = 0;
        before.forEach(timer -> add(new Timer(timer.id(), reset.deadlineMs(timer.atMs()), timer.number())));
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

    /** All of them as bytes; none for none. In a later era {@link #setBackMs} follows, which also makes earlier releases refuse the snapshot. */
    byte[] toBytes() {
        ByteBuffer bytes = buffer(new byte[waiting.size() * LENGTH + (hasEra ? Long.BYTES : 0)]);
        waiting.forEach(timer -> bytes.putLong(timer.id()).putLong(timer.atMs()).putLong(timer.number()));
        if (hasEra) {
            bytes.putLong(setBackMs);
        }
        return bytes.array();
    }

    /** @return null when these bytes are no timers */
    static @Nullable Timers of(byte[] content) {
        if (content.length % LENGTH != 0 && content.length % LENGTH != Long.BYTES) {
            return null;
        }
        Timers timers = new Timers();
        ByteBuffer bytes = buffer(content);
        while (bytes.remaining() >= LENGTH) {
            Timer timer = new Timer(bytes.getLong(), bytes.getLong(), bytes.getLong());
            timers.lastNumber = Math.max(timers.lastNumber, timer.number());
            timers.add(timer);
        }
        timers.hasEra = bytes.hasRemaining();
        timers.setBackMs = timers.hasEra ? bytes.getLong() : 0;
        return timers;
    }

    private static ByteBuffer buffer(byte[] content) {
        return ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    }
}
