package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.Records;
import io.balsa.typed.internal.model.TableTypes;
import io.balsa.typed.internal.schema.Scalar;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Replaces the lists in a value by unmodifiable copies. A list is the only mutable type that the value of a table may declare. */
@SuppressWarnings("ReferenceEquality") // the same object means that nothing had to be copied
final class ImmutableValues {
    /** The getters of a record; none if its components are all scalars. */
    private static final ClassValue<MethodHandle[]> GETTERS = new ClassValue<>() {
        @Override
        protected MethodHandle[] computeValue(Class<?> type) {
            List<RecordComponent> components = List.of(type.getRecordComponents());
            if (components.stream()
                    .map(RecordComponent::getType)
                    .allMatch(each -> each.isEnum() || Scalar.of(each) != null)) {
                return new MethodHandle[0];
            }
            return components.stream()
                    .map(each -> Records.getterOf(each).asType(MethodType.genericMethodType(1)))
                    .toArray(MethodHandle[]::new);
        }
    };

    private static final Class<?> SHORT_LIST = List.of(0).getClass();
    private static final Class<?> LONG_LIST = List.of().getClass();

    private ImmutableValues() {}

    /**
     * The value itself if it cannot change, or else an equal one that cannot.
     *
     * @throws IllegalArgumentException if the constructor of a record makes a list mutable again
     */
    static @Nullable Object of(@Nullable Object value) {
        return switch (value) {
            case Record record -> ofRecord(record);
            case Optional<?> optional
            when optional.isPresent() -> {
                Object content = of(optional.get());
                yield content == optional.get() ? optional : Optional.ofNullable(content);
            }
            case Collection<?> elements -> ofCollection(elements);
            case Map<?, ?> map -> ofMap(map);
            case null, default -> value;
        };
    }

    private static Object ofRecord(Record record) {
        MethodHandle[] getters = GETTERS.get(record.getClass());
        if (getters.length == 0) {
            return record;
        }
        @Nullable Object[] components = componentsOf(record, getters);
        if (!replaceAll(components)) {
            return record;
        }
        Object copy = Records.create(record.getClass(), components);
        @Nullable Object[] kept = componentsOf(copy, getters);
        for (int i = 0; i < kept.length; i++) {
            if (kept[i] != components[i]) {
                requireUnmodifiable(record.getClass(), i, kept[i]);
            }
        }
        return copy;
    }

    /** Checks every list in a component that the constructor has replaced. */
    private static void requireUnmodifiable(Class<?> owner, int position, @Nullable Object value) {
        TableTypes.requireUnmodifiable(owner, position, value);
        Collection<?> items = switch (value) {
            case Record record -> Arrays.asList(componentsOf(record, GETTERS.get(record.getClass())));
            case Optional<?> optional -> optional.stream().toList();
            case Collection<?> elements -> elements;
            case Map<?, ?> map -> map.values();
            case null, default -> List.of();
        };
        for (Object item : items) {
            requireUnmodifiable(owner, position, item);
        }
    }

    private static @Nullable Object[] componentsOf(Object record, MethodHandle[] getters) {
        @Nullable Object[] components = new Object[getters.length];
        try {
            for (int i = 0; i < getters.length; i++) {
                components[i] = (Object) getters[i].invokeExact(record);
            }
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
        return components;
    }

    private static Object ofCollection(Collection<?> collection) {
        @Nullable Object[] elements = collection.toArray();
        boolean isChanged = replaceAll(elements);
        Class<?> type = collection.getClass();
        List<@Nullable Object> list = Arrays.asList(elements);
        if (!isChanged && (type == SHORT_LIST || type == LONG_LIST)) {
            // Copies only a list from Stream.toList(), whose contains(null) differs from a restored list's.
            return list.contains(null) ? collection : List.copyOf(collection);
        }
        if (Container.of(type) instanceof Container container && container.isPersistent()) {
            if (!isChanged) {
                return collection;
            }
            Container.requireNoComparator(collection);
            Collection<@Nullable Object> copy = container.newCollection();
            copy.addAll(list);
            return container.finish(copy);
        }
        if (collection instanceof List) {
            return list.contains(null) ? list.stream().toList() : List.copyOf(list);
        }
        return collection;
    }

    private static Object ofMap(Map<?, ?> map) {
        @Nullable Object[] values = map.values().toArray();
        if (Container.of(map.getClass()) != Container.PERSISTENT_MAP || !replaceAll(values)) {
            return map;
        }
        Map<Object, @Nullable Object> copy = new TreeMap<>(map);
        Container.requireNoComparator(map);
        Iterator<@Nullable Object> replaced = Arrays.asList(values).iterator();
        copy.replaceAll((_, _) -> replaced.next());
        return Container.PERSISTENT_MAP.finish(copy);
    }

    /** Returns whether any item was replaced. */
    private static boolean replaceAll(@Nullable Object[] items) {
        boolean isChanged = false;
        for (int i = 0; i < items.length; i++) {
            Object item = of(items[i]);
            isChanged |= item != items[i];
            items[i] = item;
        }
        return isChanged;
    }
}
