package io.balsa.transport.aeron;

import io.aeron.Image;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.balsa.internal.security.TlsFailures;
import io.balsa.spi.ArrayCost;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the fragments of one incoming data stream into frames. A frame longer than the limit is dropped and logged.
 *
 * <p>In plain text, a frame in one fragment is passed on where it lies, and a longer one is collected in a buffer that grows to the longest
 * seen. The tail of a frame whose beginning this end has not heard is dropped.
 *
 * <p>A fragment of TLS records has its session's token as the reserved value in Aeron's header. A stream may change from plain text to a
 * session, and to a newer session of the same peer, but never back.
 */
abstract class FrameAssembler implements FragmentHandler {
    private static final int INITIAL_CAPACITY = 64 * 1024;
    /** One check may follow a pause of this process. */
    private static final int SILENT_CHECKS = 2;

    final Image image;

    private final LinkSecurity security;
    private final FrameLimit frameLimit;
    private final int fragmentsPerPoll;
    private final UnsafeBuffer collected = new UnsafeBuffer(0, 0);
    private final long sinceNs;
    private int length;
    private boolean collecting;
    private boolean hasGrown;
    private int delivered;

    private @Nullable TlsSession session;
    private @Nullable LinkEnd end;
    private boolean hasPlainText;
    private boolean hasRecords;
    private long checkedAtNs;
    private int silentChecks;

    FrameAssembler(Image image, LinkSecurity security) {
        this(image, security, false);
    }

    FrameAssembler(Image image, LinkSecurity security, boolean isFromMember) {
        this.image = image;
        this.security = security;
        frameLimit = new FrameLimit(security.config.links().maxFrameLength(), isFromMember);
        fragmentsPerPoll = security.config.links().fragmentsPerPoll();
        sinceNs = security.media.nowNs();
        checkedAtNs = sinceNs;
    }

    /** One whole frame; the buffer is valid only during the call. */
    abstract void onFrame(DirectBuffer buffer, int offset, int length);

    /** The beginning of a frame that has grown during this poll and is not whole yet. */
    abstract void onProgress(DirectBuffer buffer, int offset, int length);

    /** The session with this token, or null if this stream may not use it. */
    abstract @Nullable TlsSession claim(long token);

    /** The first record of a session has been authenticated. Its frames follow. */
    void onSessionStart(TlsSession started) {}

    /** The mark of a {@link SpareSignal} has arrived. */
    void onSpare() {}

    boolean acceptsPlainText() {
        return !security.isRequired();
    }

    /** Null while the stream is in plain text. */
    final @Nullable TlsSession session() {
        return session;
    }

    /** Of the buffers that grow with the frames. */
    long heapBytes() {
        return ArrayCost.of(collected.capacity()) + (session == null ? 0 : session.heapBytes());
    }

    /** Between polls. */
    void releaseIdleBuffers() {
        if (!collecting && collected.capacity() > 0) {
            collected.wrap(new byte[0]);
        }
        if (session != null) {
            session.releaseIdleBuffers();
        }
    }

    /** Whether the stream is open and has carried plain text only. */
    final boolean isPlainText() {
        return hasPlainText && session == null && end == null && !image.isEndOfStream();
    }

    /** Takes up to {@code links.fragments-per-poll} fragments, and delivers up to so many frames. @return how many frames were delivered */
    final int poll(int limit) {
        delivered = 0;
        hasGrown = false;
        if (session == null && security.isOff()) {
            pollPlainText(limit);
        } else {
            pollOneByOne(limit);
        }
        if (hasGrown && end == null) {
            reportProgress();
        }
        return delivered;
    }

    /** A fragment ends one frame at most, but on Ethernet a frame has dozens. */
    private void pollPlainText(int limit) {
        int fragments = 0;
        int wanted;
        int read;
        do {
            wanted = Math.min(limit - delivered, fragmentsPerPoll - fragments);
            read = image.poll(this, wanted);
            fragments += read;
        } while (read == wanted && delivered < limit && fragments < fragmentsPerPoll);
    }

    /** A fragment may hold many frames, and the next one may belong to another session. */
    private void pollOneByOne(int limit) {
        for (int fragments = 0; end == null; fragments++) {
            if (session != null) {
                deliver(session, limit);
            }
            if (delivered >= limit || fragments >= fragmentsPerPoll || end != null) {
                return;
            }
            // The handler runs inside Aeron only for plain text, and its exceptions must reach the caller.
            int read = session == null && acceptsPlainText()
                    ? image.poll(this, 1)
                    : AbandonedImages.pollUntrusted(image, this, 1);
            if (read < 0) {
                end(LinkEnd.corrupted("a frame length is wrong"));
            } else if (read == 0) {
                return;
            }
        }
    }

    private void deliver(TlsSession from, int limit) {
        long recordsBefore = from.recordsRead();
        while (delivered < limit && end == null) {
            int next = from.next(frameLimit);
            if (next >= 0) {
                delivered++;
                onFrame(from.frames(), from.frameOffset(), next);
            } else if (next == TlsSession.START) {
                onSessionStart(from);
            } else if (next == TlsSession.SPARE) {
                onSpare();
            } else if (next == TlsSession.TOO_LONG) {
                reportTooLong();
            } else {
                break;
            }
        }
        boolean hasRead = from.recordsRead() != recordsBefore;
        hasRecords |= hasRead;
        hasGrown = (hasGrown || hasRead) && delivered < limit;
        LinkEnd ended = from.end();
        if (ended != null) {
            end(ended);
        }
    }

    private void reportProgress() {
        if (session == null && collecting) {
            onProgress(collected, 0, length);
        } else if (session != null && session.partLength() > 0) {
            onProgress(session.frames(), session.partOffset(), session.partLength());
        }
    }

    @Override
    public final void onFragment(DirectBuffer buffer, int offset, int fragmentLength, Header header) {
        if (end != null) {
            return;
        }
        long token = header.reservedValue();
        if (token != 0) {
            onRecords(token, buffer, offset, fragmentLength);
        } else if (session == null && acceptsPlainText()) {
            hasPlainText = true;
            onPlainText(buffer, offset, fragmentLength, header.flags());
        } else {
            security.plainTextFrames++;
            end(
                    session == null
                            ? LinkEnd.of(TlsFailures.plainTextRefused())
                            : LinkEnd.corrupted("plain text inside a TLS stream"));
        }
    }

    private void onRecords(long token, DirectBuffer buffer, int offset, int recordsLength) {
        if (session == null || session.token() != token) {
            changeSession(token);
        }
        if (recordsLength < 0 || recordsLength > AeronConfig.UdpConfig.MTU_MAX) {
            end(LinkEnd.corrupted("a frame length is wrong"));
        } else if (session != null && end == null) {
            session.receive(buffer, offset, recordsLength);
        }
    }

    /** Replies that are owed to one client must not reach another, so a stream stays with its first name. */
    private void changeSession(long token) {
        TlsSession next = security.isOff() ? null : claim(token);
        if (next == null) {
            end(security.isOff() ? LinkEnd.TLS_OFF : LinkEnd.CLOSED);
        } else if (session == null ? mayHaveMissedRecords() : !session.peer().equals(next.peer())) {
            next.end(LinkEnd.CLOSED);
            end(LinkEnd.CLOSED);
        } else {
            session = next;
            collecting = false;
        }
    }

    /**
     * Aeron joins a stream at its current position after this end has timed it out, or has restarted. Records that follow missed ones would fail
     * their integrity check, although nothing was altered.
     */
    private boolean mayHaveMissedRecords() {
        return image.joinPosition() > 0 && !hasPlainText;
    }

    /** Nothing more is delivered. The first reason counts. */
    final void end(LinkEnd why) {
        if (end == null) {
            end = why;
            if (session != null) {
                session.end(why);
            }
            security.media.hurry();
        }
    }

    /** Applies the mode and the credentials in force. @return null while the stream may go on */
    final @Nullable LinkEnd check(long nowNs, boolean isFromMember) {
        TlsSession tls = session;
        if (tls != null) {
            security.check(tls, isFromMember);
            LinkEnd ended = tls.end();
            if (ended != null) {
                end(ended);
            } else if (isFromMember && isStalled(nowNs)) {
                end(LinkEnd.CLOSED);
            }
        } else if (security.isRequired() && hasPlainText) {
            end(LinkEnd.of(TlsFailures.plainTextRefused()));
        } else if (security.isRequired()
                && nowNs - sinceNs > security.config.handshakes().timeoutNs()) {
            end(LinkEnd.CLOSED);
        }
        return end;
    }

    /**
     * An altered frame header can block a stream for good while Aeron's heartbeats keep it open. Members send a record at least once in the shortest
     * liveness timeout, so silence reveals that. Clients have their own timeouts.
     */
    private boolean isStalled(long nowNs) {
        if (nowNs - checkedAtNs >= security.config.links().livenessNs()) {
            checkedAtNs = nowNs;
            silentChecks = hasRecords ? 0 : silentChecks + 1;
            hasRecords = false;
        }
        return silentChecks >= SILENT_CHECKS;
    }

    private void onPlainText(DirectBuffer buffer, int offset, int fragmentLength, byte flags) {
        if ((flags & FrameDescriptor.UNFRAGMENTED) == FrameDescriptor.UNFRAGMENTED) {
            if (fragmentLength <= frameLimit.configured()) {
                delivered++;
                onFrame(buffer, offset, fragmentLength);
            } else {
                reportTooLong();
            }
            return;
        }
        if ((flags & FrameDescriptor.BEGIN_FRAG_FLAG) != 0) {
            collecting = true;
            length = 0;
        }
        if (collecting) {
            collect(buffer, offset, fragmentLength, (flags & FrameDescriptor.END_FRAG_FLAG) != 0);
        } else if (fragmentLength == 0) {
            onSpare();
        }
    }

    private void collect(DirectBuffer buffer, int offset, int fragmentLength, boolean isLast) {
        int maxFrameLength = frameLimit.of(collected, 0, length);
        if (fragmentLength > maxFrameLength - length) {
            collecting = false;
            reportTooLong();
            return;
        }
        ensureCapacity(length + fragmentLength, maxFrameLength);
        collected.putBytes(length, buffer, offset, fragmentLength);
        length += fragmentLength;
        hasGrown = true;
        if (isLast) {
            collecting = false;
            delivered++;
            onFrame(collected, 0, length);
        }
    }

    private void reportTooLong() {
        security.log.warn("a frame from " + image.sourceIdentity() + " is dropped, because it is longer than "
                + frameLimit.configured()
                + " bytes: give balsa.transport.links.max-frame-length the same value on every node and client");
    }

    private void ensureCapacity(int needed, int maxFrameLength) {
        if (needed > collected.capacity()) {
            long doubled = Math.max(INITIAL_CAPACITY, 2L * collected.capacity());
            byte[] grown = new byte[(int) Math.max(needed, Math.min(doubled, maxFrameLength))];
            collected.getBytes(0, grown, 0, length);
            collected.wrap(grown);
        }
    }
}
