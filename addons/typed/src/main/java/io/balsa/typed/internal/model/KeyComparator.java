package io.balsa.typed.internal.model;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** The order of a table's keys: the natural one, except that records are compared component by component. */
public enum KeyComparator implements Comparator<Object> {
    INSTANCE;

    private static final MethodHandle NUMBERS =
            Records.method(MethodHandles.lookup(), "compareNumbers", int.class, long.class, long.class);
    private static final MethodHandle OBJECTS =
            Records.method(MethodHandles.lookup(), "compareNullable", int.class, Object.class, Object.class);
    private static final ClassValue<Comparator<Object>> RECORDS = new ClassCache<>() {
        @Override
        protected Comparator<Object> computeValue(Class<?> type) {
            MethodHandle[] components = Arrays.stream(type.getRecordComponents())
                    .map(KeyComparator::comparing)
                    .toArray(MethodHandle[]::new);
            return (first, second) -> compareRecords(components, first, second);
        }
    };

    @Override
    @SuppressWarnings("unchecked")
    public int compare(Object first, Object second) {
        return first instanceof Record
                ? RECORDS.get(first.getClass()).compare(first, second)
                : ((Comparable<Object>) first).compareTo(second);
    }

    private static MethodHandle comparing(RecordComponent component) {
        Class<?> type = component.getType();
        MethodHandle order = type == long.class || type == int.class || type == short.class ? NUMBERS : OBJECTS;
        MethodHandle getter = Records.getterOf(component)
                .asType(MethodType.methodType(order.type().parameterType(0), Object.class));
        return MethodHandles.filterArguments(order, 0, getter, getter);
    }

    private static int compareRecords(MethodHandle[] components, Object first, Object second) {
        try {
            int order = 0;
            for (int i = 0; order == 0 && i < components.length; i++) {
                order = (int) components[i].invokeExact(first, second);
            }
            return order;
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
    }

    static int compareNumbers(long first, long second) {
        return Long.compare(first, second);
    }

    /** The order of a component, with null first. */
    public static int compareNullable(@Nullable Object first, @Nullable Object second) {
        return first == null || second == null
                ? Boolean.compare(first != null, second != null)
                : INSTANCE.compare(first, second);
    }
}
