package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.table.PageScan;
import io.balsa.typed.internal.table.Tables;
import java.util.Map;
import java.util.zip.CRC32C;

/** Writes one large table as its description and its leaves. See {@code docs/table-format.md}. */
final class PageWriter {
    /** Of the leaves, the values in them and their hashes. */
    static final int LAYOUT = 1;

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
            block.putLong(scan.rowHash());
            keys.write(scan.key(), block);
            values.writeNullable(scan.value(), block);
            endBlock();
        }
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
