package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.simulator.Operation;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * 45: the commands of a process, or of one of its streams, are applied in the order of their calls. Exempt are commands that were sent before
 * the cluster switched the order on, or without a session.
 */
final class SessionOrder extends Checker {
    private final AppliedCommands applied = new AppliedCommands(cluster, this::onApplied);

    /** By term: the indexes of ordered commands. */
    private final Map<Long, BitSet> written = new LinkedHashMap<>();

    private final BitSet ordered = new BitSet();

    /** By source: the index of each applied command, by the id of its operation. */
    private final Map<Object, TreeMap<Long, Long>> indexes = new LinkedHashMap<>();

    SessionOrder(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onBatch(NodeView node, EntryFrame batch) {
        onAppend(node, batch);
    }

    @Override
    void onAppend(NodeView node, EntryFrame entry) {
        if (SentFrame.isOrdered(entry)) {
            written.computeIfAbsent(entry.term(), term -> new BitSet())
                    .set((int) entry.index(), (int) entry.lastIndex() + 1);
        }
    }

    @Override
    void onApply(NodeView node, Command command) {
        BitSet ofTerm = written.get(command.term());
        ordered.set((int) command.index(), ofTerm != null && ofTerm.get((int) command.index()));
        applied.onApply(command);
    }

    @Override
    void onEnded(Operation operation) {
        if (operation.kind() == Operation.Kind.COMMAND) {
            applied.onEnded(operation);
        }
    }

    private void onApplied(Operation command, long index) {
        Operation.Source source = command.source();
        if (source == null || !ordered.get((int) index)) {
            return;
        }
        TreeMap<Long, Long> others = indexes.computeIfAbsent(source.calls(), calls -> new TreeMap<>());
        Map.Entry<Long, Long> earlier = others.lowerEntry(command.id());
        Map.Entry<Long, Long> later = others.higherEntry(command.id());
        if (earlier != null && earlier.getValue() > index) {
            throw cluster.violation(
                    name(), command + " was applied at " + index + ", before operation " + earlier.getKey());
        }
        if (later != null && later.getValue() < index) {
            throw cluster.violation(
                    name(), command + " was applied at " + index + ", after operation " + later.getKey());
        }
        others.put(command.id(), index);
    }
}
