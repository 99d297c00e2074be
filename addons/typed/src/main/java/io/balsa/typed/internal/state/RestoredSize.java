package io.balsa.typed.internal.state;

import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.table.Footprint;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDateTime;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.agrona.UnsafeApi;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a snapshot needs when it is restored. That can be far more than the state takes now, because an object comes
 * back once for each reference to it.
 */
final class RestoredSize {
    /** The collector and the engine need the rest. */
    private static final int HEAP_PERCENT = 85;

    private static final int REFERENCE = UnsafeApi.arrayIndexScale(Object[].class);
    private static final int ARRAY_HEADER = UnsafeApi.arrayBaseOffset(byte[].class);
    private static final int HEADER = ARRAY_HEADER - Integer.BYTES;
    private static final long MAP_ENTRY = object(5L * REFERENCE + Integer.BYTES);
    private static final int COMPACT_DIGITS = 18;

    /** The sizes of the accepted snapshots, by state machine. The groups of a host must fit together. */
    private static final Map<Object, Long> ACCEPTED = new WeakHashMap<>();

    private final IdentityHashMap<Part, Long> records = new IdentityHashMap<>();
    private long bytes;

    /** A persistent collection is copied from a plain one. */
    private long temporaryBytes;

    private long mostItems = -1;
    private String largestPath = "the state";

    /** Adds a decoded value with all that it holds. */
    void add(Part part, @Nullable Object value) {
        add(part, value, false);
    }

    private void add(Part part, @Nullable Object value, boolean isInTable) {
        if (value == null || part.type.raw().isPrimitive()) {
            return;
        }
        switch (part.kind) {
            case LEAF -> bytes += ofLeaf(value);
            case SEALED -> add(part.child(part.variantOf(value)), value, isInTable);
            default -> {
                boolean isImmutableList = part.container == Container.LIST
                        && (isInTable || CollectionClasses.categoryOf(value) == CollectionClasses.Category.IMMUTABLE);
                addWithoutItems(part, part.itemCount(value), isImmutableList);
                if (part.isTable()) {
                    addRows(part, value);
                } else {
                    addItems(part, part.items(value), isInTable);
                }
            }
        }
    }

    private void addItems(Part part, Iterator<?> items, boolean isInTable) {
        for (int i = 0; items.hasNext(); i++) {
            Object item = items.next();
            if (!part.ignores(i)) {
                add(part.child(i), item, isInTable);
            }
        }
    }

    private void addRows(Part part, Object table) {
        Footprint pages = new Footprint(REFERENCE, (item, position) -> add(part.child(position), item, true));
        pages.add(table);
        bytes += pages.bytes();
    }

    void addAll(RestoredSize other) {
        bytes += other.bytes;
        temporaryBytes = Math.max(temporaryBytes, other.temporaryBytes);
        if (other.mostItems > mostItems) {
            mostItems = other.mostItems;
            largestPath = other.largestPath;
        }
    }

    void addWithoutItems(Part part, long items) {
        addWithoutItems(part, items, false);
    }

    private void addWithoutItems(Part part, long items, boolean isImmutableList) {
        if (part.kind != Part.Kind.RECORD && items > mostItems) {
            mostItems = items;
            largestPath = part.path;
        }
        bytes += switch (part.kind) {
            case LEAF, SEALED -> 0;
            case RECORD -> records.computeIfAbsent(part, RestoredSize::ofRecord);
            case OPTIONAL -> items * object(REFERENCE);
            case ARRAY -> array(items * widthOf(part.child(0)));
            case COLLECTION -> isImmutableList ? ofImmutableList(items) : ofContainer(part, items);
            case MAP -> ofContainer(part, items / 2);
        };
    }

    /** {@code List.copyOf} shares the empty list, and keeps up to two elements in fields. */
    private static long ofImmutableList(long size) {
        return size == 0 ? 0 : object(2L * REFERENCE) + (size > 2 ? array(size * REFERENCE) : 0);
    }

    /** A list or hash table allocates its array for the first item. */
    private long ofContainer(Part part, long size) {
        return switch (Objects.requireNonNull(part.container)) {
            case LIST -> object(12) + (size == 0 ? 0 : array(Math.max(10, size * 5 / 4) * REFERENCE));
            case DEQUE -> object(12) + array(Math.max(17, size * 5 / 4) * REFERENCE);
            case SORTED_SET, SORTED_MAP -> (size + 1) * MAP_ENTRY;
            case SET, MAP, LINKED_SET, LINKED_MAP ->
                (size + 2) * MAP_ENTRY + (size == 0 ? 0 : array(Math.max(16, 2 * size) * REFERENCE));
            case TABLE -> (size == 0 ? 3 : 10) * MAP_ENTRY;
            case PERSISTENT_LIST -> size == 0 ? 0 : (size + 1) * MAP_ENTRY;
            case PERSISTENT_SET, PERSISTENT_MAP -> {
                temporaryBytes = Math.max(temporaryBytes, size * MAP_ENTRY);
                yield (size + 1) * MAP_ENTRY;
            }
        };
    }

    private static long ofRecord(Part record) {
        long fields = 0;
        for (int i = 0; i < record.slots.size(); i++) {
            fields += widthOf(record.child(i));
        }
        return object(fields);
    }

    private static int widthOf(Part part) {
        return UnsafeApi.arrayIndexScale(part.type.raw().arrayType());
    }

    private static long ofLeaf(Object value) {
        return switch (value) {
            case Enum<?> _, Boolean _, Byte _ -> 0;
            case Long _, Integer _, Short _ ->
                isCached(((Number) value).longValue()) ? 0 : object(value instanceof Long ? Long.BYTES : Integer.BYTES);
            case Double _, Float _, Character _ -> object(Long.BYTES);
            case String text ->
                object(REFERENCE + 6L) + (text.isEmpty() ? 0 : array((isLatin1(text) ? 1L : 2L) * text.length()));
            case byte[] array -> array(array.length);
            case BigInteger number -> object(24) + array(number.bitLength() / Byte.SIZE + 1L);
            case BigDecimal number ->
                object(24) + (number.precision() > COMPACT_DIGITS ? ofLeaf(number.unscaledValue()) : 0);
            case LocalDateTime _ -> 3 * object(Long.BYTES);
            default -> object(2L * Long.BYTES);
        };
    }

    private static boolean isCached(long number) {
        return number == (byte) number;
    }

    private static boolean isLatin1(String text) {
        int bits = 0;
        for (int i = 0; i < text.length(); i++) {
            bits |= text.charAt(i);
        }
        return bits <= 0xFF;
    }

    private static long object(long fieldBytes) {
        return (HEADER + fieldBytes + 7) & ~7L;
    }

    private static long array(long contentBytes) {
        return object(Integer.BYTES + contentBytes);
    }

    long bytes() {
        return bytes;
    }

    /** Whatever needs no more than the process uses now is accepted, so the estimate's error refuses no state that shares nothing. */
    void requireRoom(Object stateMachine) throws IOException {
        Runtime runtime = Runtime.getRuntime();
        long limit = Math.max(runtime.maxMemory() / 100 * HEAP_PERCENT, runtime.totalMemory() - runtime.freeMemory());
        synchronized (ACCEPTED) {
            long before = ACCEPTED.getOrDefault(stateMachine, 0L);
            long others = ACCEPTED.values().stream().mapToLong(Long::longValue).sum() - before;
            if (others + bytes + temporaryBytes > limit) {
                throw new IOException(
                        ("a restart would need about %d MiB for it and %d MiB for other groups, in a heap of %d MiB. A"
                            + " shared object comes back once for each reference: in %s, refer to shared records by a"
                            + " key, or raise -Xmx")
                                .formatted(
                                        (bytes + temporaryBytes) >> 20,
                                        others >> 20,
                                        runtime.maxMemory() >> 20,
                                        largestPath));
            }
            ACCEPTED.put(stateMachine, bytes);
        }
    }
}
