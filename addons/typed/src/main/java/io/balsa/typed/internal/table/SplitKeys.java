package io.balsa.typed.internal.table;

import java.util.ArrayList;
import java.util.List;

/** Divides a table into ranges of about equally many leaves, without reading the rows between the keys. */
public final class SplitKeys {
    private SplitKeys() {}

    /** The last key of each range but the last, in ascending order. They depend on the shape of the tree, which differs between replicas. */
    public static List<Object> of(Object table, int ranges) {
        Tree tree = Tables.treeOf(table);
        List<Branch> parents = new ArrayList<>();
        long leaves = tree.size == 0 ? 0 : collect(tree.root, parents);
        long count = Math.min(ranges, tree.size);
        List<Object> keys = new ArrayList<>();
        int parent = 0;
        long leavesBefore = 0;
        for (long range = 1; range < count; range++) {
            long position = range * leaves;
            while (position / count - leavesBefore >= parents.get(parent).size) {
                leavesBefore += parents.get(parent++).size;
            }
            int slot = (int) (position / count - leavesBefore);
            byte[] leaf = parents.get(parent).leaf(slot);
            int row = (int) (position % count * Leaf.size(leaf) / count);
            Object key = new Cursor(tree, parents.get(parent), slot, leaf, row).key();
            if (keys.isEmpty() || !keys.getLast().equals(key)) {
                keys.add(key);
            }
        }
        return keys;
    }

    /** Adds the branches that have leaves. @return the number of those leaves */
    private static long collect(Branch branch, List<Branch> parents) {
        if (branch.isBottom) {
            parents.add(branch);
            return branch.size;
        }
        long leaves = 0;
        for (int slot = 0; slot < branch.size; slot++) {
            leaves += collect(branch.branch(slot), parents);
        }
        return leaves;
    }
}
