package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.KeyComparator;
import io.balsa.typed.internal.model.Records;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bound just before or just after all record keys that have some leading components. It equals no key.
 *
 * @param side -1 for before, 1 for after
 */
record Prefix(List<@Nullable Object> components, int side) {
    private static final ClassValue<List<Component>> DECLARED = new ClassValue<>() {
        @Override
        protected List<Component> computeValue(Class<?> type) {
            if (!type.isRecord()) {
                throw new IllegalArgumentException(
                        "prefixMap needs keys that are records, not " + type.getSimpleName() + ": use subMap");
            }
            return Arrays.stream(type.getRecordComponents())
                    .map(each -> new Component(
                            type.getSimpleName() + "." + each.getName(),
                            each.getType(),
                            MethodType.methodType(each.getType()).wrap().returnType(),
                            Records.getterOf(each).asType(MethodType.genericMethodType(1))))
                    .toList();
        }
    };

    private record Component(String name, Class<?> type, Class<?> boxed, MethodHandle getter) {
        /** Converts an integer as the assignment of a literal would. Java has no literal for a {@code short}. */
        @Nullable
        Object convert(@Nullable Object value) {
            if (value == null ? !type.isPrimitive() : boxed.isInstance(value)) {
                return value;
            }
            if (value instanceof Integer || value instanceof Short || value instanceof Byte) {
                int number = ((Number) value).intValue();
                if (boxed == Long.class) {
                    return (long) number;
                }
                if (boxed == Integer.class) {
                    return number;
                }
                if (boxed == Short.class) {
                    return narrow(number);
                }
            }
            throw new IllegalArgumentException("prefixMap got %s for %s, which has the type %s"
                    .formatted(
                            value == null ? "null" : "a " + Forms.classOf(value).getSimpleName(),
                            name,
                            type.getSimpleName()));
        }

        private short narrow(int number) {
            if (number != (short) number) {
                throw new IllegalArgumentException(
                        "prefixMap got " + number + " for " + name + ", which is outside the range of a short");
            }
            return (short) number;
        }
    }

    /** The order of keys. One of the two may be a bound. */
    static int compare(Object first, Object second) {
        if (first instanceof Prefix bound) {
            return bound.compareToKey(second);
        }
        return second instanceof Prefix bound
                ? -Integer.signum(bound.compareToKey(first))
                : KeyComparator.INSTANCE.compare(first, second);
    }

    private int compareToKey(Object key) {
        List<Component> declared = componentsOf(key.getClass());
        try {
            for (int i = 0; i < components.size(); i++) {
                Component component = declared.get(i);
                int order = KeyComparator.compareNullable(
                        component.convert(components.get(i)), (Object) component.getter.invokeExact(key));
                if (order != 0) {
                    return order;
                }
            }
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
        return side;
    }

    /** @throws IllegalArgumentException if keys of that class cannot start with these components */
    @SuppressWarnings("NullAway") // the form of a component accepts null unless it is a primitive
    void write(Class<?> type, Key out) {
        List<Component> declared = componentsOf(type);
        for (int i = 0; i < components.size(); i++) {
            Object value = declared.get(i).convert(components.get(i));
            Forms.of(type).component(i).write(value, out);
        }
        if (side > 0) {
            out.reserve(RowWriter.MAX_LENGTH - out.length);
            while (!out.isStopped) {
                out.putNumber(Long.MAX_VALUE, Long.BYTES);
            }
        }
    }

    private List<Component> componentsOf(Class<?> type) {
        List<Component> declared = DECLARED.get(type);
        if (declared.size() < components.size()) {
            throw new IllegalArgumentException("prefixMap got %d components, and %s has only %d"
                    .formatted(components.size(), type.getSimpleName(), declared.size()));
        }
        return declared;
    }
}
