package io.balsa.typed.internal.state;

import io.balsa.typed.internal.model.Container;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.MutableBoolean;
import org.agrona.collections.MutableInteger;
import org.agrona.collections.MutableLong;
import org.agrona.collections.MutableReference;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a state machine that can keep data in a field beside its state, because a snapshot would leave that data out. A final field of
 * any other class than the known holders of data counts as configuration or a collaborator, and a byte array as a constant.
 */
public final class FieldCheck {
    private static final List<Class<?>> HOLDERS = List.of(
            Queue.class,
            BitSet.class,
            StringBuilder.class,
            StringBuffer.class,
            RandomGenerator.class,
            Buffer.class,
            MutableDirectBuffer.class,
            MutableBoolean.class,
            MutableInteger.class,
            MutableLong.class,
            MutableReference.class);

    private FieldCheck() {}

    /**
     * Judges the declarations, so the fields need not be initialized.
     *
     * @param base the superclass whose fields are exempt
     */
    public static void checkTypes(Class<?> machine, Class<?> base) {
        for (Field field : fieldsOf(machine, base)) {
            if (!Modifier.isFinal(field.getModifiers())) {
                throw refusal(field, "is not final", "If it never changes, make it final");
            }
            if (isMutable(field.getType())) {
                throw holdsMutable(field, field.getType());
            }
        }
    }

    /** Judges the values, because a declared {@code List} may be a constant or not. */
    public static void checkValues(Object machine, Class<?> base) {
        for (Field field : fieldsOf(machine.getClass(), base)) {
            try {
                if (field.trySetAccessible() && findMutable(field.get(machine)) instanceof Class<?> type) {
                    throw holdsMutable(field, type);
                }
            } catch (IllegalAccessException e) {
                throw new LinkageError(field.toString(), e);
            }
        }
    }

    private static List<Field> fieldsOf(Class<?> machine, Class<?> base) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> type = machine; type != base; type = type.getSuperclass()) {
            Arrays.stream(declaredFields(type))
                    .filter(field -> !field.isSynthetic()
                            && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                    .forEach(fields::add);
        }
        return fields;
    }

    /** Reflection lists no field of a class if the type of one is missing, and such a class can still run. */
    private static Field[] declaredFields(Class<?> type) {
        try {
            return type.getDeclaredFields();
        } catch (NoClassDefFoundError fieldOfAnAbsentLibrary) {
            return new Field[0];
        }
    }

    private static @Nullable Class<?> findMutable(@Nullable Object value) {
        if (value == null) {
            return null;
        }
        if (isMutable(value.getClass())) {
            return value.getClass();
        }
        Collection<?> items = switch (value) {
            case Collection<?> elements -> elements;
            case Map<?, ?> map -> map.values();
            case Optional<?> optional -> optional.stream().toList();
            default -> List.of();
        };
        for (Object item : items) {
            if (findMutable(item) instanceof Class<?> type) {
                return type;
            }
        }
        return null;
    }

    private static boolean isMutable(Class<?> type) {
        if (type.isArray()) {
            return type != byte[].class;
        }
        if (type.getPackageName().equals("java.util.concurrent.atomic")
                || HOLDERS.stream().anyMatch(holder -> holder.isAssignableFrom(type))) {
            return true;
        }
        if (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)) {
            return !Modifier.isAbstract(type.getModifiers()) && !CollectionClasses.isReadOnly(type);
        }
        return holdsTable(type, new HashSet<>());
    }

    /** Any other record may be configuration, whose lists a parser has left mutable. */
    private static boolean holdsTable(Class<?> type, Set<Class<?>> seen) {
        return Container.of(type) == Container.TABLE
                || (type.isRecord()
                        && seen.add(type)
                        && Arrays.stream(declaredFields(type))
                                .anyMatch(field ->
                                        !Modifier.isStatic(field.getModifiers()) && holdsTable(field.getType(), seen)));
    }

    private static IllegalArgumentException holdsMutable(Field field, Class<?> type) {
        return refusal(
                field,
                "holds a mutable " + type.getTypeName(),
                "If it never changes, make it immutable, as List.copyOf does");
    }

    private static IllegalArgumentException refusal(Field field, String problem, String adviceForConstants) {
        return new IllegalArgumentException(
                ("the field %s.%s %s, and a snapshot holds only the state, so a restart would lose its changes. Move it"
                                + " into the state, or declare it transient if no result depends on its changes:"
                                + " \"transient %s %s\". %s")
                        .formatted(
                                field.getDeclaringClass().getName(),
                                field.getName(),
                                problem,
                                field.getType().getSimpleName(),
                                field.getName(),
                                adviceForConstants));
    }
}
