package io.balsa.internal.divergence;

import io.balsa.api.NodeStatus.Divergence;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.CarrierSafeLogger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/** Logs what has become of a replica, and what to do. The groups of a host have no listener that could do it. */
final class DivergenceLog {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");

    private DivergenceLog() {}

    static void log(Envelope self, Divergence divergence, @Nullable Dispute dispute, Lineage lineage) {
        boolean isWrong =
                divergence.state() == Divergence.State.FENCED || divergence.state() == Divergence.State.DISPUTED;
        log(self, isWrong ? Level.ERROR : Level.INFO, text(divergence, dispute == null ? "" : sides(dispute, lineage)));
    }

    private static String sides(Dispute dispute, Lineage lineage) {
        return " The other side is [" + dispute.opponents() + "]."
                + (lineage.isIndependent()
                        ? ""
                        : " This state may be a copy of another member's, and has no vote of its own.");
    }

    static void logChosen(Envelope self, long index) {
        log(
                self,
                Level.WARNING,
                "was chosen by an operator to end a dispute, at index " + index
                        + ". The other members fetch its state");
    }

    static void logOverruled(Envelope self, int chosen) {
        log(
                self,
                Level.WARNING,
                "is fenced, because an operator has chosen the state of node " + chosen
                        + ". It keeps its own as *.diverged, and answers no reads until it has fetched the chosen one."
                        + " If that is lost, name another member with balsa dispute resolve: see docs/divergence.md");
    }

    static void logIgnored(Envelope self, int member) {
        log(
                self,
                Level.ERROR,
                "cannot fetch the chosen state from node " + member
                        + ", which is behind the start of this log. If no other member has that state, name another"
                        + " with balsa dispute resolve: see docs/divergence.md");
    }

    static void logWithheld(Envelope self, int member, String need) {
        log(
                self,
                Level.ERROR,
                "sends no snapshot to node " + member + ", which " + need
                        + ", while its own state differs from another member's. Find out which state is"
                        + " right, and name its member with balsa dispute resolve: see docs/divergence.md");
    }

    static void logUnwitnessed(Envelope self, int member) {
        log(
                self,
                Level.ERROR,
                "sends no snapshot to node " + member + ", which is behind the log and has a state of its own,"
                        + " because no second member has computed the state in that snapshot. Start the members that"
                        + " are down. If that does not help, accept this state with balsa dispute resolve "
                        + self.nodeId() + ": see docs/divergence.md");
    }

    static void logReplacedWithoutWitness(Envelope self, long index) {
        log(
                self,
                Level.WARNING,
                "has installed the snapshot at index " + index + ", which no other member could compare. Its earlier"
                        + " state is kept in the folder snapshots, as *.diverged: see docs/divergence.md");
    }

    static void logRefused(Envelope self, long index) {
        log(
                self,
                Level.ERROR,
                "refuses the leader's snapshot, because its own state at index " + index
                        + " is in a dispute and may be the right one. It stores no entries that follow a gap in its"
                        + " log. Start the members that are down, or end the dispute with balsa dispute resolve: see"
                        + " docs/divergence.md");
    }

    static void logReplaced(Envelope self, long index) {
        log(
                self,
                Level.ERROR,
                "fell behind during a dispute, and has installed the leader's snapshot at index " + index
                        + ". Its earlier state is kept in the folder snapshots, as *.diverged:"
                        + " see docs/divergence.md");
    }

    private static void log(Envelope self, Level level, String text) {
        String group = self.groupId() == 0 ? "" : "group " + self.groupId() + " on ";
        String message = group + "node " + self.nodeId() + " of " + self.clusterName() + " " + text;
        LOG.log(level, message);
    }

    private static String text(Divergence divergence, String sides) {
        String range = "between index " + divergence.fromIndex() + " and " + divergence.toIndex();
        return switch (divergence.state()) {
            case FENCED ->
                "has diverged from the majority " + range + ". It answers no reads and does not lead until it has"
                        + " fetched the leader's snapshot; without snapshots, restart it. Look for code in the state"
                        + " machine that is not deterministic: see docs/divergence.md";
            case DISPUTED ->
                "differs from another member " + range + ", and no majority agrees on either state. Nothing is fenced"
                        + " or overwritten." + sides + " Start the members that are down. If the dispute stays, name"
                        + " the member that is right with balsa dispute resolve (see docs/divergence.md), and look for"
                        + " code in the state machine"
                        + " that is not deterministic";
            case REPAIRED ->
                "has another member's state and serves again. The state that diverged " + range
                        + " is kept in the folder snapshots, as *.diverged";
            case NONE -> "is no longer in dispute with another member";
        };
    }
}
