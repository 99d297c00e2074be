package io.balsa.transport.aeron;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FrameDescriptor;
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
 */
final class Outbound {
    /** Aeron asks to try again when a buffer rotates; more often in a row means something else. */
    private static final int ADMIN_RETRIES = 3;

    /** The linger of {@link Channels}, and a few of the driver's timers. */
    private static final long LINGER_NS = 700_000_000;

    private static final long NOT_ASKED = Aeron.NULL_VALUE;

    private final Media media;
    private final int streamId;
    private final Backoff backoff;
    private final ErrorLog log;
    private final int maxFrameLength;
    private final BufferClaim claim = new BufferClaim();
    private @Nullable String channel;
    private @Nullable ExclusivePublication publication;
    private long askedFor = NOT_ASKED;
    private long life;
    private int sentCounter;
    private boolean queued;

    private @Nullable UnsafeBuffer longFrame;
    private int longLength;
    private int longSent;

    Outbound(Media media, int streamId, AeronConfig.LinkConfig links, ErrorLog log) {
        this.media = media;
        this.streamId = streamId;
        this.backoff = new Backoff(links);
        this.log = log;
        this.maxFrameLength = links.maxFrameLength();
    }

    /** Where to send from now on. Drops the present publication when that is elsewhere. */
    void target(String channel) {
        if (!channel.equals(this.channel)) {
            close();
            this.channel = channel;
            backoff.succeeded();
        }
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
        if (publication == null && backoff.isDue(nowNs)) {
            ask(aeron, channel, nowNs);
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
            sentCounter = aeron.countersReader()
                    .findByTypeIdAndRegistrationId(AeronCounters.DRIVER_SENDER_POSITION_TYPE_ID, made.registrationId());
            backoff.succeeded();
        } catch (AeronException e) {
            askedFor = NOT_ASKED;
            backoff.failed(nowNs);
            log.warn("cannot send to " + where + ": " + e.getMessage());
        }
    }

    boolean isConnected() {
        return publication != null && publication.isConnected();
    }

    /** Whether a frame may find room now. */
    boolean hasRoom() {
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

    /** @return false when there is no room or no connection; nothing was sent */
    boolean send(DirectBuffer frame, int offset, int length) {
        checkLength(length);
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
        checkLength(headLength + bodyLength);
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

    private void checkLength(int length) {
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
            copy = new UnsafeBuffer(new byte[(int) Math.min(maxFrameLength, 2L * length)]);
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

    /**
     * Drops the publication, socket included; {@link #maintain} makes another once the driver has given up both. Until then the
     * new one would get the old socket, and its buffers would need room beside the old ones.
     */
    void renew(long nowNs) {
        close();
        backoff.rest(nowNs, LINGER_NS);
    }

    /** Drops the publication; {@link #maintain} makes another. */
    void close() {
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
        publication = null;
        askedFor = NOT_ASKED;
        dropLongFrame();
    }
}
