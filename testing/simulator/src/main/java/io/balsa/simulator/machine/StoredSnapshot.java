package io.balsa.simulator.machine;

import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A whole snapshot on a simulated disk. Its bytes: the state, the sessions, the timers, the lengths of both, and a checksum of all that and of the head.
 */
final class StoredSnapshot {
    private static final int WHOLE = -1;
    private static final int TRAILER = 3 * Integer.BYTES;

    private final SnapshotHead head;
    private final byte[] bytes;
    private final int stateLength;
    private final int timersAt;
    private int damagedAt = WHOLE;
    /** The bytes before any damage. */
    private byte[] written;

    /** {@code bytes}: as {@link #seal} made them. */
    StoredSnapshot(SnapshotHead head, byte[] bytes) {
        this.head = head;
        this.bytes = bytes;
        this.written = bytes;
        int end = Math.max(0, bytes.length - TRAILER);
        boolean isIntact = isIntact();
        // What came damaged may say anything here; nobody reads it then.
        this.timersAt = isIntact ? end - ByteBuffer.wrap(bytes).getInt(end + Integer.BYTES) : end;
        this.stateLength = isIntact ? timersAt - ByteBuffer.wrap(bytes).getInt(end) : end;
    }

    /** The bytes of a snapshot. */
    static byte[] seal(SnapshotHead head, byte[] state, byte[] sessions, byte[] timers) {
        byte[] sealed = Arrays.copyOf(state, state.length + sessions.length + timers.length + TRAILER);
        ByteBuffer trailer = ByteBuffer.wrap(sealed, state.length, sealed.length - state.length)
                .put(sessions)
                .put(timers)
                .putInt(sessions.length)
                .putInt(timers.length);
        trailer.putInt(checksum(head, sealed, trailer.position()));
        return sealed;
    }

    private static int checksum(SnapshotHead head, byte[] content, int length) {
        ByteBuffer numbers = ByteBuffer.allocate(5 * Long.BYTES)
                .putLong(head.index())
                .putLong(head.term())
                .putLong(head.clusterTimeMs())
                .putLong(head.configurationIndex())
                .putLong(head.id());
        CRC32C crc = new CRC32C();
        crc.update(numbers.flip());
        crc.update(head.configuration());
        crc.update(content, 0, length);
        return (int) crc.getValue();
    }

    SnapshotHead head() {
        return head;
    }

    byte[] bytes() {
        return bytes;
    }

    /** Whether state and head are what was sealed. */
    boolean isIntact() {
        int length = bytes.length - Integer.BYTES;
        return length >= 0 && ByteBuffer.wrap(bytes).getInt(length) == checksum(head, bytes, length);
    }

    /** Changes a bit, wherever chance wants. */
    void damage(Chance chance) {
        written = damagedAt == WHOLE ? bytes.clone() : written;
        int at = chance.below(bytes.length);
        bytes[at] ^= (byte) (1 << chance.below(Byte.SIZE));
        if (isIntact()) {
            // That undid an earlier fault, at which readers still fail.
            bytes[at] ^= 1;
        }
        damagedAt = damagedAt == WHOLE ? at : Math.min(at, damagedAt);
    }

    /** The state as it was written. */
    InputStream writtenState() {
        return new ByteArrayInputStream(written, 0, stateLength);
    }

    /** The state up to where it is damaged: a reader of blocks with checksums finds out there, and not before. */
    InputStream state() {
        return new State();
    }

    SnapshotStore.Content content() {
        InputStream state = state();
        return new SnapshotStore.Content() {
            @Override
            public InputStream state() {
                return state;
            }

            @Override
            public byte[] sessions() throws IOException {
                state.transferTo(OutputStream.nullOutputStream());
                return Arrays.copyOfRange(bytes, stateLength, timersAt);
            }

            @Override
            public byte[] timers() throws IOException {
                state.transferTo(OutputStream.nullOutputStream());
                return Arrays.copyOfRange(bytes, timersAt, bytes.length - TRAILER);
            }

            @Override
            public void close() {}
        };
    }

    private final class State extends InputStream {
        private int at;

        @Override
        public int read() throws IOException {
            if (at == damagedAt || at == stateLength && !isIntact()) {
                throw new DamagedSnapshotException("the snapshot at " + head.index() + " is damaged at offset " + at);
            }
            return at < stateLength ? bytes[at++] & 0xff : -1;
        }

        @Override
        public int read(byte[] target, int offset, int count) throws IOException {
            int next = count == 0 ? 0 : read();
            if (count == 0 || next < 0) {
                return next;
            }
            target[offset] = (byte) next;
            int end = damagedAt < at ? stateLength : damagedAt;
            int more = Math.min(count - 1, Math.min(end, stateLength) - at);
            System.arraycopy(bytes, at, target, offset + 1, more);
            at += more;
            return 1 + more;
        }
    }
}
