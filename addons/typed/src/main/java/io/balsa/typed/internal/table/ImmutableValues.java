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

/**
 * Keeps the values that a table holds as objects from changing. It replaces their lists by unmodifiable copies. A value that is mutable even
 * then, through a byte array or a list that its constructor makes, stays private to the table, and each read gets a copy.
 */
@SuppressWarnings("ReferenceEquality") // the same object means that nothing had to be copied
final class ImmutableValues {
    /** The getters of a record; none if its components are all immutable scalars. */
    private static final ClassValue<MethodHandle[]> GETTERS = new ClassValue<>() {
        @Override
        protected MethodHandle[] computeValue(Class<?> type) {
            List<RecordComponent> components = List.of(type.getRecordComponents());
            if (components.stream()
                    .map(RecordComponent::getType)
                    .allMatch(each -> each.isEnum() || (Scalar.of(each) != null && !each.isArray()))) {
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

    private record Private(Object value) {}

    /** @throws IllegalArgumentException if the value must be copied at each read, and a constructor would change it each time */
    static @Nullable Object toStored(@Nullable Object value) {
        Object copy = of(value);
        if (copy == value || copy == null || !isMutable(copy)) {
            return copy;
        }
        if (RowType.hashOf(of(copy)) != RowType.hashOf(copy)) {
            throw new IllegalArgumentException(
                    "a Table copies each " + copy.getClass().getSimpleName()
                            + " that it returns, but a constructor in it changes its components: only validate and"
                            + " copy there");
        }
        return new Private(copy);
    }

    static @Nullable Object fromStored(@Nullable Object stored) {
        return stored instanceof Private mutable ? of(mutable.value) : stored;
    }

    /** The value without a copy, for a caller that neither changes nor keeps it. */
    static @Nullable Object peek(@Nullable Object stored) {
        return stored instanceof Private mutable ? mutable.value : stored;
    }

    /** The value itself if it cannot change, or else an equal one that shares no mutable part with it. */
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
            case byte[] array -> array.clone();
            case null, default -> value;
        };
    }

    private static Object ofRecord(Record record) {
        MethodHandle[] getters = GETTERS.get(record.getClass());
        if (getters.length == 0) {
            return record;
        }
        @Nullable Object[] components = componentsOf(record, getters);
        return replaceAll(components) ? Records.create(record.getClass(), components) : record;
    }

    private static boolean isMutable(@Nullable Object value) {
        if (value instanceof byte[] || (!(value instanceof Record) && TableTypes.isMutableList(value))) {
            return true;
        }
        Collection<?> items = switch (value) {
            case Record record -> Arrays.asList(componentsOf(record, GETTERS.get(record.getClass())));
            case Optional<?> optional -> optional.stream().toList();
            case Collection<?> elements -> elements;
            case Map<?, ?> map -> map.values();
            case null, default -> List.of();
        };
        for (Object item : items) {
            if (isMutable(item)) {
                return true;
            }
        }
        return false;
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
