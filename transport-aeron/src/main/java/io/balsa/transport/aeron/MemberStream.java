package io.balsa.transport.aeron;

import io.aeron.Image;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.internal.security.CertificateName;
import io.balsa.spi.TransportHandler;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** A stream from any member. Its frames name the sender, and under TLS they must name the holder of the certificate. Loop thread only. */
final class MemberStream extends FrameAssembler {
    private static final int CLUSTER_AT = MessageHeaderDecoder.clusterIdEncodingOffset();
    private static final int SENDER_AT = MessageHeaderDecoder.senderEncodingOffset();

    private final LinkSecurity security;
    private final TlsAcceptor acceptor;
    private final long clusterId;
    private final Supplier<TransportHandler> handler;
    private int sender;

    /** @param handler of the poll in progress */
    MemberStream(
            Image image,
            LinkSecurity security,
            TlsAcceptor acceptor,
            long clusterId,
            Supplier<TransportHandler> handler) {
        super(image, security, true);
        this.security = security;
        this.acceptor = acceptor;
        this.clusterId = clusterId;
        this.handler = handler;
    }

    /** The member in the certificate, or else in the first frame; 0 before that. */
    int sender() {
        return sender;
    }

    /** For the log. */
    String peer() {
        return (sender > 0 ? "member " + sender : "a member") + " at "
                + Channels.replyAddress(image).getAddress().getHostAddress();
    }

    @Override
    @Nullable
    TlsSession claim(long token) {
        TlsSession claimed = acceptor.claim(token, true);
        if (claimed != null && session() == null) {
            sender = ((CertificateName.Member) claimed.peer()).id();
        }
        return claimed;
    }

    @Override
    void onProgress(DirectBuffer buffer, int offset, int length) {
        if (session() == null || matchesCertificate(buffer, offset, length)) {
            handler.get().onPeerProgress(buffer, offset, length);
        }
    }

    @Override
    void onFrame(DirectBuffer buffer, int offset, int length) {
        if (session() == null) {
            if (sender == 0) {
                sender = senderOf(buffer, offset, length);
            }
        } else if (!matchesCertificate(buffer, offset, length)) {
            security.mismatchedFrames++;
            security.log.warn(
                    peer() + ": wrong id: its frames name another member or cluster than its certificate does,"
                            + " and are dropped");
            return;
        }
        handler.get().onPeerFrame(buffer, offset, length);
    }

    private boolean matchesCertificate(DirectBuffer buffer, int offset, int length) {
        return senderOf(buffer, offset, length) == sender
                && buffer.getLong(offset + CLUSTER_AT, MessageHeaderDecoder.BYTE_ORDER) == clusterId;
    }

    private static int senderOf(DirectBuffer buffer, int offset, int length) {
        return length < MessageHeaderDecoder.ENCODED_LENGTH
                ? 0
                : buffer.getInt(offset + SENDER_AT, MessageHeaderDecoder.BYTE_ORDER);
    }
}
