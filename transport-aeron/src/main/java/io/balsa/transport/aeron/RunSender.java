package io.balsa.transport.aeron;

import static io.balsa.transport.aeron.UdpCalls.CONTROL_BYTES;
import static io.balsa.transport.aeron.UdpCalls.MESSAGE_BYTES;
import static io.balsa.transport.aeron.UdpCalls.VECTOR_BYTES;

import java.lang.foreign.MemorySegment;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends datagrams that are adjacent in memory with one system call, without copying them. Datagrams of one length form a run, whose last may be
 * shorter. A run passes the kernel as one packet, which the network card or its driver splits again ({@code UDP_SEGMENT}). Not thread safe.
 */
final class RunSender {
    static final int MAX_RUNS = 16;

    /** The kernel's limit for one run. */
    private static final int MAX_RUN_DATAGRAMS = 64;

    /** With all its headers, also those of tunnels, a run must stay below a device's {@code gso_max_size} of 64 KiB, or the kernel splits it. */
    private static final int MAX_RUN_BYTES = 63 * 1024;

    private static final int VECTORS_AT = MAX_RUNS * MESSAGE_BYTES;
    private static final int CONTROLS_AT = VECTORS_AT + MAX_RUNS * VECTOR_BYTES;
    private static final int DESTINATION_AT = CONTROLS_AT + MAX_RUNS * CONTROL_BYTES;

    private static final short V4_FAMILY = 2;
    private static final short V6_FAMILY = 10;
    private static final int V4_ADDRESS_BYTES = 16;

    private final UnsafeBuffer arguments =
            new UnsafeBuffer(BufferUtil.allocateDirectAligned(DESTINATION_AT + KnownSenders.ADDRESS_BYTES, Long.BYTES));
    private final MemorySegment callState = UdpCalls.newCallState();
    private final int[] bytes = new int[MAX_RUNS];
    private final int[] datagramLengths = new int[MAX_RUNS];
    private long start;
    private int runs;

    RunSender() {
        long base = arguments.addressOffset();
        for (int run = 0; run < MAX_RUNS; run++) {
            int message = run * MESSAGE_BYTES;
            int control = CONTROLS_AT + run * CONTROL_BYTES;
            arguments.putLong(message + UdpCalls.VECTOR_AT, base + VECTORS_AT + (long) run * VECTOR_BYTES);
            arguments.putLong(message + UdpCalls.VECTOR_COUNT_AT, 1);
            arguments.putLong(message + UdpCalls.CONTROL_AT, base + control);
            arguments.putLong(control, UdpCalls.CONTROL_DATA_AT + Short.BYTES);
            arguments.putInt(control + UdpCalls.CONTROL_LEVEL_AT, UdpCalls.SOL_UDP);
            arguments.putInt(control + UdpCalls.CONTROL_TYPE_AT, UdpCalls.UDP_SEGMENT);
        }
    }

    /** A destination as a {@code sockaddr_in} or {@code sockaddr_in6}. */
    static byte[] encode(InetSocketAddress destination) {
        boolean isV6 = destination.getAddress() instanceof Inet6Address;
        ByteBuffer address = ByteBuffer.allocate(isV6 ? KnownSenders.ADDRESS_BYTES : V4_ADDRESS_BYTES);
        address.order(ByteOrder.nativeOrder()).putShort(isV6 ? V6_FAMILY : V4_FAMILY);
        address.order(ByteOrder.BIG_ENDIAN).putShort((short) destination.getPort());
        if (destination.getAddress() instanceof Inet6Address v6) {
            address.putInt(0)
                    .put(v6.getAddress())
                    .order(ByteOrder.nativeOrder())
                    .putInt(v6.getScopeId());
        } else {
            address.put(destination.getAddress().getAddress());
        }
        return address.array();
    }

    /** Begins a call whose first datagram is at that address in native memory. */
    void begin(long address) {
        start = address;
        runs = 0;
    }

    /** Adds the datagram that follows in memory. @return false if this call has no room for it */
    boolean add(int length) {
        if (runs > 0 && continues(runs - 1, length)) {
            bytes[runs - 1] += length;
        } else if (runs < MAX_RUNS) {
            bytes[runs] = length;
            datagramLengths[runs++] = length;
        } else {
            return false;
        }
        return true;
    }

    private boolean continues(int run, int length) {
        int full = datagramLengths[run];
        return length <= full
                && bytes[run] % full == 0
                && bytes[run] / full < MAX_RUN_DATAGRAMS
                && bytes[run] + length <= MAX_RUN_BYTES;
    }

    /**
     * @param destination from {@link #encode}; null for a connected socket
     * @return how many runs were sent, each of them whole; or the negated error number if none was
     */
    int send(int socket, byte @Nullable [] destination) {
        if (destination != null) {
            arguments.putBytes(DESTINATION_AT, destination);
        }
        long name = destination == null ? 0 : arguments.addressOffset() + DESTINATION_AT;
        long address = start;
        for (int run = 0; run < runs; run++) {
            int message = run * MESSAGE_BYTES;
            int vector = VECTORS_AT + run * VECTOR_BYTES;
            arguments.putLong(message + UdpCalls.NAME_AT, name);
            arguments.putInt(message + UdpCalls.NAME_LENGTH_AT, destination == null ? 0 : destination.length);
            arguments.putLong(message + UdpCalls.CONTROL_LENGTH_AT, datagrams(run) > 1 ? CONTROL_BYTES : 0);
            arguments.putShort(
                    CONTROLS_AT + run * CONTROL_BYTES + UdpCalls.CONTROL_DATA_AT, (short) datagramLengths[run]);
            arguments.putLong(vector, address);
            arguments.putLong(vector + UdpCalls.VECTOR_LENGTH_AT, bytes[run]);
            address += bytes[run];
        }
        return UdpCalls.send(callState, socket, arguments.addressOffset(), runs);
    }

    int runs() {
        return runs;
    }

    int bytes(int run) {
        return bytes[run];
    }

    int datagramLength(int run) {
        return datagramLengths[run];
    }

    int datagrams(int run) {
        return Math.ceilDiv(bytes[run], datagramLengths[run]);
    }
}
