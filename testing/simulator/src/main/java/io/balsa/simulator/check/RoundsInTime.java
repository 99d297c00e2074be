package io.balsa.simulator.check;

import io.balsa.simulator.Node;
import org.agrona.collections.Int2ObjectHashMap;

/** 59: a leader writes a command at once if all earlier entries are committed, and holds no entry for longer than its bound. */
final class RoundsInTime extends Checker {
    private final Int2ObjectHashMap<Held> held = new Int2ObjectHashMap<>();

    /** The first entry that a leader has not written, and when it was first seen. That turn may have appended it after its writes. */
    private record Held(long term, long index, long sinceNs, boolean isAlone) {}

    RoundsInTime(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        long next = view.journal().written().log().last() + 1;
        if (view.stayedLeader() && next <= view.now().lastIndex() && view.mayJournalRefuse()) {
            count.exempt();
        }
        if (node == null || !view.stayedLeader() || next > view.now().lastIndex() || view.mayJournalRefuse()) {
            held.remove(view.id());
            return;
        }
        Held known = held.get(view.id());
        if (known == null || known.term != view.now().term() || known.index != next) {
            held.put(
                    view.id(),
                    new Held(
                            view.now().term(),
                            next,
                            node.monotonicNs(),
                            view.before().commit() == next - 1));
        } else {
            count.judgeUnless(node.hasSpentTime());
            require(!known.isAlone, view, "holds a lone entry");
            long heldNs = node.monotonicNs() - known.sinceNs;
            // The leader cannot release an entry while its state machine applies a command. The next turn is judged.
            boolean isInTime = node.hasSpentTime() || heldNs < node.storage().maxSyncDelayNs();
            require(isInTime, view, "has held entry %d for %d ns", next, heldNs);
        }
    }
}
