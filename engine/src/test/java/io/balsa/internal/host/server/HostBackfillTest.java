package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.CommandFeed;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.internal.runtime.LoopView;
import io.balsa.node.Counter;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rule 56 for the groups of hosts. */
class HostBackfillTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int GROUP = 1;

    private final TurnedHosts hosts = new TurnedHosts(3, "", true);

    @Test
    void aCursorSurvivesTheReplacementOfAllHosts() {
        hosts.create(1);
        writeAndSnapshot();
        try (CommandFeed feed = feeds(1).tail("c", CommandFeed.END)) {
            hosts.until(
                    "the cursor",
                    () -> feed.poll(command -> {}, Duration.ZERO) == 0 && feed.position() != CommandFeed.END);
        }
        List<Long> held = writeAndSnapshot();
        // The log is purged only once a snapshot has been compared.
        hosts.pass(2000);

        for (int id = 1; id <= 3; id++) {
            replace(id, id + 3);
            assertThat(loop(id + 3).counters().get(Counter.SNAPSHOTS_INSTALLED)).isPositive();
        }
        hosts.untilAsleep();

        List<Long> read = new ArrayList<>();
        try (CommandFeed feed = feeds(6).tail("c")) {
            hosts.until("the commands", () -> {
                feed.poll(command -> read.add(command.index()), Duration.ZERO);
                return read.size() >= held.size();
            });
        }
        assertThat(read).isEqualTo(held);
    }

    private List<Long> writeAndSnapshot() {
        List<Long> indexes = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            indexes.add(((Outcome.Applied) hosts.await(hosts.host(1).submit(GROUP, ADD))).index());
            hosts.up.keySet().forEach(id -> loop(id).wantSnapshot());
            hosts.pass(20);
        }
        return indexes;
    }

    private void replace(int leaver, int joiner) {
        TurnedHosts.Host asked = hosts.host(leaver + 1);
        hosts.start(joiner);
        var known = (ClusterOutcome.Done) hosts.await(asked.hosts().members(TIMEOUT));
        var change = MembershipChange.from(known.index()).put(new Member(joiner, MemoryNetwork.address(joiner), 1));
        assertThat(hosts.await(asked.hosts().change(change, TIMEOUT)).isDone()).isTrue();
        hosts.await(asked.catalogue().replace(leaver, joiner));
        hosts.until(
                "the group has moved",
                () -> hosts.host(leaver).summary().replicas() == 0
                        && hosts.host(joiner).summary().moving() == 0);
    }

    private FeedCalls feeds(int host) {
        return hosts.await(hosts.host(host).shard.handle(GROUP)).calls().feeds();
    }

    private LoopView loop(int host) {
        return requireNonNull(requireNonNull(hosts.host(host).shard.find(GROUP)).loop());
    }
}
