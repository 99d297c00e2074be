package io.balsa.typed.internal.state;

import static io.balsa.typed.internal.model.ScalarHash.mix;

import io.balsa.api.StateInspector;
import io.balsa.typed.internal.model.ScalarHash;
import io.balsa.typed.internal.table.Footprint;
import io.balsa.typed.internal.table.PageScan;
import io.balsa.typed.internal.table.Tables;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The hash of a state: the sum of one term for each value in it. A term depends on the value's <i>place</i>, a hash of the positions on the
 * path from the root. So the hash depends on iteration order, but its terms can be added in any order and by different threads. A
 * table maintains the hash of its rows, and adds one term.
 */
public final class StateHash implements StateInspector.PendingHash {
    static final long ROOT = 1;

    /** Part of the format. Raise it with any change to the hash function. */
    private static final int VERSION = 1;

    /** A rough heap size of a value, with its share of a collection. */
    private static final int VALUE_BYTES = 32;
    /** So much is hashed faster than it is handed to another thread. */
    private static final int INLINE_BYTES = 256 * 1024;
    /** The shortest string, collection or subtree that is worth deferring, in characters, items or bytes. */
    private static final int LEAST_DEFERRED = 4096;

    /** The collections that behave unlike those that a codec creates. Null unless this hash is for a snapshot. */
    final @Nullable Set<String> unusual;
    /** The values that are too large to hold twice, by their place. */
    final Map<Long, Large> large = new LinkedHashMap<>();
    /** Whether every table that is stored as pages counts as one of those. */
    boolean arePagesLarge;

    private final List<Runnable> deferred = new ArrayList<>();
    private final long largeBytes;
    private boolean defers;
    /** Within an immutable subtree: the size at which the rest of it is deferred. */
    private long defersFromBytes = Long.MAX_VALUE;

    private BooleanSupplier isOutOfTime = () -> false;
    private long timeCheckedAtBytes;
    private boolean isAbandoned;
    private long bytes;
    private long sum;

    record Large(Part part, Object value) {}

    StateHash(@Nullable Set<String> unusual, long largeBytes) {
        this.unusual = unusual;
        this.largeBytes = largeBytes;
    }

    /** As {@link StateInspector#hashFormat}; never 0. */
    public static long formatOf(Part root) {
        return mix(VERSION, ScalarHash.ofText(root.layout())) | 1;
    }

    /** As {@link StateInspector#beginHash}. */
    public static StateHash beginUntil(Part root, @Nullable Object state, BooleanSupplier isOutOfTime) {
        StateHash hash = new StateHash(null, Long.MAX_VALUE);
        hash.isOutOfTime = isOutOfTime;
        return hash.addDeferring(root, state);
    }

    /** As {@link #beginUntil}, without a time limit. */
    public static StateHash begin(Part root, @Nullable Object state) {
        return beginUntil(root, state, () -> false);
    }

    StateHash addDeferring(Part root, @Nullable Object state) {
        defers = true;
        add(root, state, ROOT);
        defers = false;
        if (isAbandoned) {
            deferred.clear();
        }
        return this;
    }

    private boolean hasTime() {
        if (defers && !isAbandoned && bytes - timeCheckedAtBytes > INLINE_BYTES) {
            timeCheckedAtBytes = bytes;
            isAbandoned = isOutOfTime.getAsBoolean();
        }
        return !isAbandoned;
    }

    @Override
    public boolean isDone() {
        return deferred.isEmpty();
    }

    @Override
    public long finish() {
        if (isAbandoned) {
            return 0;
        }
        deferred.forEach(Runnable::run);
        deferred.clear();
        return sum == 0 ? 1 : sum;
    }

    static long placeOf(long parent, int position) {
        return mix(parent, position);
    }

    void add(Part part, @Nullable Object value, long place) {
        if (value == null) {
            // JSON reads a null Optional as an empty one, which adds no term.
            sum += part.kind == Part.Kind.OPTIONAL ? 0 : place;
        } else if (part.kind == Part.Kind.LEAF) {
            addLeaf(value, place);
        } else if (bytes > defersFromBytes) {
            deferred.add(() -> add(part, value, place));
        } else if (defers && part.isImmutable && defersFromBytes == Long.MAX_VALUE) {
            defersFromBytes = Math.max(INLINE_BYTES, bytes + LEAST_DEFERRED);
            addComposite(part, value, place);
            defersFromBytes = Long.MAX_VALUE;
        } else {
            addComposite(part, value, place);
        }
    }

    /** The term of a composite value itself, which distinguishes an empty one from null and from one of another type. */
    void addPresence(Part part, long place) {
        if (part.kind != Part.Kind.OPTIONAL) {
            sum += mix(~place, 0);
        }
    }

    private void addComposite(Part part, Object value, long place) {
        long before = bytes;
        addPresence(part, place);
        if (part.kind == Part.Kind.SEALED) {
            int variant = part.variantOf(value);
            add(part.child(variant), value, placeOf(place, variant));
        } else if (part.kind == Part.Kind.RECORD) {
            bytes += VALUE_BYTES;
            for (int i = 0; i < part.slots.size(); i++) {
                if (!part.ignores(i)) {
                    add(part.child(i), part.component(value, i), placeOf(place, i));
                }
            }
        } else if (part.isTable()) {
            addRows(Tables.hashOf(value), place);
            bytes += VALUE_BYTES + (largeBytes == Long.MAX_VALUE ? 0 : bytesOfRows(part, (Map<?, ?>) value));
        } else {
            addContainer(part, value, place);
        }
        if (bytes - before > largeBytes) {
            large.put(place, new Large(part, value));
        }
    }

    /** The term of a table's rows, given the sum of their hashes. */
    void addRows(long rowHashes, long place) {
        sum += mix(place, rowHashes);
    }

    /** Visits only the rows that are objects, and none if the table is known to be large. */
    private long bytesOfRows(Part part, Map<?, ?> table) {
        if (arePagesLarge && PageScan.suits(table)) {
            return largeBytes + 1;
        }
        long least = 2L * VALUE_BYTES * table.size();
        if (least > largeBytes) {
            return least;
        }
        StateHash objects = new StateHash(null, Long.MAX_VALUE);
        Footprint pages = new Footprint(Integer.BYTES, (item, position) -> {
            if (objects.bytes <= largeBytes) {
                objects.add(part.child(position), item, ROOT);
            }
        });
        pages.add(table);
        return Math.max(least, pages.bytes() + objects.bytes);
    }

    private void addContainer(Part part, Object value, long place) {
        bytes += VALUE_BYTES;
        noteIfUnusual(part, value);
        if (defers
                && part.hasImmutableItems
                && part.itemCount(value) >= LEAST_DEFERRED
                && !part.child(0).type.raw().isPrimitive()) {
            Iterator<?> items = part.isImmutable ? part.items(value) : copyOfItems(part, value);
            deferred.add(() -> addItems(part, items, place));
        } else {
            addItems(part, part.items(value), place);
        }
    }

    void noteIfUnusual(Part part, Object value) {
        if (unusual != null && CollectionClasses.describeIfUnusual(part, value) instanceof String description) {
            unusual.add(part.path + " holds a " + description);
        }
    }

    private Iterator<?> copyOfItems(Part part, Object value) {
        List<@Nullable Object> copy = new ArrayList<>(part.itemCount(value));
        for (Iterator<?> items = part.items(value); items.hasNext() && hasTime(); bytes += VALUE_BYTES) {
            copy.add(items.next());
        }
        return copy.iterator();
    }

    private void addItems(Part part, Iterator<?> items, long place) {
        for (int i = 0; items.hasNext() && hasTime(); i++) {
            add(part.child(i), items.next(), placeOf(place, i));
        }
    }

    private void addLeaf(Object value, long place) {
        int length = value instanceof String text ? text.length() : 0;
        if (defers && length >= LEAST_DEFERRED) {
            deferred.add(() -> addLeaf(value, place));
        } else {
            bytes += VALUE_BYTES + (long) (value instanceof byte[] array ? array.length : length);
            sum += mix(~place, ScalarHash.of(value));
        }
    }
}
