package io.balsa.simulator.check;

import io.balsa.internal.statemachine.StoredSchemas;
import io.balsa.simulator.Node;
import io.balsa.simulator.RepairLimits;
import io.balsa.simulator.Storage;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalException;
import org.agrona.collections.Long2LongHashMap;

/**
 * 18, 19: a node stops of its disk, or refuses to start from it, only when something went wrong with that disk: an operation that failed
 * in that life, no room, or damage within the {@link RepairLimits}. Otherwise fail-stop would hide every other mistake.
 */
final class StopsOnlyOnFaults extends Checker {
    StopsOnlyOnFaults(ClusterView cluster) {
        super(cluster);
    }

    private static final int NONE = -1;

    /** Faults that had hit a node's disk when its last life ended, or did not begin. */
    private final Long2LongHashMap known = new Long2LongHashMap(NONE);

    private final AppendedCode appended = new AppendedCode();

    @Override
    void onAppend(NodeView view, EntryFrame entry) {
        appended.onAppend(view, entry);
    }

    @Override
    void onRefused(NodeView node) {
        requireFault(node, "refuses to start");
    }

    @Override
    void onEnd(NodeView node) {
        requireFault(node, "stops");
    }

    /** Rules 57 and 73: a node may refuse its data only if a leader with another schema or a higher version has written to the log. */
    private boolean isOfOtherRelease(Node node, Throwable failure) {
        return hasIncompatibleTypes(failure) && appended.mayExceed(node);
    }

    private static boolean hasIncompatibleTypes(Throwable failure) {
        return failure instanceof StoredSchemas.IncompatibleException
                || (failure.getCause() instanceof Throwable cause && hasIncompatibleTypes(cause));
    }

    private void requireFault(NodeView view, String what) {
        Node node = view.node();
        if (node == null) {
            return;
        }
        Storage storage = node.storage();
        boolean wasInjected = storage.faultsInjected() > Math.max(0, known.get(view.id()));
        boolean hadFault = RepairLimits.isBeyondRepair(node) || RepairLimits.hasStoppedAtHole(node) || wasInjected;
        known.put(view.id(), storage.faultsInjected());
        if (node.failure() instanceof JournalException failure) {
            // An injected fault is what the rule asks for. The other reasons are exceptions to it.
            count.judgeUnless(!wasInjected && (hadFault || isOfOtherRelease(node, failure)));
        }
        if (node.failure() instanceof JournalException failure && !hadFault && !isOfOtherRelease(node, failure)) {
            String why = storage.isDamaged() ? " although it must repair its damage: " : " although its disk is well: ";
            require(false, view, what + why + failure.getMessage());
        }
    }
}
