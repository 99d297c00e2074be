package io.balsa.internal.divergence;

import io.balsa.api.NodeStatus.Divergence;
import io.balsa.internal.wire.Envelope;
import java.lang.System.Logger.Level;

/** Logs what has become of a replica, and what to do. The groups of a host have no listener that could do it. */
final class DivergenceLog {
    private static final System.Logger LOG = System.getLogger("io.balsa.node");

    private DivergenceLog() {}

    static void log(Envelope self, Divergence divergence) {
        boolean isWrong =
                divergence.state() == Divergence.State.FENCED || divergence.state() == Divergence.State.DISPUTED;
        log(self, isWrong ? Level.ERROR : Level.INFO, text(divergence));
    }

    static void logWithheld(Envelope self, int member) {
        log(
                self,
                Level.ERROR,
                "gives no snapshot to node " + member
                        + ", which has lost its state, while it differs from another member: the copy would decide the"
                        + " dispute by chance. Find out which state is wrong, stop that node, delete its snapshots and"
                        + " start it again: see docs/divergence.md");
    }

    /** A logger may wait for a disk, and the loop must not. */
    private static void log(Envelope self, Level level, String text) {
        String group = self.groupId() == 0 ? "" : "group " + self.groupId() + " on ";
        String message = group + "node " + self.nodeId() + " of " + self.clusterName() + " " + text;
        Thread.startVirtualThread(() -> LOG.log(level, message));
    }

    private static String text(Divergence divergence) {
        String range = "between index " + divergence.fromIndex() + " and " + divergence.toIndex();
        return switch (divergence.state()) {
            case FENCED ->
                "has diverged from the majority " + range + ". It answers no reads and does not lead until it has"
                        + " fetched the leader's snapshot; without snapshots, restart it. Look for code in the state"
                        + " machine that is not deterministic: see docs/divergence.md";
            case DISPUTED ->
                "differs from another member " + range + ", and no majority agrees on either state. Nothing is fenced"
                        + " or overwritten. Start the members that are down, and look for code in the state machine"
                        + " that is not deterministic: see docs/divergence.md";
            case REPAIRED ->
                "has the leader's state and serves again. The state that diverged " + range
                        + " is kept in the folder snapshots, as *.diverged";
            case NONE -> "has no undecided difference from another member any more";
        };
    }
}
