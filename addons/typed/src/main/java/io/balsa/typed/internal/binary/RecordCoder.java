package io.balsa.typed.internal.binary;

import static java.lang.invoke.MethodType.methodType;

import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.DefaultValue;
import io.balsa.typed.internal.model.Records;
import io.balsa.typed.internal.model.SortOrder;
import io.balsa.typed.internal.model.StoredNames;
import io.balsa.typed.internal.model.UnknownComponents;
import io.balsa.typed.internal.schema.Definition;
import io.balsa.typed.internal.schema.InvalidRequestException;
import io.balsa.typed.internal.schema.OwnSchema;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A record: the key and value of each component that does not have its default, in the order of the keys. The readers of the components and
 * the constructor are composed into one method handle, and so are the writers, which the JIT compiles like code written for the record.
 */
final class RecordCoder implements Coder {
    /** Components of these types have their own methods in {@link Slot}, which neither box nor dispatch through a {@link Coder}. */
    private static final Map<Class<?>, String> SPECIALIZED =
            Map.of(long.class, "Long", int.class, "Int", String.class, "String");

    /** A method handle has fewer than 255 argument slots, and an unboxed long takes two. */
    private static final int MAX_SPECIALIZED_COMPONENTS = 100;

    /**
     * Composed handles take more stack the more components there are. So they are used only while the components, multiplied by the depth,
     * stay within this number. Loops read and write the records below.
     */
    private static final int MAX_COMPOSED_AREA = 256;

    private final Class<?> type;
    private final Set<Integer> removedKeys;
    private final boolean specializes;
    private final int maxComposedDepth;

    private List<Slot> sorted = List.of();
    /** For each of the sorted components, its position in the declaration. */
    private int[] positions = {};
    /** For each of the sorted components, {@code (Object)Object}. */
    private final List<MethodHandle> accessors = new ArrayList<>();

    /** {@code (Input)Object}. */
    @SuppressWarnings("NullAway.Init") // set by link
    private MethodHandle reader;

    /** {@code (Object, Output)void}. */
    @SuppressWarnings("NullAway.Init") // set by link
    private MethodHandle writer;

    /** One component. It is a record because the JIT treats the fields of a bound record as constants. */
    record Slot(
            RecordCoder owner,
            RecordComponent source,
            int key,
            Coder coder,
            @Nullable DefaultValue absent) {
        void write(@Nullable Object value, Output out) {
            if (absent != null && value != null && (coder instanceof CollectionCoder || coder instanceof MapCoder)) {
                out.beforeCalling(value); // the default asks whether it is empty
            }
            boolean isMarked = coder instanceof MarkedCoder marked && marked.writeMarks(value, out);
            if (absent == null || value == null || isMarked || !absent.matches(value)) {
                out.putInt(key);
                coder.writeNullable(value, out);
            } else if (out.purpose == Purpose.STATE) {
                Container.requireNoComparator(value);
            } else if (out.purpose == Purpose.REQUEST && coder instanceof SortedCoder) {
                SortOrder.requireNatural(value);
            }
        }

        @Nullable
        Object read(Input in) {
            if (!find(in)) {
                if (absent == null) {
                    throw new IllegalArgumentException(
                            owner.type.getSimpleName() + "." + source.getName() + " is missing");
                }
                return absent.create();
            }
            Object value;
            try {
                value = coder.readNullable(in);
            } catch (RuntimeException e) {
                throw locate(e, in);
            }
            if (value == null && source.getType().isPrimitive()) {
                throw new IllegalArgumentException(
                        OwnSchema.nullInPrimitive(owner.type.getSimpleName() + "." + source.getName()));
            }
            Input.require(
                    absent == null || !in.isRequest() || !absent.matches(value), "a default value is written out");
            return value;
        }

        void writeLong(long value, Output out) {
            out.putInt(key);
            out.putInteger(value);
        }

        void writeInt(int value, Output out) {
            writeLong(value, out);
        }

        void writeString(@Nullable String value, Output out) {
            if (value == null) {
                write(null, out);
            } else {
                out.putInt(key);
                ScalarCoder.writeString(out, value);
            }
        }

        long readLong(Input in) {
            return readInteger(in, Long.MIN_VALUE, Long.MAX_VALUE);
        }

        int readInt(Input in) {
            return (int) readInteger(in, Integer.MIN_VALUE, Integer.MAX_VALUE);
        }

        /** Leaves anything but the expected key and kind of value to {@link #read}. */
        private long readInteger(Input in, long min, long max) {
            int tag = in.takeKeyAndTag(key, Tags.POSITIVE, Tags.BYTES);
            if (tag < 0) {
                return ((Number) Objects.requireNonNull(read(in))).longValue();
            }
            try {
                return Input.inRange(in.integerAfter(tag), min, max);
            } catch (RuntimeException e) {
                throw locate(e, in);
            }
        }

        @Nullable
        String readString(Input in) {
            int tag = in.takeKeyAndTag(key, Tags.TEXT, Tags.LIST);
            if (tag < 0) {
                return (String) read(in);
            }
            try {
                return in.textAfter(tag);
            } catch (RuntimeException e) {
                throw locate(e, in);
            }
        }

        private RuntimeException locate(RuntimeException failure, Input in) {
            return owner.locate(failure, "." + source.getName(), in);
        }

        /** The type in which its value passes between the method handles. */
        Class<?> carrier() {
            return owner.specializes && absent == null && SPECIALIZED.containsKey(source.getType())
                    ? source.getType()
                    : Object.class;
        }

        MethodHandle reader() {
            return bound("read", methodType(carrier(), Input.class));
        }

        MethodHandle writer() {
            return bound("write", methodType(void.class, carrier(), Output.class));
        }

        private MethodHandle bound(String verb, MethodType signature) {
            return slotMethod(verb + SPECIALIZED.getOrDefault(carrier(), ""), signature)
                    .bindTo(this);
        }

        /** Moves to the value of this component, if the bytes have one. */
        boolean find(Input in) {
            while (!in.takeKey(key)) {
                if (in.peek() == Tags.END || in.peekInt() > key) {
                    return false;
                }
                owner.skipUnknown(in);
            }
            return true;
        }
    }

    RecordCoder(Class<?> type) {
        this.type = type;
        this.specializes = type.getRecordComponents().length <= MAX_SPECIALIZED_COMPONENTS;
        this.maxComposedDepth = MAX_COMPOSED_AREA / Math.max(1, type.getRecordComponents().length);
        this.removedKeys =
                StoredNames.removedFrom(type).stream().map(Definition::keyOf).collect(Collectors.toSet());
    }

    /** Completes this coder with its components, in the order of their declaration. A separate step, because they may contain the record. */
    void link(List<Slot> declared) {
        sorted = declared.stream().sorted(Comparator.comparingInt(Slot::key)).toList();
        positions = sorted.stream().mapToInt(declared::indexOf).toArray();
        try {
            reader = composeReader(declared);
            writer = composeWriter(sorted);
            for (Slot slot : sorted) {
                accessors.add(accessorOf(slot, Object.class));
            }
        } catch (ReflectiveOperationException | InaccessibleObjectException e) {
            throw new IllegalArgumentException(
                    type.getName() + " is not accessible: open its package to io.balsa.typed", e);
        }
    }

    private MethodHandle composeReader(List<Slot> declared) throws ReflectiveOperationException {
        Constructor<?> canonical = type.getDeclaredConstructor(
                declared.stream().map(slot -> slot.source.getType()).toArray(Class<?>[]::new));
        canonical.setAccessible(true);
        MethodHandle constructor = MethodHandles.lookup()
                .unreflectConstructor(canonical)
                .asFixedArity()
                .asType(constructorType(declared));
        MethodHandle byKey = MethodHandles.permuteArguments(
                constructor,
                constructorType(sorted),
                declared.stream().mapToInt(sorted::indexOf).toArray());
        // Filters run from left to right, and all read from the same input.
        MethodHandle filtered = MethodHandles.filterArguments(
                byKey, 0, sorted.stream().map(Slot::reader).toArray(MethodHandle[]::new));
        return MethodHandles.permuteArguments(filtered, methodType(Object.class, Input.class), new int[sorted.size()]);
    }

    private static MethodType constructorType(List<Slot> slots) {
        return methodType(Object.class, slots.stream().map(Slot::carrier).toArray(Class<?>[]::new));
    }

    /** As a balanced tree, so that a wide record does not take a stack frame for each component. */
    private static MethodHandle composeWriter(List<Slot> sorted) throws IllegalAccessException {
        if (sorted.isEmpty()) {
            return MethodHandles.empty(methodType(void.class, Object.class, Output.class));
        }
        int half = sorted.size() / 2;
        if (half > 0) {
            return MethodHandles.foldArguments(
                    composeWriter(sorted.subList(half, sorted.size())), composeWriter(sorted.subList(0, half)));
        }
        Slot slot = sorted.getFirst();
        return MethodHandles.filterArguments(slot.writer(), 0, accessorOf(slot, slot.carrier()));
    }

    private static MethodHandle accessorOf(Slot slot, Class<?> result) throws IllegalAccessException {
        Method accessor = slot.source.getAccessor();
        accessor.setAccessible(true);
        return MethodHandles.lookup().unreflect(accessor).asType(methodType(result, Object.class));
    }

    @Override
    public void write(Object value, Output out) {
        out.enter();
        out.putByte(Tags.RECORD);
        try {
            if (out.depth() <= maxComposedDepth) {
                writer.invokeExact(value, out);
            } else {
                writeInLoop(value, out);
            }
        } catch (Throwable e) {
            throw unchecked(e);
        }
        out.putByte(Tags.END);
        out.leave();
    }

    private void writeInLoop(Object value, Output out) throws Throwable {
        for (int i = 0; i < positions.length; i++) {
            sorted.get(i).write((Object) accessors.get(i).invokeExact(value), out);
        }
    }

    @Override
    public Object read(Input in) {
        in.enter();
        in.expect(Tags.RECORD);
        Object value;
        try {
            value = in.depth() <= maxComposedDepth ? (Object) reader.invokeExact(in) : readInLoop(in);
        } catch (Throwable e) {
            throw in.purpose == Purpose.STATE
                    ? RefusedValueException.ifOfConstructor(type, unchecked(e))
                    : locate(unchecked(e), "", in);
        }
        while (!in.take(Tags.END)) {
            skipUnknown(in);
        }
        in.leave();
        return value;
    }

    private Object readInLoop(Input in) {
        @Nullable Object[] components = new Object[positions.length];
        for (int i = 0; i < positions.length; i++) {
            components[positions[i]] = sorted.get(i).read(in);
        }
        return Records.create(type, components);
    }

    private RuntimeException locate(RuntimeException failure, String component, Input in) {
        return in.isRequest() ? InvalidRequestException.at(type.getSimpleName() + component, failure) : failure;
    }

    private void skipUnknown(Input in) {
        int key = in.readInt();
        if (in.isRequest() || (in.purpose == Purpose.STATE && !removedKeys.contains(key))) {
            throw new IllegalArgumentException("the bytes have a component that " + type.getSimpleName() + " lacks");
        }
        if (key == Tags.ORDER_KEY) {
            in.marksOfNextComponent = in.readText();
        } else if (in.mustBeWhole && !removedKeys.contains(key)) {
            throw UnknownComponents.refusal(type);
        } else {
            in.marksOfNextComponent = "";
            in.skip();
        }
    }

    /** An error, such as a lack of memory, is not a property of the bytes, and must not become a rejection. */
    static RuntimeException unchecked(Throwable thrown) {
        if (thrown instanceof Error error) {
            throw error;
        }
        return thrown instanceof RuntimeException e ? e : new IllegalArgumentException(thrown);
    }

    private static MethodHandle slotMethod(String name, MethodType type) {
        try {
            return MethodHandles.lookup().findVirtual(Slot.class, name, type);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(name, e);
        }
    }
}
