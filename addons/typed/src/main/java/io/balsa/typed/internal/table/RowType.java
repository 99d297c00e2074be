package io.balsa.typed.internal.table;

import static io.balsa.typed.internal.model.ScalarHash.mix;

import io.balsa.typed.internal.model.ClassCache;
import io.balsa.typed.internal.model.Records;
import io.balsa.typed.internal.model.ScalarHash;
import io.balsa.typed.internal.model.StoredNames;
import io.balsa.typed.internal.schema.Scalar;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Hashes keys and values by their runtime classes, because a table does not know its declared types. Values that a codec stores alike have
 * the same hash. A change of this function needs a new {@link #VERSION}, and a new layout in {@code architecture/internals/table-format.md}.
 */
public final class RowType {
    public static final long ABSENT = 0xA0761D6478BD642FL;

    private static final int VERSION = 1;
    private static final MethodHandle TO_BITS =
            Records.method(MethodHandles.lookup(), "toBits", long.class, double.class);
    private static final MethodHandle HASH = Records.method(MethodHandles.lookup(), "hashOf", long.class, Object.class);
    static final MethodHandle MIX = Records.method(MethodHandles.lookup(), "mixIn", long.class, long.class, long.class);
    private static final ClassValue<RowType> TYPES = new ClassCache<>() {
        @Override
        protected RowType computeValue(Class<?> type) {
            return new RowType(type);
        }
    };

    private final long seed;
    private final boolean isScalar;
    /** {@code (Object)long}, for a record: the hash of its components before the first that can hold a record. */
    private final MethodHandle hasher;
    /** Likewise for each later one. Composed handles take a stack frame for each component, which a deep row would multiply. */
    private final MethodHandle[] rest;

    private RowType(Class<?> type) {
        seed = seedOf(type);
        isScalar = Scalar.of(type) != null;
        List<RecordComponent> stored = Arrays.stream(
                        type.isRecord() ? type.getRecordComponents() : new RecordComponent[0])
                .filter(component -> !StoredNames.isIgnored(component))
                .toList();
        int flat = (int) stored.stream()
                .map(RecordComponent::getType)
                .takeWhile(each -> each.isEnum() || Scalar.of(each) != null)
                .count();
        List<MethodHandle> components = stored.stream()
                .map(Records::getterOf)
                .map(getter -> getter.type().returnType().isPrimitive()
                        ? toNumber(getter)
                        : MethodHandles.filterReturnValue(
                                getter.asType(getter.type().generic()), HASH))
                .toList();
        MethodHandle composed = MethodHandles.dropArguments(MethodHandles.constant(long.class, seed), 0, Object.class);
        for (MethodHandle component : components.subList(0, flat)) {
            composed = MethodHandles.foldArguments(MethodHandles.filterArguments(MIX, 1, component), composed);
        }
        hasher = composed;
        rest = components.stream().skip(flat).toArray(MethodHandle[]::new);
    }

    /** Distinguishes the types that a sealed interface permits. Part of the hash format. */
    public static long seedOf(Class<?> type) {
        boolean isVariant = (type.isRecord() || type.isEnum())
                && Arrays.stream(type.getInterfaces()).anyMatch(Class::isSealed);
        return mix(VERSION, isVariant ? ScalarHash.ofText(StoredNames.of(type)) : 0);
    }

    /** Makes the getter of a primitive return a {@code long}, which is its hash and also what a page holds. */
    static MethodHandle toNumber(MethodHandle getter) {
        return isFloating(getter.type().returnType())
                ? MethodHandles.filterReturnValue(returning(double.class, getter), TO_BITS)
                : returning(long.class, getter);
    }

    static MethodHandle returning(Class<?> primitive, MethodHandle handle) {
        return MethodHandles.explicitCastArguments(handle, handle.type().changeReturnType(primitive));
    }

    static boolean isFloating(Class<?> type) {
        return type == double.class || type == float.class;
    }

    static long toBits(double number) {
        return Double.doubleToLongBits(number);
    }

    static long mixIn(long hash, long component) {
        return mix(hash, component);
    }

    /** Not linear in either argument, so that swapping the values of two rows changes their sum. */
    public static long hashOfRow(long keyHash, long valueHash) {
        return mix(mix(0, keyHash), valueHash);
    }

    @SuppressWarnings("EnumOrdinal") // the hash format covers the order of the constants
    static long hashOf(@Nullable Object value) {
        return switch (value) {
            case null -> ABSENT;
            case Long number -> number;
            case String text -> ScalarHash.ofText(text);
            case Record _ -> TYPES.get(value.getClass()).hashOfRecord(value);
            case Enum<?> constant -> mix(TYPES.get(constant.getDeclaringClass()).seed, constant.ordinal());
            case Character character -> character;
            // JSON reads a null Optional as an empty one.
            case Optional<?> optional -> optional.isEmpty() ? ABSENT : mix(1, hashOf(optional.get()));
            case Collection<?> elements -> hashOfAll(elements);
            case Map<?, ?> map -> hashOfRow(hashOfAll(map.keySet()), hashOfAll(map.values()));
            // Only an application's own codec supports other classes, and it does not use this hash.
            default -> TYPES.get(value.getClass()).isScalar ? ScalarHash.of(value) : 0;
        };
    }

    private static long hashOfAll(Collection<?> elements) {
        long hash = elements.size();
        for (Object element : elements) {
            hash = mix(hash, hashOf(element));
        }
        return hash;
    }

    private long hashOfRecord(Object record) {
        try {
            long hash = (long) hasher.invokeExact(record);
            for (MethodHandle component : rest) {
                hash = mix(hash, (long) component.invokeExact(record));
            }
            return hash;
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
    }
}
