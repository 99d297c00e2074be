package io.balsa.simulator.check;

import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.simulator.machine.SimReserve;
import io.balsa.spi.EntryFrame;
import org.agrona.collections.Long2LongHashMap;

/** 40: a leader whose reserve for commands is used up appends none. The rest of the reserve is what keeps elections and reads going. */
final class ReservesKept extends Checker {
    private static final int NOT_USED_UP = -1;

    /** By node: {@link SimReserve#changes} at the end of its last turn, if the reserve was used up then. */
    private final Long2LongHashMap usedUpAt = new Long2LongHashMap(NOT_USED_UP);

    private final EntryFrame entry = new EntryFrame();

    ReservesKept(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        Raft raft = node == null ? null : node.raft();
        if (node == null || raft == null) {
            return;
        }
        SimReserve reserve = node.storage().reserve();
        if (view.stayedLeader() && usedUpAt.get(view.id()) == reserve.changes()) {
            count.judge();
            for (long index = view.before().lastIndex() + 1; index <= view.now().lastIndex(); index++) {
                boolean isCommand = raft.entryAt(index, entry) && (entry.isCommand() || entry.isOnce());
                require(!isCommand, view, "appends command %d in term %d without room for it", index, raft.term());
            }
        }
        if (reserve.spareBytes() == 0) {
            usedUpAt.put(view.id(), reserve.changes());
        } else if (!usedUpAt.isEmpty()) {
            usedUpAt.remove(view.id());
        }
    }
}
