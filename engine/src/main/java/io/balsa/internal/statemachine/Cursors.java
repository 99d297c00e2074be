package io.balsa.internal.statemachine;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.api.CommandFeed;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.internal.wire.CursorRequest.Verdict;
import io.balsa.spi.EntryFrame;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.TreeMap;

/** The named cursors of feed readers, each with the index at which it resumes. A part of the replicated state. Loop thread. */
public final class Cursors {
    private final TreeMap<String, Long> byName = new TreeMap<>();
    private long lowest = Long.MAX_VALUE;

    public int size() {
        return byName.size();
    }

    public boolean has(String name) {
        return byName.containsKey(name);
    }

    /** The index of the cursor that is furthest behind; {@link Long#MAX_VALUE} if there is none. */
    public long lowest() {
        return lowest;
    }

    /** Applies an entry of the type {@code CURSOR}. A late copy of a move changes nothing, because a move never goes back. */
    void apply(EntryFrame entry, ResultBuffer result) {
        CursorRequest request = CursorRequest.decode(entry.buffer(), entry.offset(), entry.length());
        if (request == null) {
            throw new IllegalStateException(entry + " changes a cursor in a way that this release does not know");
        }
        Verdict verdict = request.index() > entry.index() ? Verdict.BEYOND_LOG : change(request, entry.index());
        result.withoutLimit().putByte((byte) verdict.ordinal()).putLong(byName.getOrDefault(request.name(), 0L));
        findLowest();
    }

    private Verdict change(CursorRequest request, long entryIndex) {
        String name = request.name();
        switch (request.change()) {
            case OPEN -> {
                if (request.index() == CursorRequest.KEEP) {
                    byName.putIfAbsent(name, 1L);
                } else {
                    byName.put(name, request.index() == CommandFeed.END ? entryIndex + 1 : request.index());
                }
            }
            case MOVE -> {
                if (byName.computeIfPresent(name, (same, index) -> Math.max(index, request.index())) == null) {
                    return Verdict.MISSING;
                }
            }
            case DELETE -> byName.remove(name);
            default -> {}
        }
        return Verdict.DONE;
    }

    private void findLowest() {
        lowest = Long.MAX_VALUE;
        for (long index : byName.values()) {
            lowest = Math.min(lowest, index);
        }
    }

    /** Each cursor's index, the length of its name, and the name. */
    public byte[] toBytes() {
        int length = byName.keySet().stream()
                .mapToInt(name -> Long.BYTES + 1 + name.length())
                .sum();
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        for (Map.Entry<String, Long> cursor : byName.entrySet()) {
            bytes.putLong(cursor.getValue())
                    .put((byte) cursor.getKey().length())
                    .put(cursor.getKey().getBytes(US_ASCII));
        }
        return bytes.array();
    }

    /** Reads all that remains. @throws java.nio.BufferUnderflowException when these bytes are no cursors */
    static Cursors read(ByteBuffer from) {
        Cursors cursors = new Cursors();
        while (from.hasRemaining()) {
            long index = from.getLong();
            byte[] name = new byte[Byte.toUnsignedInt(from.get())];
            from.get(name);
            cursors.byName.put(new String(name, US_ASCII), index);
        }
        cursors.findLowest();
        return cursors;
    }
}
