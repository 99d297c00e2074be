package io.balsa.transport.aeron;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.FragmentHandler;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Incoming streams that nobody reads any more. Aeron frees the buffers of an image only when all of it was read. Loop thread only. */
final class AbandonedImages {
    private static final FragmentHandler DISCARD = (buffer, offset, length, header) -> {};

    private static final class Abandoned {
        final Image image;
        final long rejectAtNs;

        @Nullable
        Rejection rejection;

        Abandoned(Image image, @Nullable Rejection rejection, long rejectAtNs) {
            this.image = image;
            this.rejection = rejection;
            this.rejectAtNs = rejectAtNs;
        }
    }

    private final List<Abandoned> images = new ArrayList<>();
    private final Media media;
    private final int fragmentsPerPoll;

    AbandonedImages(Media media, int fragmentsPerPoll) {
        this.media = media;
        this.fragmentsPerPoll = fragmentsPerPoll;
    }

    /** Reads and discards the stream until its sender closes it. Does not call Aeron. */
    void add(Image image) {
        images.add(new Abandoned(image, null, 0));
    }

    /** As {@link #add}, but if the stream is still open at that time, the driver stops taking its datagrams and tells the sender why. */
    void reject(Image image, Rejection rejection, long atNs) {
        images.add(new Abandoned(image, rejection, atNs));
    }

    void maintain(long nowNs) {
        for (int i = images.size() - 1; i >= 0; i--) {
            Abandoned abandoned = images.get(i);
            if (abandoned.image.isClosed()) {
                images.remove(i);
                continue;
            }
            pollUntrusted(abandoned.image, DISCARD, fragmentsPerPoll);
            Rejection rejection = abandoned.rejection;
            if (rejection != null && nowNs - abandoned.rejectAtNs >= 0) {
                abandoned.rejection = null;
                reject(abandoned.image, rejection);
            }
        }
    }

    /** {@link Image#reject} would block until the driver has answered. */
    private void reject(Image image, Rejection rejection) {
        Aeron aeron = media.aeron();
        try {
            if (aeron != null && !aeron.isClosed() && !image.isEndOfStream()) {
                aeron.context().driverProxy().rejectImage(image.correlationId(), image.position(), rejection.name());
            }
        } catch (AeronException e) {
            // The driver's command queue is full. The stream is still read and discarded.
        }
    }

    /**
     * Polls an image whose frame headers may have been altered. Aeron trusts their lengths.
     *
     * @return the number of fragments, or -1 if a length points outside the buffer
     */
    static int pollUntrusted(Image image, FragmentHandler handler, int limit) {
        try {
            return image.poll(handler, limit);
        } catch (IndexOutOfBoundsException e) {
            return -1;
        }
    }
}
