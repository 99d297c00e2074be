package io.balsa.redis.store;

import io.balsa.api.Command;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Copies of some keys, on which requests are tried while the store goes on. What they changed becomes one {@link Operation#EXECUTE_WHOLE}, which
 * changes the store in the same way, or does nothing if one of the keys has changed by then, or expired that the requests found alive.
 *
 * <p>The store's loop fills it by {@link KeyValueStore#copyTo}; before and afterwards it belongs to one thread.
 */
public final class Draft {
    private record Relied(byte[] key, long changedAt) {}

    private final KeyValueStore store;
    private final Recorded recorded = new Recorded();
    private final AnswerBytes answer = new AnswerBytes();
    private final List<Relied> relied = new ArrayList<>();
    private final Set<ByteBuffer> known = new HashSet<>();
    private final LongPredicate room;
    private long lackingBytes;
    private int times;
    /** What the copies took before a request changed them. */
    private long copiedBytes;
    /** Of the keys that it knows, and of their strings. Collections are shared with the store until one side changes them. */
    private long ownBytes;
    /** Draws what is random. */
    private long index;

    /**
     * @param maxResultLength bytes of the longest answer
     * @param room reserves what {@link #copiesBytes} will be with one more key, or refuses it
     */
    public Draft(int maxResultLength, LongPredicate room) {
        this.room = room;
        store = new KeyValueStore(maxResultLength, Integer.MAX_VALUE);
        store.table().onMissing(this::requireKnown);
    }

    /** The store's loop is about to copy keys. */
    void begin(KeyValueStore source) {
        times++;
        lackingBytes = 0;
        index = source.occupancy().index();
        store.like(source);
    }

    /**
     * @param entry that the draft may change; null when there is no such key
     * @return false if there is no room for it
     */
    boolean add(byte[] key, @Nullable Entry entry) {
        if (knows(key)) {
            return true;
        }
        long bytes = HeapCost.ENTRY
                + key.length
                + (entry == null ? 0 : HeapCost.ENTRY + HeapCost.ofArray(entry.valueLength));
        if (!room.test(copiesBytes() + bytes)) {
            lackingBytes = bytes;
            return false;
        }
        known.add(ByteBuffer.wrap(key));
        rely(key, Transactions.changedAt(entry));
        ownBytes += bytes;
        if (entry != null) {
            long before = store.table().usedBytes();
            store.table().addCopy(entry);
            copiedBytes += store.table().usedBytes() - before;
        }
        return true;
    }

    /** What the key would take at which the last copying has ended for lack of room; 0 if it has not. */
    public long lackingBytes() {
        return lackingBytes;
    }

    /** Relies on a key that it need not know. @param changedAt as {@link Operation#CHANGED} told it */
    public void rely(byte[] key, long changedAt) {
        relied.add(new Relied(key, changedAt));
    }

    public boolean knows(byte[] key) {
        return known.contains(ByteBuffer.wrap(key));
    }

    /** Whether all keys were copied at one moment. */
    public boolean isOfOneMoment() {
        return times <= 1;
    }

    /** Whether it knows nothing yet, not even the time. */
    public boolean isNew() {
        return times == 0;
    }

    /** The cluster's time, as far as the log had come when keys were relied. */
    public long nowMs() {
        return store.table().nowMs();
    }

    /**
     * Carries a request out on the copies.
     *
     * @return what the store would answer
     * @throws MissingKey when it needs a key that was not copied; the draft is of no use then
     */
    public byte[] execute(DirectBuffer request, int offset, int length) {
        answer.clear();
        store.apply(new Attempt(++index, nowMs(), request, offset, length), answer);
        byte[] bytes = answer.toByteArray();
        recorded.add(request, offset, length, bytes, nowMs());
        return bytes;
    }

    /** What the requests have added to the keys, as {@link HeapCost} counts; less than 0 when they took away more. */
    public long growth() {
        return store.table().usedBytes() - copiedBytes;
    }

    /** Heap that the copies take, with what requests have added to them. */
    public long copiesBytes() {
        return ownBytes + Math.max(0, growth());
    }

    /** Heap that the recorded requests take. */
    public long recordedBytes() {
        return recorded.heapBytes();
    }

    /** How many requests changed something, or published. */
    public int effects() {
        return recorded.count();
    }

    /** Writes what the requests did as one that does the same. */
    public void writeTo(RequestEncoder request) {
        if (store.roster().version() >= Operation.versionOf(Operation.EXECUTE_WHOLE)) {
            request.begin(Operation.EXECUTE_WHOLE).putLong(recorded.beforeMs()).putVarint(0);
        } else {
            request.begin(Operation.EXECUTE);
        }
        request.putVarint(relied.size());
        relied.forEach(key -> request.putLong(key.changedAt).putBlob(key.key));
        recorded.writeTo(request);
    }

    /** Writes a request of which {@link #isStill} takes the answer. */
    public void writeQuestionTo(RequestEncoder request) {
        request.begin(Operation.CHANGED).putVarint(relied.size());
        relied.forEach(key -> request.putBlob(key.key));
    }

    /** Whether no key has changed since it was relied. */
    public boolean isStill(byte[] changes) {
        if (changes[0] != Result.LIST) {
            return false;
        }
        UnsafeBuffer buffer = new UnsafeBuffer(changes);
        for (int i = 0; i < relied.size(); i++) {
            // Each element has one byte of length before it.
            int at = 2 + i * (1 + Long.BYTES);
            if (buffer.getLong(at, ByteOrder.LITTLE_ENDIAN) != relied.get(i).changedAt) {
                return false;
            }
        }
        return true;
    }

    private void requireKnown(byte[] key) {
        if (!knows(key)) {
            throw new MissingKey(key);
        }
    }

    private record Attempt(long index, long clusterTimeMs, DirectBuffer buffer, int offset, int length)
            implements Command {
        @Override
        public long term() {
            return 0;
        }

        @Override
        public long session() {
            return 0;
        }

        @Override
        public long sequence() {
            return 0;
        }
    }
}
