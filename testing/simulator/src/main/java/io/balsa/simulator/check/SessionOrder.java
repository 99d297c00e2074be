package io.balsa.simulator.check;

import io.balsa.simulator.Operation;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * 45: the commands of a process, or of one of its streams, are applied in the order of their calls. Exempt are only commands that their caller
 * submitted without a session.
 */
final class SessionOrder extends HistoryChecker {
    private final AppliedCommands applied = new AppliedCommands(history, this::onApplied);

    /** By source: the index of each applied command, by the id of its operation. */
    private final Map<Object, TreeMap<Long, Long>> indexes = new LinkedHashMap<>();

    SessionOrder(ClusterView cluster, HistoryRecord history) {
        super(cluster, history);
    }

    @Override
    void onCommand(NodeView node, AppliedCommand command) {
        applied.onCommand(command);
    }

    @Override
    void onEnded(Operation operation) {
        if (operation.kind() == Operation.Kind.COMMAND) {
            applied.onEnded(operation);
        }
    }

    private void onApplied(Operation command, long index) {
        Operation.Source source = command.source();
        if (source == null) {
            return;
        }
        TreeMap<Long, Long> others = indexes.computeIfAbsent(source.calls(), calls -> new TreeMap<>());
        Map.Entry<Long, Long> earlier = others.lowerEntry(command.id());
        Map.Entry<Long, Long> later = others.higherEntry(command.id());
        if (earlier != null || later != null) {
            count.judge();
        }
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
