package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.ReplyStatus;
import io.balsa.codec.RequestKind;
import io.balsa.codec.SessionReplyDecoder;
import io.balsa.internal.client.SenderFixture.Sent;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class GoneSessionTest {
    private final SenderFixture link =
            new SenderFixture(CallsFixture.limits(), new SessionTerms(60_000, new SessionCalls.Name(2, 7), 0));

    private List<Sent> turn() {
        link.session.poll(link.queue.nowNs, true);
        return link.send();
    }

    /** A log without sessions has no rules for them yet, so its replies end before the field {@code ordered}. */
    @Test
    void aSessionThatIsGoneIsReplacedAtOnce() {
        UnsafeBuffer nobody = new UnsafeBuffer(new byte[SessionReplyDecoder.orderedEncodingOffset()]);
        link.reply(link.askForSession(), ReplyStatus.APPLIED, 2, 0, nobody);

        assertThat(turn()).extracting(Sent::kind).containsExactly(RequestKind.SESSION);
        assertThat(link.client.heardBefore()).isEqualTo(-1);
    }
}
