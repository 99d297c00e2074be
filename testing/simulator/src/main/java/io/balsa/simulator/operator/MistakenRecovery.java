package io.balsa.simulator.operator;

import io.balsa.api.Membership;
import io.balsa.internal.membership.Intent;
import io.balsa.simulator.Node;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.check.OneHistoryServes;
import io.balsa.simulator.check.OperatorRecord;
import io.balsa.simulator.machine.PageCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One member is recovered alone while its cluster goes on: as a drill, as a copy, or as a replacement that stops the cluster. The run follows the
 * original, whose clients reach both. After the healing the operator undoes it.
 */
public final class MistakenRecovery {
    private final Simulation simulation;
    private final OperatorRecord record;
    private final OneHistoryServes checker;
    private @Nullable Node rival;
    private @Nullable Replacement replacement;

    public MistakenRecovery(OperatorRecord record, OneHistoryServes checker) {
        this.simulation = record.simulation();
        this.record = record;
        this.checker = checker;
    }

    /** @return false if there was a recovery before, or the node is not running on a sound log */
    public boolean begin(Node node, Intent intent, boolean isPromotion) {
        if (simulation.network().histories().hasForked() || !isSound(node)) {
            return false;
        }
        rival = node;
        recover(node, intent, isPromotion);
        if (intent == Intent.REPLACE) {
            replacement = Replacement.of(simulation, List.of(node));
            checker.onReplaced(simulation.nodes().stream()
                    .filter(other -> !other.isApart())
                    .map(Node::id)
                    .toList());
        }
        return true;
    }

    /**
     * Recovers a second survivor alone. Neither history stops the other.
     *
     * @return false unless the node is running on a sound log, in a history that was replaced
     */
    public boolean beginTwin(Node node) {
        if (!node.isApart() || node.history().isRival() || !isSound(node)) {
            return false;
        }
        recover(node, Intent.REPLACE, false);
        checker.onTwin(node.id());
        return true;
    }

    private static boolean isSound(Node node) {
        return node.isUp()
                && node.commitIndex() > 0
                && node.membership().find(node.id()) != null
                && !node.storage().isDamaged()
                && node.storage().harmedSnapshotCount() == 0;
    }

    private void recover(Node node, Intent intent, boolean isPromotion) {
        node.storage().heal();
        Recovery.switchOff(node, PageCache.KEPT);
        record.onRival(node, intent.isDrill());
        try {
            Membership file = Membership.of(List.of(SimulationOptions.member(node.id())));
            Provisioning.recoveryOf(node).recoverAlone(file, intent, isPromotion);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Null unless the recovery was meant to replace the original. */
    public @Nullable Replacement replacement() {
        return replacement;
    }

    /**
     * Stops the recovered machine, and runs {@code recover --resume} on the others if it has stopped them.
     *
     * @return that machine, whose data the caller has to wipe; null if there was no such recovery
     */
    public @Nullable Node undo() {
        Node undone = rival;
        if (undone == null) {
            return null;
        }
        simulation.tell(() -> "--- the recovery of " + undone + " is undone");
        rival = null;
        undone.crash();
        simulation.network().drop(message -> message.from() == undone.id());
        record.onRejoined(undone);
        if (replacement != null) {
            for (Node node : simulation.nodes()) {
                node.crash();
                if (node.id() != undone.id()) {
                    Provisioning.recoveryOf(node).resume();
                }
            }
            checker.onResumed();
        }
        return undone;
    }
}
