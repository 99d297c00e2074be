package io.balsa.internal.client.remote;

import io.balsa.codec.BooleanType;
import io.balsa.codec.ClientHelloEncoder;
import io.balsa.codec.ElsewhereEncoder;
import io.balsa.codec.GoodbyeEncoder;
import io.balsa.internal.client.OwnMessages;
import io.balsa.internal.membership.Survivor.Entry;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import org.agrona.concurrent.UnsafeBuffer;

/** What a client says of itself: hello, again and again, and goodbye. Loop thread. */
final class Greeting {
    /** As much as a node of another cluster needs to say so: it answers strangers with no more than they sent. */
    private static final int HELLO_BLOCK_LENGTH =
            NodeIdentity.MAX_NAME_LENGTH + ElsewhereEncoder.clusterHeaderLength() + ElsewhereEncoder.BLOCK_LENGTH;

    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[Envelope.LENGTH + HELLO_BLOCK_LENGTH]);
    private final ClientHelloEncoder hello = new ClientHelloEncoder();
    private final Envelope envelope;
    private final long clientId;
    private final OwnMessages messages;
    final SeenLog seen;
    private long toldSession;
    private long toldRound;
    private long firstNonce;
    private long nonce;
    private boolean isSubscribed;

    /** Whether the node has named the history that this client follows. */
    private boolean isAccepted;

    /** @param messages that this client wants, of the session that they name */
    Greeting(Envelope envelope, long clientId, OwnMessages messages, SeenLog seen) {
        this.seen = seen;
        this.envelope = envelope;
        this.clientId = clientId;
        this.messages = messages;
    }

    /** Whether the node does not know yet for which session this client wants messages, or that it is to pause or repeat them. */
    boolean hasNews() {
        return session() != toldSession || messages.round() != toldRound;
    }

    /** A recovered cluster may have given the id to the session of another client. */
    private long session() {
        return wantsMessages() ? messages.session() : 0;
    }

    /** After a loss the session's id and message numbers mean something else. Even a closing client, which listens beyond its session's end, must stop. */
    void forgetSession() {
        messages.follow(0);
    }

    /** If not, messages may still arrive from an earlier connection over the same link. */
    boolean wantsMessages() {
        return isAccepted && !seen.isInDoubt();
    }

    /** Whether a log that has survived up to that entry is certain to have every result and message number that this client knows. */
    boolean isCoveredBy(long index, long term) {
        return index > 0 && seen.endsAt(index, term) && (seen.isOfAncestor() || !messages.endsInGap());
    }

    /** Whether the last hello asked the node to report changes. */
    boolean isSubscribed() {
        return isSubscribed;
    }

    void onWelcome(boolean isOfOwnHistory) {
        isAccepted = isOfOwnHistory;
    }

    /**
     * A connection begins: what is said on it is told from everything said before.
     *
     * <p>The session is named only after the welcome. In another history its id may be another client's, and messages can overtake the welcome.
     * And a node that still knows this client from an earlier connection over the link must forget which messages it has sent, because the client
     * has dropped them meanwhile.
     */
    void begin() {
        isAccepted = false;
        firstNonce = nonce + 1;
    }

    /** @return false when there was no room */
    boolean sayHello(ClientTransport transport) {
        Entry asked = isAccepted && seen.isInDoubt() ? seen.question() : null;
        envelope.write(frame, 0, ClientHelloEncoder.TEMPLATE_ID, HELLO_BLOCK_LENGTH);
        hello.wrap(frame, Envelope.LENGTH)
                .clientId(clientId)
                .nonce(nonce + 1)
                .session(session())
                .seenIndex(asked == null ? 0 : asked.index())
                .seenTerm(asked == null ? 0 : asked.term())
                .seenInTerm(asked == null ? 0 : seen.inTerm())
                .heard(messages.heard())
                .round(messages.round())
                .subscribes(transport.monitorsLink() ? BooleanType.TRUE : BooleanType.FALSE)
                .ordered(messages.ordered() == null ? BooleanType.FALSE : BooleanType.TRUE);
        if (!transport.send(frame, 0, Envelope.LENGTH + HELLO_BLOCK_LENGTH)) {
            return false;
        }
        nonce++;
        isSubscribed = transport.monitorsLink();
        toldSession = session();
        toldRound = messages.round();
        return true;
    }

    /** A hello to another node than that of the connection. It names no session, and its nonce is no {@linkplain #isEcho echo}. */
    boolean askForLeader(ClientTransport other) {
        envelope.write(frame, 0, ClientHelloEncoder.TEMPLATE_ID, HELLO_BLOCK_LENGTH);
        frame.setMemory(Envelope.LENGTH, HELLO_BLOCK_LENGTH, (byte) 0);
        hello.wrap(frame, Envelope.LENGTH).clientId(clientId);
        return other.send(frame, 0, Envelope.LENGTH + HELLO_BLOCK_LENGTH);
    }

    /** Best effort: a node that does not hear it notices that the connection is gone. */
    void sayGoodbye(ClientTransport transport) {
        envelope.write(frame, 0, GoodbyeEncoder.TEMPLATE_ID, GoodbyeEncoder.BLOCK_LENGTH);
        new GoodbyeEncoder().wrap(frame, Envelope.LENGTH).nonce(nonce).voters(0).reason(0);
        transport.send(frame, 0, Envelope.LENGTH + GoodbyeEncoder.BLOCK_LENGTH);
    }

    /** Whether that answers a hello said on this connection. */
    boolean isEcho(long echoed) {
        return echoed >= firstNonce && echoed <= nonce;
    }
}
