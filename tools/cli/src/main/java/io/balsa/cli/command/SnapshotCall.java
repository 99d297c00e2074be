package io.balsa.cli.command;

import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.cli.survey.StatusProbe;
import io.balsa.internal.wire.StatusFrames;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;

/** One request for a snapshot of a node, or of a host's replica. */
final class SnapshotCall {
    private final long requestId = ThreadLocalRandom.current().nextLong();
    private final StatusProbe probe;
    private final String address;
    private final int groupId;
    private boolean isWriting;

    SnapshotCall(StatusProbe probe, String address, int groupId) {
        this.probe = probe;
        this.address = address;
        this.groupId = groupId;
    }

    /** Asks once. @return the index of the snapshot, once it is durable */
    OptionalLong poll() throws Failure {
        NodeInfo answer = probe.takeSnapshot(groupId, requestId).info();
        if (answer != null && !answer.text(StatusFrames.SNAPSHOT_FAILURE).isEmpty()) {
            throw new Failure(address + " took no snapshot: " + explain(answer.text(StatusFrames.SNAPSHOT_FAILURE)));
        }
        isWriting = answer != null && answer.text(StatusFrames.KIND).isEmpty();
        return answer == null || answer.text(StatusFrames.SNAPSHOT_TAKEN).isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(answer.number(StatusFrames.SNAPSHOT_TAKEN));
    }

    private static String explain(String failure) {
        return failure.contains("until its schema is in force") || failure.contains("has no snapshots")
                ? failure + ". For a backup meanwhile, use balsa backup --follow DIR --config FILE"
                : failure;
    }

    /** Whether the member answered the last time. */
    boolean isWriting() {
        return isWriting;
    }

    Failure timedOut() {
        return new Failure(
                isWriting
                        ? address + " is still writing the snapshot; pass a longer --timeout to wait for it"
                        : address + " does not answer the request: check that it is still running");
    }
}
