package io.balsa.typed;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The revision of a {@link StateType}, which precedes a stored state unless it is 1. The schema cannot select the type: it follows the state
 * in a snapshot, and a reader of the feed does not get it.
 *
 * @param rest the encoded state
 */
record RevisionHeader(int revision, InputStream rest) {
    /** No value in the binary format, JSON or CBOR starts with these bytes. The second is no tag, so earlier releases refuse them. */
    private static final byte[] MARKER = {(byte) 0xFC, (byte) 0xFD};

    static final int LENGTH = MARKER.length + Integer.BYTES;

    static void write(int revision, OutputStream out) throws IOException {
        if (revision > 1) {
            out.write(ByteBuffer.allocate(LENGTH).put(MARKER).putInt(revision).array());
        }
    }

    static RevisionHeader read(InputStream stored) throws IOException {
        byte[] start = stored.readNBytes(MARKER.length);
        if (Arrays.equals(start, MARKER)) {
            return new RevisionHeader(new DataInputStream(stored).readInt(), stored);
        }
        PushbackInputStream whole = new PushbackInputStream(stored, MARKER.length);
        whole.unread(start);
        return new RevisionHeader(1, whole);
    }
}
