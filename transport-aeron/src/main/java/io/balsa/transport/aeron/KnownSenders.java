package io.balsa.transport.aeron;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteOrder;
import org.agrona.collections.Hashing;
import org.jspecify.annotations.Nullable;

/**
 * Socket addresses as the operating system writes them, and their Java objects, made once for each sender while it keeps
 * sending. Not thread safe.
 */
final class KnownSenders {
    /** Of {@code sockaddr_in6}, the longer of the two kinds. */
    static final int ADDRESS_BYTES = 28;

    /** A power of two. */
    private static final int BUCKETS = 32;

    /** So many senders are kept whatever their addresses are. More in one bucket displace each other, and cost what the JDK's own receive costs. */
    private static final int BUCKET_SLOTS = 8;

    private static final int SLOTS = BUCKETS * BUCKET_SLOTS;

    private static final int PORT_AT = 2;
    private static final int V4_AT = 4;
    private static final int V4_BYTES = 4;
    private static final int V6_AT = 8;
    private static final int V6_BYTES = 16;
    private static final int V4_FAMILY = 2;
    /** The family is two bytes on Linux; on macOS it is the second, after a length. */
    private static final int FAMILY_AT = System.getProperty("os.name").startsWith("Mac") ? 1 : 0;

    private static final java.lang.foreign.ValueLayout.OfShort NETWORK_SHORT =
            JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private final MemorySegment address = Arena.ofAuto().allocate(ADDRESS_BYTES, Long.BYTES);
    private final long[] high = new long[SLOTS];
    private final long[] low = new long[SLOTS];
    private final int[] ports = new int[SLOTS];
    private final @Nullable InetSocketAddress[] known = new InetSocketAddress[SLOTS];
    /** For each bucket, the position of its oldest sender. */
    private final int[] oldest = new int[BUCKETS];

    /** Where the operating system writes the address of the present sender. */
    MemorySegment address() {
        return address;
    }

    /** The present sender. */
    InetSocketAddress current() {
        boolean v4 = isV4(address);
        int port = Short.toUnsignedInt(address.get(NETWORK_SHORT, PORT_AT));
        long first = v4 ? address.get(JAVA_INT_UNALIGNED, V4_AT) : address.get(JAVA_LONG_UNALIGNED, V6_AT);
        long second = v4 ? 0 : address.get(JAVA_LONG_UNALIGNED, V6_AT + Long.BYTES);
        int bucket = Hashing.hash((first * 31 + second) * 31 + port, BUCKETS - 1);
        for (int slot = bucket * BUCKET_SLOTS; slot < (bucket + 1) * BUCKET_SLOTS; slot++) {
            InetSocketAddress found = known[slot];
            if (found != null && ports[slot] == port && high[slot] == first && low[slot] == second) {
                return found;
            }
        }
        int slot = bucket * BUCKET_SLOTS + oldest[bucket];
        oldest[bucket] = (oldest[bucket] + 1) % BUCKET_SLOTS;
        InetSocketAddress added = new InetSocketAddress(hostOf(address), port);
        known[slot] = added;
        high[slot] = first;
        low[slot] = second;
        ports[slot] = port;
        return added;
    }

    private static boolean isV4(MemorySegment address) {
        return address.get(JAVA_BYTE, FAMILY_AT) == V4_FAMILY;
    }

    /** Of a {@code sockaddr}. */
    static InetAddress hostOf(MemorySegment address) {
        boolean v4 = isV4(address);
        byte[] bytes =
                address.asSlice(v4 ? V4_AT : V6_AT, v4 ? V4_BYTES : V6_BYTES).toArray(JAVA_BYTE);
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address of " + bytes.length + " bytes", e);
        }
    }
}
