package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.model.ClassFiles;
import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.model.DefaultValue;
import io.balsa.typed.internal.model.StoredNames;
import io.balsa.typed.internal.schema.Definition;
import io.balsa.typed.internal.schema.Scalar;
import io.balsa.typed.internal.table.Forms;
import io.balsa.typed.internal.table.RowType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Describes how leaves hold the keys and rows of a declared table, by stored names and types. Tables with equal descriptions can exchange
 * their leaves. See {@code architecture/internals/table-format.md}. Immutable once it is constructed.
 */
final class TableDescription {
    private static final int OPAQUE = 0;
    private static final int SCALAR = 1;
    private static final int ENUM = 2;
    private static final int RECORD = 3;
    private static final int EARLIER_RECORD = 4;
    private static final int OR_NULL = 5;
    private static final int LIST = 6;
    private static final int OPTIONAL = 7;
    private static final int CLASSES = 8;

    final byte[] bytes;
    final Class<?> keyType;
    /** The classes that may have a tag, by their numbers. The tags themselves differ between tables. */
    final List<Class<?>> classes = new ArrayList<>();
    /** Whether building a key or row runs the application's code. */
    final boolean hasConstructors;

    private final List<DeclaredType> records = new ArrayList<>();

    TableDescription(DeclaredType table) {
        Output.Buffered out = new Output.Buffered(Purpose.STATE, null);
        putPlain(table.arguments().getFirst(), out);
        putTagged(table.content(), out);
        bytes = out.toArray();
        keyType = table.arguments().getFirst().raw();
        hasConstructors = !records.stream().allMatch(record -> ClassFiles.hasPlainConstructor(record.raw()));
    }

    private void putPlain(DeclaredType type, Output out) {
        Class<?> raw = type.raw();
        if (Scalar.of(raw) instanceof Scalar scalar) {
            out.putByte(SCALAR);
            ScalarCoder.writeString(out, scalar.name());
        } else if (raw.isEnum()) {
            out.putByte(ENUM);
            out.putLong(RowType.seedOf(raw));
            out.putInteger(raw.getEnumConstants().length);
            StoredNames.ofConstants(raw).forEach(name -> ScalarCoder.writeString(out, name));
        } else if (records.contains(type)) {
            out.putByte(EARLIER_RECORD);
            out.putInteger(records.indexOf(type));
        } else if (Forms.hasForm(raw)) {
            putRecord(type, out);
        } else {
            out.putByte(OPAQUE);
        }
    }

    private void putRecord(DeclaredType type, Output out) {
        records.add(type);
        List<DeclaredType.Component> components = type.components();
        out.putByte(RECORD);
        out.putLong(RowType.seedOf(type.raw()));
        out.putInteger(components.size());
        for (int i = 0; i < components.size(); i++) {
            DeclaredType.Component component = components.get(i);
            byte[] absent = component.defaultValue() instanceof DefaultValue value
                    ? Forms.bytesOf(type.raw(), i, value.create())
                    : null;
            ScalarCoder.writeString(out, component.name());
            out.putBytes(Tags.BYTES, absent == null ? new byte[0] : absent);
            Class<?> erased = component.source().getType();
            if (erased.isPrimitive()) {
                putPlain(component.type(), out);
            } else if (Forms.isTagged(erased)) {
                putTagged(component.type(), out);
            } else {
                out.putByte(OR_NULL);
                putPlain(component.type(), out);
            }
        }
    }

    private void putTagged(DeclaredType type, Output out) {
        if (type.raw() == List.class || type.raw() == Optional.class) {
            out.putByte(type.raw() == List.class ? LIST : OPTIONAL);
            putTagged(type.content(), out);
            return;
        }
        List<DeclaredType> single = Forms.isTagged(type.raw()) ? List.of() : List.of(type);
        List<DeclaredType> permitted = type.isSealedInterface() ? type.variants() : single;
        out.putByte(CLASSES);
        out.putInteger(permitted.size());
        for (DeclaredType each : permitted) {
            if (!classes.contains(each.raw())) {
                classes.add(each.raw());
            }
            out.putInteger(classes.indexOf(each.raw()));
            ScalarCoder.writeString(out, type.isSealedInterface() ? StoredNames.of(each.raw()) : "");
            putPlain(each, out);
        }
    }

    /** Reads the types of a stored description: that of the keys, and then that of the rows. */
    static final class Parser {
        private final Input in;
        private final List<Integer> classOfTags;
        private final List<StoredType> records = new ArrayList<>();

        /** @param classOfTags the number of the class of each tag from {@link Forms#FIRST_CLASS} on */
        Parser(Input in, List<Integer> classOfTags) {
            this.in = in;
            this.classOfTags = classOfTags;
        }

        StoredType read(int level) {
            Input.UNTYPED.checkDepth(level);
            return switch (in.peek()) {
                case LIST, OPTIONAL, CLASSES -> readTagged(level);
                default -> readUntagged(level);
            };
        }

        private StoredType readUntagged(int level) {
            return switch (in.readByte()) {
                case OPAQUE -> new StoredType.Opaque();
                case SCALAR -> {
                    Scalar scalar = Scalar.valueOf(in.readText());
                    yield new StoredType.Plain(scalar, ScalarCoder.of(scalar));
                }
                case ENUM -> readEnum();
                case RECORD -> readRecord(level);
                case EARLIER_RECORD -> records.get((int) in.readInteger(0, records.size() - 1));
                case OR_NULL -> new StoredType.OrNull(read(level + 1));
                default -> throw new IllegalArgumentException("it has an unknown kind of type");
            };
        }

        private StoredType readEnum() {
            long seed = in.readLong();
            int[] keys = new int[in.readLength(Tags.POSITIVE)];
            for (int i = 0; i < keys.length; i++) {
                keys[i] = Definition.keyOf(in.readText());
            }
            return new StoredType.Constants(seed, keys);
        }

        private StoredType readRecord(int level) {
            StoredType.Components record = new StoredType.Components(in.readLong());
            records.add(record);
            List<StoredType.Component> components = new ArrayList<>();
            for (int left = in.readLength(Tags.POSITIVE); left > 0; left--) {
                components.add(new StoredType.Component(
                        Definition.keyOf(in.readText()), in.readBytes(Tags.BYTES), read(level + 1)));
            }
            record.link(components);
            return record;
        }

        StoredType.Tagged readTagged(int level) {
            @Nullable StoredType[] byTag = new StoredType[Forms.FIRST_CLASS + classOfTags.size()];
            byTag[Forms.NULL] = new StoredType.Null();
            if (in.take(LIST)) {
                byTag[Forms.LIST] = new StoredType.ListOf(read(level + 1));
            } else if (in.take(OPTIONAL)) {
                byTag[Forms.OPTIONAL] = new StoredType.OptionalOf(read(level + 1));
            } else {
                in.expect(CLASSES);
                for (int left = in.readLength(Tags.POSITIVE); left > 0; left--) {
                    int position = classOfTags.indexOf((int) in.readInteger(0, Integer.MAX_VALUE));
                    String name = in.readText();
                    StoredType type = read(level + 1);
                    if (position >= 0) {
                        byTag[Forms.FIRST_CLASS + position] =
                                name.isEmpty() ? type : new StoredType.Variant(Definition.keyOf(name), type);
                    }
                }
            }
            return new StoredType.Tagged(byTag);
        }
    }
}
