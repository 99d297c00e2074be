package io.balsa.simulator.check;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.simulator.Operation;
import io.balsa.simulator.frame.SentFrame.CommandName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/** Reports the index at which an operation was applied: from its outcome or, if that is unknown, by its command id. */
final class AppliedCommands {
    private final Map<CommandName, Placed> applied = new LinkedHashMap<>();

    /** Sessions of different histories may have the same id, so a name can stand for several commands. */
    private final Map<CommandName, List<Operation>> unknown = new LinkedHashMap<>();

    private final HistoryRecord history;
    private final ObjLongConsumer<Operation> listener;
    private long lastIndex;

    private record Placed(long index, int payload) {}

    AppliedCommands(HistoryRecord history, ObjLongConsumer<Operation> listener) {
        this.history = history;
        this.listener = listener;
    }

    void onCommand(HistoryChecker.AppliedCommand command) {
        Ledger.Entry entry = command.index() > lastIndex ? history.ledger.find(command.index(), command.term()) : null;
        if (entry == null || !entry.isOnce) {
            return;
        }
        lastIndex = command.index();
        CommandName name = new CommandName(entry.session, command.sequence());
        Placed placed = new Placed(lastIndex, entry.payload);
        applied.put(name, placed);
        if (unknown.remove(name) instanceof List<Operation> named) {
            named.forEach(operation -> report(operation, placed));
        }
    }

    void onEnded(Operation operation) {
        CommandId id = operation.outcome() instanceof Outcome.Unknown outcome ? outcome.id() : null;
        if (operation.outcome() instanceof Outcome.Applied result) {
            listener.accept(operation, result.index());
        } else if (id != null) {
            CommandName name = new CommandName(id.session(), id.number());
            Placed placed = applied.get(name);
            if (placed == null) {
                unknown.computeIfAbsent(name, _ -> new ArrayList<>()).add(operation);
            } else {
                report(operation, placed);
            }
        }
    }

    private void report(Operation named, Placed placed) {
        if (named.outcome() instanceof Outcome.Unknown outcome
                && outcome.id() instanceof CommandId id
                && history.hashOf(named) == placed.payload
                && history.mayHaveSession(id.session(), id.check())) {
            listener.accept(named, placed.index);
        }
    }
}
