package io.balsa.examples.sharded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * The state machine of one group: a map of strings, which knows nothing of the other groups.
 *
 * <p>A command is an operation (one byte), the key's length (four bytes), the key and the value. A query is a key. A result is a status (one
 * byte) and, for a query, the value.
 */
final class StoreShard implements StateMachine {
    static final byte PUT = 1;
    static final byte DELETE = 2;

    static final byte ABSENT = 0;
    static final byte PRESENT = 1;
    static final byte INVALID = 2;

    private static final int HEADER_LENGTH = 1 + Integer.BYTES;
    private static final int SNAPSHOT_VERSION = 1;

    private Map<String, String> entries = new HashMap<>();

    static byte[] command(byte operation, String key, String value) {
        byte[] keyBytes = key.getBytes(UTF_8);
        byte[] valueBytes = value.getBytes(UTF_8);
        return ByteBuffer.allocate(HEADER_LENGTH + keyBytes.length + valueBytes.length)
                .put(operation)
                .putInt(keyBytes.length)
                .put(keyBytes)
                .put(valueBytes)
                .array();
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        result.putByte(execute(command.buffer(), command.offset(), command.length()));
    }

    /** Never throws, because an exception would stop every replica of the group. Returns whether the key was present before. */
    private byte execute(DirectBuffer in, int offset, int length) {
        int keyLength = length < HEADER_LENGTH ? -1 : in.getInt(offset + 1, ByteOrder.BIG_ENDIAN);
        if (keyLength < 0 || keyLength > length - HEADER_LENGTH) {
            return INVALID;
        }
        int keyOffset = offset + HEADER_LENGTH;
        String key = in.getStringWithoutLengthUtf8(keyOffset, keyLength);
        String value = in.getStringWithoutLengthUtf8(keyOffset + keyLength, length - HEADER_LENGTH - keyLength);
        return switch (in.getByte(offset)) {
            case PUT -> entries.put(key, value) == null ? ABSENT : PRESENT;
            case DELETE -> entries.remove(key) == null ? ABSENT : PRESENT;
            default -> INVALID;
        };
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        String value = entries.get(query.getStringWithoutLengthUtf8(offset, length));
        result.putByte(value == null ? ABSENT : PRESENT);
        if (value != null) {
            byte[] bytes = value.getBytes(UTF_8);
            result.putBytes(bytes, 0, bytes.length);
        }
    }

    @Override
    public StateSnapshot snapshot() {
        // All groups of the host wait for this copy. That is acceptable because one shard is small.
        Map<String, String> copy = new HashMap<>(entries);
        return stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(SNAPSHOT_VERSION);
            out.writeInt(copy.size());
            for (Map.Entry<String, String> entry : copy.entrySet()) {
                write(entry.getKey(), out);
                write(entry.getValue(), out);
            }
        };
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        DataInputStream in = new DataInputStream(state);
        int version = in.readInt();
        if (version != SNAPSHOT_VERSION) {
            throw new IOException("unsupported store snapshot version " + version);
        }
        Map<String, String> restored = new HashMap<>();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            restored.put(read(in), read(in));
        }
        return () -> entries = restored;
    }

    private static void write(String text, DataOutputStream out) throws IOException {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static String read(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readInt()), UTF_8);
    }

    @Override
    public long stateHash() {
        return entries.hashCode();
    }
}
