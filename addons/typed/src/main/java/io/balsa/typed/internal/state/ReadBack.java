package io.balsa.typed.internal.state;

import io.balsa.typed.internal.model.DefaultValue;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares what a snapshot restores with the state that it was taken of. A state that is too large to hold twice is decoded piece by piece,
 * and the constructors of its large records are tried on the original components instead.
 */
public final class ReadBack {
    private final Part root;
    private final Set<String> unusual = new TreeSet<>();
    private final Set<String> unusualRestored = new TreeSet<>();
    private final StateHash written;
    private final StateHash restored = new StateHash(unusualRestored, Long.MAX_VALUE);
    final RestoredSize size = new RestoredSize();
    /** By place. They are measured on the original pages, so that reading them back need not build any. */
    private final Map<Long, RestoredSize> largeTables = new HashMap<>();

    private final boolean omitsIgnored;
    private @Nullable StateHash original;
    private @Nullable String alias;

    /**
     * @param largeBytes the estimated heap size up to which a value is decoded whole
     * @param omitsIgnored whether the codec leaves out the components that JSON ignores
     */
    public ReadBack(Part root, long largeBytes, boolean omitsIgnored) {
        this.omitsIgnored = omitsIgnored;
        this.root = root;
        this.written = new StateHash(unusual, largeBytes);
    }

    /** Verifies the pages of tables without keeping them, even if they would fit: the collector would pause the node to move the copies. */
    public void streamPages() {
        written.arePagesLarge = true;
    }

    /** Notes the state itself, if a copy of it is written, while it cannot change. */
    public void expectCopyOf(Object state) {
        original = new StateHash(unusual, Long.MAX_VALUE).addDeferring(root, state);
        alias = Aliases.find(root, state);
    }

    /** Notes the value that is about to be written, while it cannot change. */
    public void expect(Object value) throws IOException {
        written.add(root, value, StateHash.ROOT);
        if (original == null) {
            alias = Aliases.find(root, value);
        }
        for (Map.Entry<Long, StateHash.Large> entry : written.large.entrySet()) {
            StateHash.Large large = entry.getValue();
            if (large.part().isTable()) {
                RestoredSize table = new RestoredSize();
                table.add(large.part(), large.value());
                largeTables.put(entry.getKey(), table);
            } else if (large.part().kind == Part.Kind.RECORD) {
                tryConstructor(large.part(), large.value());
            } else {
                KeyCheck.checkOriginal(large.part(), large.value());
            }
        }
    }

    /** Whether the value to be written equals the state, if it is a copy. */
    public boolean isFaithful() {
        return original == null || original.finish() == written.finish();
    }

    public boolean isLarge() {
        return !written.large.isEmpty();
    }

    /** Whether the state holds a mutable object twice, or a collection that comes back different unless a constructor rebuilds it. */
    public boolean isSuspect() {
        return alias != null || !unusual.isEmpty();
    }

    @SuppressWarnings("ReferenceEquality")
    private void tryConstructor(Part part, Object record) throws IOException {
        Object rebuilt = rebuild(part, record);
        for (int i = 0; i < part.slots.size(); i++) {
            Object before = part.component(record, i);
            Object after = part.component(rebuilt, i);
            if (before != after && !part.ignores(i)) {
                requireEqual(StateHash.begin(part.child(i), before), StateHash.begin(part.child(i), after));
                if (after != null) {
                    restored.noteIfUnusual(part.child(i), after);
                }
            }
        }
    }

    private Object rebuild(Part part, Object record) throws IOException {
        Class<?> type = part.type.raw();
        List<@Nullable Object> components = new ArrayList<>();
        for (int i = 0; i < part.slots.size(); i++) {
            components.add(omitsIgnored && part.ignores(i) ? absent(part, i) : part.component(record, i));
        }
        try {
            Constructor<?> canonical = type.getDeclaredConstructor(Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new));
            canonical.setAccessible(true);
            return canonical.newInstance(components.toArray());
        } catch (ReflectiveOperationException e) {
            throw new IOException(
                    "the constructor of " + type.getSimpleName() + " rejects the state: " + e.getCause(), e);
        }
    }

    /** What a constructor gets for a component that was not written. */
    private static @Nullable Object absent(Part record, int position) {
        Class<?> type = record.child(position).type.raw();
        if (record.slots.get(position).absent() instanceof DefaultValue value) {
            return value.create();
        }
        return type.isPrimitive() ? Array.get(Array.newInstance(type, 1), 0) : null;
    }

    /** After a comparison: throws unless that state, and those of the other state machines in this process, fit the heap. */
    public void requireRoom(Object stateMachine) throws IOException {
        size.requireRoom(stateMachine);
    }

    /** Compares a state that was decoded whole. */
    public void compare(Object decoded) throws IOException {
        restored.add(root, decoded, StateHash.ROOT);
        size.add(root, decoded);
        requireSame();
    }

    /** Throws unless a copy, which the constructors of its records have built, equals the expected value. */
    public void requireSameHash(Object copy) throws IOException {
        requireEqual(written, StateHash.begin(root, copy));
    }

    /** Compares a large state. */
    public void compareInPieces(PartReader reader) throws IOException {
        read(reader, root, StateHash.ROOT);
        reader.expectEnd();
        requireSame();
    }

    private void read(PartReader reader, Part part, long place) {
        if (!written.large.containsKey(place) || !readItems(reader, part, place)) {
            readWhole(reader, part, place);
        }
    }

    private @Nullable Object readWhole(PartReader reader, Part part, long place) {
        Object value = reader.read(part);
        restored.add(part, value, place);
        size.add(part, value);
        return value;
    }

    private boolean readItems(PartReader reader, Part part, long place) {
        if (part.isTable()) {
            restored.addPresence(part, place);
            restored.addRows(reader.hashRows(part), place);
            size.addAll(Objects.requireNonNull(largeTables.get(place)));
            return true;
        }
        KeyCheck keys = KeyCheck.of(part, omitsIgnored);
        BitSet present = new BitSet();
        boolean isRead = reader.readItems(part, position -> {
            present.set(position);
            if (part.ignores(position)) {
                size.add(part.child(position), reader.read(part.child(position)));
            } else if (keys != null && keys.isKey(position)) {
                keys.check(readWhole(reader, part.child(position), StateHash.placeOf(place, position)));
            } else {
                read(reader, part.child(position), StateHash.placeOf(place, position));
            }
        });
        if (!isRead) {
            return false;
        }
        size.addWithoutItems(part, present.length());
        restored.addPresence(part, place);
        for (int i = 0; i < part.slots.size(); i++) {
            if (!present.get(i) && !part.ignores(i)) {
                DefaultValue absent = part.slots.get(i).absent();
                restored.add(part.child(i), absent == null ? null : absent.create(), StateHash.placeOf(place, i));
            }
        }
        return true;
    }

    private void requireSame() throws IOException {
        if (alias != null) {
            throw new IOException(alias);
        }
        unusual.removeAll(unusualRestored);
        if (!unusual.isEmpty()) {
            throw new IOException(String.join(", and ", unusual)
                    + ", which would come back as a plain collection of the declared type, and behave differently."
                    + " Use a plain collection and declare its class, or rebuild this one in the record's constructor");
        }
        requireEqual(written, restored);
    }

    private static void requireEqual(StateHash before, StateHash after) throws IOException {
        if (before.finish() != after.finish()) {
            throw new IOException("it decodes to a different state. Look for a record whose constructor or accessor"
                    + " changes a component, and for an element that was changed while it was in a set");
        }
    }
}
