package io.balsa.redis.store;

import io.balsa.api.ResultWriter;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The requests to a {@link Draft} that changed something, to be repeated on the store. What a request drew, or decided by the time, is written
 * as its outcome: there it could end otherwise.
 */
final class Recorded {
    private final AnswerBytes requests = new AnswerBytes();
    private final RequestEncoder encoder = new RequestEncoder();
    private int count;
    private long beforeMs = Long.MAX_VALUE;

    int count() {
        return count;
    }

    long heapBytes() {
        return requests.bytes.capacity();
    }

    /** The time of the log by which the requests must be repeated: from then on a key has expired that they left alive. */
    long beforeMs() {
        return beforeMs;
    }

    /**
     * @param answer of the draft
     * @param nowMs  the time of the draft
     */
    void add(DirectBuffer request, int offset, int length, byte[] answer, long nowMs) {
        byte operation = request.getByte(offset);
        if (operation >= Operation.FIRST_READ || Operation.tellsTime(operation)) {
            return;
        }
        int expiry = expiryOf(operation);
        if (expiry > 0 && length > expiry + Long.BYTES && request.getByte(offset + expiry) == Operation.AT) {
            long atMs = request.getLong(offset + expiry + 1, ByteOrder.LITTLE_ENDIAN);
            beforeMs = atMs > nowMs ? Math.min(beforeMs, atMs) : beforeMs;
        }
        if (operation == Operation.SET_POP) {
            addRemoved(request, offset, length, answer);
        } else if (operation == Operation.EXPIRE) {
            addExpiry(request, offset, length, answer);
        } else {
            add(request, offset, length);
        }
    }

    /** Where a request has its expiry; 0 for nowhere. */
    private static int expiryOf(byte operation) {
        return switch (operation) {
            case Operation.SET_IF, Operation.EXPIRE -> 2;
            case Operation.GET_AND_EXPIRE -> 1;
            default -> 0;
        };
    }

    /** Appends the requests as a list. */
    void writeTo(RequestEncoder target) {
        target.putVarint(count).putRaw(requests.toByteArray());
    }

    private void add(DirectBuffer request, int offset, int length) {
        putVarint(requests, length);
        requests.putBytes(request, offset, length);
        count++;
    }

    /** The members that were drawn, not the drawing. */
    private void addRemoved(DirectBuffer request, int offset, int length, byte[] answer) {
        boolean isSingle = answer[0] == Result.BYTES;
        if (!isSingle && (answer[0] != Result.LIST || answer.length == 1)) {
            return;
        }
        RequestReader reader = new RequestReader();
        reader.wrap(request, offset + 2, length - 2);
        reader.readVarint();
        reader.readVarint();
        encoder.begin(Operation.SET_REMOVE).putBlob(reader.readBytes());
        if (isSingle) {
            encoder.putVarint(1).putBlob(answer, 1, answer.length - 1);
        } else {
            putMembers(answer);
        }
        add(encoder.buffer(), 0, encoder.length());
    }

    private void putMembers(byte[] answer) {
        RequestReader members = new RequestReader();
        UnsafeBuffer buffer = new UnsafeBuffer(answer);
        members.wrap(buffer, 1, answer.length - 1);
        int size = 0;
        while (members.remaining() > 0) {
            int memberLength = members.readVarint() - 1;
            members.position(members.position() + memberLength);
            size++;
        }
        encoder.putVarint(size);
        members.position(1);
        while (members.remaining() > 0) {
            int memberLength = members.readVarint() - 1;
            encoder.putBlob(answer, members.position(), memberLength);
            members.position(members.position() + memberLength);
        }
    }

    /** Whether its conditions held is decided: they compare with the time at which it is carried out. */
    private void addExpiry(DirectBuffer request, int offset, int length, byte[] answer) {
        if (answer[0] == Result.INTEGER && answer[1] == 1) {
            byte[] unconditional = new byte[length];
            request.getBytes(offset, unconditional);
            unconditional[1] = 0;
            add(new UnsafeBuffer(unconditional), 0, length);
        }
    }

    private static void putVarint(ResultWriter target, int value) {
        int rest = value;
        while (rest > 0x7f) {
            target.putByte((byte) (rest & 0x7f | 0x80));
            rest >>>= 7;
        }
        target.putByte((byte) rest);
    }
}
