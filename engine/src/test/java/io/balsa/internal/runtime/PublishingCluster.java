package io.balsa.internal.runtime;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.Outcome;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Three {@link Publisher}s with so little memory for events that a few dozen make a file. */
final class PublishingCluster {
    static final int EVENT_MEMORY = 16 * 1024;

    final SecuredCluster secured = new SecuredCluster(Mode.OFF);
    final TurnedCluster nodes = secured.nodes;

    /** The events of the topics {@link Publisher#ODD} and {@link Publisher#EVEN} so far. */
    final List<String> published = new ArrayList<>();

    /** Set it while a member cannot follow, which {@link TurnedCluster#leader} would wait for. */
    @Nullable
    Node fixedLeader;

    /** Writes down what it gets. */
    final class Reader implements CommandFeed.EventHandler {
        final CommandFeed feed;
        final List<String> got = new ArrayList<>();
        final List<Checkpoint> checkpoints = new ArrayList<>();

        Reader(CommandFeed feed) {
            this.feed = feed;
        }

        private void add(String what) {
            got.add(what);
            checkpoints.add(feed.checkpoint());
        }

        @Override
        public void onEvent(CommandFeed.Event event) {
            add(event.topic() + " " + event.buffer().getLong(event.offset(), LITTLE_ENDIAN) + " at " + event.index());
        }

        @Override
        public void onCommand(Command command) {
            add("command at " + command.index());
        }

        @Override
        public void onRejected(Command command) {
            add("rejected at " + command.index());
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            add("timer " + timer + " at " + index);
        }

        List<String> topics() {
            return toEnd(() -> feed.pollTopics(this::onEvent, Duration.ZERO));
        }

        List<String> everything() {
            return toEnd(() -> feed.pollWithEvents(this, Duration.ZERO));
        }

        List<String> commands() {
            return toEnd(() -> feed.poll(this, Duration.ZERO));
        }

        List<String> toEnd(Runnable poll) {
            long last = leader().loop.appliedIndex();
            secured.until("the end of the log", () -> {
                poll.run();
                return feed.position() > last;
            });
            return got;
        }
    }

    PublishingCluster() {
        nodes.limits = nodes.limits.toBuilder()
                .maxFeedEventBytes(EVENT_MEMORY)
                .maxClients(1000)
                .build();
        nodes.aroundMachines = Publisher::new;
        nodes.keepSnapshots(
                TestConfigs.snapshotsBuilder(1 << 30).maxCursorLagBytes(1 << 30).build());
        nodes.keepNotes();
    }

    static Publisher publisher(Node node) {
        return (Publisher) node.loop.service().stateMachine();
    }

    private Node leader() {
        return fixedLeader == null ? nodes.leader() : fixedLeader;
    }

    FeedCalls local() {
        return nodes.leader().calls.feeds();
    }

    FeedCalls remote() {
        return secured.client(null).calls.feeds();
    }

    Reader both(CommandFeed feed) {
        return new Reader(feed.topics(Publisher.ODD, Publisher.EVEN));
    }

    /** Submits these commands in one turn, and so in one batch. @return their indexes */
    List<Long> publish(long... counts) {
        Node leader = leader();
        var calls = LongStream.of(counts).mapToObj(leader::add).toList();
        List<Long> indexes = new ArrayList<>();
        for (int i = 0; i < counts.length; i++) {
            long index = ((Outcome.Applied) nodes.outcome(calls.get(i))).index();
            indexes.add(index);
            for (long value = 1; value <= counts[i]; value++) {
                published.add((value % 2 == 0 ? Publisher.EVEN : Publisher.ODD) + " " + value + " at " + index);
            }
        }
        return indexes;
    }

    /** Opens a cursor at index 1, and never commits it. */
    void hold() {
        try (CommandFeed feed = local().tail("holds", 1)) {
            both(feed).topics();
        }
    }

    /** Publishes, and takes as many snapshots as purge what no cursor holds. */
    void compact() {
        for (int round = 0; round < 3; round++) {
            publish(40, 1, 30);
            snapshotAll();
        }
    }

    void snapshotAll() {
        nodes.turns(30);
        nodes.nodes.values().forEach(node -> node.loop.wantSnapshot());
        nodes.turns(10);
    }

    void cutPowerOfAll() {
        List<Node> all = List.copyOf(nodes.nodes.values());
        all.forEach(nodes::kill);
        all.forEach(node -> nodes.store(node.id).events().losePower());
        all.forEach(node -> nodes.start(node.id));
        nodes.leader();
        nodes.turns(30);
    }
}
