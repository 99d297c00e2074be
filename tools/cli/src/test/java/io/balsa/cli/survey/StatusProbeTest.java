package io.balsa.cli.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.ClientHelloDecoder;
import io.balsa.codec.ElsewhereEncoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.codec.WelcomeEncoder;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.NodeIdentity;
import io.balsa.testing.SilentClientTransport;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatusProbeTest {
    private static final int RELEASED_VERSION = 4;

    @ParameterizedTest
    @ValueSource(strings = {"app", ""})
    void aReleaseThatIsTooOldIsRefusedWithBothVersions(String cluster) {
        try (StatusProbe probe = new StatusProbe(new ReleasedNode(), "node:1", new NodeIdentity(cluster, 3, 0))) {
            assertThat(probe.ask().toString())
                    .contains("REFUSED", "member 2: it has wire version 4, and this release has ");
        }
    }

    /** Drops a status request, and answers a hello. */
    private static final class ReleasedNode extends SilentClientTransport {
        private final Envelope envelope = new Envelope(new NodeIdentity("app", 3, 2), 1);
        private final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        private int replyLength;

        @Override
        public boolean send(DirectBuffer frame, int offset, int length) {
            MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(frame, offset);
            if (header.templateId() != ClientHelloDecoder.TEMPLATE_ID) {
                return true;
            }
            if (header.clusterId() == envelope.clusterId()) {
                envelope.write(reply, 0, WelcomeEncoder.TEMPLATE_ID, WelcomeEncoder.BLOCK_LENGTH);
                WelcomeEncoder welcome = new WelcomeEncoder().wrap(reply, Envelope.LENGTH);
                welcome.memberCount(0);
                replyLength = welcome.limit();
            } else {
                envelope.write(reply, 0, ElsewhereEncoder.TEMPLATE_ID, ElsewhereEncoder.BLOCK_LENGTH);
                replyLength = new ElsewhereEncoder()
                        .wrap(reply, Envelope.LENGTH)
                        .cluster("app")
                        .limit();
            }
            new MessageHeaderEncoder().wrap(reply, 0).version(RELEASED_VERSION);
            return true;
        }

        @Override
        public int poll(FrameHandler handler, int limit) {
            if (replyLength == 0) {
                return 0;
            }
            handler.onFrame(reply, 0, replyLength);
            replyLength = 0;
            return 1;
        }
    }
}
