package io.balsa.typed.internal.table;

import static java.lang.invoke.MethodHandles.dropArguments;
import static java.lang.invoke.MethodHandles.filterArguments;
import static java.lang.invoke.MethodHandles.filterReturnValue;
import static java.lang.invoke.MethodHandles.foldArguments;
import static java.lang.invoke.MethodHandles.insertArguments;
import static java.lang.invoke.MethodHandles.permuteArguments;
import static java.lang.invoke.MethodType.methodType;

import io.balsa.typed.internal.model.ClassFiles;
import io.balsa.typed.internal.model.Records;
import io.balsa.typed.internal.model.StoredNames;
import io.balsa.typed.internal.schema.Scalar;
import java.lang.constant.ConstantDescs;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;

/** Makes the form of a record: its components in their order. Method handles compose their forms. */
final class RecordComposer {
    /** A wider record is cheaper to refer to than to rebuild. */
    private static final int MAX_COMPONENTS = 64;

    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();
    private static final byte[] TEMPLATE = ClassFiles.ofOwnClass(RecordForm.class);
    private static final MethodType WRITER = methodType(void.class, RowWriter.class, Object.class);
    private static final MethodHandle NUMBER_AT =
            Records.method(LOOKUP, "numberAt", long.class, int.class, int.class, byte[].class, int.class);
    private static final MethodType OVERWRITER = WRITER.appendParameterTypes(byte[].class, int.class);
    private static final MethodHandle REPLACE = Records.method(
            LOOKUP, "replace", void.class, int.class, RowWriter.class, long.class, byte[].class, int.class);
    private static final MethodType PATCHER = methodType(void.class, Patch.class, Object.class);
    private static final MethodHandle DIFFERS = virtual(RowWriter.class, "expectDifference", void.class);
    private static final MethodHandle FROM_BITS = Records.method(LOOKUP, "fromBits", double.class, long.class);
    private static final MethodHandle SUM = Records.method(LOOKUP, "sum", int.class, int.class, int.class);

    private final List<Class<?>> types;
    private final List<Form> components;
    private final long seed;
    private final int packedLength;

    /**
     * A record, because the JIT treats the fields of a constant record as constants.
     *
     * @param writer {@code (RowWriter, Object)void}
     * @param checker likewise: reports each component that the constructor would replace
     * @param overwriter {@code (RowWriter, Object, byte[], int)void}: checks a packed value, and then replaces its bytes
     * @param comparer {@code (RowWriter, Object, Object)void}: checks a value, and reports each object in it that an old value lacks
     * @param patcher {@code (Patch, Object)void}
     * @param reader {@code (RowReader)Object}, or {@code (byte[], int)Object} if it is packed
     * @param hasher likewise, returning a {@code long}
     */
    record Handles(
            List<Form> components,
            int packedLength,
            long seed,
            MethodHandle writer,
            MethodHandle checker,
            MethodHandle overwriter,
            MethodHandle comparer,
            MethodHandle patcher,
            MethodHandle reader,
            MethodHandle hasher) {}

    /**
     * Replaces the primitives of a stored record in place, one component after another. The same pass hashes the record before and after, so a
     * component that stays is not encoded again, and is hashed once.
     */
    static final class Patch {
        private final RowReader in;
        private long oldHash;
        private long newHash;

        Patch(RowReader in, long seed) {
            this.in = in;
            oldHash = seed;
            newHash = seed;
        }

        void keep(Form form) {
            long hash = form.hash(in);
            oldHash = RowType.mixIn(oldHash, hash);
            newHash = RowType.mixIn(newHash, hash);
        }

        void replace(long number, int width) {
            int offset = in.offset;
            oldHash = RowType.mixIn(oldHash, in.readNumber(width));
            newHash = RowType.mixIn(newHash, number);
            Bytes.replaceNumber(in.bytes, offset, number, width);
        }

        /** What the hash of the table gains. */
        long difference(long keyHash) {
            return RowType.hashOfRow(keyHash, newHash) - RowType.hashOfRow(keyHash, oldHash);
        }
    }

    private RecordComposer(Class<?> type, MethodHandle constructor) {
        types = constructor.type().parameterList();
        components = types.stream()
                .map(each -> each.isPrimitive() ? Forms.of(each) : Forms.ofDeclared(each))
                .toList();
        seed = RowType.seedOf(type);
        packedLength = types.stream().allMatch(Class::isPrimitive) ? offsetOf(types.size()) : 0;
    }

    private Handles compose(List<MethodHandle> getters, MethodHandle constructor) {
        MethodHandle checker = composeChecker(getters, constructor);
        boolean isPatchable = types.stream().allMatch(RecordComposer::isImmutable);
        return new Handles(
                components,
                packedLength,
                seed,
                composeWriter(getters),
                checker,
                packedLength > 0 ? composeOverwriter(getters, checker) : MethodHandles.empty(OVERWRITER),
                isPatchable ? composeComparer(getters, checker) : dropArguments(DIFFERS, 1, Object.class, Object.class),
                isPatchable ? composePatcher(getters) : MethodHandles.empty(PATCHER),
                composeReader(constructor),
                composeHasher());
    }

    /** {@link Forms#OPAQUE} if the record cannot be rebuilt from what its hash covers. */
    static Form of(Class<?> type) {
        List<RecordComponent> declared = List.of(type.getRecordComponents());
        if (declared.size() > MAX_COMPONENTS || declared.stream().anyMatch(StoredNames::isIgnored)) {
            return Forms.OPAQUE;
        }
        try {
            MethodHandle constructor = Records.constructorOf(type);
            List<MethodHandle> getters =
                    declared.stream().map(Records::getterOf).toList();
            return define(new RecordComposer(type, constructor).compose(getters, constructor));
        } catch (IllegalArgumentException inaccessible) {
            return Forms.OPAQUE;
        }
    }

    /** Defines a copy of {@link RecordForm} in which these handles are constants. */
    private static Form define(Handles handles) {
        try {
            Class<?> copy = LOOKUP.defineHiddenClassWithClassData(TEMPLATE, handles, true)
                    .lookupClass();
            return (Form) copy.getDeclaredConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the form of a record cannot be defined", e);
        }
    }

    static Handles handlesOf(MethodHandles.Lookup copy) {
        try {
            return MethodHandles.classData(copy, ConstantDescs.DEFAULT_NAME, Handles.class);
        } catch (IllegalAccessException e) {
            throw new LinkageError("the form of a record has no handles", e);
        }
    }

    private MethodHandle composeWriter(List<MethodHandle> getters) {
        MethodHandle composed = MethodHandles.empty(WRITER);
        for (int i = types.size() - 1; i >= 0; i--) {
            MethodHandle put;
            if (types.get(i).isPrimitive()) {
                String name = RowType.isFloating(types.get(i)) ? "putFloating" : "putNumber";
                put = insertArguments(virtual(RowWriter.class, name, void.class, long.class, int.class), 2, widthOf(i));
            } else {
                MethodHandle write = virtual(Form.class, "write", void.class, Object.class, RowWriter.class);
                put = permuteArguments(write.bindTo(components.get(i)), WRITER, 1, 0);
            }
            composed = foldArguments(composed, filterArguments(put, 1, carried(getters.get(i))));
        }
        return composed;
    }

    /** The JIT removes all of it for a constructor that only assigns. */
    private static MethodHandle composeChecker(List<MethodHandle> getters, MethodHandle constructor) {
        MethodHandle compare = MethodHandles.empty(WRITER.appendParameterTypes(Object.class));
        for (MethodHandle getter : getters) {
            MethodHandle value = carried(getter);
            Class<?> carrier = value.type().returnType();
            MethodHandle expect = virtual(RowWriter.class, "expectSame", void.class, carrier, carrier);
            compare = foldArguments(compare, filterArguments(expect, 1, value, value));
        }
        MethodHandle fromComponents = filterArguments(constructor, 0, getters.toArray(MethodHandle[]::new));
        MethodHandle rebuild = permuteArguments(
                fromComponents.asType(fromComponents.type().generic()),
                MethodType.genericMethodType(1),
                new int[getters.size()]);
        return foldArguments(compare, 1, rebuild);
    }

    private MethodHandle composeOverwriter(List<MethodHandle> getters, MethodHandle checker) {
        MethodHandle composed = MethodHandles.empty(OVERWRITER);
        for (int i = 0; i < getters.size(); i++) {
            MethodHandle replace = insertArguments(REPLACE, 0, widthOf(i));
            MethodHandle offset = insertArguments(SUM, 0, offsetOf(i));
            replace = filterArguments(filterArguments(replace, 3, offset), 1, carried(getters.get(i)));
            composed = foldArguments(composed, replace);
        }
        return foldArguments(composed, checker);
    }

    /** Whether a component cannot have changed since it was read, as an array or a list that a constructor makes could. */
    private static boolean isImmutable(Class<?> type) {
        return type.isRecord()
                ? Arrays.stream(type.getRecordComponents()).allMatch(each -> isImmutableScalar(each.getType()))
                : isImmutableScalar(type);
    }

    private static boolean isImmutableScalar(Class<?> type) {
        return type.isEnum() || (Scalar.of(type) != null && !type.isArray());
    }

    private MethodHandle composeComparer(List<MethodHandle> getters, MethodHandle checker) {
        MethodHandle composed = dropArguments(checker, 2, Object.class);
        MethodHandle expect = virtual(RowWriter.class, "expectEqual", void.class, Object.class, Object.class);
        for (int i = 0; i < getters.size(); i++) {
            if (!types.get(i).isPrimitive()) {
                MethodHandle value = carried(getters.get(i));
                composed = foldArguments(composed, filterArguments(expect, 1, value, value));
            }
        }
        return composed;
    }

    private MethodHandle composePatcher(List<MethodHandle> getters) {
        MethodHandle replace = virtual(Patch.class, "replace", void.class, long.class, int.class);
        MethodHandle keep = virtual(Patch.class, "keep", void.class, Form.class);
        MethodHandle composed = MethodHandles.empty(PATCHER);
        for (int i = types.size() - 1; i >= 0; i--) {
            MethodHandle step = types.get(i).isPrimitive()
                    ? filterArguments(insertArguments(replace, 2, widthOf(i)), 1, carried(getters.get(i)))
                    : insertArguments(keep, 1, components.get(i));
            composed = foldArguments(composed, step);
        }
        return composed;
    }

    private MethodHandle composeReader(MethodHandle constructor) {
        MethodHandle composed = dropArguments(constructor, types.size(), source());
        // The component that is folded in last is read first.
        for (int i = types.size() - 1; i >= 0; i--) {
            Class<?> type = types.get(i);
            MethodHandle value = type.isPrimitive()
                    ? number(i)
                    : virtual(Form.class, "read", Object.class, RowReader.class).bindTo(components.get(i));
            value = RowType.isFloating(type) ? filterReturnValue(value, FROM_BITS) : value;
            composed =
                    foldArguments(composed, i, type.isPrimitive() ? RowType.returning(type, value) : cast(type, value));
        }
        return cast(Object.class, composed);
    }

    private MethodHandle composeHasher() {
        MethodHandle composed = dropArguments(MethodHandles.constant(long.class, seed), 0, source());
        for (int i = 0; i < types.size(); i++) {
            MethodHandle hash = types.get(i).isPrimitive()
                    ? number(i)
                    : virtual(Form.class, "hash", long.class, RowReader.class).bindTo(components.get(i));
            composed = foldArguments(MethodHandles.collectArguments(RowType.MIX, 1, hash), composed);
        }
        return composed;
    }

    private List<Class<?>> source() {
        return packedLength > 0 ? List.of(byte[].class, int.class) : List.of(RowReader.class);
    }

    private MethodHandle number(int position) {
        return packedLength > 0
                ? insertArguments(NUMBER_AT, 0, offsetOf(position), widthOf(position))
                : insertArguments(virtual(RowReader.class, "readNumber", long.class, int.class), 1, widthOf(position));
    }

    private int widthOf(int position) {
        return components.get(position).packedLength();
    }

    private int offsetOf(int position) {
        return components.stream().limit(position).mapToInt(Form::packedLength).sum();
    }

    /** Makes a getter return a {@code long} or an {@code Object}. */
    private static MethodHandle carried(MethodHandle getter) {
        return getter.type().returnType().isPrimitive() ? RowType.toNumber(getter) : cast(Object.class, getter);
    }

    private static MethodHandle cast(Class<?> type, MethodHandle handle) {
        return handle.asType(handle.type().changeReturnType(type));
    }

    private static MethodHandle virtual(Class<?> owner, String name, Class<?> result, Class<?>... parameters) {
        try {
            return LOOKUP.findVirtual(owner, name, methodType(result, parameters));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(name, e);
        }
    }

    static long numberAt(int within, int width, byte[] bytes, int offset) {
        return Bytes.getNumber(bytes, offset + within, width);
    }

    static void replace(int width, RowWriter checks, long number, byte[] bytes, int offset) {
        if (!checks.needsCheck) {
            Bytes.replaceNumber(bytes, offset, number, width);
        }
    }

    static int sum(int first, int second) {
        return first + second;
    }

    static double fromBits(long bits) {
        return Double.longBitsToDouble(bits);
    }
}
