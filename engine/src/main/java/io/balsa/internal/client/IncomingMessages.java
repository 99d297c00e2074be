package io.balsa.internal.client;

import io.balsa.codec.MessagesDecoder;
import io.balsa.codec.MessagesDecoder.MessageDecoder;
import io.balsa.spi.Plausible;
import org.agrona.DirectBuffer;

/** Hears what the state machine sent to the session of this client. Loop thread. */
final class IncomingMessages {
    private final MessagesDecoder messages = new MessagesDecoder();
    private final SessionMessage message = new SessionMessage();
    private final OwnMessages own;
    private final OwnSession session;

    IncomingMessages(OwnMessages own, OwnSession session) {
        this.own = own;
        this.session = session;
    }

    /** A frame that was found whole. @return false when it says what cannot be, from there on */
    boolean take(DirectBuffer frame, int offset, int blockLength, int version) {
        messages.wrap(frame, offset, blockLength, version);
        long of = messages.session();
        long newest = messages.newest();
        for (MessageDecoder next : messages.message()) {
            if (!Plausible.isCount(next.number())) {
                return false;
            }
            message.to(of, next.number()).at(next.index());
            int payload = messages.limit() + MessageDecoder.payloadHeaderLength();
            own.onMessage(message.payload(frame, payload, next.payloadLength()));
            next.skipPayload();
        }
        if (newest == SessionMessage.ENDED) {
            session.onEnded(of);
        } else if (Plausible.isCount(newest)) {
            own.onNewest(of, newest);
        }
        return Plausible.isCount(newest) || newest == SessionMessage.ENDED;
    }
}
