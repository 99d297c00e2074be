package io.balsa.transport.aeron;

import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Holds a setup frame back until its source address has answered a challenge, as QUIC does. A forged address therefore gets one datagram of the
 * same length, and no buffers. The challenge is Aeron's round-trip probe with a random timestamp, which senders of every release echo. Receiver
 * thread only.
 */
final class AddressValidation {
    /** A setup frame that waits for its echo. */
    record Pending(InetSocketAddress source, SetupFlyweight setup) {}

    /** Each takes a system call, and after a pause the socket holds many frames of every waiting client. */
    private static final int CLIENT_CHALLENGES_PER_TURN = 256;

    private final SecureRandom random = new SecureRandom();
    private final Long2ObjectHashMap<Pending> byNonce = new Long2ObjectHashMap<>();
    private final LongArrayQueue oldestFirst = new LongArrayQueue();
    private final int capacity;
    private long turnAtNs;
    private int clientChallenges;

    /** Beyond {@code capacity} the oldest challenge is forgotten. Its sender repeats the setup frame. */
    AddressValidation(int capacity) {
        this.capacity = capacity;
    }

    /** Whether the turn at that time may challenge one more frame. If not, the client repeats it. */
    boolean hasTimeFor(SetupFlyweight setup, long nowNs) {
        if (nowNs != turnAtNs) {
            turnAtNs = nowNs;
            clientChallenges = 0;
        }
        return !Channels.isFromClient(setup.streamId()) || ++clientChallenges <= CLIENT_CHALLENGES_PER_TURN;
    }

    /** Returns the value that the source must echo. */
    long challenge(SetupFlyweight setup, InetSocketAddress source) {
        byte[] copy = new byte[SetupFlyweight.HEADER_LENGTH];
        setup.getBytes(0, copy);
        long nonce = random.nextLong() >>> 1;
        byNonce.put(nonce, new Pending(source, new SetupFlyweight(new UnsafeBuffer(copy))));
        oldestFirst.addLong(nonce);
        if (oldestFirst.size() > capacity) {
            byNonce.remove(oldestFirst.pollLong());
        }
        return nonce;
    }

    /** Removes the frame that this echo releases; null if it answers no challenge. */
    @Nullable
    Pending onEcho(long nonce) {
        return byNonce.remove(nonce);
    }
}
