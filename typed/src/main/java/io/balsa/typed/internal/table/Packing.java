package io.balsa.typed.internal.table;

import static java.lang.invoke.MethodType.methodType;

import io.balsa.typed.internal.model.Records;
import io.balsa.typed.internal.model.ScalarHash;
import io.balsa.typed.internal.model.StoredNames;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stores a record of primitives, or a boxed primitive, in an array of longs: one cell for each component. Immutable. */
final class Packing {
    /** A wider record is cheaper to refer to than to move and rebuild. */
    private static final int MAX_WIDTH = 16;

    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();
    private static final MethodHandle GET =
            Records.method(LOOKUP, "get", long.class, int.class, long[].class, int.class);
    private static final MethodHandle SET = MethodHandles.arrayElementSetter(long[].class);
    private static final MethodHandle TO_BITS = Records.method(LOOKUP, "toBits", long.class, double.class);
    private static final MethodHandle FROM_BITS = Records.method(LOOKUP, "fromBits", double.class, long.class);
    private static final MethodType READER = methodType(Object.class, long[].class, int.class);
    private static final Packing NONE = new Packing(Void.class, List.of(), MethodHandles.zero(Object.class));
    private static final ClassValue<Packing> PACKINGS = new ClassValue<>() {
        @Override
        protected Packing computeValue(Class<?> type) {
            return create(type);
        }
    };

    /** The cells of one value; 0 if values cannot be packed. */
    final int width;

    private final Class<?> type;
    private final boolean isRecord;
    private final long seed;
    /** {@code (long[], int)Object}. */
    private final MethodHandle reader;
    /** {@code (long[], Object)void}: writes the value, and after it the value that the reader makes of those cells. */
    private final MethodHandle writer;

    private Packing(Class<?> type, List<MethodHandle> getters, MethodHandle constructor) {
        this.type = type;
        width = getters.size();
        isRecord = type.isRecord();
        seed = RowType.seedOf(type);
        reader = composeReader(constructor);
        MethodHandle again = MethodHandles.permuteArguments(
                MethodHandles.filterArguments(
                        composeWriter(getters, width), 1, MethodHandles.insertArguments(reader, 1, 0)),
                methodType(void.class, long[].class, Object.class),
                0,
                0);
        writer = MethodHandles.foldArguments(again, composeWriter(getters, 0));
    }

    static Packing forValuesLike(@Nullable Object value) {
        return value == null ? NONE : PACKINGS.get(value.getClass());
    }

    static int widthOf(Class<?> type) {
        return PACKINGS.get(type).width;
    }

    private static Packing create(Class<?> type) {
        Class<?> primitive = methodType(type).unwrap().returnType();
        if (primitive.isPrimitive()) {
            MethodHandle identity = MethodHandles.identity(primitive);
            return new Packing(
                    type,
                    List.of(identity.asType(methodType(primitive, type)).asType(methodType(primitive, Object.class))),
                    identity);
        }
        List<RecordComponent> components = type.isRecord() ? List.of(type.getRecordComponents()) : List.of();
        boolean fits = !components.isEmpty()
                && components.size() <= MAX_WIDTH
                && components.stream().allMatch(each -> each.getType().isPrimitive() && !StoredNames.isIgnored(each));
        return fits
                ? new Packing(type, components.stream().map(Records::getterOf).toList(), Records.constructorOf(type))
                : NONE;
    }

    private static MethodHandle composeReader(MethodHandle constructor) {
        int count = constructor.type().parameterCount();
        MethodHandle composed = MethodHandles.dropArguments(constructor, count, READER.parameterList());
        for (int i = count - 1; i >= 0; i--) {
            Class<?> component = constructor.type().parameterType(i);
            MethodHandle cell = MethodHandles.insertArguments(GET, 0, i);
            MethodHandle number = isFloating(component) ? MethodHandles.filterReturnValue(cell, FROM_BITS) : cell;
            composed = MethodHandles.foldArguments(composed, i, returning(component, number));
        }
        return composed.asType(READER);
    }

    private static MethodHandle composeWriter(List<MethodHandle> getters, int offset) {
        MethodHandle composed = MethodHandles.empty(methodType(void.class, long[].class, Object.class));
        for (int i = 0; i < getters.size(); i++) {
            composed = MethodHandles.foldArguments(
                    composed,
                    MethodHandles.filterArguments(
                            MethodHandles.insertArguments(SET, 1, offset + i), 1, toCell(getters.get(i))));
        }
        return composed;
    }

    /** Makes the getter of a primitive return its cell, which is also its hash. */
    static MethodHandle toCell(MethodHandle getter) {
        return isFloating(getter.type().returnType())
                ? MethodHandles.filterReturnValue(returning(double.class, getter), TO_BITS)
                : returning(long.class, getter);
    }

    private static MethodHandle returning(Class<?> type, MethodHandle handle) {
        return MethodHandles.explicitCastArguments(handle, handle.type().changeReturnType(type));
    }

    private static boolean isFloating(Class<?> type) {
        return type == double.class || type == float.class;
    }

    /**
     * Writes a value to the start of an array of twice the width.
     *
     * @return false if it is of another class, or if its constructor would not give it back unchanged
     */
    boolean pack(@Nullable Object value, long[] cells) {
        if (value == null || value.getClass() != type) {
            return false;
        }
        try {
            writer.invokeExact(cells, value);
        } catch (RuntimeException rejectedByConstructor) {
            return false;
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
        long difference = 0;
        for (int i = 0; i < width; i++) {
            difference |= cells[i] ^ cells[width + i];
        }
        return difference == 0;
    }

    Object unpack(long[] cells, int offset) {
        try {
            return (Object) reader.invokeExact(cells, offset);
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
    }

    /** Equals {@link RowType#hashOf} of the unpacked value. */
    long hash(long[] cells, int offset) {
        if (!isRecord) {
            return cells[offset];
        }
        long hash = seed;
        for (int i = 0; i < width; i++) {
            hash = ScalarHash.mix(hash, cells[offset + i]);
        }
        return hash;
    }

    static long get(int component, long[] cells, int offset) {
        return cells[offset + component];
    }

    static long toBits(double number) {
        return Double.doubleToLongBits(number);
    }

    static double fromBits(long bits) {
        return Double.longBitsToDouble(bits);
    }
}
