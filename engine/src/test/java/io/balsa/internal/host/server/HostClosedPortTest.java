package io.balsa.internal.host.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import io.balsa.internal.peer.PortWatch;
import io.balsa.testing.ClosedPorts;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 87 on hosts. */
class HostClosedPortTest {
    private final TurnedHosts hosts = new TurnedHosts(3, "");
    private final ClosedPorts closed = new ClosedPorts();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClosedPortWasFalseOnlyIfTheSameProcessIsHeardAgain(boolean isWiped) {
        hosts.aroundTransports = closed::around;
        List.of(1, 2, 3).forEach(hosts::wipe);
        List.of(1, 2, 3).forEach(hosts::start);
        hosts.create(2);
        hosts.untilAsleep();
        try (CapturedLog log = new CapturedLog(PortWatch.class.getName())) {
            hosts.network.isolate(3);
            closed.ids.add(3);
            hosts.until("the hints", () -> closed.reports == 2);
            closed.ids.clear();
            if (isWiped) {
                hosts.wipe(3);
                hosts.start(3);
            }
            hosts.network.heal();
            hosts.pass(1_000);

            assertThat(log.containing("although it runs")).hasSize(isWiped ? 0 : 2);
        }
    }
}
