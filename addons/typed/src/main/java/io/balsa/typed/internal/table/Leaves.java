package io.balsa.typed.internal.table;

import java.util.ArrayDeque;
import java.util.Deque;

/** A cursor that visits the leaves of a table in their order. Unlike a {@link Scan}, it can read those that are {@link SavedLeaves saved}. */
final class Leaves extends Cursor {
    private final Deque<Branch> later = new ArrayDeque<>();
    private byte[] room = {};

    Leaves(Tree tree) {
        super(tree);
        later.add(tree.scannedRoot());
        slot = parent.size;
    }

    /** Moves to the first row of the first or next leaf. Returns whether there is one. */
    boolean next() {
        if (!nextInPlace()) {
            return false;
        }
        if (tree.savedLeaves() instanceof SavedLeaves saved) {
            room = saved.read(leaf, tree.epoch - 1, room);
            leaf = room;
        }
        return true;
    }

    /** As {@link #next}, without a copy. The lender may be changing the leaf, so it serves only for estimates. Its objects do not change. */
    boolean nextInPlace() {
        slot++;
        while (slot >= parent.size) {
            if (later.isEmpty()) {
                return false;
            }
            enter(later.pop());
        }
        leaf = parent.leaf(slot);
        at = 0;
        return true;
    }

    private void enter(Branch branch) {
        if (branch.isBottom) {
            parent = branch;
            slot = 0;
        } else {
            for (int child = branch.size - 1; child >= 0; child--) {
                later.push(branch.branch(child));
            }
        }
    }
}
