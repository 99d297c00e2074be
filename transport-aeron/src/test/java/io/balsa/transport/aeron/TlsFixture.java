package io.balsa.transport.aeron;

import io.balsa.api.Identity;
import io.balsa.api.Membership;
import io.balsa.internal.security.TestCertificates;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportFixture;
import io.balsa.spi.TransportHandler;
import io.balsa.testing.ForwardingTransport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Three members and their clients, all with {@code require}. No link times out, which would lose its frames. */
final class TlsFixture implements TransportFixture {
    private final TestCertificates authority;
    private final Membership membership = new AeronFixture(Configs.fast()).membership();
    private final List<Runnable> closers = new ArrayList<>();

    TlsFixture(Path directory) {
        authority = new TestCertificates(directory, TlsNetwork.CLUSTER);
    }

    @Override
    public Membership membership() {
        return membership;
    }

    @Override
    public Transport open(int nodeId) {
        NodeIdentity identity = new NodeIdentity(TlsNetwork.CLUSTER, 0, nodeId);
        AeronConfig config = config(authority.member(nodeId));
        Transport transport = AeronTransport.open(identity, membership, AeronFixture.MAX_CLIENTS, config);
        closers.add(transport::close);
        return new Enveloping(transport, nodeId);
    }

    @Override
    public ClientTransport openClient() {
        ClientTransport client = AeronClientTransport.open(config(authority.client("test", Identity.Role.WRITE)));
        closers.add(client::close);
        return client;
    }

    private static AeronConfig config(TestCertificates.Issued keys) {
        return AeronConfig.of(TlsNetwork.SETTINGS + TlsNetwork.PATIENT + keys.hocon("require"));
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }

    /** The contract's frames are arbitrary bytes, so this adds the envelope that TLS demands, and removes it on arrival. */
    private static final class Enveloping extends ForwardingTransport {
        private static final int ENVELOPE = TlsNetwork.ENVELOPE_LENGTH;

        private final int self;

        Enveloping(Transport inner, int self) {
            super(inner);
            this.self = self;
        }

        @Override
        public int poll(TransportHandler handler, int limit) {
            TransportHandler stripping = new TransportHandler() {
                @Override
                public void onPeerFrame(DirectBuffer frame, int offset, int length) {
                    handler.onPeerFrame(frame, offset + ENVELOPE, length - ENVELOPE);
                }

                @Override
                public void onClientFrame(long clientLink, DirectBuffer frame, int offset, int length) {
                    handler.onClientFrame(clientLink, frame, offset, length);
                }

                @Override
                public void onClientGone(long clientLink) {
                    handler.onClientGone(clientLink);
                }
            };
            return inner.poll(stripping, limit);
        }

        @Override
        public boolean send(int nodeId, DirectBuffer frame, int offset, int length) {
            return send(nodeId, frame, offset, 0, frame, offset, length);
        }

        @Override
        public boolean send(
                int nodeId,
                DirectBuffer head,
                int headOffset,
                int headLength,
                DirectBuffer body,
                int bodyOffset,
                int bodyLength) {
            ExpandableArrayBuffer first = new ExpandableArrayBuffer();
            TlsNetwork.writeEnvelope(first, TlsNetwork.CLUSTER, self);
            first.putBytes(ENVELOPE, head, headOffset, headLength);
            return inner.send(nodeId, first, 0, ENVELOPE + headLength, body, bodyOffset, bodyLength);
        }

        @Override
        public int maxFrameLength() {
            return inner.maxFrameLength() - ENVELOPE;
        }
    }
}
