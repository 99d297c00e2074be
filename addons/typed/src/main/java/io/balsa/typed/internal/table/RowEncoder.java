package io.balsa.typed.internal.table;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns the keys and values of one tree into rows: as bytes if they are short and come back unchanged, and else as objects. */
final class RowEncoder {
    final RowWriter out;

    private final Layout layout;

    RowEncoder(Layout layout, Forms forms) {
        this.layout = layout;
        this.out = new RowWriter(forms);
    }

    /**
     * A row with a new key, whose bytes begin at an offset of the writer.
     *
     * @param isSmall whether the table fits the processor's caches, where an object is read faster than it is decoded
     */
    Row newRow(Key key, @Nullable Object value, boolean isSmall, int offset) {
        Row row = new Row(key, out.bytes, offset);
        if (key.isNumber) {
            return finish(row, key.number, value, isSmall);
        }
        Object object = Objects.requireNonNull(key.object);
        boolean isRebuilt = !key.isStopped && !isSmall;
        if (isRebuilt && (key.isLossy || object instanceof Record)) {
            out.begin(offset);
            out.putByte(0);
            isRebuilt = tryWrite(layout.keys, object, row);
        }
        if (!isRebuilt) {
            return finishPair(row, object, hashOf(key, object), value);
        }
        if (key.isLossy) {
            row.tag = Row.HAS_KEY;
            row.length = out.length - offset;
            out.bytes[offset] = (byte) (row.length - 1);
        }
        return finish(row, hashOf(key, object), value, isSmall);
    }

    private long hashOf(Key key, Object object) {
        return key.isStopped || key.isLossy ? RowType.hashOf(object) : layout.keys.hashAt(key.bytes, 0, Forms.NONE);
    }

    /** The row at a cursor with another value. It keeps its key, of which an equal one may have another scale. */
    Row replacement(Cursor old, long keyHash, @Nullable Object value, boolean isSmall) {
        int tag = Leaf.tag(old.leaf, old.at);
        if (tag == Forms.PAIR) {
            return newRow(layout.encode(old.key()), value, isSmall, 0);
        }
        Row row = new Row(old.sortKey(), out.bytes, 0);
        if (tag >= Row.HAS_KEY) {
            int offset = Leaf.rowOffset(old.leaf, old.at);
            row.tag = Row.HAS_KEY;
            row.length = 1 + (old.leaf[offset] & 0xFF);
            out.begin(0);
            out.putBytes(old.leaf, offset, row.length);
        }
        return finish(row, keyHash, value, isSmall);
    }

    private Row finish(Row row, long keyHash, @Nullable Object value, boolean isSmall) {
        long valueHash = RowType.ABSENT;
        row.value = null;
        if (value != null) {
            boolean isFlat = (!isSmall || Forms.classOf(value) == layout.packedType) && putBytes(row, value);
            valueHash = isFlat ? row.hash : putObject(row, value);
        }
        row.bytes = out.bytes;
        row.hash = RowType.hashOfRow(keyHash, valueHash);
        return row;
    }

    /** If it succeeds, the row has the hash of its value alone. */
    private boolean putBytes(Row row, Object value) {
        int start = row.offset + row.length;
        int tag = out.tagOf(value);
        Form form = out.forms().get(tag);
        out.begin(start);
        if (!tryWrite(form, value, row)) {
            return false;
        }
        row.tag |= tag;
        row.length = out.length - row.offset;
        row.hash = form.hashAt(out.bytes, start, out.forms());
        return true;
    }

    /** Returns the hash of the value. */
    private static long putObject(Row row, Object value) {
        row.tag |= Forms.OBJECT;
        row.object = ImmutableValues.toStored(value);
        row.value = ImmutableValues.fromStored(row.object);
        return RowType.hashOf(row.value);
    }

    private static Row finishPair(Row row, Object key, long keyHash, @Nullable Object value) {
        Row.Pair pair = pairOf(key, keyHash, value);
        row.tag = Forms.PAIR;
        row.object = pair;
        row.value = ImmutableValues.fromStored(pair.value());
        row.hash = RowType.hashOfRow(keyHash, pair.valueHash());
        return row;
    }

    static Row.Pair pairOf(Object key, long keyHash, @Nullable Object value) {
        Object stored = ImmutableValues.toStored(value);
        return new Row.Pair(key, keyHash, stored, RowType.hashOf(ImmutableValues.peek(stored)));
    }

    /** Appends a value, and returns whether decoding gives it back. A constructor may change or reject its own components. */
    private boolean tryWrite(Form form, Object value, Row row) {
        int start = out.length;
        form.write(value, out);
        row.value = value;
        return !out.isStopped && (!out.needsCheck || comesBack(form, start, row));
    }

    private boolean comesBack(Form form, int start, Row row) {
        int end = out.length;
        try {
            row.value = form.readAt(out.bytes, start, out.forms());
        } catch (RuntimeException rejectedByConstructor) {
            return false;
        }
        out.begin(end);
        out.needsCheck = true; // so that no constructor is tried again
        form.write(Objects.requireNonNull(row.value), out);
        boolean isSame = !out.isStopped && Arrays.equals(out.bytes, start, end, out.bytes, end, out.length);
        out.length = end;
        return isSame;
    }
}
