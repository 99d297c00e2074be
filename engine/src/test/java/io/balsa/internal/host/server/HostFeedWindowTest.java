package io.balsa.internal.host.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.api.CommandFeed;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.client.ClientShard;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The feeds of a host's groups over a round trip of 100 ms. They share the client's memory for pages that come ahead. */
class HostFeedWindowTest {
    private static final long MS = 1_000_000;
    private static final int MIB = 1 << 20;
    /** About 16 MiB, which are over 30 pages. */
    private static final int COMMANDS = 500;

    private static final int COMMAND_LENGTH = 32_000;
    private static final int FEW_ROUND_TRIPS_MS = 1_800;

    private final TurnedHosts hosts = new TurnedHosts(1, "balsa.limits.feed-window-bytes = 4MiB");
    private final ClientShard client = new ClientShard(
            new ClientSettings(
                    "hosts",
                    0,
                    List.of(MemoryNetwork.address(1)),
                    LimitsConfig.builder().maxClientBufferBytes(12 * MIB).build(),
                    LoopConfig.builder().build(),
                    ClientSettings.Times.DEFAULT),
            () -> hosts.network.client().delayed(100 * MS, () -> hosts.nowMs() * MS),
            () -> hosts.nowMs() * MS);

    private CommandFeed feedOfLongLog(String name) {
        TurnedHosts.Host host = hosts.host(1);
        Catalogue.Entry entry =
                hosts.await(host.catalogue().create(name, "count", 1_000_000, 1, host.shard.hosts.ids()));
        hosts.pass(100);
        hosts.untilAsleep();
        byte[] command = new byte[COMMAND_LENGTH];
        command[0] = TurnedHosts.ADD;
        for (int i = 0; i < COMMANDS; i++) {
            assertThat(hosts.await(host.submit(entry.spec().id(), command)).isApplied())
                    .isTrue();
        }
        hosts.afterRound = client::turn;
        hosts.await(new ClusterCalls(client.catalogue().pendingCalls().forms()).members(Duration.ofSeconds(10)));
        return hosts.await(client.group(entry, null))
                .pendingCalls()
                .forms()
                .feeds()
                .tail(1);
    }

    /** @return the milliseconds until it has read so many more commands, or a little more */
    private long read(CommandFeed feed, int count) {
        long beganMs = hosts.nowMs();
        List<Long> indexes = new ArrayList<>();
        hosts.until("commands", () -> {
            feed.poll(command -> indexes.add(command.index()), Duration.ZERO);
            return indexes.size() >= count;
        });
        assertThat(indexes).isSorted().doesNotHaveDuplicates();
        return hosts.nowMs() - beganMs;
    }

    @Test
    void aBackupGetsEveryEntryInFewRoundTrips() {
        LogFeed feed = LogFeed.of(feedOfLongLog("g1"));
        List<Long> indexes = new ArrayList<>();
        long beganMs = hosts.nowMs();

        hosts.until("entries", () -> {
            feed.pollEntries(entry -> indexes.add(entry.index()), Duration.ZERO);
            return indexes.size() > COMMANDS;
        });

        assertThat(hosts.nowMs() - beganMs).isLessThan(FEW_ROUND_TRIPS_MS);
        assertThat(indexes)
                .isEqualTo(LongStream.rangeClosed(1, indexes.size()).boxed().toList());
    }

    @Test
    @Tag("thorough")
    void aReaderThatHasStalledGivesItsMemoryToOtherGroups() {
        CommandFeed stalled = feedOfLongLog("g1");
        CommandFeed other = feedOfLongLog("g2");
        read(stalled, COMMANDS / 2);

        hosts.pass(35_000);

        assertThat(read(other, COMMANDS)).isLessThan(FEW_ROUND_TRIPS_MS);
        read(stalled, COMMANDS / 4);
    }

    @Test
    @Tag("thorough")
    void aDeletedGroupGivesItsMemoryToOtherGroups() {
        CommandFeed ended = feedOfLongLog("g1");
        CommandFeed other = feedOfLongLog("g2");
        read(ended, COMMANDS / 2);
        hosts.pass(1_000);

        hosts.await(hosts.host(1).catalogue().delete("g1"));
        hosts.pass(1_000);
        ended.poll(_ -> {}, Duration.ZERO);
        hosts.pass(3_000);
        hosts.until("a failure", () -> catchThrowable(() -> ended.poll(_ -> {}, Duration.ZERO)) != null);
        ended.close();

        assertThat(read(other, COMMANDS)).isLessThan(FEW_ROUND_TRIPS_MS);
    }
}
