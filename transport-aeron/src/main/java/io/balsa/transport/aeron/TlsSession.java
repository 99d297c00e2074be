package io.balsa.transport.aeron;

import io.balsa.api.Identity;
import io.balsa.internal.security.CertificateName;
import io.balsa.internal.security.CipherWarmUp;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TlsFailures;
import io.balsa.internal.security.TlsFailures.Failure;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One TLS 1.3 session: turns frames into records and back, and knows nothing of Aeron. Inside TLS, each frame follows its length as an
 * int32. A negative length is a signal.
 *
 * <p>A worker thread runs {@link #handshake}, and the loop leaves the session alone meanwhile. Everything else runs on the loop, except
 * {@link #verifyPeer} and {@link #end}. All buffers are on the heap, where the JDK's cipher allocates least.
 */
final class TlsSession {
    /** From the acceptor: the dialer is authenticated. The session's token follows. */
    private static final int ACCEPT = -1;
    /** The first thing on a data stream. */
    static final int START = -2;
    /** From the acceptor: it has a new certificate, so the dialer should replace this session. */
    static final int RENEW = -3;
    /** Shows that an idle stream is alive. */
    static final int PING = -4;
    /** From a client: see {@link SpareSignal}. */
    static final int SPARE = -5;

    /** From {@link #next}: no whole frame has arrived. */
    static final int NONE = Integer.MIN_VALUE;
    /** From {@link #next}: a frame is skipped. */
    static final int TOO_LONG = Integer.MIN_VALUE + 1;

    private static final int RECORD_HEADER_LENGTH = 5;
    /** RFC 8446, section 5.2. */
    private static final int MAX_RECORD_BODY_LENGTH = (1 << 14) + 256;
    /** More than the engine wants to see free for one record. */
    private static final int RECORD_ROOM = 17 * 1024;
    /** The rest of a long frame is wrapped when these records have been published. */
    private static final int MAX_WRAPPED_BYTES = 256 * 1024;
    /** Fewer bytes wait for the turn's later frames, because a copy costs less than another record. */
    private static final int MIN_EARLY_RECORD_LENGTH = 12 * 1024;

    private static final int ACCEPT_LENGTH = Integer.BYTES + Long.BYTES;
    private static final SecureRandom TOKENS = new SecureRandom();

    /** Decides whether a valid certificate is the right one for a link. */
    @FunctionalInterface
    interface NameCheck {
        /** @return null if it is */
        @Nullable
        Failure test(CertificateName name);
    }

    /** Wrapped and not yet published. */
    final ByteQueue recordsOut = new ByteQueue();

    private final ByteQueue plainOut = new ByteQueue();
    private final ByteQueue recordsIn = new ByteQueue();
    private final ByteQueue plainIn = new ByteQueue();
    /** What the next record is made of: {@link #plainOut}, and during {@link #add} the caller's frame. */
    private final @Nullable ByteBuffer[] sources = new ByteBuffer[2];

    private final ByteBufferView frameView = new ByteBufferView();
    private final Credentials.View own;
    private final boolean isDialer;
    private final NameCheck nameCheck;

    private @Nullable SSLEngine engine;
    private Certificate[] peerChain = {};
    private @Nullable CertificateName peer;
    private @Nullable Identity identity;
    private long token;
    private volatile @Nullable LinkEnd end;

    private boolean mustWrap;
    private boolean isRenewalRequested;
    private int frameOffset;
    private int bytesToSkip;
    private long recordsRead;

    /** The credentials that the peer's chain was last checked against, and when it is due again. For {@link LinkSecurity}. */
    Credentials.View checkedWith;

    long checkAtMs;

    TlsSession(Credentials.View own, boolean isDialer, NameCheck nameCheck) {
        this.own = own;
        this.isDialer = isDialer;
        this.nameCheck = nameCheck;
        checkedWith = own;
    }

    /** Advances the handshake as far as the received records allow. */
    void handshake() {
        try {
            if (engine == null) {
                CipherWarmUp.start();
                engine = own.engine(isDialer);
                engine.beginHandshake();
            }
            if (peer == null && exchangeRecords()) {
                authenticate();
            }
            if (peer != null) {
                exchangeToken();
            }
        } catch (SSLException | TlsFailures.Refusal | RuntimeException e) {
            end(LinkEnd.of(TlsFailures.of(e, own)));
        }
    }

    /** @return whether the TLS handshake has finished */
    private boolean exchangeRecords() throws SSLException {
        while (true) {
            switch (engine().getHandshakeStatus()) {
                case NEED_TASK -> runTasks();
                case NEED_WRAP -> wrapRecord();
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                    if (!unwrapRecord()) {
                        return false;
                    }
                }
                case FINISHED, NOT_HANDSHAKING -> {
                    return true;
                }
            }
        }
    }

    private void authenticate() throws SSLException, TlsFailures.Refusal {
        peerChain = engine().getSession().getPeerCertificates();
        CertificateName name = own.verify(peerChain);
        Failure mismatch = nameCheck.test(name);
        if (mismatch != null) {
            end(LinkEnd.of(mismatch));
        } else {
            peer = name;
            identity = name.identity();
        }
    }

    /** In TLS 1.3 the dialer finishes before its certificate has been checked. The token tells it that it was accepted. */
    private void exchangeToken() throws SSLException {
        if (!isDialer) {
            token = TOKENS.nextLong() | 1;
            plainOut.addInt(ACCEPT);
            plainOut.addInt((int) token);
            plainOut.addInt((int) (token >>> Integer.SIZE));
            wrap();
            return;
        }
        while (plainIn.size() < ACCEPT_LENGTH) {
            if (!unwrapRecord()) {
                return;
            }
        }
        if (plainIn.removeInt() != ACCEPT) {
            throw new SSLException("the peer does not speak Balsa's protocol");
        }
        token = Integer.toUnsignedLong(plainIn.removeInt()) | (long) plainIn.removeInt() << Integer.SIZE;
    }

    boolean isEstablished() {
        return token != 0;
    }

    /** Marks this session's records on a data stream. Not a secret. */
    long token() {
        return token;
    }

    CertificateName peer() {
        return Objects.requireNonNull(peer);
    }

    Identity identity() {
        return Objects.requireNonNull(identity);
    }

    /** When the first certificate in the peer's chain expires. */
    long peerExpiryMs() {
        long expiryMs = Long.MAX_VALUE;
        for (Certificate certificate : peerChain) {
            expiryMs = Math.min(
                    expiryMs,
                    ((X509Certificate) certificate).getNotAfter().toInstant().toEpochMilli());
        }
        return expiryMs;
    }

    /** Ends the session unless the peer's chain is still valid. Verifies signatures, so it is not for the loop. */
    void verifyPeer(Credentials.View current) {
        try {
            current.verify(peerChain);
        } catch (TlsFailures.Refusal | RuntimeException e) {
            end(LinkEnd.of(TlsFailures.of(e, current)));
        }
    }

    /** Whether this end has another certificate by now than the one that it presented. */
    boolean hasOldCertificate(Credentials.View current) {
        return !own.chain().equals(current.chain());
    }

    void requestRenewal() {
        isRenewalRequested = true;
    }

    boolean isRenewalRequested() {
        return isRenewalRequested;
    }

    /** The first reason counts. */
    void end(LinkEnd why) {
        if (end == null) {
            end = why;
        }
    }

    /** Null while the session is usable. */
    @Nullable
    LinkEnd end() {
        return end;
    }

    /** Accepts a frame. Its buffers are not used after the call. */
    void add(DirectBuffer head, int headOffset, int headLength, DirectBuffer body, int bodyOffset, int bodyLength) {
        plainOut.addInt(headLength + bodyLength);
        addPart(head, headOffset, headLength);
        addPart(body, bodyOffset, bodyLength);
    }

    private void addPart(DirectBuffer part, int offset, int length) {
        ByteBuffer view = fillsRecord(length) ? frameView.of(part, offset, length) : null;
        int wrapped = view == null ? 0 : wrapFrom(view);
        if (wrapped < length) {
            plainOut.add(part, offset + wrapped, length - wrapped);
        }
    }

    /** Short parts never end a record, so that theirs are full. */
    private boolean fillsRecord(int length) {
        return length >= MIN_EARLY_RECORD_LENGTH && recordsOut.size() < MAX_WRAPPED_BYTES;
    }

    /** Wraps what is queued and a part of a frame, from where that lies. @return how many bytes of the part */
    private int wrapFrom(ByteBuffer part) {
        int start = part.position();
        sources[1] = part;
        try {
            while (fillsRecord(part.remaining())) {
                wrapRecord();
            }
        } catch (SSLException e) {
            end(LinkEnd.of(TlsFailures.of(e, own)));
        } finally {
            sources[1] = null;
        }
        return part.position() - start;
    }

    void signal(int signal) {
        plainOut.addInt(signal);
    }

    /** Bytes that were accepted and are not published yet. */
    int backlog() {
        return plainOut.size() + recordsOut.size();
    }

    /** Whether there is something to wrap or publish, such as the answer to a key update. */
    boolean hasOutput() {
        return (mustWrap || backlog() > 0) && end == null;
    }

    /** Turns what was added into as few records as possible. */
    void wrap() {
        try {
            while ((mustWrap || plainOut.size() > 0) && recordsOut.size() < MAX_WRAPPED_BYTES) {
                wrapRecord();
            }
        } catch (SSLException e) {
            end(LinkEnd.of(TlsFailures.of(e, own)));
        }
    }

    private void wrapRecord() throws SSLException {
        sources[0] = plainOut.readable();
        SSLEngineResult result =
                engine().wrap(sources, 0, sources[1] == null ? 1 : 2, recordsOut.writable(RECORD_ROOM));
        sources[0] = null;
        plainOut.remove(Math.min(plainOut.size(), result.bytesConsumed()));
        recordsOut.added(result.bytesProduced());
        onResult(result);
    }

    /** Takes the next bytes of the peer's records. */
    void receive(DirectBuffer buffer, int offset, int length) {
        recordsIn.add(buffer, offset, length);
    }

    /**
     * Removes the next frame, which then lies at {@link #frameOffset} in {@link #frames} until the next call.
     *
     * @return its length, {@link #NONE}, {@link #TOO_LONG}, {@link #START} or {@link #SPARE}
     */
    int next(FrameLimit limit) {
        try {
            while (end == null) {
                int next = nextUnwrapped(limit);
                if (next != NONE || !unwrapRecord()) {
                    return next;
                }
            }
        } catch (SSLException e) {
            end(LinkEnd.corrupted(TlsFailures.printable(e.getMessage())));
        }
        return NONE;
    }

    private int nextUnwrapped(FrameLimit limit) {
        if (bytesToSkip > 0) {
            int skipped = Math.min(bytesToSkip, plainIn.size());
            plainIn.remove(skipped);
            bytesToSkip -= skipped;
        }
        while (plainIn.size() >= Integer.BYTES) {
            int length = plainIn.peekInt();
            if (length > limit.configured() && limit.isFromMember() && partLength() < FrameLimit.PREFIX_LENGTH) {
                return NONE;
            }
            if (length > limit.of(frames(), partOffset(), partLength())) {
                bytesToSkip = plainIn.removeInt();
                return TOO_LONG;
            }
            if (length > plainIn.size() - Integer.BYTES) {
                return NONE;
            }
            if (length >= 0) {
                frameOffset = plainIn.head() + Integer.BYTES;
                plainIn.remove(Integer.BYTES + length);
                return length;
            }
            plainIn.removeInt();
            if (length == START || length == SPARE) {
                return length;
            }
            isRenewalRequested |= length == RENEW;
        }
        return NONE;
    }

    DirectBuffer frames() {
        return plainIn.buffer();
    }

    int frameOffset() {
        return frameOffset;
    }

    /** After {@link #NONE}: how much of the next frame has been authenticated. It lies at {@link #partOffset}. */
    int partLength() {
        return Math.max(0, plainIn.size() - Integer.BYTES);
    }

    int partOffset() {
        return plainIn.head() + Integer.BYTES;
    }

    long recordsRead() {
        return recordsRead;
    }

    /** @return false if no whole record has arrived */
    private boolean unwrapRecord() throws SSLException {
        if (recordsIn.size() < RECORD_HEADER_LENGTH) {
            return false;
        }
        int lengthAt = recordsIn.head() + RECORD_HEADER_LENGTH - Short.BYTES;
        int length = Short.toUnsignedInt(recordsIn.buffer().getShort(lengthAt, ByteOrder.BIG_ENDIAN));
        if (length > MAX_RECORD_BODY_LENGTH) {
            throw new SSLException("a record is too long");
        }
        if (recordsIn.size() < RECORD_HEADER_LENGTH + length) {
            return false;
        }
        SSLEngineResult result = engine().unwrap(recordsIn.readable(), plainIn.writable(RECORD_ROOM));
        recordsIn.remove(result.bytesConsumed());
        plainIn.added(result.bytesProduced());
        recordsRead++;
        onResult(result);
        return true;
    }

    private void onResult(SSLEngineResult result) throws SSLException {
        if (result.getStatus() != SSLEngineResult.Status.OK) {
            throw new SSLException("the TLS engine reports " + result.getStatus());
        }
        HandshakeStatus status = result.getHandshakeStatus();
        if (status == HandshakeStatus.NEED_TASK) {
            runTasks();
            status = engine().getHandshakeStatus();
        }
        mustWrap = status == HandshakeStatus.NEED_WRAP;
    }

    private void runTasks() {
        for (Runnable task = engine().getDelegatedTask(); task != null; task = engine().getDelegatedTask()) {
            task.run();
        }
    }

    /** The engine updates its keys by itself before they wear out, after 128 GiB. Tests call {@code beginHandshake} to force that. */
    SSLEngine engine() {
        return Objects.requireNonNull(engine);
    }

    long heapBytes() {
        return (long) recordsOut.capacity() + plainOut.capacity() + recordsIn.capacity() + plainIn.capacity();
    }

    void releaseIdleBuffers() {
        recordsOut.shrink();
        plainOut.shrink();
        recordsIn.shrink();
        plainIn.shrink();
    }
}
