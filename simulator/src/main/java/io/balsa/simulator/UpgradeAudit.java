package io.balsa.simulator;

import io.balsa.api.Command;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.internal.replay.Bounds;
import io.balsa.internal.replay.Comparison;
import io.balsa.internal.replay.Limits;
import io.balsa.internal.replay.Observer;
import io.balsa.internal.replay.Replayer;
import io.balsa.internal.replay.StoredInput;
import io.balsa.internal.statemachine.Service;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Objects;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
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
            Service service =
                    Objects.requireNonNull(node.host().process()).loop().service();
            String schema = node.declaredSchema();
            return service.version().inForce() == service.version().own()
                    && (schema.isEmpty() || service.schemas().wasInForce(schema));
        });
    }

    /** Requires that both releases do the same with the log up to that index. */
    public void compare(Supplier<StateMachine> old, Supplier<StateMachine> next, long toIndex) {
        Comparison comparison = new Comparison(
                observer -> open(old.get(), toIndex, observer),
                observer -> open(next.get(), toIndex, observer),
                new Bytes(),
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
        Observer check = new Observer() {
            @Override
            public void onResult(Command command, DirectBuffer result, boolean isCompared) {
                copy.over(null).putBytes(result, 0, isCompared ? result.capacity() : 0);
                if (!simulation.resultHashes().agree(command.index(), copy.checksum())
                        || !simulation
                                .stateHashes()
                                .of(format)
                                .agree(command.index(), Replica.hashOf(machine, format))) {
                    throw new NondeterminismError(
                            "a replay of the whole log differs from the replicas at index " + command.index() + ADVICE);
                }
            }
        };
        try (Replayer replayer = open(machine, Long.MAX_VALUE, check)) {
            replayer.advanceTo(Long.MAX_VALUE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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

    /** Prints ASCII as it is, and other bytes in hexadecimal. */
    private static final class Bytes implements Comparison.Printer {
        @Override
        public String command(Command command) {
            return result(new UnsafeBuffer(command.buffer(), command.offset(), command.length()));
        }

        @Override
        public String message(DirectBuffer message) {
            return result(message);
        }

        @Override
        public String result(DirectBuffer result) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < result.capacity(); i++) {
                byte next = result.getByte(i);
                text.append(
                        next >= ' ' && next <= '~'
                                ? Character.toString(next)
                                : "\\x" + HexFormat.of().toHexDigits(next));
            }
            return text.toString();
        }
    }
}
