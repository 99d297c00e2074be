package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.transport.aeron.TlsNetwork.Node;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A transport cannot tell a long {@code apply} from a pause of its process: it is not polled in either. */
class LongTurnTest {
    private long aheadNs;

    @Test
    void theLinksAreRenewedWithoutBlamingAPauseOfTheProcess(@TempDir Path directory) {
        try (TlsNetwork network = new TlsNetwork(directory, "")) {
            Node one = network.node(1, "off");
            Node two = network.node(2, "off");
            network.untilFlowing(one.from(2), two.from(1));
            TurnedDriver driver =
                    (TurnedDriver) Objects.requireNonNull(one.transport.media().driver());
            driver.clock.follow(() -> System.nanoTime() + aheadNs);

            aheadNs = TimeUnit.SECONDS.toNanos(5);

            network.until(() -> network.hasLogged("node 1", "reconnecting"));
            network.untilFlowing(one.from(2), two.from(1));
            assertThat(network.log()).noneMatch(line -> line.contains("pause"));
        }
    }
}
