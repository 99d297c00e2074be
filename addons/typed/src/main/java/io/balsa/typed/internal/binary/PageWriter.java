package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.table.PageScan;
import io.balsa.typed.internal.table.Tables;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.zip.CRC32C;

/** Writes one large table as its description and its leaves. See {@code architecture/internals/table-format.md}. */
final class PageWriter {
    /** Of the leaves, the values in them and their hashes. */
    static final int LAYOUT = 2;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final Output.Buffered out;
    private final Output.Buffered block;
    private final Coder keys;
    private final Coder values;
    private final CRC32C checksum = new CRC32C();

    PageWriter(Output.Buffered out, Coder keys, Coder values) {
        this.out = out;
        this.block = out.aside();
        this.keys = keys;
        this.values = values;
    }

    /** Returns false, with nothing written, if an unchecked cast has ever put an undeclared class into the table. */
    boolean tryWrite(Map<?, ?> table, TableDescription description) {
        PageScan scan = new PageScan(table);
        if (scan.keyType() != description.keyType || !description.classes.containsAll(scan.classes())) {
            return false;
        }
        out.putByte(Tags.PAGES);
        block.putInteger(LAYOUT);
        block.putInteger(table.size());
        block.putLong(Tables.hashOf(table));
        block.putByte(scan.packs() ? Tags.TRUE : Tags.FALSE);
        block.putHead(Tags.LIST, scan.classes().size());
        for (Class<?> type : scan.classes()) {
            block.putInteger(description.classes.indexOf(type));
        }
        block.putBytes(Tags.BYTES, description.bytes);
        endBlock();
        while (scan.nextLeaf()) {
            writePage(scan);
        }
        out.putByte(Tags.END);
        return true;
    }

    private void writePage(PageScan scan) {
        block.setLength(scan.storedLength());
        scan.storeTo(block.array());
        endBlock();
        while (scan.nextObject()) {
            block.putLong(0);
            keys.write(scan.key(), block);
            values.writeNullable(scan.value(), block);
            LONGS.set(block.array(), 0, scan.rowHash() - checkOfObject(block.array(), block.position(), checksum));
            endBlock();
        }
    }

    /** A reader with other types cannot compute the hash of an object. It adds this to the stored one, so that the table's sum covers its bytes. */
    static long checkOfObject(byte[] block, int length, CRC32C checksum) {
        checksum.reset();
        checksum.update(block, Long.BYTES, length - Long.BYTES);
        return checksum.getValue();
    }

    private void endBlock() {
        checksum.reset();
        checksum.update(block.array(), 0, block.position());
        out.putHead(Tags.BYTES, block.position());
        out.putRaw(block.array(), 0, block.position());
        out.putInt((int) checksum.getValue());
        block.setLength(0);
    }
}
