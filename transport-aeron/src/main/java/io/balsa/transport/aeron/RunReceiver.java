package io.balsa.transport.aeron;

import static io.balsa.transport.aeron.UdpCalls.CONTROL_BYTES;
import static io.balsa.transport.aeron.UdpCalls.MESSAGE_BYTES;
import static io.balsa.transport.aeron.UdpCalls.VECTOR_BYTES;

import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Receives many datagrams with one system call. The call fills several buffers, and in each the kernel may have joined a run of datagrams from one
 * sender ({@code UDP_GRO}). A network card joins whatever arrives in a row, so a run can hold gaps, repeats, several streams and control frames.
 * It is therefore always split into the datagrams that were sent. Not thread safe.
 */
final class RunReceiver {
    static final int BUFFERS = 16;
    /** Aeron's flyweights read their whole header, even from a datagram that is too short. */
    static final int LONGEST_HEADER = 64;

    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int MSG_TRUNC = 0x20;

    private static final int NAME_BYTES = BitUtil.align(KnownSenders.ADDRESS_BYTES, Long.BYTES);
    private static final int VECTORS_AT = BUFFERS * MESSAGE_BYTES;
    private static final int CONTROLS_AT = VECTORS_AT + BUFFERS * VECTOR_BYTES;
    private static final int NAMES_AT = CONTROLS_AT + BUFFERS * CONTROL_BYTES;

    private final ByteBuffer argumentBytes =
            BufferUtil.allocateDirectAligned(NAMES_AT + BUFFERS * NAME_BYTES, Long.BYTES);
    private final UnsafeBuffer arguments = new UnsafeBuffer(argumentBytes);
    private final MemorySegment names = MemorySegment.ofBuffer(argumentBytes).asSlice(NAMES_AT);
    private final UnsafeBuffer data = new UnsafeBuffer(
            BufferUtil.allocateDirectAligned(BUFFERS * BUFFER_BYTES + LONGEST_HEADER, BitUtil.CACHE_LINE_LENGTH));
    private final KnownSenders senders = new KnownSenders();
    private final int bufferBytes;

    interface Handler {
        /** The bytes are valid only during the call. {@link #LONGEST_HEADER} bytes can be read, however short the datagram is. Must not throw. */
        void onDatagram(UnsafeBuffer buffer, int offset, int length, InetSocketAddress source);
    }

    RunReceiver() {
        this(BUFFER_BYTES);
    }

    /** @param bufferBytes for tests, which make the kernel truncate runs */
    RunReceiver(int bufferBytes) {
        this.bufferBytes = bufferBytes;
        long base = arguments.addressOffset();
        for (int i = 0; i < BUFFERS; i++) {
            int message = i * MESSAGE_BYTES;
            int vector = VECTORS_AT + i * VECTOR_BYTES;
            arguments.putLong(message + UdpCalls.NAME_AT, base + NAMES_AT + (long) i * NAME_BYTES);
            arguments.putLong(message + UdpCalls.VECTOR_AT, base + vector);
            arguments.putLong(message + UdpCalls.VECTOR_COUNT_AT, 1);
            arguments.putLong(message + UdpCalls.CONTROL_AT, base + CONTROLS_AT + (long) i * CONTROL_BYTES);
            arguments.putLong(vector, data.addressOffset() + (long) i * BUFFER_BYTES);
            arguments.putLong(vector + UdpCalls.VECTOR_LENGTH_AT, bufferBytes);
            reset(message);
        }
    }

    /** The kernel overwrites these with the lengths that it used. */
    private void reset(int message) {
        arguments.putInt(message + UdpCalls.NAME_LENGTH_AT, KnownSenders.ADDRESS_BYTES);
        arguments.putLong(message + UdpCalls.CONTROL_LENGTH_AT, CONTROL_BYTES);
    }

    /** Passes on everything that one call returns. @return the number of datagrams */
    int receive(int socket, Handler handler) {
        int count = UdpCalls.receive(socket, arguments.addressOffset(), BUFFERS);
        int datagrams = 0;
        for (int i = 0; i < count; i++) {
            datagrams += split(i, handler);
        }
        return datagrams;
    }

    private int split(int buffer, Handler handler) {
        int message = buffer * MESSAGE_BYTES;
        int length = Math.min(arguments.getInt(message + UdpCalls.LENGTH_AT), bufferBytes);
        int datagramLength = joinedLength(buffer);
        if ((arguments.getInt(message + UdpCalls.FLAGS_AT) & MSG_TRUNC) != 0) {
            // The datagram that was cut counts as lost, like those behind it.
            length = datagramLength > 0 ? length / datagramLength * datagramLength : 0;
        }
        reset(message);
        MemorySegment.copy(names, (long) buffer * NAME_BYTES, senders.address(), 0, KnownSenders.ADDRESS_BYTES);
        InetSocketAddress source = senders.current();
        int step = datagramLength > 0 ? datagramLength : length;
        int datagrams = 0;
        for (int offset = 0; offset < length; offset += step, datagrams++) {
            handler.onDatagram(data, buffer * BUFFER_BYTES + offset, Math.min(step, length - offset), source);
        }
        return datagrams;
    }

    /** The length of the datagrams in a run; 0 for a single datagram. */
    private int joinedLength(int buffer) {
        int control = CONTROLS_AT + buffer * CONTROL_BYTES;
        long controlLength = arguments.getLong(buffer * MESSAGE_BYTES + UdpCalls.CONTROL_LENGTH_AT);
        boolean isRun = controlLength >= UdpCalls.CONTROL_DATA_AT + Integer.BYTES
                && arguments.getInt(control + UdpCalls.CONTROL_LEVEL_AT) == UdpCalls.SOL_UDP
                && arguments.getInt(control + UdpCalls.CONTROL_TYPE_AT) == UdpCalls.UDP_GRO;
        return isRun ? arguments.getInt(control + UdpCalls.CONTROL_DATA_AT) : 0;
    }
}
