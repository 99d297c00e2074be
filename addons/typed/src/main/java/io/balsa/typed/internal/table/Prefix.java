package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.ClassCache;
import io.balsa.typed.internal.model.KeyComparator;
import io.balsa.typed.internal.model.Records;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The leading components of a record key. As a bound of a range, it equals every key that starts with them. Immutable. */
final class Prefix {
    private static final MethodHandle NUMBERS = step("compareNumber", long.class);
    private static final MethodHandle OBJECTS = step("compareObject", Object.class);
    private static final MethodHandle UNTYPED = step("compareUntyped", Object.class);

    private static final ClassValue<KeyType> TYPES = new ClassCache<>() {
        @Override
        protected KeyType computeValue(Class<?> type) {
            if (!type.isRecord()) {
                throw new IllegalArgumentException(
                        "prefixMap needs keys that are records, not " + type.getSimpleName() + ": use subMap");
            }
            return new KeyType(type);
        }
    };

    private final @Nullable Object[] values;
    /** What the values were converted for; null if the table was empty. */
    private final @Nullable KeyType keyType;

    /**
     * @param values which it keeps, and converts in place
     * @param keyClass null if it is not known yet
     * @throws IllegalArgumentException if keys of that class cannot start with these values
     */
    Prefix(@Nullable Object[] values, @Nullable Class<?> keyClass) {
        this.values = values;
        keyType = keyClass == null ? null : TYPES.get(keyClass);
        if (keyType != null) {
            keyType.convert(values);
        }
    }

    /** This prefix, converted for a class of keys. */
    Prefix of(Class<?> keyClass) {
        return keyType != null && keyType.type == keyClass ? this : new Prefix(values.clone(), keyClass);
    }

    /** Whether only a key shows the type of some component, because it is declared as a type variable. */
    boolean needsKeyToCheck() {
        return keyType != null && keyType.hasUntyped;
    }

    /** The order of keys. One of the two may be a prefix. */
    static int compare(Object first, Object second) {
        if (first instanceof Prefix prefix) {
            return -prefix.of(second.getClass()).orderOf(second);
        }
        return second instanceof Prefix prefix
                ? prefix.of(first.getClass()).orderOf(first)
                : KeyComparator.INSTANCE.compare(first, second);
    }

    private int orderOf(Object key) {
        try {
            return Integer.signum((int) Objects.requireNonNull(keyType).order.invokeExact(this, key));
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
    }

    /** The start of the keys' bytes. The class of the keys must be known. */
    @SuppressWarnings("NullAway") // the form of a component accepts null unless it is a primitive
    void write(RowWriter out) {
        for (int i = 0; i < values.length; i++) {
            keyType.components[i].form.write(values[i], out);
        }
    }

    private static MethodHandle step(String name, Class<?> stored) {
        return Records.method(MethodHandles.lookup(), name, int.class, int.class, int.class, Prefix.class, stored);
    }

    /** The order of a key's components up to this one. @param order of those before it */
    static int compareNumber(int at, int order, Prefix prefix, long stored) {
        return order != 0 || at >= prefix.values.length
                ? order
                : Long.compare(stored, ((Number) Objects.requireNonNull(prefix.values[at])).longValue());
    }

    static int compareObject(int at, int order, Prefix prefix, @Nullable Object stored) {
        return order != 0 || at >= prefix.values.length
                ? order
                : KeyComparator.compareNullable(stored, prefix.values[at]);
    }

    static int compareUntyped(int at, int order, Prefix prefix, @Nullable Object stored) {
        if (order != 0 || at >= prefix.values.length || stored == null) {
            return compareObject(at, order, prefix, stored);
        }
        Component component = Objects.requireNonNull(prefix.keyType).components[at];
        try {
            return KeyComparator.compareNullable(stored, component.asNumber(prefix.values[at], stored.getClass()));
        } catch (ClassCastException e) {
            throw component.refusal(prefix.values[at], Forms.classOf(stored));
        }
    }

    /** A class of keys. */
    private static final class KeyType {
        final Class<?> type;
        final Component[] components;
        final boolean hasUntyped;
        /** {@code (Prefix, Object)int}: the order of a key against a prefix. One handle, so that the JIT compiles it for this class. */
        final MethodHandle order;

        KeyType(Class<?> type) {
            this.type = type;
            RecordComponent[] declared = type.getRecordComponents();
            components = new Component[declared.length];
            MethodHandle composed = MethodHandles.empty(MethodType.methodType(int.class, Prefix.class, Object.class));
            boolean anyUntyped = false;
            for (int i = 0; i < declared.length; i++) {
                Class<?> each = declared[i].getType();
                components[i] = new Component(
                        type.getSimpleName() + "." + declared[i].getName(),
                        each,
                        MethodType.methodType(each).wrap().returnType(),
                        Forms.of(type).component(i));
                composed = MethodHandles.foldArguments(comparing(declared[i], i), composed);
                anyUntyped |= Forms.isTagged(each);
            }
            order = composed;
            hasUntyped = anyUntyped;
        }

        /** {@code (int, Prefix, Object)int} */
        private static MethodHandle comparing(RecordComponent component, int at) {
            Class<?> type = component.getType();
            MethodHandle step = type == long.class || type == int.class || type == short.class
                    ? NUMBERS
                    : Forms.isTagged(type) ? UNTYPED : OBJECTS;
            MethodHandle getter = Records.getterOf(component)
                    .asType(MethodType.methodType(step.type().lastParameterType(), Object.class));
            return MethodHandles.filterArguments(MethodHandles.insertArguments(step, 0, at), 2, getter);
        }

        void convert(@Nullable Object[] values) {
            if (components.length < values.length) {
                throw new IllegalArgumentException("prefixMap got %d components, and %s has only %d"
                        .formatted(values.length, type.getSimpleName(), components.length));
            }
            for (int i = 0; i < values.length; i++) {
                if (!components[i].accepts(values[i])) {
                    values[i] = components[i].convert(values[i]);
                }
            }
        }
    }

    private record Component(String name, Class<?> type, Class<?> boxed, Form form) {
        boolean accepts(@Nullable Object value) {
            return value == null ? !type.isPrimitive() : boxed.isInstance(value);
        }

        @Nullable
        Object convert(@Nullable Object value) {
            Object converted = asNumber(value, boxed);
            if (!accepts(converted)) {
                throw refusal(value, type);
            }
            return converted;
        }

        /** Converts an integer as the assignment of a literal would, and nothing else. Java has no literal for a {@code short}. */
        @Nullable
        Object asNumber(@Nullable Object value, Class<?> box) {
            if (value instanceof Integer || value instanceof Short || value instanceof Byte) {
                int number = ((Number) value).intValue();
                if (box == Long.class) {
                    return (long) number;
                }
                if (box == Integer.class) {
                    return number;
                }
                if (box == Short.class) {
                    return narrow(number);
                }
            }
            return value;
        }

        IllegalArgumentException refusal(@Nullable Object value, Class<?> expected) {
            return new IllegalArgumentException("prefixMap got %s for %s, which has the type %s"
                    .formatted(
                            value == null ? "null" : "a " + Forms.classOf(value).getSimpleName(),
                            name,
                            expected.getSimpleName()));
        }

        private short narrow(int number) {
            if (number != (short) number) {
                throw new IllegalArgumentException(
                        "prefixMap got " + number + " for " + name + ", which is outside the range of a short");
            }
            return (short) number;
        }
    }
}
