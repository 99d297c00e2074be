package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.config.LimitsConfig;
import io.balsa.frame.Envelope;
import io.balsa.frame.FrameSink;
import io.balsa.spi.NodeIdentity;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Nodes of the first release drop a request about the cluster, and never answer it. */
class EarlierReleaseTest {
    private static final long PATIENCE_NS = 1_000_000_000;

    private final CallDesk desk = new CallDesk(LimitsConfig.builder().build(), this::nowNs, 5, CallEvents.logged());
    private final OwnSession session = new OwnSession(desk);
    private final OpenRequests requests = new OpenRequests(desk, session);
    private final RequestSender sender = new RequestSender(
            requests,
            new Envelope(new NodeIdentity("test", 0, 1), 1),
            new RequestSender.Sender(session, 9),
            () -> 1,
            10);
    private final FrameSink link = new FrameSink() {
        @Override
        public boolean send(DirectBuffer frame, int offset, int length) {
            return true;
        }

        @Override
        public int maxFrameLength() {
            return 1 << 16;
        }
    };
    private long nowNs = 1;

    private long nowNs() {
        return nowNs;
    }

    private CompletableFuture<Outcome> ask() {
        CompletableFuture<Outcome> outcome =
                desk.forms().call(CallForms.CLUSTER, new UnsafeBuffer(new byte[8]), 0, 8, PATIENCE_NS);
        desk.take(nowNs, requests::add);
        return outcome;
    }

    private int send(int version) {
        session.poll(nowNs, version);
        return sender.send(link, 2, 1, nowNs);
    }

    @Test
    void aRequestAboutTheClusterWaitsForANewerLeader() {
        ask();
        assertThat(send(1)).isZero();
        assertThat(send(2)).isOne();
    }

    @Test
    void nobodyLooksAtItMeanwhile() {
        ask();
        send(1);
        assertThat(requests.hasUnsent()).isFalse();
    }

    @Test
    void whoseTimeIsOverIsToldThatNothingWasChanged() {
        CompletableFuture<Outcome> outcome = ask();
        send(1);
        for (int i = 0; i < 100; i++) {
            nowNs += PATIENCE_NS;
            desk.sweep(nowNs, true);
        }
        desk.completions().drain();
        assertThat(outcome).isCompletedWithValueMatching(Outcome.NotAppended.class::isInstance);
    }
}
