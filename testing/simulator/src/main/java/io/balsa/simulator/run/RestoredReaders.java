package io.balsa.simulator.run;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.api.Effects;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.simulator.FeedSelection;
import io.balsa.simulator.FeedSelection.Poll;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.Provisioning.Backup;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimFeed;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.FeedContinues;
import io.balsa.simulator.check.FeedContinues.Item;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.spi.Checksum;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Restores a cluster once or twice, while its readers are behind the backup, level with it or ahead of it ({@link Parameter#RESTORED_FEED}). Like a
 * {@linkplain ProvisioningMistakes mistake}, it is played in a simulation of its own.
 */
final class RestoredReaders {
    private static final int BRANCH = 1 << 18;
    private static final String TOPIC = "writes";
    private static final Duration TICK = Duration.ofMillis(5);
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final long OPERATOR_STEP_MS = 60_000;

    private final Simulation simulation;
    private final Chance chance;
    private final Provisioning provisioning;
    private final FeedContinues checker;
    private final List<Reader> readers = new ArrayList<>();
    private long wallMs = Duration.ofDays(20_000).toMillis();
    private long lastValue;

    private RestoredReaders(Simulation simulation, Chance chance) {
        this.simulation = simulation;
        this.chance = chance;
        provisioning = new Provisioning(simulation, () -> wallMs += OPERATOR_STEP_MS);
        checker = new FeedContinues(simulation);
    }

    /** @return the trace hash */
    static long play(long seed, Parameters drawn, Consumer<Simulation> onBegin) {
        Chance chance = new Chance(seed).branch(BRANCH);
        Parameters parameters = Parameters.SIMPLEST
                .with(Parameter.NODES, 3)
                .with(Parameter.SEGMENT_BYTES, 8_192)
                .with(Parameter.SNAPSHOT_LOG_BYTES, (int) chance.between(2_048, 32_768))
                .with(Parameter.DELAY_SPREAD_US, drawn.get(Parameter.DELAY_SPREAD_US))
                .with(Parameter.MAX_SYNC_US, drawn.get(Parameter.MAX_SYNC_US));
        try (Simulation simulation = new Simulation(seed, parameters.options().stateMachine(Publishing::new))) {
            onBegin.accept(simulation);
            simulation.tell(() -> "--- another cluster, which is restored while it has readers");
            new RestoredReaders(simulation, chance).play();
            return simulation.traceHash();
        }
    }

    private void play() {
        for (Node node : simulation.nodes()) {
            node.crash();
            node.storage().storeEvents();
            node.start();
        }
        if (chance.happens(0.5)) {
            simulation.useSessions();
        }
        for (Poll poll : Poll.values()) {
            readers.add(new Reader(poll, true));
            readers.add(new Reader(poll, false));
        }
        readers.forEach(reader -> reader.read(0));
        for (long left = chance.between(1, 2); left > 0; left--) {
            write();
            readers.forEach(Reader::readSome);
            write();
            readers.stream().filter(_ -> chance.happens(0.3)).forEach(Reader::readSome);
            restore();
        }
        readers.forEach(Reader::finish);
    }

    private void restore() {
        Node source = anyNode();
        boolean isFile = chance.happens(0.5);
        settle();
        if (isFile) {
            source.takeSnapshot();
            await(() -> source.snapshots().stream().anyMatch(head -> head.index() == source.appliedIndex()));
        }
        long point = source.appliedIndex();
        Backup backup = isFile ? provisioning.backup(source) : provisioning.copyDirectory(source, point);
        readers.forEach(reader -> reader.backedUp = reader.committed);
        readers.stream()
                .filter(reader -> reader.hasCheckpoint && chance.happens(0.4))
                .forEach(Reader::drawLevel);
        write();
        readers.stream().filter(_ -> chance.happens(0.3)).forEach(Reader::readSome);

        simulation.nodes().forEach(node -> provisioning.restore(node, backup));
        checker.onRestored(point);
        simulation.nodes().forEach(Node::start);
        // So that the lost indexes are used again, and the log is compacted while the cursors hold it.
        write();
        if (chance.happens(0.5)) {
            simulation.nodes().forEach(Node::powerCut);
            simulation.nodes().forEach(Node::start);
            settle();
        }
        readers.forEach(reader -> reader.resume(point));
    }

    private void write() {
        for (long left = chance.between(1, chance.happens(0.5) ? 10 : 200); left > 0; left--) {
            byte[] command = Registers.write(lastValue % 3, ++lastValue);
            Operation call = simulation.client(leader().id()).propose(command);
            simulation.await(call);
            if (!(call.requireOutcome() instanceof Outcome.Applied applied)) {
                throw new IllegalStateException("a healthy cluster has not applied " + call);
            }
            checker.onAcknowledged(applied.index(), contentOf(new UnsafeBuffer(command), 0, command.length));
        }
    }

    private static int contentOf(DirectBuffer command, int offset, int length) {
        return new Checksum().of(command, offset, length);
    }

    private Node anyNode() {
        return simulation.nodes().get(chance.below(simulation.nodes().size()));
    }

    private Node leader() {
        await(() -> simulation.nodes().stream().anyMatch(RestoredReaders::serves));
        return simulation.nodes().stream()
                .filter(RestoredReaders::serves)
                .findFirst()
                .orElseThrow();
    }

    private static boolean serves(Node node) {
        return node.isLeader() && node.appliedIndex() == node.lastIndex();
    }

    private void settle() {
        Node leader = leader();
        await(() -> simulation.nodes().stream().allMatch(node -> node.appliedIndex() == leader.lastIndex()));
    }

    private void await(BooleanSupplier condition) {
        long deadlineNs = simulation.nowNs() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (simulation.nowNs() > deadlineNs) {
                checker.fail("or its cluster", "makes no progress");
            }
            simulation.advance(TICK);
        }
    }

    /** Ends a poll in the middle of a page, and so also between the events of one index. */
    private static final class Enough extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** Runs now and then, each time on another node. It stores a checkpoint with each item, or relies on its cursor and drops what that repeats. */
    private final class Reader implements CommandFeed.EventHandler {
        private final String name;
        private final FeedSelection selection;
        private final boolean hasCheckpoint;
        private final List<Item> items = new ArrayList<>();
        private Checkpoint checkpoint = Checkpoint.of(1);
        private long committed = 1;
        private long backedUp;
        private int wanted;

        Reader(Poll poll, boolean hasCheckpoint) {
            this.name = poll + (hasCheckpoint ? "-checkpoint" : "-cursor");
            this.selection = new FeedSelection(poll, poll == Poll.COMMANDS ? List.of() : List.of(TOPIC));
            this.hasCheckpoint = hasCheckpoint;
        }

        void readSome() {
            read(chance.happens(0.5) ? Integer.MAX_VALUE : chance.below(300));
        }

        void read(int most) {
            if (run(most) instanceof FeedException failure) {
                checker.fail(name, "fails: " + failure);
            }
        }

        /** Without its cursor, whose entries would be beyond the backup. */
        void drawLevel() {
            long end = leader().appliedIndex();
            SimFeed open = Objects.requireNonNull(SimFeed.open(anyNode(), calls -> calls.tail(checkpoint)));
            try (CommandFeed feed = withTopic(open.feed())) {
                wanted = Integer.MAX_VALUE;
                await(() -> poll(open) || feed.position() > end);
                checkpoint = feed.checkpoint();
            }
        }

        private CommandFeed withTopic(CommandFeed feed) {
            return selection.hasEvents() ? feed.topics(TOPIC) : feed;
        }

        void resume(long point) {
            if (!hasCheckpoint) {
                committed = backedUp;
                checker.onResumed(name, 0, point, run(1));
                return;
            }
            long seenIndex = checkpoint.index() - (checkpoint.events() == 0 ? 1 : 0);
            FeedException refusal = run(1);
            checker.onResumed(name, seenIndex, point, refusal);
            if (refusal instanceof LogChangedException changed) {
                checkpoint = changed.lastShared().orElseThrow();
                items.removeIf(item -> item.index() >= checkpoint.index());
                read(1);
            }
        }

        void finish() {
            read(Integer.MAX_VALUE);
            checker.requireAll(name, selection, items);
        }

        private @Nullable FeedException run(int most) {
            settle();
            long end = leader().appliedIndex();
            SimFeed open = Objects.requireNonNull(
                    SimFeed.open(anyNode(), calls -> hasCheckpoint ? calls.tail(name, checkpoint) : calls.tail(name)));
            try (CommandFeed feed = withTopic(open.feed())) {
                items.removeIf(item -> !hasCheckpoint && item.index() >= committed);
                wanted = most;
                await(() -> poll(open) || (LogFeed.of(feed).cursorIndex() > 0 && feed.position() > end));
                checkpoint = feed.checkpoint();
                commit(open);
                return null;
            } catch (FeedException failure) {
                return failure;
            }
        }

        /** @return whether it has read enough */
        private boolean poll(SimFeed open) {
            CommandFeed feed = open.feed();
            open.completeCalls();
            try {
                switch (selection.poll()) {
                    case COMMANDS -> feed.poll(this, Duration.ZERO);
                    case WITH_EVENTS -> feed.pollWithEvents(this, Duration.ZERO);
                    case TOPICS -> feed.pollTopics(this::onEvent, Duration.ZERO);
                }
                return false;
            } catch (Enough stopped) {
                return true;
            }
        }

        private void commit(SimFeed open) {
            long index = checkpoint.index();
            CompletableFuture<Void> done = open.feed().commit(index);
            await(() -> open.completeCalls() && done.isDone());
            done.join();
            committed = index;
        }

        @Override
        public void onCommand(Command command) {
            add(new Item(command.index(), 0, contentOf(command.buffer(), command.offset(), command.length())));
        }

        @Override
        public void onEvent(CommandFeed.Event event) {
            DirectBuffer bytes = event.buffer();
            add(new Item(event.index(), bytes.getInt(event.offset()), bytes.getInt(event.offset() + Integer.BYTES)));
        }

        private void add(Item item) {
            if (wanted-- == 0) {
                throw new Enough();
            }
            items.add(item);
        }
    }

    /** Registers whose commands publish their checksum, as often as the checker expects. */
    private static final class Publishing implements StateMachine {
        private static final int EVENT_LENGTH = 100;

        private final Registers registers = new Registers();
        private final UnsafeBuffer event = new UnsafeBuffer(new byte[EVENT_LENGTH]);
        private @Nullable Effects effects;

        @Override
        public void attach(Effects given) {
            effects = given;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            registers.apply(command, result);
            int content = contentOf(command.buffer(), command.offset(), command.length());
            event.putInt(Integer.BYTES, content);
            for (int number = 1; number <= FeedContinues.eventsOf(content); number++) {
                event.putInt(0, number);
                Objects.requireNonNull(effects).publish(TOPIC, event, 0, EVENT_LENGTH);
            }
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            registers.query(query, offset, length, result);
        }

        @Override
        public long stateHash() {
            return registers.stateHash();
        }

        @Override
        public @Nullable StateSnapshot snapshot() {
            return registers.snapshot();
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            return registers.restore(state);
        }
    }
}
