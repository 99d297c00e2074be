package io.balsa.internal.request;

import io.balsa.codec.BooleanType;
import io.balsa.codec.ClientHelloDecoder;
import io.balsa.spi.Plausible;
import org.jspecify.annotations.Nullable;

/** A linked client that has named a session in its hello. Loop thread. */
final class RemoteSubscriber extends Subscriber {
    final long clientLink;

    /** That of another principal which names the same session. */
    @Nullable
    RemoteSubscriber other;

    /** Whether the client merges messages with its results. */
    boolean isOrdered;

    /** Whether it gets a frame even without messages, to learn what has left and up to which index that is all. */
    boolean isReportDue;

    /** Whether it is in the list of those that may have something to send. */
    boolean isListed;

    /** As in {@code ClientHello}. */
    long round;

    RemoteSubscriber(long session, long clientLink, MessageStore store) {
        super(session, store);
        this.clientLink = clientLink;
    }

    void onHello(ClientHelloDecoder hello) {
        long asked = hello.round();
        heard = Plausible.isCount(hello.heard()) ? Math.max(heard, hello.heard()) : heard;
        sent = asked > round ? heard : Math.max(sent, heard);
        round = Math.max(round, asked);
        isOrdered = hello.orderedRaw() == BooleanType.TRUE.value();
        // The last frames may have been lost.
        isReportDue |= isOrdered || sent > heard;
    }

    @Override
    boolean hasGoneBack() {
        return round > 0;
    }

    /** Whether its listener's queue is full. */
    boolean isPaused() {
        return round % 2 != 0;
    }
}
