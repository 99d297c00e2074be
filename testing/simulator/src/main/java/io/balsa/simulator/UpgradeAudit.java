package io.balsa.simulator;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.StateMachine;
import io.balsa.api.StateMachineSchema;
import io.balsa.api.StateSnapshot;
import io.balsa.internal.replay.Bounds;
import io.balsa.internal.replay.Comparison;
import io.balsa.internal.replay.Limits;
import io.balsa.internal.replay.Observer;
import io.balsa.internal.replay.Replayer;
import io.balsa.internal.replay.StoredInput;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.StoredSchemas;
import io.balsa.internal.statemachine.WholeEvent;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Judges a rolling upgrade. Replicas compare themselves only where they happen to apply the same entries in the same release. So each release
 * also replays the whole log, without any snapshot.
 *
 * @hidden Internal, not part of the API.
 */
public final class UpgradeAudit {
    /** Added to the report of a difference. */
    static final String ADVICE =
            "; a changed rule must wait for versionInForce(), and converting an earlier state must give what the new"
                    + " release computes from the same commands";

    private final Simulation simulation;
    private final RecordedLog log = new RecordedLog();

    /** Before the first step. */
    public UpgradeAudit(Simulation simulation) {
        this.simulation = simulation;
        simulation.testsUpgrade = true;
        simulation.observe((NodeObserver) log);
        simulation.observe((StepObserver) log);
        simulation.observe((_, step) -> requireHealthy(step.turned()));
        simulation.divergences.begin(Duration.ofMillis(100));
        // Nodes start with their simulation, and have chosen their hashes already.
        simulation.nodes().stream().filter(node -> !node.isHosted()).forEach(node -> {
            node.stop();
            node.start();
        });
    }

    private static void requireHealthy(@Nullable Node node) {
        if (node != null && node.failure() instanceof RuntimeException failure) {
            throw new AssertionError(node + " has stopped, or cannot start: " + failure.getMessage(), failure);
        }
        if (node != null && Divergences.stateOf(node) != State.NONE) {
            throw new NondeterminismError(node + " reports a divergence" + ADVICE);
        }
    }

    public long committedIndex() {
        return log.lastIndex();
    }

    /** Whether every member runs, and has applied that index or waits for its upgrade. */
    public boolean hasApplied(long index) {
        simulation.nodes().forEach(UpgradeAudit::requireHealthy);
        return simulation.nodes().stream()
                .allMatch(node -> node.host().isUp() && (node.appliedIndex() >= index || node.isOutdated()));
    }

    /** Whether the version and the schema of every member are in force there. */
    public boolean isInForce() {
        return simulation.nodes().stream().allMatch(node -> {
            Service service = serviceOf(node);
            String schema = node.declaredSchema();
            return service.version().inForce() == service.version().own()
                    && (schema.isEmpty() || service.schemas().wasInForce(schema));
        });
    }

    /** On the leader. */
    public int versionInForce() {
        return serviceOf(simulation.leader()).version().inForce();
    }

    /** On the leader; null for none. */
    public @Nullable String schemaInForce() {
        return serviceOf(simulation.leader()).schemas().inForce();
    }

    private static Service serviceOf(Node node) {
        return Objects.requireNonNull(node.host().process()).loop().service();
    }

    /** Requires that a release can restore the snapshots of the running one, by the check that a starting node makes. */
    public void requireRestorable(StateMachine next) {
        StoredSchemas running = serviceOf(simulation.leader()).schemas();
        StateMachineSchema types = Service.of(next, simulation.options().node().sessions())
                .schemas()
                .own();
        if (types != null && running.own() instanceof StateMachineSchema writer) {
            types.checkSnapshot(writer.text(), running.wasInForce(types.text()));
        }
    }

    /** Requires that both releases do the same with the log up to that index. */
    public void compare(Supplier<StateMachine> old, Supplier<StateMachine> next, long toIndex) {
        Comparison comparison = new Comparison(
                observer -> open(old.get(), toIndex, observer),
                observer -> open(next.get(), toIndex, observer),
                new CallPrinter(List.of(next.get(), old.get())),
                _ -> {});
        if (old.get().codeVersion() != next.get().codeVersion()) {
            comparison.ignoreStates();
        }
        try {
            if (comparison.run(1) instanceof Comparison.Different at) {
                throw new NondeterminismError("the releases differ at index %d%s: the old one %s, and the new one %s%s"
                        .formatted(
                                at.index(),
                                at.command() == null ? "" : ", the command " + at.command(),
                                at.first(),
                                at.second(),
                                ADVICE));
            }
            requireReadableSnapshot(old.get(), next.get(), toIndex);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An old member may be sent the snapshot of an upgraded one. A state machine with a schema takes none until that is in force. */
    private void requireReadableSnapshot(StateMachine old, StateMachine next, long index) throws IOException {
        try (Replayer writer = open(next, index, Observer.NONE);
                var _ = open(old, 0, Observer.NONE)) {
            writer.advanceTo(index);
            try (StateSnapshot state = writer.schema() == null ? next.snapshot() : null) {
                if (state != null) {
                    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                    state.writeTo(bytes);
                    old.restore(new ByteArrayInputStream(bytes.toByteArray())).run();
                }
            } catch (IOException | RuntimeException e) {
                throw new AssertionError(
                        "the old release cannot restore a snapshot of the new one; write the old format until the new"
                                + " version is in force: "
                                + e,
                        e);
            }
        }
    }

    /** Requires that a replay has the state of the replicas of that release after every command. Replicas that come later must match it too. */
    public void replay(Supplier<StateMachine> release) {
        StateMachine machine = release.get();
        long format = Replica.formatOf(machine, true);
        Tee copy = new Tee();
        List<CommandFeed.Event> events = new ArrayList<>();
        Observer check = new Observer() {
            @Override
            public void onEvent(CommandFeed.Event event) {
                events.add(WholeEvent.copyOf(event));
            }

            @Override
            public void onResult(Command command, DirectBuffer result, boolean isCompared) {
                copy.over(null).putBytes(result, 0, isCompared ? result.capacity() : 0);
                if (!simulation.resultHashes().agree(command.index(), copy.checksum())
                        || !simulation
                                .stateHashes()
                                .of(format)
                                .agree(command.index(), Replica.hashOf(machine, format))) {
                    CallPrinter printer = new CallPrinter(List.of(machine));
                    throw new NondeterminismError("a replay of the whole log differs from the replicas at index "
                            + command.index() + ", where " + printer.command(command) + " returns "
                            + printer.result(result) + ADVICE);
                }
            }
        };
        try (Replayer replayer = open(machine, Long.MAX_VALUE, check)) {
            replayer.advanceTo(Long.MAX_VALUE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        requireSameEvents(events, new CallPrinter(List.of(machine)));
    }

    private void requireSameEvents(List<CommandFeed.Event> ofReplay, CallPrinter printer) {
        long end = Math.min(log.lastIndex() + 1, simulation.published.newestIndex());
        Iterator<CommandFeed.Event> replayed = below(end, ofReplay);
        Iterator<CommandFeed.Event> live = below(end, simulation.events());
        while (replayed.hasNext() || live.hasNext()) {
            CommandFeed.Event one = replayed.hasNext() ? replayed.next() : null;
            CommandFeed.Event other = live.hasNext() ? live.next() : null;
            if (!Objects.equals(one, other)) {
                throw new NondeterminismError("a replay of the whole log publishes " + describe(one, printer)
                        + ", where the replicas have published " + describe(other, printer) + ADVICE);
            }
        }
    }

    private static Iterator<CommandFeed.Event> below(long index, List<CommandFeed.Event> events) {
        return events.stream().takeWhile(event -> event.index() < index).iterator();
    }

    private static String describe(CommandFeed.@Nullable Event event, CallPrinter printer) {
        return event == null ? "nothing more" : "to " + printer.event(event) + " at index " + event.index();
    }

    private Replayer open(StateMachine machine, long toIndex, Observer observer) throws IOException {
        NodeOptions options = simulation.options().node();
        return new Replayer(
                machine,
                new Limits(options.limits().maxResultLength(), options.sessions()),
                new StoredInput(log, 0),
                new Bounds(0, toIndex, Long.MAX_VALUE),
                observer);
    }
}
