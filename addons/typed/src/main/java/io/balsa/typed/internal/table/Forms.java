package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.ClassCache;
import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.ScalarHash;
import io.balsa.typed.internal.schema.Scalar;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The classes in the rows of one table. Where a declared type leaves the class open, a tag of one byte names it. Immutable. */
public final class Forms {
    public static final int NULL = 0;
    /** The value is an object beside the leaf. */
    static final int OBJECT = 1;
    /** The key and the value are objects beside the leaf. */
    static final int PAIR = 2;

    public static final int LIST = 3;
    public static final int OPTIONAL = 4;
    public static final int FIRST_CLASS = 5;
    static final int MAX_TAG = 127;

    /** A value after its tag. */
    static final Form ANY = new Tagged();
    /** A class whose values stay objects. */
    static final Form OPAQUE = new Opaque();

    static final Forms NONE = new Forms(
            new Class<?>[FIRST_CLASS], new Form[] {OPAQUE, OPAQUE, OPAQUE, new ListForm(), new OptionalForm()});

    private static final ClassValue<Form> BY_CLASS = new ClassCache<>() {
        @Override
        protected Form computeValue(Class<?> type) {
            if (Scalar.of(type) instanceof Scalar scalar) {
                return ScalarForms.of(scalar);
            }
            if (type.isEnum()) {
                return new ScalarForms.Constant(type.getEnumConstants(), RowType.seedOf(type));
            }
            return type.isRecord() ? RecordComposer.of(type) : OPAQUE;
        }
    };

    private final @Nullable Class<?>[] classes;
    private final Form[] forms;

    private Forms(@Nullable Class<?>[] classes, Form[] forms) {
        this.classes = classes;
        this.forms = forms;
    }

    static Form of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    /** The form of a component that is not a primitive. */
    static Form ofDeclared(Class<?> type) {
        if (type.isRecord()) {
            return new OrNull(new Nested(type));
        }
        return isTagged(type) ? ANY : new OrNull(of(type));
    }

    /** Whether a component of this type begins with a tag. Any other, but a primitive, begins with 0 for null, or 1. */
    public static boolean isTagged(Class<?> type) {
        return !type.isRecord() && !type.isEnum() && Scalar.of(type) == null;
    }

    /** False if the values of a class stay objects. */
    public static boolean hasForm(Class<?> type) {
        return !(of(type) instanceof Opaque);
    }

    /** The bytes of a record's component in any row; null if it has none. The value must need no tag of a class. */
    public static byte @Nullable [] bytesOf(Class<?> record, int position, Object value) {
        RowWriter out = new RowWriter(NONE);
        of(record).component(position).write(value, out);
        return out.isStopped ? null : Arrays.copyOf(out.bytes, out.length);
    }

    static Class<?> classOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }

    Form get(int tag) {
        return forms[tag];
    }

    /** Whether the row with this tag is an object beside its leaf. */
    public static boolean isObject(int tag) {
        return (tag & MAX_TAG) == OBJECT || tag == PAIR;
    }

    /** From {@link #FIRST_CLASS} on. */
    List<Class<?>> classes() {
        return List.of(Arrays.copyOfRange(classes, FIRST_CLASS, classes.length));
    }

    /** {@link #OBJECT} if the class has no tag. */
    int tagOf(Class<?> type) {
        for (int tag = FIRST_CLASS; tag < classes.length; tag++) {
            if (classes[tag] == type) {
                return tag;
            }
        }
        return OBJECT;
    }

    /** These classes and a new one, if it has a form and a tag is left. */
    Forms with(Class<?> type) {
        if (!hasForm(type) || classes.length > MAX_TAG) {
            return this;
        }
        Forms more = new Forms(Arrays.copyOf(classes, classes.length + 1), Arrays.copyOf(forms, forms.length + 1));
        more.classes[classes.length] = type;
        more.forms[forms.length] = of(type);
        return more;
    }

    /** A persistent list must come back as one. */
    static boolean isPlainList(Object value) {
        return value instanceof List
                && !(value instanceof Record)
                && Container.of(value.getClass()) != Container.PERSISTENT_LIST;
    }

    private record Opaque() implements Form {
        @Override
        public void write(Object value, RowWriter out) {
            out.stop();
        }

        @Override
        public Object read(RowReader in) {
            throw new IllegalStateException("a page of a Table is damaged");
        }
    }

    /** Accepts null. */
    private record Tagged() implements Form {
        @Override
        public void write(@Nullable Object value, RowWriter out) {
            if (out.isSortKey()) {
                out.stop(); // tags do not sort like values
                return;
            }
            int tag = out.tagOf(value);
            out.putByte(tag);
            if (value != null && !out.isStopped) {
                out.putNested(out.forms().get(tag), value);
            }
        }

        @Override
        public @Nullable Object read(RowReader in) {
            int tag = in.readByte();
            return tag == NULL ? null : in.forms.get(tag).read(in);
        }

        @Override
        public long hash(RowReader in) {
            int tag = in.readByte();
            return tag == NULL ? RowType.ABSENT : in.forms.get(tag).hash(in);
        }
    }

    /** Accepts null, which sorts first. */
    private record OrNull(Form form) implements Form {
        @Override
        public void write(@Nullable Object value, RowWriter out) {
            out.putByte(value == null ? NULL : 1);
            if (value != null && !out.isStopped) {
                form.write(value, out);
            }
        }

        @Override
        public @Nullable Object read(RowReader in) {
            return in.readByte() == NULL ? null : form.read(in);
        }

        @Override
        public long hash(RowReader in) {
            return in.readByte() == NULL ? RowType.ABSENT : form.hash(in);
        }
    }

    /** Finds its form at each use, because a record may contain itself. */
    private record Nested(Class<?> type) implements Form {
        @Override
        public void write(Object value, RowWriter out) {
            out.putNested(of(type), value);
        }

        @Override
        public @Nullable Object read(RowReader in) {
            return of(type).read(in);
        }

        @Override
        public long hash(RowReader in) {
            return of(type).hash(in);
        }
    }

    @SuppressWarnings("NullAway") // ANY accepts null
    private record OptionalForm() implements Form {
        @Override
        public void write(Object value, RowWriter out) {
            ANY.write(((Optional<?>) value).orElse(null), out);
        }

        @Override
        public Object read(RowReader in) {
            return Optional.ofNullable(ANY.read(in));
        }

        @Override
        public long hash(RowReader in) {
            return in.take(NULL) ? RowType.ABSENT : ScalarHash.mix(1, ANY.hash(in));
        }
    }

    private record ListForm() implements Form {
        @Override
        public void write(Object value, RowWriter out) {
            List<?> list = (List<?>) value;
            if (list.size() >= RowWriter.MAX_LENGTH) {
                out.stop();
                return;
            }
            Object[] elements = list.toArray();
            out.needsCheck = true;
            out.putByte(elements.length);
            for (int i = 0; i < elements.length && !out.isStopped; i++) {
                ANY.write(elements[i], out);
            }
        }

        /** Of the classes that {@link ImmutableValues} uses, so that a row behaves alike as bytes and as an object. */
        @Override
        public Object read(RowReader in) {
            @Nullable Object[] elements = new Object[in.readByte()];
            boolean hasNull = false;
            for (int i = 0; i < elements.length; i++) {
                elements[i] = ANY.read(in);
                hasNull |= Objects.isNull(elements[i]);
            }
            return hasNull ? Arrays.stream(elements).toList() : List.of(elements);
        }

        @Override
        public long hash(RowReader in) {
            int size = in.readByte();
            long hash = size;
            for (int i = 0; i < size; i++) {
                hash = ScalarHash.mix(hash, ANY.hash(in));
            }
            return hash;
        }
    }
}
