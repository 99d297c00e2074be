package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.balsa.api.CommandFeed;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.testing.Footprint;
import java.time.Duration;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

/** The heap that one more of a kind takes on a node, as docs/sizing.md states it. */
class SizingTest {
    private static final int COUNT = 200;

    private final SessionCluster cluster = new SessionCluster(
            new TurnedCluster(3, TestConfigs.raft(), LimitsConfig.builder().build()));

    @Test
    void aSession() {
        Node leader = cluster.nodes.leader();
        long bytes = bytesOfOne(leader.loop.service(), _ -> {
            Remote client = cluster.client();
            client.submit(Adder.add(1));
            client.crash();
        });

        assertThat(bytes).isCloseTo(600L, withinPercentage(25));
    }

    @Test
    void aCursor() {
        Node leader = cluster.nodes.leader();
        long bytes = bytesOfOne(leader.loop.service(), i -> {
            try (CommandFeed feed = leader.calls.feeds().tail("the-reader-" + (10_000 + i))) {
                cluster.until("the cursor", () -> {
                    feed.poll(_ -> {}, Duration.ZERO);
                    return feed.position() != CommandFeed.END;
                });
            }
        });

        assertThat(bytes).isCloseTo(150L, withinPercentage(25));
    }

    /** Includes its session, and excludes the transport. */
    @Test
    void aSubscriber() {
        Node leader = cluster.nodes.leader();
        long bytes = bytesOfOne(leader.loop, _ -> {
            Remote client = cluster.client();
            client.submit(Adder.addAndTell(1, 0, 1));
            cluster.until("the message", () -> !client.heard.numbers.isEmpty());
            client.isPaused = true;
        });

        assertThat(bytes).isCloseTo(2_048L, withinPercentage(25));
    }

    /** The first ones pay for what all share. */
    private long bytesOfOne(Object root, IntConsumer add) {
        long[] bytes = new long[2];
        for (int half = 0; half < 2; half++) {
            for (int i = 0; i < COUNT; i++) {
                add.accept(half * COUNT + i);
            }
            bytes[half] = new Footprint(SizingTest::isOfTheTest).of(root);
        }
        return (bytes[1] - bytes[0]) / COUNT;
    }

    private static boolean isOfTheTest(Object object) {
        return object.getClass().getPackageName().equals(Footprint.class.getPackageName())
                || object instanceof Adder
                || object instanceof TurnedCluster;
    }
}
