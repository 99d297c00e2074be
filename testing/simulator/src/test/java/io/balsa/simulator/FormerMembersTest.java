package io.balsa.simulator;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MembershipChange;
import io.balsa.simulator.frame.SentFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that have left. A client keeps the addresses that it was configured with, long after that. */
class FormerMembersTest {
    private static final int FOUNDERS = 5;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aFailoverIsAsFastAfterTheFoundersHaveLeft(long seed) {
        try (Simulation simulation = new Simulation(seed, SimulationOptions.of(FOUNDERS))) {
            simulation.useSessions();
            SimClient client = simulation.remoteClient();
            Duration before = failOver(simulation, client);
            for (int founder = 1; founder <= FOUNDERS; founder++) {
                replace(simulation, founder);
            }

            for (int round = 0; round < FOUNDERS; round++) {
                assertThat(failOver(simulation, client)).isLessThan(before.plusMillis(100));
            }
        }
    }

    /** The request waits for a member that stands still until long after the removal. */
    @Test
    void aMemberThatWasPausedDoesNotAnswerARemovedOne() {
        try (Simulation simulation = new Simulation(1, SimulationOptions.of(FOUNDERS))) {
            Node leader = simulation.leader();
            simulation.advance(Duration.ofSeconds(1));
            Node removed = simulation.node(leader.id() % FOUNDERS + 1);
            Node paused = simulation.node(removed.id() % FOUNDERS + 1);
            simulation.network().isolate(removed.id());
            leader.changeMembers(
                    MembershipChange.from(
                                    requireNonNull(leader.raft()).members().configurationIndex())
                            .remove(removed.id()),
                    Duration.ofSeconds(10));
            simulation.advance(Duration.ofMillis(300));
            assertThat(paused.hasSeenRemovalOf(removed.id())).isTrue();
            paused.pause(Duration.ofSeconds(10));
            simulation.network().heal(removed.id(), paused.id());
            List<SentFrame.Kind> exchanged = new ArrayList<>();
            simulation.observe((_, step) -> {
                if (step.turned() == paused) {
                    Stream.concat(step.taken().stream(), step.sent().stream())
                            .map(message -> new SentFrame().wrap(message.frame(), message.length()))
                            .filter(frame -> frame.sender() == removed.id() || frame.receiver() == removed.id())
                            .forEach(frame -> exchanged.add(frame.kind()));
                }
            });
            simulation.advance(Duration.ofSeconds(11));

            assertThat(exchanged).contains(SentFrame.Kind.VOTE_REQUEST).doesNotContain(SentFrame.Kind.VOTE_REPLY);
        }
    }

    private static Duration failOver(Simulation simulation, SimClient client) {
        simulation.await(client.propose(Registers.write(1, 1)));
        simulation.advance(Duration.ofSeconds(1));
        Node leader = simulation.leader();
        leader.crash();
        Operation write = simulation.await(client.propose(Registers.write(1, 2)));
        assertThat(write.isApplied()).isTrue();
        leader.start();
        simulation.advance(Duration.ofSeconds(2));
        return Duration.ofNanos(write.endedNs() - write.invokedNs());
    }

    private static void replace(Simulation simulation, int founder) {
        Node leader = simulation.leader();
        simulation.join(founder + FOUNDERS);
        MembershipChange change = MembershipChange.from(
                        requireNonNull(leader.raft()).members().configurationIndex())
                .put(SimulationOptions.member(founder + FOUNDERS))
                .remove(founder);
        leader.changeMembers(change, Duration.ofSeconds(10));
        simulation.until("the founder has left", simulation.node(founder)::isRemoved);
        simulation.advance(Duration.ofSeconds(1));
    }
}
