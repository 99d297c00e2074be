package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.schema.Limits;
import io.balsa.typed.internal.schema.Scalar;
import io.balsa.typed.internal.table.Forms;
import io.balsa.typed.internal.table.RowReader;
import io.balsa.typed.internal.table.RowType;
import io.balsa.typed.internal.table.StoredLeaf;
import io.balsa.typed.internal.table.TableBuilder;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads one table that a {@link PageWriter} wrote. Every leaf is checked and hashed by the stored description. It is then copied if that is the
 * reader's own. Otherwise its rows are converted to values of the binary codec, whose decoding knows the rules for changed types.
 */
final class PageReader {
    /** The number of rows. */
    final int size;

    private final Input in;
    private final String name;
    private final long layout;
    private final long storedHash;
    private final boolean packs;
    private final List<Integer> classOfTags = new ArrayList<>();
    private final byte[] description;
    private final StoredType keys;
    private final StoredType.Tagged values;

    private final StoredLeaf leaf;
    /** Of the rows of that leaf. */
    private final long[] hashes = new long[StoredLeaf.MAX_SIZE];

    private final Output.Buffered converted = new Output.Buffered(Purpose.STATE, null);
    private final CRC32C checksum = new CRC32C();
    private byte[] block = {};
    /** Null unless leaves are copied. */
    private @Nullable TableBuilder table;

    // Of what has been read.
    private int pages;
    private long rows;
    private long hashOfRows;

    /**
     * Reads the header, which follows {@link Tags#PAGES}.
     *
     * @param name of the table, for errors
     */
    PageReader(Input in, String name) {
        this.in = in;
        this.name = name;
        try {
            Input header = openBlock();
            layout = header.readInteger();
            Input.require(layout >= 1 && layout <= PageWriter.LAYOUT, "it has the layout of a later release");
            size = (int) header.readInteger(0, Integer.MAX_VALUE);
            storedHash = header.readLong();
            packs = ScalarCoder.readBoolean(header);
            for (int left = header.readLength(Tags.LIST); left > 0; left--) {
                classOfTags.add((int) header.readInteger(0, Integer.MAX_VALUE));
            }
            description = header.readBytes(Tags.BYTES);
            header.expectEnd();
            Input types = in.aside(description, description.length);
            TableDescription.Parser parser = new TableDescription.Parser(types, classOfTags);
            keys = parser.read(0);
            values = parser.readTagged(0);
            types.expectEnd();
        } catch (RuntimeException e) {
            throw locate("the header", e);
        }
        Scalar key = keys instanceof StoredType.Plain plain ? plain.scalar() : null;
        leaf = new StoredLeaf(key != null && (key == Scalar.LONG || key == Scalar.INT) ? RowReader.widthOf(key) : 0);
    }

    /** Makes {@link #readRows} give the leaves to an empty table, if they have its description. */
    void copyIfSame(TableDescription own, TableBuilder target) {
        if (Arrays.equals(description, own.bytes)) {
            try {
                List<Class<?>> classes =
                        classOfTags.stream().<Class<?>>map(own.classes::get).toList();
                target.expectLeaves(own.keyType, classes, packs, own.hasConstructors);
            } catch (RuntimeException e) {
                throw locate("the header", e);
            }
            table = target;
        }
    }

    /** @param decoder reads the key and the value of each row that is not copied */
    void readRows(Consumer<Input> decoder) {
        while (rows < size) {
            pages++;
            try {
                hashOfRows += readPage(decoder);
            } catch (RuntimeException e) {
                throw locate("page " + pages + " (from row " + (rows + 1) + ")", e);
            }
            rows += leaf.size();
        }
        if (rows != size || hashOfRows != storedHash || !in.take(Tags.END)) {
            throw new IllegalArgumentException("the " + pages + " pages of " + name
                    + " decode to a different state: their rows do not have the number and hash that the table had");
        }
    }

    /** Returns the sum of the hashes that the rows had when they were written. */
    private long readPage(Consumer<Input> decoder) {
        int length = readBlock();
        leaf.load(block, length);
        boolean hasObjects = hashRows();
        if (hasObjects || table == null || !table.tryAddLeaf(leaf, hashes)) {
            readOneByOne(decoder);
        }
        long sum = 0;
        for (int at = leaf.size() - 1; at >= 0; at--) {
            sum += hashes[at];
        }
        return sum;
    }

    /** Returns whether it has left out rows that are objects. */
    private boolean hashRows() {
        if (leaf.isPacked()
                && values.after(leaf.tag(0)) instanceof StoredType.Components record
                && record.hasOnlyPrimitives) {
            Limits.STORED.checkDepth(in.depth() + 1);
            leaf.hashPacked(record.seed, record.widths, hashes);
            return false;
        }
        boolean hasObjects = false;
        for (int at = 0; at < leaf.size(); at++) {
            if (Forms.isObject(leaf.tag(at))) {
                hasObjects = true;
            } else {
                long keyHash = leaf.hasNumericKeys() ? leaf.number(at) : hash(keys, leaf.key(at));
                hashes[at] = RowType.hashOfRow(keyHash, hash(values.after(leaf.tag(at)), leaf.value(at)));
            }
        }
        return hasObjects;
    }

    private long hash(StoredType type, RowReader bytes) {
        long hash = type.hash(bytes, in.depth());
        leaf.expectEnd(bytes);
        return hash;
    }

    private void readOneByOne(Consumer<Input> decoder) {
        for (int at = 0; at < leaf.size(); at++) {
            if (Forms.isObject(leaf.tag(at))) {
                int length = readBlock();
                Input object = in.aside(block, length);
                hashes[at] = object.readLong() + (layout == 1 ? 0 : PageWriter.checkOfObject(block, length, checksum));
                decoder.accept(object);
                object.expectEnd();
            } else if (table == null || !table.tryAddRow(leaf, at, hashes[at])) {
                converted.clear();
                keys.convert(leaf.key(at), converted);
                values.after(leaf.tag(at)).convert(leaf.value(at), converted);
                decoder.accept(in.aside(converted.array(), converted.position()));
            }
        }
        if (table != null) {
            table.closeLeaf();
        }
    }

    private Input openBlock() {
        int length = readBlock();
        return in.aside(block, length);
    }

    /** Returns its length. */
    private int readBlock() {
        int length = in.readLength(Tags.BYTES);
        block = in.readInto(block, 0, length);
        checksum.reset();
        checksum.update(block, 0, length);
        Input.require(in.readInt() == (int) checksum.getValue(), "its checksum is wrong");
        return length;
    }

    /** A failure of the stream keeps its class, by which a node recognizes a damaged file. */
    private RuntimeException locate(String place, RuntimeException failure) {
        if (failure instanceof UncheckedIOException) {
            return failure;
        }
        Object problem = failure instanceof IllegalArgumentException ? failure.getMessage() : failure;
        return new IllegalArgumentException(place + " of " + name + " cannot be read: " + problem, failure);
    }
}
