package io.balsa.transport.aeron;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Bytes in first-in, first-out order, contiguous in one heap array that grows on demand. Not thread safe. */
final class ByteQueue {
    private static final int MAX_CAPACITY = Integer.MAX_VALUE - 8;

    private byte[] bytes = new byte[0];
    private ByteBuffer view = ByteBuffer.wrap(bytes);
    private final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    private int head;
    private int tail;

    int size() {
        return tail - head;
    }

    /** Holds the bytes from {@link #head}. Removed bytes stay readable until the next are added. */
    DirectBuffer buffer() {
        return buffer;
    }

    int capacity() {
        return bytes.length;
    }

    /** Gives up the free space, if that is most of it. */
    void shrink() {
        if (size() < bytes.length / 4) {
            bytes = Arrays.copyOfRange(bytes, head, tail);
            view = ByteBuffer.wrap(bytes);
            buffer.wrap(bytes);
            head = 0;
            tail = bytes.length;
        }
    }

    int head() {
        return head;
    }

    int peekInt() {
        return buffer.getInt(head, ByteOrder.LITTLE_ENDIAN);
    }

    int removeInt() {
        int value = peekInt();
        remove(Integer.BYTES);
        return value;
    }

    void remove(int length) {
        head += length;
        if (head == tail) {
            head = 0;
            tail = 0;
        }
    }

    void addInt(int value) {
        reserve(Integer.BYTES);
        buffer.putInt(tail, value, ByteOrder.LITTLE_ENDIAN);
        tail += Integer.BYTES;
    }

    void add(DirectBuffer source, int offset, int length) {
        reserve(length);
        source.getBytes(offset, bytes, tail, length);
        tail += length;
    }

    /** The queued bytes. Reading them does not remove them. */
    ByteBuffer readable() {
        return view.limit(tail).position(head);
    }

    /** Free space of at least this length. {@link #added} queues what was written there. */
    ByteBuffer writable(int length) {
        reserve(length);
        return view.limit(bytes.length).position(tail);
    }

    void added(int length) {
        tail += length;
    }

    /** Keeps a quarter free after compacting, so that no byte is moved more than a few times. */
    private void reserve(int length) {
        if (length <= bytes.length - tail) {
            return;
        }
        int size = size();
        long needed = (long) size + length;
        byte[] from = bytes;
        if (needed > bytes.length - bytes.length / 4) {
            bytes = new byte[(int) Math.min(needed + needed / 2, MAX_CAPACITY)];
            view = ByteBuffer.wrap(bytes);
            buffer.wrap(bytes);
        }
        System.arraycopy(from, head, bytes, 0, size);
        head = 0;
        tail = size;
    }
}
