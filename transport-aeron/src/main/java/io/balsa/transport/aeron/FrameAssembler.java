package io.balsa.transport.aeron;

import io.aeron.Image;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Puts fragments together to frames again. A frame in one fragment is passed on where it lies; a longer one is collected in
 * a buffer that grows to the longest seen, never beyond the limit: what would be longer is dropped and logged. The tail of a
 * frame whose beginning this end has not heard is dropped too.
 */
abstract class FrameAssembler implements FragmentHandler {
    private static final int INITIAL_CAPACITY = 64 * 1024;

    final Image image;

    private final ErrorLog log;
    private final int maxFrameLength;
    private final UnsafeBuffer collected = new UnsafeBuffer(0, 0);
    private int length;
    private boolean collecting;
    private boolean hasGrown;
    private int delivered;

    FrameAssembler(Image image, int maxFrameLength, ErrorLog log) {
        this.image = image;
        this.log = log;
        this.maxFrameLength = maxFrameLength;
    }

    /** One whole frame; the buffer is valid only during the call. */
    abstract void onFrame(DirectBuffer buffer, int offset, int length);

    /** The beginning of a frame that has grown during this poll and is not whole yet. */
    abstract void onProgress(DirectBuffer buffer, int length);

    /** Takes up to so many fragments. @return how many frames were delivered */
    final int poll(int fragmentLimit) {
        delivered = 0;
        hasGrown = false;
        image.poll(this, fragmentLimit);
        if (hasGrown && collecting) {
            onProgress(collected, length);
        }
        return delivered;
    }

    @Override
    public final void onFragment(DirectBuffer buffer, int offset, int fragmentLength, Header header) {
        byte flags = header.flags();
        if ((flags & FrameDescriptor.UNFRAGMENTED) == FrameDescriptor.UNFRAGMENTED) {
            if (fragmentLength <= maxFrameLength) {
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
        }
    }

    private void collect(DirectBuffer buffer, int offset, int fragmentLength, boolean isLast) {
        if (fragmentLength > maxFrameLength - length) {
            collecting = false;
            reportTooLong();
            return;
        }
        ensureCapacity(length + fragmentLength);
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
        log.warn("a frame from " + image.sourceIdentity() + " is dropped, because it is longer than " + maxFrameLength
                + " bytes: give balsa.transport.links.max-frame-length the same value on every node and client");
    }

    private void ensureCapacity(int needed) {
        if (needed > collected.capacity()) {
            long doubled = Math.max(INITIAL_CAPACITY, 2L * collected.capacity());
            byte[] grown = new byte[(int) Math.max(needed, Math.min(doubled, maxFrameLength))];
            collected.getBytes(0, grown, 0, length);
            collected.wrap(grown);
        }
    }
}
