package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.RoleName;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** 16: a node whose directory was emptied, or replaced by an older copy, forgot what it promised, and does not vote again. */
class LostDataTest {
    private static final Duration LONG = Duration.ofSeconds(10);

    private final Simulation simulation = new Simulation(5);

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void anEmptiedNodeDoesNotVoteHoweverOftenItStarts() {
        Node leader = simulation.leader();
        Node follower = followers(leader).getFirst();
        simulation.await(simulation.client(leader.id()).propose(Registers.write(1, 1)));
        follower.crash();
        follower.wipe();
        for (int i = 0; i < 4; i++) {
            follower.start();
            simulation.advance(Duration.ofSeconds(3));
            follower.crash();
        }
        leader.crash();
        follower.start();
        simulation.advance(LONG);
        assertNobodyLeads(follower);
        leader.start();
        simulation.until(
                "the two who have their data elect",
                () -> simulation.nodes().stream().anyMatch(Node::isLeader));
        assertThat(follower.isLeader()).isFalse();
        assertThat(follower.votedFor()).isZero();
    }

    @Test
    void theOthersKnowAnEmptiedNodeAfterTheirOwnRestart() {
        Node leader = simulation.leader();
        Node follower = followers(leader).getFirst();
        simulation.nodes().forEach(Node::crash);
        follower.wipe();
        follower.start();
        followers(leader).getLast().start();
        simulation.advance(LONG);
        assertNobodyLeads(follower);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aNodeWithAnOlderCopyOfItsDataDoesNotVoteHoweverOftenItStarts(int startsSince) {
        Node leader = simulation.leader();
        Node follower = followers(leader).getFirst();
        Storage.Backup old = follower.storage().backup();
        for (int i = 0; i < startsSince; i++) {
            follower.crash();
            follower.start();
            simulation.advance(Duration.ofSeconds(1));
        }
        follower.crash();
        follower.storage().restore(old);
        for (int i = 0; i < 5; i++) {
            follower.start();
            simulation.advance(Duration.ofSeconds(3));
            follower.crash();
        }
        leader.crash();
        follower.start();
        simulation.advance(LONG);
        assertNobodyLeads(follower);
    }

    @Test
    void aNodeThatStartsForTheFirstTimeLongAfterTheOthersVotes() {
        Node late = simulation.nodes().getLast();
        late.crash();
        late.wipe();
        Node leader = simulation.leader();
        simulation.await(simulation.client(leader.id()).propose(Registers.write(1, 1)));
        simulation.advance(LONG);
        late.start();
        simulation.advance(LONG);
        leader.crash();
        assertThat(simulation.leader().isUp()).isTrue();
    }

    private void assertNobodyLeads(Node forgetful) {
        assertThat(forgetful.isUp()).isTrue();
        assertThat(Objects.requireNonNull(forgetful.raft()).envelope().own().mayVote())
                .isFalse();
        assertThat(simulation.nodes()).allMatch(node -> !node.isUp() || node.role() != RoleName.LEADER);
    }

    private List<Node> followers(Node leader) {
        return simulation.nodes().stream().filter(node -> node != leader).toList();
    }
}
