package io.balsa.transport.aeron;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.balsa.spi.ArrayCost;
import io.balsa.spi.Backoff;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive publication to one address, created again whenever it fails. Loop thread only. Nothing here blocks: a publication is requested,
 * and picked up in a later turn.
 *
 * <p>Aeron sends at most an eighth of a term as one message. A longer frame is copied, accepted as a whole, and sent in fragments over as many
 * turns as that takes. Until then no other frame is accepted. This keeps terms small although a rare command is long.
 *
 * <p>With a {@link TlsSession}, frames are collected during the turn, and wrapped and published when the transport is flushed. Records that
 * find no room wait, and count against the window for further frames. A session never continues on another publication.
 */
final class Outbound {
    /** Aeron asks to try again when a buffer rotates; more often in a row means something else. */
    private static final int ADMIN_RETRIES = 3;

    private static final long NOT_ASKED = Aeron.NULL_VALUE;

    private final Media media;
    private final int streamId;
    private final Backoff backoff;
    private final ErrorLog log;
    private final FrameLimit frameLimit;
    private final BufferClaim claim = new BufferClaim();
    private final AwaitedFrames awaitedFrames = new AwaitedFrames();
    private @Nullable String channel;
    private @Nullable ExclusivePublication publication;
    private LinkScheduler.@Nullable Link scheduled;
    private long askedFor = NOT_ASKED;
    private long life;
    private int sentCounter;
    /** The two counters are looked for on first use, because that reads those of all links. */
    private boolean hasFoundWindow;

    private int limitCounter;
    private int windowCounter;
    private boolean queued;
    /** Whether what is being sent includes one of the {@link AwaitedFrames}. */
    private boolean isAwaited;

    private @Nullable UnsafeBuffer longFrame;
    private int longLength;
    private int longSent;

    private final AtomicReference<@Nullable Rejection> rejection = new AtomicReference<>();
    private boolean sendsPlainText = true;
    private boolean isForOneUse;
    private boolean hasEnded;
    private @Nullable TlsSession session;
    /** Takes over when all records of the present session have been published. */
    private @Nullable TlsSession nextSession;

    Outbound(Media media, int streamId, AeronConfig.LinkConfig links, ErrorLog log) {
        this.media = media;
        this.streamId = streamId;
        this.backoff = new Backoff(links.retryMinNs(), links.retryMaxNs());
        this.log = log;
        this.frameLimit = new FrameLimit(links.maxFrameLength(), streamId == Channels.PEER_STREAM);
    }

    /** Where to send from now on. Drops the present publication when that is elsewhere. */
    void target(String channel) {
        if (!channel.equals(this.channel)) {
            close();
            this.channel = channel;
            backoff.reset();
        }
    }

    /** As {@link #target}, for a channel with a session id that must not be used twice: see {@link #hasEnded}. */
    void targetOnce(String channel) {
        target(channel);
        isForOneUse = true;
    }

    /** Whether the publication was lost and is not created again. */
    boolean hasEnded() {
        return hasEnded;
    }

    /** Whether frames are accepted while there is no session. */
    void allowPlainText(boolean isAllowed) {
        sendsPlainText = isAllowed && session == null && nextSession == null;
    }

    boolean sendsPlainText() {
        return sendsPlainText;
    }

    /** Whether plain text is allowed, or there is a session. */
    boolean acceptsFrames() {
        return sendsPlainText || session != null;
    }

    /** Sends all further frames in this session. */
    void protect(TlsSession next) {
        nextSession = next;
        sendsPlainText = false;
        isForOneUse = true;
        rejection.set(null);
        changeSession();
    }

    /** @return false while the present session has records to publish */
    private boolean changeSession() {
        TlsSession next = nextSession;
        if (next == null) {
            return true;
        }
        if (session != null && session.hasOutput()) {
            return false;
        }
        session = next;
        nextSession = null;
        signal(next, TlsSession.START);
        return true;
    }

    /** Sends a signal after the frames accepted so far. @return false if that session is not the one in use */
    boolean signal(TlsSession in, int signal) {
        if (session != in) {
            return false;
        }
        in.signal(signal);
        queue();
        return true;
    }

    /** Sends the mark of a {@link SpareSignal} after the frames accepted so far. @return false if it cannot be sent yet */
    boolean markSpare() {
        if (!sendsPlainText) {
            return session != null && signal(session, TlsSession.SPARE);
        }
        ExclusivePublication to = ready();
        if (to == null || !accepted(to.tryClaim(0, claim))) {
            return false;
        }
        claim.flags((byte) 0).commit();
        return true;
    }

    /** Removes what the receiver last said when it refused the stream. */
    @Nullable
    Rejection takeRejection() {
        return rejection.get() == null ? null : rejection.getAndSet(null);
    }

    /** Creates the publication if it is missing. Called after each turn of Aeron's client. */
    void maintain(long nowNs) {
        Aeron aeron = media.aeron();
        if (aeron == null || aeron.isClosed() || channel == null) {
            return;
        }
        if (life != media.life() || publication != null && publication.isClosed()) {
            life = media.life();
            forget();
        }
        if (publication != null && media.narrowPaths.takeStuck(publication.registrationId())) {
            // Its unsent frames would keep it open. The link's owner opens a channel with shorter datagrams.
            publication.revokeOnClose();
            isForOneUse = true;
            close();
        }
        if (publication == null && channel != null && backoff.isDue(nowNs)) {
            ask(aeron, channel, nowNs);
        }
        if (session != null && isConnected() && (!changeSession() || session.hasOutput())) {
            queue();
        }
    }

    private void ask(Aeron aeron, String where, long nowNs) {
        try {
            if (askedFor == NOT_ASKED) {
                askedFor = aeron.asyncAddExclusivePublication(where, streamId);
            }
            ExclusivePublication made = aeron.getExclusivePublication(askedFor);
            if (made == null) {
                media.hurry();
                return;
            }
            askedFor = NOT_ASKED;
            publication = made;
            media.rejections.watch(made.sessionId(), streamId, rejection);
            sentCounter = aeron.countersReader()
                    .findByTypeIdAndRegistrationId(AeronCounters.DRIVER_SENDER_POSITION_TYPE_ID, made.registrationId());
            hasFoundWindow = false;
            backoff.reset();
        } catch (AeronException e) {
            askedFor = NOT_ASKED;
            backoff.failed(nowNs);
            log.warn("cannot send to " + where + ": " + e.getMessage());
        }
    }

    /** Hands this stream and its opposite to the {@link LinkScheduler}, if there is one and they are established. */
    void schedule(Image opposite, Runnable listener) {
        if (scheduled() == null && publication != null && media.scheduler() instanceof LinkScheduler scheduler) {
            scheduled = scheduler.adopt(opposite, publication, listener);
        }
    }

    /** Null while Aeron's agents serve this stream. */
    LinkScheduler.@Nullable Link scheduled() {
        return scheduled == null || scheduled.isReleased() ? null : scheduled;
    }

    void unschedule() {
        if (scheduled != null) {
            scheduled.release();
            scheduled = null;
        }
    }

    boolean hasPublication() {
        return publication != null;
    }

    /** Without those of its session. */
    long heapBytes() {
        return longFrame == null ? 0 : ArrayCost.of(longFrame.capacity());
    }

    void releaseIdleBuffers() {
        if (!hasLongFrame()) {
            longFrame = null;
        }
    }

    boolean isConnected() {
        return publication != null && publication.isConnected();
    }

    /** Whether a frame may find room now. */
    boolean hasRoom() {
        if (!sendsPlainText) {
            return sessionWithRoom() != null;
        }
        ExclusivePublication to = ready();
        if (to == null) {
            return false;
        }
        boolean hasRoom = to.availableWindow() > 0;
        if (!hasRoom) {
            // As far as is known: the limit may only be out of date.
            media.isLimited();
        }
        return hasRoom;
    }

    /** What is left of the receiver's window, without its {@linkplain AdvertisedWindow#reserve reserve}. */
    long bulkRoom() {
        ExclusivePublication to = publication;
        Aeron aeron = media.aeron();
        if (to == null || aeron == null || life != media.life() || !to.isConnected()) {
            return 0;
        }
        if (!hasFoundWindow) {
            hasFoundWindow = true;
            CountersReader all = aeron.countersReader();
            limitCounter =
                    all.findByTypeIdAndRegistrationId(AeronCounters.DRIVER_SENDER_LIMIT_TYPE_ID, to.registrationId());
            windowCounter = all.findByTypeIdAndRegistrationId(AdvertisedWindow.COUNTER_TYPE_ID, to.registrationId());
        }
        if (limitCounter == CountersReader.NULL_COUNTER_ID) {
            return Long.MAX_VALUE;
        }
        long accepted = to.position() + (session == null ? 0 : session.backlog());
        long room = counter(limitCounter) - accepted - AdvertisedWindow.reserve(counter(windowCounter));
        if (room <= 0) {
            media.isLimited();
        }
        return room;
    }

    /** As {@link io.balsa.spi.Transport#sendLimit}. */
    @Nullable
    String limit() {
        ExclusivePublication to = publication;
        if (to == null || life != media.life() || !to.isConnected()) {
            return null;
        }
        long sent = counter(sentCounter);
        long unsent = to.position() - sent;
        // A datagram leaves only if the window has room for all of it.
        if (bulkRoom() <= 0
                && unsent > 0
                && counter(limitCounter) - sent <= to.maxPayloadLength() + DataHeaderFlyweight.HEADER_LENGTH) {
            return AdvertisedWindow.describe(counter(windowCounter), to.termBufferLength());
        }
        return unsent >= to.termBufferLength() / 4
                ? "the bandwidth of the network, or balsa.transport.udp.send-buffer of this node"
                : null;
    }

    private long counter(int id) {
        Aeron aeron = media.aeron();
        return aeron == null || id == CountersReader.NULL_COUNTER_ID
                ? 0
                : aeron.countersReader().getCounterValue(id);
    }

    /** @return false when there is no room or no connection; nothing was sent */
    boolean send(DirectBuffer frame, int offset, int length) {
        checkLength(length, frameLimit.of(frame, offset, length));
        isAwaited |= awaitedFrames.isAwaited(frame, offset, length);
        if (!sendsPlainText) {
            return add(frame, offset, length, frame, offset, 0);
        }
        ExclusivePublication to = ready();
        if (to == null) {
            return false;
        }
        if (length > to.maxMessageLength()) {
            copyLongFrame(frame, offset, length, frame, offset, 0);
            return startLongFrame(to);
        }
        int tries = 0;
        long position;
        do {
            position = to.offer(frame, offset, length);
        } while (position == Publication.ADMIN_ACTION && ++tries < ADMIN_RETRIES);
        return accepted(position);
    }

    /** As {@link #send(DirectBuffer, int, int)}, for a frame in two parts. */
    boolean send(DirectBuffer head, int headOffset, int headLength, DirectBuffer body, int bodyOffset, int bodyLength) {
        checkLength(headLength + bodyLength, frameLimit.of(head, headOffset, headLength));
        isAwaited |= awaitedFrames.isAwaited(head, headOffset, headLength);
        if (!sendsPlainText) {
            return add(head, headOffset, headLength, body, bodyOffset, bodyLength);
        }
        ExclusivePublication to = ready();
        if (to == null) {
            return false;
        }
        if (headLength + bodyLength > to.maxMessageLength()) {
            copyLongFrame(head, headOffset, headLength, body, bodyOffset, bodyLength);
            return startLongFrame(to);
        }
        int tries = 0;
        long position;
        do {
            position = to.offer(head, headOffset, headLength, body, bodyOffset, bodyLength);
        } while (position == Publication.ADMIN_ACTION && ++tries < ADMIN_RETRIES);
        return accepted(position);
    }

    private boolean add(
            DirectBuffer head, int headOffset, int headLength, DirectBuffer body, int bodyOffset, int bodyLength) {
        TlsSession tls = sessionWithRoom();
        if (tls == null) {
            return false;
        }
        tls.add(head, headOffset, headLength, body, bodyOffset, bodyLength);
        queue();
        return true;
    }

    /** As Aeron does, it accepts a frame of any length while the window is not full. */
    private @Nullable TlsSession sessionWithRoom() {
        ExclusivePublication to = ready();
        TlsSession tls = to != null && changeSession() ? session : null;
        if (to == null || tls == null || tls.end() != null) {
            return null;
        }
        if (tls.backlog() >= to.availableWindow()) {
            media.isLimited();
            return null;
        }
        return tls;
    }

    /** Wraps the frames of this turn, and publishes as many records as there is room for. */
    void publishRecords() {
        TlsSession tls = session;
        while (tls != null && tls.hasOutput()) {
            tls.wrap();
            if (!publish(tls.recordsOut, tls.token())) {
                return;
            }
        }
    }

    /**
     * Publishes and removes as many bytes as there is room for, in fragments of any length.
     *
     * @param tag the reserved value in each fragment's header; not 0
     * @return whether the publication is connected and nothing is left
     */
    boolean publish(ByteQueue bytes, long tag) {
        ExclusivePublication to = ready();
        while (to != null && bytes.size() > 0) {
            int length = Math.min(to.maxPayloadLength(), bytes.size());
            long position = to.tryClaim(length, claim);
            if (position == Publication.ADMIN_ACTION) {
                continue;
            }
            if (!accepted(position)) {
                return false;
            }
            claim.reservedValue(tag)
                    .putBytes(bytes.buffer(), bytes.head(), length)
                    .commit();
            bytes.remove(length);
        }
        return to != null;
    }

    private static void checkLength(int length, int maxFrameLength) {
        if (length > maxFrameLength) {
            throw new IllegalArgumentException("a frame of " + length + " bytes is longer than the limit of "
                    + maxFrameLength + ", balsa.transport.links.max-frame-length");
        }
    }

    private @Nullable ExclusivePublication ready() {
        ExclusivePublication to = publication;
        return to == null || hasLongFrame() || !to.isConnected() ? null : to;
    }

    private boolean accepted(long position) {
        if (position > 0) {
            queue();
            return true;
        }
        if (position == Publication.MAX_POSITION_EXCEEDED) {
            close();
        } else if (position == Publication.BACK_PRESSURED) {
            // The limit may only be out of date.
            media.isLimited();
        }
        return false;
    }

    private void copyLongFrame(
            DirectBuffer head, int headOffset, int headLength, DirectBuffer body, int bodyOffset, int bodyLength) {
        int length = headLength + bodyLength;
        UnsafeBuffer copy = longFrame;
        if (copy == null || copy.capacity() < length) {
            // Grows on demand: a node may have a thousand clients, each with its own copy.
            copy = new UnsafeBuffer(new byte[(int) Math.min(frameLimit.of(head, headOffset, headLength), 2L * length)]);
            longFrame = copy;
        }
        copy.putBytes(0, head, headOffset, headLength);
        copy.putBytes(headLength, body, bodyOffset, bodyLength);
        longLength = length;
        longSent = 0;
    }

    private boolean startLongFrame(ExclusivePublication to) {
        sendFragments(to);
        queue();
        return true;
    }

    /** Publishes as much of the long frame as there is room for. */
    private void sendFragments(ExclusivePublication to) {
        UnsafeBuffer source = longFrame;
        while (source != null && hasLongFrame()) {
            int length = Math.min(to.maxPayloadLength(), longLength - longSent);
            long position = to.tryClaim(length, claim);
            if (position == Publication.ADMIN_ACTION) {
                continue; // The term has rotated; this happens once in a term.
            }
            if (position < 0) {
                return;
            }
            fillClaim(source, length);
            longSent += length;
        }
    }

    /** A claim that is neither committed nor aborted blocks the publication forever. */
    private void fillClaim(UnsafeBuffer source, int length) {
        int first = longSent == 0 ? FrameDescriptor.BEGIN_FRAG_FLAG : 0;
        int last = longSent + length == longLength ? FrameDescriptor.END_FRAG_FLAG : 0;
        boolean isFilled = false;
        try {
            claim.flags((byte) (first | last)).putBytes(source, longSent, length);
            isFilled = true;
        } finally {
            if (isFilled) {
                claim.commit();
            } else {
                claim.abort();
            }
        }
    }

    private boolean hasLongFrame() {
        return longSent < longLength;
    }

    private void dropLongFrame() {
        longLength = 0;
        longSent = 0;
    }

    private void queue() {
        if (!queued) {
            queued = true;
            media.hasUnsent(this);
        }
    }

    /** Whether the driver still has something to send for this one; after false it is no longer in the queue. */
    boolean isStillUnsent() {
        queued = hasUnsent();
        if (isAwaited && publication != null && media.driver() instanceof TurnedDriver embedded) {
            embedded.lossTimers.onSent(publication.registrationId());
        }
        isAwaited &= queued;
        return queued;
    }

    private boolean hasUnsent() {
        ExclusivePublication to = publication;
        if (to == null || life != media.life() || !to.isConnected()) {
            dropLongFrame();
            return false;
        }
        if (hasLongFrame()) {
            sendFragments(to);
            media.hurry();
        }
        if (session != null && session.hasOutput()) {
            publishRecords();
            media.hurry();
            return true;
        }
        Aeron aeron = media.aeron();
        return hasLongFrame()
                || aeron != null
                        && sentCounter != CountersReader.NULL_COUNTER_ID
                        && aeron.countersReader().getCounterValue(sentCounter) < to.position();
    }

    /** The driver was released, and its queue of unsent publications with it. */
    void dequeued() {
        queued = false;
    }

    /** Drops publication, target and sessions. No frame is accepted until plain text is allowed or a session protects it. */
    void release() {
        close();
        channel = null;
        session = null;
        nextSession = null;
        sendsPlainText = false;
        isForOneUse = false;
        hasEnded = false;
    }

    /** Drops the publication; {@link #maintain} makes another. */
    void close() {
        unschedule();
        Aeron aeron = media.aeron();
        if (life == media.life() && aeron != null && !aeron.isClosed()) {
            if (publication != null) {
                publication.close();
            } else if (askedFor != NOT_ASKED) {
                aeron.asyncRemovePublication(askedFor);
            }
        }
        forget();
    }

    private void forget() {
        unschedule();
        if (publication != null) {
            media.rejections.unwatch(publication.sessionId(), streamId, rejection);
        }
        if (isForOneUse && (publication != null || askedFor != NOT_ASKED)) {
            channel = null;
            hasEnded = true;
        }
        rejection.set(null);
        publication = null;
        askedFor = NOT_ASKED;
        dropLongFrame();
    }
}
