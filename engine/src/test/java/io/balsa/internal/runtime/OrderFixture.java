package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.CallMethods;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Three nodes with lossy requests, and a caller with an open session: a remote client, or a follower. */
abstract class OrderFixture {
    static final Duration SHORT = Duration.ofMillis(10);
    static final Duration LONG = Duration.ofDays(1);

    final SessionCluster cluster = new SessionCluster(TestConfigs.raft(8 * 1024)).withoutSlowStart();
    final LossyRequests losses = new LossyRequests();
    final Node leader;
    final ReplicatedStateMachine caller;
    private final CallForms forms;

    OrderFixture(boolean isRemote) {
        this(isRemote, SessionConfig.DEFAULT);
    }

    OrderFixture(boolean isRemote, SessionConfig sessions) {
        cluster.nodes.sessionConfig = sessions;
        cluster.nodes.aroundTransports = losses;
        cluster.restartAll();
        cluster.nodes.kill(cluster.nodes.nodes.values().stream().toList().getLast());
        leader = cluster.nodes.leader();
        forms = isRemote ? cluster.client().calls : cluster.nodes.follower().calls;
        caller = new CallMethods(forms);
        cluster.nodes.start(3);
        cluster.nodes.leader();
        assertThat(cluster.await(caller.submit(Adder.add(0))).isApplied()).isTrue();
    }

    /** Submits a command, and lets it leave in a frame of its own. */
    CompletableFuture<Outcome> send(ReplicatedStateMachine view, long number, Duration timeout) {
        CompletableFuture<Outcome> outcome = view.submit(Adder.add(number), timeout);
        cluster.pass(1);
        return outcome;
    }

    /** Submits these numbers, five in each turn. */
    List<CompletableFuture<Outcome>> pipeline(ReplicatedStateMachine view, long from, long to) {
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (long number = from; number <= to; number++) {
            outcomes.add(view.submit(Adder.add(number), LONG));
            cluster.pass(number % 5 == 0 ? 1 : 0);
        }
        return outcomes;
    }

    void awaitApplied(List<CompletableFuture<Outcome>> outcomes) {
        assertThat(outcomes.stream().map(cluster::await).toList()).allMatch(Outcome::isApplied);
    }

    CommandId reserveId() {
        CompletableFuture<CommandId> id = caller.reserveId(LONG);
        cluster.until("a reserved id", () -> !forms.session().hasQuestions());
        return id.join();
    }

    /** While held, nothing is committed. */
    void holdDisks(boolean hold) {
        cluster.nodes.nodes.values().forEach(node -> node.journal.holdDurability(hold));
    }

    /** What the state machine got, once everything in flight has arrived. */
    List<Long> applied() {
        cluster.pass(50);
        return cluster.nodes.leader().adder.added.stream()
                .filter(number -> number != 0)
                .toList();
    }

    static List<Long> upTo(long last) {
        return LongStream.rangeClosed(1, last).boxed().toList();
    }
}
