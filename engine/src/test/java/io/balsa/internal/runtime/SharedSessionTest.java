package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandId;
import io.balsa.api.CommandStream;
import io.balsa.api.Outcome;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.CallMethods;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** One caller's reserved ids and unknown outcomes do not stall the other callers of its session. */
@ParameterizedClass(name = "remote client: {0}")
@ValueSource(booleans = {false, true})
class SharedSessionTest extends OrderFixture {
    private static final int MAX_COMMANDS = 1024;
    private static final Duration PROMPTLY = Duration.ofMillis(200);

    SharedSessionTest(boolean isRemote) {
        super(
                isRemote,
                new SessionConfig(
                        Duration.ofHours(1).toNanos(), 16, MAX_COMMANDS, 1 << 16, SessionConfig.Messages.DEFAULT, 0));
    }

    private void assertAStreamGoesOn() {
        CommandStream stream = caller.newStream();
        for (int sent = 0; sent < 2 * MAX_COMMANDS; sent += 16) {
            awaitApplied(Stream.generate(() -> stream.submit(Adder.add(0), PROMPTLY))
                    .limit(16)
                    .toList());
        }
    }

    private Outcome lookUp(CommandId id) {
        return cluster.await(new CallMethods(cluster.client().calls).whatBecameOf(id, LONG));
    }

    @Test
    void anUnusedIdStallsNoStreamAndIsAppliedOnceLater() {
        CommandId id = reserveId();
        assertAStreamGoesOn();
        losses.repliesToDrop = 1;

        assertThat(cluster.await(caller.submit(id, Adder.add(7), LONG)).asLong())
                .isEqualTo(7);
        assertAStreamGoesOn();
        assertThat(lookUp(id).asLong()).isEqualTo(7);
        assertThat(applied()).containsExactly(7L);
    }

    @Test
    void anUnusedIdRetainsNoLargeResults() {
        cluster.nodes.nodes.values().forEach(node -> node.adder.resultPadding = 900);
        reserveId();

        assertAStreamGoesOn();
    }

    @Test
    void moreIdsThanTheLimitCanBeUsedInAnyOrder() {
        List<CommandId> ids =
                Stream.generate(this::reserveId).limit(MAX_COMMANDS + 100).toList();

        awaitApplied(List.of(
                caller.submit(ids.getLast(), Adder.add(1), PROMPTLY),
                caller.submit(ids.getFirst(), Adder.add(2), PROMPTLY)));
        assertAStreamGoesOn();
        assertThat(applied()).containsExactly(1L, 2L);
    }

    @Test
    void aSnapshotKeepsAnUnusedId() {
        CommandId id = reserveId();
        assertAStreamGoesOn();
        cluster.snapshotAll();
        cluster.nodes.kill(Objects.requireNonNull(cluster.nodes.nodes.get(3)));
        Node restarted = cluster.nodes.start(3);

        cluster.await(caller.submit(id, Adder.add(7), LONG));
        cluster.pass(200);

        assertThat(restarted.adder.added).containsExactly(7L);
    }

    @Test
    void anIdThatAnotherProcessLookedUpIsNeverAppliedAndStallsNothing() {
        CommandId id = reserveId();
        assertAStreamGoesOn();
        assertThat(lookUp(id)).isInstanceOf(Outcome.NotAppended.class);
        losses.requestsToDrop = 1;

        assertThat(cluster.await(caller.submit(id, Adder.add(7), LONG)).isApplied())
                .isFalse();
        assertAStreamGoesOn();
        assertThat(applied()).isEmpty();
    }

    @Test
    void anIdOfAnExpiredSessionDoesNotStallTheNextSession() {
        reserveId();
        cluster.nodes.ageSessions(Duration.ofHours(2));
        cluster.pass(500);

        assertAStreamGoesOn();
    }

    @Test
    void manyUnknownOutcomesDelayOtherCallersOnlyBriefly() {
        CommandId id = reserveId();
        holdDisks(true);
        losses.requestsToDrop = Integer.MAX_VALUE;
        var lost = Stream.generate(() -> caller.submit(Adder.add(-1), SHORT))
                .limit(1_000)
                .toList();
        cluster.pass(8);
        losses.requestsToDrop = 0;
        holdDisks(false);
        assertThat(lost).map(cluster::await).allMatch(Outcome.Unknown.class::isInstance);

        awaitApplied(List.of(caller.submit(id, Adder.add(1), LONG), caller.submit(Adder.add(2), PROMPTLY)));
        assertThat(applied()).containsExactly(1L, 2L);
    }

    @Test
    void anInterruptedCallWithAReservedIdIsNotOvertaken() {
        CommandId id = reserveId();
        losses.requestsToDrop = 1;
        Thread.currentThread().interrupt();
        assertThat(caller.submitAndWait(id, Adder.add(1), LONG)).isInstanceOf(Outcome.Unknown.class);
        assertThat(Thread.interrupted()).isTrue();
        cluster.pass(1);
        cluster.await(send(caller, 2, LONG));
        cluster.pass(1_000);

        assertThat(applied()).containsExactly(1L, 2L);
    }
}
