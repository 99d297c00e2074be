package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NarrowPathsTest {
    private static final InetSocketAddress PEER = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.2"), 9001);
    private static final long STEP_NS = RepeatedLoss.MIN_DURATION_NS / RepeatedLoss.LOSSES;

    private final List<String> lines = new ArrayList<>();
    private long nowNs;
    private final ErrorLog log = new ErrorLog("node 1", () -> nowNs, (_, line) -> lines.add(line));
    private final NarrowPaths paths = new NarrowPaths(log, () -> nowNs);
    private final RepeatedLoss loss = new RepeatedLoss(7);

    @Test
    void aLongDatagramThatProbesKeepOvertakingIsStuck() {
        for (int i = 0; i < RepeatedLoss.LOSSES; i++) {
            assertThat(loss.onRetransmission(1, 64, 1344, i * STEP_NS)).isFalse();
            loss.onEcho(i * STEP_NS + 1);
        }
        assertThat(loss.onRetransmission(1, 64, 1344, RepeatedLoss.MIN_DURATION_NS))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"outage", "queue", "progress", "short", "brief"})
    void otherLossesAreNot(String kind) {
        for (int i = 0; i < 100; i++) {
            nowNs += kind.equals("brief") ? STEP_NS / 100 : STEP_NS;
            int offset = kind.equals("progress") ? i / RepeatedLoss.LOSSES * 1344 : 0;
            assertThat(loss.onRetransmission(1, offset, kind.equals("short") ? 96 : 1344, nowNs))
                    .isFalse();
            if (!kind.equals("outage")) {
                loss.onEcho(kind.equals("queue") ? nowNs - 20 * STEP_NS : nowNs + 1);
            }
        }
    }

    @Test
    void onlyTheStuckStreamRestartsAndItsPathIsTriedAgainLater() {
        paths.onStuck(7, PEER, 1344);

        assertThat(paths.takeStuck(8)).isFalse();
        assertThat(paths.takeStuck(7)).isTrue();
        assertThat(paths.isNarrow(PEER.getAddress())).isTrue();
        nowNs += NarrowPaths.REMEMBER_NS;
        assertThat(paths.isNarrow(PEER.getAddress())).isFalse();
    }

    @Test
    void aPathThatDropsEvenTheShorterDatagramsIsOnlyReported() {
        log.opened();
        paths.onStuck(7, PEER, NarrowPaths.MTU);

        assertThat(paths.takeStuck(7)).isFalse();
        assertThat(lines).singleElement().asString().contains("192.0.2.2:9001", "Raise its MTU", "udp.mtu");
    }
}
