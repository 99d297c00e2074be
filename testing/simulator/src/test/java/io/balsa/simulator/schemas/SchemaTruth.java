package io.balsa.simulator.schemas;

import io.balsa.api.Command;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.check.Violation;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Every replica, at every replay, interprets a command under the schema and the version that precede it in the log. No log has two
 * conflicting schemas. A newer schema or version is appended only without a hold, and when the members have it or have been down for the whole wait. No running member stops
 * at a command. All of that is judged from the entries and the releases that the run started, not from the engine's records.
 */
final class SchemaTruth implements NodeObserver {
    private static final int NOT_HELD = -1;
    private static final long TIMEOUT_NS = NodeOptions.DEFAULT.raft().electionTimeoutNs();

    /** Whether each release also has its number as its highest version. */
    final boolean hasVersions;

    private final IntFunction<Release> releaseOfNode;
    private final LongSupplier clock;
    private final Map<Position, InForce> afterEntry = new HashMap<>();
    private final Map<Integer, Run> running = new HashMap<>();
    private final long waitNs;
    private final List<Ended> ended = new ArrayList<>();
    private long connectedSinceNs;

    private record Position(long index, long term) {}

    /**
     * @param begun the schema whose first part came last
     * @param heldAt the schema's release when the hold began, to which a leader may return
     */
    private record InForce(
            @Nullable Release schema, @Nullable Release begun, int version, int heldAt) {}

    private record Run(int node, Release release, long atNs, long lastIndexAtStart) {}

    /** @param wasHeard whether every running member must have heard it at its end */
    private record Ended(Run run, long atNs, boolean wasHeard) {}

    SchemaTruth(IntFunction<Release> releaseOfNode, LongSupplier clock, boolean hasVersions, long waitNs) {
        this.waitNs = waitNs;
        this.releaseOfNode = releaseOfNode;
        this.clock = clock;
        this.hasVersions = hasVersions;
    }

    boolean waits() {
        return waitNs > 0;
    }

    void onNetwork(boolean isWhole) {
        connectedSinceNs = isWhole ? Math.min(connectedSinceNs, clock.getAsLong()) : Long.MAX_VALUE;
    }

    @Override
    public void onStart(Node node, Recovered recovered) {
        onRunning(node, recovered.lastIndex());
    }

    void onRunning(Node node, long lastIndex) {
        running.put(node.id(), new Run(node.id(), releaseOfNode.apply(node.id()), clock.getAsLong(), lastIndex));
    }

    @Override
    public void onRefused(Node node) {
        running.remove(node.id());
    }

    @Override
    public void onEnd(Node node) {
        if (running.remove(node.id()) instanceof Run run) {
            ended.add(new Ended(run, clock.getAsLong(), isHeard(run)));
        }
    }

    @Override
    public void onAppend(Node node, EntryFrame entry, long position) {
        Position at = new Position(entry.index(), entry.term());
        // The leader is the first node that writes an entry of its term.
        if (!afterEntry.containsKey(at)) {
            InForce before = at.index == 1
                    ? new InForce(null, null, 0, NOT_HELD)
                    : after(at.index - 1, node.termAt(at.index - 1));
            afterEntry.put(
                    at,
                    switch (entry.type()) {
                        case SCHEMA -> onSchema(node, before, entry);
                        case UPGRADE -> onUpgrade(node, before, entry.buffer().getInt(entry.offset()));
                        default -> before;
                    });
        }
    }

    private InForce after(long index, long term) {
        return Objects.requireNonNull(afterEntry.get(new Position(index, term)));
    }

    private InForce onSchema(Node leader, InForce before, EntryFrame entry) {
        int flags = entry.buffer().getByte(entry.offset());
        Release begun = before.begun;
        if ((flags & 1) != 0) {
            String name = entry.buffer().getStringWithoutLengthAscii(entry.offset() + 1, 2);
            begun = new Release(name.charAt(0), name.charAt(1) - '0');
            if (before.schema instanceof Release earlier) {
                require(earlier.family() == begun.family(), "%s appends %s after %s", leader, begun, earlier);
                if (begun.version() > earlier.version()) {
                    requireReady(
                            leader, before.heldAt != NOT_HELD && before.heldAt != begun.version(), begun.version());
                }
            }
        }
        return new InForce((flags & 2) != 0 ? begun : before.schema, begun, before.version, before.heldAt);
    }

    private InForce onUpgrade(Node leader, InForce before, int value) {
        if (value < 0) {
            int release = before.schema == null ? 0 : before.schema.version();
            int heldAt = before.heldAt == NOT_HELD ? release : before.heldAt;
            return new InForce(before.schema, before.begun, before.version, value == -1 ? heldAt : NOT_HELD);
        }
        require(value > before.version, "%s appends version %d after %d", leader, value, before.version);
        requireReady(leader, before.heldAt != NOT_HELD, value);
        return new InForce(before.schema, before.begun, value, NOT_HELD);
    }

    private void requireReady(Node leader, boolean isHeld, int release) {
        require(!isHeld, "%s appends release %d during a hold", leader, release);
        long ready = Stream.concat(running.values().stream(), ended.stream().map(Ended::run))
                .filter(run -> run.release.version() >= release && !hasSeenRollback(leader, run, release))
                .map(Run::node)
                .distinct()
                .count();
        require(
                2 * ready > leader.membership().voters().size(),
                "%s appends release %d without a majority",
                leader,
                release);
        for (Run run : running.values()) {
            require(
                    run.release.version() >= release || !isHeard(run),
                    "%s appends release %d, which %s lacks",
                    leader,
                    release,
                    run);
        }
        for (Ended end : ended) {
            require(
                    !mustAwait(leader, end, release),
                    "%s appends release %d without waiting for %s",
                    leader,
                    release,
                    end);
        }
    }

    /** A member that is down counts with its last release, but not once the leader has heard a later run without it. */
    private boolean hasSeenRollback(Node leader, Run run, int release) {
        long ledSinceNs = Objects.requireNonNull(running.get(leader.id())).atNs;
        return ended.stream()
                .anyMatch(end -> end.run.node == run.node
                        && end.run.atNs > run.atNs
                        && end.run.release.version() < release
                        && end.wasHeard
                        && ledSinceNs < end.atNs - 2 * TIMEOUT_NS);
    }

    private boolean isHeard(Run run) {
        return Math.max(run.atNs, connectedSinceNs) < clock.getAsLong() - 2 * TIMEOUT_NS;
    }

    /** A leader may believe a later run of that member, or an earlier one if it missed the rollback. */
    private boolean mustAwait(Node leader, Ended end, int release) {
        boolean hasSeenIt = Objects.requireNonNull(running.get(leader.id())).atNs < end.atNs - 2 * TIMEOUT_NS;
        return end.wasHeard
                && end.run.release.version() < release
                && clock.getAsLong() - end.atNs < waitNs
                && Stream.concat(running.values().stream(), ended.stream().map(Ended::run))
                        .filter(run -> run.node == end.run.node && (run.atNs >= end.atNs || !hasSeenIt))
                        .noneMatch(run -> run.release.version() >= release);
    }

    @Override
    public void onApply(Node node, Command command) {
        int needed = command.buffer().getByte(command.offset());
        Run run = Objects.requireNonNull(running.get(node.id()));
        boolean stops = needed > run.release.version()
                && after(command.index(), command.term()).schema instanceof Release schema
                && needed <= schema.version();
        require(
                !stops || command.index() <= run.lastIndexAtStart,
                "%s stops at index %d while it runs",
                node,
                command.index());
    }

    void onCommand(Release replica, @Nullable Release schema, int version, Command command) {
        InForce logged = after(command.index(), command.term());
        require(
                schema != null
                        && schema.equals(logged.schema)
                        && schema.family() == replica.family()
                        && version == logged.version
                        && version <= replica.version(),
                "a replica with %s interprets index %d under %s and version %d, and the log has %s",
                replica,
                command.index(),
                schema,
                version,
                logged);
    }

    @SuppressWarnings("AnnotateFormatMethod")
    static void require(boolean holds, String format, @Nullable Object... arguments) {
        if (!holds) {
            throw new Violation(SchemaRun.CHECKER, format.formatted(arguments), "Rules 57 and 73");
        }
    }
}
