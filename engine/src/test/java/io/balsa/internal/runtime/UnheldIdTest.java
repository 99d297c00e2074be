package io.balsa.internal.runtime;

import static io.balsa.internal.runtime.OrderFixture.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.CallMethods;
import io.balsa.internal.wire.Features;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 3 has run a release before 0.4.0 and is down, so the cluster cannot hold reserved ids apart (Rule 71). */
@ParameterizedClass(name = "remote client: {0}")
@ValueSource(booleans = {false, true})
class UnheldIdTest {
    private static final int MAX_COMMANDS = 1024;

    private final SessionCluster cluster = new SessionCluster();
    private final ReplicatedStateMachine caller;
    private final CommandId reserved;

    UnheldIdTest(boolean isRemote) {
        TurnedCluster nodes = cluster.nodes;
        nodes.sessionConfig = new SessionConfig(Duration.ofHours(1).toNanos(), 16, MAX_COMMANDS, 1 << 16);
        cluster.restartAll();
        nodes.beginLogWith(Features.STRICT_ORDER - 1);
        nodes.kill(Objects.requireNonNull(nodes.nodes.get(3)));
        nodes.leader();
        nodes.assumeVersion(3, Features.STRICT_ORDER - 1);
        nodes.turns(100);
        nodes.openSession(nodes.leader());
        cluster.restartAll();
        cluster.await(new CallMethods(nodes.leader().calls).submit(Adder.add(0), LONG));
        cluster.snapshotAll();
        cluster.restartAll();
        nodes.leader();
        CallForms forms = isRemote ? cluster.client().calls : nodes.follower().calls;
        caller = new CallMethods(forms);
        CompletableFuture<CommandId> id = caller.reserveId(LONG);
        cluster.until("a reserved id", () -> !forms.session().hasQuestions());
        reserved = id.join();
    }

    @Test
    void anUnusedIdExpiresOnceItHoldsUpOtherCommands() {
        submit(2 * MAX_COMMANDS);

        assertThat(cluster.await(caller.submit(reserved, Adder.add(7), LONG)).isApplied())
                .isFalse();
        assertThat(cluster.await(caller.whatBecameOf(reserved, LONG))).isInstanceOf(Outcome.NotAppended.class);
    }

    @Test
    void anIdThatHoldsUpNothingStaysReserved() {
        submit(MAX_COMMANDS / 2);
        cluster.pass(3_000);

        assertThat(cluster.await(caller.submit(reserved, Adder.add(7), LONG)).asLong())
                .isEqualTo(7);
    }

    private void submit(int commands) {
        for (int sent = 0; sent < commands; sent += 16) {
            var outcomes = Stream.generate(() -> caller.submit(Adder.add(0), Duration.ofSeconds(3)))
                    .limit(16)
                    .toList();
            assertThat(outcomes).map(cluster::await).allMatch(Outcome::isApplied);
        }
    }
}
