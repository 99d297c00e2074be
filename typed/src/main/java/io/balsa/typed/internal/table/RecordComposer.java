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
import java.lang.constant.ConstantDescs;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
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
     * @param reader {@code (RowReader)Object}, or {@code (byte[], int)Object} if it is packed
     * @param hasher likewise, returning a {@code long}
     */
    record Handles(
            List<Form> components,
            int packedLength,
            MethodHandle writer,
            MethodHandle checker,
            MethodHandle overwriter,
            MethodHandle reader,
            MethodHandle hasher) {}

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
        return new Handles(
                components,
                packedLength,
                composeWriter(getters),
                checker,
                packedLength > 0 ? composeOverwriter(getters, checker) : MethodHandles.empty(OVERWRITER),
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
