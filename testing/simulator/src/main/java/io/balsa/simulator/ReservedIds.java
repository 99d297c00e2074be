package io.balsa.simulator;

import io.balsa.api.CommandId;
import io.balsa.internal.client.CallForms;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The ids that one simulated client has reserved and not used. */
final class ReservedIds {
    private final List<Reserved> reserved = new ArrayList<>();

    private record Reserved(CallForms process, CompletableFuture<CommandId> id) {}

    void reserve(CallForms process, long timeoutNs) {
        reserved.add(new Reserved(process, process.session().reserveIdOnLoop(timeoutNs)));
    }

    /** Takes the newest id of that process, so that older ones stay unused for long; null if there is none. */
    @Nullable
    CommandId take(CallForms process) {
        for (int i = reserved.size() - 1; i >= 0; i--) {
            Reserved each = reserved.get(i);
            if (each.process() == process && each.id().isDone() && !each.id().isCompletedExceptionally()) {
                return reserved.remove(i).id().resultNow();
            }
        }
        return null;
    }
}
