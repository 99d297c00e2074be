package io.balsa.typed.internal.binary;

import static io.balsa.typed.internal.model.ScalarHash.mix;

import io.balsa.typed.internal.schema.Limits;
import io.balsa.typed.internal.schema.Scalar;
import io.balsa.typed.internal.table.Forms;
import io.balsa.typed.internal.table.RowReader;
import io.balsa.typed.internal.table.RowType;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A type in a {@link TableDescription}. It reads the values in stored leaves without the classes that wrote them. */
@SuppressWarnings("ArrayRecordComponent")
interface StoredType {
    /**
     * Consumes a value, and returns the hash that its table gave it. Throws at damage that would leave the hash unchanged.
     *
     * @param depth the levels of nesting around the value
     */
    long hash(RowReader page, int depth);

    /** Consumes a value that {@link #hash} has accepted, and writes it as its {@link Coder} would have. */
    void convert(RowReader page, Output out);

    /** A record whose values are never bytes. */
    record Opaque() implements StoredType {
        @Override
        public long hash(RowReader page, int depth) {
            throw new IllegalArgumentException("it has bytes for a type that is stored as an object");
        }

        @Override
        public void convert(RowReader page, Output out) {
            throw new IllegalStateException("a value was converted without a check");
        }
    }

    record Plain(Scalar scalar, Coder coder) implements StoredType {
        @Override
        public long hash(RowReader page, int depth) {
            return page.hashStored(scalar);
        }

        @Override
        public void convert(RowReader page, Output out) {
            coder.write(page.read(scalar), out);
        }
    }

    /** @param keys by ordinal */
    record Constants(long seed, int[] keys) implements StoredType {
        @Override
        public long hash(RowReader page, int depth) {
            long ordinal = page.readNumber(Short.BYTES);
            Input.require(ordinal >= 0 && ordinal < keys.length, "it has an unknown constant");
            return mix(seed, ordinal);
        }

        @Override
        public void convert(RowReader page, Output out) {
            out.putByte(Tags.CONSTANT);
            out.putInt(keys[(int) page.readNumber(Short.BYTES)]);
        }
    }

    record OrNull(StoredType content) implements StoredType {
        @Override
        public long hash(RowReader page, int depth) {
            int presence = page.readByte();
            Input.require(presence <= 1, "a component is neither null nor present");
            return presence == Forms.NULL ? RowType.ABSENT : content.hash(page, depth);
        }

        @Override
        public void convert(RowReader page, Output out) {
            if (page.readByte() == Forms.NULL) {
                out.putByte(Tags.NULL);
            } else {
                content.convert(page, out);
            }
        }
    }

    /** What follows the tag of null. */
    record Null() implements StoredType {
        @Override
        public long hash(RowReader page, int depth) {
            return RowType.ABSENT;
        }

        @Override
        public void convert(RowReader page, Output out) {
            out.putByte(Tags.NULL);
        }
    }

    /** @param byTag null where the declared type does not permit a tag */
    record Tagged(@Nullable StoredType[] byTag) implements StoredType {
        StoredType after(int tag) {
            StoredType type = tag < byTag.length ? byTag[tag] : null;
            if (type == null) {
                throw new IllegalArgumentException("a value is not of its declared type");
            }
            return type;
        }

        @Override
        public long hash(RowReader page, int depth) {
            return after(page.readByte()).hash(page, depth);
        }

        @Override
        public void convert(RowReader page, Output out) {
            after(page.readByte()).convert(page, out);
        }
    }

    /** A type that a sealed interface permits. */
    record Variant(int key, StoredType content) implements StoredType {
        @Override
        public long hash(RowReader page, int depth) {
            Limits.STORED.checkDepth(depth + 1);
            return content.hash(page, depth + 1);
        }

        @Override
        public void convert(RowReader page, Output out) {
            out.putByte(Tags.VARIANT);
            out.putInt(key);
            content.convert(page, out);
        }
    }

    record OptionalOf(StoredType content) implements StoredType {
        @Override
        public long hash(RowReader page, int depth) {
            return page.take(Forms.NULL) ? RowType.ABSENT : mix(1, content.hash(page, depth));
        }

        @Override
        public void convert(RowReader page, Output out) {
            if (page.take(Forms.NULL)) {
                out.putHead(Tags.LIST, 0);
            } else {
                out.putHead(Tags.LIST, 1);
                content.convert(page, out);
            }
        }
    }

    record ListOf(StoredType element) implements StoredType {
        @Override
        public long hash(RowReader page, int depth) {
            Limits.STORED.checkDepth(depth + 1);
            int size = page.readByte();
            long hash = size;
            for (int i = 0; i < size; i++) {
                hash = mix(hash, element.hash(page, depth + 1));
            }
            return hash;
        }

        @Override
        public void convert(RowReader page, Output out) {
            int size = page.readByte();
            out.putHead(Tags.LIST, size);
            for (int i = 0; i < size; i++) {
                element.convert(page, out);
            }
        }
    }

    /** @param absent the default as a leaf holds it; empty for none */
    record Component(int key, byte[] absent, StoredType type) {}

    /** A leaf has all components of a record in the order of their declaration, and the codec those without their default by their keys. */
    final class Components implements StoredType {
        final long seed;
        /** Of each component that is a primitive; else 0. */
        int[] widths = {};

        boolean hasOnlyPrimitives = true;

        private Component[] declared = {};
        private int[] byKey = {};

        Components(long seed) {
            this.seed = seed;
        }

        /** A separate step, because the components may contain the record. */
        void link(List<Component> components) {
            declared = components.toArray(new Component[0]);
            widths = new int[declared.length];
            for (int i = 0; i < declared.length; i++) {
                widths[i] = declared[i].type instanceof Plain plain ? RowReader.widthOf(plain.scalar) : 0;
                hasOnlyPrimitives &= widths[i] > 0;
            }
            byKey = IntStream.range(0, declared.length)
                    .boxed()
                    .sorted(Comparator.comparingInt(position -> declared[position].key))
                    .mapToInt(position -> position)
                    .toArray();
        }

        @Override
        public long hash(RowReader page, int depth) {
            Limits.STORED.checkDepth(depth + 1);
            long hash = seed;
            for (int i = 0; i < widths.length; i++) {
                hash = mix(hash, hashComponent(i, page, depth + 1));
            }
            return hash;
        }

        private long hashComponent(int position, RowReader page, int depth) {
            return widths[position] > 0 ? page.readNumber(widths[position]) : declared[position].type.hash(page, depth);
        }

        @Override
        public void convert(RowReader page, Output out) {
            int[] offsets = new int[declared.length + 1];
            offsets[0] = page.offset();
            for (int i = 0; i < declared.length; i++) {
                var _ = hashComponent(i, page, 0);
                offsets[i + 1] = page.offset();
            }
            out.putByte(Tags.RECORD);
            for (int i : byKey) {
                byte[] absent = declared[i].absent;
                if (!Arrays.equals(page.bytes(), offsets[i], offsets[i + 1], absent, 0, absent.length)) {
                    out.putInt(declared[i].key);
                    page.moveTo(offsets[i]);
                    declared[i].type.convert(page, out);
                }
            }
            out.putByte(Tags.END);
            page.moveTo(offsets[declared.length]);
        }
    }
}
