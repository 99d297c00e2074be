package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunPathTest {
    private static final int ECONNREFUSED = 111;

    private final List<String> lines = new ArrayList<>();
    private long nowNs;
    private final ErrorLog log = new ErrorLog("node 1", () -> nowNs, (_, line) -> lines.add(line));
    private final RunPath path = new RunPath(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 9001), log);

    @BeforeEach
    void openLog() {
        log.opened();
    }

    @ParameterizedTest
    @ValueSource(ints = {RunPath.EIO, RunPath.EINVAL, RunPath.EMSGSIZE, RunPath.ENOPROTOOPT, RunPath.EOPNOTSUPP})
    void refusalsInARowTurnRunsOffWithOneLineAndTheyAreTriedAgainLater(int errno) {
        for (int i = 0; i < 3; i++) {
            path.onError(errno, nowNs);
            path.onSent();
            for (int refusals = 0; refusals < RunPath.REFUSALS_IN_A_ROW; refusals++) {
                assertThat(path.carriesRuns(nowNs)).isTrue();
                path.onError(errno, nowNs);
            }
            assertThat(path.carriesRuns(nowNs + RunPath.RETRY_NS - 1)).isFalse();
            nowNs += RunPath.RETRY_NS;
        }
        assertThat(lines).singleElement().asString().contains("127.0.0.1:9001 one by one");
    }

    @ParameterizedTest
    @ValueSource(ints = {RunPath.EAGAIN, RunPath.EPERM, ECONNREFUSED})
    void errorsThatSingleDatagramsGetTooChangeNothing(int errno) {
        path.onError(errno, nowNs);
        assertThat(path.carriesRuns(nowNs)).isTrue();
        assertThat(lines).isEmpty();
    }

    @Test
    void onlyLossesWithoutADeliveredRunBetweenThemTurnRunsOff() {
        for (int i = 1; i < RunPath.LOSSES_IN_A_ROW; i++) {
            path.onLost(nowNs);
        }
        path.onDelivered();
        for (int i = 0; i < RunPath.LOSSES_IN_A_ROW; i++) {
            assertThat(path.carriesRuns(nowNs)).isTrue();
            path.onLost(nowNs);
        }
        assertThat(path.carriesRuns(nowNs)).isFalse();
        assertThat(lines).singleElement().asString().contains("drops runs");
    }
}
