package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Freshness;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.SenderFixture.Sent;
import java.time.Duration;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The least index that a client sends with a stale read, in the field of the session. */
class StaleReadBoundsTest {
    private static final DirectBuffer PAYLOAD = new UnsafeBuffer(new byte[] {'x'});
    private static final Freshness RECENT = Freshness.within(Duration.ofSeconds(10));
    private static final long TIMEOUT_NS = Duration.ofMinutes(1).toNanos();
    private static final long WRITTEN = 70;

    private final SenderFixture client = new SenderFixture(LimitsConfig.builder()).openSession(SenderFixture.SESSION);
    private final CallForms calls = client.queue.calls.forms();

    @BeforeEach
    void write() {
        client.sender.limitKinds(CallKinds.ALL, CallKinds.READ | CallKinds.QUERY);
        var _ = calls.call(CallKinds.SUBMIT, PAYLOAD, 0, 1, TIMEOUT_NS);
        client.applied(client.send().getFirst(), WRITTEN, false, List.of("done"));
    }

    @Test
    void aStaleReadAsksForTheClientsOwnWrite() {
        assertThat(read(RECENT).session()).isEqualTo(WRITTEN);
        assertThat(read(Freshness.since(1)).session()).isEqualTo(WRITTEN);
        assertThat(read(Freshness.since(WRITTEN + 1)).session()).isEqualTo(WRITTEN + 1);
    }

    @Test
    void aLinearizableReadGetsNoBoundWhichWouldMakeItStale() {
        assertThat(read(Freshness.LATEST).session()).isZero();
    }

    @Test
    void aRecoveredClusterIsNotAskedForAnIndexThatItMayLack() {
        read(RECENT);

        client.sender.onRecovery();

        assertThat(client.send()).extracting(Sent::session).containsExactly(0L);
        assertThat(read(RECENT).session()).isZero();
    }

    private Sent read(Freshness freshness) {
        var _ = calls.read(freshness, PAYLOAD, 0, 1, TIMEOUT_NS);
        return client.send().getLast();
    }
}
