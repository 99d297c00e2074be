package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.Container;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds one table from rows in ascending order: first full leaves, and then each level above them. */
public final class TableBuilder {
    private final Map<@Nullable Object, @Nullable Object> table = Container.TABLE.newMap();
    private final Tree tree = Tables.treeOf(table);
    private final List<Page> leaves = new ArrayList<>();
    private boolean isBuilt;

    /**
     * Adds a row. From the first one that is out of order on, rows are inserted one by one.
     *
     * @return whether all keys so far were in ascending order
     * @throws IllegalArgumentException if the key is null or was added before
     */
    public boolean add(@Nullable Object key, @Nullable Object value) {
        if (key == null) {
            throw new IllegalArgumentException("a table has a null key");
        }
        if (leaves.isEmpty()) {
            leaves.add(Page.leaf(tree.epoch, new Layout(key, value), Tree.FIRST_CAPACITY));
        }
        Page last = leaves.getLast();
        if (isBuilt || (last.size > 0 && last.compare(key, last.size - 1) <= 0)) {
            if (build().containsKey(key)) {
                throw new IllegalArgumentException("a table has a key twice");
            }
            table.put(key, value);
            return false;
        }
        if (last.size == Page.MAX_SIZE) {
            leaves.add(Page.leaf(tree.epoch, last.layout, Page.MAX_SIZE));
        } else if (last.size == last.capacity) {
            leaves.set(0, last.copy(tree.epoch, 2 * last.capacity));
        }
        tree.append(leaves.getLast(), key, value);
        return true;
    }

    public Map<@Nullable Object, @Nullable Object> build() {
        List<Page> level = isBuilt ? List.of() : leaves;
        isBuilt = true;
        while (level.size() > 1) {
            level = parentsOf(level);
        }
        if (!level.isEmpty()) {
            tree.root = level.getFirst();
        }
        return table;
    }

    /** Shares the children evenly, so that the last parent is not left with one. */
    private List<Page> parentsOf(List<Page> children) {
        List<Page> parents = new ArrayList<>();
        int from = 0;
        for (int left = Math.ceilDiv(children.size(), Page.MAX_SIZE); left > 0; left--) {
            int to = from + Math.ceilDiv(children.size() - from, left);
            parents.add(Page.branch(tree.epoch, children.subList(from, to)));
            from = to;
        }
        return parents;
    }
}
