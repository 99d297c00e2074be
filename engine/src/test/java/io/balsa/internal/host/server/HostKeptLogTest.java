package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LONG;

import io.balsa.internal.runtime.LoopView;
import io.balsa.node.Counter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A host reports and limits the log that its groups keep for another host. */
class HostKeptLogTest {
    private static final List<Integer> GROUPS = List.of(1, 2);

    private final TurnedHosts hosts = new TurnedHosts(3, "balsa.snapshots.max-catch-up-log = 2KiB", true);

    @Test
    void theStatusNamesTheHostUntilTheLimitIsReached() {
        hosts.create(GROUPS.size());
        hosts.kill(3);
        writeAndSnapshot(5);
        // The leaders take their next snapshots once the one that host 3 needs has a witness.
        hosts.pass(5000);
        TurnedHosts.Host slow = hosts.start(3);
        hosts.until(
                "its replicas run",
                () -> GROUPS.stream()
                        .allMatch(
                                group -> slow.shard.find(group) instanceof Replica replica && replica.loop() != null));
        slow.holdsTasks = true;
        hosts.pass(4000);

        writeAndSnapshot(6);
        assertThat(GROUPS).allMatch(group -> held(group) > 0);
        assertThat(status())
                .containsEntry("holding_member", "3")
                .containsEntry("member_held_entries", Long.toString(held(1) + held(2)));

        writeAndSnapshot(40);
        assertThat(status()).doesNotContainKey("holding_member");
        // The log is purged only once a snapshot has been compared.
        hosts.pass(2000);
        assertThat(loop(1, 1).statusValues().get("first_index"))
                .asInstanceOf(LONG)
                .isGreaterThan(45);

        slow.holdsTasks = false;
        hosts.until("the catch-up", () -> slow.counts.values().stream().allMatch(count -> count.value == 51));
    }

    private void writeAndSnapshot(int times) {
        for (int i = 0; i < times; i++) {
            for (int group : GROUPS) {
                hosts.await(hosts.host(1).submit(group, ADD));
                loop(1, group).wantSnapshot();
                loop(2, group).wantSnapshot();
            }
            hosts.pass(20);
        }
    }

    private Map<String, String> status() {
        Map<String, String> values = new HashMap<>();
        hosts.host(1).summary().storage().putInto(values);
        return values;
    }

    private long held(int group) {
        return loop(1, group).counters().get(Counter.MEMBER_HELD_ENTRIES);
    }

    private LoopView loop(int host, int group) {
        return requireNonNull(requireNonNull(hosts.host(host).shard.find(group)).loop());
    }
}
