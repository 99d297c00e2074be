package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static io.balsa.internal.host.server.TurnedHosts.POISON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Hosts are added whose build throws on a command that every group has in its log. */
class FailingHostTest {
    private static final int GROUPS = 10;
    private static final int WRITES = 30;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final TurnedHosts hosts = new TurnedHosts(3, """
        balsa.host { move-delay = 1s, move-rate = 10 }
        balsa.raft { learner-silence-limit = 1s, learner-start-limit = 2s }
        """);

    private void createGroups() {
        hosts.pass(2_000);
        hosts.create(GROUPS);
        for (int group = 1; group <= GROUPS; group++) {
            for (int i = 0; i < WRITES; i++) {
                hosts.await(hosts.host(1).submit(group, ADD));
            }
            hosts.await(hosts.host(1).submit(group, POISON));
        }
    }

    @Test
    void goodReplicasStayAndMovesStopUntilTheHostsRestart() {
        createGroups();
        add(4, true);
        add(5, true);
        hosts.pass(8_000);

        assertEveryGroupWritesWith(1, 2, 3);
        assertThat(catalogue().moves().inProgress()).isEmpty();
        assertThat(replicas()).containsExactly(GROUPS, GROUPS, GROUPS, 0, 0);
        assertThat(hosts.host(4).shard.failedJoins.reason()).contains("its new replica of g", "poison");
        long index = catalogue().index();
        hosts.pass(3_000);
        assertThat(catalogue().index()).isEqualTo(index);

        for (int id : List.of(4, 5)) {
            hosts.kill(id);
            hosts.start(id);
        }
        hosts.until("replicas are even", () -> replicas().equals(List.of(6, 6, 6, 6, 6)));
    }

    @Test
    void anEvacuationGoesOnToAHostThatWorks() {
        createGroups();
        hosts.await(hosts.host(1).catalogue().drain(3, true));
        add(4, true);
        add(5, false);

        hosts.await(hosts.host(1).catalogue().evacuate(3));

        hosts.until("all have moved", () -> replicas().equals(List.of(GROUPS, GROUPS, 0, 0, GROUPS)));
        assertEveryGroupWritesWith(1, 2, 5);
    }

    @Test
    void aReplacedHostKeepsItsVotesWhileItsSuccessorFails() {
        createGroups();
        hosts.await(hosts.host(1).catalogue().drain(3, true));
        add(4, true);

        hosts.await(hosts.host(1).catalogue().replace(3, 4));
        hosts.pass(4_000);

        assertEveryGroupWritesWith(1, 2, 3);
        assertThat(hosts.host(4).summary().moving()).isEqualTo(GROUPS);
    }

    @Test
    void newGroupsAvoidAHostThatCouldNotMakeAStateMachine() {
        createGroups();
        hosts.inspectors = host -> {
            if (host == 4) {
                throw new IllegalStateException("unknown type");
            }
            return null;
        };
        add(4, false);
        hosts.pass(8_000);

        assertThat(hosts.await(hosts.host(1).catalogue().createWithDefaults("new", "count", null))
                        .hosts())
                .containsOnly(1, 2, 3);
        assertThat(catalogue().replicasOn(4)).isZero();
    }

    private void assertEveryGroupWritesWith(Integer... voters) {
        IntStream.rangeClosed(1, GROUPS).forEach(group -> {
            assertThat(requireNonNull(requireNonNull(hosts.host(1).shard.find(group))
                                    .loop())
                            .raft()
                            .membership()
                            .voters())
                    .extracting(Member::id)
                    .containsOnly(voters);
            assertThat(hosts.await(hosts.host(1).submit(group, ADD)).asLong()).isEqualTo(WRITES + 1);
        });
    }

    private void add(int id, boolean fails) {
        hosts.start(id).isPoisoned = fails;
        // It has stored and acknowledged the log long before it reaches the command.
        hosts.host(id).beforeApply = () -> hosts.pause(fails ? 10 : 0);
        var known = (ClusterOutcome.Done) hosts.await(hosts.host(1).hosts().members(TIMEOUT));
        var change = MembershipChange.from(known.index()).put(new Member(id, MemoryNetwork.address(id), 1));
        assertThat(hosts.await(hosts.host(1).hosts().change(change, TIMEOUT))).isInstanceOf(ClusterOutcome.Done.class);
        hosts.pass(200);
    }

    private List<Integer> replicas() {
        return hosts.up.values().stream()
                .map(host -> host.shard.replicas().size() - 1)
                .toList();
    }

    private Catalogue catalogue() {
        return hosts.host(1).shard.catalogue;
    }
}
