package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.simulator.Operation;
import io.balsa.simulator.frame.SentFrame.CommandName;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/** Reports the index at which an operation was applied: from its outcome or, if that is unknown, by its command id. */
final class AppliedCommands {
    private final Map<CommandName, Long> indexes = new LinkedHashMap<>();
    private final Map<CommandName, Operation> unknown = new LinkedHashMap<>();
    private final ClusterView cluster;
    private final ObjLongConsumer<Operation> listener;
    private long lastIndex;

    AppliedCommands(ClusterView cluster, ObjLongConsumer<Operation> listener) {
        this.cluster = cluster;
        this.listener = listener;
    }

    void onApply(Command command) {
        Ledger.Entry entry =
                command.index() > lastIndex ? cluster.ledger().find(command.index(), command.term()) : null;
        if (entry == null || !entry.isOnce) {
            return;
        }
        lastIndex = command.index();
        CommandName name = new CommandName(entry.session, command.sequence());
        indexes.put(name, lastIndex);
        Operation operation = unknown.remove(name);
        if (operation != null && isNamedBy(operation, entry)) {
            listener.accept(operation, lastIndex);
        }
    }

    void onEnded(Operation operation) {
        CommandId id = operation.outcome() instanceof Outcome.Unknown outcome ? outcome.id() : null;
        if (operation.outcome() instanceof Outcome.Applied applied) {
            listener.accept(operation, applied.index());
        } else if (id != null) {
            CommandName name = new CommandName(id.session(), id.number());
            Long index = indexes.get(name);
            if (index == null) {
                unknown.put(name, operation);
            } else if (!cluster.surviving.isRecovered() || cluster.surviving.isInOwnLog(operation, index)) {
                listener.accept(operation, index);
            }
        }
    }

    /** After a recovery, another session may have the id of one that was lost. */
    private boolean isNamedBy(Operation operation, Ledger.Entry entry) {
        return !cluster.surviving.isRecovered() || cluster.surviving.hashOf(operation) == entry.payload;
    }

    void onRecovery(long sharedIndex) {
        indexes.values().removeIf(index -> index > sharedIndex);
        lastIndex = Math.min(lastIndex, sharedIndex);
    }
}
