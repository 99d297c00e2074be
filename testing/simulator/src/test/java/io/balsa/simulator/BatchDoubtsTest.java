package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.internal.client.CallForms;
import io.balsa.simulator.check.Checkers;
import io.balsa.simulator.machine.Incarnation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code whatBecameOf} for the commands of a batch that timed out at a follower. Seeds cannot ask: its answer comes on another thread. */
class BatchDoubtsTest {
    private static final int COMMANDS = 20;
    private static final Duration TIMEOUT = Duration.ofMillis(20);
    private static final Duration SETTLING = Duration.ofSeconds(10);

    private final Simulation simulation = new Simulation(1);
    private final Network network = simulation.network();
    /** By the value that a command writes. */
    private final Map<Long, Long> indexes = new HashMap<>();

    private Node follower = simulation.node(1);

    @BeforeEach
    void openSession() {
        simulation.useSessions();
        Checkers.all(simulation);
        simulation.observe(new NodeObserver() {
            @Override
            public void onApply(Node node, Command command) {
                indexes.put(Registers.written(command), command.index());
            }
        });
        follower = simulation.node(simulation.leader().id() % 3 + 1);
        simulation.await(simulation.client(follower.id()).propose(Registers.write(1, 0)));
        // The leader would split the first batch of a sender in its slow start.
        for (int i = 0; i < COMMANDS; i++) {
            UnsafeBuffer write = new UnsafeBuffer(Registers.write(1, 0));
            var unused = process().calls().call(CallForms.SUBMIT, write, 0, write.capacity(), SETTLING.toNanos());
        }
        follower.resume();
        simulation.advance(Duration.ofSeconds(1));
        indexes.clear();
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void eachCommandOfABatchWhoseRepliesWereLostHasItsOwnResult() {
        List<Outcome.Unknown> doubts = timeOutWhileHolding(MessageType.REPLIES);
        network.drop(InFlight::isHeld);
        simulation.advance(SETTLING);

        for (long value = 1; value <= COMMANDS; value++) {
            Outcome.Applied applied = (Outcome.Applied) whatBecameOf(doubts.get((int) value - 1));
            assertThat(applied.index()).isEqualTo(indexes.get(value));
            assertThat(Registers.value(applied.result())).as("the value before").isEqualTo(value - 1);
        }
    }

    @Test
    void aBatchThatArrivesAfterItsFirstCommandWasSettledIsSkippedWhole() {
        List<Outcome.Unknown> doubts = timeOutWhileHolding(MessageType.REQUESTS);
        long batch = network.pending(InFlight::isHeld).getFirst().id();
        Node leader = simulation.leader();
        long before = leader.lastIndex();
        simulation.until("a question about the batch is appended", () -> leader.lastIndex() > before);
        network.release(batch);
        simulation.advance(SETTLING);

        assertThat(leader.lastIndex()).as("the batch and the questions").isGreaterThanOrEqualTo(before + 2 * COMMANDS);
        assertThat(indexes).isEmpty();
        assertThat(doubts).allSatisfy(doubt -> assertThat(whatBecameOf(doubt)).isInstanceOf(Outcome.NotAppended.class));
    }

    @Test
    void commandsAreSettledWhileEveryCommitTakesSeconds() {
        slowDownDisks();
        List<Outcome.Unknown> doubts = timeOutWhileHolding(MessageType.REPLIES);
        network.drop(InFlight::isHeld);
        simulation.advance(Duration.ofMinutes(1));

        Node leader = simulation.leader();
        long lastIndex = leader.lastIndex();
        simulation.advance(SETTLING);
        assertThat(leader.lastIndex()).as("no more questions").isEqualTo(lastIndex);
        assertThat(doubts).allSatisfy(doubt -> assertThat(whatBecameOf(doubt)).isInstanceOf(Outcome.Applied.class));
    }

    @Test
    void aSessionOpensWhileEveryCommitTakesSeconds() {
        slowDownDisks();
        follower = simulation.node(6 - follower.id() - simulation.leader().id());
        UnsafeBuffer write = new UnsafeBuffer(Registers.write(1, 1));
        long timeoutNs = Duration.ofMinutes(1).toNanos();
        CompletableFuture<Outcome> outcome =
                process().calls().call(CallForms.SUBMIT, write, 0, write.capacity(), timeoutNs);
        follower.resume();
        simulation.advance(Duration.ofNanos(timeoutNs).plus(SETTLING));
        process().loop().pendingCalls().completions().drain();

        assertThat(outcome.join()).isInstanceOf(Outcome.Applied.class);
    }

    private void slowDownDisks() {
        simulation.nodes().forEach(node -> node.storage().syncDelay(Range.of(Duration.ofMillis(1_200))));
    }

    private List<Outcome.Unknown> timeOutWhileHolding(MessageType held) {
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        try (Network.HoldRule rule = network.hold(message -> message.type() == held)) {
            for (long value = 1; value <= COMMANDS; value++) {
                UnsafeBuffer write = new UnsafeBuffer(Registers.write(1, value));
                outcomes.add(process().calls().call(CallForms.SUBMIT, write, 0, write.capacity(), TIMEOUT.toNanos()));
            }
            follower.resume();
            simulation.until("the batch has timed out", () -> {
                process().loop().pendingCalls().completions().drain();
                return outcomes.stream().allMatch(CompletableFuture::isDone);
            });
        }
        return outcomes.stream()
                .map(outcome -> (Outcome.Unknown) outcome.join())
                .toList();
    }

    private Outcome whatBecameOf(Outcome.Unknown doubt) {
        return process()
                .calls()
                .whatBecameOf(doubt, Duration.ofMinutes(1).toNanos())
                .join();
    }

    private Incarnation process() {
        return Objects.requireNonNull(follower.host().process());
    }
}
