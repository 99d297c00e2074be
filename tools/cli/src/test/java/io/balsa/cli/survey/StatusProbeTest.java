package io.balsa.cli.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.api.Member;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.internal.host.HostReport.CatalogueView;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.spi.NodeIdentity;
import io.balsa.testing.SilentClientTransport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class StatusProbeTest {
    private static Inquiry ask(int version) {
        try (StatusProbe probe = new StatusProbe(new Node(version), "node:1", new NodeIdentity("", 0, 0))) {
            return probe.ask();
        }
    }

    @Test
    void aNodeOfTheLastReleaseIsHeard() {
        assertThat(ask(19).info()).isEqualTo(new NodeInfo(Map.of("node_id", "2")));
    }

    @Test
    void aNodeThatIsTooOldIsRefusedWithBothVersions() {
        Inquiry inquiry = ask(18);

        assertThat(inquiry.outcome()).isEqualTo(Inquiry.Outcome.REFUSED);
        assertThat(inquiry.refusal())
                .contains("wire version 18, and this release has " + MessageHeaderEncoder.SCHEMA_VERSION);
    }

    @Test
    void aSurveyOfHostsNamesOneThatIsTooOld() {
        try (RaftHostClient client = RaftHostClient.start(RaftClient.builder(List.of("node:1"))
                .cluster("app")
                .closeTimeout(Duration.ofMillis(1))
                .transport(() -> new Node(18)))) {
            HostSurvey survey = new HostSurvey(client, List.of("node:1"));

            assertThat(survey.take(Duration.ofMinutes(1))).isNull();
            assertThat(survey.refusals().get("node:1")).contains("wire version 18");

            CatalogueView catalogue =
                    new CatalogueView(0, 1, List.of(new Member(2, "node:1", 0)), 0, List.of(), Map.of());
            assertThat(HostsStatus.of(catalogue, Map.of(), survey.refusals())
                            .hosts()
                            .getFirst()
                            .note())
                    .contains("wire version 18");
        }
    }

    /** Answers a status request in that wire version. */
    private static final class Node extends SilentClientTransport {
        private final Envelope envelope = new Envelope(new NodeIdentity("app", 3, 2), 1);
        private final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        private final int version;
        private int replyLength;

        Node(int version) {
            this.version = version;
        }

        @Override
        public boolean send(DirectBuffer frame, int offset, int length) {
            if (StatusFrames.isRequest(frame, offset, length)) {
                replyLength = StatusFrames.writeReply(
                        reply, envelope, StatusFrames.nonceOf(frame, offset), Map.of("node_id", 2));
                new MessageHeaderEncoder().wrap(reply, 0).version(version);
            }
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
