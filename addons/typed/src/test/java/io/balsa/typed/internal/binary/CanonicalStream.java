package io.balsa.typed.internal.binary;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.agrona.collections.IntArrayList;

/**
 * A stored state with the pages of its tables converted to sorted maps, and all other bytes unchanged. It needs none of the state's classes,
 * and so serves as a second decoder of the format.
 */
public final class CanonicalStream extends InputStream {
    private static final int CHUNK_LENGTH = 8192;
    private static final int RECORD = -1;

    private final Input in;
    private final Output.Buffered out = new Output.Buffered(Purpose.STATE, null);
    private final byte[] chunk = new byte[CHUNK_LENGTH];
    /** For each value that has begun, outermost first: the number of its remaining items, or {@link #RECORD}. */
    private final IntArrayList open = new IntArrayList();

    /** Bytes that are copied before the next tag. */
    private int verbatim;

    private int delivered;

    /** @param stored begins with the marker of the binary format; the caller closes it */
    public CanonicalStream(InputStream stored) {
        verbatim = 1;
        in = new Input(stored);
        open.pushInt(1);
    }

    @Override
    public int read() throws IOException {
        return fill() ? Byte.toUnsignedInt(out.array()[delivered++]) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, out.position() - delivered);
        System.arraycopy(out.array(), delivered, into, offset, count);
        delivered += count;
        return count;
    }

    private boolean fill() throws IOException {
        if (delivered == out.position()) {
            delivered = 0;
            out.clear();
            try {
                while (out.position() < CHUNK_LENGTH && !open.isEmpty()) {
                    advance();
                }
            } catch (UncheckedIOException e) {
                throw Objects.requireNonNull(e.getCause());
            }
        }
        return delivered < out.position();
    }

    private void advance() {
        if (verbatim > 0) {
            int count = Math.min(verbatim, CHUNK_LENGTH);
            out.putRaw(in.readInto(chunk, 0, count), 0, count);
            verbatim -= count;
        } else {
            nextItem(open.popInt());
        }
    }

    private void nextItem(int left) {
        if (left == RECORD && in.take(Tags.END)) {
            out.putByte(Tags.END);
        } else if (left == RECORD) {
            open.pushInt(RECORD);
            out.putInt(in.readInt());
            beginValue();
        } else if (left > 0) {
            open.pushInt(left - 1);
            beginValue();
        } else if (open.isEmpty()) {
            in.expectEnd();
        }
    }

    private void beginValue() {
        int kind = in.peek() & Tags.KIND_MASK;
        switch (kind) {
            case Tags.POSITIVE, Tags.NEGATIVE -> out.putInteger(in.readInteger());
            case Tags.BYTES, Tags.TEXT -> verbatim = copyLength(kind);
            case Tags.LIST -> open.pushInt(copyLength(kind));
            default -> beginTagged(in.readByte());
        }
    }

    private int copyLength(int kind) {
        int length = in.readLength(kind);
        out.putHead(kind, length);
        return length;
    }

    private void beginTagged(int tag) {
        if (tag == Tags.PAGES) {
            PageReader table = new PageReader(in, "a table");
            out.putHead(Tags.LIST, 2L * table.size);
            table.readRows(row -> out.putRaw(row.readRest()));
            return;
        }
        out.putByte(tag);
        switch (tag) {
            case Tags.RECORD -> open.pushInt(RECORD);
            case Tags.VARIANT -> {
                verbatim = Integer.BYTES;
                open.pushInt(1);
            }
            case Tags.CONSTANT, Tags.FLOAT -> verbatim = Integer.BYTES;
            case Tags.DOUBLE -> verbatim = Long.BYTES;
            case Tags.NULL, Tags.FALSE, Tags.TRUE -> {}
            default -> throw new IllegalArgumentException("a value has an unknown tag");
        }
    }
}
