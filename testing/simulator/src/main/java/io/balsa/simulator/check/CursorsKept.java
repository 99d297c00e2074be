package io.balsa.simulator.check;

import io.balsa.simulator.NamedCursor;
import io.balsa.simulator.Node;

/** 76: on every replica a cursor stays with the reader that opened it, whatever a reader with another name asks for. */
final class CursorsKept extends Checker {
    private long reader;

    CursorsKept(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onTurnEnd(NodeView view) {
        if (!(view.node() instanceof Node node)
                || !(cluster.namedCursor instanceof NamedCursor cursor)
                || node.appliedIndex() < cursor.openedBy()
                || node.isMissingState()) {
            return;
        }
        count.judge();
        long present = NamedCursor.readerOn(node);
        reader = reader == 0 ? present : reader;
        require(present != 0, view, "has let another name delete a cursor");
        require(present == reader, view, "has let another name take a cursor");
    }
}
