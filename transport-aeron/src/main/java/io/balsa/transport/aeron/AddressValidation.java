package io.balsa.transport.aeron;

import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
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

    /**
     * Unpredictable numbers: the hash of a secret and a counter. The receiver may be the event loop, which must not wait for the lock that the
     * JVM's random generators share. So only the thread that opens the transport draws from one.
     */
    static final class Nonces {
        private static final int SECRET_LENGTH = 32;

        private final ByteBuffer input = ByteBuffer.allocate(SECRET_LENGTH + Long.BYTES);
        private final MessageDigest digest;

        Nonces() {
            new SecureRandom().nextBytes(input.array());
            try {
                digest = MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("every Java platform has SHA-256", e);
            }
        }

        long next() {
            input.putLong(SECRET_LENGTH, input.getLong(SECRET_LENGTH) + 1);
            return ByteBuffer.wrap(digest.digest(input.array())).getLong();
        }
    }

    /** Each takes a system call, and after a pause the socket holds many frames of every waiting client. */
    private static final int CLIENT_CHALLENGES_PER_TURN = 256;

    private final Nonces nonces;
    private final Long2ObjectHashMap<Pending> byNonce = new Long2ObjectHashMap<>();
    private final LongArrayQueue oldestFirst = new LongArrayQueue();
    private final int capacity;
    private long turnAtNs;
    private int clientChallenges;

    /** Beyond {@code capacity} the oldest challenge is forgotten. Its sender repeats the setup frame. */
    AddressValidation(Nonces nonces, int capacity) {
        this.nonces = nonces;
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
        long nonce = nonces.next() >>> 1;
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
