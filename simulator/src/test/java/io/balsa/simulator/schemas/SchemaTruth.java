package io.balsa.simulator.schemas;

import io.balsa.api.Command;
import io.balsa.codec.EntryType;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.check.Violation;
import io.balsa.spi.EntryFrame;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Every replica, at every replay, interprets a command under the schema of the leader that appended it, or has stopped. No log has two
 * conflicting schemas. The expected schema comes from the releases that the run started, not from the engine's records.
 */
final class SchemaTruth implements NodeObserver {
    private final IntFunction<Release> releaseOfNode;
    private final Map<Long, Release> leaderByTerm = new HashMap<>();
    /** The last entries of schemas, committed or not. */
    private final Map<Position, Release> schemas = new HashMap<>();

    private record Position(long index, long term) {}

    SchemaTruth(IntFunction<Release> releaseOfNode) {
        this.releaseOfNode = releaseOfNode;
    }

    @Override
    public void onAppend(Node node, EntryFrame entry, long position) {
        // The leader is the first node that writes an entry of its term.
        Release leader = leaderByTerm.computeIfAbsent(entry.term(), _ -> releaseOfNode.apply(node.id()));
        // Only the last part of a schema is shorter than the limit.
        if (entry.type() == EntryType.SCHEMA
                && entry.length() < node.options().limits().maxCommandLength()
                && schemas.put(new Position(entry.index(), entry.term()), leader) == null) {
            schemas.forEach((at, earlier) -> require(
                    earlier.family() == leader.family() || at.index >= entry.index() || !holds(node, at),
                    "%s appends %s after %s",
                    node,
                    leader,
                    earlier));
        }
    }

    private static boolean holds(Node node, Position at) {
        return at.index >= node.firstIndex() && node.termAt(at.index) == at.term;
    }

    void onCommand(Release replica, @Nullable Release inForce, Command command) {
        Release leader = leaderByTerm.get(command.term());
        require(
                inForce != null && inForce.equals(leader) && inForce.family() == replica.family(),
                "a replica with %s interprets index %d under %s, and its leader had %s",
                replica,
                command.index(),
                inForce,
                leader);
    }

    @SuppressWarnings("AnnotateFormatMethod")
    static void require(boolean holds, String format, @Nullable Object... arguments) {
        if (!holds) {
            throw new Violation(SchemaRun.CHECKER, format.formatted(arguments), "Rule 57");
        }
    }
}
