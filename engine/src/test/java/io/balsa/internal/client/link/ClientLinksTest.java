package io.balsa.internal.client.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testing.MemoryClientDriver;
import io.balsa.testing.MemoryNetwork;
import io.balsa.testing.SilentClientTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ClientLinksTest {
    private static final long CONNECT_NS = 500;
    private static final long ANSWER_NS = 400;

    private final SlowHost host = new SlowHost();
    private final ClientLinks links = new ClientLinks(
            LinkSource.of(() -> host), new LinkTimes(CONNECT_NS, 100, 0), (link, frame, offset, length) -> {});
    private long nowNs;

    /** Every attempt costs a host new buffers, so clients that give up too early keep it too busy to answer in time. */
    @Test
    void aHostThatNeedsLongerThanTheTimeoutIsReached() {
        host.handshakeNs = 3 * CONNECT_NS;
        links.acquire("host:1");
        pass(20 * CONNECT_NS);
        assertThat(host.isConnected()).isTrue();
        assertThat(host.attempts).isEqualTo(3);
    }

    @Test
    void anAttemptThatTheHostHasAnsweredIsNotBegunAgain() {
        host.handshakeNs = 12 * CONNECT_NS;
        host.isAnswering = true;
        links.acquire("host:1");
        pass(30 * CONNECT_NS);
        assertThat(host.isConnected()).isTrue();
        assertThat(host.attempts).isOne();
    }

    @Test
    void anAnsweredAttemptThatMakesNoProgressIsBegunAgain() {
        host.handshakeNs = Long.MAX_VALUE;
        host.isAnswering = true;
        host.isStalled = true;
        links.acquire("host:1");
        pass(3 * CONNECT_NS);
        assertThat(host.attempts).isOne();
        pass(2 * CONNECT_NS);
        assertThat(host.attempts).isEqualTo(2);
    }

    @Test
    void aUserThatGetsNoAnswerDoesNotTakeDownALinkOnWhichOthersDo() {
        Link link = links.acquire("host:1");
        Link.Use hung = link.use();
        List<Link.State> states = new ArrayList<>();
        for (long endNs = 2 * ANSWER_NS; nowNs < endNs; pass(10)) {
            link.onFrame(new UnsafeBuffer(), 0, 0);
            link.send(new UnsafeBuffer(), 0, 0);
            states.add(hung.update(ANSWER_NS, Long.MAX_VALUE));
        }

        assertThat(states.stream().distinct()).containsExactly(Link.State.UP, Link.State.SLOW, Link.State.DOWN);
        assertThat(link.state()).isEqualTo(Link.State.UP);
    }

    @Test
    void attemptsGoOnWhileAHostIsDown() {
        host.handshakeNs = Long.MAX_VALUE;
        links.acquire("host:1");
        pass(800 * CONNECT_NS);
        assertThat(host.attempts).isBetween(100, 105);
    }

    @Test
    void onlyAFrameThatIsSlowToArriveCountsAsProgress() {
        Link link = links.acquire("host:1");
        long stepNs = TimeUnit.MILLISECONDS.toNanos(50);
        link.onProgress();
        link.onFrame(new UnsafeBuffer(), 0, 0);
        links.poll(stepNs, ANSWER_NS, 1);
        link.onProgress();
        assertThat(link.progress()).isZero();

        links.poll(2 * stepNs, ANSWER_NS, 1);
        link.onProgress();

        assertThat(link.progress()).isOne();
    }

    @Test
    void linksThatOutgrowTheMemoryOfTheirDriverGetAnother() {
        List<MemoryClientDriver> drivers = new ArrayList<>();
        LinkSource source = LinkSource.of(() -> {
            drivers.add(new MemoryClientDriver(new MemoryNetwork()::client));
            drivers.getLast().capacity = drivers.size() == 1 ? 3 : 100;
            return drivers.getLast();
        });
        ClientLinks many = new ClientLinks(source, new LinkTimes(CONNECT_NS, 100, 0), (_, _, _, _) -> {});

        for (int id = 1; id <= 10; id++) {
            many.acquire(MemoryNetwork.address(id));
        }

        assertThat(drivers).hasSize(2).allMatch(driver -> driver.links().size() <= driver.capacity);
    }

    private void pass(long ns) {
        for (long endNs = nowNs + ns; nowNs < endNs; nowNs += 10) {
            links.poll(nowNs, ANSWER_NS, 1);
        }
    }

    private final class SlowHost extends SilentClientTransport {
        long handshakeNs;
        int attempts;
        boolean isAnswering;
        boolean isStalled;
        private long beganNs;

        @Override
        public boolean takeHandshakeProgress() {
            return isHandshaking() && !isStalled;
        }

        @Override
        public boolean isHandshaking() {
            return isAnswering && attempts > 0 && !isConnected();
        }

        @Override
        public void connect(String address) {
            attempts++;
            beganNs = nowNs;
        }

        @Override
        public boolean isConnected() {
            return attempts > 0 && nowNs - beganNs >= handshakeNs;
        }
    }
}
