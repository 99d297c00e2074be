package io.balsa.internal.host.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandFeed;
import io.balsa.api.Outcome;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.internal.host.server.TurnedHosts.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The readers of a group, which sleeps and shares its disk. */
class HostFeedReadersTest {
    private final TurnedHosts hosts = new TurnedHosts(3, "balsa.snapshots.max-cursor-lag = 1MiB", true);
    private final List<Long> read = new ArrayList<>();
    private Host leader;
    private Host follower;
    private int group;

    @BeforeEach
    void createAGroup() {
        hosts.create(1);
        int first = hosts.leaders().indexOf(1) + 1;
        leader = hosts.host(first);
        follower = hosts.host(first % 3 + 1);
        group = leader.shard.replicas().stream()
                .filter(replica -> !replica.isCatalogue())
                .findFirst()
                .orElseThrow()
                .spec
                .id();
    }

    private FeedCalls feedsOf(Host host) {
        return hosts.await(host.shard.handle(group)).calls().feeds();
    }

    private long add(Host host, int length) {
        byte[] command = new byte[length];
        command[0] = TurnedHosts.ADD;
        return ((Outcome.Applied) hosts.await(host.submit(group, command))).index();
    }

    private void readUpTo(CommandFeed feed, long index) {
        hosts.until("the command", () -> {
            feed.poll(command -> read.add(command.index()), Duration.ZERO);
            return feed.position() > index;
        });
    }

    @Test
    void aHostWhoseDiskHangsPassesItsReadersOn() {
        CommandFeed feed = feedsOf(follower).tail(1);
        List<Long> indexes = new ArrayList<>(List.of(add(leader, 1)));
        readUpTo(feed, indexes.getLast());

        follower.journal.holdDurability(true);
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 300; i++) {
                indexes.add(add(leader, 32_000));
            }
            readUpTo(feed, indexes.getLast());
            hosts.pass(5_000);
        }

        assertThat(read).isEqualTo(indexes);
        assertThat(requireNonNull(requireNonNull(follower.shard.find(group)).loop())
                        .appliedIndex())
                .isLessThan(indexes.getLast());
    }

    @Test
    void theSleepOfAGroupIsNoStall() {
        CommandFeed feed = feedsOf(follower).tail(1);
        feed.leaderTimeout(Duration.ofSeconds(4));
        readUpTo(feed, add(leader, 1));
        hosts.untilAsleep();

        for (int i = 0; i < 120; i++) {
            hosts.pass(100);
            assertThat(feed.poll(_ -> {}, Duration.ZERO)).isZero();
        }

        hosts.untilAsleep();
    }

    @Test
    void theEndLiesBeforeTheNextCall() {
        for (int round = 0; round < 3; round++) {
            CommandFeed feed = feedsOf(follower).tail("from-now", CommandFeed.END);
            long index = add(follower, 1);
            readUpTo(feed, index);

            assertThat(read).endsWith(index);
        }
    }

    @Test
    void aLaggingCursorIsNamedWithItsGroup() {
        readUpTo(feedsOf(leader).tail("mailer"), add(leader, 1));
        for (int i = 0; i < 40; i++) {
            add(leader, 32_000);
        }
        Map<String, String> status = new HashMap<>();

        leader.summary().gauges().putInto(status);

        assertThat(status).containsEntry("lagging_cursors", "mailer=100=g1");
    }
}
