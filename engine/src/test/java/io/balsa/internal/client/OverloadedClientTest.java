package io.balsa.internal.client;

import static io.balsa.internal.client.TurnedClient.ns;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.client.NodeFrames.Reply;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client adds no load when its node or its own process is short of processor time. */
class OverloadedClientTest {
    private final FakeTransport transport = new FakeTransport("n1:1", "n2:1", "n3:1");
    private final TurnedClient client = new TurnedClient(transport, "n1:1");
    private int spareThreads;

    @BeforeEach
    void setUp() {
        transport.isMonitored = true;
        client.pendingCalls.completions().consumer(new Completions.Consumer() {
            @Override
            public void onStuck(long stuckNs) {
                spareThreads++;
            }
        });
    }

    @Test
    void itSleepsWhileItConnects() {
        transport.reachable.clear();
        client.submit(1, "a", 60_000);

        assertThat(turnsIn(5_000)).isLessThan(1_000);
        assertThat(transport.connects).hasSizeGreaterThan(10);
    }

    @Test
    void itRepeatsAnUnansweredHelloLessAndLessOften() {
        client.pass(190);

        assertThat(client.hellos()).isBetween(4L, 7L);
    }

    @Test
    void itWaitsLongerForALeaderThatItAbandonedInVain() {

        assertThat(timeoutMsAt(1, 1)).isEqualTo(200);
        assertThat(timeoutMsAt(1, 1)).isEqualTo(400);
        assertThat(timeoutMsAt(1, 1)).isEqualTo(800);

        linkTo(1, 1);
        for (int i = 0; i < 100; i++) {
            client.pass(100);
            client.welcome(1, 1, 1);
        }
        assertThat(timeoutMsAt(1, 1)).isEqualTo(200);
    }

    @Test
    void leadersThatFailDoNotRaiseTheTimeout() {

        for (int term = 1; term <= 3; term++) {
            assertThat(timeoutMsAt(term, term)).isEqualTo(200);
        }
    }

    @Test
    void aReplyThatEndsASleepStartsNoSpareThread() {
        resolveAFutureAfter(15);
        assertThat(spareThreads).isZero();

        turnsIn(2);
        assertThat(spareThreads).isOne();
    }

    @Test
    void itSleepsWhileItsCompleterWaitsForAProcessor() {
        resolveAFutureAfter(0);

        assertThat(turnsIn(150)).isLessThan(12);
        assertThat(spareThreads).isBetween(3, 12);
    }

    private void resolveAFutureAfter(int ms) {
        client.link(1, 1, 1);
        var future = client.pendingCalls.forms().call(CallForms.PLAIN, new UnsafeBuffer(new byte[1]), 0, 1);
        client.turn();
        client.sleep(ms);
        client.reply(1, 1, Reply.applied(client.request(), "x"));
        assertThat(future).isNotDone();
    }

    private void linkTo(int leader, long term) {
        String address = "n" + leader + ":1";
        transport.reachable.clear();
        transport.reachable.add(address);
        long hellos = client.hellos();
        for (int ms = 0; ms < 10_000 && client.hellos() == hellos; ms++) {
            client.pass(1);
        }
        assertThat(transport.address).isEqualTo(address);
        client.welcome(leader, leader, term);
    }

    private int timeoutMsAt(int leader, long term) {
        // An idle client would not watch its node.
        client.submit(1, "a", 60_000);
        linkTo(leader, term);
        int ms = 0;
        for (; !client.loop.isSearching() && ms < 10_000; ms++) {
            client.pass(1);
        }
        return ms;
    }

    /** Sleeps for as long as the loop allows. */
    private int turnsIn(int ms) {
        int turns = 0;
        for (int leftMs = ms; leftMs > 0; turns++) {
            int sleepMs = Math.max(1, (int) Math.ceilDiv(client.loop.idleNs(), ns(1)));
            client.sleep(sleepMs);
            client.turn();
            leftMs -= sleepMs;
        }
        return turns;
    }
}
