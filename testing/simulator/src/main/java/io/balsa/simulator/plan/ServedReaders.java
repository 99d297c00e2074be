package io.balsa.simulator.plan;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.Identity;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.simulator.Node;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.SimFeed;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.machine.Chance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The readers of {@link DemandAction.ServeReaders}. One in each node reads all topics, and must keep up although that node's disk hangs. An exporter
 * restarts from its checkpoints with changing topics, and must get what the first of them got. With TLS, a client that is no listed reader opens too
 * many cursors at once.
 */
final class ServedReaders {
    private static final Duration TICK = Duration.ofMillis(50);
    private static final int MOST_CURSORS = 16;

    /** Election timeouts that a reader may be behind at the end. */
    private static final int TOLERATED_LAG = 6;

    private final Simulation simulation;
    private final Node leader;
    private final Chance chance;
    private final long endNs;
    private final long lagNs;

    /** The first is in the leader's process. */
    private final List<Reader> inNodes = new ArrayList<>();

    private final List<Reader> exporters = new ArrayList<>();
    private final List<SimFeed> hoarded = new ArrayList<>();
    private long dueIndex;

    private record Got(String topic, Checkpoint after) {
        boolean isWithin(Checkpoint from, Checkpoint to) {
            return follows(from) && !follows(to);
        }

        private boolean follows(Checkpoint at) {
            return after.index() > at.index() || (after.index() == at.index() && after.events() > at.events());
        }
    }

    private record Reader(SimFeed open, Checkpoint from, List<String> topics, List<Got> got) {
        void poll() {
            open.completeCalls();
            CommandFeed feed = open.feed();
            while (feed.pollTopics(event -> got.add(new Got(event.topic(), feed.checkpoint())), Duration.ZERO) > 0) {
                open.completeCalls();
            }
        }
    }

    private ServedReaders(Simulation simulation, Parameters parameters, Node leader, long ms) {
        this.simulation = simulation;
        this.leader = leader;
        this.chance = new Chance(simulation.nowNs() + leader.lastIndex());
        this.endNs = simulation.nowNs() + Duration.ofMillis(ms).toNanos();
        this.lagNs = TOLERATED_LAG * parameters.ns(Parameter.ELECTION_MS);
    }

    /** @return false unless all nodes are up, and one leads */
    static boolean watch(
            Simulation simulation, Parameters parameters, @Nullable Node leader, long hangsAfterMs, long ms) {
        if (leader == null || !simulation.nodes().stream().allMatch(Node::isUp)) {
            return false;
        }
        simulation.nodes().stream()
                .filter(node -> !node.equals(leader) && simulation.nodes().size() > 2)
                .findFirst()
                .ifPresent(follower -> simulation.in(
                        Duration.ofMillis(hangsAfterMs),
                        () -> follower.storage().stall(Duration.ofMillis(ms - hangsAfterMs))));
        new ServedReaders(simulation, parameters, leader, ms).begin(parameters.get(Parameter.IDENTITIES) != 0);
        return true;
    }

    private void begin(boolean hasTls) {
        Checkpoint start = Checkpoint.of(leader.appliedIndex() + 1);
        for (Node node : simulation.nodes()) {
            inNodes.add(
                    node.equals(leader) ? 0 : inNodes.size(),
                    open(node, start, Publisher.TOPICS, calls -> calls.tail(start)));
        }
        export(start, List.of(Publisher.TOPICS.getLast()));
        if (hasTls) {
            SimClient unlisted = simulation.remoteClient(new Identity("hoarder", Identity.Role.WRITE));
            for (int i = 0; i < 2 * MOST_CURSORS; i++) {
                String name = "hoarded-" + i;
                hoarded.add(Objects.requireNonNull(SimFeed.open(unlisted, calls -> calls.tail(name, start))));
            }
        }
        tick();
    }

    private static Reader open(
            Node node, Checkpoint from, List<String> topics, Function<FeedCalls, CommandFeed> opener) {
        SimFeed feed = Objects.requireNonNull(SimFeed.open(node, opener));
        feed.feed().topics(topics.toArray(String[]::new));
        return new Reader(feed, from, topics, new ArrayList<>());
    }

    private void export(Checkpoint from, List<String> topics) {
        exporters.add(open(leader, from, topics, calls -> calls.tail("exporter", from)));
    }

    private void tick() {
        Reader exporter = exporters.getLast();
        try {
            inNodes.forEach(Reader::poll);
            exporter.poll();
        } catch (FeedException failure) {
            require(false, "a reader fails: " + failure.getMessage());
        }
        hoarded.forEach(SimFeed::completeCalls);
        dueIndex = simulation.nowNs() + lagNs < endNs ? leader.appliedIndex() : dueIndex;
        if (simulation.nowNs() >= endNs) {
            judge();
            return;
        }
        if (chance.below(3) == 0) {
            var unused = exporter.open.feed().commit();
        } else if (chance.below(10) == 0) {
            restart(exporter);
        }
        simulation.in(TICK, this::tick);
    }

    /** Mostly from the checkpoint of its last event, as an exporter that stores it in the handler. */
    private void restart(Reader exporter) {
        exporter.open.feed().close();
        int stored = exporter.got.size() - (chance.below(3) == 0 ? 1 : 0);
        export(
                stored > 0 ? exporter.got.get(stored - 1).after : exporter.from,
                chance.below(2) == 0
                        ? exporter.topics
                        : List.of(Publisher.TOPICS.get(chance.below(Publisher.TOPICS.size()))));
    }

    private void judge() {
        Demand.READERS_SERVED.in(simulation).judge();
        Reader reference = inNodes.getFirst();
        for (Reader reader : inNodes) {
            long position = reader.open.feed().position();
            require(position > dueIndex, "a reader waits at index " + position + " of " + dueIndex);
            compare(reader, reference);
        }
        exporters.forEach(exporter -> compare(exporter, reference));
        long opened = hoarded.stream().filter(ServedReaders::hasCursor).count();
        // The limit of all such names together may be lower.
        require(
                hoarded.isEmpty() || (opened > 0 && opened <= MOST_CURSORS),
                "a name that is no listed reader has " + opened + " cursors");
        inNodes.forEach(reader -> reader.open.feed().close());
        exporters.getLast().open.feed().close();
        hoarded.forEach(feed -> feed.feed().close());
    }

    private static boolean hasCursor(SimFeed feed) {
        try {
            feed.poll(_ -> {});
        } catch (FeedException refusal) {
            // It may not read commands either.
            return !String.valueOf(refusal.getMessage()).startsWith("cannot open the cursor");
        }
        return true;
    }

    private void compare(Reader reader, Reader reference) {
        Checkpoint known = reference.open.feed().checkpoint();
        Checkpoint reached = reader.open.feed().checkpoint();
        List<Got> expected = reference.got.stream()
                .filter(got -> reader.topics.contains(got.topic) && got.isWithin(reader.from, reached))
                .toList();
        List<Got> delivered =
                reader.got.stream().filter(got -> !got.follows(known)).toList();
        require(
                delivered.equals(expected),
                "a reader gets " + delivered.size() + " of " + expected.size() + " events from " + reader.from + " to "
                        + reached);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new LivenessException(Demand.READERS_SERVED, otherwise + "; " + simulation.where());
        }
    }
}
