package io.balsa.simulator;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Reason;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.simulator.machine.Incarnation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Who asks for something about the cluster itself in a node's process. When it dies, the outcome is unknown. */
final class ClusterDesk {
    private final List<ClusterCall> open = new ArrayList<>();

    /** {@code process}: null for a node that does not run. */
    ClusterCall ask(@Nullable Incarnation process, Function<ClusterCalls, CompletableFuture<ClusterOutcome>> question) {
        ClusterCall call = new ClusterCall();
        if (process == null) {
            call.end(new ClusterOutcome.Refused(ClusterRefusal.NOT_ASKED));
        } else {
            open.add(call);
            question.apply(new ClusterCalls(process.calls())).thenAccept(call::end);
        }
        return call;
    }

    /** Tells what the last turn found out. */
    void tell(Incarnation process) {
        if (!open.isEmpty()) {
            process.loop().pendingCalls().completions().drain();
            open.removeIf(call -> !call.isOpen());
        }
    }

    /** The process is gone. */
    void lose() {
        open.forEach(call -> call.end(new ClusterOutcome.Unknown(Reason.CLOSED)));
        open.clear();
    }
}
