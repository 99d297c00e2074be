package io.balsa.typed.internal.state;

import io.balsa.typed.internal.model.Container;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.MutableBoolean;
import org.agrona.collections.MutableInteger;
import org.agrona.collections.MutableLong;
import org.agrona.collections.MutableReference;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a state machine that can keep data in a field beside its state, because a snapshot would leave that data out. It looks inside
 * the service's own classes. A library's class other than the known holders of data counts as a collaborator, and a byte array as a constant.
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

    /** The part of a package's name that says whose it is, such as {@code com.shop}, {@code io.github.ann} or {@code shop}. */
    private static final Pattern OWNER =
            Pattern.compile("((com|org|net|dev|edu|gov|[a-z]{2})\\.((com?|github|gitlab|balsa)\\.)?)?[^.]*");

    private static final ClassValue<List<Field>> CHANGING = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return dataFields(type).stream().filter(FieldCheck::canBeAssigned).toList();
        }
    };

    /** A value that a field of the state machine leads to, and the field that holds it, directly or in a collection. */
    private record Reached(Field holder, @Nullable Object value) {}

    private FieldCheck() {}

    /**
     * Judges the declarations, so the fields need not be initialized.
     *
     * @param base the superclass whose fields are exempt
     */
    public static void checkTypes(Class<?> machine, Class<?> base) {
        for (Field field : fieldsOf(machine, base)) {
            if (!Modifier.isFinal(field.getModifiers())) {
                throw notFinal(field, field);
            }
            if (isMutable(field.getType())) {
                throw holdsMutable(field, field, field.getType());
            }
        }
    }

    /** Judges the values, because a declared {@code List} may be a constant or not, and an interface may stand for a helper with data. */
    public static void checkValues(Object machine, Class<?> base) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        seen.add(machine);
        for (Field field : fieldsOf(machine.getClass(), base)) {
            String owner = ownerOf(field.getDeclaringClass());
            Queue<Reached> open = new ArrayDeque<>(List.of(read(field, machine)));
            for (Reached next = open.poll(); next != null; next = open.poll()) {
                if (next.value() instanceof Object value && !isConfiguration(next.holder(), value) && seen.add(value)) {
                    if (isMutable(value.getClass())) {
                        throw holdsMutable(field, next.holder(), value.getClass());
                    }
                    for (Object item : itemsOf(value)) {
                        open.add(new Reached(next.holder(), item));
                    }
                    open.addAll(checkHelper(field, value, owner));
                }
            }
        }
    }

    /** Returns what the object holds, if its class is the service's own. A lambda counts as a callback into the application. */
    private static List<Reached> checkHelper(Field field, Object helper, String owner) {
        List<Reached> held = new ArrayList<>();
        for (Class<?> type = helper.getClass(); isOwn(type, owner); type = type.getSuperclass()) {
            if (!CHANGING.get(type).isEmpty()) {
                throw notFinal(field, CHANGING.get(type).getFirst());
            }
            dataFields(type).forEach(inner -> held.add(read(inner, helper)));
        }
        return held;
    }

    /** Jars do not tell, because a shaded one holds the libraries too. */
    private static boolean isOwn(Class<?> type, String owner) {
        return type != Object.class && !type.isHidden() && ownerOf(type).equals(owner);
    }

    private static String ownerOf(Class<?> type) {
        Matcher owner = OWNER.matcher(type.getPackageName());
        return owner.lookingAt() ? owner.group() : "";
    }

    /** A record may be configuration, whose lists and arrays a parser has left mutable. */
    private static boolean isConfiguration(Field holder, Object value) {
        return holder.getDeclaringClass().isRecord()
                && isMutable(value.getClass())
                && (value instanceof Collection
                        || value instanceof Map
                        || value.getClass().isArray());
    }

    /** False for a final field, and for a private one that only the constructors of its class assign. */
    private static boolean canBeAssigned(Field field) {
        return !Modifier.isFinal(field.getModifiers())
                && (!Modifier.isPrivate(field.getModifiers())
                        || Arrays.stream(field.getDeclaringClass().getNestMembers())
                                .anyMatch(type -> assigns(type, field)));
    }

    private static boolean assigns(Class<?> type, Field field) {
        String holder = field.getDeclaringClass().getName().replace('.', '/');
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return file == null
                    || ClassFile.of().parse(file.readAllBytes()).methods().stream()
                            .filter(method -> type != field.getDeclaringClass()
                                    || !method.methodName().equalsString("<init>"))
                            .flatMap(method -> method.code().stream().flatMap(CodeModel::elementStream))
                            .anyMatch(code -> code instanceof FieldInstruction access
                                    && access.opcode() == Opcode.PUTFIELD
                                    && access.name().equalsString(field.getName())
                                    && access.owner().name().equalsString(holder));
        } catch (IOException unreadable) {
            return true;
        }
    }

    private static Reached read(Field field, Object object) {
        try {
            return new Reached(field, field.trySetAccessible() ? field.get(object) : null);
        } catch (IllegalAccessException e) {
            throw new LinkageError(field.toString(), e);
        }
    }

    private static List<Field> fieldsOf(Class<?> machine, Class<?> base) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> type = machine; type != base; type = type.getSuperclass()) {
            fields.addAll(dataFields(type));
        }
        return fields;
    }

    private static List<Field> dataFields(Class<?> type) {
        return Arrays.stream(declaredFields(type))
                .filter(field ->
                        !field.isSynthetic() && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                .toList();
    }

    /** Reflection lists no field of a class if the type of one is missing, and such a class can still run. */
    private static Field[] declaredFields(Class<?> type) {
        try {
            return type.getDeclaredFields();
        } catch (NoClassDefFoundError fieldOfAnAbsentLibrary) {
            return new Field[0];
        }
    }

    private static Collection<?> itemsOf(Object value) {
        return switch (value) {
            case Collection<?> elements -> elements;
            case Map<?, ?> map -> map.values();
            case Optional<?> optional -> optional.stream().toList();
            default -> List.of();
        };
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

    private static boolean holdsTable(Class<?> type, Set<Class<?>> seen) {
        return Container.of(type) == Container.TABLE
                || (type.isRecord()
                        && seen.add(type)
                        && Arrays.stream(declaredFields(type))
                                .anyMatch(field ->
                                        !Modifier.isStatic(field.getModifiers()) && holdsTable(field.getType(), seen)));
    }

    private static IllegalArgumentException notFinal(Field field, Field culprit) {
        return refusal(field, culprit, "is not final", "If it never changes, make it final");
    }

    private static IllegalArgumentException holdsMutable(Field field, Field culprit, Class<?> type) {
        return refusal(
                field,
                culprit,
                "holds a mutable " + type.getTypeName(),
                "If it never changes, make it immutable, as List.copyOf does");
    }

    private static IllegalArgumentException refusal(
            Field field, Field culprit, String problem, String adviceForConstants) {
        String path = culprit.equals(field)
                ? ""
                : "leads to the field %s.%s, which "
                        .formatted(culprit.getDeclaringClass().getName(), culprit.getName());
        return new IllegalArgumentException(
                ("the field %s.%s %s, and a snapshot holds only the state, so a restart would lose its changes. Move it"
                                + " into the state, or declare it transient if no result depends on its changes:"
                                + " \"transient %s %s\". %s")
                        .formatted(
                                field.getDeclaringClass().getName(),
                                field.getName(),
                                path + problem,
                                field.getType().getSimpleName(),
                                field.getName(),
                                adviceForConstants));
    }
}
