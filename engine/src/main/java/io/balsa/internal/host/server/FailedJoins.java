package io.balsa.internal.host.server;

import io.balsa.internal.runtime.LoopView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicas that failed while they joined their group. The next would probably fail too, so this host takes no more until it restarts, or
 * until those groups are deleted. Shard thread.
 */
final class FailedJoins {
    /** A status reply is one frame, and the log has the whole failure. */
    private static final int CAUSE_LENGTH = 200;

    private final Shard shard;
    /** By group id. */
    private final SequencedMap<Integer, String> reasons = new LinkedHashMap<>();

    FailedJoins(Shard shard) {
        this.shard = shard;
    }

    void onFailed(Replica replica, Throwable failure) {
        if (wasJoining(replica)) {
            String cause = String.valueOf(failure.getCause() == null ? failure : failure.getCause())
                    .replaceAll("\\p{Cntrl}+", " ");
            reasons.put(
                    replica.spec.id(),
                    "its new replica of " + replica.spec.name() + " failed with "
                            + cause.substring(0, Math.min(cause.length(), CAUSE_LENGTH)));
            shard.hosts.refuseReplicas(true);
        }
    }

    /** One that returns may have only an early part of the log, in which it still votes. */
    private boolean wasJoining(Replica replica) {
        int groupId = replica.spec.id();
        int self = shard.hosts.self();
        LoopView loop = replica.loop();
        boolean votes = loop == null
                ? replica.spec.founders().contains(self)
                : loop.raft().members().quorum().isVoter(self);
        List<Integer> sources = shard.catalogue.moves().sourcesOf(groupId);
        return !votes
                || (shard.catalogue.moves().inProgress().contains(groupId)
                        && !sources.isEmpty()
                        && shard.catalogue.successorIn(groupId, sources.getLast()) == self);
    }

    void onDeleted(int groupId) {
        reasons.remove(groupId);
        shard.hosts.refuseReplicas(!reasons.isEmpty());
    }

    boolean has(int groupId) {
        return reasons.containsKey(groupId);
    }

    /** Of the first failure; null for none. */
    @Nullable
    String reason() {
        return reasons.isEmpty() ? null : reasons.firstEntry().getValue();
    }
}
