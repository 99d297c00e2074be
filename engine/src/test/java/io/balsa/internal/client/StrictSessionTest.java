package io.balsa.internal.client;

import static io.balsa.internal.client.CallsFixture.TIMEOUT_NS;
import static io.balsa.internal.client.SenderFixture.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import io.balsa.codec.ReplyStatus;
import io.balsa.codec.RequestKind;
import io.balsa.codec.SessionReplyDecoder;
import io.balsa.internal.client.SenderFixture.Sent;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Rule 80: a leader of 0.9.0 opens sessions without the strict order in a log that was not migrated. */
class StrictSessionTest {
    private static final long PAUSE_NS = 1_000 * CallsFixture.MS;

    private SenderFixture link = new SenderFixture(CallsFixture.limits());

    enum Kind {
        PLAIN,
        KEPT,
        RESUMED
    }

    private List<Sent> turn() {
        link.session.poll(link.queue.nowNs, true);
        return link.send();
    }

    @ParameterizedTest
    @EnumSource
    void suchASessionCountsAsARefusalAndIsAskedForAgain(Kind kind) {
        SessionTerms terms = new SessionTerms(60_000, kind == Kind.KEPT ? null : new SessionCalls.Name(2, 7), 0);
        link = new SenderFixture(CallsFixture.limits(), kind == Kind.PLAIN ? null : terms);
        try (CapturedLog log = new CapturedLog("io.balsa.client")) {
            link.grant(link.askForSession(), SESSION, false);
            assertThat(log.containing("the cluster's version is too old")).hasSize(1);
        }
        link.queue.call(CallForms.SUBMIT, 1, "a", TIMEOUT_NS + PAUSE_NS);
        assertThat(turn()).isEmpty();

        link.queue.nowNs += PAUSE_NS;
        link.openSession(SESSION + 1);

        assertThat(turn()).singleElement().extracting(Sent::session).isEqualTo(SESSION + 1);
    }

    /** A log without sessions has no rules for them yet, so its replies lack the field too. */
    @Test
    void aSessionThatIsGoneIsReplacedAtOnce() {
        link = new SenderFixture(CallsFixture.limits(), new SessionTerms(60_000, new SessionCalls.Name(2, 7), 0));
        UnsafeBuffer nobody = new UnsafeBuffer(new byte[SessionReplyDecoder.orderedEncodingOffset()]);
        link.reply(link.askForSession(), ReplyStatus.APPLIED, 2, 0, nobody);

        assertThat(turn()).extracting(Sent::kind).containsExactly(RequestKind.SESSION);
        assertThat(link.client.heardBefore()).isEqualTo(-1);
    }
}
