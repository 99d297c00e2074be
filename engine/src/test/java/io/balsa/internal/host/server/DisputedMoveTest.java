package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.internal.divergence.Resolution;
import io.balsa.internal.divergence.ResolveReply;
import io.balsa.internal.runtime.LoopView;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Only host 2 has the right state of a group, and its replica is to move to host 4. */
class DisputedMoveTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final TurnedHosts hosts = new TurnedHosts(3, "balsa.divergence.check-interval = 100ms", true);

    @BeforeEach
    void addHost() {
        hosts.create(1);
        hosts.start(4);
        var known = (ClusterOutcome.Done) hosts.await(hosts.host(1).hosts().members(TIMEOUT));
        var change = MembershipChange.from(known.index()).put(new Member(4, MemoryNetwork.address(4), 1));
        hosts.await(hosts.host(1).hosts().change(change, TIMEOUT));
        hosts.pass(200);
    }

    @Test
    void theMoveWaitsForTheDecision() {
        dispute();
        move();
        assertVotersStay();

        Resolution resolution = loop(2).divergence().resolution;
        long token = resolution.onRequest(ResolveReply.QUERY).token();
        hosts.until("the decision", () -> resolution.onRequest(token).step() == ResolveReply.Step.DONE);

        hosts.until("the erasure", () -> hosts.host(2).shard.find(1) == null);
        assertThat(List.of(1, 3, 4)).allMatch(id -> hosts.host(id).read(1) == 1);
    }

    @Test
    void aMoveThatHasBegunWaitsToo() {
        move();
        hosts.until("the change", () -> loop(1).raft().members().hasNewcomers());
        hosts.kill(4);
        dispute();

        hosts.start(4);

        assertVotersStay();
    }

    @Test
    void aHostThatIsDownIsGivenUpOnlyByAnOperator() {
        dispute();
        move();
        hosts.kill(2);
        assertVotersStay();

        hosts.await(hosts.host(1).catalogue().evacuate(2));

        hosts.until("the move", () -> voters().contains(4));
    }

    private void dispute() {
        requireNonNull(hosts.host(1).counts.get("g1")).value += 100;
        requireNonNull(hosts.host(3).counts.get("g1")).value += 200;
        hosts.await(hosts.host(1).submit(1, ADD));
        hosts.until("the dispute", () -> hosts.host(1).summary().disputed() == 1);
    }

    private void move() {
        hosts.await(hosts.host(1).catalogue().move(1, 2, 4));
    }

    private void assertVotersStay() {
        hosts.pass(3_000);
        assertThat(voters()).containsOnly(1, 2, 3);
    }

    private List<Integer> voters() {
        return loop(1).raft().membership().voters().stream().map(Member::id).toList();
    }

    private LoopView loop(int host) {
        return requireNonNull(requireNonNull(hosts.host(host).shard.find(1)).loop());
    }
}
