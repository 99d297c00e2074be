package io.balsa.server.host;

import static io.balsa.server.host.KvRequests.ABSENT;
import static io.balsa.server.host.KvRequests.COMPARE_AND_SET;
import static io.balsa.server.host.KvRequests.GET;
import static io.balsa.server.host.KvRequests.INVALID;
import static io.balsa.server.host.KvRequests.NO;
import static io.balsa.server.host.KvRequests.PUT;
import static io.balsa.server.host.KvRequests.YES;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the group type {@code kv}: get, put and compare-and-set, encoded by {@link KvRequests}. It is made for many small
 * groups: an empty one has no buffers, and a snapshot copies the map's references on the loop.
 */
public final class KvStateMachine implements StateMachine {
    /** The type of the groups that run it. */
    public static final String TYPE = "kv";

    private static final int SNAPSHOT_VERSION = 1;

    /** A key has one character for each of its bytes. Values are never changed in place. */
    private Map<String, byte[]> values = new HashMap<>();

    private long hash;

    /** @param values the fields after the key; null for "no value" */
    private record Request(byte operation, String key, List<byte @Nullable []> values) {
        boolean is(byte expected, int valueCount) {
            return operation == expected && values.size() == valueCount;
        }
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        Request request = parse(command.buffer(), command.offset(), command.length());
        if (request == null || !(request.is(PUT, 1) || request.is(COMPARE_AND_SET, 2))) {
            result.putByte(INVALID);
        } else if (request.operation == PUT || Arrays.equals(values.get(request.key), request.values.getFirst())) {
            put(request.key, request.values.getLast());
            result.putByte(YES);
        } else {
            result.putByte(NO);
        }
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        Request request = parse(query, offset, length);
        if (request == null || !request.is(GET, 0)) {
            result.putByte(INVALID);
            return;
        }
        byte[] value = values.get(request.key);
        if (value == null) {
            result.putByte(NO);
        } else {
            result.putByte(YES).putBytes(value, 0, value.length);
        }
    }

    @Override
    public boolean freesSpace(DirectBuffer command, int offset, int length) {
        Request request = parse(command, offset, length);
        return request != null && !request.values.isEmpty() && request.values.getLast() == null;
    }

    private void put(String key, byte @Nullable [] value) {
        byte[] before = value == null ? values.remove(key) : values.put(key, value);
        hash += hashOf(key, value) - hashOf(key, before);
    }

    private static long hashOf(String key, byte @Nullable [] value) {
        if (value == null) {
            return 0;
        }
        long mixed = (((long) key.hashCode() << 32) + Arrays.hashCode(value)) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
    }

    /** Null for a malformed request. */
    private static @Nullable Request parse(DirectBuffer buffer, int offset, int length) {
        List<byte @Nullable []> fields = new ArrayList<>();
        int at = 1;
        while (length - at >= Integer.BYTES && fields.size() < 3) {
            int fieldLength = buffer.getInt(offset + at, ByteOrder.BIG_ENDIAN);
            at += Integer.BYTES;
            if (fieldLength < ABSENT || fieldLength > length - at) {
                return null;
            }
            byte[] field = fieldLength == ABSENT ? null : new byte[fieldLength];
            if (field != null && fieldLength > 0) {
                buffer.getBytes(offset + at, field);
                at += fieldLength;
            }
            fields.add(field);
        }
        byte[] key = at != length || fields.isEmpty() ? null : fields.removeFirst();
        return key == null ? null : new Request(buffer.getByte(offset), new String(key, ISO_8859_1), fields);
    }

    @Override
    public long stateHash() {
        return hash;
    }

    @Override
    public StateSnapshot snapshot() {
        Map<String, byte[]> frozen = new HashMap<>(values);
        return stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(SNAPSHOT_VERSION);
            out.writeInt(frozen.size());
            for (Map.Entry<String, byte[]> entry : frozen.entrySet()) {
                write(entry.getKey().getBytes(ISO_8859_1), out);
                write(entry.getValue(), out);
            }
            out.flush();
        };
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        DataInputStream in = new DataInputStream(state);
        if (in.readInt() != SNAPSHOT_VERSION) {
            throw new IOException("a newer release wrote this snapshot; upgrade this host");
        }
        KvStateMachine read = new KvStateMachine();
        for (int left = in.readInt(); left > 0; left--) {
            read.put(new String(read(in), ISO_8859_1), read(in));
        }
        return () -> {
            values = read.values;
            hash = read.hash;
        };
    }

    private static void write(byte[] bytes, DataOutputStream out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static byte[] read(DataInputStream in) throws IOException {
        int length = in.readInt();
        byte[] bytes = in.readNBytes(Math.max(0, length));
        if (bytes.length != length) {
            throw new IOException("the snapshot is not a whole one of a kv group");
        }
        return bytes;
    }
}
