package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Registers;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.machine.VirtualClock;
import io.balsa.simulator.plan.Plan;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A sleeping leader sends no heartbeats, and gets no reports of the members' clocks (Rules 33 and 39). */
class SleepingLeaderTest {
    private final HostCluster cluster = new HostCluster(
            1,
            Plan.parse("seed=1 clock-skew-ms=1000 snapshot-log-bytes=32768")
                    .parameters()
                    .options(),
            "balsa.host.sleep-after = 10ms",
            null);
    private final Simulation group = cluster.group(new GroupSpec(1, "g", "registers", List.of(1, 2, 3))).simulation;
    private long errorMs = Long.MAX_VALUE;

    @BeforeEach
    void createGroup() {
        cluster.hosts.forEach(SimHost::start);
        cluster.catalogue.simulation.leader();
        var unused = HostOperator.catalogue(cluster.hosts.getFirst()).create("g", "registers", 1, 0, List.of(1, 2, 3));
        group.advance(Duration.ofSeconds(10));
        group.observe(new NodeObserver() {
            @Override
            public void onApply(Node node, Command command) {
                errorMs = command.clusterTimeMs() - VirtualClock.EPOCH_MS - group.nowNs() / HostCluster.MS;
            }
        });
    }

    @Test
    void theFirstCommandAfterASleepHasThePresentTime() {
        group.advance(Duration.ofSeconds(20));
        assertNextCommandHasThePresentTime();
    }

    @Test
    void aWrongClockStaysOutvotedWhileTheLeaderIsTurnedAlone() {
        Node leader = group.leader();
        leader.jumpClock(Duration.ofDays(1));
        for (int i = 0; i < 10; i++) {
            cluster.hosts.get(leader.id() - 1).giveTurn(1);
            group.advance(Duration.ofSeconds(1));
        }
        assertNextCommandHasThePresentTime();
    }

    @Test
    void aLeapOfTheMonotonicClockDoesNotCountAsSleep() {
        group.leader().leapClock(Duration.ofDays(1));
        group.advance(Duration.ofSeconds(1));
        assertNextCommandHasThePresentTime();
    }

    @Test
    void aRestartedMemberFindsALeaderThatIsTurnedMoreOftenThanItsHeartbeat() {
        Node leader = group.leader();
        Node member = group.node(leader.id() % 3 + 1);
        member.crash();
        member.start();
        for (int i = 0; i < 200; i++) {
            cluster.hosts.get(leader.id() - 1).giveTurn(1);
            group.advance(Duration.ofMillis(20));
        }
        assertThat(member.leaderId()).isEqualTo(leader.id());
        assertThat(member.term()).isEqualTo(leader.term());
    }

    private void assertNextCommandHasThePresentTime() {
        group.await(group.client(group.leader().id()).propose(Registers.write(1, 1)));
        assertThat(errorMs).isBetween(-1_000L, 1_000L);
    }
}
