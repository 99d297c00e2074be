package io.balsa.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Rule 89. */
class QueueLimitTest {
    private static final long MS = 1_000_000;

    private final QueueLimit limit = new QueueLimit(30 * MS, 4_000 * MS);
    private long nowNs = -700 * MS;

    @Test
    void aLightCallerIsAdmittedWhileHeavyOnesAreRefused() {
        load(client(1, 0), client(2, 0));

        assertThat(admits(client(1, 0), 45)).isFalse();
        assertThat(admits(client(3, 0), 100)).isTrue();
        assertThat(admits(client(3, 0), 125)).isFalse();
    }

    @Test
    void aDistantCallerGetsItsRoundTripAndALightOneMore() {
        load(client(1, 100 * MS));

        assertThat(admits(client(1, 100 * MS), 125)).isTrue();
        assertThat(admits(client(1, 100 * MS), 140)).isFalse();
        assertThat(admits(client(2, 0), 200)).isTrue();
    }

    @Test
    void aCallerOfAnEarlierReleaseMayQueueABurstButNoLastingOverload() {
        Requester old = client(1, Requester.EARLIER_RELEASE);
        load(old);
        assertThat(admits(old, 2_900)).isTrue();

        for (int second = 0; second < 4; second++) {
            load(old);
        }
        assertThat(admits(old, 45)).isFalse();

        nowNs += 2_000 * MS;
        assertThat(admits(old, 3_900)).isTrue();
    }

    @Test
    void itsBurstEndsBeforeItsTimeout() {
        Requester old = client(1, Requester.EARLIER_RELEASE);
        old.timeoutNs = 1_000 * MS;

        assertThat(admits(old, 790)).isTrue();
        assertThat(admits(old, 810)).isFalse();
    }

    /** For a second, the senders take turns at a queue that is at its limit. */
    private void load(Requester... senders) {
        for (int ms = 0; ms < 1_000; ms++) {
            nowNs += MS;
            limit.admits(senders[ms % senders.length], 60_000 * MS, MS, nowNs);
            assertThat(admits(senders[ms % senders.length], 29)).isTrue();
        }
    }

    private boolean admits(Requester from, long excessMs) {
        return limit.admits(from, excessMs * MS, MS, nowNs);
    }

    private static Requester client(long link, long roundTripNs) {
        Requester client = new Requester().set(Requester.CLIENT, link, 0);
        client.roundTripNs = roundTripNs;
        client.timeoutNs = 5_000 * MS;
        return client;
    }
}
