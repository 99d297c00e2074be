package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.SessionConfig;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The order is switched on through the log, once every member supports it. */
@ParameterizedClass(name = "remote client: {0}")
@ValueSource(booleans = {false, true})
class OrderUpgradeTest extends OrderFixture {
    OrderUpgradeTest(boolean isRemote) {
        super(isRemote, true, SessionConfig.DEFAULT);
    }

    @Test
    void anOpenSessionBecomesOrderedAfterTheUpgradeAndTheOlderLogReplaysAsItWas() {
        cluster.pass(1_100);
        cluster.await(send(caller, 0, LONG));
        losses.requestsToDrop = 1;
        awaitApplied(List.of(send(caller, 1, LONG), send(caller, 2, LONG)));
        assertThat(applied()).containsExactly(2L, 1L);
        long session = leader.adder.session;

        cluster.nodes.start(3);
        cluster.pass(1_100);
        cluster.await(send(caller, 0, LONG));
        losses.requestsToDrop = 1;
        awaitApplied(List.of(send(caller, 3, LONG), send(caller, 4, LONG)));
        assertThat(applied()).containsExactly(2L, 1L, 3L, 4L);
        assertThat(leader.adder.session).isEqualTo(session);

        cluster.restartAll();
        cluster.nodes.leader();
        assertThat(applied()).containsExactly(2L, 1L, 3L, 4L);
    }
}
